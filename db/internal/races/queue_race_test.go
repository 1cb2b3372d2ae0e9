package races

import (
	"testing"

	"github.com/jackc/pgx/v5/pgconn"
	"github.com/stretchr/testify/require"

	"regent.local/regent/db/dbtest"
)

const (
	deleteQueueSQL = `SELECT queen.delete_queue_v1('q')`
	reclaimQueues  = `SELECT queen.log_reclaim_step_v1(10000)`
)

// countOrphans counts rows whose partition or queue is gone.
const countOrphans = `SELECT
	(SELECT count(*) FROM queen.log_segments s WHERE NOT EXISTS (SELECT FROM queen.log_partitions p WHERE p.id = s.partition_id)) +
	(SELECT count(*) FROM queen.log_txns s WHERE NOT EXISTS (SELECT FROM queen.log_partitions p WHERE p.id = s.partition_id)) +
	(SELECT count(*) FROM queen.log_dlq s WHERE NOT EXISTS (SELECT FROM queen.log_partitions p WHERE p.id = s.partition_id)) +
	(SELECT count(*) FROM queen.log_consumers s WHERE NOT EXISTS (SELECT FROM queen.log_partitions p WHERE p.id = s.partition_id)) +
	(SELECT count(*) FROM queen.log_partitions s WHERE NOT EXISTS (SELECT FROM queen.queues q WHERE q.id = s.queue_id))`

type queueRace struct {
	a, b     *dbtest.Session
	observer *dbtest.Session
}

func newQueueRace(t *testing.T) queueRace {
	t.Helper()
	db := dbtest.Reused(t)
	r := queueRace{db.Session(t, "a"), db.Session(t, "b"), db.Session(t, "observer")}
	r.observer.Exec(t, `SELECT queen.push_v1('q', '1', 'p1')`)
	return r
}

func (r queueRace) number(t *testing.T, query string) int64 {
	t.Helper()
	r.observer.Exec(t, query)
	return r.observer.Rows()[0][0].(int64)
}

func (r queueRace) requireNothingLeft(t *testing.T) {
	t.Helper()
	r.observer.Exec(t, reclaimQueues)
	require.Zero(t, r.number(t, countOrphans), "orphans")
	require.Zero(t, r.number(t, `SELECT count(*) FROM queen.queues`))
	require.Zero(t, r.number(t, `SELECT count(*) FROM queen.log_segments`))
}

// An open push does not block the deletion of its queue. Its messages and partition are removed after it
// commits.
func TestDeleteQueueRemovesWhatAnUncommittedPushStores(t *testing.T) {
	t.Parallel()
	for name, push := range map[string]string{
		"existing partition": `SELECT queen.push_v1('q', '2', 'p1', 'id')`,
		"new partition":      `SELECT queen.push_v1('q', '2', 'new')`,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r := newQueueRace(t)
			r.a.Exec(t, `BEGIN`)
			r.a.Exec(t, push)
			r.b.Exec(t, `SET lock_timeout = '1ms'`)
			r.b.Exec(t, deleteQueueSQL)
			r.b.Exec(t, reclaimQueues)
			r.a.Exec(t, `COMMIT`)
			r.requireNothingLeft(t)
		})
	}
}

func sqlstate(err error) string {
	if pg, ok := err.(*pgconn.PgError); ok {
		return pg.Code
	}
	return ""
}

// A push that waited for a delete goes into a new queue, immediately or when it is retried, and never into the deleted
// one.
func TestPushThatWaitsForADeleteCreatesANewQueue(t *testing.T) {
	t.Parallel()
	for name, push := range map[string]string{
		"existing partition": `SELECT queen.push_v1('q', '2', 'p1', 'id')`,
		"new partition":      `SELECT queen.push_v1('q', '2', 'new', 'id')`,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r := newQueueRace(t)
			r.a.Exec(t, `BEGIN`)
			r.a.Exec(t, deleteQueueSQL)
			r.a.Exec(t, reclaimQueues)
			r.b.Go(push)
			r.b.WaitBlocked(t)
			r.a.Exec(t, `COMMIT`)
			if err := r.b.Wait(t); err != nil {
				require.Equal(t, "40001", sqlstate(err))
				r.requireNothingLeft(t)
				r.b.Exec(t, push)
			}
			require.Zero(t, r.number(t, `SELECT count(*) FROM queen.log_segments WHERE created_at < (SELECT min(created_at) FROM queen.queues)`))
			require.EqualValues(t, 1, r.number(t, `SELECT count(*) FROM queen.log_segments`))
			require.EqualValues(t, 1, r.number(t, `SELECT count(*) FROM queen.queues`))
			require.EqualValues(t, 0, r.number(t, `SELECT min(base_offset) FROM queen.log_segments`), "offsets restart")
			require.Zero(t, r.number(t, countOrphans))
		})
	}
}

// A delete that is rolled back changes nothing and blocks no push.
func TestRolledBackDeleteChangesNothing(t *testing.T) {
	t.Parallel()
	r := newQueueRace(t)
	r.a.Exec(t, `BEGIN`)
	r.a.Exec(t, deleteQueueSQL)
	r.b.Exec(t, `SET lock_timeout = '1ms'`)
	r.b.Exec(t, `SELECT queen.push_v1('q', '2', 'p1')`)
	r.a.Exec(t, `ROLLBACK`)
	r.b.Exec(t, reclaimQueues)
	require.EqualValues(t, 2, r.number(t, `SELECT count(*) FROM queen.log_segments`))
}

