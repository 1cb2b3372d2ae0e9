package waiting

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/google/uuid"

	"regent.local/regent/api/internal/metrics"
	"regent.local/regent/db"
)

const (
	// maxCandidates is the number of partitions that the stored function tries in one call.
	maxCandidates = 1024
	// maxCaughtUp limits the blocked partitions that one pop checks before it returns empty.
	maxCaughtUp = 256
	// maxOvertaken limits how often one pop lets other claims finish before it returns empty.
	maxOvertaken = 16
)

// Subscription is a group on a whole queue, with its settings as they were when Subscribe returned.
type Subscription struct {
	db.SubscriptionRow
	Fresh bool // Subscribe has called the database

	group  *Group
	resets int
}

// Subscribe registers the group of args in the database, unless that is known to be done. The result is nil if the
// group cannot be registered now.
func (t *Tracker) Subscribe(ctx context.Context, args db.SubscribeParams) (*Subscription, error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	g := t.open(Key{Source{Tenant: args.TenantID, Queue: args.Queue}, args.ConsumerGroup})
	if g.state != unsubscribed {
		return &Subscription{SubscriptionRow: g.settings, group: g, resets: g.resets}, nil
	}
	if t.feed.position == "" { // the first read resets all groups
		if err := t.sync(ctx); err != nil {
			return nil, err
		}
	}
	var rows []db.SubscriptionRow
	resets := g.resets
	err := t.read(ctx, func(ctx context.Context, q db.Querier) (err error) {
		rows, err = q.Subscribe(ctx, args)
		return err
	})
	if err != nil || len(rows) == 0 {
		return nil, err
	}
	if g.state == unsubscribed && g.resets == resets {
		g.state, g.settings, g.caughtUp = searching, rows[0], false
		g.listAt, g.relistAt = t.afterRepairs(1), time.Time{}
		g.advance()
	}
	return &Subscription{SubscriptionRow: rows[0], Fresh: true, group: g, resets: resets}, nil
}

// Ready returns the number of ready partitions, counting no further than limit. known is false if the group has no
// complete list.
func (s *Subscription) Ready(limit int) (n int, known bool) {
	g := s.group
	g.tracker.mu.Lock()
	defer g.tracker.mu.Unlock()
	if g.state != listed {
		return 0, false
	}
	return g.list.ready(time.Now(), limit), true
}

// Waiters returns the number of the group's waiting pops.
func (s *Subscription) Waiters() int {
	s.group.tracker.mu.Lock()
	defer s.group.tracker.mu.Unlock()
	return len(s.group.waiters)
}

// CatchUp applies the changes that were committed before the call, and checks whether leases and delays have ended
// early. It returns false if the group has been reset, and the caller must subscribe again.
func (s *Subscription) CatchUp(ctx context.Context) (valid bool, err error) {
	g, t := s.group, s.group.tracker
	t.mu.Lock()
	defer t.mu.Unlock()
	if err := t.sync(ctx); err != nil {
		return false, err
	}
	if g.state == listed {
		g.awaitClaims()
	}
	if g.state == listed {
		err = t.check(ctx, checkSet{g, g.list, g.list.notReady(maxCaughtUp, time.Now())})
	}
	g.advance()
	return g.resets == s.resets && g.state != removed, err
}

// awaitClaims waits for the running claims, which may have taken more partitions from the list than they use.
func (g *Group) awaitClaims() {
	for _, done := range slices.Collect(maps.Keys(g.claims)) {
		g.tracker.unlocked(func() { <-done })
	}
}

// Claim leases messages from the group's ready partitions, of which it offers the database up to the given number.
// Without a complete list, the database searches. If the list has no ready partition, there is no database call.
//
// A waiting pop is woken for the partitions that other claims give back, and at the end of a pause. An immediate one has
// to wait for those partitions here, and is not paced.
func (s *Subscription) Claim(ctx context.Context, args db.ClaimParams, candidates int, immediate bool) ([]db.SliceRow, error) {
	g := s.group
	g.tracker.mu.Lock()
	defer g.tracker.mu.Unlock()
	if !immediate && g.isPaused(time.Now()) {
		return nil, nil
	}
	for overtaken := 0; ; overtaken++ {
		rows, err := s.claim(ctx, args, candidates)
		mayBeTaken := g.state == listed && len(g.claims) > 0 && g.list.ready(time.Now(), 1) == 0
		if err != nil || len(rows) > 0 || !immediate || !mayBeTaken || overtaken == maxOvertaken {
			return rows, err
		}
		g.awaitClaims()
	}
}

