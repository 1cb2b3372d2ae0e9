package engine

import (
	"context"
	"testing"

	"github.com/stretchr/testify/require"

	"regent.local/regent/db/dbtest"
	"regent.local/regent/db/internal/enginetest"
)

// Each deliberate corruption is detected by the matching invariant.
func TestInvariantsCanFail(t *testing.T) {
	t.Parallel()
	ctx := context.Background()
	conn := dbtest.New(t).Conn(t)
	for _, sql := range []string{
		`SELECT queen.push_many_v1('q', ARRAY['1','"é"','{"a":1}']::json[], ARRAY['A','B','A'], ARRAY['t1','t2','t0'])`,
		`SELECT queen.push_v1('q', '2', 'A')`,
		`SELECT queen.push_v1('q', '3', 'A', 'aa', 'key')`,
		`SELECT queen.pop_v1('q', 10, p_max_partitions => 2)`,
		`SELECT queen.pop_v1('q', 1, 'g', p_max_partitions => 1)`,
		`SELECT queen.configure_queue_v1('jobs', '{"ordered": false}'), queen.push_v1('jobs', '1', 'J'), queen.pop_v1('jobs', 1)`,
		`INSERT INTO queen.log_dlq (queue_id, partition_id, consumer_group, "offset", message_id, transaction_id)
			SELECT queue_id, id, 'g', 0, gen_random_uuid(), 't' FROM queen.log_partitions WHERE name = 'A'`,
	} {
		_, err := conn.Exec(ctx, sql)
		require.NoError(t, err, sql)
	}
	enginetest.CheckInvariants(t, conn)
	for _, c := range []struct{ name, violation string }{
		{"open messages", `UPDATE queen.log_open_messages SET due_at = clock_timestamp()`},
		{"outcomes", `INSERT INTO queen.log_outcomes (partition_id, consumer_group, "offset", state, attempts, finished_at)
			SELECT partition_id, consumer_group, committed + 1, 'completed', 1, now() FROM queen.log_consumers`},
		{"lease ownership", `UPDATE queen.log_consumers SET worker_id = 'w' WHERE worker_id IS NOT NULL`},
		{"verify", `UPDATE queen.log_txns SET hashes[1] = 5 WHERE base_offset = 0`},
		{"verify", `UPDATE queen.log_partitions SET last_offset = 9 WHERE name = 'B'`},
		{"verify", `UPDATE queen.log_consumers SET partition_id = gen_random_uuid()`},
		{"no orphans", `UPDATE queen.log_dlq SET partition_id = gen_random_uuid()`},
		{"lease lookup", `DELETE FROM queen.log_lease_members`},
		{"lease lookup", `UPDATE queen.log_lease_members SET partition_ids = partition_ids[1:1]`},
		{"scan watermark", `INSERT INTO queen.consumer_watermarks (queue_id, consumer_group, last_empty_scan_at)
			SELECT id, 'g', clock_timestamp() + interval '1 hour' FROM queen.queues`},
	} {
		tx, err := conn.Begin(ctx)
		require.NoError(t, err)
		_, err = tx.Exec(ctx, c.violation)
		require.NoError(t, err, c.violation)
		require.ErrorContains(t, enginetest.ViolationsIn(ctx, tx), c.name, c.violation)
		require.NoError(t, tx.Rollback(ctx))
	}
}
