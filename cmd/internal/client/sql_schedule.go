package client

import (
	"context"
	"encoding/json"
	"fmt"

	"regent.local/regent/api/wire"
	"regent.local/regent/db"
)

// PutSchedule implements Backend.
func (c *SQL) PutSchedule(ctx context.Context, queue, name string, d wire.ScheduleRequest) (wire.PeriodicSchedule, error) {
	if err := c.checkUnencrypted(ctx, "message", queue, d.Payload); err != nil {
		return wire.PeriodicSchedule{}, fmt.Errorf("set schedule: %w", err)
	}
	headers, _ := json.Marshal(wire.WithMessageKey(d.Headers, d.MessageKey)) // strings always encode
	var row db.ScheduleRow
	err := c.write(ctx, RetryIdempotent, func() (err error) {
		row, err = c.Queries.SetSchedule(ctx, db.SetScheduleParams{
			Queue: queue, Name: name, Cron: d.Cron, Payload: d.Payload, Timezone: d.Timezone, Partition: d.Partition,
			Headers: headers, CatchUp: d.CatchUp, Paused: d.Paused, IsUnique: d.Unique, UniqueKey: d.UniqueKey, ExpiresMs: d.ExpiresMs,
			ApplyDefinition: d.ApplyDefinition == nil || *d.ApplyDefinition,
		})
		return err
	})
	if err != nil {
		return wire.PeriodicSchedule{}, fmt.Errorf("set schedule: %w", err)
	}
	return c.direct.Schedule(row)
}
