import java.util.List;
import java.util.Properties;
import java.util.concurrent.Semaphore;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;

/** Counts the words in the topic "lines". Its arguments are the broker, a directory, and a result at which it hangs. */
public class WordCount {
    public static void main(String[] args) throws Exception {
        var settings = new Properties();
        settings.put("bootstrap.servers", args[0]);
        settings.put("state.dir", args[1]);
        settings.put("application.id", "words");
        settings.put("processing.guarantee", "exactly_once_v2");
        settings.put("default.key.serde", Serdes.StringSerde.class);
        settings.put("default.value.serde", Serdes.StringSerde.class);
        settings.put("statestore.cache.max.bytes", 0); // so that every count is sent
        settings.put("group.instance.id", "one"); // so that a restart does not wait for the session to expire
        settings.put("transaction.timeout.ms", 600_000);
        settings.put("repartition.purge.interval.ms", 100);
        if (System.getenv("GROUP_PROTOCOL") != null) {
            settings.put("group.protocol", System.getenv("GROUP_PROTOCOL"));
            settings.remove("group.instance.id");
        }

        var builder = new StreamsBuilder();
        builder.<String, String>stream("lines")
            .flatMapValues(line -> List.of(line.split(" ")))
            .groupBy((key, word) -> word)
            .count()
            .toStream()
            .mapValues(count -> count.toString())
            .peek((word, count) -> {
                if (args[2].equals(word + "=" + count)) {
                    System.out.println("hanging");
                    new Semaphore(0).acquireUninterruptibly();
                }
            })
            .to("counts");
        var streams = new KafkaStreams(builder.build(), settings);
        streams.setUncaughtExceptionHandler(error -> {
            error.printStackTrace();
            Runtime.getRuntime().halt(1);
            return null;
        });
        streams.start();
        System.in.read();
        streams.close();
        System.out.println("closed");
        System.in.readAllBytes();
    }
}
