package workers

import (
	"context"
	"fmt"
	"log/slog"
	"time"

	"regent.local/regent/db"
)

// foldRows limits the partition events aggregated in one step.
const foldRows = 10_000

// Counted is a source of server metrics.
type Counted interface {
	// TakeMetrics returns the counts since the last stored flush. again is true when it returns a flush that previously
	// failed.
	TakeMetrics() (flush db.FlushMetricsParams, again bool)
	// MetricsStored confirms that the last flush taken has been stored.
	MetricsStored()
}

// Metrics returns the loop that stores a server's counters and aggregates partition events. Every server runs its own.
// A failed flush is resent unchanged and counts once. There is no jitter, so that every minute gets a flush.
func Metrics(q db.Querier, server Counted, every time.Duration, log *slog.Logger) *Loop {
	return &Loop{
		Name:    "metrics",
		Every:   every,
		Timeout: 30 * time.Second,
		Log:     log,
		Step: func(ctx context.Context) (Result, error) {
			folded, err := q.FoldPartitionEventsStep(ctx, foldRows)
			if err != nil {
				return Result{}, fmt.Errorf("aggregate partition events: %w", err)
			}
			flushed, err := FlushMetrics(ctx, q, server)
			return Result{Worked: int(folded.Worked) + flushed.Worked, Done: folded.Done && flushed.Done}, err
		},
	}
}

// FlushMetrics stores what a server counted since its last flush, once; call it
// again while Done is false.
func FlushMetrics(ctx context.Context, q db.Querier, server Counted) (Result, error) {
	flush, again := server.TakeMetrics()
	row, err := q.FlushMetrics(ctx, flush)
	if err != nil {
		return Result{}, fmt.Errorf("store the counters: %w", err)
	}
	server.MetricsStored()
	return Result{Worked: int(row.Worked), Done: !again}, nil
}
