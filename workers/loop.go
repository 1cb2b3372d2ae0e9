// Package workers runs a server's maintenance loops. A loop is a step and a schedule: the step calls bounded stored
// functions and reports whether work remains. The package contains no SQL, leaves decisions to the stored functions,
// and keeps no state that correctness depends on.
package workers

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"sync"
	"time"

	"github.com/sethvargo/go-retry"

	"regent.local/regent/db"
	"regent.local/regent/db/dberr"
	"regent.local/regent/db/panics"
)

// Result is what one step did.
type Result struct {
	// Worked counts rows the step worked on; 0 is an idle run.
	Worked int
	// Done is false when work remains; the loop then runs the step again immediately.
	Done bool
}

// Step does one bounded piece of work. It must return soon after ctx ends.
type Step func(ctx context.Context) (Result, error)

// Loop runs a step on a schedule until its context ends.
type Loop struct {
	// Name is the loop's name in the log.
	Name string
	// Every is the pause between runs; it must be positive.
	Every time.Duration
	// Jitter is the maximum random delay before the first run and added to each pause, so that replicas do not run
	// simultaneously.
	Jitter time.Duration
	// Timeout bounds one step; 0 means no bound but the loop's context.
	Timeout time.Duration
	// MaxBackoff limits the pause after repeated failures; 0 means 30 seconds.
	MaxBackoff time.Duration
	// Lease, if set, restricts the loop to one server at a time. See Singleton.
	Lease *Lease
	// Step is the work.
	Step Step
	// Log receives a debug line for each run and warnings about failures.
	Log *slog.Logger
	// Unchanged, if set, lets the loops of this package rest between runs while nothing changes. It returns a channel
	// that is closed at the next change to messages, queues, timers or schedules, or nil if changes are not announced.
	Unchanged func() <-chan struct{}
	// Due, if set, ends a pause early when it receives a value.
	Due <-chan struct{}
	// Failed, if set, receives the error of each run that fails.
	Failed func(error)

	// restUntil returns until when the loop need not run if nothing changes. A loop without it never rests.
	restUntil func(ctx context.Context, last run) time.Time
	// askEvery, if set, lets the loop also rest while changes are not announced, by calling restUntil at this interval.
	// That must read the database, and cost less than a run.
	askEvery time.Duration
}

// stepTimeout bounds a step of maintenance. Each is bounded in rows, so one that
// takes this long is stuck.
const stepTimeout = 30 * time.Second

// newLoop is a loop whose step is one call of a bounded stored function.
func newLoop(name string, every time.Duration, log *slog.Logger, step func(context.Context) (db.StepRow, error)) *Loop {
	return &Loop{
		Name: name, Every: every, Jitter: every / 10, Timeout: stepTimeout, Log: log,
		Step: func(ctx context.Context) (Result, error) {
			row, err := step(ctx)
			if err != nil {
				return Result{}, fmt.Errorf("%s: %w", name, err)
			}
			return Result{Worked: int(row.Worked), Done: row.Done}, nil
		},
	}
}

const (
	// defaultMaxBackoff is also the interval at which a lasting failure is logged.
	defaultMaxBackoff = 30 * time.Second
	// reconnectPause replaces the back-off while the database is unreachable, so that work resumes soon after a failover.
	reconnectPause = time.Second
)

// Run runs the loop until ctx ends. It returns when the running step has
// returned; it never returns an error, since a failed step is retried later.
func (l *Loop) Run(ctx context.Context) {
	_ = l.Lease.register(ctx) // on failure, the first claim retries and reports the error
	first, cancel := l.untilDue(ctx, 0)
	wait(first, l.jitter())
	cancel()
	for ctx.Err() == nil {
		unchanged := l.unchanged()
		l.pause(ctx, l.runUntilSuccess(ctx), unchanged)
	}
}

