package client

import (
	"context"
	"encoding/json"
	"net/http"

	"regent.local/regent/api/sdk/go/rest"
)

// Workers returns a wire.WorkerList.
func (c *Routes) Workers(ctx context.Context) (json.RawMessage, error) {
	return c.control(ctx, RetryIdempotent, nil, func(ctx context.Context) (*http.Response, error) { return c.ListWorkers(ctx) })
}

// Tasks returns a wire.TaskStatsPage of up to MaxPage tasks, with their activity in the last seconds.
func (c *Routes) Tasks(ctx context.Context, seconds int32, after string) (json.RawMessage, error) {
	return c.control(ctx, RetryIdempotent, nil, func(ctx context.Context) (*http.Response, error) {
		return c.ListTaskStats(ctx, &rest.ListTaskStatsParams{Seconds: &seconds, Limit: new(int32(MaxPage)), After: Optional(after)})
	})
}

// TaskHistory returns the wire.TaskHistory of a task, or of all if queue is empty.
func (c *Routes) TaskHistory(ctx context.Context, queue string, seconds int32) (json.RawMessage, error) {
	return c.control(ctx, RetryIdempotent, nil, func(ctx context.Context) (*http.Response, error) {
		return c.GetTaskHistory(ctx, &rest.GetTaskHistoryParams{Queue: Optional(queue), Seconds: &seconds})
	})
}

// TaskErrors returns the wire.TaskErrors of a task.
func (c *Routes) TaskErrors(ctx context.Context, queue string) (json.RawMessage, error) {
	return c.control(ctx, RetryIdempotent, nil, func(ctx context.Context) (*http.Response, error) {
		return c.ListTaskErrors(ctx, &rest.ListTaskErrorsParams{Queue: queue})
	})
}

// Definitions returns the wire.TaskDefinitions of a task.
func (c *Routes) Definitions(ctx context.Context, queue string) (json.RawMessage, error) {
	return c.control(ctx, RetryIdempotent, []string{queue}, func(ctx context.Context) (*http.Response, error) {
		return c.ListDefinitions(ctx, c.segment(queue))
	})
}

// Retire stops using a definition, and returns the same as Definitions.
func (c *Routes) Retire(ctx context.Context, queue string, number int32) (json.RawMessage, error) {
	return c.control(ctx, RetryIdempotent, []string{queue}, func(ctx context.Context) (*http.Response, error) {
		return c.RetireDefinition(ctx, c.segment(queue), rest.RetireDefinitionRequest{Number: number})
	})
}

// Adopt makes a queue a task, and returns a wire.KindChange.
func (c *Routes) Adopt(ctx context.Context, queue string, dryRun bool) (json.RawMessage, error) {
	return c.control(ctx, RetryIdempotent, []string{queue}, func(ctx context.Context) (*http.Response, error) {
		return c.AdoptTask(ctx, c.segment(queue), rest.KindChangeRequest{DryRun: &dryRun})
	})
}

// Detach makes a task a log, and returns a wire.KindChange.
func (c *Routes) Detach(ctx context.Context, queue string, dryRun bool) (json.RawMessage, error) {
	return c.control(ctx, RetryIdempotent, []string{queue}, func(ctx context.Context) (*http.Response, error) {
		return c.DetachTask(ctx, c.segment(queue), rest.KindChangeRequest{DryRun: &dryRun})
	})
}
