package client

import (
	"context"
	"net/http"

	"regent.local/regent/api/sdk/go/rest"
	"regent.local/regent/api/wire"
)

// JobAction is what to do with a job.
type JobAction string

// The actions, by the names of their commands.
const (
	JobStatus  JobAction = "status"
	JobCancel  JobAction = "cancel"
	JobRetry   JobAction = "retry"
	JobRedrive JobAction = "redrive" // only for JobStep
	JobRerun   JobAction = "rerun"   // only for JobStep
)

// ForceCancel cancels a job without waiting for what runs or for its hook on_cancel, and returns its status.
func (c *Routes) ForceCancel(ctx context.Context, reference, group string) (wire.Job, error) {
	return Decoded[wire.Job](c.control(ctx, RetryIdempotent, []string{reference}, func(ctx context.Context) (*http.Response, error) {
		return c.ClientWithResponses.CancelJob(ctx, c.segment(reference), &rest.CancelJobParams{ConsumerGroup: Optional(group), Force: new(true)})
	}))
}

// Job applies an action to a job and returns its status. An empty group means all groups.
func (c *Routes) Job(ctx context.Context, action JobAction, reference, group string) (wire.Job, error) {
	return Decoded[wire.Job](c.control(ctx, RetryIdempotent, []string{reference}, func(ctx context.Context) (*http.Response, error) {
		switch action {
		case JobCancel:
			return c.ClientWithResponses.CancelJob(ctx, c.segment(reference), &rest.CancelJobParams{ConsumerGroup: Optional(group)})
		case JobRetry:
			return c.ClientWithResponses.RetryJob(ctx, c.segment(reference), &rest.RetryJobParams{ConsumerGroup: Optional(group)})
		}
		return c.GetJob(ctx, c.segment(reference), &rest.GetJobParams{ConsumerGroup: Optional(group), Explain: new(true)})
	}))
}
