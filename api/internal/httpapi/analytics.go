package httpapi

import (
	"cmp"
	"context"
	"net/http"

	"github.com/danielgtaylor/huma/v2"

	"regent.local/regent/api/internal/auth"
	"regent.local/regent/api/internal/codec"
	"regent.local/regent/api/wire"
	"regent.local/regent/db"
)

type analyticsHandler struct{ *base }

type queueRangeInput struct {
	From  timeParam `query:"from" doc:"Start of the range; an hour ago by default." example:"2026-07-30T09:00:00Z"`
	To    timeParam `query:"to" doc:"End of the range; now by default."`
	Queue string    `query:"queue" doc:"Only this queue." example:"orders"`
}

type systemMetricsInput struct {
	From     timeParam `query:"from" doc:"Start of the range; an hour ago by default." example:"2026-07-30T09:00:00Z"`
	To       timeParam `query:"to" doc:"End of the range; now by default."`
	Hostname string    `query:"hostname" doc:"Only servers on this host."`
	WorkerID intParam  `query:"workerId" doc:"Only this worker; a server is worker 0 of its host."`
}

type workerMetricsInput struct {
	From     timeParam `query:"from" doc:"Start of the range; an hour ago by default." example:"2026-07-30T09:00:00Z"`
	To       timeParam `query:"to" doc:"End of the range; now by default."`
	Queue    string    `query:"queue" doc:"Only this queue, in queues." example:"orders"`
	Hostname string    `query:"hostname" doc:"Only servers on this host."`
	WorkerID intParam  `query:"workerId" doc:"Only this worker; a server is worker 0 of its host."`
}

type workloadInput struct {
	From      timeParam `query:"from" doc:"Start of the range; an hour ago by default." example:"2026-07-30T09:00:00Z"`
	To        timeParam `query:"to" doc:"End of the range; now by default."`
	GroupBy   string    `query:"groupBy" default:"namespace" doc:"namespace, task or queue. Anything else is rejected." example:"queue"`
	Namespace string    `query:"namespace" doc:"Only queues with this label, in rows."`
	Task      string    `query:"task" doc:"Only queues with this label, in rows."`
	Queue     string    `query:"queue" doc:"Only this queue, in rows." example:"orders"`
}

type signaturesInput struct {
	Queue string `query:"queue" doc:"The queue; required." example:"orders"`
	Limit int32  `query:"limit" default:"200" minimum:"1" maximum:"2147483647" doc:"Number of recent dead letters to sample, at most 1000."`
}

type livenessInput struct {
	Queue     string `query:"queue" doc:"Only this queue." example:"orders"`
	Task      string `query:"task" doc:"Only queues with this label."`
	Limit     int32  `query:"limit" default:"20" minimum:"1" maximum:"2147483647" doc:"Number of queues, at most 200."`
	Namespace string `query:"namespace" doc:"Only queues with this label. An empty value selects queues without a label."`

	labelled bool // the parameter was there
}

// Resolve implements huma.Resolver.
func (in *livenessInput) Resolve(ctx huma.Context) []error {
	at := ctx.URL()
	in.labelled = at.Query().Has("namespace")
	return nil
}

const bucketNote = "A bucket is a minute wide up to an hour, then 5 minutes (6 hours), 15 (a day), 60 (a week) and 360. What servers did is known up to their last flush (METRICS_FLUSH_MS)."

