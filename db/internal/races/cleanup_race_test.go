package races

import (
	"testing"

	"github.com/stretchr/testify/require"

	"regent.local/regent/db/internal/enginetest"
)

const (
	cleanUp = `SELECT worked FROM queen.log_cleanup_partitions_step_v1()`
	// emptyPartition makes partition p empty, and it and its cursors unused for 40 days.
	emptyPartition = `SELECT queen._move_log_start(id, 100), queen._reclaim_prefix(id, 100) FROM queen.log_partitions`
	oldPartition   = `UPDATE queen.log_partitions SET created_at = created_at - interval '40 days', last_write_at = last_write_at - interval '40 days', last_stamp = last_stamp - interval '40 days'`
	oldCursor      = `UPDATE queen.log_consumers SET created_at = created_at - interval '40 days', lease_acquired_at = NULL, lease_expires_at = NULL, worker_id = NULL, batch_end = NULL`
)

// Partition cleanup never waits for a push or pop. A push that waited for cleanup creates a new partition; a call that
// came first keeps the partition alive.
//
//test:slow
func TestCleanupAgainstUse(t *testing.T) {
	t.Parallel()
	for name, use := range map[string]string{"push": enginetest.PushNext, "first contact": `SELECT queen.pop_v1('q', 1, 'new', 'p')`, "pop": enginetest.PopAll} {
		for _, end := range []string{enginetest.Commit, enginetest.RollBack} {
			t.Run(name+" first/"+end, func(t *testing.T) {
				r := enginetest.NewRace(t, enginetest.PushNext, enginetest.PopAll, emptyPartition, oldPartition, oldCursor)
				r.A.Exec(t, enginetest.Begin)
				r.A.Exec(t, use)
				r.B.Exec(t, "SET lock_timeout = '1ms'")
				r.Wants(r.B, cleanUp, int32(0))
				r.A.Exec(t, end)
				kept := enginetest.Scalar[int64](t, r.DB, "SELECT count(*) FROM queen.log_partitions")
				require.Equal(t, int64(1), kept)
				r.Check()
			})
		}
	}
	for _, end := range []string{enginetest.Commit, enginetest.RollBack} {
		t.Run("cleanup first/"+end, func(t *testing.T) {
			r := enginetest.NewRace(t, enginetest.PushNext, enginetest.PopAll, emptyPartition, oldPartition, oldCursor)
			r.A.Exec(t, enginetest.Begin)
			r.Wants(r.A, cleanUp, int32(1))
			r.Blocked(r.B, enginetest.PushNext)
			r.A.Exec(t, end)
			r.Done(r.B)
			r.Got(r.B, map[string]any{enginetest.Commit: int64(0), enginetest.RollBack: int64(1)}[end])
			r.Wants(r.B, `SELECT "offset" FROM queen.pop_v1('q', 9, 'g', 'p', p_subscription_mode => 'all')`, map[string]any{enginetest.Commit: int64(0), enginetest.RollBack: int64(1)}[end])
			r.Check()
		})
	}
	t.Run("two cleanups", func(t *testing.T) {
		r := enginetest.NewRace(t, enginetest.PushNext, emptyPartition, oldPartition)
		r.A.Exec(t, enginetest.Begin)
		r.Wants(r.A, cleanUp, int32(1))
		r.B.Exec(t, "SET lock_timeout = '1ms'")
		r.Wants(r.B, cleanUp, int32(0))
		r.A.Exec(t, enginetest.Commit)
		require.Equal(t, int64(1), enginetest.Scalar[int64](t, r.DB, "SELECT count(*) FROM queen.retention_history WHERE retention_type = '__partition_deleted__'"))
		r.Check()
	})
}
