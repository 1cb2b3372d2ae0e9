package regent

import (
	"context"
	"net/http"
	"sync"
	"time"

	"regent.local/regent/api/sdk/go/rest"
)

// maxBatchBytes is the size of payloads at which a batch is sent. It is far below the server's limit for a request.
const maxBatchBytes = 4 << 20

// Batcher combines the messages of concurrent callers into fewer requests. It is safe for
// concurrent use. Call Close to send the remaining messages.
type Batcher[T any] struct {
	client *Client
	queue  string
	size   int
	linger time.Duration

	mu      sync.Mutex
	current *batch
	running sync.WaitGroup
}

type batch struct {
	items []rest.PushItem
	bytes int
	timer *time.Timer
	done  chan struct{}
	errs  []error // one for each item
}

// NewBatcher returns a Batcher that sends a batch when it has size messages or 4 MiB, or linger after
// its first message.
func NewBatcher[T any](c *Client, queue string, size int, linger time.Duration) *Batcher[T] {
	return &Batcher[T]{client: c, queue: queue, size: max(size, 1), linger: linger}
}

// Push adds a message and returns when it is durable. Successive calls keep their order;
// concurrent calls have no defined order. An invalid message does not affect the others.
func (b *Batcher[T]) Push(ctx context.Context, item Item[T]) error {
	encoded, err := encodeItems(b.queue, []Item[T]{item})
	if err != nil {
		return err
	}
	return b.client.sending(ctx, pushed(encoded), func(ctx context.Context) error { return b.add(ctx, encoded[0]) })
}

func (b *Batcher[T]) add(ctx context.Context, item rest.PushItem) error {
	b.mu.Lock()
	if b.current == nil {
		fresh := &batch{done: make(chan struct{})}
		fresh.timer = time.AfterFunc(b.linger, func() { b.flush(fresh) })
		b.current = fresh
	}
	pending := b.current
	index := len(pending.items)
	pending.items, pending.bytes = append(pending.items, item), pending.bytes+len(item.Payload)
	if len(pending.items) >= b.size || pending.bytes >= maxBatchBytes {
		b.start()
	}
	b.mu.Unlock()
	select {
	case <-pending.done:
		return pending.errs[index]
	case <-ctx.Done():
		return ctx.Err() // the message is still sent
	}
}

// flush sends a batch unless that has happened.
func (b *Batcher[T]) flush(pending *batch) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.current == pending {
		b.start()
	}
}

// start sends the current batch. The mutex must be held.
func (b *Batcher[T]) start() {
	pending := b.current
	b.current = nil
	pending.timer.Stop()
	b.running.Go(func() {
		pending.errs = b.client.pushSeparately(pending.items)
		close(pending.done)
	})
}

// Close sends the remaining messages and waits for them. Do not call Push afterwards.
func (b *Batcher[T]) Close() {
	b.mu.Lock()
	if b.current != nil {
		b.start()
	}
	b.mu.Unlock()
	b.running.Wait()
}

// pushSeparately pushes the messages of different callers and returns an error or nil for each. It halves a request
// that is rejected for its content until it has found the messages that cause this.
func (c *Client) pushSeparately(items []rest.PushItem) []error {
	results, err := c.push(context.Background(), items)
	if half := len(items) / 2; half > 0 && (hasStatus(err, http.StatusBadRequest) || hasStatus(err, http.StatusRequestEntityTooLarge)) {
		return append(c.pushSeparately(items[:half]), c.pushSeparately(items[half:])...)
	}
	errs := make([]error, len(items))
	for i := range errs {
		switch {
		case !hasStatus(err, http.StatusCreated):
			errs[i] = err
		case results[i].Status == "failed":
			errs[i] = itemError(&results[i])
		}
	}
	return errs
}
