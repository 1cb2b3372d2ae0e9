package goclients

import (
	"context"
	"fmt"
	"strconv"
	"testing"
	"time"

	"github.com/IBM/sarama"
	"github.com/stretchr/testify/require"
)

// newConfig returns the defaults, except that producers report their successes and new groups begin with the oldest record.
func newConfig() *sarama.Config {
	config := sarama.NewConfig()
	config.Producer.Return.Successes, config.Consumer.Offsets.Initial = true, sarama.OffsetOldest
	return config
}

func idempotent() *sarama.Config {
	config := newConfig()
	config.Producer.Idempotent, config.Producer.RequiredAcks, config.Net.MaxOpenRequests = true, sarama.WaitForAll, 1
	return config
}

// handler passes on the records of a member, and marks them for the next commit.
type handler chan *sarama.ConsumerMessage

func (handler) Setup(sarama.ConsumerGroupSession) error   { return nil }
func (handler) Cleanup(sarama.ConsumerGroupSession) error { return nil }

func (h handler) ConsumeClaim(session sarama.ConsumerGroupSession, claim sarama.ConsumerGroupClaim) error {
	for m := range claim.Messages() {
		session.MarkMessage(m, "")
		select {
		case h <- m:
		case <-session.Context().Done():
		}
	}
	return nil
}

// consume receives records as a new member of the topic's group.
func consume(ctx context.Context, t *testing.T, topic string, count int) byKey {
	group, err := sarama.NewConsumerGroup([]string{broker}, topic, newConfig())
	require.NoError(t, err)
	ctx, leave := context.WithCancel(ctx)
	defer leave()
	received, ended, got := make(handler), make(chan error, 1), byKey{}
	go func() { ended <- group.Consume(ctx, []string{topic}, received) }()
	for range count {
		select {
		case m := <-received:
			got.add(m.Key, m.Value)
		case err := <-ended:
			t.Fatalf("the session has ended with %v", err)
		}
	}
	leave()
	require.NoError(t, <-ended)
	require.NoError(t, group.Close())
	return got
}

func TestSaramaResumes(t *testing.T) { testSaramaResumption(t, newConfig()) }

func TestSaramaWithIdempotence(t *testing.T) { testSaramaResumption(t, idempotent()) }

func testSaramaResumption(t *testing.T, config *sarama.Config) {
	ctx, topic := setup(t)
	createTopic(t, 3)
	producer, err := sarama.NewSyncProducer([]string{broker}, config)
	require.NoError(t, err)
	defer producer.Close()
	var unsent []*sarama.ProducerMessage
	testResumption(t, func(key, value []byte) {
		unsent = append(unsent, &sarama.ProducerMessage{Topic: topic, Key: sarama.ByteEncoder(key), Value: sarama.ByteEncoder(value)})
	}, func() {
		require.NoError(t, producer.SendMessages(unsent))
		unsent = nil
	}, func(count int) byKey { return consume(ctx, t, topic, count) })
}

// A batch that is collected for half a second has tens of thousands of records.
func TestSaramaSendsLargeBatchesOfTinyValues(t *testing.T) {
	ctx, topic := setup(t)
	createTopic(t, 1)
	config := newConfig()
	config.Producer.Flush.Frequency = 500 * time.Millisecond
	producer, err := sarama.NewSyncProducer([]string{broker}, config)
	require.NoError(t, err)
	defer producer.Close()
	var unsent []*sarama.ProducerMessage
	var want []string
	for i := range 50_000 {
		want = append(want, strconv.Itoa(i))
		unsent = append(unsent, &sarama.ProducerMessage{Topic: topic, Value: sarama.StringEncoder(want[i])})
	}
	require.NoError(t, producer.SendMessages(unsent))
	require.Equal(t, want, consume(ctx, t, topic, len(want))[""])
}

func TestSaramaTransactions(t *testing.T) {
	ctx, topic := setup(t)
	createTopic(t, 2)
	sql(t, `SELECT queen.push_v1($topic, to_json(i), p_partition => 'Default-1', p_key => 'in') FROM generate_series(0, 3) i`)
	config := idempotent()
	config.Producer.Transaction.ID, config.Producer.Partitioner = topic, sarama.NewManualPartitioner
	producer, err := sarama.NewSyncProducer([]string{broker}, config)
	require.NoError(t, err)
	defer producer.Close()
	for i, end := range []func() error{producer.CommitTxn, producer.CommitTxn, producer.AbortTxn} {
		require.NoError(t, producer.BeginTxn())
		_, _, err := producer.SendMessage(&sarama.ProducerMessage{Topic: topic, Key: sarama.StringEncoder("out"), Value: sarama.StringEncoder(fmt.Sprint(i))})
		require.NoError(t, err)
		require.NoError(t, producer.AddMessageToTxn(&sarama.ConsumerMessage{Topic: topic, Partition: 1, Offset: int64(i)}, topic, nil))
		require.NoError(t, end())
	}
	sql(t, `SELECT queen.push_v1($topic, '"last"', p_partition => 'Default-0', p_key => 'out')`)
	require.Equal(t, byKey{"in": {"2", "3"}, "out": {"0", "1", `"last"`}}, consume(ctx, t, topic, 5))
}

func TestSaramaAdministers(t *testing.T) {
	ctx, topic := setup(t)
	admin, err := sarama.NewClusterAdmin([]string{broker}, newConfig())
	require.NoError(t, err)
	defer admin.Close()
	require.NoError(t, admin.CreateTopic(topic, &sarama.TopicDetail{NumPartitions: 2, ReplicationFactor: 3}, false))
	require.NoError(t, admin.CreatePartitions(topic, 3, nil, false))
	require.NoError(t, admin.AlterConfig(sarama.TopicResource, topic, map[string]*string{"retention.ms": new("600000")}, false))
	require.NoError(t, admin.IncrementalAlterConfig(sarama.TopicResource, topic,
		map[string]sarama.IncrementalAlterConfigsEntry{"max.message.bytes": {Value: new("2000")}}, false))
	topics, err := admin.ListTopics()
	require.NoError(t, err)
	require.EqualValues(t, 3, topics[topic].NumPartitions)
	require.Equal(t, map[string]*string{"retention.ms": new("600000"), "max.message.bytes": new("2000")}, topics[topic].ConfigEntries)

	sql(t, `SELECT queen.push_v1($topic, to_json(i), p_partition => 'Default-1') FROM generate_series(0, 2) i`)
	require.NoError(t, admin.DeleteRecords(topic, map[int32]int64{1: 1}))
	require.Equal(t, byKey{"": {"1", "2"}}, consume(ctx, t, topic, 2))
	offsets, err := admin.ListConsumerGroupOffsets(topic, nil)
	require.NoError(t, err)
	require.EqualValues(t, 3, offsets.GetBlock(topic, 1).Offset)
	groups, err := admin.ListConsumerGroups()
	require.NoError(t, err)
	require.Equal(t, "consumer", groups[topic])
	described, err := admin.DescribeConsumerGroups([]string{topic})
	require.NoError(t, err)
	require.Equal(t, "Empty", described[0].State)

	require.NoError(t, admin.DeleteConsumerGroupOffset(topic, topic, 1))
	require.NoError(t, admin.DeleteConsumerGroup(topic))
	require.NoError(t, admin.DeleteTopic(topic))
	require.ErrorIs(t, admin.DeleteTopic(topic), sarama.ErrUnknownTopicOrPartition)
}
