// Package waiting holds the pops that wait for messages and the partitions that are ready for them.
//
// It does no work for a group unless something has changed or is due, so its cost follows the traffic and not the number
// of waiting pops or blocked partitions. What it knows is only a hint: the stored functions decide who gets a partition,
// and a group without a complete list searches instead. Forgetting something therefore costs time and never a message.
package waiting

import (
	"context"
	"errors"
	"log/slog"
	"sync"
	"time"

	"regent.local/regent/api/internal/ident"
	"regent.local/regent/api/internal/metrics"
	"regent.local/regent/api/wire"
	"regent.local/regent/db"
	"regent.local/regent/db/panics"
)

// DefaultCapacity is the number of pending partitions that the list of one group holds.
const DefaultCapacity = 50_000

// never is later than every other time.
var never = time.Unix(1<<40, 0)

// Config configures a Tracker.
type Config struct {
	// Repair is the time between the listings and probes that find what the feed cannot report, such as a cursor that
	// was edited by hand. Zero turns them off.
	Repair time.Duration
	// A group without a list is probed ProbeInitial after an empty attempt. After ProbeThreshold probes that woke a pop
	// in vain, that time grows by ProbeFactor up to ProbeMax.
	ProbeInitial, ProbeMax time.Duration
	ProbeThreshold         int
	ProbeFactor            float64
}

// Database runs calls, as pool.Pool does.
type Database interface {
	Call(context.Context, func(context.Context, db.Querier) error) error
	Read(context.Context, func(context.Context, db.Querier) error) error
}

// Announcements tells when the feed need not be read, and asks for calls of Hinted, as notify.Notifier does.
type Announcements interface {
	Unchanged() <-chan struct{}
	Interrupt()
	WantHints()
}

// Deps holds the components that a Tracker uses.
type Deps struct {
	Database      Database
	Announcements Announcements
	Counters      *metrics.Counters
	Log           *slog.Logger
	Tasks         *sync.WaitGroup // tracks background goroutines
	Stopping      <-chan struct{} // closing it ends the waits
	// WhileWaiting is called four times a second while any pop waits.
	WhileWaiting func(context.Context)
}

// Source is what a pop reads: a queue, one of its partitions, or the queues with given labels.
type Source struct {
	ident.QueueKey
	Partition string
	Pinned    bool         // the pop names Partition
	Labels    ident.Labels // set if Queue is ident.DiscoveryQueue
	watched   bool         // the whole queue, for Watch instead of pops
}

// Key identifies what a pop waits for.
type Key struct {
	Source
	Group string
}

// Tracker holds the groups that have waited or popped recently. It is safe for concurrent use.
type Tracker struct {
	Deps
	cfg    Config
	ctx    context.Context // ends with Close
	cancel context.CancelFunc
	owners owners

	createdAt time.Time

	checksDue   chan struct{} // see ChecksDue
	checksTimer *time.Timer   // sends to it

	// mu guards the rest of the Tracker and all its groups, lists and waiters. Unexported methods expect it to be held,
	// and only unlocked releases it in between.
	mu           sync.Mutex
	capacity     int
	longList     int
	groups       map[Key]*Group
	bySource     index[Source, *Group]
	byQueue      index[ident.QueueKey, *Group]
	readers      index[ident.QueueKey, *Reader]
	waiters      int // pops and readers
	feed         feed
	jobs         [jobKinds]job
	repairsUntil time.Time // the slow listings so far have used up their share of the time until then
}

// New returns a Tracker. It starts goroutines when there is work, and they end when there is none.
func New(cfg Config, deps Deps) *Tracker {
	t := &Tracker{
		Deps: deps, cfg: cfg, createdAt: time.Now(), capacity: DefaultCapacity, longList: longList, feed: feed{signal: make(chan struct{}, 1)},
		groups: map[Key]*Group{}, bySource: index[Source, *Group]{}, byQueue: index[ident.QueueKey, *Group]{},
		readers: index[ident.QueueKey, *Reader]{},
	}
	t.ctx, t.cancel = context.WithCancel(context.Background())
	t.jobs = t.newJobs()
	t.checksDue = make(chan struct{}, 1)
	t.checksTimer = time.AfterFunc(time.Until(never), func() {
		select {
		case t.checksDue <- struct{}{}:
		default:
		}
	})
	return t
}

// ChecksDue receives a value when the feed has shown that the check of a job is due, as after a signal or a child's end.
func (t *Tracker) ChecksDue() <-chan struct{} { return t.checksDue }

