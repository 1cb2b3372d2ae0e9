package workers

import (
	"context"
	"log/slog"
	"time"

	"regent.local/regent/db"
)

// Each transaction removes at most reclaimRows rows.
const (
	reclaimEvery = 5 * time.Second
	reclaimRows  = 1000
)

// Reclaim returns the loop that removes the rows of deleted queues, on one server at a time. It also completes the
// seeks and deletions of groups that their callers have abandoned.
func Reclaim(q db.Querier, log *slog.Logger) *Loop {
	loop := Singleton(q, "reclaim", reclaimEvery, newLoop("reclaim", reclaimEvery, log, func(ctx context.Context) (db.StepRow, error) {
		return q.ReclaimStep(ctx, reclaimRows)
	}))
	usual := loop.restUntil
	loop.restUntil = func(ctx context.Context, last run) time.Time {
		if !last.refused && last.worked == 0 { // a deletion is announced, and an abandoned reset can wait that long
			return last.began.Add(longestRest)
		}
		return usual(ctx, last)
	}
	return loop
}
