package regent

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"time"
)

const (
	// sharedBytes is the size at which a shared request is sent. It stays below the 1 MiB that many proxies allow.
	sharedBytes = 512 << 10
	// maxSharedSize is the size above which a message gains nothing from sharing.
	maxSharedSize = 64 << 10
)

// errSendAlone is the outcome of a message that needs a request of its own.
var errSendAlone = errors.New("the message must be sent alone")

// collector gathers the messages of concurrent callers into batches, for a Batcher, shared pushes and calls to journals. A batch
// is sent when it is full, when it has waited for linger, or when fewer than atOnce requests to its destination are in flight.
type collector[M, R any] struct {
	atOnce, size, bytes int
	linger              time.Duration
	sizeOf              func(M) int
	expected            func() int              // if set, a batch with this many messages waits for no more
	send                func([]collected[M, R]) // sets the outcome of each message

	mu      sync.Mutex
	active  map[destination]*traffic[M, R]
	running sync.WaitGroup
}

type destination struct{ queue, partition string }

// traffic is what is on its way to one destination.
type traffic[M, R any] struct {
	inFlight int
	next     *batch[M, R]
}

type batch[M, R any] struct {
	messages []collected[M, R]
	bytes    int
	timer    *time.Timer
	done     chan struct{}
}

// collected is one caller's message. Its outcome is set when its batch is done.
type collected[M, R any] struct {
	ctx  context.Context
	item M

	result R
	err    error
}

// reserve reports whether a request can start at once. The caller must then make it, and call finish.
func (c *collector[M, R]) reserve(to destination) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	t := c.traffic(to)
	if t.inFlight >= c.atOnce {
		return false
	}
	t.inFlight++
	return true
}

// finish records the end of a request.
func (c *collector[M, R]) finish(to destination) {
	c.mu.Lock()
	defer c.mu.Unlock()
	t := c.active[to]
	t.inFlight--
	switch {
	case t.next != nil && t.inFlight < c.atOnce:
		c.start(to, t)
	case t.next == nil && t.inFlight == 0:
		delete(c.active, to)
	}
}

// push adds a message to the next batch, and waits for its outcome or the end of ctx.
func (c *collector[M, R]) push(ctx context.Context, to destination, item M) (R, error) {
	b, i := c.add(to, collected[M, R]{ctx: ctx, item: item})
	select {
	case <-b.done:
		return b.messages[i].result, b.messages[i].err
	case <-ctx.Done():
		return *new(R), ctx.Err()
	}
}

func (c *collector[M, R]) add(to destination, m collected[M, R]) (b *batch[M, R], position int) {
	c.mu.Lock()
	defer c.mu.Unlock()
	t := c.traffic(to)
	if t.next == nil {
		fresh := &batch[M, R]{done: make(chan struct{})}
		fresh.timer = time.AfterFunc(c.linger, func() { c.flush(to, fresh) })
		t.next = fresh
	}
	b = t.next
	b.messages, b.bytes = append(b.messages, m), b.bytes+c.sizeOf(m.item)
	isFull := len(b.messages) >= c.size || b.bytes >= c.bytes || c.expected != nil && len(b.messages) >= c.expected()
	if isFull || t.inFlight < c.atOnce {
		c.start(to, t)
	}
	return b, len(b.messages) - 1
}

// flush sends a batch unless that has happened.
func (c *collector[M, R]) flush(to destination, b *batch[M, R]) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if t := c.active[to]; t != nil && t.next == b {
		c.start(to, t)
	}
}

// close sends the remaining messages and waits for them.
func (c *collector[M, R]) close() {
	c.mu.Lock()
	for to, t := range c.active {
		if t.next != nil {
			c.start(to, t)
		}
	}
	c.mu.Unlock()
	c.running.Wait()
}

// traffic needs the mutex held.
func (c *collector[M, R]) traffic(to destination) *traffic[M, R] {
	if c.active == nil {
		c.active = map[destination]*traffic[M, R]{}
	}
	if c.active[to] == nil {
		c.active[to] = new(traffic[M, R])
	}
	return c.active[to]
}

// start sends the next batch. The mutex must be held.
func (c *collector[M, R]) start(to destination, t *traffic[M, R]) {
	b := t.next
	t.next = nil
	t.inFlight++
	b.timer.Stop()
	c.running.Go(func() {
		c.send(b.messages)
		c.finish(to)
		close(b.done)
	})
}

// sendWanted makes one request for the messages whose callers are still waiting, and ends it when none is. request returns a
// result for each. If it is refused, any of several messages can be the cause, so each must be sent alone.
func sendWanted[M, R any](ctx context.Context, messages []collected[M, R], request func(context.Context, []M) ([]R, error)) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	wanted, items := make([]*collected[M, R], 0, len(messages)), make([]M, 0, len(messages))
	for i := range messages {
		m := &messages[i]
		if m.err = m.ctx.Err(); m.err == nil {
			wanted, items = append(wanted, m), append(items, m.item)
		}
	}
	if len(wanted) == 0 {
		return
	}
	var gone atomic.Int64
	leave := func() {
		if gone.Add(1) == int64(len(wanted)) {
			cancel()
		}
	}
	for _, m := range wanted {
		defer context.AfterFunc(m.ctx, leave)()
	}
	results, err := request(ctx, items)
	if err != nil && !transient(err) && len(wanted) > 1 {
		err = errSendAlone
	}
	for i, m := range wanted {
		m.err = err
		if err == nil {
			m.result = results[i]
		}
	}
}
