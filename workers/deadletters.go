package workers

import (
	"context"
	"log/slog"
	"time"

	"regent.local/regent/db"
)

// Each transaction deletes at most purgeRows rows.
const (
	purgeEvery = 10 * time.Second
	purgeRest  = time.Minute
	purgeRows  = 1000
)

// DeadLetters returns the loop that deletes dead letters older than their queue's deadLetterRetentionSeconds, if set.
// Any number of servers may run it, because a step skips locked rows.
func DeadLetters(q db.Querier, log *slog.Logger) *Loop {
	return restIfIdle(purgeRest, newLoop("dead letters", purgeEvery, log, func(ctx context.Context) (db.StepRow, error) {
		return q.PurgeDeadLettersStep(ctx, purgeRows)
	}))
}
