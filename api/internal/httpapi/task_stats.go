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

// taskStatsHandler serves what the statistics refresh has recorded about tasks.
type taskStatsHandler struct {
	*base
	keyring *encryption.Keyring
}

type taskStatsInput struct {
	Queue   string `query:"queue" doc:"Only the task with this queue."`
	Search  string `query:"search" doc:"Only names that contain this text, in any case."`
	Sort    string `query:"sort" default:"name" doc:"name; pending, with the tasks without a worker first; failures; or health, with the most affected jobs first."`
	Seconds int32  `query:"seconds" default:"900" minimum:"1" maximum:"86400" doc:"The period of recent."`
	Paging
}

type taskHistoryInput struct {
	Queue   string `query:"queue" doc:"Only the task with this queue."`
	Seconds int32  `query:"seconds" default:"900" minimum:"1" maximum:"86400" doc:"How far to go back."`
}

type taskJobCountsInput struct {
	Queue string `query:"queue" doc:"Only the task with this queue."`
}

type taskErrorsInput struct {
	Queue string `query:"queue" required:"true" doc:"The queue of the task." example:"emails"`
}

func (h *taskStatsHandler) register(api *router) {
	activity := wire.TaskActivity{
		Completed: 120, Retried: 3, CompletedPerSecond: 12, RetriedPerSecond: 0.3,
		WaitSeconds: &wire.Percentiles{P50: 0.004, P95: 0.02, P99: 0.31}, RunSeconds: &wire.Percentiles{P50: 0.18, P95: 0.6, P99: 1.4},
	}
	route(api, auth.ReadOnly, huma.Operation{
		OperationID: "list-task-stats", Method: http.MethodGet, Path: "/api/v1/stats/tasks", Tags: []string{"jobs"},
		Summary:     "List tasks with their health, workers, backlog, rates and durations",
		Description: "Lists the queues that a task has defined. All numbers but those of workers are refreshed every STATS_INTERVAL_MS.",
		Responses: map[string]*huma.Response{"200": jsonReply[wire.TaskStatsPage](api, "A page of tasks.", wire.TaskStatsPage{
			Total: 1, Tasks: []wire.TaskStats{{
				Queue: "emails", ConsumerGroup: "__QUEUE_MODE__", Workers: 2, Running: 3, Pending: 14, LagSeconds: 1, CountedAt: exampleTime(), Recent: activity,
				Health: wire.TaskHealth{State: "active", DelaySeconds: 1}, Unfinished: wire.UnfinishedJobs{Pending: 11, Running: 3},
			}},
		})},
	}, h.list)
	route(api, auth.ReadOnly, huma.Operation{
		OperationID: "get-task-history", Method: http.MethodGet, Path: "/api/v1/stats/task-history", Tags: []string{"jobs"},
		Summary: "Get the rates, failures and durations of tasks over time",
		Description: "Includes workers that use SQL. Steps are 10 seconds for up to 20 minutes, one minute for up to two hours, and " +
			"otherwise 15 minutes. An attempt counts in the step in which it ended.",
		Errors: []int{http.StatusNotFound},
		Responses: map[string]*huma.Response{"200": jsonReply[wire.TaskHistory](api, "The series.",
			wire.TaskHistory{StepSeconds: 10, Total: activity, Points: []wire.TaskPoint{{At: *exampleTime(), TaskActivity: activity}}})},
	}, h.history)
	route(api, auth.ReadOnly, huma.Operation{
		OperationID: "count-task-jobs", Method: http.MethodGet, Path: "/api/v1/stats/job-counts", Tags: []string{"jobs"},
		Summary:     "Count the jobs of all tasks by state",
		Description: "Small tasks are counted now. The others have the counts of the last statistics refresh.",
		Responses: map[string]*huma.Response{"200": jsonReply[wire.TaskJobCounts](api, "The counts.",
			wire.TaskJobCounts{Pending: 11, Running: 3, Completed: 120, CountedAt: exampleTime()})},
	}, h.countJobs)
	route(api, auth.ReadOnly, huma.Operation{
		OperationID: "list-task-errors", Method: http.MethodGet, Path: "/api/v1/stats/task-errors", Tags: []string{"jobs"},
		Summary: "Group the retrying jobs of a task by cause", Errors: []int{http.StatusNotFound},
		Description: "Examines up to 1000 jobs. /api/v1/dlq/summary does the same for those that have failed for good.",
		Responses: map[string]*huma.Response{"200": jsonReply[wire.TaskErrors](api, "The causes.", wire.TaskErrors{Sampled: 3, Causes: []wire.TaskErrorCause{{
			Signature: "no answer after <n> s", Task: "emails", Count: 3, LastError: "no answer after 30 s", LastFailedAt: *exampleTime(),
			Reference: wire.Reference("emails", "Default-0", "welcome-7", wire.AtOffset(1090))}}})},
	}, h.listErrors)
}

func (h *taskStatsHandler) list(ctx context.Context, in *taskStatsInput) (*typedReply[wire.TaskStatsPage], error) {
	if invalid := checkNames(named{"queue", in.Queue}, named{"search", in.Search}, named{"sort", in.Sort}); invalid != nil {
		return nil, invalid
	}
	args := db.ListTaskStatsParams{Queue: codec.NilIfEmpty(in.Queue), Search: codec.NilIfEmpty(in.Search), Sort: in.Sort, Seconds: in.Seconds,
		MaxRows: in.Limit, After: codec.NilIfEmpty(in.After), TenantID: auth.Tenant(ctx)}
	page, err := readDocument[wire.TaskStatsPage](ctx, h.base, "list tasks", func(ctx context.Context, q db.Querier) ([]byte, error) {
		return q.ListTaskStats(ctx, args)
	})
	return &typedReply[wire.TaskStatsPage]{page}, err
}

func (h *taskStatsHandler) history(ctx context.Context, in *taskHistoryInput) (*typedReply[wire.TaskHistory], error) {
	if invalid := checkName("queue", in.Queue); invalid != nil {
		return nil, invalid
	}
	args := db.GetTaskHistoryParams{Queue: codec.NilIfEmpty(in.Queue), Seconds: in.Seconds, TenantID: auth.Tenant(ctx)}
	history, err := readDocument[wire.TaskHistory](ctx, h.base, "history", func(ctx context.Context, q db.Querier) ([]byte, error) {
		return q.GetTaskHistory(ctx, args)
	})
	return &typedReply[wire.TaskHistory]{history}, err
}

func (h *taskStatsHandler) countJobs(ctx context.Context, in *taskJobCountsInput) (*typedReply[wire.TaskJobCounts], error) {
	if invalid := checkName("queue", in.Queue); invalid != nil {
		return nil, invalid
	}
	counts, err := readDocument[wire.TaskJobCounts](ctx, h.base, "count jobs", func(ctx context.Context, q db.Querier) ([]byte, error) {
		return q.CountTaskJobs(ctx, codec.NilIfEmpty(in.Queue), new(auth.Tenant(ctx)))
	})
	return &typedReply[wire.TaskJobCounts]{counts}, err
}

func (h *taskStatsHandler) listErrors(ctx context.Context, in *taskErrorsInput) (*typedReply[wire.TaskErrors], error) {
	if invalid := checkName("queue", in.Queue); invalid != nil {
		return nil, invalid
	}
	causes, err := readDocument[wire.TaskErrors](ctx, h.base, "list errors", withErrors(h.keyring, func(ctx context.Context, q db.Querier) ([]byte, error) {
		return q.ListTaskErrors(ctx, in.Queue, new(auth.Tenant(ctx)))
	}))
	return &typedReply[wire.TaskErrors]{causes}, err
}
