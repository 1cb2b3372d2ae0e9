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

// PutSchedule implements Client.
func (c *HTTP) PutSchedule(ctx context.Context, queue, name string, definition wire.ScheduleRequest) (wire.PeriodicSchedule, error) {
	body, err := definition.Verbatim()
	if err != nil {
		return wire.PeriodicSchedule{}, fmt.Errorf("set schedule: %w", err)
	}
	return scheduleCall[wire.PeriodicSchedule](ctx, c, "set schedule", RetryIdempotent, func(ctx context.Context) (*http.Response, error) {
		return c.SetScheduleWithBody(ctx, queue, name, JSONType, bytes.NewReader(body))
	}, queue, name)
}

// Schedule implements Client.
func (c *HTTP) Schedule(ctx context.Context, queue, name string) (*wire.PeriodicSchedule, error) {
	schedule, err := scheduleCall[*wire.PeriodicSchedule](ctx, c, "show schedule", RetryIdempotent, func(ctx context.Context) (*http.Response, error) {
		return c.GetSchedule(ctx, queue, name)
	}, queue, name)
	if notFound(err) {
		return nil, nil
	}
	return schedule, err
}

// Schedules implements Client.
func (c *HTTP) Schedules(ctx context.Context, queue, after string, limit int) (wire.SchedulePage, error) {
	params := &rest.ListSchedulesParams{Queue: Optional(queue), After: Optional(after), Limit: new(int32(limit))}
	return scheduleCall[wire.SchedulePage](ctx, c, "list schedules", RetryIdempotent, func(ctx context.Context) (*http.Response, error) {
		return c.ListSchedules(ctx, params)
	})
}

// SetSchedulePaused implements Client.
func (c *HTTP) SetSchedulePaused(ctx context.Context, queue, name string, paused bool) (wire.PeriodicSchedule, error) {
	return scheduleCall[wire.PeriodicSchedule](ctx, c, "change schedule", RetryIdempotent, func(ctx context.Context) (*http.Response, error) {
		if paused {
			return c.PauseSchedule(ctx, queue, name)
		}
		return c.ResumeSchedule(ctx, queue, name)
	}, queue, name)
}

// FireScheduleNow implements Client.
func (c *HTTP) FireScheduleNow(ctx context.Context, queue, name string) (wire.ScheduleFiring, error) {
	return scheduleCall[wire.ScheduleFiring](ctx, c, "fire schedule", RetryUnsent, func(ctx context.Context) (*http.Response, error) {
		return c.FireSchedule(ctx, queue, name)
	}, queue, name)
}

// RemoveSchedule implements Client.
func (c *HTTP) RemoveSchedule(ctx context.Context, queue, name string) (bool, error) {
	result, err := scheduleCall[wire.ScheduleDeletion](ctx, c, "delete schedule", RetryUnsent, func(ctx context.Context) (*http.Response, error) {
		return c.DeleteSchedule(ctx, queue, name)
	}, queue, name)
	return result.Deleted, err
}

// CronTimes implements Client.
func (c *HTTP) CronTimes(ctx context.Context, cron, timezone string) ([]time.Time, error) {
	times, err := scheduleCall[wire.CronTimes](ctx, c, "check expression", RetryIdempotent, func(ctx context.Context) (*http.Response, error) {
		return c.GetCronTimes(ctx, &rest.GetCronTimesParams{Cron: cron, Timezone: Optional(timezone)})
	})
	return times.Next, err
}

// scheduleCall sends a request that has the given names in its path, and decodes the response.
func scheduleCall[T any](ctx context.Context, c *HTTP, what string, retry RetryPolicy,
	send func(context.Context) (*http.Response, error), names ...string) (result T, err error) {
	if err := CheckPathNames(names...); err != nil {
		return result, err
	}
	body, err := c.Call(ctx, retry, send)
	if err != nil {
		return result, fmt.Errorf("%s: %w", what, err)
	}
	err = Decode(body, &result)
	return result, err
}
