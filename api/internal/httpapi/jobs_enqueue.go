package httpapi

import (
	"context"
	"encoding/json"
	"net/http"

	"github.com/danielgtaylor/huma/v2"

	"regent.local/regent/api/internal/auth"
	"regent.local/regent/api/internal/codec"
	"regent.local/regent/api/internal/ident"
	"regent.local/regent/api/internal/transact"
	"regent.local/regent/api/wire"
)

type enqueueHandler struct {
	*base
	committer *transact.Committer
}

type enqueueInput struct {
	Body wire.EnqueueRequest
	memberWarnings
}

func (h *enqueueHandler) register(api *router) {
	operation := func(id, path, summary, description string) huma.Operation {
		return huma.Operation{
			OperationID: id, Method: http.MethodPost, Path: path, Tags: []string{"jobs"}, Summary: summary,
			Description: description + " Stores all jobs or none, and never spools them. A retry is safe if every job has a transactionId: " +
				"those that the first attempt has stored are then duplicates. The quotas and switches of timers apply to delayed jobs. An " +
				"unknown member is an error.",
			RequestBody: requiredBody("The jobs.", wire.EnqueueRequest{Queue: "emails", Jobs: []wire.NewJob{
				{Payload: json.RawMessage(`{"user":7}`), TransactionID: new("welcome-7"), Unique: true, ExpiresMs: new(int64(300000))}}}),
			Responses: map[string]*huma.Response{"200": jsonReply[wire.EnqueueResponse](api, "The jobs.", wire.EnqueueResponse{Jobs: []wire.EnqueuedJob{
				{Reference: wire.Reference("emails", "Default", "welcome-7", wire.AtOffset(1090)), TransactionID: "welcome-7"}}})},
		}
	}
	route(api, auth.WriteOnly, operation("enqueue-jobs", "/api/v1/jobs", "Enqueue jobs",
		"Each job gets the uniqueness of the task's stored definition, and its priority and expiry unless it has its own. "+
			"If the task's code computes a key, partition or uniqueKey is required."), h.enqueue)
	// The command line of release 9 calls this route, and is upgraded after the servers.
	former := operation("enqueue-task-jobs", "/api/v1/enqueue", "Enqueue jobs of a task", "Use POST /api/v1/jobs, which does the same.")
	former.Deprecated = true
	route(api, auth.WriteOnly, former, h.enqueue)
}

func (h *enqueueHandler) enqueue(ctx context.Context, in *enqueueInput) (*typedReply[wire.EnqueueResponse], error) {
	if invalid := checkName("queue", in.Body.Queue); invalid != nil {
		return nil, invalid
	}
	if err := codec.CheckCount("jobs", len(in.Body.Jobs), h.cfg.MaxItems); err != nil {
		return nil, err
	}
	applyDefinition := in.Body.ApplyDefinition == nil || *in.Body.ApplyDefinition
	jobs, err := h.committer.Enqueue(ctx, ident.QueueKey{Tenant: auth.Tenant(ctx), Queue: in.Body.Queue}, in.Body.Jobs, auth.Subject(ctx), applyDefinition)
	if err != nil {
		return nil, h.fail(ctx, "enqueue jobs", err)
	}
	return &typedReply[wire.EnqueueResponse]{wire.EnqueueResponse{Jobs: jobs}}, nil
}
