package ready

import (
	"context"
	"time"

	"regent.local/regent/api/wire"
)

const (
	// PollInterval is how often the feed is read while a pop waits.
	PollInterval = 20 * time.Millisecond
	// recheckInterval is how often the feed is read otherwise, and how often leased partitions are
	// checked for an expiry or an ack that went to another server.
	recheckInterval = 250 * time.Millisecond
	// maxRechecked limits the leased partitions of one group in such a check.
	maxRechecked = 4096
	// idleTimeout is how long a group is kept after its last pop.
	idleTimeout = 10 * time.Second
)

// Run keeps the lists current until ctx ends. It makes no database call while there are no groups.
func (t *Tracker) Run(ctx context.Context) {
	timer := time.NewTimer(0)
	defer timer.Stop()
	var recheckedAt time.Time
	for failing := false; ; {
		poked := false
		select {
		case <-ctx.Done():
			return
		case <-t.poke:
			poked = true
		case <-timer.C:
		}
		groups, waiting := t.activeGroups()
		if len(groups) == 0 {
			t.feed.stop()
			continue
		}
		interval := recheckInterval
		if waiting && !failing {
			interval = PollInterval
		}
		var err error
		if poked && !failing || t.feed.sinceRead() >= interval {
			err = t.sync(ctx)
		}
		if err == nil && time.Since(recheckedAt) >= recheckInterval {
			recheckedAt = time.Now()
			err = t.recheck(ctx, groups)
		}
		if err != nil && !failing && ctx.Err() == nil {
			t.Log.WarnContext(ctx, "cannot look for new messages", "error", wire.Clip(err.Error(), 300))
		}
		failing = err != nil || failing && !t.feed.following.Load()
		if !failing {
			t.serve(ctx, groups)
		}
		// A pop may start to wait at any time, so the timer runs at the short interval.
		wait := PollInterval - t.feed.sinceRead()
		if wait <= 0 {
			wait = PollInterval
		}
		timer.Reset(wait)
	}
}

// activeGroups discards the idle groups. It returns the others, and whether any has a waiting pop.
func (t *Tracker) activeGroups() (active []*Group, waiting bool) {
	now := time.Now()
	for _, g := range t.groups() {
		waits := t.Waiters.Count(g.queue, g.name) > 0
		g.mu.Lock()
		if waits {
			g.usedAt = now
		}
		idle := now.Sub(g.usedAt) > idleTimeout
		g.mu.Unlock()
		if idle {
			t.forget(g)
		} else {
			active, waiting = append(active, g), waiting || waits
		}
	}
	return active, waiting
}

// recheck checks the leased partitions of all groups in one call.
func (t *Tracker) recheck(ctx context.Context, groups []*Group) error {
	sets := make([]checkSet, len(groups))
	for i, g := range groups {
		sets[i] = g.blocked(maxRechecked, false)
	}
	return t.check(ctx, sets...)
}

// serve wakes the pops for partitions whose time has come, and starts the listings that are due.
// Listings run one at a time, so that they take one connection and do not delay the feed.
func (t *Tracker) serve(ctx context.Context, groups []*Group) {
	var due []*Group
	now := time.Now()
	for _, g := range groups {
		g.wakeReady()
		if g.needsListing(now) {
			due = append(due, g)
		}
	}
	if len(due) == 0 || !t.listing.CompareAndSwap(false, true) {
		return
	}
	t.Tasks.Go(func() {
		defer t.listing.Store(false)
		for _, g := range due {
			if err := g.relist(ctx); err != nil {
				t.Log.DebugContext(ctx, "cannot list pending partitions", "error", wire.Clip(err.Error(), 300))
			}
			g.wakeReady()
		}
	})
}
