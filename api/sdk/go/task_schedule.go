package regent

import (
	"context"
	"errors"
	"fmt"

	"regent.local/regent/api/sdk/go/rest"
)

// TaskScheduleOptions holds the options of [Task.SetSchedule], which mean the same as in a [Schedule]. The zero value is valid.
type TaskScheduleOptions struct {
	Timezone string
	CatchUp  string
	Paused   *bool
	Headers  Headers
}

// SetSchedule creates or replaces a schedule that enqueues payload at the times of a cron expression, with the task's key,
// uniqueness, priority and expiry. [NewSchedules] with the task's name lists, pauses and deletes its schedules.
func (t *Task[P, R]) SetSchedule(ctx context.Context, c *Client, name, cron string, payload P, o TaskScheduleOptions) (schedule rest.PeriodicSchedule, err error) {
	j, err := t.newJob(payload, EnqueueOptions{Headers: o.Headers}, t.handle != nil)
	if name == cronSchedule {
		err = errors.New("the name belongs to the option Cron")
	}
	if err == nil {
		err = c.ensureQueue(ctx, t.name, &t.definition, transient)
	}
	if err == nil {
		schedule, err = NewSchedules(c, t.name).put(ctx, name, rest.ScheduleRequest{
			Cron: cron, Timezone: optional(o.Timezone), CatchUp: optional(rest.ScheduleRequestCatchUp(o.CatchUp)), Paused: o.Paused,
			Payload: j.payload, Partition: optional(j.partition), Headers: j.Priority.addTo(j.headers),
			Unique: optional(j.uniquePayload), UniqueKey: optional(j.UniqueKey), ExpiresMs: optional(wholeMilliseconds(j.Expires)),
			ApplyDefinition: new(false),
		})
	}
	if err != nil {
		return schedule, fmt.Errorf("set schedule %q of task %q: %w", name, t.name, err)
	}
	for _, warning := range orZero(schedule.Warnings) {
		warnOfSchedule(t.name, warning)
	}
	return schedule, nil
}
