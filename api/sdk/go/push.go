package regent

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"sync"
	"time"

	"github.com/google/uuid"

	"regent.local/regent/api/sdk/go/rest"
)

// Item is one message to be pushed.
type Item[T any] struct {
	// Value is the payload; it is encoded as JSON.
	Value T
	// Partition is the unit of ordering. Empty means the partition "Default".
	Partition string
	// ID is the deduplication key, at most 64 KiB. If it is empty, one is generated, so that a
	// retry after a connection error stores nothing twice.
	ID string
	// Key identifies the message's subject in a compacted queue, which keeps the latest message of
	// each key.
	Key string
	// Headers travel with the message.
	Headers *Headers
}

// Push stores messages in one queue, in order. It returns when they are committed, or written
// to the server's spool while the database is unavailable. After an error some may have been
// stored; pushing the same IDs again is safe. Errors from the server have type *Error.
func Push[T any](ctx context.Context, c *Client, queue string, items ...Item[T]) ([]rest.PushResult, error) {
	encoded, err := encodeItems(queue, items)
	if err != nil {
		return nil, err
	}
	return c.push(ctx, rest.PushRequest{Items: encoded})
}

// encodeItems encodes the payloads and gives every item an ID.
func encodeItems[T any](queue string, items []Item[T]) ([]rest.PushItem, error) {
	encoded := make([]rest.PushItem, len(items))
	for i, item := range items {
		payload, err := json.Marshal(item.Value)
		if err != nil {
			return nil, fmt.Errorf("encode message %d: %w", i, err)
		}
		id := item.ID
		if id == "" {
			id = uuid.Must(uuid.NewV7()).String()
		}
		encoded[i] = rest.PushItem{
			Queue: queue, Payload: payload, TransactionID: &id, Partition: optional(item.Partition), Key: optional(item.Key), Headers: copyHeaders(item.Headers),
		}
	}
	return encoded, nil
}

func optional(text string) *string {
	if text == "" {
		return nil
	}
	return &text
}

func (c *Client) push(ctx context.Context, body rest.PushRequest) (results []rest.PushResult, err error) {
	if slices.ContainsFunc(body.Items, func(m rest.PushItem) bool { return m.Headers != nil }) {
		if err := c.requireHeaders(ctx); err != nil {
			return nil, err
		}
	}
	err = c.retry(ctx, transient, func() error {
		received, err := receive[[]rest.PushResult](c.Push(ctx, body))
		if err != nil {
			return err
		}
		if received == nil {
			return errors.New("the push response is empty")
		}
		results = received
		for i := range results {
			if results[i].Status == "failed" {
				return itemError(&results[i])
			}
		}
		return nil
	})
	return results, err
}

// itemError returns the error of a failed item. The whole push is retried; the IDs prevent
// duplicates of the items that were stored.
func itemError(r *rest.PushResult) error {
	e := &Error{Status: http.StatusCreated, Text: "a message failed", Retryable: true}
	if r.Error != nil {
		e.Text = *r.Error
	}
	return e
}

// Batcher combines the messages of concurrent callers into fewer requests. It is safe for
// concurrent use. Call Close to send the remaining messages.
type Batcher[T any] struct {
	client *Client
	queue  string
	size   int
	linger time.Duration

	mu      sync.Mutex
	current *batch[T]
	running sync.WaitGroup
}

type batch[T any] struct {
	items []Item[T]
	timer *time.Timer
	done  chan struct{}
	err   error
}

// NewBatcher returns a Batcher that sends a batch when it has size messages, or linger after
// its first message.
func NewBatcher[T any](c *Client, queue string, size int, linger time.Duration) *Batcher[T] {
	return &Batcher[T]{client: c, queue: queue, size: max(size, 1), linger: linger}
}

// Push adds a message and returns when it is durable. Successive calls keep their order;
// concurrent calls have no defined order.
func (b *Batcher[T]) Push(ctx context.Context, item Item[T]) error {
	b.mu.Lock()
	if b.current == nil {
		fresh := &batch[T]{done: make(chan struct{})}
		fresh.timer = time.AfterFunc(b.linger, func() { b.flush(fresh) })
		b.current = fresh
	}
	pending := b.current
	pending.items = append(pending.items, item)
	full := len(pending.items) >= b.size
	b.mu.Unlock()
	if full {
		b.flush(pending)
	}
	select {
	case <-pending.done:
		return pending.err
	case <-ctx.Done():
		return ctx.Err() // the message is still sent
	}
}

func (b *Batcher[T]) flush(pending *batch[T]) {
	b.mu.Lock()
	if b.current != pending {
		b.mu.Unlock()
		return
	}
	b.current = nil
	b.running.Add(1)
	b.mu.Unlock()
	pending.timer.Stop()
	go func() {
		defer b.running.Done()
		_, pending.err = Push(context.Background(), b.client, b.queue, pending.items...)
		close(pending.done)
	}()
}

// Close sends the remaining messages and waits for them. Do not call Push afterwards.
func (b *Batcher[T]) Close() {
	b.mu.Lock()
	last := b.current
	b.mu.Unlock()
	if last != nil {
		b.flush(last)
	}
	b.running.Wait()
}
