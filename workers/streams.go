package workers

import (
	"context"
	"log/slog"

	"regent.local/regent/db"
)

// StreamExpiry returns the loop that deletes idle state of the stream queries that have an expiry.
// Any number of servers may run it, because a step skips locked rows.
func StreamExpiry(q db.Querier, log *slog.Logger) *Loop {
	return restIfIdle(purgeRest, newLoop("stream expiry", purgeEvery, log, func(ctx context.Context) (db.StepRow, error) {
		return q.ExpireStreamStateStep(ctx, purgeRows)
	}))
}
