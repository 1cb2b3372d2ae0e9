package regent

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"regent.local/regent/api/sdk/go/rest"
)

// Message is one delivered message with its decoded payload.
type Message[T any] struct {
	Value T
	rest.PoppedMessage
}

// Consumer holds the options of Consume. The zero value is valid.
type Consumer struct {
	// Group is the consumer group. Empty means queue mode.
	Group string
	// Batch is the maximum number of messages per pop. The default is 100.
	Batch int
	// Wait is how long one pop waits for messages. The default is 20 seconds.
	Wait time.Duration
	// Lease is how long a batch stays reserved if the process dies. Consume renews it after every
	// third of this time. The default is 60 seconds.
	Lease time.Duration
	// From is where a new group starts: "all" (the default) or "new".
	From string
}

// ErrDead makes Consume move a message to the dead letters at once. Wrap it.
var ErrDead = errors.New("dead letter")

// errDecode dead-letters a payload that does not match the handler's type.
var errDecode = fmt.Errorf("%w: the payload cannot be decoded", ErrDead)

// Consume calls handle for each message of a queue, in order within each partition, until ctx
// is done. Returning nil acknowledges the message. An error is a failed attempt: the message
// is redelivered until the queue's retryLimit is reached. Delivery is at least once. When ctx
// is done, the running handler finishes and the rest of the batch is released.
func Consume[T any](ctx context.Context, c *Client, queue string, o Consumer, handle func(context.Context, Message[T]) error) error {
	o = o.complete()
	for ctx.Err() == nil {
		got, err := c.pop(ctx, queue, o)
		if err != nil {
			if ctx.Err() != nil {
				return nil
			}
			return err
		}
		if got == nil || len(got.Messages) == 0 {
			continue
		}
		if err := work(ctx, c, o, got, handle); err != nil {
			return err
		}
	}
	return nil
}

func (o Consumer) complete() Consumer {
	if o.Batch <= 0 {
		o.Batch = 100
	}
	if o.Wait <= 0 {
		o.Wait = 20 * time.Second
	}
	if o.Lease <= 0 {
		o.Lease = time.Minute
	}
	if o.From == "" {
		o.From = "all"
	}
	return o
}

func (c *Client) pop(ctx context.Context, queue string, o Consumer) (got *rest.PopResponse, err error) {
	wait, timeout, lease := true, int(o.Wait.Milliseconds()), max(int(o.Lease.Seconds()), 1)
	params := &rest.PopQueueParams{Batch: &o.Batch, Wait: &wait, Timeout: &timeout, LeaseSeconds: &lease, ConsumerGroup: optional(o.Group), SubscriptionMode: &o.From}
	err = c.retry(ctx, func() error {
		r, err := c.PopQueueWithResponse(ctx, queue, params)
		if err != nil {
			return err
		}
		got = r.JSON200
		return Check(r.HTTPResponse, r.Body)
	})
	return got, err
}

// work processes and acknowledges one batch.
func work[T any](ctx context.Context, c *Client, o Consumer, got *rest.PopResponse, handle func(context.Context, Message[T]) error) error {
	settled := context.WithoutCancel(ctx)
	renewing, stop := context.WithCancel(settled)
	defer stop()
	go c.renew(renewing, got.LeaseID, o.Lease)

	acks := make([]rest.AckItem, 0, len(got.Messages))
	for i := range got.Messages {
		m := &got.Messages[i]
		if ctx.Err() != nil {
			acks = append(acks, ack(m, "retry", nil))
			continue
		}
		err := handleOne(settled, m, handle)
		status := "completed"
		switch {
		case errors.Is(err, ErrDead):
			status = "dlq"
		case err != nil:
			status = "failed"
		}
		acks = append(acks, ack(m, status, err))
		if err != nil {
			break // the server releases the rest of the batch
		}
	}
	return c.settle(settled, o.Group, acks)
}

func handleOne[T any](ctx context.Context, m *rest.PoppedMessage, handle func(context.Context, Message[T]) error) error {
	message := Message[T]{PoppedMessage: *m}
	if err := json.Unmarshal(m.Data, &message.Value); err != nil {
		return fmt.Errorf("%w: %w", errDecode, err)
	}
	return handle(ctx, message)
}

func ack(m *rest.PoppedMessage, status string, cause error) rest.AckItem {
	partition := m.PartitionID.String()
	item := rest.AckItem{TransactionID: &m.TransactionID, PartitionID: &partition, LeaseID: &m.LeaseID, Status: &status}
	if cause != nil {
		text := cause.Error()
		item.Error = &text
	}
	return item
}

// settle acknowledges a batch. If the lease has expired, the messages are redelivered.
func (c *Client) settle(ctx context.Context, group string, acks []rest.AckItem) error {
	return c.retry(ctx, func() error {
		r, err := c.AckBatchWithResponse(ctx, rest.AckBatchRequest{Acknowledgments: acks, ConsumerGroup: optional(group)})
		if err != nil {
			return err
		}
		return Check(r.HTTPResponse, r.Body)
	})
}

// renew extends a lease until ctx ends.
func (c *Client) renew(ctx context.Context, lease string, length time.Duration) {
	seconds := max(int32(length/time.Second), 1)
	for {
		select {
		case <-ctx.Done():
			return
		case <-time.After(max(length, time.Second) / 3):
		}
		// A renewal that fails is tried again at the next turn; the lease still runs.
		_, _ = c.ExtendLeaseWithResponse(ctx, lease, rest.ExtendLeaseJSONRequestBody{Seconds: &seconds})
	}
}
