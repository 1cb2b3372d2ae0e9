package ready

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"regent.local/regent/api/internal/ident"
	"regent.local/regent/db"
)

// maxChecked limits the blocked partitions that one pop checks before it returns empty.
const maxChecked = 256

// Group is a consumer group on one queue.
type Group struct {
	tracker      *Tracker
	queue        ident.QueueKey
	name         string
	subscription atomic.Pointer[db.SubscriptionRow]
	// claiming is held for reading from the moment a claim takes partitions from the list until the
	// list has their outcome.
	claiming sync.RWMutex

	mu        sync.Mutex
	list      *list // nil before the first listing and after an overflow
	complete  bool  // the list has every pending partition
	forgotten bool  // the Tracker no longer updates the group
	hurried   bool  // listAt has been brought forward
	refusal   refusal
	releases  uint64 // counts the leases that have ended through this server
	usedAt    time.Time
	listedAt  time.Time // end of the last listing
	listAt    time.Time // when the next listing is due
}

// Subscription returns the settings of the group and its queue.
func (g *Group) Subscription() db.SubscriptionRow { return *g.subscription.Load() }

// update changes the list, if there is one. A list that overflows is discarded.
func (g *Group) update(change func(*list)) {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.list == nil {
		return
	}
	change(g.list)
	if len(g.list.entries) > int(g.tracker.capacity.Load()) {
		g.list, g.complete = nil, false
	}
}

// Ready returns the number of ready partitions, counting no further than limit. known is false if
// the group has no complete list.
func (g *Group) Ready(limit int) (n int, known bool) {
	g.mu.Lock()
	defer g.mu.Unlock()
	if !g.complete {
		return 0, false
	}
	return g.list.ready(time.Now(), limit), true
}

// CatchUp applies the writes and queue changes that were committed before the call. With blocked
// set, it also checks whether leases and delays have ended early. It returns false if the group has
// been discarded, and the caller must subscribe again.
func (g *Group) CatchUp(ctx context.Context, blocked bool) (valid bool, err error) {
	if err := g.tracker.sync(ctx); err != nil {
		return false, err
	}
	if blocked {
		// Wait for the running claims, which may have taken more partitions than they use.
		g.claiming.Lock()
		pending := g.blocked(maxChecked, true)
		g.claiming.Unlock()
		err = g.tracker.check(ctx, pending)
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	return !g.forgotten, err
}

// blocked returns a check of up to n partitions; see list.blocked.
func (g *Group) blocked(n int, all bool) checkSet {
	g.mu.Lock()
	defer g.mu.Unlock()
	if !g.complete {
		return checkSet{}
	}
	return checkSet{group: g, list: g.list, candidates: g.list.blocked(n, all, time.Now())}
}

// wakeReady wakes a waiting pop for each ready partition, up to a few. Each wakes more after its claim.
func (g *Group) wakeReady() {
	if g.IsRefused() {
		return
	}
	if n, _ := g.Ready(128); n > 0 {
		g.tracker.Waiters.Wake(g.queue, g.name, n)
	}
}
