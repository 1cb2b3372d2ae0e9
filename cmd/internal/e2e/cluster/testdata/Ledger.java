import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** Producers and consumers of the Java client. kafka_libraries_linux_test.go describes the arguments, input and output. */
public class Ledger {
    public static void main(String[] args) throws Exception {
        String broker = args[0], topic = args[1], name = args[2], other = args[3];
        Thread.setDefaultUncaughtExceptionHandler((thread, error) -> System.out.println("failed " + error));
        for (var protocol : List.of("classic", "consumer", "consumer")) {
            var group = protocol.equals("classic") ? name : "new-" + name;
            new Thread(() -> consume(Map.of("bootstrap.servers", broker, "group.id", group, "group.protocol", protocol), topic)).start();
        }
        var producers = Map.of(
            name, producer(Map.of("bootstrap.servers", broker, "client.id", name)),
            other, producer(Map.of("bootstrap.servers", broker, "client.id", other, "enable.idempotence", false)));
        var input = new BufferedReader(new InputStreamReader(System.in));
        for (String line; (line = input.readLine()) != null; ) {
            var words = line.split(" ");
            var record = new ProducerRecord<>(topic, Integer.valueOf(words[1]), words[0] + ":", words[2]);
            producers.get(words[0]).send(record, (stored, error) -> {
                if (error == null) {
                    System.out.println("confirmed " + number(record.value()) + " " + stored.offset());
                } else if (error instanceof TimeoutException) {
                    System.out.println("expired " + number(record.value()));
                } else {
                    System.out.println("failed " + error);
                }
            });
        }
        System.exit(0);
    }

    static KafkaProducer<String, String> producer(Map<String, Object> settings) {
        return new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
    }

    static String number(String value) {
        return value.split("[.]")[0];
    }

    static void consume(Map<String, Object> settings, String topic) {
        var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
        // Without a listener, the client's background thread can remove lost partitions while poll is reading them, and
        // poll throws IllegalStateException. That also happens with Apache Kafka.
        consumer.subscribe(List.of(topic), new ConsumerRebalanceListener() {
            public void onPartitionsAssigned(Collection<TopicPartition> partitions) {}

            public void onPartitionsRevoked(Collection<TopicPartition> partitions) {}
        });
        while (true) {
            for (var record : consumer.poll(Duration.ofSeconds(1))) {
                System.out.println("received " + number(record.value()) + " " + record.offset() + " " + record.partition()
                    + " " + settings.get("group.id"));
            }
        }
    }
}
