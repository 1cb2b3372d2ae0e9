package waiting

import (
	"context"
	"slices"
	"time"

	"regent.local/regent/db"
)

const (
	// priorityInterval is the least time between reads of a group's priority. A high one is read that often, because a worker
	// needs to hear of the next urgent job after the previous one has been taken.
	priorityInterval = 20 * time.Millisecond
	// dueJobsInterval is how often any other priority is read without a write, for the retries and leases that become due.
	dueJobsInterval = time.Second
)

// priorities has the names of the priorities, the lowest first.
var priorities = []string{"low", "normal", "high"}

// readyPriority is the highest priority among the ready jobs of a watched group. All requests share its reads.
type readyPriority struct {
	name          string // empty if the jobs of the queue have no priorities
	readAt, dueAt time.Time
	answeredFor   time.Time // the start of the read that name is from
	requests      map[chan struct{}]struct{}
}

// expire makes a read due.
func (p *readyPriority) expire() { p.dueAt = earlier(p.dueAt, p.readAt.Add(priorityInterval)) }

// AwaitPriorities waits until some groups have a job ready whose priority is above the given one, or above one that the group has
// had in the meantime. It returns that priority by their positions in keys, or nothing if ctx ends first or the server is stopping.
//
// A task that waits for a slot of its worker does not pop, so only this tells the worker of an urgent job behind its backlog.
func (t *Tracker) AwaitPriorities(ctx context.Context, keys []Key, known []string) map[int]string {
	t.mu.Lock()
	defer t.mu.Unlock()
	began, signal, groups := time.Now(), make(chan struct{}, 1), make([]*Group, len(keys))
	t.addWaiter()
	for i, key := range keys {
		key.watched = true
		groups[i] = t.open(key)
		groups[i].priority.requests[signal] = struct{}{}
		groups[i].advance()
	}
	defer func() {
		t.waiters--
		for _, g := range groups {
			delete(g.priority.requests, signal)
			g.usedAt = time.Now()
			g.advance()
		}
	}()
	ranks, risen := make([]int, len(keys)), map[int]string{}
	for i := range ranks {
		ranks[i] = slices.Index(priorities, known[i])
	}
	for isWaiting := true; isWaiting; {
		for i, g := range groups {
			p := &g.priority
			if p.name == "" || p.answeredFor.Before(began) && (p.name == "high" || p.dueAt.Before(began)) {
				continue // a read follows soon
			}
			rank := slices.Index(priorities, p.name)
			if rank > ranks[i] {
				risen[i] = p.name
			}
			ranks[i] = rank
		}
		if len(risen) > 0 {
			break
		}
		t.unlocked(func() {
			select {
			case <-signal:
			case <-ctx.Done():
				isWaiting = false
			case <-t.Stopping:
				isWaiting = false
			}
		})
	}
	return risen
}

func (g *Group) priorityDue() time.Time {
	if len(g.priority.requests) == 0 {
		return never
	}
	return g.priority.dueAt
}

// readPriorities asks the database for the priorities of groups, and lets their requests compare them.
func (t *Tracker) readPriorities(groups []*Group) error {
	var args db.ListPrioritiesParams
	began := time.Now()
	for _, g := range groups {
		g.priority.readAt, g.priority.dueAt = began, never
		args.Queues, args.ConsumerGroups = append(args.Queues, g.key.Queue), append(args.ConsumerGroups, g.key.Group)
		args.TenantIds = append(args.TenantIds, g.key.Tenant)
	}
	var names []string
	err := t.read(t.ctx, func(ctx context.Context, q db.Querier) (err error) {
		names, err = q.ListPriorities(ctx, args)
		return err
	})
	for i, g := range groups {
		p := &g.priority
		if err == nil {
			p.name, p.answeredFor = names[i], began
		}
		if err == nil && p.name == "high" {
			p.expire()
		} else if err != nil || p.name != "" {
			p.dueAt = earlier(p.dueAt, roundUp(time.Now(), dueJobsInterval))
		}
		if p.name == "" {
			continue
		}
		for signal := range p.requests {
			select {
			case signal <- struct{}{}:
			default:
			}
		}
	}
	return err
}
