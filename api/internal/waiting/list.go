package waiting

import (
	"container/heap"
	"math/rand/v2"
	"time"

	"github.com/google/uuid"

	"regent.local/regent/db"
)

const (
	// longLease is the age from which the feed reports the end of a lease; see _is_long_lease.
	longLease = 200 * time.Millisecond
	// checkStep is the step to which the checks of leases are delayed. It keeps them within 250 ms of an ack.
	checkStep = 25 * time.Millisecond
	// A partition that is ready but cannot be claimed, usually because an open transaction has locked its cursor, is
	// tried again after firstRetry. The delay doubles up to slowInterval.
	firstRetry = 4 * time.Millisecond
	// maxJitter exceeds the difference between the round trips of servers in one region; see withJitter.
	maxJitter = 25 * time.Millisecond
)

// entryState is what is known about a pending partition.
//
//	queued  It is or will be ready at its time.
//	taken   A claim is trying it.
//	leased  It has a lease, or as many as partitionConcurrency allows. It is checked at its time: when the lease has
//	        become long, and then when it expires.
//	missed  A claim has passed over it, and a check is to find out why.
//
//	(new)            → queued          it is written or listed
//	queued, leased   → taken           its turn has come; for leased, see list.unfinished
//	taken            → leased, missed  the claim has delivered from it, or passed over it
//	taken            → queued          the claim did not reach it, or its lease does not block the partition
//	queued           → leased          it is not ready yet, and the feed reports a lease that may have changed that
//	all but taken    → queued, leased  as a check says, or to queued when a lease ends through this server
//	all              → (removed)       the database or an ack shows that nothing is pending
type entryState uint8

const (
	queued entryState = iota
	taken
	leased
	missed
)

