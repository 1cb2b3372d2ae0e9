package waiting

import (
	"context"
	"math"
	"time"

	"github.com/google/uuid"

	"regent.local/regent/api/internal/ident"
	"regent.local/regent/db"
)

const (
	// maxChecked limits the partitions of one group in a check.
	maxChecked = 4096
	// touchInterval is how often groups are marked as active. The shortest groupIdleSeconds is five minutes.
	touchInterval = time.Minute
	// repairCostFactor keeps slow repairs to 2% of the time.
	repairCostFactor = 50
)

const (
	checkJob = iota
	listJob
	probeJob
	touchJob
	priorityJob
	jobKinds
)

// job is one kind of database call for the groups for which it is due. Each kind makes one call at a time, so that it
// takes one connection and a slow listing delays nothing else.
type job struct {
	due   func(*Group) time.Time
	run   func([]*Group) error // must move the due time of each group, also if it fails
	limit int                  // groups in one call

	groups  []*Group
	running bool
	err     error // result of the last call
}

func (t *Tracker) newJobs() [jobKinds]job {
	return [jobKinds]job{
		checkJob: {due: (*Group).checkDue, run: t.checkBlocked, limit: 256},
		listJob:  {due: (*Group).listingDue, run: t.listPending, limit: 16}, // a call advances at most 16 watermarks
		probeJob: {due: (*Group).probeDue, run: t.probe, limit: 256},
		touchJob: {due: (*Group).touchDue, run: t.touch, limit: 1024},

		priorityJob: {due: (*Group).priorityDue, run: t.readPriorities, limit: 256},
	}
}

// enqueueDue adds a group to the jobs that are due for it, and returns when the next of the others is.
func (t *Tracker) enqueueDue(g *Group, now time.Time) (next time.Time) {
	next = never
	for kind := range t.jobs {
		if at := t.jobs[kind].due(g); !at.After(now) {
			t.enqueue(kind, g)
		} else {
			next = earlier(next, at)
		}
	}
	return next
}

func (t *Tracker) enqueue(kind int, g *Group) {
	j := &t.jobs[kind]
	if g.enqueued[kind] {
		return
	}
	g.enqueued[kind], j.groups = true, append(j.groups, g)
	if !j.running {
		j.running = true
		t.Tasks.Go(func() { t.work(kind) })
	}
}

// work runs a job until no group is enqueued for it.
func (t *Tracker) work(kind int) {
	t.mu.Lock()
	defer t.mu.Unlock()
	j := &t.jobs[kind]
	for len(j.groups) > 0 && t.ctx.Err() == nil {
		taken := j.groups[:min(len(j.groups), j.limit)]
		j.groups = j.groups[len(taken):]
		var due []*Group
		for _, g := range taken {
			if !j.due(g).After(time.Now()) {
				due = append(due, g)
			}
		}
		if len(due) > 0 {
			err := t.repairing(func() error { return j.run(due) })
			t.logFirst(err, j.err)
			j.err = err
		}
		for _, g := range taken {
			g.enqueued[kind] = false
			g.advance()
		}
	}
	j.groups, j.running = nil, false
}

func (g *Group) checkDue() time.Time {
	if g.state != listed {
		return never
	}
	return g.list.blocked.first()
}

func (t *Tracker) checkBlocked(groups []*Group) error {
	sets := make([]checkSet, len(groups))
	for i, g := range groups {
		sets[i] = checkSet{g, g.list, g.list.dueForCheck(maxChecked, time.Now())}
	}
	return t.check(t.ctx, sets...)
}

// checkSet is partitions of one list about which the database is asked.
type checkSet struct {
	group      *Group
	list       *list // the group may have replaced it since
	candidates []candidate
}

// check asks the database in one call when the partitions will be ready, and updates their lists.
func (t *Tracker) check(ctx context.Context, sets ...checkSet) error {
	var ids []uuid.UUID
	var groups []string
	for _, set := range sets {
		for _, c := range set.candidates {
			ids, groups = append(ids, c.id), append(groups, set.group.key.Group)
			set.list.checking(c, time.Now())
		}
	}
	if len(ids) == 0 {
		return nil
	}
	pending := make([]*db.PendingPartitionRow, len(ids))
	err := t.read(ctx, func(ctx context.Context, q db.Querier) error {
		rows, err := q.CheckPartitions(ctx, ids, groups)
		for i := range rows {
			pending[rows[i].Item] = &rows[i]
		}
		return err
	})
	if err != nil {
		return err
	}
	for _, set := range sets {
		for _, c := range set.candidates {
			set.list.observed(c, pending[0], time.Now())
			pending = pending[1:]
		}
	}
	return nil
}

