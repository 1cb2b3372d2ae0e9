//test:stage
package goclients

import (
	"context"
	"testing"
	"time"

	"github.com/segmentio/kafka-go"
	"github.com/stretchr/testify/require"
)

func TestKafkaGoResumes(t *testing.T) {
	ctx, topic := setup(t)
	createTopic(t, 3)
	// The default transport would share its cached list of topics with the other tests.
	writer := &kafka.Writer{Addr: kafka.TCP(broker), Topic: topic, Balancer: &kafka.Murmur2Balancer{}, Transport: new(kafka.Transport)}
	defer writer.Close()
	var unsent []kafka.Message
	testResumption(t, func(key, value []byte) { unsent = append(unsent, kafka.Message{Key: key, Value: value}) }, func() {
		require.NoError(t, writer.WriteMessages(ctx, unsent...))
		unsent = nil
	}, func(count int) byKey {
		// Close waits for the running fetch, which takes 10 seconds by default.
		reader := kafka.NewReader(kafka.ReaderConfig{Brokers: []string{broker}, Topic: topic, GroupID: topic, MaxWait: time.Second})
		defer reader.Close()
		got := byKey{}
		for range count {
			m, err := reader.ReadMessage(ctx)
			require.NoError(t, err)
			got.add(m.Key, m.Value)
		}
		return got
	})
}

func newReader(t *testing.T, topic string) *kafka.Reader {
	reader := kafka.NewReader(kafka.ReaderConfig{Brokers: []string{broker}, Topic: topic})
	t.Cleanup(func() { go reader.Close() }) // it waits for the running fetch
	return reader
}

func requireNext(ctx context.Context, t *testing.T, reader *kafka.Reader, offset int64, value string) {
	t.Helper()
	m, err := reader.ReadMessage(ctx)
	require.NoError(t, err)
	require.Equal(t, value, string(m.Value))
	require.Equal(t, offset, m.Offset)
}

func TestKafkaGoPassesCompactedRecords(t *testing.T) {
	ctx, topic := setup(t)
	sql(t, `SELECT queen.configure_queue_v1($topic, '{"numberedPartitions": 1, "cleanupPolicy": "compact"}');
		SELECT queen.push_v1($topic, '"first"', p_key => 'other');
		SELECT queen.push_v1($topic, to_json(i), p_key => 'k') FROM generate_series(1, 2100) i`)
	const partition = `queen.log_partitions p JOIN queen.queues q ON q.id = p.queue_id AND q.name = $topic`
	await(ctx, t, "compaction", func() bool {
		// The server's own compaction may hold the lock.
		sql(t, `DO $$ BEGIN PERFORM queen.log_compact_step_v1(p.id) FROM `+partition+`; EXCEPTION WHEN lock_not_available THEN END $$`)
		return sql(t, `SELECT sum(cardinality(s.payloads)) FROM `+partition+` JOIN queen.log_segments s ON s.partition_id = p.id`) == "2"
	})
	reader := newReader(t, topic)
	requireNext(ctx, t, reader, 0, `"first"`)
	requireNext(ctx, t, reader, 2100, "2100")
}

func TestKafkaGoPassesARedriveToAnotherGroup(t *testing.T) {
	ctx, topic := setup(t)
	createTopic(t, 1)
	sql(t, `SELECT queen.push_v1($topic, to_json(i)) FROM generate_series(0, 2) i`)
	sql(t, `SELECT queen.pop_v1($topic, p_group => 'workers', p_auto_ack => true)`)
	sql(t, `SELECT queen.dead_letter_message_v1($topic, 'workers', 'Default-0', 1)`)
	reader := newReader(t, topic)
	for offset, value := range []string{"0", "1", "2"} {
		requireNext(ctx, t, reader, int64(offset), value)
	}
	reader.Stats() // resets the counts
	sql(t, `SELECT queen.replay_dead_letter_v1(id, p_only_group => true) FROM queen.log_dlq WHERE consumer_group = 'workers'
		AND partition_id IN (SELECT p.id FROM queen.log_partitions p JOIN queen.queues q ON q.id = p.queue_id AND q.name = $topic)`)
	// The reader must meet the gap at the end of the log, where no record follows it.
	await(ctx, t, "the fetch after that of the gap", func() bool { return reader.Stats().Fetches > 0 })
	sql(t, `SELECT queen.push_v1($topic, '"last"')`)
	requireNext(ctx, t, reader, 4, `"last"`)
}

