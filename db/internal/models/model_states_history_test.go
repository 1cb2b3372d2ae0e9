package models

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/google/uuid"
)

// This file records what has really happened to each job, and derives from that the status that the manual promises. It
// knows nothing of cursors or outcomes. Its times count from the start of the run, in whole hours.

type jobHistory struct {
	now             time.Duration
	events          int // numbers the cancellations and endings
	committedBefore int // while a transaction is open, the number of its cancellation
	jobs            []*enqueued
	logs            map[string][]*storedMessage
	groups          map[string]bool
	letters         []letter
	holders         map[string]*enqueued // the job that last took each unique key
	predecessors    map[string]*enqueued // the running job from which another took it
}

func newJobHistory() jobHistory {
	return jobHistory{logs: map[string][]*storedMessage{}, groups: map[string]bool{}, holders: map[string]*enqueued{},
		predecessors: map[string]*enqueued{}}
}

// enqueued is what a producer knows of a job.
type enqueued struct {
	number                   int
	partition, id, reference string
	timer                    string // scheduled, canceled or fired; empty without a delay
	key, debounceKey         string
	due, expires             time.Duration // 0 means none
	deduplicates             bool
	heldAt                   time.Duration // when its timer last had to wait for its predecessor
	replacedBy               *enqueued     // a later timer with its id, or the job of which it is a duplicate
	message                  *storedMessage
	follows                  bool // it is a timer only because its predecessor is running
	awaitsID                 bool // it is a timer only because the job from which it took its id is canceling
	isShared                 bool // another job has been its duplicate by key, so a parent does not cancel it
	followsLater             bool // it is debounced or follows, and its message is that of the later request which has replaced it
}

type storedMessage struct {
	partition, id string
	partitionID   uuid.UUID
	offset        int
	requested     int // the offset at which its job entered the partition
	job           *enqueued
	storedAt      time.Duration
	key           string
	expires       time.Duration
	onlyGroup     string
	deleted       bool
	releasedID    bool
	lettersFiled  int
	canceled      map[string]int              // the number of the event by group, where "" stands for all
	redrivenTo    map[string][]*storedMessage // by group, in order
	progress      map[string]*progress
}

// progress is what one group has done with a message since it last became pending.
type progress struct {
	*storedMessage
	group     string
	lease     *heldLease
	delivered bool // it, or a message that was to replace it
	failed    bool // the last thing that happened to it
	attempts  int  // as the last delivery has reported; 0 if that was another message's
	starts    int  // the deliveries that were not returned unstarted
	expiredAt int  // the number of the event
	lastError string
	output    string
	ending    *ending
	// hasJournal is the flag of its last delivery.
	hasJournal bool
	// postponedUntil is set by TestModelPairs.
	postponedUntil time.Duration
}

type heldLease struct {
	id, worker   string
	messages     []*progress // in order
	since, until time.Duration
	conflated    bool
}

// ending is shared by a job and those that it has replaced.
type ending struct {
	state             string // completed, dead_letter, skipped, or older than the group
	of                *progress
	event, attempts   int
	worker, lastError string
	startedAt, at     time.Duration
	leased, redriven  bool
}

type letter struct {
	id uuid.UUID
	*progress
}

func (m *storedMessage) String() string { return fmt.Sprintf("%s/%d", m.partition, m.offset) }
func (p *progress) String() string      { return fmt.Sprintf("%s of %s", p.storedMessage, p.group) }

func (m *storedMessage) in(group string) *progress {
	if m.progress[group] == nil {
		m.progress[group] = &progress{storedMessage: m, group: group}
	}
	return m.progress[group]
}

func (p *progress) isForeign() bool { return p.onlyGroup != "" && p.onlyGroup != p.group }

func (h *jobHistory) store(partition string, partitionID uuid.UUID, id string) *storedMessage {
	m := &storedMessage{partition: partition, partitionID: partitionID, id: id, offset: len(h.logs[partition]), storedAt: h.now,
		canceled: map[string]int{}, redrivenTo: map[string][]*storedMessage{}, progress: map[string]*progress{}}
	m.requested = m.offset
	h.logs[partition] = append(h.logs[partition], m)
	return m
}

func (h *jobHistory) messages() (all []*storedMessage) {
	for _, partition := range slices.Sorted(maps.Keys(h.logs)) {
		all = append(all, h.logs[partition]...)
	}
	return all
}

