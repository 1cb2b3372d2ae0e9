package regent

import (
	"context"
	"errors"
	"net/http"
	"time"

	"regent.local/regent/api/sdk/go/rest"
)

// ensureInterval is how often a producer sends a definition again. The server keeps that of a deleted queue for five
// times as long.
const ensureInterval = time.Minute

// ensureQueue creates the queue of a task for a producer, unless it exists.
func (c *Client) ensureQueue(ctx context.Context, queue string, d *rest.QueueDefinition, retryable func(error) bool) error {
	if c.checks == nil {
		return c.createQueue(ctx, queue, d, retryable)
	}
	sent, repeated := c.checks.definitions.Load(queue)
	if !repeated {
		if err := c.createQueue(ctx, queue, d, retryable); err != nil {
			return err
		}
		c.checks.definitions.Store(queue, time.Now())
	} else if time.Since(sent.(time.Time)) >= ensureInterval && c.checks.definitions.CompareAndSwap(queue, sent, time.Now()) {
		// After any other failure, the server may still spool the push.
		if err := c.once().createQueue(ctx, queue, d, retryable); isLog(err) {
			c.checks.definitions.Delete(queue)
			return err
		}
	}
	return nil
}

// isLog reports whether a definition was refused because its queue is a log.
func isLog(err error) bool {
	response, ok := errors.AsType[*Error](err)
	return ok && response.Status == http.StatusConflict && response.invalid == "kind"
}

// ensureQueueForPush is ensureQueue for a job that a spool can take. During an outage it returns the definition, which
// must then be part of the push.
func (c *Client) ensureQueueForPush(ctx context.Context, queue string, d *rest.QueueDefinition) (*rest.QueueDefinition, error) {
	isOutage := func(err error) bool {
		response, ok := errors.AsType[*Error](err)
		return ok && response.Status == http.StatusServiceUnavailable && response.isRegents
	}
	err := c.ensureQueue(ctx, queue, d, func(err error) bool { return transient(err) && !isOutage(err) })
	if isOutage(err) {
		return d, nil
	}
	return nil, err
}

func (c *Client) createQueue(ctx context.Context, queue string, d *rest.QueueDefinition, retryable func(error) bool) error {
	_, err := call[rest.EnsureJobQueueResponse](ctx, c, retryable, func(ctx context.Context) (*http.Response, error) {
		return c.EnsureJobQueue(ctx, queue, *d)
	})
	return err
}

// defineQueue creates the queue of a task for a worker that will report itself, or applies the definition in force.
func (c *Client) defineQueue(ctx context.Context, queue string, d *rest.QueueDefinition) (warnings []string, err error) {
	reports := func(_ context.Context, r *http.Request) error {
		r.URL.RawQuery = "reports=true"
		return nil
	}
	response, err := call[rest.DefineJobQueueResponse](ctx, c, transient, func(ctx context.Context) (*http.Response, error) {
		return c.DefineJobQueue(ctx, queue, *d, reports)
	})
	return response.Warnings, err
}