func (s *Subscription) claim(ctx context.Context, args db.ClaimParams, candidates int) ([]db.SliceRow, error) {
	g, done := s.group, make(chan struct{})
	g.advance() // the list may have reached its horizon
	g.claims[done] = struct{}{}
	defer func() {
		delete(g.claims, done)
		close(done)
		g.advance()
	}()
	// A failed attempt removes or postpones the partitions that it tried. The limit matters only while other servers
	// keep taking them first. The first five attempts may be small.
	for range 6 + DefaultCapacity/maxCandidates {
		if g.state != listed {
			return s.search(ctx, args)
		}
		l, resumes, began := g.list, g.list.pacing.resumes, time.Now()
		tried := l.take(min(candidates, maxCandidates), began)
		if len(tried) == 0 {
			break
		}
		rows, refused, err := s.call(ctx, withCandidates(args, tried))
		missed := g.claimed(l, tried, rows, err != nil, refused)
		// A partition that the claim has not reached keeps its earlier time, so it counts as ready at began.
		l.pacing.claimed(Messages(rows), s.leftNothing(args, rows) && l.ready(began, 1) == 0, resumes, began, time.Now())
		if err != nil || len(rows) > 0 || refused {
			return rows, err // the partitions that it missed are checked in the background
		}
		if err := g.tracker.check(ctx, checkSet{g, l, missed}); err != nil {
			return nil, err
		}
		candidates = min(4*candidates, maxCandidates)
	}
	return nil, nil
}

// claimed applies the outcome of a claim to its list, and returns the candidates that it has passed over.
func (g *Group) claimed(l *list, tried []candidate, rows []db.SliceRow, failed, refused bool) (missed []candidate) {
	now := time.Now()
	tried, moved := l.withoutArrivals(tried, failed)
	if !moved {
		return l.claimed(tried, rows, failed || refused, now)
	}
	tried, known := l.adoptMoved(tried, rows, now)
	missed = l.claimed(tried, known, refused, now)
	g.tracker.noteMoved(g.key.QueueKey, rows)
	return missed
}

// search lets the database find the partitions. A search that leaves nothing over shows that the consumers have caught
// up, unless the group's controls have cut it short. That is when searching costs the most and a listing the least.
func (s *Subscription) search(ctx context.Context, args db.ClaimParams) ([]db.SliceRow, error) {
	g := s.group
	rows, refused, err := s.call(ctx, args)
	if refused {
		g.changes++ // wakes a pop when the refusal ends
	}
	if err == nil && !IsFull(args, rows) && g.state == searching {
		g.caughtUp = g.caughtUp || !s.HasControls || len(rows) == 0 && !refused
		if g.caughtUp || g.relistAt.IsZero() {
			g.listAt = earlier(g.listAt, g.relistAt)
		}
	}
	return rows, err
}

// call makes one claim. If that is empty because of the group's controls, it records for how long they refuse.
func (s *Subscription) call(ctx context.Context, args db.ClaimParams) (rows []db.SliceRow, refused bool, err error) {
	g, t, began := s.group, s.group.tracker, time.Now()
	t.unlocked(func() {
		err = t.Database.Call(ctx, func(ctx context.Context, q db.Querier) (err error) {
			rows, err = q.Claim(ctx, args)
			return err
		})
	})
	if err != nil {
		return nil, false, err
	}
	t.Counters.ObserveCall(metrics.PopCall, began, Messages(rows))
	if len(rows) > 0 || !s.HasControls {
		return rows, false, nil
	}
	var row db.RefusalRow
	leaseEnds := g.leaseEnds
	err = t.read(ctx, func(ctx context.Context, q db.Querier) (err error) {
		row, err = q.CheckControlsV2(ctx, db.CheckControlsV2Params{
			Queue: args.Queue, ConsumerGroup: args.ConsumerGroup, Leases: args.LeaseMode != NoLease, TenantID: args.TenantID,
		})
		return err
	})
	if refused = err == nil && row.Seconds > 0; refused && g.leaseEnds == leaseEnds {
		g.refusal = refusal{earlier(after(time.Now(), withJitter(row.Seconds)), t.afterRepairs(6)), row.LeasesOnly}
	}
	return nil, refused, err
}

func withCandidates(args db.ClaimParams, candidates []candidate) db.ClaimParams {
	now := time.Now()
	args.PartitionIds, args.ReadySeconds = make([]uuid.UUID, len(candidates)), make([]float64, len(candidates))
	for i, c := range candidates {
		args.PartitionIds[i], args.ReadySeconds[i] = c.id, now.Sub(c.since).Seconds()
	}
	return args
}
