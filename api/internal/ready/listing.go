package ready

import (
	"context"
	"time"

	"regent.local/regent/db"
)

const (
	// listInterval is the time between the listings of a group. They repair what the feed cannot
	// report, such as a cursor that was edited by hand, and keep the group's scan watermark current.
	listInterval = 10 * time.Second
	// earlyListDivisor shortens the interval while a group that has caught up has no complete list.
	earlyListDivisor = 10
	// listCostFactor lengthens the interval after a slow listing to this multiple of its duration.
	listCostFactor = 50
)

// isListable reports whether a group may have a list. With minPopWaitTime, every pop counts the
// pending messages of the whole queue anyway.
func isListable(s *db.SubscriptionRow) bool { return s.MinPopWaitTime <= 0 }

// listSoon brings the next listing forward.
func (g *Group) listSoon() {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.listedAt.IsZero() {
		g.listAt = time.Time{}
		g.tracker.Poke()
	} else if !g.hurried {
		g.listAt = g.listedAt.Add(g.listAt.Sub(g.listedAt) / earlyListDivisor)
	}
	g.hurried = true
}

// needsListing reports whether a listing is due.
func (g *Group) needsListing(now time.Time) bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	s := g.subscription.Load()
	return s != nil && isListable(s) && !g.forgotten && !g.listAt.After(now)
}

// relist asks the database for all pending partitions of the group and adds them to its list.
func (g *Group) relist(ctx context.Context) error {
	t, began := g.tracker, time.Now()
	g.mu.Lock()
	if g.list == nil && !g.forgotten {
		g.list = newList()
	}
	l := g.list
	g.mu.Unlock()

	// From this read on the feed covers the group's queue, so the list receives every write that the
	// listing is too early for.
	err := t.sync(ctx)
	capacity := t.capacity.Load()
	var rows []db.PendingPartitionRow
	if err == nil {
		args := db.ListPendingParams{Queue: g.queue.Queue, ConsumerGroup: g.name, MaxRows: capacity + 1, TenantID: g.queue.Tenant}
		err = t.Pool.Read(ctx, func(ctx context.Context, q db.Querier) (err error) {
			rows, err = q.ListPending(ctx, args)
			return err
		})
	}

	g.mu.Lock()
	defer g.mu.Unlock()
	g.listedAt, g.hurried = time.Now(), false
	g.listAt = g.listedAt.Add(max(listInterval, listCostFactor*g.listedAt.Sub(began)))
	switch {
	case l == nil || g.list != l: // the list was discarded meanwhile
	case err != nil && g.complete: // the feed keeps the list current without this repair
	case err != nil || len(rows) > int(capacity):
		g.list, g.complete = nil, false
	default:
		l.merge(rows, g.listedAt)
		g.complete = true
	}
	return err
}