func TestKafkaGoPassesAGapAtTheStart(t *testing.T) {
	ctx, topic := setup(t)
	createTopic(t, 1)
	sql(t, `SELECT queen.push_v1($topic, '"lost"') FROM generate_series(0, 2);
		UPDATE queen.log_segments SET payloads[1] = NULL
		WHERE partition_id IN (SELECT p.id FROM queen.log_partitions p JOIN queen.queues q ON q.id = p.queue_id AND q.name = $topic)`)
	reader, fetches := newReader(t, topic), int64(0)
	go func() {
		for fetches < 2 && ctx.Err() == nil { // the reader meets the gap while no record follows it
			time.Sleep(10 * time.Millisecond)
			fetches += reader.Stats().Fetches
		}
		sql(t, `SELECT queen.push_v1($topic, '"last"')`)
	}()
	requireNext(ctx, t, reader, 3, `"last"`)
}

func TestKafkaGoAdministers(t *testing.T) {
	ctx, topic := setup(t)
	client := &kafka.Client{Addr: kafka.TCP(broker)}
	created, err := client.CreateTopics(ctx, &kafka.CreateTopicsRequest{Topics: []kafka.TopicConfig{{Topic: topic, NumPartitions: 2, ReplicationFactor: 3}}})
	require.NoError(t, err)
	require.NoError(t, created.Errors[topic])
	grown, err := client.CreatePartitions(ctx, &kafka.CreatePartitionsRequest{Topics: []kafka.TopicPartitionsConfig{{Name: topic, Count: 3}}})
	require.NoError(t, err)
	require.NoError(t, grown.Errors[topic])
	require.Equal(t, "3", sql(t, `SELECT numbered_partitions FROM queen.queues WHERE name = $topic`))

	altered, err := client.AlterConfigs(ctx, &kafka.AlterConfigsRequest{Resources: []kafka.AlterConfigRequestResource{
		{ResourceType: kafka.ResourceTypeTopic, ResourceName: topic, Configs: []kafka.AlterConfigRequestConfig{{Name: "retention.ms", Value: "60000"}}},
	}})
	require.NoError(t, err)
	for _, err := range altered.Errors {
		require.NoError(t, err)
	}
	described, err := client.DescribeConfigs(ctx, &kafka.DescribeConfigsRequest{Resources: []kafka.DescribeConfigRequestResource{
		{ResourceType: kafka.ResourceTypeTopic, ResourceName: topic, ConfigNames: []string{"retention.ms"}},
	}})
	require.NoError(t, err)
	require.Equal(t, "60000", described.Resources[0].ConfigEntries[0].ConfigValue)

	sql(t, `SELECT queen.push_v1($topic, '1', p_partition => 'Default-1')`)
	ends, err := client.ListOffsets(ctx, &kafka.ListOffsetsRequest{Topics: map[string][]kafka.OffsetRequest{topic: {kafka.LastOffsetOf(1)}}})
	require.NoError(t, err)
	require.EqualValues(t, 1, ends.Topics[topic][0].LastOffset)
	_, err = client.OffsetCommit(ctx, &kafka.OffsetCommitRequest{GroupID: topic, GenerationID: -1, Topics: map[string][]kafka.OffsetCommit{topic: {{Partition: 1, Offset: 1}}}})
	require.NoError(t, err)
	offsets, err := client.OffsetFetch(ctx, &kafka.OffsetFetchRequest{GroupID: topic, Topics: map[string][]int{topic: {1}}})
	require.NoError(t, err)
	require.EqualValues(t, 1, offsets.Topics[topic][0].CommittedOffset)
	groups, err := client.DescribeGroups(ctx, &kafka.DescribeGroupsRequest{GroupIDs: []string{topic}})
	require.NoError(t, err)
	require.Equal(t, "Empty", groups.Groups[0].GroupState)

	gone, err := client.DeleteGroups(ctx, &kafka.DeleteGroupsRequest{GroupIDs: []string{topic}})
	require.NoError(t, err)
	require.NoError(t, gone.Errors[topic])
	deleted, err := client.DeleteTopics(ctx, &kafka.DeleteTopicsRequest{Topics: []string{topic}})
	require.NoError(t, err)
	require.NoError(t, deleted.Errors[topic])
}
