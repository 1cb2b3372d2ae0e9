package regent

import (
	"context"
	"math"
	"sync"
	"time"
)

const forever time.Duration = math.MaxInt64

// process is shared by all workers, because a crash ends them all.
var process = gate{changed: make(chan struct{})}

// gate finds the message that crashes a process. A suspect is a message that the server has marked "alone". One suspect at
// a time has the turn, until its ack is answered. A crash is blamed on it only while nothing else runs.
//
// The gate therefore closes when a suspect arrives: no ordinary call starts, and no worker pops. But a handler can run for
// hours, so all suspects together keep it closed for only one lease time, and wait for the running calls for only the first
// half. The time is granted again when the process has had no suspect for as long.
//
// A suspect that runs alone holds the gate, which then stays closed until the server knows that it must not blame the suspect.
// If a crash interrupts such a shared run, the server makes the next one exclusive: the suspect holds the gate from before the
// running calls have ended until its own end. The Python and TypeScript clients have the same rules.
type gate struct {
	mu       sync.Mutex
	suspects []*pass       // the first has the turn, and the others wait for it
	running  int           // calls, except abandoned ones
	changed  chan struct{} // closed and replaced when a wait may have ended

	closedAt time.Time     // moved forward by the intervals without a suspect
	limit    time.Duration // how long it stays closed from then
	leftAt   time.Time     // when a suspect last left
}

// pass is the place of one lease in the gate.
type pass struct{ inside, holds bool }

// enter reports whether a call may start. One that has the turn always may.
func (g *gate) enter(p *pass, hasTurn bool) bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	if !hasTurn && !g.isOpen() {
		return false
	}
	g.running++
	p.inside = true
	return true
}

// leave records that a call has ended or has been abandoned. It can be repeated.
func (g *gate) leave(p *pass) {
	g.mu.Lock()
	defer g.mu.Unlock()
	if !p.inside {
		return
	}
	p.inside = false
	g.running--
	if len(g.suspects) > 0 {
		g.announce()
	}
}

// blocks reports whether ordinary calls must wait.
func (g *gate) blocks() bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	return !g.isOpen()
}

// awaitOpen waits until the gate is open or ctx is done.
func (g *gate) awaitOpen(ctx context.Context) {
	g.mu.Lock()
	defer g.mu.Unlock()
	for !g.isOpen() && ctx.Err() == nil {
		g.await(ctx, g.limit, g.isOpen)
		g.await(ctx, forever, func() bool { return !g.isHeld() })
	}
}

// takeTurn waits until a suspect may start. It fails if another one outlasts the closed gate. Otherwise call endTurn afterward.
func (g *gate) takeTurn(ctx context.Context, p *pass, leaseTime time.Duration) bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	if len(g.suspects) == 0 {
		var used time.Duration
		if time.Since(g.leftAt) < leaseTime {
			used = g.leftAt.Sub(g.closedAt)
		}
		g.closedAt, g.limit = time.Now().Add(-used), leaseTime
	}
	g.suspects = append(g.suspects, p)
	g.await(ctx, g.limit, func() bool { return g.suspects[0] == p })
	g.await(ctx, g.limit/2, func() bool { return g.running == 0 })
	if g.suspects[0] != p || ctx.Err() != nil {
		g.remove(p)
		return false
	}
	return true
}

// hold keeps the gate closed for the suspect that has the turn, and reports whether no call is running. It waits for that if the
// run is exclusive, and otherwise declines if one is or the time is up.
func (g *gate) hold(ctx context.Context, p *pass, exclusive bool) bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	p.holds = exclusive || g.running == 0 && !g.isTimeUp()
	g.await(ctx, forever, func() bool { return !p.holds || g.running == 0 })
	return p.holds && g.running == 0
}

// share ends a hold.
func (g *gate) share(p *pass) {
	g.mu.Lock()
	defer g.mu.Unlock()
	p.holds = false
	g.announce()
}

// wantsToOpen reports whether only a hold keeps the gate closed.
func (g *gate) wantsToOpen() bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.isHeld() && g.isTimeUp()
}

func (g *gate) endTurn(p *pass) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.remove(p)
}

// isOpen needs the mutex held, as do the remaining methods.
func (g *gate) isOpen() bool { return len(g.suspects) == 0 || g.isTimeUp() && !g.isHeld() }

func (g *gate) isHeld() bool { return len(g.suspects) > 0 && g.suspects[0].holds }

func (g *gate) isTimeUp() bool { return time.Since(g.closedAt) >= g.limit }

func (g *gate) remove(p *pass) {
	p.holds = false
	g.suspects, g.leftAt = without(g.suspects, p), time.Now()
	g.announce()
}

func (g *gate) announce() {
	close(g.changed)
	g.changed = make(chan struct{})
}

// await returns when a condition holds, ctx is done, or the gate has been closed for the given time.
func (g *gate) await(ctx context.Context, closedFor time.Duration, holds func() bool) {
	for !holds() && ctx.Err() == nil && time.Since(g.closedAt) < closedFor {
		changed, expired := g.changed, time.After(closedFor-time.Since(g.closedAt))
		g.mu.Unlock()
		select {
		case <-changed:
		case <-expired:
		case <-ctx.Done():
		}
		g.mu.Lock()
	}
}
