package workers_test

import (
	"context"
	"errors"
	"io"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"regent.local/regent/db"
	"regent.local/regent/db/dbtest"
	"regent.local/regent/workers"
)

// task makes a loop of one task that polls every 10 ms.
func task(q db.Querier, holder string, period time.Duration, step workers.Step) *workers.Loop {
	loop := workers.Singleton(q, "t", period, &workers.Loop{Name: "t", Timeout: time.Minute, Log: quiet, Step: step})
	loop.Every, loop.Jitter, loop.Lease.Holder = 10*time.Millisecond, 0, holder
	return loop
}

func poll(t *testing.T, d *dbtest.Database, sql string) {
	t.Helper()
	require.Eventually(t, func() bool {
		var yes bool
		return d.Pool.QueryRow(t.Context(), sql).Scan(&yes) == nil && yes
	}, 30*time.Second, 10*time.Millisecond, sql)
}

// One of three servers runs all steps of a due task, which is due again one period later.
func TestSingletonRunsOnce(t *testing.T) {
	t.Parallel()
	d := dbtest.Reused(t)
	q := db.New(d.Pool)
	var runs, inside atomic.Int32
	var loops []*workers.Loop
	for _, holder := range []string{"a", "b", "c"} {
		steps := 0
		loops = append(loops, task(q, holder, time.Hour, func(context.Context) (workers.Result, error) {
			if inside.Add(1) != 1 {
				t.Error("two servers run the task")
			}
			defer inside.Add(-1)
			steps++
			runs.Add(1)
			time.Sleep(20 * time.Millisecond)
			return workers.Result{Worked: 1, Done: steps%5 == 0}, nil
		}))
	}
	stop := workers.Start(t.Context(), loops...)
	defer stop()
	poll(t, d, `SELECT runs = 1 AND holder IS NULL AND next_due_at > clock_timestamp() + interval '50 min' FROM queen.maintenance_leases WHERE task = 't'`)
	require.EqualValues(t, 5, runs.Load())
	_, err := d.Pool.Exec(t.Context(), `UPDATE queen.maintenance_leases SET next_due_at = clock_timestamp()`)
	require.NoError(t, err)
	poll(t, d, `SELECT runs = 2 FROM queen.maintenance_leases WHERE task = 't'`)
	require.EqualValues(t, 10, runs.Load())
}

// A failed or interrupted run leaves the task due and unclaimed.
func TestSingletonAfterAnError(t *testing.T) {
	t.Parallel()
	d := dbtest.Reused(t)
	var tries atomic.Int32
	reached := make(chan struct{})
	stop := workers.Start(t.Context(), task(db.New(d.Pool), "a", time.Hour, func(ctx context.Context) (workers.Result, error) {
		if tries.Add(1) < 3 {
			return workers.Result{}, errors.New("injected failure")
		}
		close(reached)
		<-ctx.Done()
		return workers.Result{}, ctx.Err()
	}))
	<-reached
	stop()
	require.EqualValues(t, 3, tries.Load())
	poll(t, d, `SELECT runs = 0 AND fence = 3 AND lease_until IS NULL AND next_due_at <= clock_timestamp() FROM queen.maintenance_leases`)
}

// claimCounter is a Querier that counts attempts to claim a task.
type claimCounter struct {
	db.Querier
	attempts atomic.Int32
}

func (c *claimCounter) ClaimTask(ctx context.Context, task, holder string) ([]db.TaskClaimRow, error) {
	c.attempts.Add(1)
	return c.Querier.ClaimTask(ctx, task, holder)
}

// A paused task does not run. Once it is resumed, the expired claim of a killed holder is taken over.
func TestSingletonPausesAndRecovers(t *testing.T) {
	t.Parallel()
	d := dbtest.Reused(t)
	counter := &claimCounter{Querier: db.New(d.Pool)}
	for _, sql := range []string{
		`SELECT queen.log_register_task_v1('t', 3600000)`,
		`SELECT queen.log_claim_task_v1('t', 'killed')`,
		`UPDATE queen.maintenance_leases SET enabled = false, lease_until = clock_timestamp() - interval '1 ms'`,
	} {
		_, err := d.Pool.Exec(t.Context(), sql)
		require.NoError(t, err, sql)
	}
	var runs atomic.Int32
	stop := workers.Start(t.Context(), task(counter, "a", time.Hour, func(context.Context) (workers.Result, error) {
		runs.Add(1)
		return workers.Result{Done: true}, nil
	}))
	defer stop()
	require.Eventually(t, func() bool { return counter.attempts.Load() > 2 }, 30*time.Second, 5*time.Millisecond)
	require.Zero(t, runs.Load(), "paused")
	_, err := d.Pool.Exec(t.Context(), `UPDATE queen.maintenance_leases SET enabled = true`)
	require.NoError(t, err)
	poll(t, d, `SELECT runs = 1 AND fence = 2 FROM queen.maintenance_leases`)
	require.EqualValues(t, 1, runs.Load())
}