// Close ends the background work. Pops that do not wait are still served correctly.
func (t *Tracker) Close() {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.cancel()
	t.checksTimer.Stop()
	for _, g := range t.groups {
		g.timer.Stop()
	}
}

// SetCapacity changes the size of the lists. It lets tests overflow them.
func (t *Tracker) SetCapacity(partitions int) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.capacity = partitions
}

// IsSubscribed reports whether a group is known to be registered on a queue.
func (t *Tracker) IsSubscribed(queue ident.QueueKey, group string) bool {
	return t.stateOf(queue, group) >= searching
}

// IsListed reports whether a group has a complete list.
func (t *Tracker) IsListed(queue ident.QueueKey, group string) bool {
	return t.stateOf(queue, group) == listed
}

func (t *Tracker) stateOf(queue ident.QueueKey, group string) groupState {
	t.mu.Lock()
	defer t.mu.Unlock()
	if g := t.groups[Key{Source{QueueKey: queue}, group}]; g != nil {
		return g.state
	}
	return removed
}

// open returns the group of a key, and keeps it from being removed for a while.
func (t *Tracker) open(key Key) *Group {
	g, now := t.groups[key], time.Now()
	if g == nil {
		g = newGroup(t, key)
		t.groups[key] = g
		t.bySource.add(key.Source, g)
		t.byQueue.add(key.QueueKey, g)
		t.startFeed()
	}
	g.usedAt = now
	return g
}

func (t *Tracker) remove(g *Group) {
	g.state, g.list = removed, nil
	delete(t.groups, g.key)
	t.bySource.remove(g.key.Source, g)
	t.byQueue.remove(g.key.QueueKey, g)
}

// unlocked runs f without the lock. The caller must expect that anything has changed when it returns.
func (t *Tracker) unlocked(f func()) {
	t.mu.Unlock()
	defer t.mu.Lock()
	f()
}

// read makes a database call without the lock.
func (t *Tracker) read(ctx context.Context, call func(context.Context, db.Querier) error) (err error) {
	t.unlocked(func() { err = t.Database.Read(ctx, call) })
	return err
}

// repairing runs work. If that panics, all groups start again, because everything that they know is only a hint.
func (t *Tracker) repairing(work func() error) error {
	err := panics.Catch(t.Log, work)
	if errors.Is(err, panics.ErrPanicked) {
		for _, g := range t.groups {
			g.forget(t.feed.readAt)
			// Advancing at once could panic again without end.
			g.timerAt = time.Now().Add(slowInterval)
			g.timer.Reset(slowInterval)
		}
	}
	return err
}

// logFirst logs an error, unless the previous call of its kind failed too.
func (t *Tracker) logFirst(err, previous error) {
	if err != nil && previous == nil && t.ctx.Err() == nil {
		t.Log.WarnContext(t.ctx, "cannot look for new messages", "error", wire.Clip(err.Error(), 300))
	}
}

// roundUp delays a time by up to step, so that the work of many groups is due at once and shares a call.
func roundUp(at time.Time, step time.Duration) time.Time {
	return at.Add(step - time.Duration(at.UnixNano())%step)
}

// afterRepairs returns the time of the nth periodic repair from now. It is the same for all groups, so that they share calls.
func (t *Tracker) afterRepairs(n time.Duration) time.Time {
	if t.cfg.Repair == 0 {
		return never
	}
	return t.createdAt.Add(time.Since(t.createdAt).Truncate(t.cfg.Repair) + n*t.cfg.Repair)
}

// after converts the database's relative times, so that the two clocks need not agree.
func after(now time.Time, seconds float64) time.Time {
	const year = 365 * 24 * 3600
	return now.Add(time.Duration(min(max(seconds, -year), year) * float64(time.Second)))
}

func earlier(a, b time.Time) time.Time {
	if b.Before(a) {
		return b
	}
	return a
}

func later(a, b time.Time) time.Time {
	if b.After(a) {
		return b
	}
	return a
}

// index holds a set for each key.
type index[K, V comparable] map[K]map[V]struct{}

func (x index[K, V]) add(key K, value V) {
	if x[key] == nil {
		x[key] = map[V]struct{}{}
	}
	x[key][value] = struct{}{}
}

func (x index[K, V]) remove(key K, value V) {
	if delete(x[key], value); len(x[key]) == 0 {
		delete(x, key)
	}
}
