package waiting

import (
	"time"

	"github.com/google/uuid"

	"regent.local/regent/api/internal/ident"
)

const (
	// hintedInterval replaces PollInterval while hints suffice. A push without a hint can then wait this long, once.
	// Any push may lack one, and the manual allows no longer wait.
	hintedInterval = 50 * time.Millisecond
	// Hints suffice for hintsLast after a push that had one, which is less than the request that it has renewed lasts.
	// They do not suffice for distrustHints after a push that had none.
	hintsLast     = 2 * time.Second
	distrustHints = time.Second
	// ownResponseTime is how long the response to a push of this server may arrive after the feed has reported the push.
	ownResponseTime = 100 * time.Millisecond
)

func (f *feed) hintsSuffice() bool {
	return f.startedAt.Sub(f.hintedAt) < hintsLast && f.startedAt.Sub(f.foundAt) >= distrustHints
}

// Hinted records that the database has reported a push by a notification. The id is nil if that names no partition.
//
// A hint names only the id, so it is applied at once if this server has delivered from the partition before. Any other
// makes the next read of the feed come sooner, unless such a read has just found nothing for a queue in use.
func (t *Tracker) Hinted(id uuid.UUID, endOffset int64) {
	o, known := t.owners.find(id)
	t.mu.Lock()
	defer t.mu.Unlock()
	f := &t.feed
	f.reported(hint{id, endOffset})
	switch {
	case !known || o.queue.Queue == ident.DiscoveryQueue:
		if time.Since(f.inVainAt) >= slowInterval {
			f.pokedByHint = true
			f.poke()
		}
	case f.isOwn(ownPartition{id, o.partition}, endOffset), f.isOwn(ownPartition{id, ident.DefaultPartition}, endOffset):
	default:
		if t.writtenEarly(o.queue, o.partition, id, endOffset) {
			f.hinted.add(hint{id, endOffset}, true)
		}
		if o.partition == arrivalsName { // a claim will usually have moved them before the next read
			f.hintedAt = time.Now()
			t.noteForeign(hint{id, endOffset})
		}
	}
}

// reported notes the hint of a push. A read of the feed can overtake it, and must then not count as having found a push
// without a hint: the more frequent reads that follow would overtake further hints.
func (f *feed) reported(push hint) {
	if push == f.onlyFound && push != (hint{}) {
		f.foundAt, f.onlyFound = f.foundBefore, hint{}
	}
}

type hint struct {
	partition uuid.UUID
	endOffset int64
}

// adapt sets the pace of the feed after a read that has found these pushes from elsewhere to queues in use. afterHint
// means that a hint has caused the read. Further pushes will then have hints too, so the feed need not be read more often.
func (t *Tracker) adapt(found foundPushes, afterHint bool) {
	f := &t.feed
	switch {
	case found == noPushes && afterHint:
		f.inVainAt = f.startedAt
	case found == hintedPushes || afterHint:
		f.hintedAt = f.startedAt
	case found == newPushes:
		f.foundAt = f.startedAt
	}
	if f.foreign != (hint{}) && time.Since(f.foreignAt) >= ownResponseTime {
		f.foreign = hint{}
		if f.unchanged == nil {
			t.Announcements.WantHints()
		}
	}
}

// noteForeign records a push that seems to come from elsewhere, as a reason to ask for hints. The request is delayed,
// because Written may still report the push, and hints would make this server's own pushes commit one at a time.
func (t *Tracker) noteForeign(push hint) {
	f := &t.feed
	if f.foreign == (hint{}) && t.waiters > 0 && !f.isOwn(ownPartition{push.partition, ident.DefaultPartition}, push.endOffset) {
		f.foreign, f.foreignAt = push, time.Now()
	}
}

// foundPushes tells whether a read of the feed has found pushes from elsewhere to a queue in use.
type foundPushes uint8

const (
	noPushes     foundPushes = iota
	hintedPushes             // all of them have been applied already
	newPushes
)
