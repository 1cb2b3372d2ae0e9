import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** The Java client. clients_test.go describes its arguments and output. */
public class Client {
    static final Map<String, Object> settings = new HashMap<>(Map.of(
        "bootstrap.servers", System.getenv("BROKER"),
        "security.protocol", "SASL_SSL",
        "ssl.truststore.type", "PEM",
        "ssl.truststore.location", System.getenv("CERTIFICATE"),
        "sasl.mechanism", "PLAIN",
        "sasl.jaas.config", "org.apache.kafka.common.security.plain.PlainLoginModule required username=\"any\" password=\""
            + System.getenv("API_KEY") + "\";"));

    public static void main(String[] args) throws Exception {
        if (args[0].equals("produce")) {
            produce(args[1]);
        } else if (args[0].equals("transact")) {
            transact(args[1]);
        } else {
            consume(args[1], Integer.parseInt(args[2]));
        }
    }

    static void produce(String topic) throws Exception {
        try (var admin = Admin.create(settings)) {
            admin.createTopics(List.of(new NewTopic(topic, 5, (short) 3).configs(Map.of("max.message.bytes", "1900")))).all().get();
            System.out.println(admin.describeTopics(List.of(topic)).allTopicNames().get().get(topic).partitions().size());
        }
        var rows = new BufferedReader(new InputStreamReader(System.in)).lines().map(line -> line.split(" ")).toList();
        settings.put("enable.idempotence", true);
        for (var codec : rows.stream().map(row -> row[0]).distinct().toList()) {
            settings.put("compression.type", codec);
            try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
                var results = rows.stream().filter(row -> row[0].equals(codec))
                    .map(row -> producer.send(new ProducerRecord<>(topic, row[1], row[2]))).toList();
                for (var result : results) {
                    result.get();
                }
            }
        }
    }

    static void transact(String topic) throws Exception {
        settings.putAll(Map.of("transactional.id", topic, "transaction.timeout.ms", 600_000, "group.id", topic));
        var group = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer()).groupMetadata();
        var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
        producer.initTransactions();
        var input = new BufferedReader(new InputStreamReader(System.in));
        for (String line; (line = input.readLine()) != null; ) {
            var words = line.split(" ");
            try {
                switch (words[0]) {
                    case "commit" -> producer.commitTransaction();
                    case "abort" -> producer.abortTransaction();
                    default -> {
                        producer.beginTransaction();
                        producer.send(new ProducerRecord<>(topic, 0, null, words[1])).get();
                        var offset = new OffsetAndMetadata(Long.parseLong(words[2]));
                        producer.sendOffsetsToTransaction(Map.of(new TopicPartition(topic, 1), offset), group);
                    }
                }
                System.out.println("ok");
            } catch (KafkaException error) {
                System.out.println(error + " " + error.getCause());
            }
        }
    }

    static void consume(String topic, int count) {
        settings.putAll(Map.of("group.id", topic, "group.instance.id", "one", "auto.offset.reset", "earliest", "enable.auto.commit", false));
        try (var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            consumer.subscribe(List.of(topic));
            while (count > 0) {
                for (var record : consumer.poll(Duration.ofSeconds(1))) {
                    System.out.println(record.partition() + " " + record.offset() + " " + record.key() + " " + record.value());
                    count--;
                }
            }
            consumer.commitSync();
        }
    }
}
