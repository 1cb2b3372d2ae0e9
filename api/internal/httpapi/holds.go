package httpapi

import (
	"context"
	"net/http"

	"github.com/danielgtaylor/huma/v2"

	"regent.local/regent/api/internal/auth"
	"regent.local/regent/api/internal/codec"
	"regent.local/regent/api/wire"
	"regent.local/regent/db"
)

type holdInput struct{ Body wire.HoldRequest }

func (h *controlHandler) registerHolds(api *router) {
	route(api, auth.ReadWrite, huma.Operation{
		OperationID: "hold-jobs", Method: http.MethodPost, Path: "/api/v1/holds", Tags: []string{"jobs"}, Errors: []int{http.StatusConflict},
		Summary: "Keep the jobs of a task or key from starting for a time",
		Description: "For a consumer whose partner has asked it to slow down. A hold is extended and never shortened, and resuming the " +
			"queue or the group lifts it. Returns 409 unless the lease is live, so send it before the ack.",
		RequestBody: requiredBody("The lease and the hold.", wire.HoldRequest{PartitionID: examplePartitionID, LeaseID: exampleLeaseID,
			ConsumerGroup: new("billing"), Hold: "task", DelayMs: 60000}),
		Responses: map[string]*huma.Response{"200": jsonReply[wire.HoldResponse](api, "The hold is in force.", wire.HoldResponse{HeldUntil: *exampleTime()})},
	}, h.hold)
}

func (h *controlHandler) hold(ctx context.Context, in *holdInput) (*typedReply[wire.HoldResponse], error) {
	body := &in.Body
	partition, err := checkLeased(body.PartitionID, body.ConsumerGroup, body.LeaseID)
	if err != nil {
		return nil, err
	}
	args := db.HoldJobsParams{
		PartitionID: partition, LeaseID: body.LeaseID, Hold: codec.EscapeNUL(body.Hold), DelayMs: body.DelayMs,
		ConsumerGroup: codec.NilIfEmpty(codec.Deref(body.ConsumerGroup)), TenantID: new(auth.Tenant(ctx)),
	}
	var response wire.HoldResponse
	err = h.pool.Write(ctx, func(ctx context.Context, q db.Querier) (err error) {
		response.HeldUntil, err = q.HoldJobs(ctx, args)
		return err
	})
	if err != nil {
		return nil, h.fail(ctx, "hold jobs", err)
	}
	response.HeldUntil = response.HeldUntil.UTC()
	return &typedReply[wire.HoldResponse]{response}, nil
}
