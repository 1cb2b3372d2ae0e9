package httpapi

import (
	"context"
	"net/http"

	"github.com/danielgtaylor/huma/v2"

	"regent.local/regent/api/internal/auth"
	"regent.local/regent/api/wire"
	"regent.local/regent/db"
)

type kindInput struct {
	Queue string `path:"queue" doc:"Name of the queue, percent-encoded." example:"emails"`
	Body  wire.KindChangeRequest
}

// registerKinds adds the routes that turn a log into a task, and back.
func (h *definitionHandler) registerKinds(api *router) {
	const path = "/api/v1/resources/queues/{queue}/"
	operation := func(id, verb, previousKind, summary, description string) huma.Operation {
		example := wire.KindChange{
			Queue: "emails", PreviousKind: previousKind, Changed: true, DryRun: true, ConsumerGroup: "__QUEUE_MODE__", Jobs: 12, OtherGroups: []string{"audit"},
		}
		return huma.Operation{
			OperationID: id, Method: http.MethodPost, Path: path + verb, Tags: []string{"queues"}, Summary: summary, Description: description,
			Errors:      []int{http.StatusNotFound, http.StatusConflict},
			RequestBody: requiredBody("Whether to change anything.", map[string]any{"dryRun": true}),
			Responses:   map[string]*huma.Response{"200": jsonReply[wire.KindChange](api, "What the change affects.", example)},
		}
	}
	route(api, auth.Admin, operation("adopt-task", "adopt", "log", "Make a log the queue of a task",
		"The messages that consumers without a group have not finished become jobs, as do all later ones. "+
			"The task then fills the options that nobody has set, including order and retention."), h.adopt)
	route(api, auth.Admin, operation("detach-task", "detach", "task", "Make the queue of a task a log",
		"Deletes the task's definitions, the schedules that they declare, and its group with the record of which jobs have run. "+
			"Messages, timers, options and other groups stay. Returns 409 while the task has a worker."), h.detach)
}

func (h *definitionHandler) adopt(ctx context.Context, in *kindInput) (*typedReply[wire.KindChange], error) {
	if invalid := checkName("queue", in.Queue); invalid != nil {
		return nil, invalid
	}
	args := db.AdoptTaskParams{Queue: in.Queue, DryRun: in.Body.DryRun, TenantID: new(auth.Tenant(ctx))}
	return writeDocument[wire.KindChange](ctx, h.base, "adopt a task", func(ctx context.Context, q db.Querier) ([]byte, error) {
		return q.AdoptTask(ctx, args)
	})
}

func (h *definitionHandler) detach(ctx context.Context, in *kindInput) (*typedReply[wire.KindChange], error) {
	if invalid := checkName("queue", in.Queue); invalid != nil {
		return nil, invalid
	}
	args := db.DetachTaskParams{Queue: in.Queue, DryRun: in.Body.DryRun, TenantID: new(auth.Tenant(ctx))}
	return writeDocument[wire.KindChange](ctx, h.base, "detach a task", func(ctx context.Context, q db.Querier) ([]byte, error) {
		return q.DetachTask(ctx, args)
	})
}
