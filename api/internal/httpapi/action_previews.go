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

// actionPreviewHandler previews the actions whose routes have no body for dryRun.
type actionPreviewHandler struct{ *base }

func (h *actionPreviewHandler) register(api *router) {
	route(api, auth.ReadOnly, huma.Operation{
		OperationID: "get-queue-deletion-preview", Method: http.MethodGet, Path: "/api/v1/resources/queues/{queue}/deletion-preview", Tags: []string{"queues"},
		Summary:     "Preview what the deletion of a queue would affect",
		Description: "Deletes nothing. Like the deletion, it returns 409 for the feedQueue of another queue.",
		Errors:      []int{http.StatusNotFound, http.StatusConflict},
		Responses: map[string]*huma.Response{"200": jsonReply[wire.QueueDeletionPreview](api, "The current counts.",
			wire.QueueDeletionPreview{Queue: "orders", Partitions: 8, Messages: 12904, Pending: 310, SizeBytes: 410233, Groups: 2})},
	}, h.queueDeletion)
	route(api, auth.ReadOnly, huma.Operation{
		OperationID: "get-cancellation-preview", Method: http.MethodGet, Path: "/api/v1/jobs/{reference}/cancellation-preview", Tags: []string{"jobs"},
		Summary:     "Preview what the cancellation of a job would affect",
		Description: "Cancels nothing. A child that has only just ended can still be counted.",
		Errors:      []int{http.StatusNotFound},
		Responses: map[string]*huma.Response{"200": jsonReply[wire.CancellationPreview](api, "What it affects besides the job.",
			wire.CancellationPreview{Children: 12})},
	}, h.cancellation)
}

func (h *actionPreviewHandler) queueDeletion(ctx context.Context, in *queueInput) (*typedReply[wire.QueueDeletionPreview], error) {
	if invalid := checkName("queue", in.Queue); invalid != nil {
		return nil, invalid
	}
	preview, err := readDocument[wire.QueueDeletionPreview](ctx, h.base, "preview a deletion", func(ctx context.Context, q db.Querier) ([]byte, error) {
		return q.GetQueueDeletionPreview(ctx, in.Queue, auth.Tenant(ctx))
	})
	return &typedReply[wire.QueueDeletionPreview]{preview}, err
}

func (h *actionPreviewHandler) cancellation(ctx context.Context, in *jobInput) (*typedReply[wire.CancellationPreview], error) {
	if _, err := checkReference(in.Reference, named{"consumerGroup", in.ConsumerGroup}); err != nil {
		return nil, err
	}
	args := db.PreviewCancellationParams{Reference: in.Reference, ConsumerGroup: codec.NilIfEmpty(in.ConsumerGroup), TenantID: new(auth.Tenant(ctx))}
	preview, err := readDocument[wire.CancellationPreview](ctx, h.base, "preview a cancellation", func(ctx context.Context, q db.Querier) ([]byte, error) {
		return q.PreviewCancellation(ctx, args)
	})
	return &typedReply[wire.CancellationPreview]{preview}, err
}
