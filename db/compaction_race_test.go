package db

import (
	"testing"

	"github.com/stretchr/testify/require"

	"regent.local/regent/db/dbtest"
)

// Statements for the compaction races. Three segments each hold the keys a and b, so a step rewrites the first two
// (offsets 0..1 and 2..3).
const (
	compactedQueue = `SELECT queen.configure_queue_v1('q', '{"cleanupPolicy": "compact", "deleteRetentionSeconds": 0}')`
	pushKeys       = `SELECT queen.push_many_v1('q', ARRAY['1','2']::json[], '{p}', NULL, '{a,b}')`
	compactNow     = `SELECT frames_read, frames_kept, done FROM queen.log_compact_step_v1((SELECT id FROM queen.log_partitions WHERE name = 'p'))`
	logOffsets     = `SELECT "offset" FROM queen.read_v1('q', 'p', 0) ORDER BY "offset"`
	popNew         = `SELECT "offset" FROM queen.pop_v1('q', 100, 'new', 'p', p_lease_seconds => 60)`
)

// newCompactionRace sets up a partition whose keys are indexed and a group g that has read nothing.
func newCompactionRace(t *testing.T) race {
	t.Helper()
	r := newRace(t, compactedQueue, `SELECT queen.pop_v1('q', 1, 'g', 'p', p_subscription_mode => 'all')`, pushKeys, pushKeys, pushKeys, compactNow, keepFresh)
	require.Equal(t, []int64{0, 1, 2, 3, 4, 5}, column[int64](t, r.db, logOffsets))
	return r
}

// wantsCompacted asserts the result of the session's last compaction step.
func (r race) wantsCompacted(s *dbtest.Session, read, kept int64, done bool) {
	r.t.Helper()
	require.Equal(r.t, []any{read, kept, done}, s.Rows()[0])
}

// compactsTo finishes compaction and asserts the remaining offsets.
func (r race) compactsTo(offsets ...int64) {
	r.t.Helper()
	for range 10 {
		r.exec(compactNow)
	}
	require.Equal(r.t, offsets, column[int64](r.t, r.db, logOffsets))
	r.check()
}

// A second compactor waits for the first, rereads the state and removes nothing twice.
func TestCompactionAgainstCompaction(t *testing.T) {
	r := newCompactionRace(t)
	r.a.Exec(t, begin)
	r.a.Exec(t, compactNow)
	r.wantsCompacted(r.a, 4, 0, true)
	r.blocked(r.b, compactNow)
	r.a.Exec(t, commit)
	r.done(r.b)
	r.wantsCompacted(r.b, 0, 0, true)
	r.compactsTo(4, 5)
	require.Equal(t, int64(4), scalar[int64](t, r.db, `SELECT removed_frames FROM queen.log_partitions`))
}

// Holding advisory lock 737001 pauses compaction as well as retention.
func TestCompactionStops(t *testing.T) {
	r := newCompactionRace(t)
	r.a.Exec(t, `SELECT pg_advisory_lock(737001)`)
	r.b.Exec(t, compactNow)
	r.wantsCompacted(r.b, 0, 0, true)
	require.Equal(t, []int64{0, 1, 2, 3, 4, 5}, column[int64](t, r.db, logOffsets))
	r.a.Exec(t, `SELECT pg_advisory_unlock(737001)`)
	r.compactsTo(4, 5)
}

// While one compactor indexes keys, another skips the partition and pushes do not wait.
func TestKeyIndexingAgainstPushAndCompaction(t *testing.T) {
	r := newCompactionRace(t)
	r.exec(pushKeys)
	r.a.Exec(t, begin)
	r.a.Exec(t, compactNow)
	r.wants(r.b, `SELECT done FROM queen.log_compact_step_v1((SELECT id FROM queen.log_partitions WHERE name = 'p'))`, true)
	r.b.Exec(t, pushKeys)
	r.a.Exec(t, commit)
	r.compactsTo(8, 9)
}

