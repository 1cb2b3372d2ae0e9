package workers

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"time"

	"github.com/google/uuid"

	"regent.local/regent/db"
)

// TimerConfig configures the Timers loop. Except for Every, 0 selects the default.
type TimerConfig struct {
	Every                  time.Duration
	BatchSize              int             // timers per transaction
	MaxAttempts            int             // rejected pushes after which a timer becomes a dead letter
	BackoffMin, BackoffMax time.Duration   // the delay between attempts doubles from the first to the second
	ChecksDue              <-chan struct{} // see Loop.Due; may be nil
}

// checkBatch is the number of children, and of other jobs with steps, that one transaction checks.
const checkBatch = 200

// idleSlack is the most that the loop adds to its interval while nothing is due. It delays only a timer that is due
// almost as soon as it is committed, and a check that ChecksDue does not report.
const idleSlack = 100 * time.Millisecond

// Timers returns the loop that fires due timers and schedules, and wakes the jobs whose signal has arrived or whose children
// have ended. Any number of servers may run it. observe, if not nil, receives the results of each step after its commit;
// a server passes its TimersFired method.
func Timers(q db.Querier, cfg TimerConfig, observe func([]db.TimerFireRow), log *slog.Logger) *Loop {
	args := db.FireTimersStepParams{
		MaxRows: int32(cmp.Or(cfg.BatchSize, 1000)), MaxAttempts: int32(cmp.Or(cfg.MaxAttempts, 5)),
		BackoffMinMs: int32(cmp.Or(cfg.BackoffMin, time.Second).Milliseconds()),
		BackoffMaxMs: int32(cmp.Or(cfg.BackoffMax, time.Minute).Milliseconds()),
	}
	loop := newLoop("timers", cfg.Every, log, func(ctx context.Context) (db.StepRow, error) {
		step := db.StepRow{Done: true}
		rows, err := q.FireTimersStep(ctx, args)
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
		checks, checkErr := q.CheckJobsStep(ctx, checkBatch)
		step.Done = step.Done && checks.Done
		return step, errors.Join(err, checkErr)
	})
	loop.MaxBackoff = max(cfg.Every, time.Second) // every pause makes due timers later
	loop.restUntil, loop.Due = untilTimerOrCheck(q), cfg.ChecksDue
	loop.askEvery = cfg.Every + min(cfg.Every, idleSlack)
	return loop
}

// ChildOutputs returns the loop that encrypts the outputs which the children of an encrypted job have stored as plaintext,
// so that they can be copied to it. Any number of servers may run it, if they have a key.
func ChildOutputs(q db.Querier, every time.Duration, encrypt func(tenant uuid.UUID, output string) string, log *slog.Logger) *Loop {
	loop := newLoop("child outputs", every, log, func(ctx context.Context) (db.StepRow, error) {
		rows, err := q.ListChildOutputs(ctx)
		for _, r := range rows {
			args := db.StoreChildOutputParams{
				PartitionID: r.PartitionID, MessageOffset: r.Offset, Name: r.Name, Item: r.Item, Envelope: encrypt(r.TenantID, r.Output),
			}
			if err := q.StoreChildOutput(ctx, args); err != nil {
				return db.StepRow{}, err
			}
		}
		return db.StepRow{Worked: int32(len(rows)), Done: len(rows) == 0}, err
	})
	loop.restUntil = untilTimerOrCheck(q) // the check of such a child is repeated for as long as it waits
	return loop
}

func untilTimerOrCheck(q db.Querier) func(context.Context, run) time.Time {
	return func(ctx context.Context, _ run) time.Time {
		ctx, cancel := context.WithTimeout(ctx, stepTimeout)
		defer cancel()
		seconds, err := q.SecondsUntilTimer(ctx)
		if err != nil {
			return time.Time{} // the step runs instead, and reports a lasting failure
		}
		return time.Now().Add(time.Duration(min(max(seconds, 0), longestRest.Seconds()) * float64(time.Second)))
	}
}
