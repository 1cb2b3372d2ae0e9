package workers

import (
	"context"
	"errors"
	"time"

	"regent.local/regent/db"
)

// cleanupEvery is the interval between partition cleanups across all servers.
const cleanupEvery = time.Minute

// cleanUp deletes unused partitions and old metrics, and repairs searches. Errors are logged and do not fail the sweep.
func (s *sweeper) cleanUp(ctx context.Context, sum *sweepTotals) {
	if err := s.deleteUnused(ctx, sum); err != nil && ctx.Err() == nil {
		s.log.Warn("partition cleanup failed", "error", err)
	}
	n, err := drainSteps(ctx, func(ctx context.Context) (db.StepRow, error) {
		return s.q.PurgeMetricsStep(ctx, int32(s.cfg.MetricsDays), int32(s.cfg.BatchSize))
	})
	sum.metrics = n
	if err != nil && ctx.Err() == nil {
		s.log.Warn("metrics purge failed", "error", err)
	}
	if n, err = drainSteps(ctx, s.q.RepairSearchesStep); err != nil && ctx.Err() == nil {
		s.log.Warn("search repair failed", "error", err)
	} else if n > 0 {
		s.log.Warn("repaired searches that missed pending partitions", "groups", n)
	}
}

// deleteUnused deletes unused partitions, if enabled, and old group activity rows, at most once per cleanupEvery.
func (s *sweeper) deleteUnused(ctx context.Context, sum *sweepTotals) error {
	claimed, err := s.cleanup.claim(ctx)
	if claimed == nil {
		return err
	}
	claimCtx, done := claimed.keepAlive(ctx)
	if !s.cfg.KeepEmpty {
		sum.partitions, err = drainSteps(claimCtx, func(ctx context.Context) (db.StepRow, error) {
			return s.q.NextCleanupPartitionsStep(ctx, int32(s.cfg.CleanupDays), int32(min(s.cfg.BatchSize, 1000)))
		})
	}
	_, groupsErr := drainSteps(claimCtx, func(ctx context.Context) (db.StepRow, error) {
		return s.q.ForgetGroupsStep(ctx, int32(s.cfg.BatchSize))
	})
	done()
	// A failed cleanup also waits for its next period, so that it does not slow down every sweep.
	_, releaseErr := claimed.release(ctx, true)
	return errors.Join(err, groupsErr, releaseErr)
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