// Frames marked obsolete while their segment is being rewritten stay marked.
func TestKeyIndexingDuringRewrite(t *testing.T) {
	r := newRace(t, compactedQueue)
	for _, keys := range []string{"{a,b}", "{a,c}", "{d,e}"} {
		r.exec(`SELECT queen.push_many_v1('q', ARRAY['1','2']::json[], '{p}', NULL, '` + keys + `')`)
	}
	r.exec(compactNow) // indexes the keys
	r.exec(`SELECT queen.push_v1('q', '3', 'p', NULL, 'b')`)
	r.exec(`UPDATE queen.log_compaction SET key_steps = 32`) // the next step is a rewrite
	r.a.Exec(t, begin)
	r.a.Exec(t, `SELECT queen.push_v1('q', '4', 'p', NULL, 'f')`)
	r.blocked(r.b, compactNow)
	r.exec(`UPDATE queen.log_compaction SET key_steps = 0`)
	r.exec(compactNow) // marks b at offset 1 as obsolete too
	r.a.Exec(t, commit)
	r.done(r.b)
	require.Equal(t, []int64{1, 2, 3, 4, 5, 6, 7}, column[int64](t, r.db, logOffsets))
	r.compactsTo(2, 3, 4, 5, 6, 7)
}

// A step waits for an earlier push, whose segment becomes the newest. A later push waits for the step.
func TestCompactionAgainstPush(t *testing.T) {
	t.Parallel()
	t.Run("push first", func(t *testing.T) {
		r := newCompactionRace(t)
		r.a.Exec(t, begin)
		r.a.Exec(t, pushKeys)
		r.blocked(r.b, compactNow)
		r.a.Exec(t, commit)
		r.done(r.b)
		require.Equal(t, []int64{4, 5, 6, 7}, column[int64](t, r.db, logOffsets), "the new keys are not indexed yet")
		r.compactsTo(6, 7)
	})
	t.Run("step first", func(t *testing.T) {
		r := newCompactionRace(t)
		r.a.Exec(t, begin)
		r.a.Exec(t, compactNow)
		r.blocked(r.b, pushKeys)
		r.a.Exec(t, commit)
		r.done(r.b)
		r.compactsTo(6, 7)
	})
	t.Run("push holds the lock past the timeout", func(t *testing.T) {
		r := newCompactionRace(t)
		r.a.Exec(t, begin)
		r.a.Exec(t, pushKeys)
		r.b.Go(compactNow)
		r.fails(r.b, "55P03")
		r.a.Exec(t, rollBack)
		r.compactsTo(4, 5)
	})
}

// An uncommitted pop protects the messages it may have read. A pop during an open step, including a group's first,
// returns nothing rather than a message that is being removed.
func TestCompactionAgainstPop(t *testing.T) {
	dbtest.Slow(t)
	t.Parallel()
	t.Run("pop first", func(t *testing.T) {
		r := newCompactionRace(t)
		r.a.Exec(t, begin)
		r.wants(r.a, popAll, int64(0), int64(1), int64(2), int64(3), int64(4), int64(5))
		r.b.Exec(t, compactNow)
		r.wantsCompacted(r.b, 0, 0, true)
		r.a.Exec(t, commit)
		r.compactsTo(0, 1, 2, 3, 4, 5)
		r.exec(endLeases)
		r.compactsTo(4, 5)
	})
	t.Run("pop first, with a cursor", func(t *testing.T) {
		r := newCompactionRace(t)
		r.exec(`SELECT queen.pop_v1('q', 1, 'g', 'p')`)
		r.exec(endLeases)
		r.a.Exec(t, begin)
		r.wants(r.a, popAll, int64(0), int64(1), int64(2), int64(3), int64(4), int64(5))
		r.b.Exec(t, compactNow)
		r.wantsCompacted(r.b, 0, 0, true)
		r.a.Exec(t, rollBack)
		r.compactsTo(4, 5)
	})
	t.Run("step first", func(t *testing.T) {
		r := newCompactionRace(t)
		r.a.Exec(t, begin)
		r.a.Exec(t, compactNow)
		r.wants(r.b, popAll)
		r.wants(r.b, popNew)
		r.a.Exec(t, commit)
		r.wants(r.b, popAll, int64(4), int64(5))
		r.wants(r.b, `SELECT "offset" FROM queen.pop_v1('q', 100, 'new', 'p', p_subscription_mode => 'all')`, int64(4), int64(5))
		r.compactsTo(4, 5)
	})
	t.Run("a lease on a part", func(t *testing.T) {
		r := newCompactionRace(t)
		r.wants(r.a, `SELECT "offset" FROM queen.pop_v1('q', 3, 'g', 'p')`, int64(0), int64(1), int64(2))
		r.compactsTo(0, 1, 2, 3, 4, 5)
		r.exec(`SELECT queen.ack_v1(partition_id, ARRAY(SELECT transaction_id FROM queen.read_v1('q', 'p', 0, 2)), worker_id, 'g') FROM queen.log_consumers`)
		r.compactsTo(2, 3, 4, 5)
	})
}

