package httpapi

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"

	"github.com/danielgtaylor/huma/v2"
	"github.com/google/uuid"

	"regent.local/regent/api/internal/auth"
	"regent.local/regent/api/internal/transact"
	"regent.local/regent/api/wire"
	"regent.local/regent/db"
)

// workerHandler keeps the list of the workers that run tasks.
type workerHandler struct {
	*base
	committer *transact.Committer
}

// WorkerPath names a worker. Huma reads only exported embedded types.
type WorkerPath struct {
	ID uuid.UUID `path:"id" doc:"A UUID that the worker has chosen at its start." example:"0199c2f4-6d1e-7b3a-9c55-2f1f4e6a8b70"`
}

type reportInput struct {
	WorkerPath
	Body wire.WorkerReport
}

func (h *workerHandler) register(api *router) {
	const path = "/api/v1/workers"
	tags := []string{"jobs"}
	route(api, auth.ReadOnly, huma.Operation{
		OperationID: "list-workers", Method: http.MethodGet, Path: path, Tags: tags,
		Summary: "List the workers of tasks", Description: "A worker is listed until it stops, or for a minute after its last report.",
		Responses: map[string]*huma.Response{"200": jsonReply[wire.WorkerList](api, "The workers.", wire.WorkerList{Workers: []wire.ListedWorker{{
			ID: "0199c2f4-6d1e-7b3a-9c55-2f1f4e6a8b70", Name: "web-1:42", StartedAt: *exampleTime(), LastSeenAt: *exampleTime(),
			Tasks: []wire.WorkerTask{{Queue: "emails", Running: 3}},
		}}})},
	}, h.list)
	route(api, auth.ReadWrite, huma.Operation{
		OperationID: "report-worker", Method: http.MethodPut, Path: path + "/{id}", Tags: tags,
		Summary:     "Report that a worker is running",
		Description: "The client libraries send this every 15 seconds, and sooner if a waitsFor changes. It keeps the worker's definitions active, and ends those that no worker has any more.",
		RequestBody: requiredBody("The worker.", wire.WorkerReport{
			Name: "web-1:42", Tasks: []wire.ReportedTask{{Queue: "emails", Running: 3}}, Schedules: []wire.ReportedSchedule{},
		}),
		Responses: map[string]*huma.Response{"200": jsonReply[wire.WorkerReportResponse](api, "It is listed.",
			wire.WorkerReportResponse{Warnings: []string{}})},
	}, h.report)
	route(api, auth.ReadWrite, huma.Operation{
		OperationID: "remove-worker", Method: http.MethodDelete, Path: path + "/{id}", Tags: tags,
		Summary: "Remove a worker that has stopped from the list", Description: "Its leases and definitions are not affected.",
		Responses: map[string]*huma.Response{"200": jsonReply[wire.WorkerRemoval](api, "It is not listed.", wire.WorkerRemoval{Removed: true})},
	}, h.remove)
}

func (h *workerHandler) list(ctx context.Context, _ *struct{}) (*typedReply[wire.WorkerList], error) {
	tenant := auth.Tenant(ctx)
	list, err := readDocument[wire.WorkerList](ctx, h.base, "list workers", func(ctx context.Context, q db.Querier) ([]byte, error) {
		return q.ListWorkers(ctx, &tenant)
	})
	return &typedReply[wire.WorkerList]{list}, err
}

func (h *workerHandler) report(ctx context.Context, in *reportInput) (*typedReply[wire.WorkerReportResponse], error) {
	for _, task := range in.Body.Tasks {
		if err := h.committer.CheckTaskSchedules(task.Definition); err != nil {
			return nil, err
		}
	}
	tasks, _ := json.Marshal(append([]wire.ReportedTask{}, in.Body.Tasks...)) // these types can always be encoded
	schedules, _ := json.Marshal(append([]wire.ReportedSchedule{}, in.Body.Schedules...))
	args := db.ReportWorkerParams{
		ID: in.ID, Name: in.Body.Name, Tasks: tasks, Schedules: schedules, ChangeLimits: auth.Allows(ctx, auth.Admin), TenantID: auth.Tenant(ctx),
	}
	type result struct {
		Unsettled  []int
		Warnings   []string
		Priorities map[string]string
	}
	reported, err := writeDocument[result](ctx, h.base, "report a worker", func(ctx context.Context, q db.Querier) ([]byte, error) {
		return q.ReportWorker(ctx, args)
	})
	if err != nil {
		return nil, err
	}
	warnings := reported.Body.Warnings
	for _, i := range reported.Body.Unsettled {
		task := in.Body.Tasks[i]
		definition, _ := json.Marshal(task.Definition)
		_, err := defineQueue(ctx, h.base, task.Queue, definition, true)
		// One queue that refuses its definition must not keep the others from getting theirs.
		if refusal, ok := errors.AsType[*wire.Error](err); ok && refusal.GetStatus() < http.StatusInternalServerError {
			warnings = append(warnings, fmt.Sprintf("queue %q cannot get its definition: %s", task.Queue, refusal.Text))
		} else if err != nil {
			return nil, err
		}
	}
	return &typedReply[wire.WorkerReportResponse]{wire.WorkerReportResponse{Warnings: warnings, Priorities: reported.Body.Priorities}}, nil
}

func (h *workerHandler) remove(ctx context.Context, in *WorkerPath) (*typedReply[wire.WorkerRemoval], error) {
	var reply typedReply[wire.WorkerRemoval]
	tenant := auth.Tenant(ctx)
	err := h.pool.Write(ctx, func(ctx context.Context, q db.Querier) (err error) {
		reply.Body.Removed, err = q.RemoveWorker(ctx, in.ID, tenant)
		return err
	})
	if err != nil {
		return nil, h.fail(ctx, "remove a worker", err)
	}
	return &reply, nil
}
