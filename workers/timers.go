package workers

import (
	"context"
	"log/slog"
	"time"

	"regent.local/regent/db"
)

// fireRows limits the timers that one transaction fires.
const fireRows = 1000

// Timers returns the loop that fires due timers. Any number of servers may run it. observe, if not nil, receives the
// results of each step after its commit; a server passes its TimersFired method.
func Timers(q db.Querier, every time.Duration, observe func([]db.TimerFireRow), log *slog.Logger) *Loop {
	return newLoop("timers", every, log, func(ctx context.Context) (db.StepRow, error) {
		step := db.StepRow{Done: true}
		rows, err := q.FireTimersStep(ctx, fireRows)
		for _, row := range rows {
			step.Worked += row.Timers
			step.Done = step.Done && !row.More
			if row.Error != nil {
				log.Warn("timers could not be fired", "queue", row.Queue, "partition", row.Partition,
					"timers", row.Timers, "dead_letters", row.DeadLetters, "error", *row.Error)
			}
		}
		if observe != nil {
			observe(rows)
		}
		return step, err
	})
}
