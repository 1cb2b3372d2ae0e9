package workers

import (
	"context"
	"time"
)

// longestRest limits the rests of the loops that someone may be waiting for. Only a jump of the database's clock or a
// notification that is lost unnoticed makes them late, and then by no more than this.
const longestRest = 10 * time.Second

// popsFirst delays a loop whose rest a change has ended. The pop that waits for the change then gets the connection that
// is open and has its plans, instead of competing with the loops for new ones.
const popsFirst = 100 * time.Millisecond

// Even if Due reports work, a loop pauses for restPerRun times the duration of its last run, or for Every if that is
// less. Under load, each run then still has a batch.
const restPerRun = 3

// run describes a run of a loop that has succeeded.
type run struct {
	began   time.Time
	worked  int
	refused bool // the loop's task was not due, or another server had it
}

// restIfIdle lets a loop rest for d after a run that found no work.
func restIfIdle(d time.Duration, loop *Loop) *Loop {
	loop.restUntil = func(_ context.Context, last run) time.Time {
		if last.worked > 0 {
			return last.began
		}
		return last.began.Add(d)
	}
	return loop
}

// unchanged returns the result of Unchanged, or nil if the loop cannot rest.
func (l *Loop) unchanged() <-chan struct{} {
	if l.Unchanged == nil || l.restUntil == nil {
		return nil
	}
	return l.Unchanged()
}

// pause waits between two runs: for Every, and then until the loop's rest ends or something changes. Due can end both
// waits. The channel must have been obtained before the last run.
func (l *Loop) pause(loopCtx context.Context, last run, unchanged <-chan struct{}) {
	ctx, cancel := l.untilDue(loopCtx, min(restPerRun*time.Since(last.began), l.Every))
	defer cancel()
	if !wait(ctx, l.Every+l.jitter()) {
		return
	}
	if unchanged == nil {
		if l.askEvery > 0 && last.worked == 0 {
			l.pollWhileResting(loopCtx, ctx, last)
		}
		return
	}
	select {
	case <-unchanged:
		return
	default:
	}
	rest := time.Until(l.restUntil(loopCtx, last)) // Due must not cancel its query, which would close the connection
	if rest <= 0 {
		return
	}
	select {
	case <-ctx.Done():
	case <-unchanged:
		wait(ctx, min(l.Every/2, popsFirst))
	case <-time.After(rest):
	}
	wait(ctx, l.jitter()) // a change ends the rests of all loops, which would otherwise each take a connection
}

// pollWhileResting rests although changes are not announced. Any change can bring the end of the rest forward, so it
// asks for that again at each interval. It also returns when announcements begin.
func (l *Loop) pollWhileResting(loopCtx, pauseCtx context.Context, last run) {
	for l.unchanged() == nil && time.Since(last.began) < longestRest {
		rest := time.Until(l.restUntil(loopCtx, last))
		if !wait(pauseCtx, min(rest, l.askEvery)) || rest <= l.askEvery {
			return
		}
	}
}

// untilDue returns a context that ends when Due reports work, but not before least has passed.
func (l *Loop) untilDue(parent context.Context, least time.Duration) (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithCancel(parent)
	if l.Due != nil {
		go func() {
			defer cancel()
			if wait(ctx, least) {
				select {
				case <-l.Due:
				case <-ctx.Done():
				}
			}
		}()
	}
	return ctx, cancel
}