// Compaction does not disturb an uncommitted ack, and removes the acknowledged messages later.
func TestCompactionAgainstAck(t *testing.T) {
	r := newCompactionRace(t)
	r.exec(`SELECT queen.pop_v1('q', 4, 'g', 'p')`)
	r.a.Exec(t, begin)
	r.wants(r.a, `SELECT a.success FROM queen.log_consumers c CROSS JOIN LATERAL queen.ack_v1(c.partition_id,
		ARRAY(SELECT transaction_id FROM queen.read_v1('q', 'p', 0, 4)), c.worker_id, 'g') a`, true, true, true, true)
	r.b.Exec(t, compactNow)
	r.wantsCompacted(r.b, 0, 0, true)
	r.a.Exec(t, commit)
	r.compactsTo(4, 5)
	require.Equal(t, int64(3), scalar[int64](t, r.db, `SELECT committed FROM queen.log_consumers WHERE consumer_group = 'g'`))
}

// Retention deletes a segment while the step waits. Nothing below the log start is rewritten and the counters stay
// correct.
func TestCompactionAgainstPrefix(t *testing.T) {
	t.Parallel()
	t.Run("prefix first", func(t *testing.T) {
		r := newCompactionRace(t)
		r.a.Exec(t, begin)
		r.a.Exec(t, dropUpTo, int64(2))
		r.blocked(r.b, compactNow)
		r.a.Exec(t, commit)
		r.done(r.b)
		r.wantsCompacted(r.b, 2, 0, false)
		require.Equal(t, int64(2), scalar[int64](t, r.db, `SELECT removed_frames FROM queen.log_partitions`))
		require.Equal(t, int32(2), scalar[int32](t, r.db, `SELECT frames FROM queen.log_segments WHERE base_offset = 0`), "rows below the log start are unchanged")
		r.compactsTo(4, 5)
	})
	t.Run("step first", func(t *testing.T) {
		r := newCompactionRace(t)
		r.a.Exec(t, begin)
		r.a.Exec(t, compactNow)
		r.b.Exec(t, begin)
		r.blocked(r.b, lockPartitionP)
		r.a.Exec(t, commit)
		r.done(r.b)
		r.b.Exec(t, dropUpTo, int64(4))
		r.b.Exec(t, commit)
		require.Equal(t, int64(0), scalar[int64](t, r.db, `SELECT removed_frames FROM queen.log_partitions`))
		r.compactsTo(4, 5)
	})
}

// Compaction skips a queue that is being deleted. A step that came first leaves no orphan rows.
func TestCompactionAgainstDelete(t *testing.T) {
	t.Parallel()
	for name, before := range map[string]string{"indexing keys": pushKeys, "rewriting": "SELECT 1"} {
		t.Run(name+", step first", func(t *testing.T) {
			r := newCompactionRace(t)
			r.exec(before)
			r.a.Exec(t, begin)
			r.a.Exec(t, compactNow)
			r.b.Go(`DELETE FROM queen.log_partitions`)
			r.b.WaitBlocked(t)
			r.a.Exec(t, commit)
			r.done(r.b)
			require.Zero(t, scalar[int64](t, r.db, `SELECT (SELECT count(*) FROM queen.log_keys) + (SELECT count(*) FROM queen.log_dirty) + (SELECT count(*) FROM queen.log_compaction)`))
		})
		t.Run(name+", delete first", func(t *testing.T) {
			r := newCompactionRace(t)
			r.exec(before)
			r.a.Exec(t, begin)
			r.a.Exec(t, `DELETE FROM queen.log_partitions`)
			r.b.Go(compactNow)
			if before == pushKeys {
				r.done(r.b)
				r.wantsCompacted(r.b, 0, 0, true)
			} else {
				r.b.WaitBlocked(t)
			}
			r.a.Exec(t, commit)
			if before != pushKeys {
				r.done(r.b)
				r.wantsCompacted(r.b, 0, 0, true)
			}
			require.Zero(t, scalar[int64](t, r.db, `SELECT (SELECT count(*) FROM queen.log_keys) + (SELECT count(*) FROM queen.log_dirty) + (SELECT count(*) FROM queen.log_compaction)`))
		})
	}
}
