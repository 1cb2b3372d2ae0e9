package client

import (
	"context"
	"encoding/json"
	"fmt"
	"time"

	"regent.local/regent/api/wire"
	"regent.local/regent/db"
)

// PutSchedule implements Client.
func (c *SQL) PutSchedule(ctx context.Context, queue, name string, d wire.ScheduleRequest) (wire.PeriodicSchedule, error) {
	if err := c.checkUnencrypted(ctx, "message", queue, d.Payload); err != nil {
		return wire.PeriodicSchedule{}, fmt.Errorf("set schedule: %w", err)
	}
	headers, _ := json.Marshal(wire.WithMessageKey(d.Headers, d.MessageKey)) // strings always encode
	return c.changeSchedule(ctx, "set schedule", func() (db.ScheduleRow, error) {
		return c.Queries.SetSchedule(ctx, db.SetScheduleParams{
			Queue: queue, Name: name, Cron: d.Cron, Payload: d.Payload, Timezone: d.Timezone, Partition: d.Partition,
			Headers: headers, CatchUp: d.CatchUp, Paused: d.Paused, IsUnique: d.Unique, UniqueKey: d.UniqueKey, ExpiresMs: d.ExpiresMs,
			ApplyDefinition: d.ApplyDefinition == nil || *d.ApplyDefinition,
		})
	})
}

// SetSchedulePaused implements Client.
func (c *SQL) SetSchedulePaused(ctx context.Context, queue, name string, paused bool) (wire.PeriodicSchedule, error) {
	return c.changeSchedule(ctx, "change schedule", func() (db.ScheduleRow, error) {
		return c.Queries.PauseSchedule(ctx, db.PauseScheduleParams{Queue: queue, Name: name, Paused: paused})
	})
}

func (c *SQL) changeSchedule(ctx context.Context, what string, call func() (db.ScheduleRow, error)) (wire.PeriodicSchedule, error) {
	var row db.ScheduleRow
	err := c.write(ctx, RetryIdempotent, func() (err error) {
		row, err = call()
		return err
	})
	if err != nil {
		return wire.PeriodicSchedule{}, fmt.Errorf("%s: %w", what, err)
	}
	return fromRow[wire.PeriodicSchedule](row)
}

// Schedule implements Client.
func (c *SQL) Schedule(ctx context.Context, queue, name string) (*wire.PeriodicSchedule, error) {
	var rows []db.ScheduleRow
	err := c.Run(ctx, RetryIdempotent, func() (err error) {
		rows, err = c.Queries.GetSchedule(ctx, db.GetScheduleParams{Queue: queue, Name: name})
		return err
	})
	switch {
	case err != nil:
		return nil, fmt.Errorf("show schedule: %w", err)
	case len(rows) == 0:
		return nil, nil
	}
	return fromRow[*wire.PeriodicSchedule](rows[0])
}

// Schedules implements Client.
func (c *SQL) Schedules(ctx context.Context, queue, after string, limit int) (wire.SchedulePage, error) {
	var rows []db.ScheduleRow
	err := c.Run(ctx, RetryIdempotent, func() (err error) {
		rows, err = c.Queries.ListSchedules(ctx, db.ListSchedulesParams{Queue: queue, After: after, MaxRows: int32(limit)})
		return err
	})
	if err != nil {
		return wire.SchedulePage{}, fmt.Errorf("list schedules: %w", err)
	}
	return fromRow[wire.SchedulePage](rows)
}

// FireScheduleNow implements Client.
func (c *SQL) FireScheduleNow(ctx context.Context, queue, name string) (wire.ScheduleFiring, error) {
	var row db.TimerResultRow
	err := c.write(ctx, RetryUnsent, func() (err error) {
		row, err = c.Queries.FireSchedule(ctx, db.FireScheduleParams{Queue: queue, Name: name})
		return err
	})
	if err != nil {
		return wire.ScheduleFiring{}, fmt.Errorf("fire schedule: %w", err)
	}
	return fromRow[wire.ScheduleFiring](row)
}

// RemoveSchedule implements Client.
func (c *SQL) RemoveSchedule(ctx context.Context, queue, name string) (deleted bool, err error) {
	err = c.write(ctx, RetryUnsent, func() (err error) {
		deleted, err = c.Queries.DeleteSchedule(ctx, db.DeleteScheduleParams{Queue: queue, Name: name})
		return err
	})
	if err != nil {
		return false, fmt.Errorf("delete schedule: %w", err)
	}
	return deleted, nil
}

// CronTimes implements Client.
func (c *SQL) CronTimes(ctx context.Context, cron, timezone string) (times []time.Time, err error) {
	err = c.Run(ctx, RetryIdempotent, func() (err error) {
		times, err = c.Queries.CronTimes(ctx, cron, Optional(timezone))
		return err
	})
	if err != nil {
		return nil, fmt.Errorf("check expression: %w", err)
	}
	for i := range times {
		times[i] = times[i].UTC()
	}
	return times, nil
}
