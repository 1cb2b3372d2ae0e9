package integration

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
	"time"
)

type reporter func(format string, args ...any)

// modelChecks are the promises that a history must keep.
var modelChecks = []struct {
	name  string
	check func(*history, reporter)
}{
	{"progress", checkProgress},
	{"at least once", checkAtLeastOnce},
	{"renewals", checkRenewals},
	{"starts", checkStarts},
	{"tokens", checkTokens},
	{"bursts", checkBursts},
	{"pauses", checkPauses},
	{"holds", checkHolds},
	{"maxConcurrency", checkMaxConcurrency},
	{"dead letters", checkDeadLetters},
	{"crash count", checkCrashCount},
	{"slots", checkSlots},
	{"maxAbandoned", checkMaxAbandoned},
	{"errors", checkErrors},
	{"returns", checkReturns},
	{"context", checkContext},
	{"sequence", checkSequence},
	{"overlap", checkOverlap},
	{"kinds", checkKinds},
	{"waiting", checkWaiting},
	{"turns", checkTurns},
	{"conflation", checkConflation},
	{"fewest pending", checkFewestPending},
	{"most pending", checkMostPending},
	{"processing", checkProcessing},
	{"effects", checkEffects},
	{"repetitions", checkRepetitions},
	{"attempts", checkAttempts},
	{"cancellations", checkCancellations},
	{"interruptions", checkInterruptions},
	{"retries", checkRetries},
	{"priorities", checkPriorities},
	{"statuses", checkStatuses},
	{"outputs", checkOutputs},
}

// checkProgress: the workers reach everything that the driver waits for. On a machine that is late most of the time,
// calls can time out and leases expire without end.
func checkProgress(h *history, report reporter) {
	if !h.endless() || h.lag(0, never) < h.latest/2 {
		for _, text := range h.unreached {
			report("%s", text)
		}
	}
}

// checkAtLeastOnce: a finished message was handled, dead-lettered, dropped or replaced.
func checkAtLeastOnce(h *history, report reporter) {
	for n := range h.size() {
		replaced := h.Options.Conflation && (n+1)%h.PerPartition > 0
		if h.finished && !replaced && !h.settled(n, never) {
			report("message %d was neither handled nor dead-lettered", n)
		}
	}
}

func ratePeriods(h *history) []period[rate] {
	return periods(h, func(c controls) rate { return c.Rate })
}

// eachLimit calls check for each period of a limit of the group, and for each partition in each period of its own limit,
// with the calls to which the limit applies.
func eachLimit[T comparable](h *history, group, partition func(controls) T, check func(period[T], []*call)) {
	for _, p := range periods(h, group) {
		check(p, p.calls(h))
	}
	for _, p := range periods(h, partition) {
		calls := p.calls(h)
		for i := range h.Partitions {
			check(p, filter(calls, func(c *call) bool { return h.partitionOf(c.messages[0]) == i }))
		}
	}
}

func eachRate(h *history, check func(period[rate], []*call)) {
	eachLimit(h, func(c controls) rate { return c.Rate }, func(c controls) rate { return c.PartitionRate }, check)
}

// checkTokens: every message that starts has taken a token.
func checkTokens(h *history, report reporter) {
	eachRate(h, func(p period[rate], calls []*call) {
		started := 0
		for _, c := range calls {
			started += len(c.messages)
			tokens := float64(p.value.Messages) + p.value.refill(c.start-p.requested+time.Millisecond)
			if p.initial(h) && float64(started) > tokens {
				report("%v makes %d started messages, but the limit %v has given %.1f tokens", c, started, p.value, tokens)
			}
		}
	})
}

// checkBursts: in any interval, the messages started exceed the bucket and its refill by at most one call per slot
// and the refill of one second.
func checkBursts(h *history, report reporter) {
	eachRate(h, func(p period[rate], calls []*call) {
		for i, first := range calls {
			from := h.before(first.start, time.Second)
			started, largest := 0, 0
			for _, last := range calls[i:] {
				started, largest = started+len(last.messages), max(largest, len(last.messages))
				if allowed := p.value.Messages + h.slots()*largest + int(p.value.refill(last.start-from)); started > allowed {
					report("%d messages started within %v from %v, but the limit %v allows %d",
						started, (last.start - first.start).Round(time.Millisecond), first, p.value, allowed)
					break
				}
			}
		}
	})
}

