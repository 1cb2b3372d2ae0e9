package httpapi

import (
	"context"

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

func (h *metricsHandler) register(api huma.API) {
	route(api, auth.Public, probeOp(huma.Operation{
		OperationID: "get-metrics", Path: "/metrics", Summary: "What this process did since it started",
		Description: "Counters of this process alone, without a look at the database; get-worker-metrics shows all servers.",
	}), h.getMetrics)
	route(api, auth.Public, probeOp(huma.Operation{
		OperationID: "get-prometheus-metrics", Path: "/metrics/prometheus", Summary: "All series for Prometheus",
		Description: "queen_process_ series are of this process, queen_cluster_ series lifetime totals of all servers, which every server shows alike; the rest are gauges. " +
			"While the database is away its part is missing and the answer is still 200.",
		Responses: map[string]*huma.Response{"200": {Description: "The text format 0.0.4.", Content: map[string]*huma.MediaType{"text/plain": {Schema: &huma.Schema{Type: huma.TypeString}}}}},
	}), h.getPrometheus)
}

func (h *metricsHandler) getMetrics(context.Context, *struct{}) (*metricsReply, error) {
	return &metricsReply{Body: h.collector.Summary()}, nil
}

func (h *metricsHandler) getPrometheus(ctx context.Context, _ *struct{}) (*rawReply, error) {
	return &rawReply{ContentType: "text/plain; version=0.0.4; charset=utf-8", Body: h.exporter.Scrape(ctx)}, nil
}
