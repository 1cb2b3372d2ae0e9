package regent

import (
	"cmp"
	"time"
)

// watch is what the renewer has seen of a lease's current handler. It spares the handlers from reading the clock.
type watch struct {
	index int // of the message
	since time.Time
	limit time.Duration // the running time at which the next warning is due
}

// warnOfSlowHandlers logs the handlers that have run for longer than their timeout, or without one the lease time, and
// does so again whenever that time has doubled.
func (r *renewer) warnOfSlowHandlers() {
	var warnings []func()
	r.mu.Lock()
	for _, l := range r.dispatcher.running {
		if l.call < callStarted {
			continue
		} else if l.watch.since.IsZero() || l.watch.index != l.completed {
			l.watch = watch{l.completed, time.Now(), cmp.Or(r.Timeout, r.Lease)}
		} else if running := time.Since(l.watch.since); running >= l.watch.limit {
			m, blocks := &l.messages[l.completed], ""
			if !l.unordered {
				blocks = " and blocks its partition"
			}
			warnings = append(warnings, func() {
				r.Logger.Warn("regent: handler is still running"+blocks,
					"partition", m.Partition, "transactionId", m.TransactionID, "seconds", int(running.Seconds()))
			})
			l.watch.limit = 2 * running
		}
	}
	r.mu.Unlock()
	for _, warn := range warnings {
		warn()
	}
}

// overdue returns the number of messages that wait behind a call that has outlasted holdTime. Under a rate limit they
// will not start, so a renewal offers their tokens to other partitions. The mutex must be held.
func (r *renewer) overdue(l *lease) int32 {
	if l.offered || l.watch.since.IsZero() || l.watch.index != l.completed || time.Since(l.watch.since) < holdTime {
		return 0
	}
	return int32(max(len(l.messages)-l.completed-r.callSize(l), 0))
}