func (h *analyticsHandler) register(api *router) {
	op := func(id, path, summary, description string, response *huma.Response, errors ...int) huma.Operation {
		return huma.Operation{OperationID: id, Method: http.MethodGet, Path: "/api/v1/analytics/" + path, Tags: []string{"numbers"},
			Summary: summary, Description: description, Errors: errors, Responses: map[string]*huma.Response{"200": response}}
	}
	route(api, auth.ReadOnly, op("get-queue-lag", "queue-lag", "How old messages were when they were delivered", bucketNote,
		jsonReply[[]wire.QueueLagPoint](api, "Newest first, then by name.", nil)), h.getQueueLag)
	route(api, auth.ReadOnly, op("get-queue-ops", "queue-ops", "What happened on queues", bucketNote,
		jsonReply[wire.QueueOps](api, "By bucket and queue.", nil)), h.getQueueOps)
	route(api, auth.ReadOnly, op("get-queue-parked-replicas", "queue-parked-replicas", "Where pops were parked", bucketNote,
		jsonReply[wire.ParkedReplicas](api, "By bucket, queue and server.", nil)), h.getParkedReplicas)
	route(api, auth.ReadOnly, op("get-workload", "workload", "What was done and what is owed, by namespace, task or queue", bucketNote+" At most the 1,000 rows with the most messages pushed are shown; tenant covers all queues.",
		jsonReply[wire.Workload](api, "Most messages pushed first, and all queues of the tenant together.", nil)), h.getWorkload)
	route(api, auth.ReadOnly.ServerWide(), op("get-system-metrics", "system-metrics", "What each server process used", "Over all tenants. "+bucketNote,
		jsonReply[wire.SystemMetrics](api, "By server and bucket.", nil)), h.getSystemMetrics)
	route(api, auth.ReadOnly.ServerWide(), op("get-worker-metrics", "worker-metrics", "What the servers did", "Over all tenants. "+bucketNote,
		jsonReply[wire.WorkerMetrics](api, "By bucket, with the servers that are there and lifetime totals.", nil)), h.getWorkerMetrics)
	route(api, auth.ReadOnly, op("get-dead-letter-signatures", "dlq-signatures", "What the dead letters of a queue have in common", "Looks at the newest dead letters and gathers those whose errors differ only in ids, dates and numbers other than status codes.",
		jsonReply[wire.DeadLetterSignatures](api, "The most frequent errors first.", nil), http.StatusNotFound), h.getSignatures)
	route(api, auth.ReadOnly, op("get-partition-liveness", "partition-liveness", "How many partitions are alive", "Partitions of each queue by how long ago the last message was stored in them.",
		jsonReply[wire.PartitionLiveness](api, "Queues with most partitions first.", nil)), h.getLiveness)
	route(api, auth.ReadOnly.ServerWide(), op("get-postgres-stats", "postgres-stats", "What PostgreSQL counts about this database", "Over all tenants. Since the statistics of the database were reset.",
		jsonReply[wire.PostgresStats](api, "Cache, dead rows, vacuum, sessions and sizes.", nil)), h.getPostgresStats)
}

func (h *analyticsHandler) getQueueLag(ctx context.Context, in *queueRangeInput) (*rawReply, error) {
	args, invalid := in.args()
	if invalid != nil {
		return nil, invalid
	}
	args.TenantID = auth.Tenant(ctx)
	return h.analytics(ctx, func(ctx context.Context, q db.Querier) ([]byte, error) { return q.GetQueueLag(ctx, args) })
}

func (h *analyticsHandler) getQueueOps(ctx context.Context, in *queueRangeInput) (*rawReply, error) {
	args, invalid := in.args()
	if invalid != nil {
		return nil, invalid
	}
	args.TenantID = auth.Tenant(ctx)
	return h.analytics(ctx, func(ctx context.Context, q db.Querier) ([]byte, error) {
		return q.GetQueueOps(ctx, db.GetQueueOpsParams(args))
	})
}

func (h *analyticsHandler) getParkedReplicas(ctx context.Context, in *queueRangeInput) (*rawReply, error) {
	args, invalid := in.args()
	if invalid != nil {
		return nil, invalid
	}
	args.TenantID = auth.Tenant(ctx)
	return h.analytics(ctx, func(ctx context.Context, q db.Querier) ([]byte, error) {
		return q.GetQueueParkedReplicas(ctx, db.GetQueueParkedReplicasParams(args))
	})
}

func (h *analyticsHandler) getWorkload(ctx context.Context, in *workloadInput) (*rawReply, error) {
	invalid := checkNames(named{"groupBy", in.GroupBy}, named{"namespace", in.Namespace}, named{"task", in.Task}, named{"queue", in.Queue})
	if invalid != nil {
		return nil, invalid
	}
	args := db.GetWorkloadParams{GroupBy: in.GroupBy, Namespace: codec.NilIfEmpty(in.Namespace), Task: codec.NilIfEmpty(in.Task), Queue: codec.NilIfEmpty(in.Queue), TenantID: auth.Tenant(ctx)}
	if args.Since, args.Until, invalid = readRange(in.From, in.To); invalid != nil {
		return nil, invalid
	}
	return h.analytics(ctx, func(ctx context.Context, q db.Querier) ([]byte, error) { return q.GetWorkload(ctx, args) })
}

