package ready

import (
	"container/heap"
	"slices"
	"time"

	"github.com/google/uuid"

	"regent.local/regent/db"
)

// A partition that is ready but cannot be claimed, usually because an open transaction has locked
// its cursor, is tried again after firstRetry. The delay doubles up to recheckInterval.
const firstRetry = 4 * time.Millisecond

type state uint8

const (
	queued state = iota // in list.queue
	taken               // a claim is trying it
	leased              // in list.leased, until an ack or a check shows that the lease has ended
)

// entry is a partition in which the group may have pending messages.
type entry struct {
	id    uuid.UUID
	state state
	// at is when the partition became or will become ready, or when it was leased.
	at    time.Time
	index int // position in list.queue
	// version changes with every event, so that an older answer of the database is not applied.
	version uint32
	misses  uint8 // consecutive claims that failed although the partition was ready

	head      int64  // the highest offset known to exist
	lease     string // the last lease that this server granted
	delivered int64  // the last offset of that lease
}

// raiseHead records that an offset exists.
func (e *entry) raiseHead(offset int64) {
	if offset > e.head {
		e.head = offset
		e.version++
	}
}

// candidate is an entry as it was when a database call about it began.
type candidate struct {
	*entry
	version uint32
	since   time.Time
}

// list holds the pending partitions of one group, each once. It serves them in the order in which
// they became ready. A partition stays until the database or an ack shows that it has no pending
// messages, because the feed reports each write only once. A list is not safe for concurrent use.
type list struct {
	entries map[uuid.UUID]*entry
	queue   entryHeap
	leased  map[*entry]struct{}
	// unfinished has the leased partitions with further messages, oldest lease first. The ack may go
	// to another server, so each is tried once when its turn would have come.
	unfinished []leasePeriod
	// drained has the last delivered offset of the partitions that were removed since the last read of the
	// feed, and since the one before. A server's own push is often consumed before the feed reports it.
	drained [2]map[uuid.UUID]int64
}

// leasePeriod identifies the time that an entry spends in the state leased.
type leasePeriod struct {
	*entry
	since time.Time
}

func (p leasePeriod) ended() bool { return p.state != leased || !p.at.Equal(p.since) }

func newList() *list {
	return &list{entries: map[uuid.UUID]*entry{}, leased: map[*entry]struct{}{}}
}

// move sets the state and time of an entry.
func (l *list) move(e *entry, to state, at time.Time) {
	switch e.state {
	case queued:
		heap.Remove(&l.queue, e.index)
	case leased:
		delete(l.leased, e)
	}
	e.state, e.at = to, at
	e.version++
	switch to {
	case queued:
		heap.Push(&l.queue, e)
	case leased:
		l.leased[e] = struct{}{}
	}
}

func (l *list) add(id uuid.UUID, to state, at time.Time) *entry {
	e := &entry{id: id, state: taken, head: -1, delivered: -1}
	l.entries[id] = e
	l.move(e, to, at)
	return e
}

func (l *list) remove(e *entry) {
	l.move(e, taken, e.at)
	delete(l.entries, e.id)
	if l.drained[0] == nil {
		l.drained[0] = map[uuid.UUID]int64{}
	}
	l.drained[0][e.id] = e.delivered
}

// feedRead forgets the drained partitions whose writes the feed has reported by now.
func (l *list) feedRead() { l.drained = [2]map[uuid.UUID]int64{nil, l.drained[0]} }

// isDrained reports whether the group is known to have consumed a partition up to an offset.
func (l *list) isDrained(id uuid.UUID, offset int64) bool {
	for _, offsets := range l.drained {
		if last, ok := offsets[id]; ok && offset <= last {
			return true
		}
	}
	return false
}

// written records a segment that ends at the given offset, and reports whether the partition is new.
func (l *list) written(id uuid.UUID, end int64, now time.Time) (added bool) {
	e := l.entries[id]
	if e == nil && l.isDrained(id, end) {
		return false
	}
	if added = e == nil; added {
		e = l.add(id, queued, now)
	}
	if end > e.head && e.state == leased && e.head <= e.delivered {
		l.unfinished = append(l.unfinished, leasePeriod{e, e.at})
	}
	e.raiseHead(end)
	return added
}

