package workers

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"time"

	"regent.local/regent/db"
)

// Lease restricts a task to one server at a time. Servers poll, and the one that claims a due task runs it, using the
// database clock. The holder renews its claim while it works. If it dies, the claim expires and another server takes
// over within two periods, provided the period is at least 3 s.
type Lease struct {
	// Task is the key in queen.maintenance_leases.
	Task string
	// Period is the time between two runs; at least 1 ms.
	Period time.Duration
	// Queries is used to claim, renew and release the task.
	Queries db.Querier
	// Holder identifies this server in the table; the default is host name and process id.
	Holder string
	// Renew is the interval between renewals; the default is a third of the lease.
	Renew time.Duration

	registered bool
	unreleased *claim // a claim whose release failed
	subtask    *Lease // a task that this task's step claims, registered together with it
}

// Bounds of the interval at which a task is polled.
const (
	pollShortest = time.Second
	pollLongest  = time.Minute
)

// releaseTimeout bounds the call that ends a claim, made after the loop's own
// context may have ended.
const releaseTimeout = 5 * time.Second

// Singleton makes loop run once per period on one server. It sets the loop's Every and Jitter to the polling interval.
// The lease is renewed while the step runs. If the claim is lost, because the task was paused or this server was
// unreachable for too long, the step's context is canceled.
func Singleton(q db.Querier, task string, period time.Duration, loop *Loop) *Loop {
	loop.Lease = &Lease{Task: task, Period: period, Queries: q}
	loop.Every = min(max(period/10, pollShortest), pollLongest)
	loop.Jitter = loop.Every / 10
	loop.restUntil = func(_ context.Context, last run) time.Time {
		if last.refused { // a claim lasts one and a half periods, so this still takes over within two
			return last.began.Add(min(period/5*2, pollLongest))
		}
		return last.began.Add(min(period, pollLongest))
	}
	return loop
}

// claim is an acquired task lease.
type claim struct {
	lease    *Lease
	fence    int64
	duration time.Duration
}

// register creates the rows of the task and its subtask, once. It does nothing for a nil lease.
func (l *Lease) register(ctx context.Context) error {
	if l == nil {
		return nil
	}
	if !l.registered {
		if err := l.Queries.RegisterTask(ctx, l.Task, max(l.Period.Milliseconds(), 1)); err != nil {
			return fmt.Errorf("register task %s: %w", l.Task, err)
		}
		l.registered = true
	}
	return l.subtask.register(ctx)
}

// claim tries to acquire the task. It returns nil if the task is not due or is held elsewhere.
func (l *Lease) claim(ctx context.Context) (*claim, error) {
	if err := l.register(ctx); err != nil {
		return nil, err
	}
	if l.unreleased != nil {
		if _, err := l.unreleased.release(ctx, false); err != nil {
			return nil, err
		}
	}
	rows, err := l.Queries.ClaimTask(ctx, l.Task, l.holder())
	if err != nil {
		return nil, fmt.Errorf("claim task %s: %w", l.Task, err)
	}
	if len(rows) == 0 {
		return nil, nil
	}
	return &claim{lease: l, fence: rows[0].Fence, duration: time.Duration(rows[0].LeaseMs) * time.Millisecond}, nil
}

// holder returns the display name of this server.
func (l *Lease) holder() string {
	if l.Holder != "" {
		return l.Holder
	}
	host, err := os.Hostname()
	if err != nil {
		host = "unknown"
	}
	return fmt.Sprintf("%s/%d", host, os.Getpid())
}

// keepAlive renews the claim until done is called. The returned context is canceled if the claim is lost.
func (c *claim) keepAlive(ctx context.Context) (claimCtx context.Context, done func()) {
	claimCtx, cancel := context.WithCancel(ctx)
	stopped := make(chan struct{})
	go func() {
		defer close(stopped)
		for wait(claimCtx, cmp.Or(c.lease.Renew, c.duration/3)) {
			held, err := c.lease.Queries.RenewTask(claimCtx, c.lease.Task, c.fence)
			if err == nil && !held {
				cancel()
			}
		}
	}()
	return claimCtx, func() { cancel(); <-stopped }
}

// release ends the claim. If it fails, the next attempt to claim the task repeats it, or the claim expires.
func (c *claim) release(ctx context.Context, succeeded bool) (held bool, err error) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), releaseTimeout)
	defer cancel()
	held, err = c.lease.Queries.ReleaseTask(ctx, db.ReleaseTaskParams{Task: c.lease.Task, Fence: c.fence, Succeeded: succeeded})
	if err != nil {
		c.lease.unreleased = c
		return false, fmt.Errorf("release task %s: %w", c.lease.Task, err)
	}
	c.lease.unreleased = nil
	return held, nil
}
