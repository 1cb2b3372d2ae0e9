package regent

import (
	"context"
	"net/http"
	"time"

	"regent.local/regent/api/sdk/go/rest"
)

// maxBatchBytes is the size of messages at which a batch is sent. It is far below the server's limit for a request.
const maxBatchBytes = 4 << 20

// Batcher combines the messages of concurrent callers into fewer requests. It is safe for
// concurrent use. Call Close to send the remaining messages.
type Batcher[T any] struct {
	client    *Client
	queue     string
	collector collector[rest.PushItem, rest.PushResult]
}

// NewBatcher returns a Batcher that sends a batch when it has size messages or 4 MiB, or linger after
// its first message.
func NewBatcher[T any](c *Client, queue string, size int, linger time.Duration) *Batcher[T] {
	return &Batcher[T]{c, queue, collector[rest.PushItem, rest.PushResult]{
		size: size, bytes: maxBatchBytes, linger: linger, sizeOf: itemSize, send: c.pushSeparately,
	}}
}

// Push adds a message and returns when it is durable. Successive calls keep their order;
// concurrent calls have no defined order. An invalid message does not affect the others.
func (b *Batcher[T]) Push(ctx context.Context, item Item[T]) error {
	encoded, err := encodeItems(b.queue, []Item[T]{item})
	if err != nil {
		return err
	}
	return b.client.sending(ctx, pushed(encoded), func(ctx context.Context) error {
		_, err := b.collector.push(ctx, destination{}, encoded[0]) // if ctx ends, the message is still sent
		return err
	})
}

// Close sends the remaining messages and waits for them. Do not call Push afterwards.
func (b *Batcher[T]) Close() { b.collector.close() }

// pushSeparately pushes the messages of different callers and sets the error of each. It halves a request that is
// rejected for its content until it has found the messages that cause this.
func (c *Client) pushSeparately(messages []collectedPush) {
	items := make([]rest.PushItem, len(messages))
	for i := range messages {
		items[i] = messages[i].item
	}
	results, err := c.push(context.Background(), items, false)
	if half := len(items) / 2; half > 0 && (hasStatus(err, http.StatusBadRequest) || hasStatus(err, http.StatusRequestEntityTooLarge)) {
		c.pushSeparately(messages[:half])
		c.pushSeparately(messages[half:])
		return
	}
	for i := range messages {
		switch {
		case !hasStatus(err, http.StatusCreated):
			messages[i].err = err
		case results[i].Status == "failed":
			messages[i].err = itemError(&results[i])
		}
	}
}
