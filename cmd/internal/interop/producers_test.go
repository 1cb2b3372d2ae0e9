package interop

import (
	"testing"

	"github.com/stretchr/testify/require"
)

// testProducers checks what librdkafka makes of the answers that only Regent gives.
func testProducers(t *testing.T, r *installation) {
	producer := func(t *testing.T, args ...string) *process {
		r.createTopic(t, args[0], 1)
		return start(t, []string{"BROKER=" + r.open}, append([]string{peers + "/python/bin/python", "testdata/producer.py"}, args...)...)
	}
	t.Run("a transaction reports no offsets", func(t *testing.T) {
		p := producer(t, "no-offsets", "no-offsets")
		for _, count := range []string{"1", "3", "10000"} {
			require.Equal(t, count+" delivered, 0 with an offset", p.ask(count))
		}
		require.Len(t, r.values(t, "no-offsets", 0), 10004)
	})
	t.Run("an idempotent producer stops when its batches have been lost", func(t *testing.T) {
		p := producer(t, "lost-batches")
		require.Equal(t, "2 delivered, 2 with an offset", p.ask("2"))
		require.Equal(t, "2 delivered, 2 with an offset", p.ask("2"))
		// This is the producer's row on a standby that has received only the first batch.
		r.exec(t, `UPDATE queen.kafka_producers k
			SET next_sequence = sequences[1], sequences = sequences[2:], counts = counts[2:], base_offsets = base_offsets[2:]
			FROM queen.log_partitions p JOIN queen.queues q ON q.id = p.queue_id WHERE p.id = k.partition_id AND q.name = 'lost-batches'`)
		require.Regexp(t, `FATAL.*OUT_OF_ORDER_SEQUENCE_NUMBER.*lost-batches \[0\]`, p.ask("2"))
		require.Equal(t, []string{"0", "1", "2", "3"}, r.values(t, "lost-batches", 0))
	})
}
