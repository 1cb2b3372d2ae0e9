package regent

import (
	"cmp"
	"context"
	"encoding/json"
	"net/http"
	"time"

	"regent.local/regent/api/sdk/go/rest"
)

// Queue administers one queue. It is safe for concurrent use.
type Queue struct {
	client *Client
	name   string
}

// NewQueue returns the queue with the given name. It makes no request.
func NewQueue(c *Client, name string) *Queue { return &Queue{c, name} }

// Configure creates the queue or changes its options. Options that are nil keep their values, and those named in
// reset, such as "retryLimit", get their defaults. The result's Warnings name the options that have no effect.
func (q *Queue) Configure(ctx context.Context, options rest.ConfigureOptions, reset ...string) (rest.ConfigureResponse, error) {
	members := map[string]json.RawMessage{}
	for _, name := range reset {
		members[name] = nil
	}
	text, err := encodeJSON(options)
	if err := cmp.Or(err, json.Unmarshal(text, &members)); err != nil {
		return rest.ConfigureResponse{}, err
	}
	return post[rest.ConfigureResponse](ctx, q.client, transient, q.client.ConfigureQueueWithBody, map[string]any{"queue": q.name, "options": members})
}

// Pause stops deliveries to all groups. Pushes and acks continue.
func (q *Queue) Pause(ctx context.Context) (rest.QueuePause, error) {
	return call[rest.QueuePause](ctx, q.client, transient, func(ctx context.Context) (*http.Response, error) { return q.client.PauseQueue(ctx, q.name) })
}

// Resume ends a pause. Groups that were paused separately stay paused.
func (q *Queue) Resume(ctx context.Context) (rest.QueuePause, error) {
	return call[rest.QueuePause](ctx, q.client, transient, func(ctx context.Context) (*http.Response, error) { return q.client.ResumeQueue(ctx, q.name) })
}

// RedriveOptions selects dead letters. The zero value selects all of the queue.
type RedriveOptions struct {
	Group, Partition string
	// ID is a transaction id.
	ID string
	// Error is text that the dead letter's error must contain.
	Error string
	// AllGroups delivers each message to every group, including those that have already handled it, and not only to the one that failed.
	AllGroups bool
}

// Redrive pushes again the selected dead letters that exist now, and returns the totals. After an error, these are the
// totals so far.
func (q *Queue) Redrive(ctx context.Context, o RedriveOptions) (total rest.RedriveResponse, err error) {
	c := q.client
	body := rest.DeadLetterBatchRequest{
		Queue: &q.name, ConsumerGroup: optional(o.Group), Partition: optional(o.Partition), TransactionID: optional(o.ID), Error: optional(o.Error),
		AllGroups: optional(o.AllGroups),
	}
	// The database's time is the upper bound, so that a message that fails again is not redriven again.
	summary, err := call[struct{ At time.Time }](ctx, c, transient, func(ctx context.Context) (*http.Response, error) {
		return c.SummarizeDeadLetters(ctx, &rest.SummarizeDeadLettersParams{Queue: &q.name})
	})
	body.To = new(summary.At.Format(time.RFC3339Nano))
	for more := err == nil; more; more = body.After != nil {
		var step rest.RedriveResponse
		step, err = post[rest.RedriveResponse](ctx, c, transient, c.RedriveDeadLettersWithBody, body)
		total.Moved += step.Moved
		total.Duplicate += step.Duplicate
		total.Failed += step.Failed
		total.Busy += step.Busy
		total.Gone += step.Gone
		total.Kept, body.After = append(total.Kept, step.Kept...), step.Next
	}
	return total, err
}