// checkPauses: no call starts later than a second after a pause.
func checkPauses(h *history, report reporter) {
	for _, p := range periods(h, func(c controls) bool { return c.GroupPaused || c.QueuePaused }) {
		late, allowed := p.calls(h), 0
		if h.lag(p.done, p.until) > 0 {
			allowed = h.slots() // a thread can be suspended just before its call logs the start
		}
		if len(late) > allowed {
			report("%d calls started more than a second after the pause at %v, first %v",
				len(late), p.done.Round(time.Millisecond), late[0])
		}
	}
}

// checkMaxConcurrency: of the calls that start while a limit is in effect, at most that many run at once.
func checkMaxConcurrency(h *history, report reporter) {
	eachLimit(h, func(c controls) int { return c.MaxConcurrency }, func(c controls) int { return c.PartitionConcurrency }, func(p period[int], calls []*call) {
		for _, c := range calls {
			running := filter(calls, func(o *call) bool {
				return o.runningAt(c.start) && c.start < h.held(o) && !h.mayHaveTimedOut(o, c.start)
			})
			if len(running) > p.value {
				report("%v makes %d running calls, but the limit has been %d since %v",
					c, len(running), p.value, p.done.Round(time.Millisecond))
			}
		}
	})
}

// held returns the time until which a running call has certainly had its lease.
func (h *history) held(c *call) moment {
	return min(c.first("ack", "commit").at, h.sought(c.messages[0]), h.expired(c))
}

// checkDeadLetters: a dead letter has asked for it, used up its retries, or ran alone when a process died.
func checkDeadLetters(h *history, report reporter) {
	for n, text := range h.deadLetters {
		calls := h.callsOf(n)
		asked := slices.ContainsFunc(calls, func(c *call) bool { return c.did("dead") && c.single() })
		if h.Options.Conflation { // a message inherits the failures of those that it replaces
			calls = filter(h.calls, func(c *call) bool { return h.holdsUp(c, n, false) && c.messages[0] <= n })
		}
		failures := len(filter(calls, h.mayHaveFailed))
		crashed := h.MaxDeliveries > 0 && slices.ContainsFunc(h.processes, func(p *process) bool { return h.diedAlone(p, n) })
		silent := h.MaxDeliveries > 0 && slices.ContainsFunc(h.expiries, func(e expiry) bool {
			return e.has(n) && !(h.died(e.process) && e.exited < e.at) && h.keptSilent(e)
		})
		if !asked && failures <= h.RetryLimit && !crashed && !silent {
			report("message %d is a dead letter (%q) after %d calls and %d failures, and has not crashed a process alone",
				n, text, len(calls), failures)
		}
	}
}

func (h *history) mayHaveFailed(c *call) bool {
	return h.mayHaveTimedOut(c, never) || c.did("exit", "later") || c.single() && c.err != "" && !c.postponed()
}

// diedAlone reports whether a process died because of a message, while it ran no other call that was not abandoned.
// A kill cannot be told from a crash, and can also come just before or after a call.
func (h *history) diedAlone(p *process, n int) bool {
	blamed := p.killed != never
	for _, c := range p.calls {
		switch own := c.single() && c.messages[0] == n; {
		case c.finished:
		case own && h.Options.TimeoutMs > 0 && h.elapsed(c.start, c.end) > callTimeout+leaseTime:
			return false // that is a failure
		case own:
			blamed = blamed || c.did("crash")
		case !h.mayHaveTimedOut(c, never):
			return false
		}
	}
	return blamed
}

