package models

import (
	"fmt"
	"slices"
	"time"

	"github.com/google/uuid"
)

// This file models what a group is promised about each message of a queue whose order is turned off and on. It knows
// nothing of cursors or rows. Its times count from the start of the run, in steps so long that real time does not matter.

// jobOptions are the options of the queue. Only Ordered changes during a run.
type jobOptions struct {
	Ordered       bool   `json:"ordered"`
	Namespace     string `json:"namespace"`
	RetryLimit    int    `json:"retryLimit"`
	BackoffMs     int    `json:"retryBackoffMs"`
	BackoffMaxMs  int    `json:"retryBackoffMaxMs"`
	MaxDeliveries int    `json:"maxDeliveries"`
	Delay         int    `json:"delayedProcessing"`
	Retention     bool   `json:"retentionEnabled"`
	Completed     int    `json:"completedRetentionSeconds"`
	Age           int    `json:"retentionSeconds"`
	Messages      int    `json:"retentionMessages"`
}

type jobQueue struct {
	options    jobOptions
	wasOrdered bool // at any time so far
	now        time.Duration
	partitions []*jobPartition
	slots      map[string]int // maxConcurrency by group
	granted    []*jobLease    // every lease so far
}

var jobGroups = []string{"g", "H"}

type jobPartition struct {
	id      uuid.UUID
	name    string
	start   int64 // retention has deleted the messages below it
	jobs    []*job
	readers map[string]*jobReader
}

// job is a stored message.
type job struct {
	id        string
	offset    int64
	endsPush  bool // retention deletes the messages of a push together
	pushedAt  time.Duration
	onlyGroup string // set if it was redriven to one group
}

// jobReader is a group in one partition.
type jobReader struct {
	*jobPartition
	group         string
	tasks         []*task // by offset
	consumed      int64
	reported      int64 // as skipped, since the last seek
	passedEarlier int64 // the sum of passed at each seek
}

// task is what a group has done with a job since the last seek.
type task struct {
	*job
	reader                       *jobReader
	received, finished           bool
	autoAcked                    bool
	open                         bool // it does not wait for other messages, because it was received without order
	locked                       bool // an open transaction has completed it
	lease                        *jobLease
	deadLetter                   uuid.UUID     // of its last run
	earliest, latest             time.Duration // the end of its back-off, which has a jitter
	attempts, failures, expiries int
	// inexact is set if the counters have been shared with other messages, as those of an ordered batch are.
	inexact bool
}

// jobLease is a lease in one partition.
type jobLease struct {
	id                               string
	reader                           *jobReader
	tasks                            []*task
	until                            time.Duration
	single                           bool // it was given one message, in all partitions together
	ahead, shared, timedOut, ordered bool
}

// certainty is how far the promises decide something.
type certainty int

const (
	impossible certainty = iota
	possible
	certain
)

func certainIf(condition bool) certainty {
	if condition {
		return certain
	}
	return impossible
}

func (t *task) String() string {
	return fmt.Sprintf("%s/%d of %s", t.reader.name, t.offset, t.reader.group)
}

func (t *task) isDeleted() bool { return t.offset < t.reader.start }
func (t *task) isForeign() bool { return t.onlyGroup != "" && t.onlyGroup != t.reader.group }

// isPending reports whether the group has yet to finish the message.
func (t *task) isPending() bool { return !t.finished && !t.isDeleted() && !t.isForeign() }

func (t *task) finish() {
	t.finished, t.lease = true, nil
	t.reader.consumed++
}

func (p *jobPartition) store(j *job) {
	p.jobs = append(p.jobs, j)
	for _, r := range p.readers {
		r.tasks = append(r.tasks, &task{job: j, reader: r})
	}
}

func (r *jobReader) count(matches func(*task) bool) (n int64) {
	for _, t := range r.tasks {
		if matches(t) {
			n++
		}
	}
	return n
}

// seek forgets everything about the messages from an offset on, and finishes those before it.
func (r *jobReader) seek(offset int64) {
	r.passedEarlier += r.passed()
	for _, t := range r.tasks {
		deadLetter := t.deadLetter
		*t = task{job: t.job, reader: r, finished: t.offset < offset}
		if t.finished {
			t.deadLetter = deadLetter
		}
	}
	r.reported = 0
}