// released records the end of a lease. completed means that all its messages were completed.
func (l *list) released(id uuid.UUID, lease string, completed bool, now time.Time) {
	e := l.entries[id]
	switch {
	case e == nil:
		l.add(id, queued, now)
	case e.state == taken:
		e.version++ // the running claim may have seen the lease, so its answer must not be applied
	case completed && e.lease == lease && e.head <= e.delivered:
		l.remove(e)
	default:
		l.move(e, queued, now)
	}
}

// ready returns the number of partitions that are ready, counting no further than limit.
func (l *list) ready(now time.Time, limit int) int { return l.queue.countUntil(0, now, limit) }

// take removes up to n ready partitions from the queue, and with them the unfinished ones that were
// leased earlier. The caller must pass each to delivered, untried or observed.
func (l *list) take(n int, now time.Time) (found []candidate) {
	for ; n > 0 && len(l.queue) > 0 && !l.queue[0].at.After(now); n-- {
		next := l.queue[0]
		for len(l.unfinished) > 0 && l.unfinished[0].since.Before(next.at) {
			if p := l.unfinished[0]; !p.ended() {
				found = append(found, l.takeEntry(p.entry))
			}
			l.unfinished = l.unfinished[1:]
		}
		found = append(found, l.takeEntry(next))
	}
	return found
}

func (l *list) takeEntry(e *entry) candidate {
	l.move(e, taken, e.at)
	return candidate{e, e.version, e.at}
}

func (c candidate) current() bool { return c.version == c.entry.version }

// untried returns a taken partition to its place.
func (l *list) untried(c candidate) { l.move(c.entry, queued, c.since) }

// delivered records a claim of a taken partition. last is its last slice.
func (l *list) delivered(c candidate, last *db.SliceRow, now time.Time) {
	e := c.entry
	e.head, e.lease, e.delivered, e.misses = max(e.head, last.HeadOffset), last.LeaseID, last.LastOffset, 0
	switch more := e.head > e.delivered; {
	case e.lease != "":
		l.move(e, leased, now)
		if more {
			l.unfinished = append(l.unfinished, leasePeriod{e, now})
		}
	case more:
		l.move(e, queued, now)
	default:
		l.remove(e)
	}
}

// blocked returns up to n leased partitions, and with all set also those that are not ready yet.
// The caller may pass them to observed.
func (l *list) blocked(n int, all bool, now time.Time) (found []candidate) {
	l.unfinished = slices.DeleteFunc(l.unfinished, leasePeriod.ended)
	for e := range l.leased {
		if len(found) == n {
			return found
		}
		found = append(found, candidate{e, e.version, e.at})
	}
	for i := 0; all && i < len(l.queue) && len(found) < n; i++ {
		if e := l.queue[i]; e.at.After(now) {
			found = append(found, candidate{e, e.version, e.at})
		}
	}
	return found
}

// observed applies what the database says about a partition that was taken or is blocked. row is
// nil if the partition has no pending messages.
func (l *list) observed(c candidate, row *db.PendingPartitionRow, now time.Time, wasTaken bool) {
	e := c.entry
	switch {
	case !c.current(): // the answer is out of date
		if wasTaken {
			l.move(e, queued, c.since)
		}
	case row == nil:
		l.remove(e)
	case row.Leased:
		e.raiseHead(row.HeadOffset)
		if e.state != leased {
			l.move(e, leased, now)
		}
	case wasTaken && !readyAt(row, now).After(c.since): // it was ready, but the claim did not get it
		l.move(e, queued, now.Add(min(firstRetry<<e.misses, recheckInterval)))
		e.misses = min(e.misses+1, 8)
	default:
		e.raiseHead(row.HeadOffset)
		l.move(e, queued, readyAt(row, now))
	}
}

// merge adds the result of a complete listing.
func (l *list) merge(rows []db.PendingPartitionRow, now time.Time) {
	for i := range rows {
		row := &rows[i]
		e := l.entries[row.PartitionID]
		switch {
		case e == nil && row.Leased:
			e = l.add(row.PartitionID, leased, now)
		case e == nil:
			e = l.add(row.PartitionID, queued, readyAt(row, now))
		case e.state == queued && !row.Leased && readyAt(row, now).Before(e.at):
			l.move(e, queued, readyAt(row, now))
		}
		e.raiseHead(row.HeadOffset)
	}
}

// readyAt converts the database's relative time, so that the two clocks need not agree.
func readyAt(row *db.PendingPartitionRow, now time.Time) time.Time {
	const year = 365 * 24 * 3600
	return now.Add(time.Duration(min(max(row.ReadyInSeconds, -year), year) * float64(time.Second)))
}
