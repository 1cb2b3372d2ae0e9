package models

import (
	"context"
	"testing"

	"github.com/stretchr/testify/require"

	generated "regent.local/regent/db"
	"regent.local/regent/db/dbtest"
	"regent.local/regent/db/internal/enginetest"
)

// reclaimFunctions are the functions of a reclaim step that write or lock.
var reclaimFunctions = []string{"log_reclaim_step_v1", "_reclaim_queue", "_reclaim_partitions", "_reclaim_segments", "_reclaim_txns", "_move_log_starts"}

// stateOfReclaim returns every row of every data table as one string.
const stateOfReclaim = `
SELECT string_agg(t.tab || ' ' || x.row::text, E'\n' ORDER BY t.tab, x.row::text)
FROM (
    SELECT c.oid::regclass::text AS tab FROM pg_class c
    WHERE c.relnamespace = 'queen'::regnamespace AND c.relkind = 'r' AND c.relname NOT IN ('schema_migrations', 'schema_functions')
) t
CROSS JOIN LATERAL unnest(xpath('/table/row', query_to_xml('SELECT to_jsonb(y) AS r FROM ' || t.tab || ' y', false, false, ''))) x (row)`

// A reclaim step is atomic at every step size. Its backend is killed before the first statement and after each one, and
// the database must be unchanged each time. In the end all rows of the queue are gone, no orphans remain and the
// retention history counts each frame once.
func TestReclaimCrash(t *testing.T) {
	t.Parallel()
	sizes := map[string]int32{"six rows": 6}
	if dbtest.IsExploring() {
		sizes["all"], sizes["three rows"], sizes["one row"] = 10000, 3, 1
	}
	for name, rows := range sizes {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			d := dbtest.New(t)
			deletedQueue(t, d)
			visible := enginetest.Scalar[int64](t, d, "SELECT sum(s.frames)::bigint FROM queen.log_segments s JOIN queen.log_partitions p ON p.id = s.partition_id AND s.base_offset >= p.log_start JOIN queen.queues q ON q.id = p.queue_id WHERE q.deleted_at IS NOT NULL")
			killed, steps := 0, 0
			for done := false; !done; steps++ {
				require.Less(t, steps, 100, "too many steps")
				before := enginetest.Scalar[string](t, d, stateOfReclaim)
				for point := 1; ; point++ {
					crashed, finished := stepThatCrashes(t, d, point, func(q *generated.Queries) (bool, error) {
						row, err := q.ReclaimStep(context.Background(), rows)
						return row.Done, err
					})
					if !crashed {
						done = finished
						break
					}
					killed++
					require.Equal(t, before, enginetest.Scalar[string](t, d, stateOfReclaim), "step %d, killed at point %d", steps, point)
				}
				enginetest.CheckInvariants(t, d.Conn(t))
				if !done {
					require.NotEqual(t, before, enginetest.Scalar[string](t, d, stateOfReclaim), "step %d did something", steps)
				}
			}
			require.Greater(t, killed, 50, "crash points in %d steps", steps)
			t.Logf("killed %d times in %d steps", killed, steps)
			require.Zero(t, enginetest.Scalar[int64](t, d, enginetest.Remains))
			require.Zero(t, enginetest.Scalar[int64](t, d, "SELECT (SELECT count(*) FROM queen.log_keys) + (SELECT count(*) FROM queen.log_dirty) + (SELECT count(*) FROM queen.log_compaction)"))
			require.Equal(t, visible, enginetest.Scalar[int64](t, d, "SELECT sum(messages_deleted)::bigint FROM queen.retention_history WHERE retention_type = '__queue_deleted__'"))
			require.Equal(t, "1", enginetest.Scalar[string](t, d, "SELECT string_agg(payload::text, ',') FROM queen.read_v1('q', 'p')"), "the new queue of the name")
		})
	}
}

// deletedQueue creates a queue with every kind of dependent row, deletes it, creates another with the same name and
// adds crash points to the reclaim functions.
func deletedQueue(t *testing.T, d *dbtest.Database) {
	t.Helper()
	for _, sql := range []string{
		`SELECT queen.configure_queue_v1('q', '{"cleanupPolicy": "compact,delete", "deleteRetentionSeconds": 0}')`,
		`SELECT queen.push_many_v1('q', '{1,2,3}', '{p}', NULL, '{a,b,c}')`,
		`SELECT queen.push_many_v1('q', '{4,"null",5}', '{p}', NULL, '{a,b,NULL}')`,
		`SELECT queen.push_many_v1('q', '{6,7}', '{p}', NULL, '{d,e}')`,
		`SELECT queen.push_many_v1('q', '{8}', '{p}', NULL, '{f}')`,
		`SELECT queen.push_v1('q', '1', 'r')`,
		`SELECT queen.pop_v1('q', 2, 'g', p_max_partitions => 2, p_subscription_mode => 'all')`,
		`SELECT queen.log_compact_step_v1(id) FROM queen.log_partitions WHERE name = 'p'`,
		`SELECT queen._move_log_start(id, 3) FROM queen.log_partitions WHERE name = 'p'`,
		`SELECT queen.push_v1('q', '9', 'p', NULL, 'z')`,
		`INSERT INTO queen.log_dlq (queue_id, partition_id, consumer_group, "offset", message_id, transaction_id) SELECT queue_id, id, 'g', 0, gen_random_uuid(), 'x' FROM queen.log_partitions`,
		`SELECT queen.log_refresh_all_stats_v1()`,
		enginetest.HideQ, enginetest.PushNext, crashPoint,
	} {
		_, err := d.Pool.Exec(context.Background(), sql)
		require.NoError(t, err, sql)
	}
	for _, name := range reclaimFunctions {
		_, err := d.Pool.Exec(context.Background(), instrumented(t, d, name))
		require.NoError(t, err, name)
	}
}
