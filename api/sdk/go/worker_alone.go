package regent

import (
	"context"
	"sync"
	"time"
)

// process is shared by all workers, because a crash ends them all.
var process = gate{turn: make(chan struct{}, 1)}

// gate lets a message that may have crashed a consumer run while no other handler does, so that another crash can be
// blamed on it. It is closed from the moment that such a message arrives until its ack is answered. No other call
// starts in that time, and no worker pops.
type gate struct {
	turn chan struct{} // has an element while a message waits for the running calls to end, or runs alone

	mu       sync.Mutex
	suspects int           // messages that have the turn or wait for it
	opened   chan struct{} // closed when the last of them has gone; nil while there are none
	running  int           // calls, except abandoned ones
	idle     chan struct{} // if not nil, closed when running reaches 0

	// A handler can run for hours, or wait for another one, so the wait for the running calls has a limit. No further
	// wait begins until the calls that outlasted it have ended, and the next is twice as long.
	waits    int // that have reached their limit
	doubled  int // the number of those since the last successful wait
	outlasts int // running calls that began before the latest of them
}

// pass is one call's place in the gate.
type pass struct {
	inside bool
	waits  int // gate.waits when the call began
}

// enter reports whether a call may start. One that has the turn always may.
func (g *gate) enter(p *pass, hasTurn bool) bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.suspects > 0 && !hasTurn {
		return false
	}
	g.running++
	*p = pass{true, g.waits}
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
	if p.waits < g.waits {
		g.outlasts--
	}
	if g.running--; g.running == 0 && g.idle != nil {
		close(g.idle)
		g.idle = nil
	}
}

// awaitOpen waits until the gate is open or ctx is done.
func (g *gate) awaitOpen(ctx context.Context) {
	g.mu.Lock()
	opened := g.opened
	g.mu.Unlock()
	if opened != nil {
		select {
		case <-opened:
		case <-ctx.Done():
		}
	}
}

// takeTurn closes the gate and waits until no call is running. If it succeeds, call endTurn afterward.
func (g *gate) takeTurn(ctx context.Context, limit time.Duration) bool {
	g.addSuspects(1)
	select {
	case g.turn <- struct{}{}:
	case <-ctx.Done():
		g.addSuspects(-1)
		return false
	}
	idle := g.awaitIdle(ctx, limit)
	if !idle {
		g.endTurn()
	}
	return idle
}

func (g *gate) endTurn() {
	<-g.turn
	g.addSuspects(-1)
}

func (g *gate) addSuspects(n int) {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.suspects == 0 {
		g.opened = make(chan struct{})
	}
	if g.suspects += n; g.suspects == 0 {
		close(g.opened)
		g.opened = nil
	}
}

func (g *gate) awaitIdle(ctx context.Context, limit time.Duration) bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.running > 0 && g.outlasts == 0 {
		idle, expired := make(chan struct{}), time.After(limit<<g.doubled)
		g.idle = idle
		g.mu.Unlock()
		select {
		case <-idle:
		case <-expired:
		case <-ctx.Done():
		}
		g.mu.Lock()
		if g.running > 0 && ctx.Err() == nil {
			g.waits, g.doubled, g.outlasts = g.waits+1, g.doubled+1, g.running
		}
	}
	if g.running == 0 {
		g.doubled = 0
	}
	return g.running == 0
}
