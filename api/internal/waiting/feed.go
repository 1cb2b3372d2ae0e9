package waiting

import (
	"context"
	"time"

	"github.com/google/uuid"

	"regent.local/regent/api/internal/ident"
	"regent.local/regent/db"
	"regent.local/regent/db/panics"
)

const (
	// PollInterval is the longest time between reads of the feed while a pop waits, unless changes are announced or
	// pushes send hints.
	PollInterval = 20 * time.Millisecond
	// slowInterval is how often it is read otherwise, and after a failure.
	slowInterval = 250 * time.Millisecond
	// minInterval is the least time between reads. It applies after a Poke, and after a read that found a push from
	// elsewhere without a hint, because more are then likely. With each read that finds none, it doubles up to PollInterval.
	minInterval = 4 * time.Millisecond
	// Those frequent reads are also intervalPerRead times the duration of the last one apart, up to PollInterval, so that
	// they add little load to a database that is already slow.
	intervalPerRead = 8
	// restInterval applies while changes are announced and there is none. It matters only if the listening connection
	// has failed and that has not been noticed yet.
	restInterval = 2 * time.Second
	// maxChanges limits the segments of one read. If there are more, all groups start again.
	maxChanges = 100_000
)

// feed is the Tracker's position in the changes of the database.
type feed struct {
	position    string
	following   bool          // the goroutine of follow is running
	signal      chan struct{} // makes that goroutine work out its next read again
	poked       bool
	pokedByHint bool            // see adapt
	unhurried   bool            // that goroutine is sleeping for a time that it chose while no pop waited
	unchanged   <-chan struct{} // is closed by the first change after the last read; nil if none would be announced

	running           chan struct{} // closed at the end of the read that is running, or nil
	started, finished int           // count the reads
	startedAt         time.Time     // start of the last read
	took              time.Duration // duration of the last read
	readAt            time.Time     // start of the last read that succeeded
	foundAt           time.Time     // start of the last read that found a push from elsewhere to a queue in use, without a hint
	hintedAt          time.Time     // the same for a push with a hint
	inVainAt          time.Time     // start of the last read that a hint has caused, and that found no push to a queue in use
	err               error         // result of the last read

	// This server's pushes and those of hints have been applied already, and are often consumed by the time that the
	// feed reports them. own has the end offset for each partition. A hint may be wrong, so it covers no lower offset.
	own    recent[ownPartition, int64]
	hinted recent[hint, bool]

	// If the read at foundAt has found only one such push, onlyFound is that, and foundBefore the earlier value. See reported.
	onlyFound   hint
	foundBefore time.Time

	foreign   hint // see noteForeign; zero if there is none
	foreignAt time.Time
}

type ownPartition struct {
	id   uuid.UUID
	name string
}

// recent has what was added since the last read of the feed, and since the one before.
type recent[K comparable, V any] [2]map[K]V

func (r *recent[K, V]) add(key K, value V) {
	if r[0] == nil || len(r[0]) >= maxChanges {
		r[0] = map[K]V{}
	}
	r[0][key] = value
}

func (r *recent[K, V]) age() { r[0], r[1] = nil, r[0] }

// forgetPushes is called when the position is lost, because a new primary may assign the same offsets again.
func (f *feed) forgetPushes() {
	clear(f.own[:])
	clear(f.hinted[:])
}

// Poke makes the Tracker read the feed now if a pop waits, because something has been committed.
func (t *Tracker) Poke() {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.feed.poke()
}

func (f *feed) poke() {
	if !f.poked {
		f.poked = true
		f.reschedule()
	}
}

func (f *feed) reschedule() {
	select {
	case f.signal <- struct{}{}:
	default:
	}
}

// IsFollowing reports whether the last read of the feed succeeded, so that a pop can expect to be woken.
func (t *Tracker) IsFollowing() bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.feed.err == nil
}

func (t *Tracker) startFeed() {
	if !t.feed.following && t.ctx.Err() == nil {
		t.feed.following = true
		t.Tasks.Go(t.follow)
	}
}

// follow reads the feed for as long as there are groups or readers.
func (t *Tracker) follow() {
	t.mu.Lock()
	defer t.mu.Unlock()
	f := &t.feed
	for calledAt := time.Now(); len(t.groups)+len(t.readers) > 0 && t.ctx.Err() == nil; {
		if t.waiters > 0 && time.Since(calledAt) >= slowInterval {
			calledAt = time.Now()
			t.Tasks.Go(func() { panics.Restart(t.ctx, t.Log, t.WhileWaiting) })
		}
		interval, unchanged := f.interval(t.waiters > 0)
		if wait := interval - time.Since(f.startedAt); wait > 0 {
			f.unhurried = t.waiters == 0
			if !f.unhurried {
				wait = min(wait, slowInterval-time.Since(calledAt))
			}
			t.unlocked(func() {
				select {
				case <-time.After(wait):
				case <-unchanged:
				case <-f.signal:
				case <-t.ctx.Done():
				}
			})
			continue
		}
		_ = t.sync(t.ctx) // the error has been logged, and the next read covers the same changes
	}
	// Without a position, the next read does not have to cover the time in between.
	f.following, f.position, f.err, f.unchanged = false, "", nil, nil
	f.forgetPushes()
}

