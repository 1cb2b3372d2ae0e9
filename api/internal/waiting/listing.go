package waiting

import (
	"context"
	"time"

	"regent.local/regent/db"
)

// slowListing is the time per group above which a listing counts toward the share of repairCostFactor.
const slowListing = 5 * time.Millisecond

// listingDue returns when the group is listed next. With minPopWaitTime it never is, because every pop counts the
// pending messages of the whole queue anyway.
func (g *Group) listingDue() time.Time {
	if g.state != searching && g.state != listed || g.settings.MinPopWaitTime > 0 {
		return never
	}
	return g.listAt
}

// listPending asks the database for the pending partitions of groups and adds them to their lists. Each list exists
// before the call, so the feed gives it every change that the call is too early for.
func (t *Tracker) listPending(groups []*Group) error {
	args := db.ListPendingV2Params{MaxRows: int32(t.capacity + 1)}
	lists, resets := make([]*list, len(groups)), make([]int, len(groups))
	for i, g := range groups {
		args.Queues, args.TenantIds = append(args.Queues, g.key.Queue), append(args.TenantIds, g.key.Tenant)
		// Only a full scan finds the earliest partitions. It is wasted on a backlog that is ready and larger than a list.
		args.ConsumerGroups, args.ScanAll = append(args.ConsumerGroups, g.key.Group), append(args.ScanAll, g.state == listed || g.caughtUp)
		if g.state == searching {
			g.state, g.list = filling, newList(g.settings.QueueID)
		}
		lists[i], resets[i] = g.list, g.resets
	}
	var rows []db.PendingPartitionRow
	began := time.Now()
	err := t.read(t.ctx, func(ctx context.Context, q db.Querier) (err error) {
		rows, err = q.ListPendingV2(ctx, args)
		return err
	})
	now, average := time.Now(), len(rows)/len(groups)
	took, repairAt := now.Sub(began), t.afterRepairs(1)
	slow := took > slowListing*time.Duration(len(groups))
	if slow {
		t.repairsUntil = later(t.repairsUntil, now).Add(repairCostFactor * took)
	}
	for i, g := range groups {
		n := 0
		for n < len(rows) && int(rows[n].Item) == i {
			n++
		}
		own := rows[:n]
		if rows = rows[n:]; g.resets != resets[i] {
			continue
		}
		g.listAt, g.relistAt = repairAt, now.Add(max(time.Second, repairCostFactor/10*took))
		if slow && n >= average { // the groups with the most rows took the time
			g.listAt = later(repairAt, t.repairsUntil)
		}
		if len(g.waiters) == 0 && now.Sub(g.usedAt) >= idleTimeout { // it is only kept for watches
			g.listAt = later(g.listAt, t.afterRepairs(6))
		}
		// Of more partitions than fit, the list keeps the earliest in half of its room, and the time of the next becomes
		// its horizon. Any number of blocked partitions can therefore wait outside the list.
		switch tooMany := n == int(args.MaxRows); {
		case g.list != lists[i]: // it has overflowed meanwhile
		case err != nil && g.state == listed: // the feed keeps the list current without this repair
		case err != nil: // no pop has relied on the list, and one that was woken now would fail too
			g.state, g.list = searching, nil
		case tooMany && (!args.ScanAll[i] || own[n/2].DueInSeconds <= 0):
			g.dropList()
		case tooMany:
			g.state = listed
			g.list.merge(own[:n/2], after(began, own[n/2].DueInSeconds), began, now)
		default:
			g.state = listed
			g.list.merge(own, never, began, now)
		}
	}
	return err
}
