package integration

import (
	"maps"
	"slices"
	"time"
)

// holdTime is the delay of the steps holdTask and holdKey.
const holdTime = 2500 * time.Millisecond

// withHolds, added to a seed, gives its plan a hold on a key and one on the task.
const withHolds = 2 * onTask

// addHolds adds a call before the planned ones of two messages. They are in different partitions if there are several, and come
// while much remains to be done.
func (p plan) addHolds() plan {
	holds := map[int]string{p.size() - p.PerPartition/2 - 1: "holdTask|"}
	if !p.Priorities { // such messages have no key
		holds[p.PerPartition/8] = "holdKey|"
	}
	p.Scripts = maps.Clone(p.Scripts)
	for n, hold := range holds {
		script, ok := p.Scripts[n]
		if !ok {
			script = p.Usual
		}
		p.Scripts[n] = hold + script
	}
	return p
}

func (c *call) postponed() bool { return c.did("postpone", "holdTask", "holdKey") }

func (h *history) holdingCalls() []*call {
	return filter(h.calls, func(c *call) bool { return c.did("holdTask", "holdKey") })
}

// mayBeHeld reports whether a hold can have applied at some time of an interval.
func (h *history) mayBeHeld(from, to moment) bool {
	return slices.ContainsFunc(h.holdingCalls(), func(c *call) bool { return c.start < to && h.elapsed(c.end, from) < holdTime+ackTime })
}

// checkHolds: during a hold, no call of its task or key starts in the consume call that has set it, nor after a second in any other.
// checkAttempts shows that the waiting uses no attempt, and checkProgress that the hold ends by itself.
func checkHolds(h *history, report reporter) {
	for _, c := range h.holdingCalls() {
		if h.lost(c) || h.mayHaveTimedOut(c, never) || h.dropped(c.messages[0]) != never || c.did("ack", "commit") || c.end > h.stopping(c.process) {
			continue // its result may not have been applied
		}
		until := c.first("holdTask", "holdKey").at + holdTime
		for _, change := range h.changes {
			if change.done > c.start { // each resumes the group or the queue, unless it pauses one
				until = min(until, change.requested)
			}
		}
		held := filter(h.calls, func(o *call) bool {
			return c.end < o.start && o.start < until && (c.did("holdTask") || h.holdsUp(c, o.messages[0], false))
		})
		// A second slot could start a call before the worker has seen the result of the first.
		if own := filter(held, func(o *call) bool { return o.process == c.process && o.consumer == c.consumer }); len(own) > 0 && h.Options.Concurrency == 1 {
			report("%v started in the slot in which %v had set a hold", own[0], c)
		}
		late, allowed := filter(held, func(o *call) bool { return h.elapsed(c.end, o.start) > time.Second }), 0
		if h.lag(c.end, until) > 0 {
			allowed = h.slots() // as in checkPauses
		}
		if len(late) > allowed {
			report("%d calls started more than a second after %v had set a hold, first %v", len(late), c, late[0])
		}
	}
}