// runUntilSuccess repeats a failed run until ctx ends. It logs the first failures, and later ones or an
// unreachable database once per defaultMaxBackoff.
func (l *Loop) runUntilSuccess(ctx context.Context) (last run) {
	var logged time.Time
	var backoffs uint64
	for failures := 1; ctx.Err() == nil; failures++ {
		last = run{began: time.Now()}
		err := l.runIfDue(ctx, &last)
		if err == nil || ctx.Err() != nil {
			break
		}
		if l.Failed != nil {
			l.Failed(err)
		}
		pause, disconnected := reconnectPause, dberr.Disconnected(err)
		if !disconnected {
			pause = l.backoff(backoffs)
			backoffs++
		}
		if !disconnected && failures <= 3 || time.Since(logged) >= defaultMaxBackoff {
			logged = time.Now()
			l.Log.Warn("maintenance step failed", "loop", l.Name, "failures", failures, "error", err)
		}
		wait(ctx, pause)
	}
	return last
}

// runIfDue runs the step to completion, first claiming the lease if the loop has one. It completes r.
func (l *Loop) runIfDue(ctx context.Context, r *run) (err error) {
	if l.Lease == nil {
		r.worked, err = l.drain(ctx)
		return err
	}
	claimed, err := l.Lease.claim(ctx)
	if claimed == nil {
		r.refused = true
		return err
	}
	claimCtx, done := claimed.keepAlive(ctx)
	r.worked, err = l.drain(claimCtx)
	lost := claimCtx.Err() != nil
	done()
	// An interrupted run leaves the task due.
	if held, releaseErr := claimed.release(ctx, err == nil && !lost); releaseErr != nil || !held {
		l.Log.Warn("maintenance claim was not released", "loop", l.Name, "task", l.Lease.Task, "error", releaseErr)
	}
	if lost {
		return nil
	}
	return err
}

// drain runs the step until it is done, or failed.
func (l *Loop) drain(ctx context.Context) (worked int, err error) {
	start := time.Now()
	for {
		res, err := l.once(ctx)
		if err != nil {
			return worked, err
		}
		worked += res.Worked
		if res.Done || ctx.Err() != nil {
			l.Log.Debug("maintenance ran", "loop", l.Name, "worked", worked, "elapsed_ms", time.Since(start).Milliseconds())
			return worked, nil
		}
	}
}

func (l *Loop) once(ctx context.Context) (result Result, err error) {
	if l.Timeout > 0 {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, l.Timeout)
		defer cancel()
	}
	err = panics.Catch(l.Log, func() (err error) {
		result, err = l.Step(ctx)
		return err
	})
	return result, err
}

// backoff doubles the interval after each consecutive failure, up to MaxBackoff, and adds the loop's jitter.
func (l *Loop) backoff(earlier uint64) time.Duration {
	doubling := retry.WithCappedDuration(cmp.Or(l.MaxBackoff, defaultMaxBackoff), retry.NewExponential(max(2*l.Every, time.Nanosecond)))
	pause, _ := doubling(earlier)
	return pause + l.jitter()
}

func (l *Loop) jitter() time.Duration {
	if l.Jitter <= 0 {
		return 0
	}
	return rand.N(l.Jitter)
}

// wait sleeps for d and returns false when ctx ended first.
func wait(ctx context.Context, d time.Duration) bool {
	timer := time.NewTimer(d)
	defer timer.Stop()
	select {
	case <-ctx.Done():
		return false
	case <-timer.C:
		return true
	}
}

// registerTimeout limits how long an unavailable database can delay Start.
const registerTimeout = 2 * time.Second

// registerTasks creates the loops' task rows, so that an operator can pause a task before its first run.
func registerTasks(ctx context.Context, loops []*Loop) {
	ctx, cancel := context.WithTimeout(ctx, registerTimeout)
	defer cancel()
	for _, loop := range loops {
		if loop.Lease.register(ctx) != nil {
			return // each loop retries, and logs the error
		}
	}
}

// Start registers the loops' tasks and runs the loops concurrently. The returned function stops them and waits for
// running steps; it is safe to call twice.
func Start(ctx context.Context, loops ...*Loop) (stop func()) {
	registerTasks(ctx, loops)
	ctx, cancel := context.WithCancel(ctx)
	var running sync.WaitGroup
	for _, loop := range loops {
		running.Go(func() { loop.Run(ctx) })
	}
	return func() {
		cancel()
		running.Wait()
	}
}
