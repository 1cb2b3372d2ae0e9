package client

import (
	"bytes"
	"context"
	"fmt"
	"net/http"
	"time"

	"regent.local/regent/api/sdk/go/rest"
	"regent.local/regent/api/wire"
)

// PutSchedule implements Backend.
func (c *HTTP) PutSchedule(ctx context.Context, queue, name string, definition wire.ScheduleRequest) (wire.PeriodicSchedule, error) {
	body, err := definition.Verbatim()
	if err != nil {
		return wire.PeriodicSchedule{}, fmt.Errorf("set schedule: %w", err)
	}
	response, err := c.request(ctx, "set schedule", RetryIdempotent, func(ctx context.Context) (*http.Response, error) {
		return c.SetScheduleWithBody(ctx, queue, name, JSONType, bytes.NewReader(body))
	}, queue, name)
	return Decoded[wire.PeriodicSchedule](response, err)
}

// Schedule returns a schedule with its payload, or nil. Only a server decrypts the payload.
func (c *Routes) Schedule(ctx context.Context, queue, name string) (*wire.PeriodicSchedule, error) {
	schedule, err := Decoded[*wire.PeriodicSchedule](c.request(ctx, "show schedule", RetryIdempotent, func(ctx context.Context) (*http.Response, error) {
		return c.GetSchedule(ctx, c.segment(queue), c.segment(name))
	}, queue, name))
	if notFound(err) {
		return nil, nil
	}
	return schedule, err
}

// Schedules returns a page of the schedules of one queue, or of all if queue is empty. limit is at most MaxPage.
func (c *Routes) Schedules(ctx context.Context, queue, after string, limit int) (wire.SchedulePage, error) {
	params := &rest.ListSchedulesParams{Queue: Optional(queue), After: Optional(after), Limit: new(int32(limit))}
	return Decoded[wire.SchedulePage](c.request(ctx, "list schedules", RetryIdempotent, func(ctx context.Context) (*http.Response, error) {
		return c.ListSchedules(ctx, params)
	}))
}

// SetSchedulePaused pauses or resumes a schedule.
func (c *Routes) SetSchedulePaused(ctx context.Context, queue, name string, paused bool) (wire.PeriodicSchedule, error) {
	return Decoded[wire.PeriodicSchedule](c.request(ctx, "change schedule", RetryIdempotent, func(ctx context.Context) (*http.Response, error) {
		if paused {
			return c.PauseSchedule(ctx, c.segment(queue), c.segment(name))
		}
		return c.ResumeSchedule(ctx, c.segment(queue), c.segment(name))
	}, queue, name))
}

// FireScheduleNow sends the message of a schedule once more.
func (c *Routes) FireScheduleNow(ctx context.Context, queue, name string) (wire.ScheduleFiring, error) {
	body, err := c.request(ctx, "fire schedule", RetryUnsent, func(ctx context.Context) (*http.Response, error) {
		return c.FireSchedule(ctx, c.segment(queue), c.segment(name))
	}, queue, name)
	return Decoded[wire.ScheduleFiring](body, err)
}

// RemoveSchedule deletes a schedule and reports whether it existed.
func (c *Routes) RemoveSchedule(ctx context.Context, queue, name string) (bool, error) {
	result, err := Decoded[wire.ScheduleDeletion](c.request(ctx, "delete schedule", RetryUnsent, func(ctx context.Context) (*http.Response, error) {
		return c.DeleteSchedule(ctx, c.segment(queue), c.segment(name))
	}, queue, name))
	return result.Deleted, err
}

// CronTimes returns the next times of an expression. An empty zone means UTC.
func (c *Routes) CronTimes(ctx context.Context, cron, timezone string) ([]time.Time, error) {
	times, err := Decoded[wire.CronTimes](c.request(ctx, "check expression", RetryIdempotent, func(ctx context.Context) (*http.Response, error) {
		return c.GetCronTimes(ctx, &rest.GetCronTimesParams{Cron: cron, Timezone: Optional(timezone)})
	}))
	return times.Next, err
}
