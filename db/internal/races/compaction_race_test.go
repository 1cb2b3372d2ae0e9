package races

import (
	"testing"

	"github.com/stretchr/testify/require"

	"regent.local/regent/db/dbtest"
	"regent.local/regent/db/internal/enginetest"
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
func newCompactionRace(t *testing.T) enginetest.Race {
	t.Helper()
	r := enginetest.NewRace(t, enginetest.LongLockWaits("1s"), compactedQueue, `SELECT queen.pop_v1('q', 1, 'g', 'p', p_subscription_mode => 'all')`, pushKeys, pushKeys, pushKeys, compactNow, enginetest.KeepFresh)
	require.Equal(t, []int64{0, 1, 2, 3, 4, 5}, enginetest.Column[int64](t, r.DB, logOffsets))
	return r
}

// wantsCompacted asserts the result of the session's last compaction step.
func wantsCompacted(r enginetest.Race, s *dbtest.Session, read, kept int64, done bool) {
	r.T.Helper()
	require.Equal(r.T, []any{read, kept, done}, s.Rows()[0])
}

// compactsTo finishes compaction and asserts the remaining offsets.
func compactsTo(r enginetest.Race, offsets ...int64) {
	r.T.Helper()
	for range 10 {
		r.Exec(compactNow)
	}
	require.Equal(r.T, offsets, enginetest.Column[int64](r.T, r.DB, logOffsets))
	r.Check()
}

// A second compactor waits for the first, rereads the state and removes nothing twice.
func TestCompactionAgainstCompaction(t *testing.T) {
	r := newCompactionRace(t)
	r.A.Exec(t, enginetest.Begin)
	r.A.Exec(t, compactNow)
	wantsCompacted(r, r.A, 4, 0, true)
	r.Blocked(r.B, compactNow)
	r.A.Exec(t, enginetest.Commit)
	r.Done(r.B)
	wantsCompacted(r, r.B, 0, 0, true)
	compactsTo(r, 4, 5)
	require.Equal(t, int64(4), enginetest.Scalar[int64](t, r.DB, `SELECT removed_frames FROM queen.log_partitions`))
}

// Holding advisory lock 737001 pauses compaction as well as retention.
func TestCompactionStops(t *testing.T) {
	r := newCompactionRace(t)
	r.A.Exec(t, `SELECT pg_advisory_lock(737001)`)
	r.B.Exec(t, compactNow)
	wantsCompacted(r, r.B, 0, 0, true)
	require.Equal(t, []int64{0, 1, 2, 3, 4, 5}, enginetest.Column[int64](t, r.DB, logOffsets))
	r.A.Exec(t, `SELECT pg_advisory_unlock(737001)`)
	compactsTo(r, 4, 5)
}

// While one compactor indexes keys, another skips the partition and pushes do not wait.
func TestKeyIndexingAgainstPushAndCompaction(t *testing.T) {
	r := newCompactionRace(t)
	r.Exec(pushKeys)
	r.A.Exec(t, enginetest.Begin)
	r.A.Exec(t, compactNow)
	r.Wants(r.B, `SELECT done FROM queen.log_compact_step_v1((SELECT id FROM queen.log_partitions WHERE name = 'p'))`, true)
	r.B.Exec(t, pushKeys)
	r.A.Exec(t, enginetest.Commit)
	compactsTo(r, 8, 9)
}

// Frames marked obsolete while their segment is being rewritten stay marked.
func TestKeyIndexingDuringRewrite(t *testing.T) {
	r := enginetest.NewRace(t, enginetest.LongLockWaits("1s"), compactedQueue)
	for _, keys := range []string{"{a,b}", "{a,c}", "{d,e}"} {
		r.Exec(`SELECT queen.push_many_v1('q', ARRAY['1','2']::json[], '{p}', NULL, '` + keys + `')`)
	}
	r.Exec(compactNow) // indexes the keys
	r.Exec(`SELECT queen.push_v1('q', '3', 'p', NULL, 'b')`)
	r.Exec(`UPDATE queen.log_compaction SET key_steps = 32`) // the next step is a rewrite
	r.A.Exec(t, enginetest.Begin)
	r.A.Exec(t, `SELECT queen.push_v1('q', '4', 'p', NULL, 'f')`)
	r.Blocked(r.B, compactNow)
	r.Exec(`UPDATE queen.log_compaction SET key_steps = 0`)
	r.Exec(compactNow) // marks b at offset 1 as obsolete too
	r.A.Exec(t, enginetest.Commit)
	r.Done(r.B)
	require.Equal(t, []int64{1, 2, 3, 4, 5, 6, 7}, enginetest.Column[int64](t, r.DB, logOffsets))
	compactsTo(r, 2, 3, 4, 5, 6, 7)
}

// A step waits for an earlier push, whose segment becomes the newest. A later push waits for the step.
func TestCompactionAgainstPush(t *testing.T) {
	t.Parallel()
	t.Run("push first", func(t *testing.T) {
		r := newCompactionRace(t)
		r.A.Exec(t, enginetest.Begin)
		r.A.Exec(t, pushKeys)
		r.Blocked(r.B, compactNow)
		r.A.Exec(t, enginetest.Commit)
		r.Done(r.B)
		require.Equal(t, []int64{4, 5, 6, 7}, enginetest.Column[int64](t, r.DB, logOffsets), "the new keys are not indexed yet")
		compactsTo(r, 6, 7)
	})
	t.Run("step first", func(t *testing.T) {
		r := newCompactionRace(t)
		r.A.Exec(t, enginetest.Begin)
		r.A.Exec(t, compactNow)
		r.Blocked(r.B, pushKeys)
		r.A.Exec(t, enginetest.Commit)
		r.Done(r.B)
		compactsTo(r, 6, 7)
	})
	t.Run("push holds the lock past the timeout", func(t *testing.T) {
		r := enginetest.NewRace(t, compactedQueue, pushKeys, pushKeys, pushKeys, compactNow, enginetest.KeepFresh)
		r.A.Exec(t, enginetest.Begin)
		r.A.Exec(t, pushKeys)
		r.B.Go(compactNow)
		r.Fails(r.B, "55P03")
		r.A.Exec(t, enginetest.RollBack)
		compactsTo(r, 4, 5)
	})
}

// An uncommitted pop protects the messages it may have read. A pop during an open step, including a group's first,
// returns nothing rather than a message that is being removed.
//
//test:slow
func TestCompactionAgainstPop(t *testing.T) {
	t.Parallel()
	t.Run("pop first", func(t *testing.T) {
		r := newCompactionRace(t)
		r.A.Exec(t, enginetest.Begin)
		r.Wants(r.A, enginetest.PopAll, int64(0), int64(1), int64(2), int64(3), int64(4), int64(5))
		r.B.Exec(t, compactNow)
		wantsCompacted(r, r.B, 0, 0, true)
		r.A.Exec(t, enginetest.Commit)
		compactsTo(r, 0, 1, 2, 3, 4, 5)
		r.Exec(enginetest.EndLeases)
		compactsTo(r, 4, 5)
	})
	t.Run("pop first, with a cursor", func(t *testing.T) {
		r := newCompactionRace(t)
		r.Exec(`SELECT queen.pop_v1('q', 1, 'g', 'p')`)
		r.Exec(enginetest.EndLeases)
		r.A.Exec(t, enginetest.Begin)
		r.Wants(r.A, enginetest.PopAll, int64(0), int64(1), int64(2), int64(3), int64(4), int64(5))
		r.B.Exec(t, compactNow)
		wantsCompacted(r, r.B, 0, 0, true)
		r.A.Exec(t, enginetest.RollBack)
		compactsTo(r, 4, 5)
	})
	t.Run("step first", func(t *testing.T) {
		r := newCompactionRace(t)
		r.A.Exec(t, enginetest.Begin)
		r.A.Exec(t, compactNow)
		r.Wants(r.B, enginetest.PopAll)
		r.Wants(r.B, popNew)
		r.A.Exec(t, enginetest.Commit)
		r.Wants(r.B, enginetest.PopAll, int64(4), int64(5))
		r.Wants(r.B, `SELECT "offset" FROM queen.pop_v1('q', 100, 'new', 'p', p_subscription_mode => 'all')`, int64(4), int64(5))
		compactsTo(r, 4, 5)
	})
	t.Run("a lease on a part", func(t *testing.T) {
		r := newCompactionRace(t)
		r.Wants(r.A, `SELECT "offset" FROM queen.pop_v1('q', 3, 'g', 'p')`, int64(0), int64(1), int64(2))
		compactsTo(r, 0, 1, 2, 3, 4, 5)
		r.Exec(`SELECT queen.ack_v1(partition_id, ARRAY(SELECT transaction_id FROM queen.read_v1('q', 'p', 0, 2)), worker_id, 'g') FROM queen.log_consumers`)
		compactsTo(r, 2, 3, 4, 5)
	})
}

// Compaction does not disturb an uncommitted ack, and removes the acknowledged messages later.
func TestCompactionAgainstAck(t *testing.T) {
	r := newCompactionRace(t)
	r.Exec(`SELECT queen.pop_v1('q', 4, 'g', 'p')`)
	r.A.Exec(t, enginetest.Begin)
	r.Wants(r.A, `SELECT a.success FROM queen.log_consumers c CROSS JOIN LATERAL queen.ack_v1(c.partition_id,
		ARRAY(SELECT transaction_id FROM queen.read_v1('q', 'p', 0, 4)), c.worker_id, 'g') a`, true, true, true, true)
	r.B.Exec(t, compactNow)
	wantsCompacted(r, r.B, 0, 0, true)
	r.A.Exec(t, enginetest.Commit)
	compactsTo(r, 4, 5)
	require.Equal(t, int64(3), enginetest.Scalar[int64](t, r.DB, `SELECT committed FROM queen.log_consumers WHERE consumer_group = 'g'`))
}

// Retention deletes a segment while the step waits. Nothing below the log start is rewritten and the counters stay
// correct.
func TestCompactionAgainstPrefix(t *testing.T) {
	t.Parallel()
	t.Run("prefix first", func(t *testing.T) {
		r := newCompactionRace(t)
		r.A.Exec(t, enginetest.Begin)
		r.A.Exec(t, enginetest.DropUpTo, int64(2))
		r.Blocked(r.B, compactNow)
		r.A.Exec(t, enginetest.Commit)
		r.Done(r.B)
		wantsCompacted(r, r.B, 2, 0, false)
		require.Equal(t, int64(2), enginetest.Scalar[int64](t, r.DB, `SELECT removed_frames FROM queen.log_partitions`))
		require.Equal(t, int32(2), enginetest.Scalar[int32](t, r.DB, `SELECT frames FROM queen.log_segments WHERE base_offset = 0`), "rows below the log start are unchanged")
		compactsTo(r, 4, 5)
	})
	t.Run("step first", func(t *testing.T) {
		r := newCompactionRace(t)
		r.A.Exec(t, enginetest.Begin)
		r.A.Exec(t, compactNow)
		r.B.Exec(t, enginetest.Begin)
		r.Blocked(r.B, enginetest.LockPartitionP)
		r.A.Exec(t, enginetest.Commit)
		r.Done(r.B)
		r.B.Exec(t, enginetest.DropUpTo, int64(4))
		r.B.Exec(t, enginetest.Commit)
		require.Equal(t, int64(0), enginetest.Scalar[int64](t, r.DB, `SELECT removed_frames FROM queen.log_partitions`))
		compactsTo(r, 4, 5)
	})
}

// Compaction skips a queue that is being deleted. A step that came first leaves no orphan rows.
func TestCompactionAgainstDelete(t *testing.T) {
	t.Parallel()
	for name, before := range map[string]string{"indexing keys": pushKeys, "rewriting": "SELECT 1"} {
		t.Run(name+", step first", func(t *testing.T) {
			r := newCompactionRace(t)
			r.Exec(before)
			r.A.Exec(t, enginetest.Begin)
			r.A.Exec(t, compactNow)
			r.B.Go(`DELETE FROM queen.log_partitions`)
			r.B.WaitBlocked(t)
			r.A.Exec(t, enginetest.Commit)
			r.Done(r.B)
			require.Zero(t, enginetest.Scalar[int64](t, r.DB, `SELECT (SELECT count(*) FROM queen.log_keys) + (SELECT count(*) FROM queen.log_dirty) + (SELECT count(*) FROM queen.log_compaction)`))
		})
		t.Run(name+", delete first", func(t *testing.T) {
			r := newCompactionRace(t)
			r.Exec(before)
			r.A.Exec(t, enginetest.Begin)
			r.A.Exec(t, `DELETE FROM queen.log_partitions`)
			r.B.Go(compactNow)
			if before == pushKeys {
				r.Done(r.B)
				wantsCompacted(r, r.B, 0, 0, true)
			} else {
				r.B.WaitBlocked(t)
			}
			r.A.Exec(t, enginetest.Commit)
			if before != pushKeys {
				r.Done(r.B)
				wantsCompacted(r, r.B, 0, 0, true)
			}
			require.Zero(t, enginetest.Scalar[int64](t, r.DB, `SELECT (SELECT count(*) FROM queen.log_keys) + (SELECT count(*) FROM queen.log_dirty) + (SELECT count(*) FROM queen.log_compaction)`))
		})
	}
}
