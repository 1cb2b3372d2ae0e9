package httpapi

import (
	"context"
	"net/http"

	"github.com/danielgtaylor/huma/v2"

	"regent.local/regent/api/internal/auth"
	"regent.local/regent/api/internal/metrics"
	"regent.local/regent/api/wire"
)

type metricsHandler struct {
	collector *metrics.Collector
	exporter  *metrics.Exporter
}

type metricsReply struct{ Body wire.ProcessMetrics }

func (h *metricsHandler) register(api *router) {
	route(api, auth.Public, huma.Operation{
		OperationID: "get-metrics", Method: http.MethodGet, Path: "/metrics", Tags: []string{"operations"},
		Summary:     "Get the counters of this server",
		Description: "Does not query the database. get-worker-metrics covers all servers.",
		Errors:      []int{http.StatusInternalServerError},
	}, h.getMetrics)
	route(api, auth.ReadOnly.ServerWide(), huma.Operation{
		OperationID: "get-prometheus-metrics", Method: http.MethodGet, Path: "/metrics/prometheus", Tags: []string{"operations"},
		Summary: "Get Prometheus metrics",
		Description: "queen_process_ series describe this server. queen_cluster_ series are lifetime totals, equal on all servers. " +
			"While the database is unavailable, its series are omitted and the status is still 200.",
		Errors:    []int{http.StatusInternalServerError},
		Responses: map[string]*huma.Response{"200": {Description: "The text format 0.0.4.", Content: map[string]*huma.MediaType{"text/plain": {Schema: &huma.Schema{Type: huma.TypeString}}}}},
	}, h.getPrometheus)
}

func (h *metricsHandler) getMetrics(context.Context, *struct{}) (*metricsReply, error) {
	return &metricsReply{Body: h.collector.Summary()}, nil
}

func (h *metricsHandler) getPrometheus(ctx context.Context, _ *struct{}) (*rawReply, error) {
	return &rawReply{ContentType: "text/plain; version=0.0.4; charset=utf-8", Body: h.exporter.Scrape(ctx)}, nil
}
