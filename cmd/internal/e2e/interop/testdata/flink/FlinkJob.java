import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.flink.api.common.JobID;
import org.apache.flink.api.common.eventtime.WatermarkStrategy;
import org.apache.flink.api.common.serialization.SimpleStringSchema;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.connector.base.DeliveryGuarantee;
import org.apache.flink.connector.kafka.sink.KafkaRecordSerializationSchema;
import org.apache.flink.connector.kafka.sink.KafkaSink;
import org.apache.flink.connector.kafka.sink.TransactionNamingStrategy;
import org.apache.flink.connector.kafka.source.KafkaSource;
import org.apache.flink.connector.kafka.source.KafkaSourceBuilder;
import org.apache.flink.connector.kafka.source.enumerator.initializer.OffsetsInitializer;
import org.apache.flink.runtime.jobgraph.SavepointRestoreSettings;
import org.apache.flink.runtime.minicluster.MiniCluster;
import org.apache.flink.runtime.minicluster.MiniClusterConfiguration;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;
import org.apache.flink.util.ExceptionUtils;

/**
 * Runs one of two jobs.
 *
 * <pre>
 * range FROM TO               prints the values in the topic "history" whose times are at least FROM and below TO
 * copy DIR UID [CHECKPOINT]   copies the topic "in" exactly once to the topics INCREMENTING and POOLING, each with the
 *                             naming strategy of that name, and pads the values to 1,000 bytes; the sinks restore only
 *                             the state of sinks with the same UID
 * </pre>
 *
 * The second job makes a checkpoint in DIR for each line "checkpoint" of its input, and prints its path or the error. The
 * line "result" waits for the end of the job, and prints the cause of its failure.
 */
public class FlinkJob {
    static final String BROKER = System.getenv("BROKER");

    public static void main(String[] args) throws Exception {
        var settings = Configuration.fromMap(Map.of(
            "parallelism.default", "2", "rest.bind-address", "127.0.0.1", "rest.bind-port", "0", "jobmanager.bind-host", "127.0.0.1",
            "taskmanager.bind-host", "127.0.0.1", "restart-strategy.type", "none", "heartbeat.timeout", "5 min"));
        if (args[0].equals("range")) {
            range(settings, Long.parseLong(args[1]), Long.parseLong(args[2]));
        } else {
            copy(settings, args[1], args[2], args.length > 3 ? args[3] : null);
        }
        System.exit(0);
    }

    static KafkaSourceBuilder<String> source(String topic) {
        return KafkaSource.<String>builder().setBootstrapServers(BROKER).setTopics(topic)
            .setValueOnlyDeserializer(new SimpleStringSchema());
    }

    static void range(Configuration settings, long from, long to) throws Exception {
        var source = source("history").setStartingOffsets(OffsetsInitializer.timestamp(from))
            .setBounded(OffsetsInitializer.timestamp(to)).build();
        StreamExecutionEnvironment.getExecutionEnvironment(settings).fromSource(source, WatermarkStrategy.noWatermarks(), "history")
            .executeAndCollect().forEachRemaining(System.out::println);
    }

    static void copy(Configuration settings, String directory, String uid, String checkpoint) throws Exception {
        settings.addAll(Configuration.fromMap(Map.of(
            "execution.checkpointing.dir", "file://" + directory, "execution.checkpointing.interval", "3650 d",
            "execution.checkpointing.externalized-checkpoint-retention", "RETAIN_ON_CANCELLATION")));
        var environment = StreamExecutionEnvironment.getExecutionEnvironment(settings);
        var values = environment.fromSource(source("in").build(), WatermarkStrategy.noWatermarks(), "in").uid("in")
            .map(value -> value + " ".repeat(1000 - value.length()));
        for (var naming : List.of(TransactionNamingStrategy.INCREMENTING, TransactionNamingStrategy.POOLING)) {
            values.sinkTo(KafkaSink.<String>builder().setBootstrapServers(BROKER).setDeliveryGuarantee(DeliveryGuarantee.EXACTLY_ONCE)
                .setTransactionalIdPrefix(naming.name()).setTransactionNamingStrategy(naming)
                .setRecordSerializer(KafkaRecordSerializationSchema.builder().setTopic(naming.name())
                    .setValueSerializationSchema(new SimpleStringSchema()).build())
                .build()).uid(uid + naming);
        }
        var job = environment.getStreamGraph().getJobGraph();
        if (checkpoint != null) {
            job.setSavepointRestoreSettings(SavepointRestoreSettings.forPath(checkpoint, true));
        }
        var cluster = new MiniCluster(new MiniClusterConfiguration.Builder().setConfiguration(settings).setNumSlotsPerTaskManager(2).build());
        cluster.start();
        cluster.submitJob(job).get();
        answer(cluster, job.getJobID());
    }

    static void answer(MiniCluster cluster, JobID job) throws Exception {
        var input = new BufferedReader(new InputStreamReader(System.in));
        for (String line; (line = input.readLine()) != null; ) {
            if (line.equals("result")) {
                var failure = cluster.requestJobResult(job).get().getSerializedThrowable().orElseThrow();
                System.out.println(ExceptionUtils.stringifyException(failure).replace('\n', ' '));
                continue;
            }
            try {
                System.out.println(cluster.triggerCheckpoint(job).get());
            } catch (ExecutionException error) {
                System.out.println(error.toString().replace('\n', ' '));
            }
        }
    }
}
