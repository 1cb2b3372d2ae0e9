package regent

import (
	"context"
	"errors"
	"fmt"
	"runtime/debug"
	"slices"
	"strings"
)

// This file decides which calls of a run may overlap. Steps and spawns may overlap each other, and waits for children may
// overlap each other and spawns. Any other wait is alone. The calls that the function of SpawnFrom makes in its own
// goroutine are part of that spawn.

const sequentialForm = "a wait cannot run beside other calls; finish them first, as in g.Wait() and then regent.Sleep"

// runCall is a step, wait or spawn that is in progress.
type runCall struct {
	entryKey
	// goroutine is slow to find, so a call has it only if it begins during a stream, is one, or suspends the run.
	goroutine goroutine
	// isStream means that it is a spawn which calls a function of the application.
	isStream bool
	// isInSpawn means that such a function has made it.
	isInSpawn bool
	// order is its place in the journal, which lists and rewinds the entries in the order of their calls.
	order int32
	ended chan struct{}
}

// goroutine has the numbers of a goroutine and of the one that has started it.
type goroutine struct{ id, creator string }

func currentGoroutine() (g goroutine) {
	stack := string(debug.Stack())
	g.id, _, _ = strings.Cut(strings.TrimPrefix(stack, "goroutine "), " ")
	_, creation, _ := strings.Cut(stack, " in goroutine ")
	g.creator, _, _ = strings.Cut(creation, "\n")
	return g
}

func (c *runCall) mayOverlap(other *runCall) bool {
	isForChildren := func(c *runCall) bool {
		return c.kind == kindSpawn || c.kind == kindChildWait || c.kind == kindStep && c.isInSpawn
	}
	return c.isInSpawn && c.goroutine == other.goroutine || !c.isWait() && !other.isWait() || isForChildren(c) && isForChildren(other)
}

// enter begins a call. Unless it returns an error, the caller must call leave.
func (r *jobRun) enter(kind, name string, isStream bool) (*runCall, error) {
	c := &runCall{kind: kind, name: name, isStream: isStream, ended: make(chan struct{})}
	if err := r.admit(c); err != nil {
		return nil, err
	}
	err := r.open()
	r.assignOrders()
	if err == nil && r.interruption() != nil {
		err = r.check()
	}
	if err != nil {
		r.leave(c)
	}
	return c, err
}

func (r *jobRun) admit(c *runCall) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	first := c.entryKey
	c.number = r.uses[first]
	if err := r.checkLocked(); err != nil {
		return err
	}
	if err := checkName(c.name); err != nil {
		return r.stopLocked(misuse("%v: %w", c.entryKey, err))
	}
	if c.number > 0 && c.kind != kindSignalWait && c.kind != kindChildWait && c.kind != kindMailboxWait {
		return r.stopLocked(misuse("the name %q is used for more than one %s; in a loop, add a number to it", c.name, c.kind))
	}
	if c.isStream || slices.ContainsFunc(r.calls, func(other *runCall) bool { return other.isStream }) {
		c.goroutine = currentGoroutine()
		c.isInSpawn = slices.ContainsFunc(r.calls, func(other *runCall) bool { return other.goroutine == c.goroutine })
	}
	for _, other := range r.calls {
		if !c.mayOverlap(other) {
			return r.stopLocked(misuse("%v cannot begin while %v is in progress: %s", c.entryKey, other.entryKey, sequentialForm))
		}
	}
	if !c.isWait() || c.kind == kindMailboxWait || c.kind == kindMailboxClose {
		for i := range r.failures {
			r.failures[i].isPast = true
		}
	}
	if c.kind != kindPatch { // all calls for a patch share one entry
		r.uses[first]++
	}
	r.calls = append(r.calls, c)
	r.unordered = append(r.unordered, c)
	return nil
}

// assignOrders gives each call that has begun the place of its entry, or else the next one. It must follow open.
func (r *jobRun) assignOrders() {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, c := range r.unordered {
		entry, isKnown := r.entries[c.entryKey]
		if !isKnown {
			entry, isKnown = r.retrying[c.entryKey]
		}
		c.order = r.lastOrder + 1
		if c.kind == kindPatch { // it only tells the journal how far the run has come
			continue
		}
		if isKnown {
			c.order = orZero(entry.Call)
		}
		r.lastOrder = max(r.lastOrder, c.order)
	}
	r.unordered = nil
}

func (r *jobRun) leave(c *runCall) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.calls = slices.DeleteFunc(r.calls, func(other *runCall) bool { return other == c })
	close(c.ended)
}

// awaitCalls returns when ctx is done, or when no call is in progress that selects accepts. That runs with the mutex held.
func (r *jobRun) awaitCalls(ctx context.Context, selects func(*runCall) bool) {
	for ctx.Err() == nil {
		r.mu.Lock()
		i := slices.IndexFunc(r.calls, selects)
		if i < 0 {
			r.mu.Unlock()
			return
		}
		ended := r.calls[i].ended
		r.mu.Unlock()
		select {
		case <-ended:
		case <-ctx.Done():
		}
	}
}

// awaitSteps delays a call that is about to return a suspension, a cancellation or a step's failure until the running steps
// have ended. An errgroup would cancel them halfway, and their effects would be missing from the journal.
func (r *jobRun) awaitSteps(ctx context.Context, err error) {
	if _, hasFailed := errors.AsType[*StepFailedError](err); hasFailed || errors.Is(err, ErrSuspended) || errors.Is(err, ErrJobCanceled) {
		r.awaitCalls(ctx, func(c *runCall) bool { return c.kind == kindStep })
	}
}

// awaitSpawns lets the spawns end that run beside a wait for children. It leaves out those that may themselves be waiting for
// that wait: a spawn whose function is in a wait, or may have started the wait's goroutine.
func (r *jobRun) awaitSpawns(ctx context.Context, wait *runCall) {
	r.mu.Lock()
	wait.goroutine = currentGoroutine()
	r.mu.Unlock()
	r.awaitCalls(ctx, func(c *runCall) bool {
		if !c.isStream {
			return c.kind == kindSpawn
		}
		isWaiting := slices.ContainsFunc(r.calls, func(other *runCall) bool { return other.isWait() && other.goroutine == c.goroutine })
		return !isWaiting && (c.goroutine.creator == wait.goroutine.creator || c.goroutine.creator == wait.goroutine.id)
	})
}

// end is called when the handler has returned err in the same goroutine. It waits for the calls that are still in progress.
func (r *jobRun) end(err error) {
	r.mu.Lock()
	r.ended = true
	unseen := r.suspendedBy
	if i := slices.IndexFunc(r.calls, (*runCall).isWait); i >= 0 && r.stopped == nil {
		unseen = r.calls[i]
	} else if unseen != nil && (err != nil || unseen.goroutine == currentGoroutine()) {
		unseen = nil
	}
	if unseen != nil && r.ctx.Err() == nil {
		r.stopLocked(misuse("the function has returned without the result of %v: wait for its goroutine, and return its error", unseen.entryKey))
	}
	r.mu.Unlock()
	r.awaitCalls(context.Background(), func(*runCall) bool { return true })
}

// describeRunningStep names the step that is in progress, if there is only one.
func (r *jobRun) describeRunningStep() string {
	r.mu.Lock()
	defer r.mu.Unlock()
	steps := slices.DeleteFunc(slices.Clone(r.calls), func(c *runCall) bool { return c.kind != kindStep })
	if len(steps) != 1 {
		return "a step"
	}
	return fmt.Sprint(steps[0].entryKey)
}
