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

// storedStatsHandler serves the results of the statistics refresh, without reading any partition.
type storedStatsHandler struct{ *base }

type queueStatsInput struct {
	Queue  string `query:"queue" doc:"Only this queue."`
	Search string `query:"search" doc:"Only names that contain this text, in any case."`
	Sort   string `query:"sort" default:"name" doc:"name, or largest first by pending, age (the lag), deadLetters, size or bytes (the stored size)."`
	Paging
}

type groupStatsInput struct {
	Queue  string `query:"queue" doc:"Only this queue."`
	Group  string `query:"consumerGroup" doc:"Only this group."`
	Search string `query:"search" doc:"Only group or queue names that contain this text, in any case."`
	Sort   string `query:"sort" default:"name" doc:"name; state (worst first); or largest first by pending or age (the lag). lag is the same as pending."`
	Paging
}

type historyInput struct {
	Queue   string `query:"queue" doc:"Only this queue."`
	Group   string `query:"consumerGroup" doc:"The group whose consumption, pending messages and lag to return. Requires queue. An unknown group has no points."`
	Seconds int32  `query:"seconds" default:"900" minimum:"1" maximum:"86400" doc:"How far to go back."`
}

type pinsInput struct {
	Queue string `path:"queue" doc:"Name of the queue, percent-encoded." example:"orders"`
	Paging
}

func (h *storedStatsHandler) register(api *router) {
	route(api, auth.ReadOnly, huma.Operation{
		OperationID: "list-queue-stats", Method: http.MethodGet, Path: "/api/v1/stats/queues", Tags: []string{"numbers"},
		Summary:     "Search and sort queues by their stored counts",
		Description: "The counts are refreshed every STATS_INTERVAL_MS. A new queue is listed at once.",
		Responses:   map[string]*huma.Response{"200": jsonReply[wire.QueueStatsPage](api, "A page of queues.", nil)},
	}, h.listQueues)
	route(api, auth.ReadOnly, huma.Operation{
		OperationID: "list-group-stats", Method: http.MethodGet, Path: "/api/v1/stats/groups", Tags: []string{"numbers"},
		Summary:     "Search and sort consumer groups by their stored counts",
		Description: "Returns one entry per group and queue. The counts are refreshed every STATS_INTERVAL_MS.",
		Responses:   map[string]*huma.Response{"200": jsonReply[wire.GroupStatsPage](api, "A page of groups.", nil)},
	}, h.listGroups)
	route(api, auth.ReadOnly, huma.Operation{
		OperationID: "get-stats-history", Method: http.MethodGet, Path: "/api/v1/stats/history", Tags: []string{"numbers"},
		Summary: "Get recent traffic and backlog",
		Description: "Includes traffic through SQL. Steps are 10 seconds for up to 20 minutes, one minute for up to two hours, and " +
			"otherwise 15 minutes. Rates are too low for a step in which idle partitions were deleted.",
		Errors:    []int{http.StatusNotFound},
		Responses: map[string]*huma.Response{"200": jsonReply[wire.StatsHistory](api, "The series.", nil)},
	}, h.getHistory)
	route(api, auth.ReadOnly, huma.Operation{
		OperationID: "list-pins", Method: http.MethodGet, Path: "/api/v1/resources/queues/{queue}/pins", Tags: []string{"queues"},
		Summary: "List the groups that retention waits for",
		Description: "completedRetentionSeconds deletes only messages that every group has consumed. The counts are refreshed " +
			"every STATS_INTERVAL_MS.",
		Errors:    []int{http.StatusNotFound},
		Responses: map[string]*huma.Response{"200": jsonReply[wire.PinPage](api, "A page of groups.", nil)},
	}, h.listPins)
}

func (h *storedStatsHandler) listQueues(ctx context.Context, in *queueStatsInput) (*rawReply, error) {
	if invalid := checkNames(named{"queue", in.Queue}, named{"search", in.Search}, named{"sort", in.Sort}); invalid != nil {
		return nil, invalid
	}
	args := db.ListQueueStatsParams{Queue: codec.NilIfEmpty(in.Queue), Search: codec.NilIfEmpty(in.Search), Sort: in.Sort,
		MaxRows: in.Limit, After: codec.NilIfEmpty(in.After), TenantID: auth.Tenant(ctx)}
	return h.readJSON(ctx, "list", func(ctx context.Context, q db.Querier) ([]byte, error) { return q.ListQueueStats(ctx, args) })
}

func (h *storedStatsHandler) listGroups(ctx context.Context, in *groupStatsInput) (*rawReply, error) {
	invalid := checkNames(named{"queue", in.Queue}, named{"consumerGroup", in.Group}, named{"search", in.Search}, named{"sort", in.Sort})
	if invalid != nil {
		return nil, invalid
	}
	args := db.ListGroupStatsParams{Queue: codec.NilIfEmpty(in.Queue), ConsumerGroup: codec.NilIfEmpty(in.Group),
		Search: codec.NilIfEmpty(in.Search), Sort: in.Sort, MaxRows: in.Limit, After: codec.NilIfEmpty(in.After), TenantID: auth.Tenant(ctx)}
	return h.readJSON(ctx, "list", func(ctx context.Context, q db.Querier) ([]byte, error) { return q.ListGroupStats(ctx, args) })
}

func (h *storedStatsHandler) getHistory(ctx context.Context, in *historyInput) (*rawReply, error) {
	if invalid := checkNames(named{"queue", in.Queue}, named{"consumerGroup", in.Group}); invalid != nil {
		return nil, invalid
	}
	args := db.GetStatsHistoryParams{Queue: codec.NilIfEmpty(in.Queue), ConsumerGroup: codec.NilIfEmpty(in.Group), Seconds: in.Seconds, TenantID: auth.Tenant(ctx)}
	return h.readJSON(ctx, "history", func(ctx context.Context, q db.Querier) ([]byte, error) { return q.GetStatsHistory(ctx, args) })
}

func (h *storedStatsHandler) listPins(ctx context.Context, in *pinsInput) (*rawReply, error) {
	if invalid := checkName("queue", in.Queue); invalid != nil {
		return nil, invalid
	}
	args := db.ListGroupPinsParams{Queue: in.Queue, MaxRows: in.Limit, After: codec.NilIfEmpty(in.After), TenantID: auth.Tenant(ctx)}
	return h.readJSON(ctx, "list", func(ctx context.Context, q db.Querier) ([]byte, error) { return q.ListGroupPins(ctx, args) })
}
