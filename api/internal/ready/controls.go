package ready

import (
	"context"
	"time"

	"regent.local/regent/db"
)

// slotPoll is how often a group that has reached its concurrency limit tries again. An ack through this server ends
// the wait at once.
const slotPoll = 50 * time.Millisecond

// hold is the time for which a group's pause or limits are known to allow no delivery. Like a list, it only spares
// waiting pops useless attempts. A change of the controls discards the group, and the hold with it.
type hold struct {
	until   time.Time
	forSlot bool // the end of any lease ends the hold
}

// isHeld reports whether the group is on hold. The caller has locked the group.
func (g *Group) isHeld() bool { return !g.hold.until.IsZero() && time.Now().Before(g.hold.until) }

// IsHeld reports whether the group's pause or limits have just refused a claim.
func (g *Group) IsHeld() bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.isHeld()
}

// checkControls reports whether a claim came back empty because of the group's controls, and if so puts it on hold.
func (g *Group) checkControls(ctx context.Context, claim db.ClaimParams) (held bool, err error) {
	if !g.Subscription().HasControls {
		return false, nil
	}
	g.mu.Lock()
	releases := g.releases
	g.mu.Unlock()
	args := db.CheckControlsParams{Queue: claim.Queue, ConsumerGroup: g.name, Leases: claim.LeaseMode != NoLease, TenantID: claim.TenantID}
	var seconds float64
	err = g.tracker.Pool.Read(ctx, func(ctx context.Context, q db.Querier) (err error) {
		seconds, err = q.CheckControls(ctx, args)
		return err
	})
	if err != nil || seconds == 0 {
		return false, err
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	switch {
	case seconds > 0:
		g.hold = hold{until: time.Now().Add(time.Duration(min(seconds, listInterval.Seconds()) * float64(time.Second)))}
	case g.releases == releases:
		g.hold = hold{until: time.Now().Add(slotPoll), forSlot: true}
	}
	return true, nil
}

// leaseEnded ends a hold for a slot, and reports whether there was one.
func (g *Group) leaseEnded() (wasHeld bool) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.releases++
	if wasHeld = g.hold.forSlot; wasHeld {
		g.hold = hold{}
	}
	return wasHeld
}
