package cost

import (
	"testing"

	"github.com/stretchr/testify/require"

	"regent.local/regent/db/dbtest"
	"regent.local/regent/db/internal/enginetest"
)

// An old snapshot keeps the rows of all moved arrivals, and an open transaction could still add one below them.
func TestMovedArrivalsCostNothingBesideAnOldTransaction(t *testing.T) {
	d := dbtest.New(t)
	conn, old := d.Conn(t), d.Conn(t)
	enginetest.ExecAll(t, conn, `SELECT queen.define_job_queue_v1('q', '{}'), queen.log_subscribe_v1('q', '__QUEUE_MODE__')`)
	enginetest.ExecAll(t, old, `BEGIN ISOLATION LEVEL REPEATABLE READ`, `SELECT queen.enqueue_v2('q', '0')`)
	calls := map[string]string{
		"claim": `SELECT queen.log_claim_v1('q', '__QUEUE_MODE__', ARRAY[id], '{0}', 1, 10, 'separate', p_unordered_batch => 1)
			FROM queen._named_queue(queen._tenant(NULL), 'q')`,
		"move":        `SELECT queen._move_arrivals(id) FROM queen._named_queue(queen._tenant(NULL), 'q')`,
		"maintenance": `SELECT queen.log_move_arrivals_step_v1()`,
		"count":       `SELECT a.* FROM queen._named_queue(queen._tenant(NULL), 'q') q, queen._count_arrivals(q.id) a`,
	}
	costsAfter := func(jobs string) map[string]int {
		enginetest.ExecAll(t, conn, `DO $$ BEGIN
			FOR i IN 1..`+jobs+` / 100 LOOP
				PERFORM queen.enqueue_v2('q', '1') FROM generate_series(1, 100);
				COMMIT;
				PERFORM queen._move_arrivals(id) FROM queen.queues;
				PERFORM queen._narrow_positions(true);
				COMMIT;
			END LOOP;
		END $$`)
		costs := map[string]int{}
		for name, call := range calls {
			costs[name] = enginetest.Buffers(t, conn, call)
		}
		return costs
	}
	before, after := costsAfter("1000"), costsAfter("20000")
	for name := range calls {
		require.LessOrEqual(t, after[name], before[name]+20, name)
	}
	enginetest.ExecAll(t, old, enginetest.Commit)
	require.Equal(t, 1, enginetest.Scalar[int](t, d, `SELECT worked FROM queen.log_move_arrivals_step_v1()`))
}

// The rows that a transaction has deleted stay in the index until it ends, so each move must begin behind the previous one.
func TestMovingAllArrivalsPassesEachOnce(t *testing.T) {
	conn := dbtest.New(t).Conn(t)
	enginetest.ExecAll(t, conn, `SELECT queen.define_job_queue_v1('q', '{}')`, `SELECT queen.enqueue_v2('q', '1') FROM generate_series(1, 5000)`,
		enginetest.Begin, `SELECT queen._move_all_arrivals(id) FROM queen.queues`)
	var left, read int
	require.NoError(t, conn.QueryRow(t.Context(), `SELECT pg_stat_get_xact_tuples_returned('queen.arrivals_pkey'::regclass)`).Scan(&read))
	require.NoError(t, conn.QueryRow(t.Context(), `SELECT count(*) FROM queen.arrivals`).Scan(&left))
	require.Zero(t, left)
	require.Less(t, read, 3*5000)
}

// The statistics usually show no unsettled partition, which makes their index look cheaper than the primary key.
func TestAMoveDoesNotSearchTheUnsettledPartitionsForEachKey(t *testing.T) {
	conn := dbtest.New(t).Conn(t)
	const enqueue = `SELECT queen.enqueue_v2('q', '1', jsonb_build_object('partition', 'k' || n)) FROM generate_series(1, 500) n`
	enginetest.ExecAll(t, conn, `SELECT queen.define_job_queue_v1('q', '{}')`, enqueue, `SELECT queen.log_move_arrivals_step_v1()`,
		`VACUUM ANALYZE queen.log_partitions`, `UPDATE queen.log_partitions SET settled = false`, enqueue,
		enginetest.Begin, `SELECT queen.log_move_arrivals_step_v1()`)
	var read int
	require.NoError(t, conn.QueryRow(t.Context(), `SELECT pg_stat_get_xact_tuples_returned('queen.log_partitions_unsettled_idx'::regclass)`).Scan(&read))
	require.Less(t, read, 5000)
}
