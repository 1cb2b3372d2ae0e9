package httpapi

import (
	"context"
	"net/http"

	"github.com/danielgtaylor/huma/v2"

	"regent.local/regent/api/internal/auth"
	"regent.local/regent/api/wire"
	"regent.local/regent/db"
)

type sinkHandler struct{ *base }

func (h *sinkHandler) register(api *router) {
	example := wire.SinkList{Sinks: []wire.SinkStatus{{
		Sink: "default", Queue: "orders", State: "ok", Destination: new("s3://archive/queen"), Owner: new("regent-1/7/K3QZ5A"),
		ArchivedUntil: exampleTime(), LagSeconds: 42, Windows: 12, Records: 12904, Bytes: 194883, Hold: true, LastCommitAt: exampleTime(),
	}}}
	route(api, auth.ReadOnly, huma.Operation{
		OperationID: "list-sinks", Method: http.MethodGet, Path: "/api/v1/sinks", Tags: []string{"numbers"},
		Summary:     "List archived queues and their progress",
		Description: "Covers the sinks of all servers. Only queues of the default tenant are archived.",
		Responses:   map[string]*huma.Response{"200": jsonReply[wire.SinkList](api, "The sinks.", example)},
	}, h.listSinks)
}

func (h *sinkHandler) listSinks(ctx context.Context, _ *struct{}) (*rawReply, error) {
	return h.readJSON(ctx, "sinks", func(ctx context.Context, q db.Querier) ([]byte, error) {
		return q.ListSinks(ctx, auth.Tenant(ctx))
	})
}
