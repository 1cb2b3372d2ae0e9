package workers

import (
	"context"
	"encoding/json"
	"fmt"
	"log/slog"
	"time"

	"github.com/jackc/pgx/v5"

	"regent.local/regent/db"
)

// Timeouts of the statistics refresh and of the retained-bytes measurement.
const (
	statsLimit    = time.Minute
	retainedLimit = 15 * time.Minute
)

// Database is a connection pool on which a loop can open transactions.
type Database interface {
	db.DBTX
	Begin(ctx context.Context) (pgx.Tx, error)
}

// Stats returns the loop that counts the messages of the queues that have changed, once per period on one server.
func Stats(pool Database, every time.Duration, log *slog.Logger) *Loop {
	return statsLoop(pool, &Loop{Name: "stats", Timeout: statsLimit, Log: log}, "stats_refresh", every,
		func(ctx context.Context, q db.Querier) (json.RawMessage, error) { return q.RefreshDueStats(ctx) })
}

// RetainedBytes returns the loop that measures the disk usage of the queues that have changed, once per period on one server.
func RetainedBytes(pool Database, every time.Duration, log *slog.Logger) *Loop {
	return statsLoop(pool, &Loop{Name: "retained bytes", Timeout: retainedLimit, Log: log}, "retained_bytes", every,
		func(ctx context.Context, q db.Querier) (json.RawMessage, error) {
			return q.RefreshChangedRetainedBytes(ctx)
		})
}

// statsLoop makes loop a singleton that logs its summary, at info level if a number changed and otherwise at debug
// level.
func statsLoop(pool Database, loop *Loop, task string, every time.Duration, call func(context.Context, db.Querier) (json.RawMessage, error)) *Loop {
	loop.Step = func(ctx context.Context) (Result, error) {
		start := time.Now()
		summary, err := callWithTimeout(ctx, pool, loop.Timeout, call)
		if err != nil {
			return Result{}, fmt.Errorf("%s: %w", loop.Name, err)
		}
		var did struct{ QueuesUpdated, QueuesChanged int }
		if err := json.Unmarshal(summary, &did); err != nil {
			return Result{}, fmt.Errorf("%s: read the summary: %w", loop.Name, err)
		}
		level := slog.LevelDebug
		if did.QueuesChanged > 0 {
			level = slog.LevelInfo
		}
		loop.Log.Log(ctx, level, "queues counted", "loop", loop.Name, "summary", string(summary), "elapsed_ms", time.Since(start).Milliseconds())
		// If another session holds the task's lock, nothing is counted but the run still completes.
		return Result{Worked: did.QueuesUpdated, Done: true}, nil
	}
	return Singleton(db.New(pool), task, every, loop)
}

// callWithTimeout runs call in a transaction with server-side timeouts, so that a lost client cannot leave locks held.
func callWithTimeout(ctx context.Context, pool Database, limit time.Duration, call func(context.Context, db.Querier) (json.RawMessage, error)) (result json.RawMessage, err error) {
	err = pgx.BeginFunc(ctx, pool, func(tx pgx.Tx) error {
		q := db.New(tx)
		if err := q.LimitTransaction(ctx, limit.Milliseconds()); err != nil {
			return fmt.Errorf("limit the transaction: %w", err)
		}
		result, err = call(ctx, q)
		return err
	})
	return result, err
}