func TestReclaimRemovesUncommittedCursorsAndDeadLetters(t *testing.T) {
	t.Parallel()
	r := newQueueRace(t)
	r.observer.Exec(t, `INSERT INTO queen.log_consumers (partition_id, consumer_group) SELECT id, 'g' FROM queen.log_partitions`)
	for name, steps := range map[string][]string{
		"a first contact": {`SELECT queen.pop_v1('q', p_group => 'first', p_partition => (SELECT min(name) FROM queen.log_partitions))`},
		"a dead letter under the cursor's lock": {
			`SELECT FROM queen.log_consumers WHERE consumer_group = 'g' FOR NO KEY UPDATE`,
			`INSERT INTO queen.log_dlq (queue_id, partition_id, consumer_group, "offset", message_id, transaction_id) SELECT queue_id, id, 'g', 0, gen_random_uuid(), 'x' FROM queen.log_partitions`,
		},
	} {
		r.a.Exec(t, `BEGIN`)
		for _, step := range steps {
			r.a.Exec(t, step)
		}
		r.b.Exec(t, `BEGIN`)
		r.b.Exec(t, `SET LOCAL lock_timeout = '1ms'`)
		r.b.Exec(t, deleteQueueSQL)
		r.b.Exec(t, reclaimQueues)
		r.a.Exec(t, `COMMIT`)
		r.b.Exec(t, reclaimQueues)
		r.b.Exec(t, countOrphans)
		require.EqualValues(t, 0, r.b.Rows()[0][0], name)
		r.b.Exec(t, `ROLLBACK`)
	}
	r.b.Exec(t, deleteQueueSQL)
	r.requireNothingLeft(t)
}

// The second edit merges onto the first one's result, and a configure that
// waited for a delete creates.
func TestConcurrentConfigureWaitsForTheQueueRow(t *testing.T) {
	t.Parallel()
	r := newQueueRace(t)
	r.a.Exec(t, `BEGIN`)
	r.a.Exec(t, `SELECT queen.configure_queue_v1('q', '{"leaseTime": 5}')`)
	r.b.Go(`SELECT queen.configure_queue_v1('q', '{"ttl": 6}')`)
	r.b.WaitBlocked(t)
	r.observer.Exec(t, `SET lock_timeout = '1s'`)
	r.observer.Exec(t, `SELECT queen.push_v1('q', '2', 'made meanwhile')`)
	r.a.Exec(t, `COMMIT`)
	require.NoError(t, r.b.Wait(t))
	require.EqualValues(t, 1, r.number(t, `SELECT count(*) FROM queen.queues WHERE lease_time = 5 AND ttl = 6`))

	r.a.Exec(t, `BEGIN`)
	r.a.Exec(t, deleteQueueSQL)
	r.b.Go(`SELECT queen.configure_queue_v1('q', '{"priority": 1}')`)
	r.b.WaitBlocked(t)
	r.a.Exec(t, `COMMIT`)
	require.NoError(t, r.b.Wait(t))
	require.EqualValues(t, 1, r.number(t, `SELECT count(*) FROM queen.queues WHERE lease_time = 300 AND ttl = 3600 AND priority = 1`), "created from defaults")

	r.a.Exec(t, `BEGIN`)
	r.a.Exec(t, `SELECT queen.configure_queue_v1('n', '{"leaseTime": 5}')`)
	r.b.Go(`SELECT queen.configure_queue_v1('n', '{"ttl": 6}')`)
	r.b.WaitBlocked(t)
	r.a.Exec(t, `COMMIT`)
	require.NoError(t, r.b.Wait(t))
	require.EqualValues(t, 1, r.number(t, `SELECT count(*) FROM queen.queues WHERE name = 'n' AND lease_time = 5 AND ttl = 6`), "a lost create merges")
}

// A lock on the queue row makes a delete fail after five seconds without changes. An open push does not block
// it.
//
//test:slow
func TestDeleteQueueTimesOutOnALockedQueue(t *testing.T) {
	t.Parallel()
	r := newQueueRace(t)
	r.a.Exec(t, `BEGIN`)
	r.a.Exec(t, `SELECT queen.configure_queue_v1('q')`)
	r.b.Go(deleteQueueSQL)
	require.Equal(t, "55P03", sqlstate(r.b.Wait(t)))
	r.a.Exec(t, `COMMIT`)
	require.Zero(t, r.number(t, `SELECT count(*) FROM queen.queues WHERE deleted_at IS NOT NULL`))
}

func TestOnlyOneOfTwoConcurrentDeletesSucceeds(t *testing.T) {
	t.Parallel()
	r := newQueueRace(t)
	r.a.Exec(t, `BEGIN`)
	r.a.Exec(t, deleteQueueSQL)
	r.b.Go(`SELECT queen.delete_queue_v1('q') ->> 'deleted'`)
	r.b.WaitBlocked(t)
	r.a.Exec(t, `COMMIT`)
	require.NoError(t, r.b.Wait(t))
	require.Equal(t, "false", r.b.Rows()[0][0])
	r.requireNothingLeft(t)
}
