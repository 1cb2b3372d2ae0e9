package client

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"

	"regent.local/regent/api/wire"
	"regent.local/regent/db"
)

// ScheduleTimer implements Client.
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

// DeleteTimer implements Client.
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
	result, err := fromRow[TimerResult](row)
	if row.MessageID != nil && row.DeliverAt != nil {
		result.Reference = wire.Reference(row.Queue, partition, Deref(row.TransactionID), wire.NotBefore(*row.DeliverAt))
	}
	return result, err
}

// Timer implements Client.
func (c *SQL) Timer(ctx context.Context, queue, key string) (*Timer, error) {
	var headers json.RawMessage
	found, err := c.readTimers(ctx, "show timer", func() (_ []db.TimerRow, err error) {
		if headers, err = c.Queries.TimerHeaders(ctx, db.TimerHeadersParams{Queue: queue, TimerKey: key}); err != nil {
			return nil, err
		}
		return c.Queries.GetTimer(ctx, db.GetTimerParams{Queue: queue, TimerKey: key})
	})
	if err != nil || len(found) == 0 {
		return nil, err
	}
	if found[0].Headers, err = decodeHeaders(headers); err != nil {
		return nil, err
	}
	return &found[0], nil
}

// Timers implements Client.
func (c *SQL) Timers(ctx context.Context, queue, prefix, after string, limit int) ([]Timer, error) {
	return c.readTimers(ctx, "list timers", func() ([]db.TimerRow, error) {
		return c.Queries.ListTimers(ctx, db.ListTimersParams{Queue: queue, Prefix: prefix, After: after, MaxRows: int32(limit)})
	})
}

func (c *SQL) readTimers(ctx context.Context, what string, call func() ([]db.TimerRow, error)) ([]Timer, error) {
	var rows []db.TimerRow
	err := c.Run(ctx, RetryIdempotent, func() (err error) {
		rows, err = call()
		return err
	})
	if err != nil {
		return nil, fmt.Errorf("%s: %w", what, err)
	}
	timers, err := fromRows[Timer](rows)
	for i := range timers {
		timers[i].Data = rows[i].Payload
	}
	return timers, err
}
