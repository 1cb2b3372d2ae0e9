package client

import (
	"context"
	"encoding/json"
	"net/http"

	"regent.local/regent/api/sdk/go/rest"
	"regent.local/regent/db"
)

// WorkerClient is the part of Client that shows tasks, their workers and their definitions.
type WorkerClient interface {
	// Workers returns a wire.WorkerList.
	Workers(ctx context.Context) (json.RawMessage, error)
	// Tasks returns a wire.TaskStatsPage of up to MaxPage tasks, with their activity in the last seconds.
	Tasks(ctx context.Context, seconds int32, after string) (json.RawMessage, error)
	// TaskHistory returns the wire.TaskHistory of a task, or of all if queue is empty.
	TaskHistory(ctx context.Context, queue string, seconds int32) (json.RawMessage, error)
	// TaskErrors returns the wire.TaskErrors of a task.
	TaskErrors(ctx context.Context, queue string) (json.RawMessage, error)
	// Definitions returns the wire.TaskDefinitions of a task.
	Definitions(ctx context.Context, queue string) (json.RawMessage, error)
	// Retire stops using a definition, and returns the same as Definitions.
	Retire(ctx context.Context, queue string, number int32) (json.RawMessage, error)
	// Adopt makes a queue a task, and returns a wire.KindChange.
	Adopt(ctx context.Context, queue string, dryRun bool) (json.RawMessage, error)
	// Detach makes a task a log, and returns a wire.KindChange.
	Detach(ctx context.Context, queue string, dryRun bool) (json.RawMessage, error)
}

// Workers implements Client.
func (c *HTTP) Workers(ctx context.Context) (json.RawMessage, error) {
	return c.control(ctx, RetryIdempotent, nil, func(ctx context.Context) (*http.Response, error) { return c.ListWorkers(ctx) })
}

// Tasks implements Client.
func (c *HTTP) Tasks(ctx context.Context, seconds int32, after string) (json.RawMessage, error) {
	return c.control(ctx, RetryIdempotent, nil, func(ctx context.Context) (*http.Response, error) {
		return c.ListTaskStats(ctx, &rest.ListTaskStatsParams{Seconds: &seconds, Limit: new(int32(MaxPage)), After: Optional(after)})
	})
}

// TaskHistory implements Client.
func (c *HTTP) TaskHistory(ctx context.Context, queue string, seconds int32) (json.RawMessage, error) {
	return c.control(ctx, RetryIdempotent, nil, func(ctx context.Context) (*http.Response, error) {
		return c.GetTaskHistory(ctx, &rest.GetTaskHistoryParams{Queue: Optional(queue), Seconds: &seconds})
	})
}

// TaskErrors implements Client.
func (c *HTTP) TaskErrors(ctx context.Context, queue string) (json.RawMessage, error) {
	return c.control(ctx, RetryIdempotent, nil, func(ctx context.Context) (*http.Response, error) {
		return c.ListTaskErrors(ctx, &rest.ListTaskErrorsParams{Queue: queue})
	})
}

// Definitions implements Client.
func (c *HTTP) Definitions(ctx context.Context, queue string) (json.RawMessage, error) {
	return c.control(ctx, RetryIdempotent, []string{queue}, func(ctx context.Context) (*http.Response, error) {
		return c.ListDefinitions(ctx, queue)
	})
}

// Retire implements Client.
func (c *HTTP) Retire(ctx context.Context, queue string, number int32) (json.RawMessage, error) {
	return c.control(ctx, RetryIdempotent, []string{queue}, func(ctx context.Context) (*http.Response, error) {
		return c.RetireDefinition(ctx, queue, rest.RetireDefinitionRequest{Number: number})
	})
}

// Adopt implements Client.
func (c *HTTP) Adopt(ctx context.Context, queue string, dryRun bool) (json.RawMessage, error) {
	return c.control(ctx, RetryIdempotent, []string{queue}, func(ctx context.Context) (*http.Response, error) {
		return c.AdoptTask(ctx, queue, rest.KindChangeRequest{DryRun: &dryRun})
	})
}

// Detach implements Client.
func (c *HTTP) Detach(ctx context.Context, queue string, dryRun bool) (json.RawMessage, error) {
	return c.control(ctx, RetryIdempotent, []string{queue}, func(ctx context.Context) (*http.Response, error) {
		return c.DetachTask(ctx, queue, rest.KindChangeRequest{DryRun: &dryRun})
	})
}

// Workers implements Client.
func (c *SQL) Workers(ctx context.Context) (json.RawMessage, error) {
	return document(ctx, c.Run, RetryIdempotent, func() (json.RawMessage, error) { return c.Queries.ListWorkers(ctx, nil) })
}

// Tasks implements Client.
func (c *SQL) Tasks(ctx context.Context, seconds int32, after string) (json.RawMessage, error) {
	return document(ctx, c.Run, RetryIdempotent, func() (json.RawMessage, error) {
		return c.Queries.ListTaskStats(ctx, db.ListTaskStatsParams{Sort: "name", Seconds: seconds, MaxRows: MaxPage, After: Optional(after), TenantID: OwnTenant()})
	})
}

// TaskHistory implements Client.
func (c *SQL) TaskHistory(ctx context.Context, queue string, seconds int32) (json.RawMessage, error) {
	return document(ctx, c.Run, RetryIdempotent, func() (json.RawMessage, error) {
		return c.Queries.GetTaskHistory(ctx, db.GetTaskHistoryParams{Queue: Optional(queue), Seconds: seconds, TenantID: OwnTenant()})
	})
}

// TaskErrors implements Client.
func (c *SQL) TaskErrors(ctx context.Context, queue string) (json.RawMessage, error) {
	return document(ctx, c.Run, RetryIdempotent, func() (json.RawMessage, error) { return c.Queries.ListTaskErrors(ctx, queue, nil) })
}

// Definitions implements Client.
func (c *SQL) Definitions(ctx context.Context, queue string) (json.RawMessage, error) {
	return document(ctx, c.Run, RetryIdempotent, func() (json.RawMessage, error) { return c.Queries.ListDefinitions(ctx, queue, nil) })
}

// Retire implements Client.
func (c *SQL) Retire(ctx context.Context, queue string, number int32) (json.RawMessage, error) {
	return document(ctx, c.write, RetryIdempotent, func() (json.RawMessage, error) {
		return c.Queries.RetireDefinition(ctx, db.RetireDefinitionParams{Queue: queue, Number: number})
	})
}

// Adopt implements Client.
func (c *SQL) Adopt(ctx context.Context, queue string, dryRun bool) (json.RawMessage, error) {
	return document(ctx, c.write, RetryIdempotent, func() (json.RawMessage, error) {
		return c.Queries.AdoptTask(ctx, db.AdoptTaskParams{Queue: queue, DryRun: dryRun})
	})
}

// Detach implements Client.
func (c *SQL) Detach(ctx context.Context, queue string, dryRun bool) (json.RawMessage, error) {
	return document(ctx, c.write, RetryIdempotent, func() (json.RawMessage, error) {
		return c.Queries.DetachTask(ctx, db.DetachTaskParams{Queue: queue, DryRun: dryRun})
	})
}
