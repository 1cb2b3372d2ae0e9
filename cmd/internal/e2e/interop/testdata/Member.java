import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.consumer.SubscriptionPattern;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** A member with group.protocol=consumer. members_test.go describes its arguments, input and output. */
public class Member implements ConsumerRebalanceListener {
    public static void main(String[] args) throws Exception {
        String broker = args[0], group = args[1], pattern = args[2];
        var consumer = new KafkaConsumer<>(Map.<String, Object>of("bootstrap.servers", broker, "group.id", group, "client.id", "java",
            "group.protocol", "consumer", "auto.offset.reset", "earliest", "enable.auto.commit", false),
            new StringDeserializer(), new StringDeserializer());
        var producer = new KafkaProducer<>(Map.<String, Object>of("bootstrap.servers", broker, "transactional.id", group + "-java"),
            new StringSerializer(), new StringSerializer());
        producer.initTransactions();
        consumer.subscribe(new SubscriptionPattern(pattern), new Member());
        var input = new BufferedReader(new InputStreamReader(System.in));
        for (var transactional = false; !input.ready(); ) {
            var offsets = new HashMap<TopicPartition, OffsetAndMetadata>();
            for (var record : consumer.poll(Duration.ofMillis(100))) {
                var partition = new TopicPartition(record.topic(), record.partition());
                report(record.value(), partition);
                offsets.put(partition, new OffsetAndMetadata(record.offset() + 1));
            }
            if (offsets.isEmpty()) {
                continue;
            }
            transactional = !transactional;
            try {
                if (transactional) {
                    producer.beginTransaction();
                    producer.sendOffsetsToTransaction(offsets, consumer.groupMetadata());
                    producer.commitTransaction();
                } else {
                    consumer.commitSync(offsets);
                }
            } catch (KafkaException error) {
                System.err.println(error);
                if (transactional) {
                    producer.abortTransaction();
                }
            }
        }
        consumer.close();
        producer.close();
    }

    static void report(String event, TopicPartition partition) {
        System.out.println(ChronoUnit.MICROS.between(Instant.EPOCH, Instant.now()) + " " + partition + " " + event);
    }

    @Override
    public void onPartitionsAssigned(Collection<TopicPartition> partitions) {
        partitions.forEach(partition -> report("assigned", partition));
    }

    @Override
    public void onPartitionsRevoked(Collection<TopicPartition> partitions) {
        partitions.forEach(partition -> report("revoked", partition));
    }
}