func (q *jobQueue) isLeased(t *task) bool { return t.lease != nil && t.lease.until > q.now }

// holds reports whether a lease allows its consumer to acknowledge a message.
func (q *jobQueue) holds(l *jobLease, t *task) bool { return t.lease == l && q.isLeased(t) }

func (q *jobQueue) isActive(l *jobLease) bool {
	return slices.ContainsFunc(l.tasks, func(t *task) bool { return q.holds(l, t) })
}

func (q *jobQueue) activeLeases(group string) []*jobLease {
	return slices.DeleteFunc(slices.Clone(q.granted), func(l *jobLease) bool { return l.reader.group != group || !q.isActive(l) })
}

// due tells whether a message's own lease, back-off and delay are over.
func (q *jobQueue) due(t *task) certainty {
	switch {
	case q.isLeased(t) || t.locked || q.now < max(t.earliest, t.pushedAt+time.Duration(q.options.Delay)*time.Second):
		return impossible
	case q.now < t.latest:
		return possible
	}
	return certain
}

// ready tells whether a message can be the next delivery from its partition. Without order it waits for no other
// message, except that new ones start oldest first, and that a lease from before the change keeps its partition.
func (q *jobQueue) ready(t *task) certainty {
	if !t.isPending() {
		return impossible
	}
	ready := q.due(t)
	for _, other := range t.reader.tasks {
		switch {
		case other.finished || other == t:
		case q.isLeased(other) && other.lease.ordered:
			return impossible
		case t.open:
		case other.isPending() && other.offset < t.offset && (q.options.Ordered || !other.received):
			return impossible
		case q.options.Ordered && other.received && other.isDeleted() && q.due(other) != certain:
			ready = min(ready, possible) // it is not known when the queue notices the deletion
		}
	}
	return ready
}

// exhausted tells whether the expiry of a message's lease makes it a dead letter.
func (q *jobQueue) exhausted(t *task) certainty {
	switch l := t.lease; {
	case l == nil || q.isLeased(t) || !l.single || l.ahead || q.options.MaxDeliveries == 0:
		return impossible
	case t.inexact, l.ordered && t.expiries == 0 && q.now >= l.until+time.Hour: // the size of such a lease is known for an hour
		return possible
	case l.timedOut:
		return certainIf(t.failures >= q.options.RetryLimit)
	default:
		return certainIf(!l.shared && t.expiries+1 >= q.options.MaxDeliveries)
	}
}

// countExpiry counts the expired lease of a message that is delivered again.
func (q *jobQueue) countExpiry(t *task) {
	if l := t.lease; l != nil && q.options.MaxDeliveries > 0 {
		if !l.ahead || t.expiries == 0 {
			t.expiries++
		}
		if l.timedOut && l.single {
			t.failures++
		}
	}
}

// giveBack applies a status other than completed, and reports whether it leaves the message pending. deadLettered is what
// the database did, which decides only if the counters are inexact. A negative delay selects the queue's back-off.
func (q *jobQueue) giveBack(t *task, status string, delay time.Duration, deadLettered bool) (pending bool) {
	t.lease, t.earliest, t.latest = nil, 0, 0
	base, limit := time.Duration(q.options.BackoffMs)*time.Millisecond, time.Duration(q.options.BackoffMaxMs)*time.Millisecond
	switch {
	case status == "dlq", status == "failed" && t.inexact && deadLettered, status == "failed" && !t.inexact && t.failures >= q.options.RetryLimit:
		t.finish()
		return false
	case status == "failed" && t.inexact:
		t.earliest, t.latest = q.now+base, q.now+min(base<<8, limit)
	case status == "failed":
		t.earliest, t.latest = q.now+min(base<<t.failures, limit), q.now+min(base<<t.failures*5/4, limit)
		t.failures++
	case status == "unstarted" || status == "split":
		t.attempts--
	}
	if delay >= 0 {
		t.earliest, t.latest = q.now+delay, q.now+delay
	}
	q.leaveOrder(t)
	return true
}

// leaveOrder lets the messages behind a back-off go on, if the queue is unordered.
func (q *jobQueue) leaveOrder(t *task) {
	t.open = t.open || !q.options.Ordered && !t.finished && t.latest > q.now
}
