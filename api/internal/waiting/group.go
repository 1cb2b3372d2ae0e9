package waiting

import (
	linked "container/list"
	"time"

	"regent.local/regent/api/internal/ident"
	"regent.local/regent/db"
)

// idleTimeout is how long a group is kept after its last pop.
const idleTimeout = 10 * time.Second

// groupState is what the server knows about a group.
//
//	direct        The pops name a partition or labels, and call the database themselves. Or the waiters are watches.
//	unsubscribed  The pops take any partition of a queue. The group's registration and settings are unknown.
//	searching     The settings are known, and the database searches on every attempt.
//	filling       Like searching, while the first listing runs. The list already receives the changes.
//	listed        The list has every partition that is ready before its horizon, and attempts take them from it.
//	removed       The Tracker no longer knows the group.
//
// A listed group wakes a pop for each ready partition. The others wake one for each change that is reported, and probe
// the database to learn when something becomes ready by time alone.
//
//	(new)            → direct, unsubscribed  a pop arrives
//	unsubscribed     → searching             a pop has subscribed
//	searching        → filling               a search came back short, or the periodic listing is due
//	filling          → listed                the listing fits into the list
//	filling, listed  → searching             the list overflows or reaches its horizon, or the first listing fails
//	all but direct   → unsubscribed          the queue or its groups have changed, or the feed has lost its position
//	all              → removed               no pop has waited or arrived for idleTimeout, unless it isKept
type groupState uint8

const (
	removed groupState = iota
	direct
	unsubscribed
	searching
	filling
	listed
)

// Group is a consumer group on one Source.
type Group struct {
	tracker  *Tracker
	key      Key
	state    groupState
	settings db.SubscriptionRow // from searching on
	list     *list              // while filling or listed
	resets   int                // tells the answers of the database from before a reset

	waiters map[*Waiter]struct{}
	idle    linked.List // the waiters that are not making an attempt, in the order in which they are woken
	// changes counts the reported changes that have not woken a pop yet. It is not used while the group is listed.
	changes int
	claims  map[chan struct{}]struct{} // each running claim closes its channel when the list has its outcome

	refusal   refusal
	leaseEnds int // tells a refusal from before the end of a lease

	priority readyPriority // only of a watched group

	caughtUp  bool // a search has found fewer messages than it could take
	misses    int  // consecutive probes that woke a pop in vain
	usedAt    time.Time
	touchedAt time.Time
	probeAt   time.Time
	dueAt     time.Time // see noteDue
	listAt    time.Time
	relistAt  time.Time // how far listAt may be brought forward; zero before the first listing
	enqueued  [jobKinds]bool

	timer   *time.Timer // calls advance
	timerAt time.Time
}

// refusal is the time for which a group's pause or limits are known to allow no delivery.
type refusal struct {
	until      time.Time
	leasesOnly bool // pops with autoAck are not refused
}

func newGroup(t *Tracker, key Key) *Group {
	now := time.Now()
	g := &Group{
		tracker: t, key: key, state: unsubscribed, waiters: map[*Waiter]struct{}{}, claims: map[chan struct{}]struct{}{},
		touchedAt: now, probeAt: never, dueAt: never, timerAt: now.Add(idleTimeout),
	}
	if key.Pinned || key.Queue == ident.DiscoveryQueue {
		g.state = direct
	}
	if key.watched {
		g.state, g.probeAt, g.priority.requests = direct, now, map[chan struct{}]struct{}{}
	}
	g.timer = time.AfterFunc(idleTimeout, func() {
		t.mu.Lock()
		defer t.mu.Unlock()
		g.timerAt = never
		g.advance()
	})
	return g
}

// advance does whatever the group's state calls for now, and sets the timer for the next time that it calls for
// something. Every change to a group ends with it. It looks only at the state and not at what has changed, so no
// wake-up depends on the order of events.
func (g *Group) advance() {
	if g.state != removed {
		_ = g.tracker.repairing(g.step)
	}
}

