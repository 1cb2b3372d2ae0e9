package httpapi

import (
	"context"
	"net/http"

	"github.com/danielgtaylor/huma/v2"

	"regent.local/regent/api/internal/auth"
	"regent.local/regent/api/internal/codec"
	"regent.local/regent/api/internal/encryption"
	"regent.local/regent/api/wire"
	"regent.local/regent/db"
)

type jobListHandler struct {
	*base
	keyring *encryption.Keyring
}

type countJobsInput struct {
	GroupQueuePath
	MaxPartitions int32 `query:"maxPartitions" minimum:"1" doc:"Stop after more partitions than this, and set partial. For a queue that is too large to count, the default is 10000." example:"10000"`
}

type listJobsInput struct {
	GroupQueuePath
	State     string `query:"state" default:"pending" enum:"pending,running,retrying,dead_letter,canceled,completed" doc:"The state of the jobs. Scheduled jobs are the queue's timers."`
	Partition string `query:"partition" doc:"Only this partition."`
	Paging
}

type limitedPartitionsInput struct {
	GroupQueuePath
	Paging
}

func (h *jobListHandler) register(api *router) {
	const group = "/api/v1/consumer-groups/{group}/queues/{queue}"
	tags, missing := []string{"jobs"}, []int{http.StatusNotFound}
	route(api, auth.ReadOnly, huma.Operation{
		OperationID: "count-jobs", Method: http.MethodGet, Path: group + "/job-counts", Tags: tags, Errors: missing,
		Summary:     "Count a group's jobs by state",
		Description: "The counts are exact unless partial is set. Their cost grows with the partitions, but not with the pending or completed messages.",
		Responses:   map[string]*huma.Response{"200": jsonReply[wire.JobCounts](api, "The counts.", wire.JobCounts{Pending: 12, Running: 2})},
	}, h.count)
	route(api, auth.ReadOnly, huma.Operation{
		OperationID: "list-jobs", Method: http.MethodGet, Path: group + "/jobs", Tags: tags, Errors: missing,
		Summary: "List a group's jobs in one state",
		Description: "Jobs are in order of partition. Within one, the oldest come first, or if they are finished the newest. " +
			"A request examines at most 5000 partitions or 50000 jobs, so a page can be short or empty. Continue until next is absent.",
		Responses: map[string]*huma.Response{"200": jsonReply[wire.JobPage](api, "A page of jobs.", wire.JobPage{Jobs: []wire.ListedJob{{
			Reference: wire.Reference("orders", "customer-17", "order-4711", wire.AtOffset(1090)), State: "pending", Queue: "orders",
			Partition: "customer-17", TransactionID: "order-4711", PartitionID: new(examplePartitionID), Offset: new(int64(1090)),
			ConsumerGroup: new("billing")}}})},
	}, h.list)
	route(api, auth.ReadOnly, huma.Operation{
		OperationID: "list-limited-partitions", Method: http.MethodGet, Path: group + "/limited-partitions", Tags: tags, Errors: missing,
		Summary:     "List the partitions that are at a limit",
		Description: "Lists by name the partitions in which messages wait for the group's partitionConcurrency or partitionRate.",
		Responses: map[string]*huma.Response{"200": jsonReply[wire.LimitedPartitionPage](api, "A page of partitions.", wire.LimitedPartitionPage{
			Partitions: []wire.LimitedPartition{{Partition: "customer-17", PartitionID: examplePartitionID, Limit: "partitionConcurrency", Waiting: 12}}})},
	}, h.listLimited)
}

func (h *jobListHandler) count(ctx context.Context, in *countJobsInput) (*typedReply[wire.JobCounts], error) {
	return readJobs[wire.JobCounts](ctx, h.base, &in.GroupQueuePath, "count jobs", func(ctx context.Context, q db.Querier) ([]byte, error) {
		return q.CountJobs(ctx, db.CountJobsParams{Queue: in.Queue, ConsumerGroup: &in.Group, TenantID: new(auth.Tenant(ctx)), MaxPartitions: in.MaxPartitions})
	})
}

func (h *jobListHandler) list(ctx context.Context, in *listJobsInput) (*typedReply[wire.JobPage], error) {
	if invalid := checkName("partition", in.Partition); invalid != nil {
		return nil, invalid
	}
	return readJobs[wire.JobPage](ctx, h.base, &in.GroupQueuePath, "list jobs", withErrors(h.keyring, func(ctx context.Context, q db.Querier) ([]byte, error) {
		return q.ListJobs(ctx, db.ListJobsParams{Queue: in.Queue, State: in.State, ConsumerGroup: &in.Group,
			Partition: codec.NilIfEmpty(in.Partition), MaxRows: in.Limit, After: codec.NilIfEmpty(in.After), TenantID: new(auth.Tenant(ctx))})
	}))
}

func (h *jobListHandler) listLimited(ctx context.Context, in *limitedPartitionsInput) (*typedReply[wire.LimitedPartitionPage], error) {
	return readJobs[wire.LimitedPartitionPage](ctx, h.base, &in.GroupQueuePath, "list limited partitions", func(ctx context.Context, q db.Querier) ([]byte, error) {
		return q.ListLimitedPartitions(ctx, db.ListLimitedPartitionsParams{Queue: in.Queue, ConsumerGroup: &in.Group,
			MaxRows: in.Limit, After: codec.NilIfEmpty(in.After), TenantID: new(auth.Tenant(ctx))})
	})
}

func readJobs[T any](ctx context.Context, b *base, in *GroupQueuePath, what string, query func(context.Context, db.Querier) ([]byte, error)) (*typedReply[T], error) {
	if invalid := in.check(); invalid != nil {
		return nil, invalid
	}
	result, err := readDocument[T](ctx, b, what, query)
	if err != nil {
		return nil, err
	}
	return &typedReply[T]{result}, nil
}
