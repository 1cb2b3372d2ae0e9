package httpapi

import (
	"context"
	"net/http"

	"github.com/danielgtaylor/huma/v2"
	"golang.org/x/sync/semaphore"

	"regent.local/regent/api/internal/auth"
	"regent.local/regent/api/wire"
	"regent.local/regent/db"
)

type statsHandler struct {
	*base
	refreshing *semaphore.Weighted
}

func (h *statsHandler) register(api *router) {
	route(api, auth.ReadOnly, huma.Operation{
		OperationID: "get-overview", Method: http.MethodGet, Path: "/api/v1/resources/overview", Tags: []string{"numbers"},
		Summary: "Get an overview of queues, messages, lag and throughput",
		Description: "Refreshed every STATS_INTERVAL_MS; statsAge is the age. For the default tenant it covers all tenants, and " +
			"total, completed, failed and deadLetter are lifetime counts. Other tenants get counts of their retained " +
			"messages. lag.time is the age of messages at delivery in the last five minutes, or the age of the backlog if " +
			"none were delivered.",
		Responses: map[string]*huma.Response{"200": jsonReply[wire.Overview](api, "The whole at a glance.", nil)},
	}, h.getOverview)
	route(api, auth.ReadOnly, huma.Operation{
		OperationID: "list-namespaces", Method: http.MethodGet, Path: "/api/v1/resources/namespaces", Tags: []string{"numbers"},
		Summary:     "List namespaces",
		Description: "Partition counts are current. Message counts come from the last refresh.",
		Responses:   map[string]*huma.Response{"200": jsonReply[wire.NamespaceList](api, "By name; queues without one are left out.", nil)},
	}, h.listNamespaces)
	route(api, auth.ReadOnly, huma.Operation{
		OperationID: "list-tasks", Method: http.MethodGet, Path: "/api/v1/resources/tasks", Tags: []string{"numbers"},
		Summary:     "List the task labels of queues",
		Description: "Partition counts are current. Message counts come from the last refresh.",
		Responses:   map[string]*huma.Response{"200": jsonReply[wire.TaskList](api, "By name; queues without one are left out.", nil)},
	}, h.listTasks)
	route(api, auth.Admin.ServerWide(), huma.Operation{
		OperationID: "refresh-stats", Method: http.MethodPost, Path: "/api/v1/stats/refresh", Tags: []string{"numbers"},
		Summary: "Refresh queue statistics",
		Description: "Runs the periodic refresh now, without changing its schedule. Does not measure bytes or segments. A rate over " +
			"less than three seconds is 0.",
		Responses: map[string]*huma.Response{"200": jsonReply[wire.StatsSummary](api, "What was counted.", nil)},
	}, h.refreshStats)
}

func (h *statsHandler) getOverview(ctx context.Context, _ *struct{}) (*rawReply, error) {
	return h.readJSON(ctx, "overview", func(ctx context.Context, q db.Querier) ([]byte, error) {
		return q.GetOverview(ctx, auth.Tenant(ctx))
	})
}

func (h *statsHandler) listNamespaces(ctx context.Context, _ *struct{}) (*rawReply, error) {
	return h.readJSON(ctx, "namespaces", func(ctx context.Context, q db.Querier) ([]byte, error) {
		return q.ListNamespaces(ctx, auth.Tenant(ctx))
	})
}

func (h *statsHandler) listTasks(ctx context.Context, _ *struct{}) (*rawReply, error) {
	return h.readJSON(ctx, "tasks", func(ctx context.Context, q db.Querier) ([]byte, error) {
		return q.ListTasks(ctx, auth.Tenant(ctx))
	})
}

// refreshStats runs one refresh at a time on this server. Waiting callers hold no connection.
func (h *statsHandler) refreshStats(ctx context.Context, _ *struct{}) (*rawReply, error) {
	waiting, cancel := context.WithTimeout(ctx, h.cfg.AcquireTimeout)
	defer cancel()
	if h.refreshing.Acquire(waiting, 1) != nil {
		return nil, wire.NewError(http.StatusServiceUnavailable, "", "too many callers ask for this at once")
	}
	defer h.refreshing.Release(1)
	return h.callJSON(ctx, "refresh", func(ctx context.Context, q db.Querier) ([]byte, error) {
		return q.RefreshStats(ctx, true)
	})
}
