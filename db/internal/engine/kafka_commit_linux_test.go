package engine

import (
	"testing"

	"github.com/stretchr/testify/require"

	"regent.local/regent/db/dbtest"
)

// The transaction has 300 batches of 200 records of 1,000 bytes, which alternate between three partitions.
//
//test:slow
func TestALargeKafkaCommitNeedsLittleMemoryAndKeepsItsOrder(t *testing.T) {
	t.Parallel()
	db := dbtest.New(t)
	_, err := db.Pool.Exec(t.Context(), `
		SELECT queen.configure_queue_v1('t', '{"numberedPartitions": 3}');
		CREATE TABLE producer AS SELECT producer_id AS id FROM queen.log_kafka_init_producer_v1('x', 900000);
		SELECT queen.log_kafka_add_to_transaction_v1('x', id, 0, '{t,t,t}', '{0,1,2}') FROM producer;
		SELECT queen.log_produce_v1('{t}', ARRAY[b % 3], '{200}', '{1}', ARRAY[id], '{0}', ARRAY[b / 3 * 200], '{f}',
			ARRAY(SELECT rpad((b / 3 * 200 + i)::text, 1000) FROM generate_series(0, 199) i), NULL, NULL, NULL, false, 'x')
		FROM producer, generate_series(0, 299) b`)
	require.NoError(t, err)

	// Resident memory would include the shared buffers that the commit touches.
	conn := db.Conn(t)
	addressSpaceMiB := func() (peak int) {
		require.NoError(t, conn.QueryRow(t.Context(),
			`SELECT substring(pg_read_file('/proc/self/status') FROM 'VmPeak:\s*(\d+)')::integer / 1024`).Scan(&peak))
		return peak
	}
	before, written := addressSpaceMiB(), ""
	require.NoError(t, conn.QueryRow(t.Context(), `
		SELECT string_agg(format('%s%s:%s:%s', c.error, c.partition, c.messages, c.last_offset), ' ' ORDER BY c.partition)
		FROM producer, queen.log_kafka_end_transaction_v1('x', id, 0, true) c`).Scan(&written))
	require.Equal(t, "0:20000:19999 1:20000:19999 2:20000:19999", written)
	require.Less(t, addressSpaceMiB()-before, 50, "the records have 57 MiB")

	var inPlace int
	require.NoError(t, conn.QueryRow(t.Context(), `
		SELECT count(*) FROM queen.log_segments s, unnest(s.payloads) WITH ORDINALITY m (payload, n)
		WHERE m.payload::integer = s.base_offset + m.n - 1`).Scan(&inPlace))
	require.Equal(t, 60_000, inPlace)
}