func (h *analyticsHandler) getSystemMetrics(ctx context.Context, in *systemMetricsInput) (*rawReply, error) {
	since, until, invalid := readRange(in.From, in.To)
	if invalid != nil {
		return nil, invalid
	}
	args := db.GetSystemMetricsParams{Since: since, Until: until, Hostname: codec.NilIfEmpty(in.Hostname)}
	if args.WorkerID, invalid = readWorker(in.Hostname, in.WorkerID); invalid != nil {
		return nil, invalid
	}
	return h.analytics(ctx, func(ctx context.Context, q db.Querier) ([]byte, error) { return q.GetSystemMetrics(ctx, args) })
}

func (h *analyticsHandler) getWorkerMetrics(ctx context.Context, in *workerMetricsInput) (*rawReply, error) {
	asked, invalid := (&queueRangeInput{From: in.From, To: in.To, Queue: in.Queue}).args()
	if invalid != nil {
		return nil, invalid
	}
	args := db.GetWorkerMetricsParams{Since: asked.Since, Until: asked.Until, Queue: asked.Queue, Hostname: codec.NilIfEmpty(in.Hostname)}
	if args.WorkerID, invalid = readWorker(in.Hostname, in.WorkerID); invalid != nil {
		return nil, invalid
	}
	return h.analytics(ctx, func(ctx context.Context, q db.Querier) ([]byte, error) { return q.GetWorkerMetrics(ctx, args) })
}

func (h *analyticsHandler) getSignatures(ctx context.Context, in *signaturesInput) (*rawReply, error) {
	if in.Queue == "" {
		return nil, wire.BadField("queue", "required")
	}
	if invalid := checkName("queue", in.Queue); invalid != nil {
		return nil, invalid
	}
	args := db.GetDeadLetterSignaturesParams{Queue: in.Queue, MaxRows: in.Limit, TenantID: auth.Tenant(ctx)}
	return h.analytics(ctx, func(ctx context.Context, q db.Querier) ([]byte, error) { return q.GetDeadLetterSignatures(ctx, args) })
}

func (h *analyticsHandler) getLiveness(ctx context.Context, in *livenessInput) (*rawReply, error) {
	if invalid := checkNames(named{"queue", in.Queue}, named{"namespace", in.Namespace}, named{"task", in.Task}); invalid != nil {
		return nil, invalid
	}
	args := db.GetPartitionLivenessParams{Queue: codec.NilIfEmpty(in.Queue), Task: codec.NilIfEmpty(in.Task), MaxRows: in.Limit, TenantID: auth.Tenant(ctx)}
	if in.labelled {
		args.Namespace = &in.Namespace
	}
	return h.analytics(ctx, func(ctx context.Context, q db.Querier) ([]byte, error) { return q.GetPartitionLiveness(ctx, args) })
}

func (h *analyticsHandler) getPostgresStats(ctx context.Context, _ *struct{}) (*rawReply, error) {
	return h.analytics(ctx, func(ctx context.Context, q db.Querier) ([]byte, error) { return q.GetPostgresStats(ctx) })
}

func (h *analyticsHandler) analytics(ctx context.Context, read func(context.Context, db.Querier) ([]byte, error)) (*rawReply, error) {
	return h.readJSON(ctx, "analytics", read)
}

func (in *queueRangeInput) args() (args db.GetQueueLagParams, invalid *wire.Error) {
	if invalid = checkName("queue", in.Queue); invalid != nil {
		return args, invalid
	}
	args.Queue = codec.NilIfEmpty(in.Queue)
	args.Since, args.Until, invalid = readRange(in.From, in.To)
	return args, invalid
}

// readWorker validates the host name and returns the worker id, or nil if there is none.
func readWorker(hostname string, id intParam) (*int32, *wire.Error) {
	n, invalid := id.parse("workerId", 32)
	if invalid = cmp.Or(checkName("hostname", hostname), invalid); invalid != nil || n == nil {
		return nil, invalid
	}
	return new(int32(*n)), nil
}
