package integration

import (
	"encoding/json"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"slices"
	"time"
)

// An event is a line of the log that the workers and the driver share.
//
//	tick     a process is running; the driver is process 0
//	start    a call of a handler begins; Text names who has set its context, and Unordered is the kind of its Lease
//	step     the call is about to perform the step in Text
//	end      the call ends, with the error in Text if any
//	return   a consume call ends, with the error in Text if any
//	spawn, stop, kill  the driver is about to do this to a process
//	exit     the process has ended
//	change, changed    the driver is about to set Controls, and has done so
//	pushed   the driver has pushed Messages
//	cancel, answer, commit, rollback  the stages of the cancellation of a message; answer has its state in Text
//	retry, seek  the driver is about to do this to a message, or to its partition
//	slow     a server has taken Ms to answer a request
//	outage   the servers have received no request for Ms
//	count    a request that took Ms has returned the group's Depth
type event struct {
	Kind      string    `json:"kind"`
	At        int64     `json:"at"` // Unix time in milliseconds
	Process   int       `json:"process,omitempty"`
	Consumer  int       `json:"consumer,omitempty"`
	Call      int       `json:"call,omitempty"`
	Messages  []int     `json:"messages,omitempty"`
	Attempt   int       `json:"attempt,omitempty"`
	Text      string    `json:"text,omitempty"`
	Lease     string    `json:"lease,omitempty"`
	Controls  *controls `json:"controls,omitempty"`
	Ms        int       `json:"ms,omitempty"`
	Unordered bool      `json:"unordered,omitempty"`
	Depth     depth     `json:"depth,omitzero"`
}

// depth has the numbers of messages that the server reports for the group.
type depth struct{ Pending, Processing int }

// A count is a depth that was read between from and to.
type count struct {
	depth
	from, to moment
}

// eventLog appends each event with one write, so the file has the events of all processes in the order of their occurrence.
type eventLog struct {
	*os.File
	process int
}

func openEventLog(dir string, process int) eventLog {
	return eventLog{must(os.OpenFile(filepath.Join(dir, "log"), os.O_CREATE|os.O_WRONLY|os.O_APPEND, 0o600)), process}
}

func (l eventLog) add(e event) {
	e.At, e.Process = time.Now().UnixMilli(), max(e.Process, l.process)
	must(l.Write(append(must(json.Marshal(e)), '\n')))
}

// A moment is the time since the run began. Each event has a later one than the event before it.
type moment = time.Duration

const never moment = math.MaxInt64 / 2

// history is what has happened in a run.
type history struct {
	plan
	python    bool
	began     time.Time
	latest    moment
	lastReady moment     // when a process last became ready
	processes []*process // the first is the driver
	calls     []*call
	changes   []change
	counts    []count
	// pushed has the time by which each message was stored, if it is.
	pushed map[int]moment
	// slow has the times at which a process or a request was late, including the outages.
	slow     timeline
	stalls   []stall
	expiries []expiry
	// finished means that the group has finished all messages. unreached describes what the driver has waited for in vain.
	finished  bool
	unreached []string
	// deadLetters has the error of each dead letter, and effects the number of committed own acks, by message.
	deadLetters    map[int]string
	effects        map[int]int
	cancellations  map[int]*cancellation
	retries, seeks []step
	retried        map[int]moment // the latest of retries, by message
	statuses       []jobStatus    // by message, if the run has finished
}

type process struct {
	id                                       int
	spawned, ticked, stopped, killed, exited moment
	ready                                    moment // its first tick
	calls                                    map[int]*call
	returns                                  map[int]result // by consumer
}

type result struct {
	at  moment
	err string
}

// returned returns when a consume call ended, or else its process.
func (p *process) returned(consumer int) moment {
	if r, ok := p.returns[consumer]; ok {
		return r.at
	}
	return p.exited
}

// died reports whether the process ended while a consume call was running.
func (h *history) died(p *process) bool { return p.exited != never && len(p.returns) < h.Consumers }

type call struct {
	*process
	consumer, attempt int
	messages          []int
	context, lease    string
	unordered         bool
	// If the process has ended first, end is the time of that, and finished is false.
	start, end moment
	finished   bool
	err        string
	steps      []step
}

type step struct {
	name    string
	message int
	at      moment
}

func (c *call) String() string {
	return fmt.Sprintf("the call of %v (attempt %d, process %d, at %v)",
		c.messages, c.attempt, c.id, c.start.Round(time.Millisecond))
}

func (c *call) runningAt(t moment) bool  { return c.start <= t && t < c.end }
func (c *call) succeeded() bool          { return c.finished && c.err == "" }
func (c *call) single() bool             { return len(c.messages) == 1 }
func (c *call) did(names ...string) bool { return c.first(names...).at != never }

// holdsUp reports whether a message may have to wait for the call to end, while the queue is of one kind.
func (h *history) holdsUp(c *call, n int, unordered bool) bool {
	if c.unordered && unordered {
		return slices.Contains(c.messages, n)
	}
	return h.partitionOf(n) == h.partitionOf(c.messages[0])
}

// acks reports whether a step of the call is an own ack of one of its messages. An ack includes the earlier messages,
// unless it is for an unordered lease and is sent over HTTP.
func (c *call) acks(s step, n int) bool {
	return s.name == "ack" && s.message >= n || s.name == "commit" && (s.message == n || s.message > n && !c.unordered)
}

