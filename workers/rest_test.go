package workers_test

import (
	"context"
	"log/slog"
	"math"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"regent.local/regent/db"
	"regent.local/regent/workers"
)

// quietDatabase has at most one timer, one check and one task, and announces changes. The clock is simulated.
type quietDatabase struct {
	db.Querier
	mu               sync.Mutex
	unchanged        chan struct{}
	calls            int
	timerAt, firedAt time.Time
	checkAt          time.Time // zero if no check is requested
	heldUntil        time.Time
	claimedAt        time.Time
}

func (d *quietDatabase) locked(f func()) {
	d.mu.Lock()
	defer d.mu.Unlock()
	f()
}

func (d *quietDatabase) start(ctx context.Context, loop *workers.Loop) (stop func()) {
	d.unchanged = make(chan struct{})
	loop.Unchanged = func() (unchanged <-chan struct{}) {
		d.locked(func() { unchanged = d.unchanged })
		return unchanged
	}
	return workers.Start(ctx, loop)
}

func (d *quietDatabase) schedule(delay time.Duration) {
	d.timerAt, d.firedAt = time.Now().Add(delay), time.Time{}
	if d.unchanged != nil {
		close(d.unchanged)
		d.unchanged = make(chan struct{})
	}
}

func (d *quietDatabase) FireTimersStep(context.Context, db.FireTimersStepParams) ([]db.TimerFireRow, error) {
	d.locked(func() {
		d.calls++
		if d.firedAt.IsZero() && !d.timerAt.After(time.Now()) {
			d.firedAt = time.Now()
		}
	})
	return nil, nil
}

func (d *quietDatabase) CheckJobsStep(context.Context, int32) (db.StepRow, error) {
	d.locked(func() {
		d.calls++
		if !d.checkAt.After(time.Now()) {
			d.checkAt = time.Time{}
		}
	})
	return db.StepRow{Done: true}, nil
}

func (d *quietDatabase) SecondsUntilTimer(context.Context) (seconds float64, _ error) {
	d.locked(func() {
		d.calls++
		if seconds = math.Inf(1); d.firedAt.IsZero() {
			seconds = time.Until(d.timerAt).Seconds()
		}
		if !d.checkAt.IsZero() {
			seconds = min(seconds, time.Until(d.checkAt).Seconds())
		}
	})
	return seconds, nil
}

func (d *quietDatabase) RegisterTask(context.Context, string, int64) error { return nil }

func (d *quietDatabase) ClaimTask(context.Context, string, string) ([]db.TaskClaimRow, error) {
	d.locked(func() {
		if d.claimedAt.IsZero() && !d.heldUntil.After(time.Now()) {
			d.claimedAt = time.Now()
		}
	})
	return nil, nil
}

func TestRestingTimersFireAsSoonAsPolledOnes(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		d := &quietDatabase{}
		defer d.start(t.Context(), workers.Timers(d, workers.TimerConfig{Every: 100 * time.Millisecond}, nil, quiet))()
		time.Sleep(time.Minute)
		d.locked(func() { require.LessOrEqual(t, d.calls, 18) })
		for i, delay := range []time.Duration{0, 50 * time.Millisecond, 3 * time.Second, time.Minute, 0, time.Second} {
			d.locked(func() {
				if i == 4 { // the listening connection is lost
					close(d.unchanged)
					d.unchanged = nil
				}
				d.schedule(delay)
			})
			time.Sleep(delay + time.Second)
			d.locked(func() { require.WithinRange(t, d.firedAt, d.timerAt, d.timerAt.Add(110*time.Millisecond), delay) })
		}
	})
}

// Nothing announces changes at moderate rates, or without LISTEN.
func TestPollingForTimersAndChecksMakesFewCalls(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		d := &quietDatabase{}
		defer workers.Start(t.Context(), workers.Timers(d, workers.TimerConfig{Every: 100 * time.Millisecond}, nil, quiet))()
		time.Sleep(time.Minute)
		d.locked(func() { require.LessOrEqual(t, d.calls, 60*11/2) })
	})
}