func (h *jobHistory) addGroup(group string, onlyNew bool) {
	h.groups[group] = true
	for _, m := range h.messages() {
		if delete(m.progress, group); onlyNew {
			h.end(m.in(group), "older than the group", false)
		}
	}
}

// end records the end of a job, and with conflated also that of the unfinished ones before it.
func (h *jobHistory) end(p *progress, state string, conflated bool) *ending {
	h.events++
	e := &ending{state: state, of: p, event: h.events, attempts: p.attempts, lastError: p.lastError, at: h.now}
	if e.leased = h.isLeased(p); e.leased {
		e.worker, e.startedAt = p.lease.worker, p.lease.since
	}
	for _, m := range h.logs[p.partition][:p.offset+1] {
		if earlier := m.in(p.group); earlier == p || conflated && earlier.ending == nil {
			earlier.ending, earlier.lease = e, nil
		}
	}
	return e
}

// endLease ends the lease of a message that was not completed, and in an ordered partition that of the others too.
func (h *jobHistory) endLease(l *heldLease, last *progress) {
	for _, m := range h.logs[last.partition] {
		if p := m.in(last.group); p == last || p.lease != nil && !p.lease.isUnordered() && (l == nil || !l.isUnordered()) {
			p.lease = nil
		}
	}
}

func (l *heldLease) isUnordered() bool { return l.id[14] == '8' }

func (h *jobHistory) isLeased(p *progress) bool {
	return p.lease != nil && p.lease.until > h.now && p.storedMessage.progress[p.group] == p
}

// canceledAt returns the number of the first cancellation or expiry that applies, or 0.
func (p *progress) canceledAt() (first int) {
	for _, at := range []int{p.canceled[""], p.canceled[p.group], p.expiredAt} {
		if first == 0 || at != 0 && at < first {
			first = at
		}
	}
	return first
}

// isCanceled reports whether a cancellation has answered before the job ended, and its own handler has not completed it.
func (h *jobHistory) isCanceled(p *progress) bool {
	at, e := p.canceledAt(), p.ending
	return at > 0 && (e == nil || e.state == "skipped" || e.state == "older than the group" ||
		at < e.event && (e.state != "completed" || e.of != p))
}

func (h *jobHistory) isUnfinished(p *progress) bool {
	return p.ending == nil && !p.deleted && !p.isForeign() && !h.isCanceled(p)
}

// isCancelable includes a skipped job, because after the answer canceled no seek may run it.
func (h *jobHistory) isCancelable(p *progress) bool {
	return (p.ending == nil || p.ending.state == "skipped") && !p.deleted && !p.isForeign() && !h.isCanceled(p)
}

func (h *jobHistory) hasUnfinished() bool {
	for group := range h.groups {
		if slices.ContainsFunc(h.messages(), func(m *storedMessage) bool { return h.isUnfinished(m.in(group)) }) {
			return true
		}
	}
	return slices.ContainsFunc(h.jobs, (*enqueued).isScheduled)
}

func (j *enqueued) latest() *enqueued {
	for j.replacedBy != nil {
		j = j.replacedBy
	}
	return j
}

// cancelJob cancels a job for a group, or for all if that is empty.
func (h *jobHistory) cancelJob(j *enqueued, group string) (undo func()) {
	if j = j.latest(); j.timer == "scheduled" {
		j.timer = "canceled"
		return func() { j.timer = "scheduled" }
	} else if j.followsLater && !j.message.deleted {
		return h.cancelReplaced(j, group)
	}
	h.events++
	var current []*storedMessage
	var readers []string
	for reader := range h.groups {
		if p := h.expect(j, reader).progress; (group == "" || group == reader) && p != nil && h.isCancelable(p) {
			current, readers = append(current, p.storedMessage), append(readers, reader)
		}
	}
	cancel := func(m *storedMessage, group string) {
		if m.canceled[group] == 0 && !m.deleted {
			m.canceled[group] = h.events
		}
	}
	for i, reader := range readers {
		cancel(current[i], group)
		for _, m := range j.message.withRedrives(reader) { // no seek may run the job again
			if !slices.Contains(current, m) {
				cancel(m, reader)
			}
		}
	}
	event := h.events
	return func() {
		for _, m := range h.messages() {
			maps.DeleteFunc(m.canceled, func(_ string, at int) bool { return at == event })
		}
	}
}

// cancelReplaced cancels a debounced job without the later request that has replaced it, unless that has ended.
func (h *jobHistory) cancelReplaced(j *enqueued, group string) (undo func()) {
	before := j.timer
	for reader := range h.groups {
		if p := h.expect(j, reader).progress; (group == "" || group == reader) && p != nil && h.isUnfinished(p) {
			j.timer = "canceled"
		}
	}
	return func() { j.timer = before }
}