// Another server takes over from a killed one within two five-second periods. The test advances time by backdating the
// claim.
func TestKilledLeaseHolderIsReplaced(t *testing.T) {
	t.Parallel()
	const period = 5 * time.Second
	d := dbtest.Reused(t)
	killed := make(chan struct{}) // closed to simulate the kill
	claimed := make(chan struct{})
	victim := task(&killedQuerier{Querier: db.New(d.Pool), killed: killed}, "killed", period, func(context.Context) (workers.Result, error) {
		close(claimed)
		<-killed
		return workers.Result{}, errors.New("killed")
	})
	looks := workers.Singleton(db.New(d.Pool), "t", period, &workers.Loop{})
	stop := workers.Start(t.Context(), victim)
	<-claimed
	close(killed)
	stop()
	poll(t, d, `SELECT holder = 'killed' AND lease_until IS NOT NULL FROM queen.maintenance_leases`)
	var runs atomic.Int32
	stop = workers.Start(t.Context(), task(db.New(d.Pool), "other", period, func(context.Context) (workers.Result, error) {
		runs.Add(1)
		return workers.Result{Done: true}, nil
	}))
	defer stop()
	_, err := d.Pool.Exec(t.Context(), `UPDATE queen.maintenance_leases SET lease_until = lease_until - $1 * interval '1 ms'`,
		(2*period - looks.Every - looks.Jitter).Milliseconds())
	require.NoError(t, err)
	poll(t, d, `SELECT runs > 0 AND fence > 1 FROM queen.maintenance_leases`)
	require.NotZero(t, runs.Load())
}

// killedQuerier is a Querier whose calls fail once its process is killed.
type killedQuerier struct {
	db.Querier
	killed chan struct{}
}

func (d *killedQuerier) ReleaseTask(context.Context, db.ReleaseTaskParams) (bool, error) {
	<-d.killed
	return false, errors.New("killed")
}

// A step is canceled when its claim is taken over or its task is paused. The new holder's claim is kept.
func TestSingletonEndsWithItsClaim(t *testing.T) {
	t.Parallel()
	for change, left := range map[string]string{
		`fence = fence + 1, holder = 'thief'`: `SELECT holder = 'thief' AND fence = 2 AND lease_until IS NOT NULL FROM queen.maintenance_leases`,
		`enabled = false`:                     `SELECT holder IS NULL AND fence = 1 AND lease_until IS NULL AND runs = 0 FROM queen.maintenance_leases`,
	} {
		t.Run(change, func(t *testing.T) {
			t.Parallel()
			d := dbtest.Reused(t)
			runs, ended := make(chan struct{}, 1), make(chan error, 1)
			loop := task(db.New(d.Pool), "a", time.Hour, func(ctx context.Context) (workers.Result, error) {
				runs <- struct{}{}
				<-ctx.Done()
				ended <- ctx.Err()
				return workers.Result{}, ctx.Err()
			})
			loop.Lease.Renew = 10 * time.Millisecond
			stop := workers.Start(t.Context(), loop)
			defer stop()
			<-runs
			_, err := d.Pool.Exec(t.Context(), `UPDATE queen.maintenance_leases SET `+change)
			require.NoError(t, err)
			require.ErrorIs(t, <-ended, context.Canceled, "the step ends before its timeout")
			poll(t, d, left)
		})
	}
}

// An operator can pause any task as soon as the server has started, before the task first runs.
func TestStartRegistersAllTasks(t *testing.T) {
	t.Parallel()
	d := dbtest.Reused(t)
	q := db.New(d.Pool)
	loops := []*workers.Loop{
		workers.Retention(q, workers.RetentionConfig{}, quiet), workers.RetentionWalk(q, 0, quiet),
		workers.Stats(d.Pool, time.Hour, quiet), workers.RetainedBytes(d.Pool, time.Hour, quiet),
	}
	for _, loop := range loops {
		loop.Jitter = 1000 * time.Hour
	}
	stop := workers.Start(t.Context(), loops...)
	defer stop()
	poll(t, d, `SELECT array_agg(task ORDER BY task) =
		'{partition_cleanup,retained_bytes,retention,retention_watermark,stats_refresh}' FROM queen.maintenance_leases`)
}

// lostRelease loses the first release of a task.
type lostRelease struct {
	db.Querier
	lost atomic.Bool
}

func (q *lostRelease) ReleaseTask(ctx context.Context, arg db.ReleaseTaskParams) (bool, error) {
	if !q.lost.Swap(true) {
		return false, io.ErrUnexpectedEOF
	}
	return q.Querier.ReleaseTask(ctx, arg)
}

// A claim that an outage left behind is released before it expires.
func TestSingletonRepeatsAFailedRelease(t *testing.T) {
	t.Parallel()
	d := dbtest.Reused(t)
	q := &lostRelease{Querier: db.New(d.Pool)}
	defer workers.Start(t.Context(), task(q, "a", time.Hour, func(ctx context.Context) (workers.Result, error) {
		_, err := d.Pool.Exec(ctx, `UPDATE queen.maintenance_leases SET lease_until = now() + interval '1 day'`)
		return workers.Result{Done: true}, err
	}))()
	poll(t, d, `SELECT runs = 1 AND holder IS NULL FROM queen.maintenance_leases WHERE task = 't'`)
}