func TestPollingFindsTimersAndChecksThatNothingReports(t *testing.T) {
	t.Parallel()
	const look = 200 * time.Millisecond
	for offset := time.Duration(0); offset < look; offset += look / 20 {
		synctest.Test(t, func(t *testing.T) {
			d := &quietDatabase{}
			defer workers.Start(t.Context(), workers.Timers(d, workers.TimerConfig{Every: 100 * time.Millisecond}, nil, quiet))()
			for _, delay := range []time.Duration{0, look / 2, look, time.Second, time.Minute} {
				allowed := max(delay+110*time.Millisecond, look) + time.Millisecond // a run is followed by a pause
				time.Sleep(time.Second + offset)
				d.locked(func() { d.schedule(delay) })
				time.Sleep(allowed)
				d.locked(func() { require.NotZero(t, d.firedAt, "a timer after %s", delay) })

				time.Sleep(time.Second + offset)
				d.locked(func() { d.checkAt = time.Now().Add(delay) })
				time.Sleep(allowed)
				d.locked(func() { require.Zero(t, d.checkAt, "a check after %s", delay) })
			}
		})
	}
}

func TestAReportedCheckNeedNotWaitForThePoll(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		d, due := &quietDatabase{}, make(chan struct{})
		defer workers.Start(t.Context(), workers.Timers(d, workers.TimerConfig{Every: 100 * time.Millisecond, ChecksDue: due}, nil, quiet))()
		time.Sleep(time.Second)
		d.locked(func() { d.checkAt = time.Now() })
		due <- struct{}{}
		synctest.Wait()
		d.locked(func() { require.Zero(t, d.checkAt) })
	})
}

// A push ends the rest, and the pop that waits for it must get the pool's one open connection.
func TestARestingLoopLetsPopsGoFirst(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		d := &quietDatabase{}
		defer d.start(t.Context(), workers.Timers(d, workers.TimerConfig{Every: 100 * time.Millisecond}, nil, quiet))()
		time.Sleep(5 * time.Second)
		d.locked(func() { d.schedule(0) })
		time.Sleep(time.Second)
		d.locked(func() { require.GreaterOrEqual(t, d.firedAt.Sub(d.timerAt), 50*time.Millisecond) })
	})
}

// The claim of a server that has stopped lasts one and a half periods.
func TestARestingServerTakesOverWithinTwoPeriods(t *testing.T) {
	t.Parallel()
	const period = 5 * time.Second
	for offset := time.Duration(0); offset < period; offset += period / 20 {
		synctest.Test(t, func(t *testing.T) {
			stoppedAt := time.Now().Add(offset)
			d := &quietDatabase{heldUntil: stoppedAt.Add(period * 3 / 2)}
			defer d.start(t.Context(), workers.Singleton(d, "task", period, &workers.Loop{Log: quiet}))()
			time.Sleep(4 * period)
			d.locked(func() { require.WithinRange(t, d.claimedAt, d.heldUntil, stoppedAt.Add(2*period)) })
		})
	}
}

func TestDueWorkEndsAPauseButLeavesTimeForOtherWork(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		const runTime = 10 * time.Millisecond
		due, started := make(chan struct{}, 1), make(chan time.Time, 1)
		defer workers.Start(t.Context(), &workers.Loop{
			Every: time.Hour, Jitter: time.Hour, Due: due, Log: slog.New(slog.DiscardHandler),
			Step: func(context.Context) (workers.Result, error) {
				started <- time.Now()
				time.Sleep(runTime)
				return workers.Result{Done: true}, nil
			},
		})()
		delay := func() time.Duration {
			now := time.Now()
			due <- struct{}{}
			return (<-started).Sub(now)
		}
		require.Zero(t, delay(), "before the first run")
		time.Sleep(time.Second)
		require.Zero(t, delay(), "during a pause")
		require.Equal(t, 4*runTime, delay(), "during a run")
	})
}
