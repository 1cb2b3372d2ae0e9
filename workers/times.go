package workers

import (
	"context"
	"log/slog"
	"time"

	"regent.local/regent/db"
)

// Each transaction adds at most timeIndexRows rows, for about a thousand messages each.
const (
	timeIndexEvery = 10 * time.Second
	timeIndexRows  = 200
)

// TimeIndex returns the loop that keeps lookups by time in Kafka topics fast. Any number of servers may run it, because
// a step does nothing while another runs.
func TimeIndex(q db.Querier, log *slog.Logger) *Loop {
	return restIfIdle(purgeRest, newLoop("time index", timeIndexEvery, log, func(ctx context.Context) (db.StepRow, error) {
		return q.IndexTimesStep(ctx, timeIndexRows)
	}))
}
