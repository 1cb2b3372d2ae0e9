package regent

import (
	"context"
	"net/http"
	"time"

	"regent.local/regent/api/sdk/go/rest"
)

// ensureInterval is how often a producer sends a definition again. The server keeps that of a deleted queue for five
// times as long.
const ensureInterval = time.Minute

// ensureQueue creates the queue of a task for a producer, unless it exists.
func (c *Client) ensureQueue(ctx context.Context, queue string, d *rest.QueueDefinition) error {
	if c.checks == nil {
		_, err := c.createQueue(ctx, queue, d)
		return err
	}
	sent, repeated := c.checks.definitions.Load(queue)
	if !repeated {
		if _, err := c.createQueue(ctx, queue, d); err != nil {
			return err
		}
		c.checks.definitions.Store(queue, time.Now())
	} else if time.Since(sent.(time.Time)) >= ensureInterval && c.checks.definitions.CompareAndSwap(queue, sent, time.Now()) {
		_, _ = c.once().createQueue(ctx, queue, d) // after a failure, the server may still spool the push
	}
	return nil
}

func (c *Client) createQueue(ctx context.Context, queue string, d *rest.QueueDefinition) (created bool, err error) {
	response, err := sendDefinition[rest.EnsureJobQueueResponse](ctx, c, c.EnsureJobQueue, queue, *d)
	return response.Created, err
}

// defineQueue creates the queue of a task for a worker that will report itself, or applies the definition in force.
func (c *Client) defineQueue(ctx context.Context, queue string, d *rest.QueueDefinition) (warnings []string, err error) {
	response, err := sendDefinition[rest.DefineJobQueueResponse](ctx, c, c.DefineJobQueue, queue, *d, func(_ context.Context, r *http.Request) error {
		r.URL.RawQuery = "reports=true"
		return nil
	})
	return response.Warnings, err
}
