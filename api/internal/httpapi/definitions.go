package httpapi

import (
	"context"
	"net/http"

	"github.com/danielgtaylor/huma/v2"

	"regent.local/regent/api/internal/auth"
	"regent.local/regent/api/wire"
	"regent.local/regent/db"
)

// definitionHandler creates and updates the queues of tasks.
type definitionHandler struct{ *base }

type definitionInput struct {
	Queue   string `path:"queue" doc:"Name of the queue, percent-encoded." example:"emails"`
	Body    wire.QueueDefinition
	RawBody []byte
}

func (h *definitionHandler) register(api *router) {
	const path = "/api/v1/resources/queues/{queue}/definition"
	example := map[string]any{"retryLimit": 5, "maxConcurrency": 4}
	route(api, auth.WriteOnly, huma.Operation{
		OperationID: "ensure-job-queue", Method: http.MethodPost, Path: path, Tags: []string{"queues"},
		Summary: "Create a queue for jobs unless it exists",
		Description: "A new queue gets retries for three hours, crash protection and a day of retention, and then the definition. " +
			"An existing queue is not changed.",
		RequestBody: requiredBody("The definition.", example),
		Responses: map[string]*huma.Response{"200": jsonReply[wire.EnsureJobQueueResponse](api, "The queue exists.",
			wire.EnsureJobQueueResponse{Created: true})},
	}, h.ensure)
	route(api, auth.ReadWrite, huma.Operation{
		OperationID: "define-job-queue", Method: http.MethodPut, Path: path, Tags: []string{"queues"}, Errors: []int{http.StatusConflict},
		Summary: "Create a queue for jobs, or apply what has changed in its definition",
		Description: "Members that are the same as in the previous definition keep their current value, which an operator may have " +
			"changed. Changing a limit needs the role admin, and ordered changes only in a queue that a definition has created. " +
			"Returns 409 if the definition needs order and the queue stays unordered, or if conflation changes.",
		RequestBody: requiredBody("The definition.", example),
		Responses: map[string]*huma.Response{"200": jsonReply[wire.DefineJobQueueResponse](api, "What was done.",
			wire.DefineJobQueueResponse{Changed: []string{"retryLimit"}, Warnings: []string{}})},
	}, h.define)
}

func (h *definitionHandler) ensure(ctx context.Context, in *definitionInput) (*typedReply[wire.EnsureJobQueueResponse], error) {
	if invalid := checkName("queue", in.Queue); invalid != nil {
		return nil, invalid
	}
	args := db.EnsureJobQueueParams{Queue: in.Queue, Definition: in.RawBody, TenantID: new(auth.Tenant(ctx))}
	var reply typedReply[wire.EnsureJobQueueResponse]
	err := h.pool.Write(ctx, func(ctx context.Context, q db.Querier) (err error) {
		reply.Body.Created, err = q.EnsureJobQueue(ctx, args)
		return err
	})
	if err != nil {
		return nil, h.fail(ctx, "create a queue", err)
	}
	return &reply, nil
}

func (h *definitionHandler) define(ctx context.Context, in *definitionInput) (*typedReply[wire.DefineJobQueueResponse], error) {
	if invalid := checkName("queue", in.Queue); invalid != nil {
		return nil, invalid
	}
	args := db.DefineJobQueueParams{
		Queue: in.Queue, Definition: in.RawBody, ChangeLimits: auth.Allows(ctx, auth.Admin), TenantID: new(auth.Tenant(ctx)),
	}
	return writeDocument[wire.DefineJobQueueResponse](ctx, h.base, "define a queue", func(ctx context.Context, q db.Querier) ([]byte, error) {
		return q.DefineJobQueue(ctx, args)
	})
}
