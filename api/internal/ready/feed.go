package ready

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"github.com/google/uuid"

	"regent.local/regent/api/internal/ident"
	"regent.local/regent/db"
)

// maxChanges limits the segments of one read of the feed. If there are more, all groups start again.
const maxChanges = 100_000

// feed is the Tracker's position in the changes of the database.
type feed struct {
	started   atomic.Uint64 // counts the reads
	following atomic.Bool   // there is a position

	mu       sync.Mutex // held during a read
	position string
	readAt   time.Time // start of the last read
	err      error     // its error
}

// sync returns after a read of the feed that began during the call. Concurrent callers share one.
func (t *Tracker) sync(ctx context.Context) error {
	f := &t.feed
	before := f.started.Load()
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.started.Load() == before {
		f.started.Add(1)
		f.readAt = time.Now()
		f.err = t.readFeed(ctx)
	}
	return f.err
}

// sinceRead returns the time since the last read began.
func (f *feed) sinceRead() time.Duration {
	f.mu.Lock()
	defer f.mu.Unlock()
	return time.Since(f.readAt)
}

// stop discards the position, so that the next read does not have to cover the time in between.
func (f *feed) stop() {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.position = ""
	f.following.Store(false)
}

func (t *Tracker) readFeed(ctx context.Context) error {
	watched := map[uuid.UUID][]*Group{}
	args := db.ListChangesParams{Position: t.feed.position, QueueIds: []uuid.UUID{}, MaxRows: maxChanges}
	for _, g := range t.groups() {
		if s := g.subscription.Load(); s != nil && isListable(s) {
			if watched[s.QueueID] == nil {
				args.QueueIds = append(args.QueueIds, s.QueueID)
			}
			watched[s.QueueID] = append(watched[s.QueueID], g)
		}
	}
	var changes db.ChangesRow
	err := t.Pool.Read(ctx, func(ctx context.Context, q db.Querier) (err error) {
		changes, err = q.ListChanges(ctx, args)
		return err
	})
	if err != nil {
		// PostgreSQL may have crashed, and would then use some transaction ids again.
		t.feed.position = ""
		t.feed.following.Store(false)
		return err
	}
	t.forgetChanged(&changes)
	t.applyWrites(&changes, watched)
	t.feed.position = changes.Position
	t.feed.following.Store(true)
	return nil
}

// forgetChanged discards the groups whose lists or settings may be out of date.
func (t *Tracker) forgetChanged(changes *db.ChangesRow) {
	if changes.Complete && len(changes.ChangedQueues) == 0 {
		return
	}
	changed := map[ident.QueueKey]bool{}
	for i, name := range changes.ChangedQueues {
		changed[ident.QueueKey{Tenant: changes.ChangedTenantIds[i], Queue: name}] = true
	}
	for _, g := range t.groups() {
		if !changes.Complete || changed[g.queue] {
			t.forget(g)
		}
	}
}

// applyWrites lists the written partitions and wakes a pop for each that was not listed yet.
func (t *Tracker) applyWrites(changes *db.ChangesRow, watched map[uuid.UUID][]*Group) {
	wake := map[*Group]int{}
	for i, partition := range changes.PartitionIds {
		for _, g := range watched[changes.QueueIds[i]] {
			added := true
			g.update(func(l *list) { added = l.written(partition, changes.EndOffsets[i], time.Now()) })
			if added {
				wake[g]++
			}
		}
	}
	for g, n := range wake {
		t.Waiters.Wake(g.queue, g.name, n)
	}
	for _, groups := range watched {
		for _, g := range groups {
			g.update((*list).feedRead)
		}
	}
}
