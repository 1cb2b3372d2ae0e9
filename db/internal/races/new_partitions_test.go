package races

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"

	"regent.local/regent/db/internal/enginetest"
)

const createQ = `SELECT queen.configure_queue_v1('q')`

// makeLog spares the next push the decision of the kind, for which it would lock the queue's row.
const makeLog = `UPDATE queen.queues SET kind = 'log'`

// The cluster's counters also count other tests, so this one reads the rows. A row that a subtransaction wrote has that
// id as its xmin, and a row that several transactions have locked has a multixact as its xmax.
//
//test:slow
func TestNewPartitionsNeedNoSubtransactionOrMultixact(t *testing.T) {
	for name, push := range map[string]string{
		"one message": `SELECT queen.push_v1('q', '1', '%s' || i) FROM generate_series(1, 100) i`,
		"several":     `SELECT queen.push_many_v1('q', '{1,2}', ARRAY['%[1]s' || i, '%[1]s-' || i]) FROM generate_series(1, 50) i`,
	} {
		t.Run(name, func(t *testing.T) {
			r := enginetest.NewRace(t, createQ, makeLog)
			before := enginetest.Scalar[string](t, r.DB, `SELECT xmax::text FROM queen.queues`)
			r.A.Exec(t, enginetest.Begin)
			r.B.Exec(t, enginetest.Begin)
			r.A.Exec(t, fmt.Sprintf(push, "a"))
			r.B.Exec(t, fmt.Sprintf(push, "b"))
			r.A.Exec(t, enginetest.Commit)
			r.B.Exec(t, enginetest.Commit)
			require.Equal(t, []any{before, int64(2)}, []any{
				enginetest.Scalar[string](t, r.DB, `SELECT xmax::text FROM queen.queues`),
				enginetest.Scalar[int64](t, r.DB, `SELECT count(DISTINCT x::text) FROM (
					SELECT xmin FROM queen.partition_events UNION ALL SELECT xmin FROM queen.log_partitions) u (x)`),
			}, "the locker of the queue's row, and the number of transaction ids")
		})
	}
}

// Between the migrations and the functions of an upgrade, those of a release still run. They exclude new partitions with
// the queue's row alone, and would otherwise number a queue that is getting a named partition.
func TestNewPartitionLocksItsQueueForReleasedFunctions(t *testing.T) {
	r := enginetest.NewRace(t, createQ, makeLog, `DROP FUNCTION queen._new_partition_lock`)
	r.A.Exec(t, enginetest.Begin)
	r.A.Exec(t, `SELECT queen.push_v1('q', '1', 'new')`)
	r.Wants(r.B, `SELECT name FROM queen.queues FOR UPDATE SKIP LOCKED`)
	r.A.Exec(t, enginetest.Commit)
}

// A transaction protects its first queues with advisory locks, and the others with row locks.
//
//test:slow
func TestNewPartitionOfADeletedQueueLeavesNoOrphan(t *testing.T) {
	const pushNew = `SELECT queen.push_v1('q', '1', 'new')`
	for name, first := range map[string]string{
		"first queue":     `SELECT 1`,
		"many queues":     `SELECT queen.push_v1('n' || i, '1') FROM generate_series(1, 100) i`,
		"repeatable read": `SET TRANSACTION ISOLATION LEVEL REPEATABLE READ`,
		"after a rollback": `DO $$ BEGIN PERFORM queen.push_v1('q', '1', 'undone'); RAISE 'undo';
			EXCEPTION WHEN raise_exception THEN NULL; END $$`,
	} {
		t.Run(name, func(t *testing.T) {
			r := enginetest.NewRace(t, createQ, makeLog)
			r.A.Exec(t, enginetest.Begin)
			r.A.Exec(t, first)
			r.A.Exec(t, pushNew)
			requireFewAdvisoryLocks(t, r.A)
			r.Exec(enginetest.HideQ)
			r.Wants(r.B, enginetest.ReclaimAll, int32(0))
			r.Blocked(r.B, `DELETE FROM queen.queues WHERE name = 'q'`)
			r.A.Exec(t, enginetest.Commit)
			r.Done(r.B)
			r.Wants(r.B, `SELECT count(*) FROM queen.log_partitions WHERE name = 'new'`, int64(0))
			r.Wants(r.B, `SELECT count(*) FROM queen.verify_orphans_v1()`, int64(0))
		})
	}
	for name, others := range map[string]int{"the queue goes first": 0, "many queues go first": 100} {
		t.Run(name, func(t *testing.T) {
			r := enginetest.NewRace(t, createQ, fmt.Sprintf(`SELECT queen.configure_queue_v1('n' || i) FROM generate_series(1, %d) i`, others))
			r.A.Exec(t, enginetest.Begin)
			r.A.Exec(t, `DELETE FROM queen.queues`)
			requireFewAdvisoryLocks(t, r.A)
			r.Blocked(r.B, pushNew)
			r.A.Exec(t, enginetest.Commit)
			r.Fails(r.B, "40001")
			r.Wants(r.B, `SELECT count(*) FROM queen.log_partitions`, int64(0))
		})
	}
	t.Run("many queues are reclaimed", func(t *testing.T) {
		r := enginetest.NewRace(t, `SELECT queen.configure_queue_v1('n' || i), queen.delete_queue_v1('n' || i) FROM generate_series(1, 100) i`)
		r.A.Exec(t, enginetest.Begin)
		r.Wants(r.A, `SELECT done FROM queen.log_reclaim_step_v1()`, false)
		requireFewAdvisoryLocks(t, r.A)
	})
}

// Each page that is first changed after a checkpoint is written to the WAL whole. A checkpoint would disturb other
// tests, so this one counts the old ids among which the new ones lie, each of which may be on another page.
func TestNewPartitionsAreNeighborsInTheIndexes(t *testing.T) {
	r := enginetest.NewRace(t, enginetest.FillPartitions(500), `SELECT queen.push_v1('q', '1', 'new' || i) FROM generate_series(1, 50) i`)
	r.Wants(r.A, `SELECT count(*) FROM queen.log_partitions p,
		(SELECT min(id::text)::uuid AS low, max(id::text)::uuid AS high FROM queen.log_partitions WHERE name LIKE 'new%') n
		WHERE p.id BETWEEN n.low AND n.high`, int64(50))
	// A lease's id has ten digits of the partition's, which must still select one partition.
	r.Wants(r.A, `SELECT max(cardinality(queen._lease_partitions(queen._draw_lease_id(id, now())))) FROM queen.log_partitions`,
		int32(1))
}