// checkCrashCount: a message crashes at most max(maxDeliveries, 3) processes while it has its lease and they are not stopping,
// and one more if a run was shared.
func checkCrashCount(h *history, report reporter) {
	crashes := map[int]int{}
	for _, c := range filter(h.calls, func(c *call) bool {
		return c.first("crash").at < h.expired(c) && !h.mayHaveTimedOut(c, never) && !h.mayHaveStopped(c)
	}) {
		n := c.first("crash").message
		if crashes[n]++; crashes[n] > max(h.MaxDeliveries, 3)+1 {
			report("%v is crash %d of message %d, with maxDeliveries %d", c, crashes[n], n, h.MaxDeliveries)
		}
	}
}

// mayHaveStopped reports whether the worker of a call may have been stopping, also by itself, before the call ended.
func (h *history) mayHaveStopped(c *call) bool {
	overdue := filter(h.callsIn(c.process, c.consumer), func(o *call) bool { return h.mayHaveTimedOut(o, c.end) })
	return h.stopping(c.process) < c.end || len(overdue) >= h.maxAbandoned()
}

func (h *history) maxAbandoned() int {
	if h.Options.MaxAbandoned > 0 {
		return h.Options.MaxAbandoned
	}
	return h.Options.Concurrency + 10
}

// checkSlots: a running call has a slot unless it is abandoned.
func checkSlots(h *history, report reporter) {
	for _, c := range h.calls {
		running := filter(h.callsIn(c.process, c.consumer), func(o *call) bool {
			return o.runningAt(c.start) && !h.mayHaveTimedOut(o, c.start)
		})
		if len(running) > h.Options.Concurrency {
			report("%v makes %d running calls in a consume call with concurrency %d", c, len(running), h.Options.Concurrency)
		}
	}
}

// checkMaxAbandoned: consume ends when it has too many abandoned calls. It may first wait for one more to time out.
func checkMaxAbandoned(h *history, report reporter) {
	for _, c := range h.calls {
		abandoned := filter(h.callsIn(c.process, c.consumer), func(o *call) bool {
			until := min(o.end, o.returned(o.consumer), h.latest)
			return o.start <= c.start && h.elapsed(c.start, until) > 2*(callTimeout+gracePeriod)+time.Second
		})
		if h.Options.TimeoutMs > 0 && len(abandoned) >= h.maxAbandoned() {
			report("consume went on although %v made %d abandoned calls", c, len(abandoned))
		}
	}
}

var abandonedError = regexp.MustCompile(`(?is)^(\*regent\.AbandonedError|HandlersAbandoned): .*end the process`)

// checkErrors: consume ends with SystemExit after sys.exit, and with an error that names the calls that still run.
func checkErrors(h *history, report reporter) {
	for _, p := range h.processes {
		for consumer, r := range p.returns {
			calls := h.callsIn(p, consumer)
			exits := filter(calls, func(c *call) bool { return h.python && c.did("exit") })
			if strings.HasPrefix(r.err, "SystemExit") && len(exits) > 0 {
				continue
			}
			if r.err != "" && (h.Options.TimeoutMs == 0 || !abandonedError.MatchString(r.err)) {
				report("consume in process %d ended with %q", p.id, r.err)
			} else if r.err == "" && len(exits) > 0 && h.Options.TimeoutMs == 0 {
				report("consume in process %d ended without an error after sys.exit", p.id)
			}
			for _, c := range filter(calls, func(c *call) bool { return c.end > r.at && !h.names(r.err, c) }) {
				report("consume ended with %q while %v was running", r.err, c)
			}
		}
	}
}

// checkReturns: consume blames no call that has kept its timeout, and needs a stop unless too many have not.
func checkReturns(h *history, report reporter) {
	for _, p := range h.processes {
		for consumer, r := range p.returns {
			calls := h.callsIn(p, consumer)
			overdue := len(filter(calls, func(c *call) bool { return h.mayHaveTimedOut(c, r.at) }))
			stopped := p.stopped < r.at || p.returned(1-consumer) < r.at ||
				h.python && slices.ContainsFunc(calls, func(c *call) bool { return c.did("exit") })
			abandoned := abandonedError.MatchString(r.err)
			if abandoned && overdue == 0 || !stopped && (!abandoned || overdue < h.maxAbandoned()) {
				report("consume in process %d ended with %q after %d calls that may have timed out", p.id, r.err, overdue)
			}
		}
	}
}

