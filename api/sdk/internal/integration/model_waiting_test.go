package integration

import (
	"slices"
	"strconv"
	"strings"
	"time"
)

// longestWait is how long a ready message of an unordered queue may wait beside a free handler. It covers a lease that
// another worker has taken ahead, the longest back-off of a plan, and the time until a server notices their end.
const longestWait = 1500 * time.Millisecond

// checkWaiting: while the queue is unordered and the group has no controls, no ready message waits beside a free handler,
// unless its own partition is full. A message can wait for its turn while quick handlers work through a backlog, so this
// looks only at the intervals in which no call starts. Every partitionRate of a plan gives tokens in that time.
func checkWaiting(h *history, report reporter) {
	for _, p := range filter(periods(h, func(c controls) controls { return c }), func(p period[controls]) bool {
		return p.value == controls{Unordered: true, PartitionConcurrency: p.PartitionConcurrency, PartitionRate: p.PartitionRate} && !h.Options.Conflation
	}) {
		for from := p.done; from < min(p.until, h.latest); from += tickInterval {
			to := from + longestWait
			for h.elapsed(from, to) < longestWait {
				to += tickInterval
			}
			if to > min(p.until, h.latest) || h.started(from) > h.started(to) || h.recovering(from, to) {
				continue
			}
			free := slices.IndexFunc(h.processes[1:], func(p *process) bool { return h.hasFreeSlot(p, from, to) }) + 1
			for n := 0; n < h.size() && free > 0; n++ {
				running := filter(h.calls, func(c *call) bool { return c.runningAt(from) && h.holdsUp(c, n, false) })
				if h.ready(n, from) && (p.PartitionConcurrency == 0 || len(running) < p.PartitionConcurrency) {
					report("message %d was ready from %v to %v, while process %d had a free handler",
						n, from.Round(time.Millisecond), to.Round(time.Millisecond), free)
					return // each further interval would be reported too
				}
			}
		}
	}
}

// checkTurns: while the queue is ordered and has no controls, and unless the workers have set a batch, a ready partition
// waits for at most about a second of another's calls, plus one call. Calls count with the time that their scripts
// sleep, so a slow machine cannot add to it.
func checkTurns(h *history, report reporter) {
	for _, p := range periods(h, func(c controls) bool { return c == controls{} && h.Options.Batch == 0 && !h.Options.Conflation }) {
		for _, c := range p.calls(h) {
			ready := p.done
			if previous := h.previous(c); previous != nil {
				if !previous.succeeded() || h.mayHaveTimedOut(previous, never) {
					continue // it has waited for a back-off or a lease
				}
				ready = max(ready, previous.end)
			}
			total, longest := map[int]time.Duration{}, map[int]time.Duration{}
			for _, o := range h.calls {
				if other := h.partitionOf(o.messages[0]); o.start > ready && o.end < c.start && h.lag(o.start, o.end) == 0 {
					total[other], longest[other] = total[other]+o.slept(), max(longest[other], o.slept())
				}
			}
			for other := range total {
				if total[other]-longest[other] > longestWait && !h.recovering(ready, c.start) {
					report("%v had waited for %v of calls in partition %d", c, total[other], other)
				}
			}
		}
	}
}

// slept returns for how long the script of a call has slept.
func (c *call) slept() (total time.Duration) {
	for _, s := range c.steps {
		if ms, ok := strings.CutPrefix(s.name, "sleep:"); ok {
			total += millis(must(strconv.Atoi(ms)))
		}
	}
	return total
}

// recovering reports whether, in an interval, a message may wait for a lease to expire, for the delay after a handler
// was left running, for a last attempt that runs alone, or for a hold.
func (h *history) recovering(from, to moment) bool {
	expiring := slices.ContainsFunc(h.expiries, func(e expiry) bool {
		return e.at-leaseTime < to && (from < e.at || h.MaxDeliveries > 0)
	})
	return expiring || h.mayBeHeld(from, to) || slices.ContainsFunc(h.calls, func(c *call) bool {
		return c.end > c.returned(c.consumer) && min(h.stopping(c.process), c.exited) < to && from < c.exited+leaseTime
	})
}

// hasFreeSlot reports whether a process could have started a call at any time of an interval in which none started.
func (h *history) hasFreeSlot(p *process, from, to moment) bool {
	if p.ready > from || h.elapsed(p.ready, from) < time.Second || min(h.stopping(p), p.exited) < to {
		return false
	}
	for consumer := range h.Consumers {
		if len(filter(h.callsIn(p, consumer), func(c *call) bool { return c.runningAt(from) })) < h.Options.Concurrency {
			return true
		}
	}
	return false
}

// ready reports whether a message of an unordered queue needed a call at t, and no running call held it up.
func (h *history) ready(n int, t moment) bool {
	if h.pushed[n] == 0 || h.pushed[n] > t || h.cancellations[n] != nil || slices.ContainsFunc(h.callsOf(n), func(c *call) bool { return c.did("later") }) {
		return false
	}
	needed := !h.settled(n, never) || slices.ContainsFunc(h.callsOf(n), func(c *call) bool { return c.start > t })
	return needed && !slices.ContainsFunc(h.calls, func(c *call) bool { return c.runningAt(t) && h.holdsUp(c, n, true) })
}