func (g *Group) step() error {
	t, now := g.tracker, time.Now()
	if (g.list != nil) != (g.state == filling || g.state == listed) {
		panic("waiting: the list of a group does not match its state")
	}
	if g.list != nil && (len(g.list.entries) > t.capacity || !g.list.horizon.After(now)) {
		g.dropList()
	}
	next := g.wakeWaiters(now)
	if t.ctx.Err() != nil {
		return nil
	}
	if len(g.waiters)+len(g.claims)+len(g.priority.requests) == 0 {
		switch {
		case now.Sub(g.usedAt) < idleTimeout:
			next = earlier(next, g.usedAt.Add(idleTimeout))
		case g.isKept(now):
			next = earlier(next, now.Add(idleTimeout))
		default:
			g.retire()
			return nil
		}
	}
	if g.list != nil {
		next = earlier(next, g.list.horizon)
	}
	next = earlier(next, t.enqueueDue(g, now))
	// A timer that is too early only calls advance once more, which is cheaper than moving it on every change.
	if next.Before(g.timerAt) {
		g.timerAt = next
		g.timer.Reset(next.Sub(now))
	}
	return nil
}

// wakeWaiters wakes as many idle pops as may find messages. It returns when it has to look again.
func (g *Group) wakeWaiters(now time.Time) (next time.Time) {
	next, wanted := never, g.changes
	if g.isPaused(now) {
		return g.list.pacing.until
	}
	if g.state == listed && g.idle.Len() > 0 {
		// The pops that are on their way to a claim will take ready partitions, and advance when they are done.
		coming := max(len(g.waiters)-g.idle.Len()-len(g.claims), 0)
		wanted = g.list.ready(now, coming+g.idle.Len()) - coming
		if at := g.list.queue.first(); at.After(now) {
			next = at
		}
	}
	refused := g.refusal.until.After(now)
	if refused {
		next = earlier(next, g.refusal.until)
	}
	for e := g.idle.Front(); e != nil && wanted > 0 && (!refused || g.refusal.leasesOnly); {
		w := e.Value.(*Waiter)
		if e = e.Next(); !refused || w.autoAck {
			w.wake()
			wanted--
		}
	}
	// A pop that finds messages passes its wake-up on, so one further attempt covers all remaining changes.
	g.changes = min(max(wanted, 0), len(g.waiters), 1)
	return next
}

// changed records a change that may have made something ready. update applies it to the list, if there is one.
func (g *Group) changed(update func(*list)) {
	if g.list != nil {
		update(g.list)
	}
	if g.key.watched && g.idle.Len() > 0 {
		g.probeWithin(handOver)
	} else if g.key.watched {
		g.probeWithin(0)
	}
	g.changes++
	g.misses = 0
	g.advance()
}

// leaseEnded is changed for the end of a lease, which may also have freed a slot or returned tokens.
func (g *Group) leaseEnded(update func(*list)) {
	if g.key.watched { // most leases leave nothing, and a probe costs less than a consumer that is woken in vain
		g.probeWithin(0)
		g.advance()
		return
	}
	g.refusal = refusal{}
	g.leaseEnds++
	g.changed(update)
}

// dropList makes the group search. One pop does so at once, because the list may have had a ready partition.
func (g *Group) dropList() {
	g.state, g.list, g.caughtUp = searching, nil, false
	g.changes++
}

// reset discards what is known about the group because of a change that was committed after unchangedAt. It wakes all
// pops, so that they subscribe again.
func (g *Group) reset(unchangedAt time.Time) {
	g.forget(unchangedAt)
	g.advance()
}

func (g *Group) forget(unchangedAt time.Time) {
	if g.state != direct {
		g.state, g.list = unsubscribed, nil
	}
	if g.key.watched {
		g.probeWithin(0)
	}
	g.resets++
	g.priority.expire()
	g.touchedAt = time.Now() // marking the group as active could bring it back if it has been deleted
	for w := range g.waiters {
		w.restarted = g.state != direct && !unchangedAt.After(w.enteredAt)
		w.wake()
	}
	g.refusal, g.leaseEnds = refusal{}, g.leaseEnds+1
}

// retire removes an unused group. Its last pops may have been answered from the list, and still count as activity.
func (g *Group) retire() {
	if g.usedAt.Sub(g.touchedAt) > idleTimeout {
		g.tracker.enqueue(touchJob, g)
	}
	g.timer.Stop()
	g.tracker.remove(g)
}