// withRedrives returns a message and all that a group's dead letters of it have become.
func (m *storedMessage) withRedrives(group string) []*storedMessage {
	all := []*storedMessage{m}
	for _, next := range m.redrivenTo[group] {
		all = append(all, next.withRedrives(group)...)
	}
	return all
}

func (h *jobHistory) recordRedrive(i int, to *storedMessage, onlyGroup bool) {
	l := h.letters[i]
	h.letters, l.redrivenTo[l.group] = slices.Delete(h.letters, i, i+1), append(l.redrivenTo[l.group], to)
	if e := l.in(l.group).ending; e != nil && e.of.storedMessage == l.storedMessage {
		e.redriven = true
	}
	if to.partition == l.partition {
		to.requested = l.requested
	}
	if onlyGroup {
		to.onlyGroup = l.group
	}
}

func (h *jobHistory) hasLetter(m *storedMessage, group string) bool {
	return slices.ContainsFunc(h.letters, func(l letter) bool { return l.storedMessage == m && l.group == group })
}

// expected is the status that a job must have. There are several states where the manual leaves a choice.
type expected struct {
	states    []string
	progress  *progress // of the message that the status is about
	hasLetter bool
	failedAs  *storedMessage // the message whose dead letter or redrive would decide
}

func (h *jobHistory) expect(j *enqueued, group string) expected {
	if j = j.latest(); j.timer == "scheduled" && h.hasPassed(j.expires) {
		return expected{states: []string{"canceled"}}
	} else if j.timer == "scheduled" || j.timer == "canceled" {
		return expected{states: []string{j.timer}}
	}
	e := h.expectOf(j.message.in(group))
	for e.failedAs != nil && !e.hasLetter && e.failedAs.redrivenTo[group] != nil {
		before, redrives := e, e.failedAs.redrivenTo[group]
		last := len(redrives) - 1
		for last > 0 && h.isGone(redrives[last]) {
			last--
		}
		if e = h.expectOf(redrives[last].in(group)); e.progress.deleted && !e.hasLetter {
			e.states = append(e.states, before.states...) // the redrive may be forgotten
		}
	}
	return e
}

// isGone reports whether nothing is left of a message, its dead letters and their redrives.
func (h *jobHistory) isGone(m *storedMessage) bool {
	return m.deleted && !slices.ContainsFunc(h.letters, func(l letter) bool { return l.storedMessage == m }) &&
		!slices.ContainsFunc(slices.Concat(slices.Collect(maps.Values(m.redrivenTo))...), func(to *storedMessage) bool { return !h.isGone(to) })
}

// expectOf returns the status of one message, without following a redrive.
func (h *jobHistory) expectOf(p *progress) expected {
	is := func(states ...string) expected { return expected{states: states, progress: p} }
	failed := func(m *storedMessage, otherwise string) expected {
		if h.hasLetter(m, p.group) {
			return expected{[]string{"dead_letter"}, p, true, m}
		}
		return expected{[]string{otherwise}, p, false, m}
	}
	switch e := p.ending; {
	case p.deleted:
		return failed(p.storedMessage, "unknown")
	case p.isForeign():
		return is("unknown")
	case h.isCanceled(p) && h.isLeased(p):
		return is("canceling")
	case h.isCanceled(p):
		return is("canceled")
	case e == nil:
		return is(h.unfinishedStates(p)...)
	case e.state == "skipped":
		return is("canceled")
	case e.state == "completed":
		return is("completed")
	case e.state == "dead_letter" && !e.redriven:
		return failed(e.of.storedMessage, "dead_letter")
	default:
		return failed(e.of.storedMessage, "unknown")
	}
}

func (h *jobHistory) unfinishedStates(p *progress) []string {
	for _, m := range h.logs[p.partition] {
		switch other := m.in(p.group); {
		case !h.isLeased(other):
		case other == p, other.lease.conflated && m.offset > p.offset:
			return []string{"running"}
		case other.lease == p.lease && !p.lease.isUnordered() && other.deleted:
			return []string{"running", "pending"}
		case other.lease == p.lease && !p.lease.isUnordered():
			return []string{"pending"} // it waits for the earlier messages of its batch
		}
	}
	if p.failed {
		return []string{"retrying"}
	} else if p.delivered {
		return []string{"pending", "retrying"}
	}
	return []string{"pending"}
}
