package interop

import (
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
)

// These methods prepare and inspect topics for the tests of other projects' programs.

func (b broker) newClient(t *testing.T, options ...kgo.Opt) *kgo.Client {
	t.Helper()
	client, err := kgo.NewClient(append(options, kgo.SeedBrokers(b.open))...)
	require.NoError(t, err)
	t.Cleanup(client.Close)
	return client
}

func (r *installation) createTopic(t *testing.T, topic string, partitions int32) {
	t.Helper()
	_, err := r.admin.CreateTopic(t.Context(), partitions, 1, nil, topic)
	require.NoError(t, err)
}

func (r *installation) write(t *testing.T, topic string, partition int32, values ...string) {
	t.Helper()
	response, err := produce(topic, partition, encode(plain, values...)).RequestWith(t.Context(), r.client.SeedBrokers()[0])
	require.NoError(t, err)
	require.Zero(t, response.Topics[0].Partitions[0].ErrorCode)
}

// records returns a whole partition, as a consumer of uncommitted records receives it.
func (r *installation) records(t *testing.T, topic string, partition int32) (all []*kgo.Record) {
	t.Helper()
	listed, err := r.admin.ListTopics(t.Context(), topic)
	require.NoError(t, err)
	for next := int64(0); ; {
		request := fetch(topic, next, partition)
		request.Topics[0].TopicID = listed[topic].ID
		response, err := request.RequestWith(t.Context(), r.client.SeedBrokers()[0])
		require.NoError(t, err)
		var p kgo.FetchPartition
		p, next = kgo.ProcessFetchPartition(kgo.ProcessFetchPartitionOpts{Offset: next}, &response.Topics[0].Partitions[0], kgo.DefaultDecompressor(), nil)
		require.NoError(t, p.Err)
		if all = append(all, p.Records...); next >= p.HighWatermark {
			return all
		}
	}
}

// topicRecords returns the records of each partition, or nothing if the topic is missing.
func (r *installation) topicRecords(t *testing.T, topic string) (partitions [][]*kgo.Record) {
	t.Helper()
	for partition := range r.ends(t, topic) {
		partitions = append(partitions, r.records(t, topic, int32(partition)))
	}
	return partitions
}

// ends returns the offset at which each partition ends, or nothing if the topic is missing.
func (r *installation) ends(t *testing.T, topic string) []int64 {
	t.Helper()
	listed, err := r.admin.ListEndOffsets(t.Context(), topic)
	if err != nil || listed.Error() != nil {
		return nil
	}
	ends := make([]int64, len(listed[topic]))
	listed.Each(func(end kadm.ListedOffset) { ends[end.Partition] = end.Offset })
	return ends
}

// hasReadAll tells whether a group has committed the end of every partition.
func (r *installation) hasReadAll(t *testing.T, group, topic string) bool {
	t.Helper()
	ends, committed := r.ends(t, topic), r.committed(t, group, topic)
	for partition, end := range ends {
		if offset, found := committed[int32(partition)]; !found || offset.At != end {
			return false
		}
	}
	return len(ends) > 0
}

func (r *installation) values(t *testing.T, topic string, partition int32) (values []string) {
	t.Helper()
	for _, record := range r.records(t, topic, partition) {
		values = append(values, string(record.Value))
	}
	return values
}

func (r *installation) committed(t *testing.T, group, topic string) map[int32]kadm.OffsetResponse {
	t.Helper()
	offsets, err := r.admin.FetchOffsets(t.Context(), group)
	require.NoError(t, err)
	return offsets[topic]
}

// exec returns the number of rows that a statement has changed or selected.
func (r *installation) exec(t *testing.T, sql string, args ...any) int64 {
	t.Helper()
	conn, err := pgx.Connect(t.Context(), r.dsn)
	require.NoError(t, err)
	defer conn.Close(t.Context())
	tag, err := conn.Exec(t.Context(), sql, args...)
	require.NoError(t, err)
	return tag.RowsAffected()
}
