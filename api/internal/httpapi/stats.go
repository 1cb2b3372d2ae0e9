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

func (h *statsHandler) register(api huma.API) {
	route(api, auth.ReadOnly, statsOp(huma.Operation{
		OperationID: "get-overview", Path: "/api/v1/resources/overview", Summary: "Queues, messages, lag and throughput in one document",
		Description: "Counted every STATS_INTERVAL_MS; statsAge tells how old the numbers are. The default tenant sees all tenants, and for total, completed, failed and deadLetter what the servers counted since the beginning; another tenant sees what it keeps. " +
			"lag.time is the age of messages when they were delivered in the last five minutes, or without deliveries the age of what waits.",
		Responses: map[string]*huma.Response{"200": jsonReply[wire.Overview](api, "The whole at a glance.", nil)},
	}), h.getOverview)
	route(api, auth.ReadOnly, statsOp(huma.Operation{
		OperationID: "list-namespaces", Path: "/api/v1/resources/namespaces", Summary: "Every namespace with its queues and messages",
		Description: "Partitions are of this moment, messages as last counted.",
		Responses:   map[string]*huma.Response{"200": jsonReply[wire.NamespaceList](api, "By name; queues without one are left out.", nil)},
	}), h.listNamespaces)
	route(api, auth.ReadOnly, statsOp(huma.Operation{
		OperationID: "list-tasks", Path: "/api/v1/resources/tasks", Summary: "Every task with its queues and messages",
		Description: "Partitions are of this moment, messages as last counted.",
		Responses:   map[string]*huma.Response{"200": jsonReply[wire.TaskList](api, "By name; queues without one are left out.", nil)},
	}), h.listTasks)
	refresh := statsOp(huma.Operation{
		OperationID: "refresh-stats", Path: "/api/v1/stats/refresh", Summary: "Count all queues now",
		Description: "Runs the cycle that runs every STATS_INTERVAL_MS anyway and does not move its schedule. Bytes and segments are not measured by it. A rate over less than three seconds is 0.",
		Responses:   map[string]*huma.Response{"200": jsonReply[wire.StatsSummary](api, "What was counted.", nil)},
	})
	refresh.Method = http.MethodPost
	route(api, auth.Admin.ServerWide(), refresh, h.refreshStats)
}

// statsOp adds what the statistics operations share.
func statsOp(op huma.Operation, errors ...int) huma.Operation {
	op.Method = http.MethodGet
	op.Tags = []string{"numbers"}
	op.DefaultStatus = http.StatusOK
	op.Errors = append(errors, http.StatusInternalServerError, http.StatusServiceUnavailable)
	return op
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
