package httpapi

import (
	"context"
	"net/http"

	"github.com/danielgtaylor/huma/v2"

	"regent.local/regent/api/internal/auth"
	"regent.local/regent/api/wire"
	"regent.local/regent/db"
)

type systemHandler struct{ *base }

type doctorInput struct {
	Limit     int   `query:"limit" default:"100" minimum:"1" maximum:"1000" doc:"Maximum number of findings."`
	SizeBytes int64 `query:"sizeBytes" default:"107374182400" minimum:"0" doc:"Warn if a queue without limits will reach this size within 30 days."`
}

func (h *systemHandler) register(api *router) {
	route(api, auth.Admin.ServerWide(), huma.Operation{
		OperationID: "run-doctor", Method: http.MethodGet, Path: "/api/v1/doctor", Tags: []string{"operations"},
		Summary:     "Check the installation",
		Description: "Runs queen.doctor_v1, which changes nothing. It reads every cursor, so do not call it every few seconds.",
	}, h.doctor)
	route(api, auth.Admin.ServerWide(), huma.Operation{
		OperationID: "list-maintenance-tasks", Method: http.MethodGet, Path: "/api/v1/system/tasks", Tags: []string{"operations"},
		Summary:     "List the background tasks",
		Description: "Returns the last run and the next due time of each task.",
	}, h.listTasks)
}

func (h *systemHandler) doctor(ctx context.Context, in *doctorInput) (*typedReply[wire.DoctorReport], error) {
	rows, err := readValue(ctx, h.base, "doctor", func(ctx context.Context, q db.Querier) ([]db.DoctorRow, error) {
		return q.Doctor(ctx, in.SizeBytes)
	})
	if err != nil {
		return nil, err
	}
	findings := make([]wire.DoctorFinding, min(len(rows), in.Limit))
	for i, r := range rows[:len(findings)] {
		findings[i] = wire.DoctorFinding{Check: r.CheckName, Severity: r.Severity, Object: r.Object, Finding: r.Finding, Statement: r.Statement}
	}
	return &typedReply[wire.DoctorReport]{wire.DoctorReport{Findings: findings, Total: len(rows)}}, nil
}

func (h *systemHandler) listTasks(ctx context.Context, _ *struct{}) (*typedReply[wire.MaintenanceTaskList], error) {
	rows, err := readValue(ctx, h.base, "list tasks", func(ctx context.Context, q db.Querier) ([]db.MaintenanceStatusRow, error) {
		return q.ListMaintenanceStatus(ctx)
	})
	if err != nil {
		return nil, err
	}
	tasks := make([]wire.MaintenanceTask, len(rows))
	for i, r := range rows {
		r.NextDueAt, r.LastStartAt, r.LastEndAt = inUTC(r.NextDueAt), inUTC(r.LastStartAt), inUTC(r.LastEndAt)
		tasks[i] = wire.MaintenanceTask(r)
	}
	return &typedReply[wire.MaintenanceTaskList]{wire.MaintenanceTaskList{Tasks: tasks}}, nil
}
