package client

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"

	"regent.local/regent/api/sdk/go/rest"
)

// Queues implements Client.
func (c *HTTP) Queues(ctx context.Context) (json.RawMessage, error) {
	body, err := c.Call(ctx, RetryIdempotent, func(ctx context.Context) (*http.Response, error) { return c.ListQueues(ctx, &rest.ListQueuesParams{}) })
	if err != nil {
		return nil, fmt.Errorf("list queues: %w", err)
	}
	return body, nil
}

// Queue implements Client.
func (c *HTTP) Queue(ctx context.Context, name string, maxPartitions int32) (json.RawMessage, error) {
	return c.ofQueue(ctx, "show", name, func(ctx context.Context) (*http.Response, error) {
		return c.GetQueue(ctx, name, upTo(maxPartitions))
	})
}

// upTo sets the parameter maxPartitions, which the generated methods lack.
func upTo(partitions int32) rest.RequestEditorFn {
	return func(_ context.Context, r *http.Request) error {
		r.URL.RawQuery = fmt.Sprint("maxPartitions=", partitions)
		return nil
	}
}

// RetentionPreview implements Client.
func (c *HTTP) RetentionPreview(ctx context.Context, name string) (json.RawMessage, error) {
	return c.ofQueue(ctx, "preview", name, func(ctx context.Context) (*http.Response, error) { return c.GetRetentionPreview(ctx, name) })
}

// ofQueue sends a request about a queue and maps 404 to ErrNoQueue.
func (c *HTTP) ofQueue(ctx context.Context, verb, name string, send send) (json.RawMessage, error) {
	if err := CheckPathNames(name); err != nil {
		return nil, err
	}
	body, err := c.Call(ctx, RetryIdempotent, send)
	var status *StatusError
	switch {
	case errors.As(err, &status) && status.Status == http.StatusNotFound:
		return nil, noQueueError(name)
	case err != nil:
		return nil, fmt.Errorf("%s %q: %w", verb, name, err)
	}
	return body, nil
}

// Configure encodes the body itself, because the generated types cannot send the null that resets
// an option.
func (c *HTTP) Configure(ctx context.Context, req ConfigureRequest) (json.RawMessage, error) {
	payload, err := json.Marshal(req)
	if err != nil {
		return nil, fmt.Errorf("configure %q: %w", req.Queue, err)
	}
	body, err := c.Call(ctx, RetryIdempotent, func(ctx context.Context) (*http.Response, error) {
		return c.ConfigureQueueWithBody(ctx, JSONType, bytes.NewReader(payload))
	})
	if err != nil {
		return nil, fmt.Errorf("configure %q: %w", req.Queue, err)
	}
	return body, nil
}

// DeleteQueue implements Client.
func (c *HTTP) DeleteQueue(ctx context.Context, name string) (json.RawMessage, error) {
	if err := CheckPathNames(name); err != nil {
		return nil, err
	}
	body, err := c.Call(ctx, RetryUnsent, func(ctx context.Context) (*http.Response, error) { return c.Client.DeleteQueue(ctx, name) })
	if err != nil {
		return nil, fmt.Errorf("delete %q: %w", name, err)
	}
	return body, nil
}
