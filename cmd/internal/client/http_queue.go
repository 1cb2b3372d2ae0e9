package client

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"net/http"

	"regent.local/regent/api/sdk/go/rest"
)

// Queues returns a wire.QueueList.
func (c *Routes) Queues(ctx context.Context) (json.RawMessage, error) {
	return c.request(ctx, "list queues", RetryIdempotent, func(ctx context.Context) (*http.Response, error) {
		return c.ListQueues(ctx, &rest.ListQueuesParams{})
	})
}

// Queue returns a queue in detail. If it has more than maxPartitions, they may be left out.
func (c *Routes) Queue(ctx context.Context, name string, maxPartitions int32) (json.RawMessage, error) {
	return c.ofQueue(ctx, "show", name, func(ctx context.Context) (*http.Response, error) {
		return c.GetQueue(ctx, c.segment(name), upTo(maxPartitions))
	})
}

// upTo sets the parameter maxPartitions, which the generated methods lack.
func upTo(partitions int32) rest.RequestEditorFn {
	return func(_ context.Context, r *http.Request) error {
		r.URL.RawQuery = fmt.Sprint("maxPartitions=", partitions)
		return nil
	}
}

// RetentionPreview returns what retention would delete from a queue.
func (c *Routes) RetentionPreview(ctx context.Context, name string) (json.RawMessage, error) {
	return c.ofQueue(ctx, "preview", name, func(ctx context.Context) (*http.Response, error) { return c.GetRetentionPreview(ctx, c.segment(name)) })
}

// QueueDeletionPreview counts what the deletion of a queue would affect.
func (c *Routes) QueueDeletionPreview(ctx context.Context, name string) (json.RawMessage, error) {
	return c.ofQueue(ctx, "delete", name, func(ctx context.Context) (*http.Response, error) {
		return c.GetQueueDeletionPreview(ctx, c.segment(name))
	})
}

// ofQueue sends a request about a queue and maps 404 to ErrNoQueue.
func (c *Routes) ofQueue(ctx context.Context, verb, name string, send send) (json.RawMessage, error) {
	if err := c.CheckPathNames(name); err != nil {
		return nil, err
	}
	body, err := c.Call(ctx, RetryIdempotent, send)
	switch {
	case notFound(err):
		return nil, noQueueError(name)
	case err != nil:
		return nil, fmt.Errorf("%s %q: %w", verb, name, err)
	}
	return body, nil
}

// Configure encodes the body itself, because the generated types cannot send the null that resets
// an option.
func (c *Routes) Configure(ctx context.Context, req ConfigureRequest) (json.RawMessage, error) {
	payload, err := json.Marshal(req)
	if err != nil {
		return nil, fmt.Errorf("configure %q: %w", req.Queue, err)
	}
	return c.request(ctx, fmt.Sprintf("configure %q", req.Queue), RetryIdempotent, func(ctx context.Context) (*http.Response, error) {
		return c.ConfigureQueueWithBody(ctx, JSONType, bytes.NewReader(payload))
	})
}

// DeleteQueue deletes a queue with everything in it.
func (c *Routes) DeleteQueue(ctx context.Context, name string) error {
	_, err := c.request(ctx, fmt.Sprintf("delete %q", name), RetryUnsent, func(ctx context.Context) (*http.Response, error) {
		return c.ClientWithResponses.DeleteQueue(ctx, c.segment(name))
	}, name)
	return err
}
