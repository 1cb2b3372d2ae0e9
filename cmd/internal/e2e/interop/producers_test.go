package interop

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
)

// testProducers checks what librdkafka and Kafka's tools make of the answers that only Regent gives.
func testProducers(t *testing.T, r *installation) {
	producer := func(t *testing.T, args ...string) *process {
		r.createTopic(t, args[0], 1)
		return start(t, []string{"BROKER=" + r.open}, append([]string{peers + "/python/bin/python", "testdata/producer.py"}, args...)...)
	}
	t.Run("a transaction reports no offsets", func(t *testing.T) {
		p := producer(t, "no-offsets", "no-offsets")
		for _, count := range []string{"1", "3", "50000"} {
			require.Equal(t, count+" delivered, 0 with an offset", p.ask(count))
		}
		require.Len(t, r.values(t, "no-offsets", 0), 50004)
	})
	t.Run("kafka-transactions.sh shows and ends a transaction", func(t *testing.T) {
		tool := func(args string) string {
			command := append([]string{"org.apache.kafka.tools.TransactionsCommand", "--bootstrap-server", r.open}, strings.Fields(args)...)
			return strings.Join(strings.Fields(run(t, "", nil, java("", command...)...)), " ")
		}
		r.createTopic(t, "inspected", 1)
		client, err := kgo.NewClient(kgo.SeedBrokers(r.open), kgo.TransactionalID("inspected"), kgo.TransactionTimeout(time.Hour))
		require.NoError(t, err)
		defer client.Close()
		require.NoError(t, client.BeginTransaction())
		record, err := client.ProduceSync(t.Context(), &kgo.Record{Topic: "inspected"}).First()
		require.NoError(t, err)
		id := fmt.Sprint(record.ProducerID)

		require.Contains(t, tool("list"), "inspected 0 "+id+" Ongoing")
		require.Regexp(t, "0 inspected "+id+` 0 Ongoing 3600000 \d+ \d+ inspected-0$`, tool("describe --transactional-id inspected"))
		require.Regexp(t, id+` 0 -1 0 \d+ 0$`, tool("describe-producers --topic inspected --partition 0"))
		require.NotContains(t, tool("find-hanging --topic inspected --partition 0 --max-transaction-timeout 0"), id)
		tool("forceTerminateTransaction --transactionalId inspected")
		require.ErrorIs(t, client.EndTransaction(t.Context(), kgo.TryCommit), kerr.ProducerFenced)
	})
	const two = "2 delivered, 2 with an offset"
	// loseBatch leaves the producer's row as on a standby that has not received its last batch.
	loseBatch := func(t *testing.T, topic string) {
		r.exec(t, `UPDATE queen.kafka_producers k
			SET next_sequence = sequences[1], sequences = sequences[2:], counts = counts[2:], base_offsets = base_offsets[2:]
			FROM queen.log_partitions p JOIN queen.queues q ON q.id = p.queue_id WHERE p.id = k.partition_id AND q.name = $1`, topic)
	}
	t.Run("an idempotent producer stops when its batches have been lost", func(t *testing.T) {
		p := producer(t, "lost-batches")
		require.Equal(t, []string{two, two}, []string{p.ask("2"), p.ask("2")})
		loseBatch(t, "lost-batches")
		require.Regexp(t, `FATAL.*OUT_OF_ORDER_SEQUENCE_NUMBER.*lost-batches \[0\]`, p.ask("2"))
		require.Equal(t, []string{"0", "1", "2", "3"}, r.values(t, "lost-batches", 0))
	})
	t.Run("a transactional producer aborts and goes on when its batches have been lost", func(t *testing.T) {
		const staged = "2 delivered, 0 with an offset"
		p := producer(t, "lost-transaction", "lost-transaction")
		require.Equal(t, []string{staged, staged}, []string{p.ask("2"), p.ask("2")})
		loseBatch(t, "lost-transaction")
		r.exec(t, "UPDATE queen.kafka_transactions SET timeline = timeline + 1 WHERE name = 'lost-transaction'")
		require.Contains(t, p.ask("2"), "UNKNOWN_PRODUCER_ID")
		require.Equal(t, staged, p.ask("2"))
		require.Equal(t, []string{"0", "1", "2", "3", "6", "7"}, r.values(t, "lost-transaction", 0))
	})
	t.Run("an idempotent producer goes on when its topic is created again", func(t *testing.T) {
		p := producer(t, "again")
		require.Equal(t, two, p.ask("2"))
		r.exec(t, `SELECT queen.delete_queue_v1('again'), queen.configure_queue_v1('again', '{"numberedPartitions": 1}')`)
		require.Equal(t, two, p.ask("2"))
	})
}