// entry is a partition in which the group may have pending messages.
type entry struct {
	id    uuid.UUID
	state entryState
	at    time.Time
	since time.Time // when it was leased, or when it was ready if it is taken or missed
	index int       // position in its heap
	// version changes with every event, so that an older answer of the database is not applied.
	version uint32
	misses  uint8 // consecutive claims that failed although the partition was ready

	head      int64  // the highest offset known to exist
	triedHead int64  // head when it was last taken
	lease     string // the last lease that this server granted
	delivered int64  // the last offset of that lease
	caughtUp  bool   // it is unordered and has only open messages up to head, so a write makes it ready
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

func (e *entry) candidate() candidate { return candidate{e, e.version, e.since} }

// list holds the pending partitions of one group, each once. It serves them in the order in which they became ready. A
// partition stays until nothing is pending in it, because the feed reports each write only once.
type list struct {
	queueID uuid.UUID // the id of the entry for the queue's arrivals
	entries map[uuid.UUID]*entry
	queue   entryHeap // the queued entries
	blocked entryHeap // the leased and missed entries
	// unfinished has the leased partitions with further messages, oldest lease first. The ack may go to another server,
	// so each is tried once when its turn would have come.
	unfinished []candidate
	horizon    time.Time // when the first of the partitions that did not fit is due
	partial    bool      // pending partitions may be missing, because of the horizon or before the first listing
	pacing     pacing
}

func newList(queueID uuid.UUID) *list {
	return &list{queueID: queueID, entries: map[uuid.UUID]*entry{}, horizon: never, partial: true}
}

func (l *list) heapOf(e *entry) *entryHeap {
	if e.state == queued {
		return &l.queue
	}
	return &l.blocked
}

// move sets the state and time of an entry.
func (l *list) move(e *entry, to entryState, at time.Time) {
	if e.state != taken {
		heap.Remove(l.heapOf(e), e.index)
	}
	if e.state == leased && to == queued { // its messages have waited for the lease, and must not also wait for a pause
		l.pacing.resume()
	}
	e.state, e.at = to, at
	e.version++
	if to != taken {
		heap.Push(l.heapOf(e), e)
	} else {
		e.triedHead = e.head
	}
}

func (l *list) add(id uuid.UUID, to entryState, at time.Time) *entry {
	e := &entry{id: id, state: taken, head: -1, delivered: -1, since: at}
	l.entries[id] = e
	l.move(e, to, at)
	return e
}

func (l *list) remove(e *entry) {
	l.move(e, taken, e.at)
	delete(l.entries, e.id)
}

// written records a segment that ends at the given offset.
func (l *list) written(id uuid.UUID, end int64, now time.Time) {
	if id == l.queueID {
		l.arrived(now)
		return
	}
	e := l.entries[id]
	if e == nil {
		e = l.add(id, queued, now)
	}
	if end > e.head && e.state == leased && e.head <= e.delivered {
		l.unfinished = append(l.unfinished, e.candidate())
	}
	// After a miss, the lock may be gone, and its retry delay must not apply to a new message.
	if end > e.head && (e.misses > 0 || e.caughtUp) {
		if e.misses, e.caughtUp = 0, false; e.state == queued {
			l.move(e, queued, earlier(e.at, now))
		}
	}
	e.raiseHead(end)
}

// released records the end of a lease through this server. completed means that all its messages were completed.
func (l *list) released(id uuid.UUID, lease string, completed bool, now time.Time) {
	switch e := l.entries[id]; {
	case completed && IsUnordered(lease) && (e == nil || e.misses == 0 && e.state != leased && e.state != missed):
		// No other message has waited for it, as one would at partitionConcurrency.
	case e == nil || IsUnordered(lease):
		l.leaseChanged(id, now)
	case e.state == taken: // if the running claim still saw the lease, the check that follows will not
	case completed && e.lease == lease && e.head <= e.delivered:
		l.remove(e)
	default:
		l.move(e, queued, now)
	}
}

// leaseChanged records that the feed has reported a lease. A partition that a whole list does not have is not pending.
func (l *list) leaseChanged(id uuid.UUID, now time.Time) {
	e := l.entries[id]
	if e == nil && l.partial {
		e = l.add(id, leased, now)
	}
	switch {
	case e == nil:
	case e.state == leased || e.state == missed:
		l.move(e, e.state, now)
	case e.state == taken:
		e.version++
	case e.at.After(now): // an open message may have become due earlier
		l.move(e, leased, now)
	}
}

// ready returns the number of partitions that are ready, counting no further than limit.
func (l *list) ready(now time.Time, limit int) int { return l.queue.countUntil(0, now, limit) }

// take takes up to n ready partitions, and with them the unfinished ones that were leased earlier. The caller must pass
// them to claimed.
func (l *list) take(n int, now time.Time) (found []candidate) {
	for ; n > 0 && !l.queue.first().After(now); n-- {
		next := l.queue[0]
		for ; len(l.unfinished) > 0 && l.unfinished[0].since.Before(next.at); l.unfinished = l.unfinished[1:] {
			if c := l.unfinished[0]; c.state == leased && c.entry.since.Equal(c.since) {
				l.move(c.entry, taken, now)
				found = append(found, c.candidate())
			}
		}
		next.since = next.at
		l.move(next, taken, now)
		found = append(found, next.candidate())
	}
	return found
}

// claimed records the outcome of a claim, whose rows are in the order of its candidates. It returns those that the claim
// passed over. Those after the last delivery may not have been tried, and none was if the whole claim was refused.
func (l *list) claimed(tried []candidate, rows []db.SliceRow, refused bool, now time.Time) (passed []candidate) {
	if !followsOrder(rows, tried) {
		// The database has preferred a higher priority. A later claim or check shows what remains in those partitions.
		rows, refused = nil, true
	}
	found := len(rows) > 0
	for _, c := range tried {
		switch {
		case len(rows) > 0 && rows[0].PartitionID == c.id:
			n := SamePartition(rows)
			l.delivered(c, &rows[n-1], now)
			rows = rows[n:]
		case refused || found && len(rows) == 0:
			l.move(c.entry, queued, c.since)
		default:
			l.move(c.entry, missed, now)
			passed = append(passed, c.candidate())
		}
	}
	return passed
}

// followsOrder reports whether all rows belong to the candidates, and are in their order.
func followsOrder(rows []db.SliceRow, tried []candidate) bool {
	for _, c := range tried {
		if len(rows) > 0 && rows[0].PartitionID == c.id {
			rows = rows[SamePartition(rows):]
		}
	}
	return len(rows) == 0
}

// delivered records a delivery from a taken partition. last is its last slice.
func (l *list) delivered(c candidate, last *db.SliceRow, now time.Time) {
	e := c.entry
	e.head, e.lease, e.delivered, e.misses, e.since = max(e.head, last.HeadOffset), last.LeaseID, last.LastOffset, 0, now
	more := e.head > e.delivered
	e.caughtUp = last.DueInSeconds != nil && !more
	switch {
	case e.caughtUp && c.version == e.version:
		l.move(e, queued, after(now, max(*last.DueInSeconds, 0)))
	case last.DueInSeconds != nil:
		l.move(e, queued, now)
	case e.lease != "":
		l.move(e, leased, roundUp(now.Add(longLease), checkStep))
		if more {
			l.unfinished = append(l.unfinished, e.candidate())
		}
	case more:
		l.move(e, queued, now)
	default:
		l.remove(e)
	}
}

// dueForCheck returns up to n partitions whose check is due.
func (l *list) dueForCheck(n int, now time.Time) (found []candidate) {
	for len(found) < n && !l.blocked.first().After(now) {
		found = append(found, l.blocked[0].candidate())
		l.checking(found[len(found)-1], now)
	}
	return found
}

// notReady returns up to n partitions that are not known to be ready, roughly the earliest first.
func (l *list) notReady(n int, now time.Time) (found []candidate) {
	for _, entries := range []entryHeap{l.blocked, l.queue} {
		for i := 0; i < len(entries) && len(found) < n; i++ {
			if e := entries[i]; e.state != queued || e.at.After(now) {
				found = append(found, e.candidate())
			}
		}
	}
	return found
}

// checking records that a check which is due has begun. If it fails, the next is due after longLease.
func (l *list) checking(c candidate, now time.Time) {
	if c.state != queued && !c.at.After(now) {
		c.at = now.Add(longLease)
		heap.Fix(&l.blocked, c.index)
	}
}

// observed applies what a check says about a partition. row is nil if the partition has no pending messages. If
// something has happened since the check began, its answer may only make the partition ready, which at worst costs a claim.
func (l *list) observed(c candidate, row *db.PendingPartitionRow, now time.Time) {
	e, outdated := c.entry, c.version != c.entry.version
	if !outdated && row != nil {
		e.head = min(e.head, row.HeadOffset) // a hint from a former primary can have named an offset that does not exist
	}
	switch {
	case outdated && e.state == missed:
		l.move(e, queued, e.since)
	case outdated && e.state != taken && row != nil && row.ReadyInSeconds <= 0:
		l.move(e, queued, earlier(e.at, now))
	case outdated && e.state == leased:
		l.move(e, leased, earlier(e.at, now))
	case outdated:
	case row == nil:
		l.remove(e)
	case row.Leased:
		if e.raiseHead(row.HeadOffset); e.state != leased {
			e.since = now
		}
		l.move(e, leased, roundUp(after(now, row.DueInSeconds), checkStep))
	case e.state == missed && row.HeadOffset <= e.triedHead && !after(now, row.ReadyInSeconds).After(e.since):
		// It was ready with the same messages, but the claim did not get it.
		l.move(e, queued, now.Add(min(firstRetry<<e.misses, slowInterval)))
		e.misses = min(e.misses+1, 8)
	default:
		e.raiseHead(row.HeadOffset)
		e.caughtUp = row.CaughtUp
		l.move(e, queued, after(now, withJitter(row.ReadyInSeconds)))
	}
}

// withJitter adds up to maxJitter to a delay, and at most doubles it. Otherwise the server that is nearest to the database
// would receive a postponed job every time, even if only the workers of another server understand it.
func withJitter(seconds float64) float64 {
	return seconds + rand.Float64()*min(max(seconds, 0), maxJitter.Seconds())
}

// merge adds a listing of the partitions that are due before horizon. The database made it between began and now. The
// list may have learned more since then, so no entry becomes later.
func (l *list) merge(rows []db.PendingPartitionRow, horizon, began, now time.Time) {
	l.horizon, l.partial = horizon, !horizon.Equal(never)
	for i := range rows {
		row := &rows[i]
		e := l.entries[row.PartitionID]
		switch {
		case e == nil && row.Leased:
			e = l.add(row.PartitionID, leased, roundUp(after(began, row.DueInSeconds), checkStep))
			e.since = now
		case e == nil:
			e = l.add(row.PartitionID, queued, after(began, row.DueInSeconds))
		case e.state != taken && after(now, row.DueInSeconds).Before(e.at):
			l.move(e, e.state, after(now, row.DueInSeconds))
		}
		e.raiseHead(row.HeadOffset)
		e.caughtUp = e.caughtUp || row.CaughtUp
	}
}
