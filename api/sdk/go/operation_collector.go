package regent

import (
	"context"
	"sync"
	"time"

	"regent.local/regent/api/sdk/go/rest"
)

// collector gathers the messages of concurrent callers into batches, for a Batcher and for shared pushes. A batch is
// sent when it is full, when it has waited for linger, or when fewer than atOnce requests to its destination are in flight.
type collector struct {
	atOnce, size, bytes int
	linger              time.Duration
	send                func([]collected) // sets the outcome of each message

	mu      sync.Mutex
	active  map[destination]*traffic
	running sync.WaitGroup
}

type destination struct{ queue, partition string }

// traffic is what is on its way to one destination.
type traffic struct {
	inFlight int
	next     *batch
}

type batch struct {
	messages []collected
	bytes    int
	timer    *time.Timer
	done     chan struct{}
}

// collected is one caller's message. Its outcome is set when its batch is done.
type collected struct {
	ctx  context.Context
	item rest.PushItem

	result rest.PushResult
	err    error
}

// reserve reports whether a request can start at once. The caller must then make it, and call finish.
func (c *collector) reserve(to destination) bool {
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
func (c *collector) finish(to destination) {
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
func (c *collector) push(ctx context.Context, to destination, item rest.PushItem) (rest.PushResult, error) {
	b, i := c.add(to, collected{ctx: ctx, item: item})
	select {
	case <-b.done:
		return b.messages[i].result, b.messages[i].err
	case <-ctx.Done():
		return rest.PushResult{}, ctx.Err()
	}
}

func (c *collector) add(to destination, m collected) (b *batch, position int) {
	c.mu.Lock()
	defer c.mu.Unlock()
	t := c.traffic(to)
	if t.next == nil {
		fresh := &batch{done: make(chan struct{})}
		fresh.timer = time.AfterFunc(c.linger, func() { c.flush(to, fresh) })
		t.next = fresh
	}
	b = t.next
	b.messages, b.bytes = append(b.messages, m), b.bytes+itemSize(m.item)
	if len(b.messages) >= c.size || b.bytes >= c.bytes || t.inFlight < c.atOnce {
		c.start(to, t)
	}
	return b, len(b.messages) - 1
}

// flush sends a batch unless that has happened.
func (c *collector) flush(to destination, b *batch) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if t := c.active[to]; t != nil && t.next == b {
		c.start(to, t)
	}
}

// close sends the remaining messages and waits for them.
func (c *collector) close() {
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
func (c *collector) traffic(to destination) *traffic {
	if c.active[to] == nil {
		c.active[to] = new(traffic)
	}
	return c.active[to]
}

// start sends the next batch. The mutex must be held.
func (c *collector) start(to destination, t *traffic) {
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

// itemSize returns the bytes of an item's payload and headers.
func itemSize(item rest.PushItem) int {
	size := len(item.Payload)
	for name, value := range orZero(item.Headers) {
		size += len(name) + len(value)
	}
	return size
}
