package httpapi

import (
	"context"
	"net/http"

	"github.com/danielgtaylor/huma/v2"

	"regent.local/regent/api/internal/auth"
	"regent.local/regent/api/internal/codec"
	"regent.local/regent/api/internal/produce"
	"regent.local/regent/api/internal/spool"
	"regent.local/regent/api/wire"
	"regent.local/regent/db"
)

type statusHandler struct {
	*base
	spool    *spool.Spool
	producer *produce.Producer
}

type queueStatusInput struct {
	Queue     string `query:"queue" doc:"Only this queue." example:"orders"`
	Namespace string `query:"namespace" doc:"Only queues with this label."`
	Task      string `query:"task" doc:"Only queues with this label."`
	From      string `query:"from" doc:"Ignored: counts come from the last refresh."`
	To        string `query:"to" doc:"Ignored."`
	Limit     int32  `query:"limit" default:"100" minimum:"0" maximum:"2147483647" doc:"Page size, at most 1000."`
	Offset    int32  `query:"offset" default:"0" minimum:"0" maximum:"2147483647" doc:"Number of rows to skip."`
}

type seriesInput struct {
	From      timeParam `query:"from" doc:"Start of the range; 24 hours ago by default." example:"2026-07-30T09:00:00Z"`
	To        timeParam `query:"to" doc:"End of the range; now by default."`
	Interval  string    `query:"interval" doc:"minute, hour or day; anything else is hour. At most 100000 points." example:"hour"`
	Queue     string    `query:"queue" doc:"Only of this queue." example:"orders"`
	Namespace string    `query:"namespace" doc:"Only of queues with this label."`
	Task      string    `query:"task" doc:"Only of queues with this label."`
}

type statusInput struct {
	From      timeParam `query:"from" doc:"Start of the range; an hour ago by default." example:"2026-07-30T09:00:00Z"`
	To        timeParam `query:"to" doc:"End of the range; now by default."`
	Queue     string    `query:"queue" doc:"Only this queue, in throughput and queues." example:"orders"`
	Namespace string    `query:"namespace" doc:"Only queues with this label, in throughput and queues."`
	Task      string    `query:"task" doc:"Only queues with this label, in throughput and queues."`
}

type serverStatusReply struct{ Body wire.ServerStatus }

type buffersReply struct{ Body wire.Buffers }

type diskStatusReply struct{ Body wire.DiskStatus }

func (h *statusHandler) register(api *router) {
	route(api, auth.ReadOnly.ServerWide(), huma.Operation{
		OperationID: "get-server-status", Method: http.MethodGet, Path: "/status", Tags: []string{"numbers"},
		Summary: "Get the server status", Description: "Does not query the database.",
	}, h.getServerStatus)
	route(api, auth.ReadOnly.ServerWide(), huma.Operation{
		OperationID: "get-status", Method: http.MethodGet, Path: "/api/v1/status", Tags: []string{"numbers"},
		Summary: "Get the status of all servers, queues, leases and dead letters",
		Description: "Covers all tenants. Points are 1 minute apart for a range of up to an hour, 5 up to 6 hours, 15 up to a day, " +
			"60 up to a week, and otherwise 360. Server counters are written every METRICS_FLUSH_MS. With a filter, " +
			"throughput covers the matching queues.",
		Responses: map[string]*huma.Response{"200": jsonReply[wire.Status](api, "The status.", nil)},
	}, h.getStatus)
	route(api, auth.ReadOnly, huma.Operation{
		OperationID: "list-queue-status", Method: http.MethodGet, Path: "/api/v1/status/queues", Tags: []string{"numbers"},
		Summary:     "List queues with their cached counts, newest first",
		Description: "All numbers from the last refresh (STATS_INTERVAL_MS).",
		Responses:   map[string]*huma.Response{"200": jsonReply[wire.QueueStatusList](api, "A page of queues.", nil)},
	}, h.listQueueStatus)
	route(api, auth.ReadOnly, huma.Operation{
		OperationID: "get-queue-status", Method: http.MethodGet, Path: "/api/v1/status/queues/{queue}", Tags: []string{"numbers"},
		Summary:     "Get the consumption progress of a queue",
		Description: "Returns current counts. With many partitions, set maxPartitions.",
		Errors:      []int{http.StatusNotFound},
		Responses:   map[string]*huma.Response{"200": jsonReply[wire.QueueStatus](api, "The queue.", nil)},
	}, h.getQueueStatus)
	route(api, auth.ReadOnly, huma.Operation{
		OperationID: "get-message-series", Method: http.MethodGet, Path: "/api/v1/status/analytics", Tags: []string{"numbers"},
		Summary:     "Count retained messages by time",
		Description: "Messages removed by retention or compaction are not counted.",
		Responses:   map[string]*huma.Response{"200": jsonReply[wire.MessageSeries](api, "A point each interval, in UTC, zeros included.", nil)},
	}, h.getMessageSeries)
	route(api, auth.ReadOnly.ServerWide(), huma.Operation{
		OperationID: "get-buffers", Method: http.MethodGet, Path: "/api/v1/status/buffers", Tags: []string{"numbers"},
		Summary:     "Get the status of this server's spool",
		Description: "Counts spooled messages and those that could not be stored. All counts are 0 without FILE_BUFFER_DIR.",
	}, h.getBuffers)
	route(api, auth.ReadOnly.ServerWide(), huma.Operation{
		OperationID: "get-disk-status", Method: http.MethodGet, Path: "/api/v1/status/disk", Tags: []string{"numbers"},
		Summary:     "Check whether the database's disk is full",
		Description: "Lets the database write a small temporary file, at most every ten seconds.",
		Responses:   map[string]*huma.Response{"200": jsonReply[wire.DiskStatus](api, "The state of the disk.", wire.DiskStatus{})},
	}, h.getDiskStatus)
}

