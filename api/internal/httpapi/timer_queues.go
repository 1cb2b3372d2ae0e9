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

func (h *timerHandler) registerQueues(api *router) {
	route(api, auth.ReadOnly, huma.Operation{
		OperationID: "list-timer-queues", Method: http.MethodGet, Path: "/api/v1/resources/timers", Tags: []string{"timers"},
		Summary:     "List the queues that have pending timers",
		Description: "Counts up to 10000 timers of each queue. The queues need not exist.",
		Responses: map[string]*huma.Response{"200": jsonReply[wire.TimerQueuePage](api, "A page of queues by name.", wire.TimerQueuePage{
			Queues: []wire.TimerQueue{{Queue: "reminders", Timers: 17, Failing: new(int64(0)), NextDeliverAt: exampleTime()}}})},
	}, h.listQueues)
}

func (h *timerHandler) listQueues(ctx context.Context, in *Paging) (*rawReply, error) {
	args := db.ListTimerQueuesParams{MaxRows: in.Limit, After: codec.NilIfEmpty(in.After), TenantID: auth.Tenant(ctx)}
	return h.readJSON(ctx, "list", func(ctx context.Context, q db.Querier) ([]byte, error) { return q.ListTimerQueues(ctx, args) })
}
