package workers_test

import (
	"context"
	"errors"
	"io"
	"log/slog"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/jackc/pgx/v5/pgconn"
	"github.com/stretchr/testify/require"

	"regent.local/regent/db"
	"regent.local/regent/workers"
)

// The interval doubles after each failure, stops growing at 30 s and is reset by a success. The clock is simulated.
func TestLoopBackoff(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithCancel(t.Context())
		defer cancel()
		var pauses []float64
		last := time.Now()
		loop := workers.Loop{Every: 5 * time.Second, Log: quiet, Step: func(context.Context) (workers.Result, error) {
			pauses, last = append(pauses, time.Since(last).Seconds()), time.Now()
			switch len(pauses) {
			case 5:
				return workers.Result{Done: true}, nil
			case 7:
				cancel()
			}
			return workers.Result{}, errors.New("injected failure")
		}}
		loop.Run(ctx)
		require.Equal(t, []float64{0, 10, 20, 30, 30, 5, 10}, pauses)
	})
}

// However long a failover takes, the next attempt comes within a second. The clock is simulated.
func TestLoopDoesNotBackOffWhileDisconnected(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithTimeout(t.Context(), 59500*time.Millisecond)
		defer cancel()
		var log strings.Builder
		causes, attempts := []error{io.ErrUnexpectedEOF, &pgconn.PgError{Code: "25006"}, &pgconn.PgError{Code: "57P01"}}, 0
		loop := workers.Loop{Every: time.Minute, Log: slog.New(slog.NewTextHandler(&log, nil))}
		loop.Step = func(context.Context) (workers.Result, error) {
			attempts++
			return workers.Result{}, causes[attempts%len(causes)]
		}
		loop.Run(ctx)
		require.Equal(t, 60, attempts)
		require.Equal(t, 2, strings.Count(log.String(), "step failed"))
	})
}

// failingTimers is a database in which every timer step fails.
type failingTimers struct {
	db.Querier
	attempts []time.Time
}

func (q *failingTimers) FireTimersStep(context.Context, db.FireTimersStepParams) ([]db.TimerFireRow, error) {
	q.attempts = append(q.attempts, time.Now())
	return nil, &pgconn.PgError{Code: "53100"}
}

// Timers fire within about a second of the end of a fault, however long it lasted. The clock is simulated.
func TestTimersRetryEverySecond(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithTimeout(t.Context(), 5*time.Minute)
		defer cancel()
		var log strings.Builder
		q := &failingTimers{}
		workers.Timers(q, workers.TimerConfig{Every: 100 * time.Millisecond}, nil, slog.New(slog.NewTextHandler(&log, nil))).Run(ctx)
		last := len(q.attempts) - 1
		require.InDelta(t, 1, q.attempts[last].Sub(q.attempts[last-1]).Seconds(), 0.1)
		require.Less(t, strings.Count(log.String(), "step failed"), 20)
	})
}

func TestLoopGoesOnAfterAPanic(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithCancel(t.Context())
		defer cancel()
		steps := 0
		loop := workers.Loop{Every: time.Second, Log: quiet, Step: func(context.Context) (workers.Result, error) {
			if steps++; steps == 1 {
				panic("injected fault")
			}
			cancel()
			return workers.Result{Done: true}, nil
		}}
		loop.Run(ctx)
		require.Equal(t, 2, steps)
	})
}
