package workers

import (
	"context"
	"errors"
	"math"
	"time"

	"regent.local/regent/db"
)

const (
	// cleanupEvery is the interval between partition cleanups across all servers.
	cleanupEvery = time.Minute
	// cleanupSteps is the maximum number of steps that delete partitions, or metrics, in one sweep. Retention waits for them.
	cleanupSteps = 10
)

// cleanUp deletes unused partitions, old metrics and old traces. Errors are logged and do not fail the sweep.
func (w *sweep) cleanUp(ctx context.Context) {
	if err := w.deleteUnused(ctx); err != nil && ctx.Err() == nil {
		w.log.Warn("partition cleanup failed", "error", err)
	}
	n, _, err := w.someSteps(ctx, func(ctx context.Context) (db.StepRow, error) {
		return w.q.PurgeMetricsStep(ctx, int32(w.cfg.MetricsDays), int32(w.cfg.BatchSize))
	})
	w.metrics = n
	if err != nil && ctx.Err() == nil {
		w.log.Warn("metrics purge failed", "error", err)
	}
	if w.cfg.TraceDays <= 0 {
		return
	}
	// A first purge may find years of traces. It takes one step in each sweep, so that retention does not wait for it.
	bounded, cancel := context.WithTimeout(ctx, stepTimeout)
	defer cancel()
	row, err := w.q.PurgeTracesStep(bounded, int32(min(w.cfg.TraceDays, math.MaxInt32)), int32(w.cfg.BatchSize))
	w.metrics += int64(row.Worked)
	if err == nil && !row.Done {
		w.again = true
	} else if err != nil && ctx.Err() == nil {
		w.log.Warn("trace purge failed", "error", err)
	}
}

// deleteUnused deletes unused partitions, if enabled, and old group activity rows, and repairs searches. It does so once
// per cleanupEvery, unless it has left partitions for the next sweep.
func (w *sweep) deleteUnused(ctx context.Context) error {
	claimed, err := w.cleanup.claim(ctx)
	if claimed == nil {
		return err
	}
	claimCtx, done := claimed.keepAlive(ctx)
	more := false
	if !w.cfg.KeepEmpty {
		w.partitions, more, err = w.someSteps(claimCtx, func(ctx context.Context) (db.StepRow, error) {
			return w.q.NextCleanupPartitionsStep(ctx, int32(w.cfg.CleanupDays), int32(min(w.cfg.BatchSize, 1000)))
		})
	}
	_, groupsErr := drainSteps(claimCtx, func(ctx context.Context) (db.StepRow, error) {
		return w.q.ForgetGroupsStep(ctx, int32(w.cfg.BatchSize))
	})
	repaired, searchesErr := drainSteps(claimCtx, w.q.RepairSearchesStep)
	if repaired > 0 {
		w.log.Warn("repaired searches that missed pending partitions", "groups", repaired)
	}
	done()
	// A failed cleanup also waits for its next period, so that it does not slow down every sweep.
	_, releaseErr := claimed.release(ctx, !more)
	return errors.Join(err, groupsErr, searchesErr, releaseErr)
}

// someSteps is drainSteps for work that can take hours. After cleanupSteps it leaves the rest to another sweep.
func (w *sweep) someSteps(ctx context.Context, step func(context.Context) (db.StepRow, error)) (worked int64, more bool, err error) {
	steps := 0
	worked, err = drainSteps(ctx, func(ctx context.Context) (db.StepRow, error) {
		row, err := step(ctx)
		if steps++; err == nil && !row.Done && steps == cleanupSteps {
			row.Done, more = true, true
		}
		return row, err
	})
	w.unfinished = w.unfinished || more
	return worked, more, err
}

// drainSteps runs a step until it is done and returns the number of rows processed.
func drainSteps(ctx context.Context, step func(context.Context) (db.StepRow, error)) (worked int64, err error) {
	for ctx.Err() == nil {
		bounded, cancel := context.WithTimeout(ctx, stepTimeout)
		row, err := step(bounded)
		cancel()
		if err != nil {
			return worked, err
		}
		worked += int64(row.Worked)
		if row.Done {
			break
		}
	}
	return worked, ctx.Err()
}
