package httpapi

import (
	"context"
	"net/http"

	"github.com/danielgtaylor/huma/v2"

	"regent.local/regent/api/internal/auth"
	"regent.local/regent/api/internal/produce"
	"regent.local/regent/api/internal/transact"
	"regent.local/regent/api/wire"
	"regent.local/regent/db"
)

// definitionHandler creates and updates the queues of tasks.
type definitionHandler struct {
	*base
	committer *transact.Committer
	producer  *produce.Producer
}

type definitionInput struct {
	Queue   string `path:"queue" doc:"Name of the queue, percent-encoded." example:"emails"`
	Body    wire.QueueDefinition
	RawBody []byte
}

type defineInput struct {
	Queue string `path:"queue" doc:"Name of the queue, percent-encoded." example:"emails"`
	// A declared parameter would change the signature of the generated Go method, which applications call.
	Reports bool `query:"reports" hidden:"true"`
	Body    wire.QueueDefinition
	RawBody []byte
}

type retireInput struct {
	Queue string `path:"queue" doc:"Name of the queue, percent-encoded." example:"emails"`
	Body  wire.RetireDefinitionRequest
}

func (h *definitionHandler) register(api *router) {
	const path = "/api/v1/resources/queues/{queue}/definition"
	example := map[string]any{"retryLimit": 5, "maxConcurrency": 4}
	route(api, auth.WriteOnly, huma.Operation{
		OperationID: "ensure-job-queue", Method: http.MethodPost, Path: path, Tags: []string{"queues"}, Errors: []int{http.StatusConflict},
		Summary: "Create a queue for jobs unless it exists",
		Description: "A new queue gets retries for three hours, crash protection and a day of retention, and then the definition. " +
			"An existing queue gets the options that nobody has set, unless a task has defined it. Returns 409 for a log. " +
			"Limits need the role admin, and are otherwise left to a worker.",
		RequestBody: requiredBody("The definition.", example),
		Responses: map[string]*huma.Response{"200": jsonReply[wire.EnsureJobQueueResponse](api, "The queue exists.",
			wire.EnsureJobQueueResponse{Created: true})},
	}, h.ensure)
	route(api, auth.ReadWrite, huma.Operation{
		OperationID: "define-job-queue", Method: http.MethodPut, Path: path, Tags: []string{"queues"}, Errors: []int{http.StatusConflict},
		Summary: "Create a queue for jobs, or apply what has changed in its definition",
		Description: "Members that are the same as in the previous definition keep their current value, which an operator may have " +
			"changed. A worker that reports itself to /api/v1/workers/{id} adds ?reports=true. " +
			"While there are such workers, the newest definition is applied instead of the last. " +
			"Changing a limit needs the role admin. " +
			"Returns 409 for a log, if the definition needs order and the queue stays unordered, or if conflation changes.",
		RequestBody: requiredBody("The definition.", example),
		Responses: map[string]*huma.Response{"200": jsonReply[wire.DefineJobQueueResponse](api, "What was done.",
			wire.DefineJobQueueResponse{Changed: []string{"retryLimit"}, Warnings: []string{}})},
	}, h.define)
	list := wire.TaskDefinitions{Definitions: []wire.TaskDefinition{
		{Number: 1, State: "in_force", Definition: wire.QueueDefinition{Ordered: true}, FirstSeenAt: *exampleTime(), LastSeenAt: *exampleTime()},
	}}
	route(api, auth.ReadOnly, huma.Operation{
		OperationID: "list-definitions", Method: http.MethodGet, Path: path + "s", Tags: []string{"queues"}, Errors: []int{http.StatusNotFound},
		Summary: "List the definitions of a task", Description: "Shows those that its workers have had, and which one is in force.",
		Responses: map[string]*huma.Response{"200": jsonReply[wire.TaskDefinitions](api, "The definitions.", list)},
	}, h.list)
	route(api, auth.Admin, huma.Operation{
		OperationID: "retire-definition", Method: http.MethodPost, Path: path + "s/retire", Tags: []string{"queues"},
		Errors:  []int{http.StatusNotFound, http.StatusConflict},
		Summary: "Stop using a definition of a task",
		Description: "The next definition is applied at once. This one stays retired until it has had no worker for five minutes, " +
			"or a worker that has started since has it while no other definition has a worker. Returns 409 if there is no other.",
		RequestBody: requiredBody("The definition.", map[string]any{"number": 2}),
		Responses:   map[string]*huma.Response{"200": jsonReply[wire.TaskDefinitions](api, "The definitions after the change.", list)},
	}, h.retire)
	h.registerKinds(api)
}

func (h *definitionHandler) ensure(ctx context.Context, in *definitionInput) (*typedReply[wire.EnsureJobQueueResponse], error) {
	if invalid := checkName("queue", in.Queue); invalid != nil {
		return nil, invalid
	}
	if err := h.committer.CheckTaskSchedules(in.Body); err != nil {
		return nil, err
	}
	if h.producer.DatabaseUnavailable() { // the client then sends the definition with its job, which the spool takes at once
		return nil, wire.NewError(http.StatusServiceUnavailable, "", "the database is not available")
	}
	args := db.EnsureJobQueueParams{
		Queue: in.Queue, Definition: in.RawBody, WithoutLimits: !auth.Allows(ctx, auth.Admin), TenantID: new(auth.Tenant(ctx)),
	}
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

func (h *definitionHandler) define(ctx context.Context, in *defineInput) (*typedReply[wire.DefineJobQueueResponse], error) {
	if err := h.committer.CheckTaskSchedules(in.Body); err != nil {
		return nil, err
	}
	return defineQueue(ctx, h.base, in.Queue, in.RawBody, in.Reports)
}

func defineQueue(ctx context.Context, b *base, queue string, definition []byte, reports bool) (*typedReply[wire.DefineJobQueueResponse], error) {
	if invalid := checkName("queue", queue); invalid != nil {
		return nil, invalid
	}
	args := db.DefineJobQueueParams{
		Queue: queue, Definition: definition, ChangeLimits: auth.Allows(ctx, auth.Admin), TenantID: new(auth.Tenant(ctx)), Reports: reports,
	}
	return writeDocument[wire.DefineJobQueueResponse](ctx, b, "define a queue", func(ctx context.Context, q db.Querier) ([]byte, error) {
		return q.DefineJobQueue(ctx, args)
	})
}

func (h *definitionHandler) list(ctx context.Context, in *queueNameInput) (*typedReply[wire.TaskDefinitions], error) {
	if invalid := checkName("queue", in.Queue); invalid != nil {
		return nil, invalid
	}
	tenant := auth.Tenant(ctx)
	list, err := readDocument[wire.TaskDefinitions](ctx, h.base, "list definitions", func(ctx context.Context, q db.Querier) ([]byte, error) {
		return q.ListDefinitions(ctx, in.Queue, &tenant)
	})
	return &typedReply[wire.TaskDefinitions]{list}, err
}

func (h *definitionHandler) retire(ctx context.Context, in *retireInput) (*typedReply[wire.TaskDefinitions], error) {
	if invalid := checkName("queue", in.Queue); invalid != nil {
		return nil, invalid
	}
	args := db.RetireDefinitionParams{Queue: in.Queue, Number: in.Body.Number, TenantID: new(auth.Tenant(ctx))}
	return writeDocument[wire.TaskDefinitions](ctx, h.base, "retire a definition", func(ctx context.Context, q db.Querier) ([]byte, error) {
		return q.RetireDefinition(ctx, args)
	})
}
