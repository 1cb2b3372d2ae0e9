package regent

import (
	"cmp"
	"context"
	"encoding/base64"
	"fmt"
	"iter"
	"net/http"
	"time"

	"regent.local/regent/api/sdk/go/rest"
)

// Timer is a message to push later.
type Timer struct {
	// Key identifies the timer within its queue.
	Key string
	// Delay counts from the database's current time.
	Delay time.Duration
	// Value is the payload; it is encoded as JSON.
	Value any
	// Partition is "Default" if empty.
	Partition string
	// ID is the transaction id of the message. If it is empty, the message's id is used.
	ID string
	// Headers travel with the message.
	Headers *Headers
	// At, unless it is zero, is the time to fire by the database's clock. Delay must then be 0. A past time is due at once.
	At time.Time
	// Priority needs an unordered queue.
	Priority Priority
	// MessageKey is the key of the message, as Item.Key is in a push.
	MessageKey string
}

// encode returns the payload, and At unless the timer has a delay instead.
func (t Timer) encode() (payload []byte, at *time.Time, err error) {
	if !t.At.IsZero() {
		if at = new(t.At.UTC()); t.Delay != 0 {
			return nil, nil, fmt.Errorf("timer %q must have either Delay or At", t.Key)
		}
	}
	if payload, err = encodeJSON(t.Value); err != nil {
		return nil, nil, fmt.Errorf("encode timer %q: %w", t.Key, err)
	}
	return payload, at, nil
}

// headers returns those of the pending timer, which include the priority and the message's key.
func (t Timer) headers() *Headers {
	headers := t.Priority.addTo(t.Headers)
	if t.MessageKey != "" {
		headers = cmp.Or(headers, &Headers{})
		(*headers)[messageKeyHeader] = t.MessageKey
	}
	return headers
}

func (t Timer) operation(queue string) (rest.TimerOperation, error) {
	payload, at, err := t.encode()
	if err != nil {
		return rest.TimerOperation{}, err
	}
	var delayMs *float64
	if at == nil {
		delayMs = new(float64(t.Delay) / float64(time.Millisecond))
	}
	return rest.TimerOperation{
		Op: "schedule", Queue: queue, TimerKey: t.Key, DelayMs: delayMs, DeliverAt: at,
		Payload: new(base64.StdEncoding.EncodeToString(payload)), Partition: optional(t.Partition), Txn: optional(t.ID), Headers: t.headers(),
	}, nil
}

// Timers manages the timers of one queue. It is safe for concurrent use.
type Timers struct {
	client *Client
	queue  string
}

// NewTimers returns the timers of a queue, which need not exist yet.
func NewTimers(c *Client, queue string) *Timers { return &Timers{c, queue} }

// Schedule creates a timer, or replaces the pending one with its key.
func (t *Timers) Schedule(ctx context.Context, timer Timer) (rest.TimerResult, error) {
	op, err := timer.operation(t.queue)
	if err != nil {
		return rest.TimerResult{}, err
	}
	return t.apply(ctx, op, rateLimited)
}

// Cancel deletes a timer. It returns false if the timer does not exist, which includes that it has fired.
func (t *Timers) Cancel(ctx context.Context, key string) (bool, error) {
	result, err := t.apply(ctx, rest.TimerOperation{Op: "cancel", Queue: t.queue, TimerKey: key}, rateLimited)
	return result.Ok, err
}

// Get returns a pending timer, with its stored payload in base64. Found is false if there is none.
func (t *Timers) Get(ctx context.Context, key string) (rest.TimerLookup, error) {
	return call[rest.TimerLookup](ctx, t.client, transient, func(ctx context.Context) (*http.Response, error) { return t.client.GetTimer(ctx, t.queue, key) })
}

// List yields the pending timers whose keys start with prefix, in byte order. An error ends the sequence.
func (t *Timers) List(ctx context.Context, prefix string) iter.Seq2[rest.Timer, error] {
	return pages[rest.Timer](ctx, t.client, func(ctx context.Context, after *string) (*http.Response, error) {
		return t.client.ListTimers(ctx, t.queue, &rest.ListTimersParams{Prefix: optional(prefix), After: after})
	})
}

func (t *Timers) apply(ctx context.Context, op rest.TimerOperation, retryable func(error) bool) (result rest.TimerResult, err error) {
	ops := []rest.TimerOperation{op}
	err = t.client.sending(ctx, scheduled(ops), func(ctx context.Context) (err error) {
		result, err = postOne[rest.TimerResult](ctx, t.client, retryable, t.client.ApplyTimersWithBody, ops[0])
		return err
	})
	return result, err
}
