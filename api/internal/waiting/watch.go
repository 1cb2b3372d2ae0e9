package waiting

import (
	"context"
	"time"
)

// handOver is how long the consumer that a write has woken has for its pop. If messages are ready after that, because
// it is full or gone or has not taken them all, a probe wakes the others.
const handOver = 100 * time.Millisecond

// Watch waits until some of the groups may have messages in their queues, and returns their positions in keys. It
// returns none if ctx ends first or the server is stopping. It delivers nothing and registers no group.
//
// Watches have Groups of their own, which are never listed, so that any number of idle ones share a probe. Unlike a pop,
// a watch makes no first attempt. Instead, whatever may leave a message ready makes a probe due, and a probe that is due
// runs as soon as a watch waits. A watch that follows another therefore loses nothing in between, and makes no call.
func (t *Tracker) Watch(ctx context.Context, keys []Key) (woken []int, err error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	// The first read would wake all groups. After a failed one, the caller should learn of the outage as a pop would.
	if t.feed.position == "" || t.feed.err != nil {
		if err := t.sync(context.WithoutCancel(ctx)); err != nil {
			return nil, err
		}
	}
	signal, waiters := make(chan struct{}, 1), make([]*Waiter, len(keys))
	for i, key := range keys {
		key.watched = true
		w := t.enter(key, false, signal)
		waiters[i], w.element = w, w.group.idle.PushBack(w)
		w.group.advance()
	}
	t.unlocked(func() {
		select {
		case <-signal:
		case <-ctx.Done():
		case <-t.Stopping:
		}
	})
	for i, w := range waiters {
		if w.woken {
			woken = append(woken, i)
		}
		w.woken = false // the probe after handOver passes the wake-up on
		w.leaveIdle()
		w.leave()
	}
	return woken, nil
}

// noteDue takes the result of a probe, and wakes all watches if a delay that the previous probe reported has ended. A waiting
// pop has usually taken the message by then. But its worker may postpone it again because it does not understand it, and an
// idle worker that does would otherwise never pop.
func (g *Group) noteDue(seconds float64, now time.Time) {
	if !g.dueAt.After(now) {
		g.changes = max(g.changes, g.idle.Len())
	}
	g.dueAt = never
	if seconds > 0 && seconds != longLease.Seconds() { // with that value, _pending_row only asks to check a short lease again
		g.dueAt = after(now, seconds)
	}
}

// probeWithin makes a probe due after at most the given time.
func (g *Group) probeWithin(delay time.Duration) {
	at := time.Now()
	if delay > 0 {
		at = roundUp(at.Add(delay), checkStep)
	}
	g.probeAt = earlier(g.probeAt, at)
}