// names reports whether an error has the partition of a call and the id of one of its messages.
func (h *history) names(err string, c *call) bool {
	words := regexp.MustCompile(`[\w-]+`).FindAllString(err, -1)
	return slices.ContainsFunc(c.messages, func(n int) bool {
		partition, id := h.plan.names(n)
		isPartition := func(word string) bool { return word == partition || strings.HasPrefix(word, partition+"-") }
		return slices.ContainsFunc(words, isPartition) && slices.Contains(words, id)
	})
}

// checkContext: every call starts from the context of consume.
func checkContext(h *history, report reporter) {
	for _, c := range h.calls {
		if c.context != "consume" {
			report("%v saw the context of %q", c, c.context)
		}
	}
}

// handled reports whether a call had completed a message before t.
func (h *history) handled(n int, t moment) bool {
	return slices.ContainsFunc(h.callsOf(n), func(c *call) bool {
		return c.succeeded() && c.end < t && !h.timedOut(c) || slices.ContainsFunc(c.steps, func(s step) bool {
			return c.acks(s, n) && s.at < t && h.effects[s.message] > 0
		})
	})
}

func (h *history) settled(n int, t moment) bool {
	_, dead := h.deadLetters[n]
	return dead || h.handled(n, t) || h.dropped(n) < t
}

// checkSequence: a call receives consecutive messages of one partition. Under an ordered lease, all messages before
// them are settled, unless the group conflates.
func checkSequence(h *history, report reporter) {
	for _, c := range h.calls {
		first := c.messages[0]
		for i, n := range c.messages {
			if n != first+i || h.partitionOf(n) != h.partitionOf(first) || i >= cmp.Or(h.Options.Batch, 100) {
				report("%v is not a batch of one partition", c)
			}
		}
		for n := first - first%h.PerPartition; n < first && !c.unordered && !h.Options.Conflation; n++ {
			if !h.settled(n, c.start) {
				report("%v started before message %d was handled", c, n)
			}
		}
	}
}

// checkKinds: a lease is of a kind that the queue has had. The other checks rely on that.
func checkKinds(h *history, report reporter) {
	for _, c := range h.calls {
		if !slices.ContainsFunc(h.changes, func(o change) bool {
			return (o.Unordered && !h.Options.Conflation) == c.unordered && o.requested < c.start
		}) {
			report("%v has a lease with unordered %t, but the queue has never had that setting", c, c.unordered)
		}
	}
}

// checkOverlap: an ordered partition, and an unordered message, has one call at a time. The exceptions are a call that
// has committed its own ack, an abandoned one that the worker releases or whose consume call ends, and one whose lease
// has expired. Even then, the same consume call waits for it.
func checkOverlap(h *history, report reporter) {
	for i, c := range h.calls {
		for _, o := range h.calls[:i] {
			if !h.holdsUp(o, c.messages[0], c.unordered) || o.first("ack", "commit").at < c.start {
				continue
			}
			overdue, returned := h.mayHaveTimedOut(o, c.start), o.returned(o.consumer)
			sameLane := o.process == c.process && o.consumer == c.consumer && o.unordered == c.unordered &&
				(!c.unordered || o.messages[0] == c.messages[0])
			switch {
			case overdue && h.Options.ReleaseAbandoned:
			case min(h.expired(o), h.expired(c)) < c.start && !sameLane:
			case o.runningAt(c.start) && !(overdue && h.elapsed(c.start, returned) < leaseTime*2/3):
				report("%v started while %v was running", c, o)
			case o.end > returned && o.messages[0] == c.messages[0] && c.start+h.lag(c.start-leaseTime, returned) < returned+leaseTime/3:
				report("%v did not wait for the lease time after %v was abandoned", c, o)
			}
		}
	}
}

