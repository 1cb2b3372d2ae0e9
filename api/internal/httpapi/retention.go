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

type retentionHandler struct{ *base }

type retentionSeriesInput struct {
	From    timeParam `query:"from" doc:"Start of the range; an hour ago by default." example:"2026-07-30T08:00:00Z"`
	To      timeParam `query:"to" doc:"End of the range; now by default."`
	Queue   string    `query:"queue" doc:"Only this queue." example:"orders"`
	GroupBy string    `query:"groupBy" doc:"namespace, task or queue: adds rows. Anything else is rejected." example:"queue"`
}

func (h *retentionHandler) register(api *router) {
	route(api, auth.ReadOnly, huma.Operation{
		OperationID: "get-retention-preview", Method: http.MethodGet, Path: "/api/v1/resources/queues/{queue}/retention-preview", Tags: []string{"queues"},
		Summary:     "Preview what retention and compaction would delete",
		Description: "Deletes nothing. To preview a change of options, configure the queue with dryRun.",
		Errors:      []int{http.StatusNotFound},
		Responses:   map[string]*huma.Response{"200": jsonReply[wire.RetentionPreview](api, "The preview.", nil)},
	}, h.getRetentionPreview)
	route(api, auth.ReadOnly, huma.Operation{
		OperationID: "get-retention-series", Method: http.MethodGet, Path: "/api/v1/analytics/retention", Tags: []string{"numbers"},
		Summary:     "Get retention history by rule",
		Description: "Counts are messages, not segments. Goes back METRICS_RETENTION_DAYS.",
		Responses:   map[string]*huma.Response{"200": jsonReply[wire.RetentionSeries](api, "The series.", nil)},
	}, h.getRetentionSeries)
}

func (h *retentionHandler) getRetentionPreview(ctx context.Context, in *queueInput) (*rawReply, error) {
	if invalid := checkName("queue", in.Queue); invalid != nil {
		return nil, invalid
	}
	return h.readJSON(ctx, "preview", func(ctx context.Context, q db.Querier) ([]byte, error) {
		return q.GetRetentionPreview(ctx, in.Queue, auth.Tenant(ctx))
	})
}

func (h *retentionHandler) getRetentionSeries(ctx context.Context, in *retentionSeriesInput) (*rawReply, error) {
	invalid := checkNames(named{"queue", in.Queue}, named{"groupBy", in.GroupBy})
	if invalid != nil {
		return nil, invalid
	}
	args := db.GetRetentionSeriesParams{Queue: codec.NilIfEmpty(in.Queue), GroupBy: codec.NilIfEmpty(in.GroupBy), TenantID: auth.Tenant(ctx)}
	if args.Since, args.Until, invalid = readRange(in.From, in.To); invalid != nil {
		return nil, invalid
	}
	return h.readJSON(ctx, "analytics", func(ctx context.Context, q db.Querier) ([]byte, error) {
		return q.GetRetentionSeries(ctx, args)
	})
}
