package httpapi

import (
	"encoding/json"
	"net/http"
	"time"

	"github.com/danielgtaylor/huma/v2"

	"regent.local/regent/api/internal/auth"
	"regent.local/regent/api/wire"
)

const schedulePath = "/api/v1/schedules/{queue}/{name}"

func (h *scheduleHandler) register(api *router) {
	one := func(status string, paused bool) *huma.Response {
		return jsonReply[wire.PeriodicSchedule](api, "The schedule.", scheduleExample(status, paused, `{"report":"sales"}`))
	}
	notFound := []int{http.StatusNotFound}
	route(api, auth.WriteOnly, huma.Operation{
		OperationID: "set-schedule", Method: http.MethodPut, Path: schedulePath, Tags: []string{"schedules"},
		Summary: "Create or replace a schedule",
		Description: "A schedule pushes its payload once at each time of a cron expression. Setting the same definition again " +
			"changes nothing, so every worker can declare its schedules when it starts. The quotas and switches of timers apply. " +
			"A schedule that a task declares keeps whatever the request omits, and its payload if that of the request is null.",
		RequestBody: jsonBody[wire.ScheduleRequest](api, "The definition. An unknown member is an error.",
			wire.ScheduleRequest{Cron: "0 6 * * *", Timezone: new("Europe/Berlin"), Payload: json.RawMessage(`{"report":"sales"}`)}),
		Responses: map[string]*huma.Response{"200": one("created", false)},
	}, h.set)
	route(api, auth.ReadOnly, huma.Operation{
		OperationID: "get-schedule", Method: http.MethodGet, Path: schedulePath, Tags: []string{"schedules"},
		Summary: "Get a schedule", Errors: notFound,
		Description: "Returns the schedule with its next times and its payload, which is decrypted.",
		Responses:   map[string]*huma.Response{"200": one("", false)},
	}, h.get)
	route(api, auth.ReadWrite, huma.Operation{
		OperationID: "delete-schedule", Method: http.MethodDelete, Path: schedulePath, Tags: []string{"schedules"},
		Summary: "Delete a schedule",
		Description: "Messages for times that have already fired are still delivered. A schedule from the definition of a task " +
			"returns while the task has workers; pause it instead.",
		Responses: map[string]*huma.Response{"200": jsonReply[wire.ScheduleDeletion](api, "Whether the schedule existed.", wire.ScheduleDeletion{Deleted: true})},
	}, h.delete)
	route(api, auth.ReadWrite, huma.Operation{
		OperationID: "pause-schedule", Method: http.MethodPost, Path: schedulePath + "/pause", Tags: []string{"schedules"},
		Summary: "Pause a schedule", Errors: notFound,
		Description: "The times that pass during the pause never fire. Setting the schedule again does not resume it, unless paused is false.",
		Responses:   map[string]*huma.Response{"200": one("updated", true)},
	}, h.setPaused(true))
	route(api, auth.ReadWrite, huma.Operation{
		OperationID: "resume-schedule", Method: http.MethodPost, Path: schedulePath + "/resume", Tags: []string{"schedules"},
		Summary: "Resume a schedule", Errors: notFound,
		Description: "The schedule continues with its next time in the future.",
		Responses:   map[string]*huma.Response{"200": one("updated", false)},
	}, h.setPaused(false))
	route(api, auth.ReadWrite, huma.Operation{
		OperationID: "fire-schedule", Method: http.MethodPost, Path: schedulePath + "/fire", Tags: []string{"schedules"},
		Summary: "Fire a schedule now", Errors: []int{http.StatusNotFound, http.StatusConflict},
		Description: "Sends the message once more, even if the schedule is paused, as a timer that is due now. Its regular times stay the same. " +
			"Returns 409 while an unfinished job has its unique key.",
		Responses: map[string]*huma.Response{"200": jsonReply[wire.ScheduleFiring](api, "The ids that the message will have.", wire.ScheduleFiring{
			MessageID: "019fb23f-6c60-7000-8a51-3c07d2100000", TransactionID: "daily@2026-07-30T09:00:00Z", ScheduledAt: *exampleTime(),
		})},
	}, h.fire)
	route(api, auth.ReadOnly, huma.Operation{
		OperationID: "list-schedules", Method: http.MethodGet, Path: "/api/v1/schedules", Tags: []string{"schedules"},
		Summary:     "List schedules",
		Description: "Lists schedules in byte order of queue and name, without payloads.",
		Responses:   map[string]*huma.Response{"200": jsonReply[wire.SchedulePage](api, "A page of schedules.", wire.SchedulePage{Schedules: []wire.PeriodicSchedule{scheduleExample("", false, "")}})},
	}, h.list)
	route(api, auth.ReadOnly, huma.Operation{
		OperationID: "get-cron-times", Method: http.MethodGet, Path: "/api/v1/cron-times", Tags: []string{"schedules"},
		Summary:     "Check a cron expression",
		Description: "Returns the next times at which a schedule with this expression would fire, and stores nothing.",
		Responses:   map[string]*huma.Response{"200": jsonReply[wire.CronTimes](api, "The times.", wire.CronTimes{Next: scheduleExample("", false, "").Next})},
	}, h.cronTimes)
}

func scheduleExample(status string, paused bool, payload string) wire.PeriodicSchedule {
	s := wire.PeriodicSchedule{
		Status: status, Queue: "reports", Name: "daily", Cron: "0 6 * * *", Timezone: "Europe/Berlin", Partition: "Default",
		CatchUp: "latest", Paused: paused, Next: []time.Time{}, CreatedAt: *exampleTime(), UpdatedAt: *exampleTime(),
		Payload: json.RawMessage(payload),
	}
	for day := 0; day < 5 && !paused; day++ {
		s.Next = append(s.Next, time.Date(2026, time.July, 31+day, 4, 0, 0, 0, time.UTC))
	}
	return s
}
