package integration

import (
	"slices"
	"time"
)

// An ack reaches the server some time after its call, so the log gives a lower and an upper limit for each count. They
// meet whenever the workers have been idle for a moment, and at the end of a run.

// ackTime is how long a worker may take to have a result applied.
const ackTime = time.Second

// messagesWhere returns the number of messages whose last call matches. The call is nil if the message has had none.
func (h *history) messagesWhere(matches func(n int, last *call) bool) (found int) {
	last := make([]*call, h.size())
	for _, c := range h.calls {
		for _, n := range c.messages {
			last[n] = c
		}
	}
	for n, c := range last {
		if matches(n, c) {
			found++
		}
	}
	return found
}

// checkFewestPending: a message is pending until its last call has ended or has acknowledged it.
func checkFewestPending(h *history, report reporter) {
	for _, count := range h.counts {
		least := h.messagesWhere(func(n int, last *call) bool {
			_, dead := h.deadLetters[n]
			switch {
			case h.dropped(n) < count.to || h.Priorities && (h.pushed[n] == 0 || h.pushed[n] > count.from):
				return false
			case last == nil:
				// A kill can be blamed on a message whose call has not logged its start, and conflation skips messages.
				return !dead && !h.Options.Conflation
			case last.start > count.to:
				return h.pushed[n] < count.from
			}
			// An abandoned call can outlast a message that it has made a dead letter.
			return last.end > count.to && !dead && h.held(last) > count.to
		})
		if count.Pending < least {
			report("%d messages were pending at %v, but %d were not finished", count.Pending, count.to.Round(time.Millisecond), least)
		}
	}
}

// checkMostPending: a message is no longer pending soon after its last call, or when the workers have ended.
func checkMostPending(h *history, report reporter) {
	for _, count := range h.counts {
		ended := !slices.ContainsFunc(h.processes[1:], func(p *process) bool { return p.exited > count.from })
		most := h.size() - h.messagesWhere(func(n int, last *call) bool {
			if h.dropped(n) != never && !h.handled(n, count.from) {
				return ended && h.finished // it is pending until the cursor passes it
			}
			if last == nil || last.end > count.from || !h.settled(n, count.from) {
				return false
			}
			// Only the expiry of a lease finishes a message that has crashed its process.
			return last.finished && !h.lost(last) && (ended || h.elapsed(last.end, count.from) > ackTime)
		})
		if count.Pending > most {
			report("%d messages were pending at %v, but only %d were not finished", count.Pending, count.to.Round(time.Millisecond), most)
		}
	}
}

// checkProcessing: the messages of running calls are being processed. No others are if all leases have had the time to
// start or to be released, and each has only the messages of its call.
func checkProcessing(h *history, report reporter) {
	for _, count := range h.counts {
		least, most, exact := 0, 0, !h.anyLeaseExpiring(count.to) && len(h.seeks) == 0
		for _, c := range h.calls {
			if c.start < count.from && c.finished && c.end > count.to && h.held(c) > count.to && !h.mayHaveTimedOut(c, count.to) {
				least += len(c.messages)
			}
			if c.start > count.to {
				exact = exact && h.elapsed(count.to, c.start) > ackTime
			} else if c.end > count.from || h.elapsed(c.end, count.from) < longestWait {
				most, exact = most+len(c.messages), exact && c.unordered && h.elapsed(c.start, count.from) > longestWait
			}
		}
		// A worker that is paused or limited can still lease messages and release them.
		exact = exact && !slices.ContainsFunc(h.changes, func(c change) bool { return c.controls != controls{Unordered: true} })
		if !exact {
			most = count.Pending
		}
		if count.Processing < least || count.Processing > most {
			report("%d messages were being processed at %v, but the calls allow %d to %d",
				count.Processing, count.to.Round(time.Millisecond), least, most)
		}
	}
}