func (g *Group) probeDue() time.Time {
	if g.state == listed || g.idle.Len() == 0 || g.refusal.until.After(time.Now()) {
		return never
	}
	return g.probeAt
}

// probeAfterAttempt schedules the probe that follows an empty attempt. The attempt has covered everything until now, so
// a probe that is due earlier is needed only for other pops.
func (g *Group) probeAfterAttempt() {
	cfg := &g.tracker.cfg
	growth := math.Pow(cfg.ProbeFactor, float64(max(g.misses-cfg.ProbeThreshold, 0)))
	seconds := min(cfg.ProbeInitial.Seconds()*growth, max(cfg.ProbeMax-slowInterval, cfg.ProbeInitial).Seconds())
	if at := roundUp(after(time.Now(), seconds), slowInterval); g.idle.Len() == 1 || at.Before(g.probeAt) {
		g.probeAt = at
	}
}

// probe asks the database when groups without a list may have messages, and wakes a pop of those that have some now.
func (t *Tracker) probe(groups []*Group) error {
	began := time.Now()
	for _, g := range groups {
		g.probeAt = never
	}
	seconds, err := t.secondsUntilReady(groups)
	now := time.Now()
	repairAt := later(t.afterRepairs(1), now.Add(repairCostFactor*now.Sub(began)))
	for _, g := range groups {
		if err == nil && g.key.watched {
			g.noteDue(seconds[g], now)
		}
		at := roundUp(now, slowInterval)
		switch {
		case err != nil:
		case seconds[g] > 0:
			at = earlier(roundUp(after(now, seconds[g]), slowInterval), repairAt)
		case g.key.watched: // the next watch must ask again
			g.changes, at = g.idle.Len(), now
		default:
			g.changes, g.misses, at = g.changes+1, g.misses+1, never
		}
		g.probeAt = earlier(g.probeAt, at)
	}
	return err
}

func (t *Tracker) secondsUntilReady(groups []*Group) (map[*Group]float64, error) {
	seconds, unlisted, err := t.probeLists(groups)
	if err != nil || len(unlisted) == 0 {
		return seconds, err
	}
	args := keyArguments(unlisted)
	return seconds, t.read(t.ctx, func(ctx context.Context, q db.Querier) error {
		rows, err := q.SecondsUntilReady(ctx, args)
		for i := range rows {
			seconds[unlisted[i]] = rows[i]
		}
		return err
	})
}

func (g *Group) touchDue() time.Time {
	if g.state == removed { // see retire
		return time.Time{}
	}
	return roundUp(g.touchedAt.Add(touchInterval-idleTimeout), idleTimeout)
}

// touch marks groups as active, which neither waiting nor an empty list does.
func (t *Tracker) touch(groups []*Group) error {
	keys := keyArguments(groups)
	for _, g := range groups {
		g.touchedAt = time.Now()
	}
	return t.read(t.ctx, func(ctx context.Context, q db.Querier) error {
		return q.TouchGroups(ctx, db.TouchGroupsParams{
			Queues: keys.Queues, Namespaces: keys.Namespaces, Tasks: keys.Tasks, ConsumerGroups: keys.ConsumerGroups, TenantIds: keys.TenantIds,
		})
	})
}

func keyArguments(groups []*Group) (args db.SecondsUntilReadyParams) {
	for _, g := range groups {
		queue, partition := &g.key.Queue, &g.key.Partition
		if g.key.Queue == ident.DiscoveryQueue {
			queue = nil
		}
		if !g.key.Pinned {
			partition = nil
		}
		args.Queues, args.Partitions = append(args.Queues, queue), append(args.Partitions, partition)
		args.Namespaces, args.Tasks = append(args.Namespaces, g.key.Labels.Namespace), append(args.Tasks, g.key.Labels.Task)
		args.ConsumerGroups, args.TenantIds = append(args.ConsumerGroups, g.key.Group), append(args.TenantIds, g.key.Tenant)
	}
	return args
}