// checkConflation: a call has one message, and none that was newer when the partition's previous call ended. So however
// many are pushed during a call, only one more is made for them. The driver checks that the last one gets its call.
func checkConflation(h *history, report reporter) {
	for _, c := range filter(h.calls, func(*call) bool { return h.Options.Conflation }) {
		n, previous := c.messages[0], h.previous(c)
		if !c.single() {
			report("%v has several messages", c)
		}
		if previous == nil || h.mayHaveTimedOut(previous, never) || h.lost(previous) || h.lost(c) {
			continue
		}
		pushed, ok := h.pushed[n+1]
		if ok && h.cancellations[n+1] == nil && h.partitionOf(n+1) == h.partitionOf(n) && pushed < min(previous.end, previous.first("ack", "commit").at) {
			report("%v came after %v, although message %d was pushed before that ended", c, previous, n+1)
		}
	}
}

// checkEffects: the changes that commit with an ack are made once.
func checkEffects(h *history, report reporter) {
	for n := range h.size() {
		acked := slices.ContainsFunc(h.callsOf(n), func(c *call) bool {
			return c.did("acked") && c.first("acked").message == n
		})
		_, dead := h.deadLetters[n]
		if effects := h.effects[n]; effects > 1 || acked && effects == 0 || dead && effects > 0 {
			report("message %d has %d effects (own ack: %t, dead letter: %t)", n, effects, acked, dead)
		}
	}
}

// hasAcked reports whether the call had committed an own ack of one of its messages before t.
func (c *call) hasAcked(n int, t moment) bool {
	for i, s := range c.steps {
		if s.name == "acked" && s.at < t && c.acks(c.steps[i-1], n) {
			return true
		}
	}
	return false
}

// checkRepetitions: no message is called again after its own ack, or after a success unless its lease has expired.
func checkRepetitions(h *history, report reporter) {
	for _, c := range h.calls {
		for _, o := range filter(h.callsOf(c.messages[0]), func(o *call) bool { return o.start < c.start }) {
			if o.hasAcked(c.messages[0], c.start) && !h.startedInStall(c) {
				report("%v came after %v had committed its own ack", c, o)
			} else if o.succeeded() && !h.mayHaveTimedOut(o, never) && !h.lost(o) && !h.startedInStall(c) {
				report("%v came after %v had succeeded", c, o)
			}
		}
	}
}

// checkAttempts: a failure counts an attempt, up to retryLimit, and a release, a postponement or a failed batch does not.
func checkAttempts(h *history, report reporter) {
	if h.Options.Conflation {
		return // attempts then belong to the partition, and the log does not always show when they begin again
	}
	for _, c := range h.calls {
		earlier := filter(h.callsOf(c.messages[0]), func(o *call) bool { return o.start < c.start })
		failures := len(filter(earlier, h.failed))
		canceled := func(o *call) bool { return o.err != "" && !o.postponed() && o.end > h.stopping(o.process) }
		expiries := len(filter(h.expiries, func(e expiry) bool { return e.has(c.messages[0]) && e.at < c.start }))
		most := 1 + expiries + len(filter(earlier, func(o *call) bool { return h.mayHaveFailed(o) || canceled(o) }))
		limit := h.RetryLimit
		if cancel := h.cancellations[c.messages[0]]; cancel != nil && cancel.Via == "rollback" {
			limit++ // a last attempt that fails while the cancellation is open is repeated
		}
		if failures > limit {
			report("%v came after %d failures, with retryLimit %d", c, failures, h.RetryLimit)
		} else if c.attempt <= failures || c.attempt > most {
			report("%v should have an attempt from %d to %d", c, failures+1, most)
		}
	}
}

// failed reports whether a call has certainly counted a failure of its message.
func (h *history) failed(c *call) bool {
	switch {
	case !c.single() || h.lost(c) || c.did("ack", "commit") || h.dropped(c.messages[0]) != never:
		return false
	case c.end > c.returned(c.consumer), h.python && c.did("exit") && c.end < c.stopped:
		return true
	}
	return (c.did("fail", "exit", "later") || h.timedOut(c)) && c.end < h.stopping(c.process) // a canceled call counts none
}
