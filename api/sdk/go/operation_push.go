package regent

import (
	"context"
	"fmt"
	"net/http"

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
	// Priority needs an unordered queue.
	Priority Priority
}

// Push stores messages in one queue, in order. It returns when they are committed, or written
// to the server's spool while the database is unavailable. After an error some may have been
// stored; pushing the same IDs again is safe. Errors from the server have type *Error.
func Push[T any](ctx context.Context, c *Client, queue string, items ...Item[T]) (results []rest.PushResult, err error) {
	encoded, err := encodeItems(queue, items)
	if err != nil {
		return nil, err
	}
	err = c.sending(ctx, pushed(encoded), func(ctx context.Context) (err error) {
		results, err = c.push(ctx, encoded, len(items) == 1 && items[0].ID == "" && items[0].Key == "")
		return err
	})
	return results, err
}

// encodeItems encodes the payloads and gives every item an ID.
func encodeItems[T any](queue string, items []Item[T]) ([]rest.PushItem, error) {
	encoded, err := encodeWithoutIDs(queue, items)
	for i := range encoded {
		if encoded[i].TransactionID == nil {
			encoded[i].TransactionID = new(newID())
		}
	}
	return encoded, err
}

// encodeWithoutIDs leaves missing IDs to the database, for pushes that are never retried.
func encodeWithoutIDs[T any](queue string, items []Item[T]) ([]rest.PushItem, error) {
	encoded := make([]rest.PushItem, len(items))
	for i, item := range items {
		payload, err := item.payload(queue, i)
		if err != nil {
			return nil, err
		}
		encoded[i] = rest.PushItem{
			Queue: queue, Payload: payload, TransactionID: optional(item.ID), Partition: optional(item.Partition), Key: optional(item.Key),
			Headers: item.Priority.addTo(item.Headers),
		}
	}
	return encoded, nil
}

// optional returns nil for the zero value.
func optional[T comparable](value T) *T {
	if value == *new(T) {
		return nil
	}
	return &value
}

// push stores items with retries. With mayShare there is one, whose first attempt may be part of another request.
func (c *Client) push(ctx context.Context, items []rest.PushItem, mayShare bool) (results []rest.PushResult, err error) {
	err = c.retry(ctx, transient, func() error {
		ctx, cancel := c.attempt(ctx)
		defer cancel()
		send := c.pushOnce
		if mayShare {
			send, mayShare = c.pushShared, false
		}
		received, err := send(ctx, items)
		if err != nil {
			return err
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

// pushOnce makes one request, and returns a result for each item.
func (c *Client) pushOnce(ctx context.Context, items []rest.PushItem) ([]rest.PushResult, error) {
	results, err := receive[[]rest.PushResult](c.Push(ctx, rest.PushRequest{Items: items}))
	if err == nil && len(results) != len(items) {
		return nil, fmt.Errorf("the response has %d results for %d messages", len(results), len(items))
	}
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
