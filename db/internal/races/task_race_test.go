package races

import (
	"context"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	generated "regent.local/regent/db"
	"regent.local/regent/db/dbtest"
	"regent.local/regent/db/internal/enginetest"
)

const (
	taskKnown    = `SELECT queen.log_register_task_v1('retention', 600000)`
	taskClaimed  = `SELECT fence FROM queen.log_claim_task_v1('retention', 'x')`
	taskReleased = `SELECT queen.log_release_task_v1('retention', $1, true)`
	taskExpired  = `UPDATE queen.maintenance_leases SET lease_until = clock_timestamp() - interval '1 ms'`
)

// Of two concurrent claims one wins, and the other sees it after waiting for the row. An expired claim is taken over
// once, and its previous holder can no longer release it.
func TestTaskClaimRaces(t *testing.T) {
	t.Parallel()
	t.Run("two claims", func(t *testing.T) {
		r := enginetest.NewRace(t, taskKnown)
		r.A.Exec(t, enginetest.Begin)
		r.Wants(r.A, taskClaimed, int64(1))
		r.Blocked(r.B, taskClaimed)
		r.A.Exec(t, enginetest.Commit)
		r.Done(r.B)
		r.Got(r.B)
	})
	t.Run("the first claim is rolled back", func(t *testing.T) {
		r := enginetest.NewRace(t, taskKnown)
		r.A.Exec(t, enginetest.Begin)
		r.Wants(r.A, taskClaimed, int64(1))
		r.Blocked(r.B, taskClaimed)
		r.A.Exec(t, enginetest.RollBack)
		r.Done(r.B)
		r.Got(r.B, int64(1))
	})
	t.Run("two takeovers of an expired claim", func(t *testing.T) {
		r := enginetest.NewRace(t, taskKnown, taskClaimed, taskExpired)
		r.A.Exec(t, enginetest.Begin)
		r.Wants(r.A, taskClaimed, int64(2))
		r.Blocked(r.B, taskClaimed)
		r.A.Exec(t, enginetest.Commit)
		r.Done(r.B)
		r.Got(r.B)
		r.A.Exec(t, taskReleased, int64(1))
		r.Got(r.A, false)
		r.A.Exec(t, taskReleased, int64(2))
		r.Got(r.A, true)
	})
	t.Run("the old holder releases during a takeover", func(t *testing.T) {
		r := enginetest.NewRace(t, taskKnown, taskClaimed, taskExpired)
		r.A.Exec(t, enginetest.Begin)
		r.Wants(r.A, taskClaimed, int64(2))
		r.Blocked(r.B, taskReleased, int64(1))
		r.A.Exec(t, enginetest.Commit)
		r.Done(r.B)
		r.Got(r.B, false)
		require.Equal(t, int64(0), enginetest.Scalar[int64](t, r.DB, "SELECT runs FROM queen.maintenance_leases"))
	})
	t.Run("the advisory lock stops the task", func(t *testing.T) {
		r := enginetest.NewRace(t, taskKnown)
		r.A.Exec(t, enginetest.Begin)
		r.A.Exec(t, "SELECT pg_advisory_xact_lock(737001)")
		r.Wants(r.B, taskClaimed)
		var served bool
		require.NoError(t, r.DB.Pool.QueryRow(context.Background(),
			"SELECT next_due_at > clock_timestamp() AND runs = 0 AND fence = 0 FROM queen.maintenance_leases").Scan(&served))
		require.True(t, served, "the run counts as completed")
		r.A.Exec(t, enginetest.Commit)
		r.Wants(r.B, taskClaimed)
		r.Exec("UPDATE queen.maintenance_leases SET next_due_at = clock_timestamp()")
		r.A.Exec(t, enginetest.Begin)
		r.A.Exec(t, "SELECT pg_advisory_xact_lock_shared(737001)")
		r.Wants(r.B, taskClaimed, int64(1))
	})
}

// Each claim is exclusive and has its own fencing token. next_due_at advances once per release, never at the claim.
func TestTaskClaimsOfManyInstances(t *testing.T) {
	t.Parallel()
	db := dbtest.Reused(t)
	ctx := context.Background()
	const instances, served = 4, 60
	const due = `SELECT next_due_at FROM queen.maintenance_leases`
	_, err := db.Pool.Exec(ctx, `SELECT queen.log_register_task_v1('t', 1)`)
	require.NoError(t, err)
	var inside, ended atomic.Int32
	var mu sync.Mutex
	dues := map[int64]time.Time{}
	var polling sync.WaitGroup
	for range instances {
		polling.Go(func() {
			q := generated.New(db.Pool)
			for ended.Load() < served && !t.Failed() {
				rows, err := q.ClaimTask(ctx, "t", "x")
				if !assert.NoError(t, err) || len(rows) == 0 {
					continue
				}
				assert.EqualValues(t, 1, inside.Add(1), "two instances hold the claim")
				var at time.Time
				assert.NoError(t, db.Pool.QueryRow(ctx, due).Scan(&at))
				mu.Lock()
				assert.NotContains(t, dues, rows[0].Fence)
				dues[rows[0].Fence] = at
				mu.Unlock()
				inside.Add(-1)
				held, err := q.ReleaseTask(ctx, generated.ReleaseTaskParams{Task: "t", Fence: rows[0].Fence, Succeeded: true})
				assert.NoError(t, err)
				assert.True(t, held)
				ended.Add(1)
			}
		})
	}
	polling.Wait()
	require.False(t, t.Failed())
	runs := enginetest.Scalar[int64](t, db, `SELECT runs FROM queen.maintenance_leases WHERE fence = runs`)
	require.EqualValues(t, ended.Load(), runs)
	require.GreaterOrEqual(t, runs, int64(served))
	dues[runs+1] = enginetest.Scalar[time.Time](t, db, due)
	for fence := int64(1); fence <= runs; fence++ {
		require.GreaterOrEqual(t, dues[fence+1].Sub(dues[fence]), time.Millisecond, "claim %d advanced the due time by one period", fence)
	}
}
