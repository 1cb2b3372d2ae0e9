package client

import (
	"cmp"
	"context"
	"time"

	"regent.local/regent/api/wire"
	"regent.local/regent/db/dberr"
)

// ScheduleClient is the part of Client that works with periodic schedules.
type ScheduleClient interface {
	// PutSchedule creates or replaces a schedule.
	PutSchedule(ctx context.Context, queue, name string, definition wire.ScheduleRequest) (wire.PeriodicSchedule, error)
	// Schedule returns a schedule with its payload, or nil. Only HTTP decrypts the payload.
	Schedule(ctx context.Context, queue, name string) (*wire.PeriodicSchedule, error)
	// Schedules returns a page of the schedules of one queue, or of all if queue is empty. limit is at most MaxPage.
	Schedules(ctx context.Context, queue, after string, limit int) (wire.SchedulePage, error)
	SetSchedulePaused(ctx context.Context, queue, name string, paused bool) (wire.PeriodicSchedule, error)
	// FireScheduleNow sends the message of a schedule once more.
	FireScheduleNow(ctx context.Context, queue, name string) (wire.ScheduleFiring, error)
	// RemoveSchedule deletes a schedule and reports whether it existed.
	RemoveSchedule(ctx context.Context, queue, name string) (bool, error)
	// CronTimes returns the next times of an expression. An empty zone means UTC.
	CronTimes(ctx context.Context, cron, timezone string) ([]time.Time, error)
}

// AllSchedules returns the schedules of one queue, or of all if queue is empty, without payloads.
func AllSchedules(ctx context.Context, c ScheduleClient, queue string) ([]wire.PeriodicSchedule, error) {
	all := []wire.PeriodicSchedule{}
	for after := ""; ; {
		page, err := c.Schedules(ctx, queue, after, MaxPage)
		if all, after = append(all, page.Schedules...), page.Next; err != nil || after == "" {
			return all, err
		}
	}
}

// DeclaredSchedules has an entry for each schedule that the task of a queue has ever declared. It is true for those of
// the definition in force.
func DeclaredSchedules(ctx context.Context, c WorkerClient, queue string) (map[string]bool, error) {
	declared := map[string]bool{}
	text, err := c.Definitions(ctx, queue)
	// The queue may not exist yet.
	if err != nil && (notFound(err) || dberr.From(err).Code == "QN404") {
		return declared, nil
	}
	var list wire.TaskDefinitions
	if err == nil {
		err = Decode(text, &list)
	}
	for _, d := range list.Definitions {
		for _, s := range *cmp.Or(d.Definition.Schedules, new([]wire.TaskSchedule)) {
			declared[s.Name] = declared[s.Name] || d.State == "in_force"
		}
	}
	return declared, err
}