// first returns the first step with one of the names.
func (c *call) first(names ...string) step {
	for _, s := range c.steps {
		if slices.Contains(names, s.name) {
			return s
		}
	}
	return step{at: never}
}

// A change of the controls took effect between requested and done.
type change struct {
	controls
	requested, done moment
}

func (h *history) add(e event) {
	h.latest = max(time.UnixMilli(e.At).Sub(h.began), h.latest+1)
	now := h.latest
	if e.Kind == "spawn" {
		h.processes = append(h.processes, &process{
			id: e.Process, spawned: now, ticked: now, ready: never, stopped: never, killed: never, exited: never,
			calls: map[int]*call{}, returns: map[int]result{},
		})
	}
	p := h.processes[e.Process]
	switch c := p.calls[e.Call]; e.Kind {
	case "tick":
		h.tick(p)
	case "start":
		c = &call{
			process: p, consumer: e.Consumer, attempt: e.Attempt, messages: e.Messages, context: e.Text,
			lease: e.Lease, unordered: e.Unordered, start: now, end: never,
		}
		p.calls[e.Call], h.calls = c, append(h.calls, c)
	case "step":
		c.steps = append(c.steps, step{e.Text, e.Messages[0], now})
	case "end":
		c.end, c.finished, c.err = now, true, e.Text
	case "return":
		p.returns[e.Consumer] = result{now, e.Text}
	case "stop":
		p.stopped = min(p.stopped, now)
	case "kill":
		p.killed = now
	case "exit":
		h.tick(p)
		p.exited = now
		for _, c := range p.calls {
			c.end = min(c.end, now)
		}
	case "change":
		h.changes = append(h.changes, change{*e.Controls, now, never})
	case "changed":
		h.changes[len(h.changes)-1].done = now
	case "pushed":
		for _, n := range e.Messages {
			h.pushed[n] = now
		}
	case "count":
		h.counts = append(h.counts, count{e.Depth, now - millis(e.Ms+1), now})
	case "slow", "outage":
		h.slow.add(now-millis(e.Ms), now)
	case "cancel", "answer", "commit", "rollback", "retry", "seek":
		h.addJobEvent(e, e.Messages[0])
	}
}

// endless reports whether there have been far more processes or calls than any plan needs, or a worker cannot consume.
func (h *history) endless() bool {
	if first := h.processes[min(1, len(h.processes)-1)]; len(first.calls) == 0 && first.returns[0].err != "" {
		return true
	}
	return len(h.processes) > 10+5*len(h.Scripts) || len(h.calls) > 10*h.size()
}

// stopping returns the earliest time at which a worker may have begun to stop.
func (h *history) stopping(p *process) moment {
	since := p.stopped
	for _, r := range p.returns {
		if r.err != "" {
			since = min(since, h.before(r.at, leaseTime))
		}
	}
	for _, c := range p.calls {
		if h.python {
			since = min(since, c.first("exit").at)
		}
	}
	return since
}

// The worker starts a call's timer before the call logs its start, and stops it after the call has logged its end. The
// log therefore leaves a margin in which a call may or may not have timed out.

func (h *history) mayHaveTimedOut(c *call, t moment) bool {
	if h.Options.TimeoutMs == 0 {
		return false
	}
	end := min(t, c.end)
	return end-c.start+h.lag(c.start-callTimeout, c.start)+h.lag(end, min(t, end+callTimeout)) > callTimeout*2/3
}

func (h *history) timedOut(c *call) bool {
	return h.Options.TimeoutMs > 0 && h.elapsed(c.start, min(c.end, h.latest)) > callTimeout*3/2
}

// callsOf returns the calls that received a message.
func (h *history) callsOf(n int) []*call {
	return filter(h.calls, func(c *call) bool { return slices.Contains(c.messages, n) })
}

// previous returns the call of the same partition that started last before c, or nil.
func (h *history) previous(c *call) (previous *call) {
	for _, o := range h.calls {
		if o.start < c.start && h.holdsUp(o, c.messages[0], false) {
			previous = o
		}
	}
	return previous
}

// callsIn returns the calls that one consume call has made.
func (h *history) callsIn(p *process, consumer int) []*call {
	return filter(h.calls, func(c *call) bool { return c.process == p && c.consumer == consumer })
}

// started returns the number of messages in the calls that have started since t.
func (h *history) started(since moment) (n int) {
	for _, c := range h.calls {
		if c.start >= since {
			n += len(c.messages)
		}
	}
	return n
}

// A period is a time in which one control had the same value.
type period[T comparable] struct {
	value T
	change
	until moment
}

// periods returns the periods in which a control was set.
func periods[T comparable](h *history, control func(controls) T) (all []period[T]) {
	for _, c := range h.changes {
		if n := len(all); n == 0 || all[n-1].value != control(c.controls) {
			if n > 0 {
				all[n-1].until = c.requested
			}
			all = append(all, period[T]{control(c.controls), c, never})
		}
	}
	return filter(all, func(p period[T]) bool { return p.value != *new(T) })
}

// initial reports whether the period began before the first worker.
func (p period[T]) initial(h *history) bool { return p.done < h.processes[1].spawned }

// calls returns the calls that started when the control had to be in effect.
func (p period[T]) calls(h *history) []*call {
	return filter(h.calls, func(c *call) bool {
		return c.start < p.until && (p.initial(h) || h.elapsed(p.done, c.start) > time.Second)
	})
}

func filter[T any](values []T, keep func(T) bool) []T {
	return slices.DeleteFunc(slices.Clone(values), func(v T) bool { return !keep(v) })
}
