package waiting

import (
	"slices"
	"time"

	"github.com/google/uuid"

	"regent.local/regent/api/internal/ident"
	"regent.local/regent/db"
)

// A job that an application has enqueued in its transaction is an arrival until a claim or maintenance moves it into a
// partition. The feed, hints and listings report the arrivals of a queue as a partition that has the queue's id and no
// name, so they wake pops and wait for their turn like any other. A claim that is offered this id moves them, and then
// also tries the partitions that have received them.

// arrivalsName is the name under which the feed reports arrivals.
const arrivalsName = ""

// arrived records that arrivals have been committed. Their positions are not in the order of the commits, so every report counts.
func (l *list) arrived(now time.Time) {
	if e := l.entries[l.queueID]; e != nil {
		e.version++
	} else {
		l.add(l.queueID, queued, now)
	}
}

// withoutArrivals records that a claim has moved the arrivals, if they were among its candidates, and returns the others.
// Maintenance moves those that the claim had to leave.
func (l *list) withoutArrivals(tried []candidate, failed bool) (others []candidate, moved bool) {
	i := slices.IndexFunc(tried, func(c candidate) bool { return c.id == l.queueID })
	if i < 0 {
		return tried, false
	}
	if c := tried[i]; failed || c.version != c.entry.version {
		l.move(c.entry, queued, c.since)
	} else {
		l.remove(c.entry)
	}
	return slices.Delete(tried, i, i+1), !failed
}

// adoptMoved makes candidates of the partitions from which a claim has delivered after it has moved arrivals. It returns the rows
// of all candidates. A partition that is being tried or checked anyway stays as it is.
func (l *list) adoptMoved(tried []candidate, rows []db.SliceRow, now time.Time) (_ []candidate, known []db.SliceRow) {
	offered := make(map[uuid.UUID]bool, len(tried))
	for _, c := range tried {
		offered[c.id] = true
	}
	for n := 0; len(rows) > 0; rows = rows[n:] {
		n = SamePartition(rows)
		if id := rows[0].PartitionID; !offered[id] {
			e := l.entries[id]
			if e == nil {
				e = l.add(id, queued, now)
			} else if e.state != queued || !e.at.After(now) {
				continue
			}
			l.move(e, taken, now)
			tried = append(tried, e.candidate())
		}
		known = append(known, rows[:n]...)
	}
	return tried, known
}

// noteMoved treats the partitions of a claim that has moved arrivals like those of this server's pushes. The feed would
// otherwise report them, and cause another claim that finds nothing.
func (t *Tracker) noteMoved(queue ident.QueueKey, rows []db.SliceRow) {
	for n := 0; len(rows) > 0; rows = rows[n:] {
		n = SamePartition(rows)
		if last := &rows[n-1]; t.writtenEarly(queue, last.Partition, last.PartitionID, last.HeadOffset) {
			t.feed.own.add(ownPartition{last.PartitionID, last.Partition}, last.HeadOffset)
		}
	}
}
