package httpapi

import (
	"cmp"
	"context"
	"encoding/json"
	"net/http"

	"github.com/danielgtaylor/huma/v2"
	"github.com/google/uuid"

	"regent.local/regent/api/internal/auth"
	"regent.local/regent/api/internal/codec"
	"regent.local/regent/api/wire"
	"regent.local/regent/db"
)

type sendInput struct {
	Reference string `path:"reference" doc:"The reference from the result of a push or timer." example:"b3JkZXJzH2N1c3RvbWVyLTE3H29yZGVyLTQ3MTEfMTA5MA"`
	Body      wire.SendRequest
}

type endMailboxInput struct{ Body wire.JobLease }

func (h *journalHandler) registerMailbox(api *router) {
	route(api, auth.ReadWrite, huma.Operation{
		OperationID: "send-to-job", Method: http.MethodPost, Path: "/api/v1/jobs/{reference}/mailbox", Tags: []string{"jobs"},
		Summary: "Send a value to the mailbox of a job", Errors: []int{http.StatusNotFound, http.StatusConflict},
		Description: "The job receives each value once, in order, even if it is now delayed or a dead letter. A new value gets 409 if the task " +
			"has no mailbox, or if the job has closed it, has ended or is being canceled. It gets 413 if the job's journal has no room.",
		RequestBody: requiredBody("The value.", wire.SendRequest{Value: json.RawMessage(`"and in French?"`), ID: new("message-17")}),
		Responses:   map[string]*huma.Response{"200": jsonReply[wire.SendResponse](api, "The job has the value.", wire.SendResponse{})},
	}, h.send)
}

func (h *journalHandler) send(ctx context.Context, in *sendInput) (*typedReply[wire.SendResponse], error) {
	id := cmp.Or(codec.Deref(in.Body.ID), uuid.NewString()) // the pool may repeat the call
	queue, err := checkReference(in.Reference, named{"id", id})
	if err != nil {
		return nil, err
	}
	tenant := auth.Tenant(ctx)
	var existed bool
	encrypted, err := h.keyring.EncryptedQueues(ctx, tenant, []string{queue})
	if err == nil {
		err = h.storeValue(ctx, "mailbox entry", id, in.Body.Value, encrypted[queue], func(ctx context.Context, q db.Querier, value []byte) (_ bool, err error) {
			existed, err = q.SendToJob(ctx, db.SendToJobParams{Reference: in.Reference, Value: value, ID: id, TenantID: &tenant})
			return existed, err
		})
	}
	if err != nil {
		return nil, h.fail(ctx, "send a value to a job", err)
	}
	return &typedReply[wire.SendResponse]{wire.SendResponse{Duplicate: existed && in.Body.ID != nil}}, nil
}

func (h *journalWorkerHandler) endMailbox(ctx context.Context, in *endMailboxInput) (*typedReply[wire.EndMailboxResponse], error) {
	lease := in.Body
	partition, group, err := checkJournalCall(lease, "")
	if err != nil {
		return nil, err
	}
	return writeDocument[wire.EndMailboxResponse](ctx, h.base, "close a mailbox", func(ctx context.Context, q db.Querier) ([]byte, error) {
		return q.EndMailbox(ctx, db.EndMailboxParams{
			PartitionID: partition, MessageOffset: lease.Offset, LeaseID: lease.LeaseID, ConsumerGroup: group, TenantID: auth.Tenant(ctx),
		})
	})
}