// interval returns the time from the last read to the next. If it relies on announcements, it also returns the channel
// that ends it early.
func (f *feed) interval(popsWait bool) (_ time.Duration, unchanged <-chan struct{}) {
	due := f.poked
	select {
	case <-f.unchanged:
		due = true
	default:
	}
	switch {
	case f.unchanged != nil && !due:
		return restInterval, f.unchanged
	case !popsWait || f.err != nil:
		return slowInterval, nil
	case due:
		return minInterval, nil
	case f.hintsSuffice():
		return hintedInterval, nil
	}
	sinceFound := min(f.startedAt.Sub(f.foundAt), PollInterval)
	return min(max(minInterval+sinceFound, intervalPerRead*f.took), PollInterval), nil
}

// sync returns after a read of the feed that began during the call. Concurrent callers share one.
func (t *Tracker) sync(ctx context.Context) error {
	f := &t.feed
	for before := f.started; f.finished <= before; {
		if running := f.running; running != nil {
			t.unlocked(func() { <-running })
			continue
		}
		f.running, f.started, f.startedAt, f.poked = make(chan struct{}), f.started+1, time.Now(), false
		if f.unchanged != nil { // an older change would have been announced, and read by now
			f.readAt = later(f.readAt, f.startedAt.Add(-slowInterval))
		}
		position, changes, unchanged := f.position, db.ChangesRowV2{}, t.Announcements.Unchanged()
		afterHint := f.pokedByHint
		f.unchanged, f.pokedByHint = nil, false
		err := t.read(ctx, func(ctx context.Context, q db.Querier) (err error) {
			changes, err = q.ListChangesV2(ctx, position, maxChanges)
			return err
		})
		f.took = time.Since(f.startedAt)
		// After a failure the position and the lists stay. The database says whether the position is still valid.
		if t.logFirst(err, f.err); err == nil {
			var found foundPushes
			_ = t.repairing(func() error { found = t.apply(&changes); return nil })
			f.position, f.readAt, f.unchanged = changes.Position, f.startedAt, unchanged
			f.own.age()
			f.hinted.age()
			t.adapt(found, afterHint)
			if !changes.Complete && position != "" { // after a failover, the listener may still be on the old primary
				t.Announcements.Interrupt()
				f.forgetPushes()
			}
		}
		close(f.running)
		f.running, f.finished, f.err = nil, f.started, err
	}
	return f.err
}

// apply passes each change to the groups that read its queue, partition or labels.
func (t *Tracker) apply(c *db.ChangesRowV2) (found foundPushes) {
	if !c.Complete {
		for _, g := range t.groups {
			g.reset(t.feed.readAt)
		}
		for queue := range t.readers {
			t.resetReaders(queue)
		}
		return noPushes
	}
	for i, kind := range c.Kinds {
		queue := ident.QueueKey{Tenant: c.TenantIds[i], Queue: c.Queues[i]}
		id, name, end := c.PartitionIds[i], c.Partitions[i], c.EndOffsets[i]
		named, labelled := namedSources(queue, name), labelSources(queue, c.Namespaces[i], c.Tasks[i])
		switch kind {
		case "write":
			if name == arrivalsName && len(t.byQueue[queue]) > 0 {
				t.owners.record(id, name, Source{QueueKey: queue}) // for the hints of further arrivals
			}
			// A spread push of this server may be known only as Default. Only those who wait for its partition by its
			// real name have yet to hear of it.
			ownSpread := t.feed.isOwn(ownPartition{id, ident.DefaultPartition}, end) &&
				len(t.bySource[named[1]])+len(t.readers[queue]) == 0
			switch {
			case len(t.byQueue[queue])+len(t.readers[queue]) == 0, ownSpread, t.feed.isOwn(ownPartition{id, name}, end):
			case t.feed.hinted[0][hint{id, end}], t.feed.hinted[1][hint{id, end}]:
				t.noteForeign(hint{id, end})
				found = max(found, hintedPushes)
			default:
				t.noteForeign(hint{id, end})
				t.written(named[:], id, end)
				t.feed.onlyFound, t.feed.foundBefore = hint{}, t.feed.foundAt
				if found != newPushes {
					t.feed.onlyFound = hint{id, end}
				}
				found = newPushes
			}
			t.written(labelled[:], id, end)
			t.wakeReaders(named[1], id, end)
		case "lease":
			for _, source := range append(named[:], labelled[:]...) {
				if g := t.groups[Key{source, c.ConsumerGroups[i]}]; g != nil {
					g.leaseEnded(func(l *list) { l.leaseChanged(id, time.Now()) })
				}
			}
		case "check":
			t.checksTimer.Reset(time.Duration(end) * time.Millisecond)
			t.feed.foundAt, t.feed.onlyFound = t.feed.startedAt, hint{} // the check is likely to make a job ready
		case "queue":
			t.resetReaders(queue)
			t.resetAll(t.byQueue[queue])
			for _, source := range labelled {
				t.resetAll(t.bySource[source])
			}
		}
	}
	return found
}

func (t *Tracker) resetAll(groups map[*Group]struct{}) {
	for g := range groups {
		g.reset(t.feed.readAt)
	}
}

func (f *feed) isOwn(partition ownPartition, end int64) bool {
	for _, pushes := range f.own {
		if last, ok := pushes[partition]; ok && end <= last {
			return true
		}
	}
	return false
}
