import java.util.Arrays;
import java.util.Map;
import java.util.zip.CRC32;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.kafka.annotation.BackOff;
import org.springframework.kafka.annotation.DltHandler;
import org.springframework.kafka.annotation.EnableKafka;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.annotation.RetryableTopic;
import org.springframework.kafka.config.ConcurrentKafkaListenerContainerFactory;
import org.springframework.kafka.config.TopicBuilder;
import org.springframework.kafka.core.DefaultKafkaConsumerFactory;
import org.springframework.kafka.core.DefaultKafkaProducerFactory;
import org.springframework.kafka.core.KafkaAdmin;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.kafka.listener.DeadLetterPublishingRecoverer;
import org.springframework.kafka.listener.DefaultErrorHandler;
import org.springframework.kafka.support.ProducerListener;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;

/**
 * Listens to "invoices" with DefaultErrorHandler, and to "parcels" with retry topics. Its argument is the broker. A listener
 * fails on the value "bad-N" with an error message of N bytes.
 *
 * <p>It prints "received TOPIC KEY VALUE CHECKSUM" for each call of a listener, and "sent ..." for each record that Spring
 * has passed on to another topic. The checksum is that of the headers.
 */
@Configuration(proxyBeanMethods = false)
@EnableKafka
public class SpringListeners {
    static Map<String, Object> settings;

    public static void main(String[] args) throws Exception {
        // Spring would otherwise log through Log4j, to the standard output.
        System.setProperty("org.apache.commons.logging.LogFactory", "org.apache.commons.logging.impl.Slf4jLogFactory");
        settings = Map.of("bootstrap.servers", args[0]);
        new AnnotationConfigApplicationContext(SpringListeners.class, Invoices.class, Parcels.class);
        System.in.readAllBytes();
    }

    static class Invoices {
        @KafkaListener(topics = "invoices", groupId = "invoices")
        void listen(ConsumerRecord<String, String> record) {
            handle(record);
        }

        @KafkaListener(topics = "invoices-dlt", groupId = "invoices-dlt")
        void deadLetter(ConsumerRecord<String, String> record) {
            received(record);
        }
    }

    static class Parcels {
        @RetryableTopic(backOff = @BackOff(delay = 500, multiplier = 2))
        @KafkaListener(topics = "parcels", groupId = "parcels")
        void listen(ConsumerRecord<String, String> record) {
            handle(record);
        }

        @DltHandler
        void deadLetter(ConsumerRecord<String, String> record) {
            received(record);
        }
    }

    static void handle(ConsumerRecord<String, String> record) {
        received(record);
        if (record.value().startsWith("bad-")) {
            throw new IllegalStateException("x".repeat(Integer.parseInt(record.value().substring(4))));
        }
    }

    static void received(ConsumerRecord<String, String> record) {
        print("received", record.topic(), record.key(), record.value(), record.headers());
    }

    static void print(String event, String topic, String key, String value, Headers headers) {
        var checksum = new CRC32();
        headers.forEach(header -> checksum.update((header.key() + Arrays.toString(header.value())).getBytes()));
        System.out.println(String.join(" ", event, topic, key, value, Long.toString(checksum.getValue())));
    }

    @Bean
    KafkaAdmin admin() {
        return new KafkaAdmin(settings);
    }

    @Bean
    KafkaAdmin.NewTopics topics() {
        return new KafkaAdmin.NewTopics(
            TopicBuilder.name("invoices").partitions(2).build(),
            TopicBuilder.name("invoices-dlt").partitions(2).build(),
            TopicBuilder.name("parcels").partitions(2).build());
    }

    @Bean
    KafkaTemplate<String, String> kafkaTemplate() {
        var template = new KafkaTemplate<>(new DefaultKafkaProducerFactory<>(settings, new StringSerializer(), new StringSerializer()));
        template.setProducerListener(new ProducerListener<>() {
            @Override
            public void onSuccess(ProducerRecord<String, String> record, RecordMetadata metadata) {
                print("sent", record.topic(), record.key(), record.value(), record.headers());
            }
        });
        return template;
    }

    @Bean
    ConcurrentKafkaListenerContainerFactory<String, String> kafkaListenerContainerFactory(KafkaTemplate<String, String> template) {
        var factory = new ConcurrentKafkaListenerContainerFactory<String, String>();
        factory.setConsumerFactory(new DefaultKafkaConsumerFactory<>(settings, StringDeserializer::new, StringDeserializer::new));
        factory.setCommonErrorHandler(new DefaultErrorHandler(new DeadLetterPublishingRecoverer(template)));
        return factory;
    }

    @Bean
    ThreadPoolTaskScheduler scheduler() {
        return new ThreadPoolTaskScheduler();
    }
}
