package client

import (
	"cmp"
	"context"
	"fmt"

	"regent.local/regent/db"
)

// ScheduleTimer implements Backend.
func (c *SQL) ScheduleTimer(ctx context.Context, t NewTimer) (TimerResult, error) {
	if err := c.checkUnencrypted(ctx, "message", t.Queue, t.Payload); err != nil {
		return TimerResult{}, fmt.Errorf("schedule timer: %w", err)
	}
	return c.applyTimer(ctx, "schedule", cmp.Or(t.Partition, "Default"), func() (db.TimerResultRow, error) {
		return c.Queries.Schedule(ctx, db.ScheduleParams{
			Queue: t.Queue, TimerKey: &t.Key, Partition: Optional(t.Partition), TransactionID: Optional(t.TransactionID),
			Payload: t.Payload, DeliverAt: t.At, DelayMs: t.Delay.Milliseconds(), Headers: encodeHeaders(t.Headers),
		})
	})
}

// DeleteTimer implements Backend.
func (c *SQL) DeleteTimer(ctx context.Context, queue, key string) (TimerResult, error) {
	return c.applyTimer(ctx, "cancel", "", func() (db.TimerResultRow, error) { return c.Queries.CancelTimer(ctx, queue, key) })
}

func (c *SQL) applyTimer(ctx context.Context, verb, partition string, call func() (db.TimerResultRow, error)) (TimerResult, error) {
	var row db.TimerResultRow
	err := c.write(ctx, RetryUnsent, func() (err error) {
		row, err = call()
		return err
	})
	if err != nil {
		return TimerResult{}, fmt.Errorf("%s timer: %w", verb, err)
	}
	return c.direct.TimerResult(row, partition), nil
}