func (h *statusHandler) getServerStatus(context.Context, *struct{}) (*serverStatusReply, error) {
	return &serverStatusReply{Body: wire.ServerStatus{Status: "ok", Engine: engineName}}, nil
}

func (h *statusHandler) getStatus(ctx context.Context, in *statusInput) (*rawReply, error) {
	invalid := checkNames(named{"queue", in.Queue}, named{"namespace", in.Namespace}, named{"task", in.Task})
	if invalid != nil {
		return nil, invalid
	}
	args := db.GetStatusParams{Queue: codec.NilIfEmpty(in.Queue), Namespace: codec.NilIfEmpty(in.Namespace), Task: codec.NilIfEmpty(in.Task)}
	if args.Since, args.Until, invalid = readRange(in.From, in.To); invalid != nil {
		return nil, invalid
	}
	return h.readJSON(ctx, "status", func(ctx context.Context, q db.Querier) ([]byte, error) {
		return q.GetStatus(ctx, args)
	})
}

func (h *statusHandler) listQueueStatus(ctx context.Context, in *queueStatusInput) (*rawReply, error) {
	if invalid := checkNames(named{"queue", in.Queue}, named{"namespace", in.Namespace}, named{"task", in.Task}); invalid != nil {
		return nil, invalid
	}
	args := db.ListStoredQueuesParams{Queue: codec.NilIfEmpty(in.Queue), Namespace: codec.NilIfEmpty(in.Namespace), Task: codec.NilIfEmpty(in.Task),
		MaxRows: min(in.Limit, maxListed), Skip: in.Offset, TenantID: auth.Tenant(ctx)}
	return h.readJSON(ctx, "status", func(ctx context.Context, q db.Querier) ([]byte, error) {
		return q.ListStoredQueues(ctx, args)
	})
}

func (h *statusHandler) getQueueStatus(ctx context.Context, in *queueDetailInput) (*rawReply, error) {
	if invalid := checkName("queue", in.Queue); invalid != nil {
		return nil, invalid
	}
	return h.readJSON(ctx, "status", func(ctx context.Context, q db.Querier) ([]byte, error) {
		return q.GetQueueStatusUpTo(ctx, db.GetQueueStatusUpToParams{Queue: in.Queue, TenantID: auth.Tenant(ctx), MaxPartitions: in.MaxPartitions})
	})
}

func (h *statusHandler) getMessageSeries(ctx context.Context, in *seriesInput) (*rawReply, error) {
	step := wire.Clip(in.Interval, 16)
	invalid := checkNames(named{"interval", step}, named{"queue", in.Queue}, named{"namespace", in.Namespace}, named{"task", in.Task})
	if invalid != nil {
		return nil, invalid
	}
	args := db.GetMessageSeriesParams{Step: step, Queue: codec.NilIfEmpty(in.Queue), Namespace: codec.NilIfEmpty(in.Namespace), Task: codec.NilIfEmpty(in.Task), TenantID: auth.Tenant(ctx)}
	if args.Since, args.Until, invalid = readRange(in.From, in.To); invalid != nil {
		return nil, invalid
	}
	return h.readJSON(ctx, "status", func(ctx context.Context, q db.Querier) ([]byte, error) {
		return q.GetMessageSeries(ctx, args)
	})
}

func (h *statusHandler) getBuffers(context.Context, *struct{}) (*buffersReply, error) {
	stats, _ := h.spool.Stats()
	return &buffersReply{Body: wire.Buffers{Pending: stats.PendingCount, Failed: stats.FailedCount, DBHealthy: !h.producer.DatabaseUnavailable()}}, nil
}

func (h *statusHandler) getDiskStatus(ctx context.Context, _ *struct{}) (*diskStatusReply, error) {
	ctx, cancel := context.WithTimeout(ctx, probeTimeout)
	defer cancel()
	return &diskStatusReply{Body: wire.DiskStatus{Full: h.pool.ProbeDisk(ctx)}}, nil
}
