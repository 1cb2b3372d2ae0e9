package workers

import (
	"context"
	"log/slog"
	"time"

	"regent.local/regent/db"
)

// KVExpiry returns the loop that deletes expired keys, batch keys per transaction. Any number of servers may run it,
// because a step skips locked rows.
func KVExpiry(q db.Querier, every time.Duration, batch int, log *slog.Logger) *Loop {
	return restIfIdle(min(10*every, longestRest), newLoop("kv expiry", every, log, func(ctx context.Context) (db.StepRow, error) {
		return q.ExpireKVStep(ctx, int32(batch))
	}))
}

// KVUsage returns the loop that measures each tenant's keys and timers at the interval every, or at hotEvery once the
// tenant has reached hotPercent of a limit. Any number of servers may run it, because a step skips recent measurements.
func KVUsage(q db.Querier, every, hotEvery time.Duration, hotPercent int, log *slog.Logger) *Loop {
	args := db.RefreshKVUsageStepParams{
		EveryMs: int32(every.Milliseconds()), HotEveryMs: int32(hotEvery.Milliseconds()), HotPercent: int32(hotPercent),
	}
	return newLoop("kv usage", min(every, hotEvery), log, func(ctx context.Context) (db.StepRow, error) {
		return q.RefreshKVUsageStep(ctx, args)
	})
}
