package main

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"regent.local/regent/cmd/benchkit"
)

// The names of a deletion's counts, which are also their units in the table.
const (
	storedRate       = "jobs/s stored and run"
	deletionRatio    = "deleted/stored and run"
	longestPush      = "longest push, ms"
	longestQuietPush = "longest push without deletion, ms"
)

const (
	// pushPause is the pause between the pushes that are timed. They must not take much CPU time from the deletion.
	pushPause = 10 * time.Millisecond
	// quietPushes are timed before the deletion, for comparison.
	quietPushes = 200

	enableRetention = `UPDATE queen.maintenance_leases SET enabled = $1, next_due_at = now(), last_start_at = NULL WHERE task = 'retention'`
	// makeOlder lets the default retention of a day pass, which also ends the time for which the ids are stored.
	makeOlder = `
		UPDATE queen.log_segments SET created_at = created_at - interval '25 hours';
		UPDATE queen.log_txns SET created_at = created_at - interval '25 hours';
		UPDATE queen.log_outcomes SET finished_at = finished_at - interval '25 hours';
		UPDATE queen.log_partitions SET oldest_live_at = oldest_live_at - interval '25 hours', oldest_txn_at = oldest_txn_at - interval '25 hours'`
	// deletionProgress returns when retention last started, and a partition in which it has work left. That is the oldest,
	// which it takes first, or one whose rows it has hidden but not deleted.
	deletionProgress = `
		SELECT (SELECT last_start_at FROM queen.maintenance_leases WHERE task = 'retention'), coalesce(
			(SELECT name FROM queen.log_partitions p WHERE (reclaimed_to < log_start OR txns_reclaimed_to < txns_start) AND EXISTS (
				SELECT FROM queen.log_segments WHERE partition_id = p.id AND base_offset >= reclaimed_to AND base_offset < log_start
				UNION ALL
				SELECT FROM queen.log_txns WHERE partition_id = p.id AND base_offset >= txns_reclaimed_to AND base_offset < txns_start
				OFFSET 0) LIMIT 1),
			(SELECT name FROM queen.log_partitions WHERE queue_id = q.id AND oldest_live_at < now() - interval '1 day' ORDER BY oldest_live_at LIMIT 1),
			(SELECT name FROM queen.log_partitions WHERE queue_id = q.id AND oldest_txn_at < now() - interval '1 day' ORDER BY oldest_txn_at LIMIT 1))
		FROM queen.queues q WHERE q.name = $1`
)

// deletionRun measures how fast retention deletes a backlog of finished jobs, and how long pushes wait for it.
type deletionRun struct {
	*application
	dsn    string
	counts map[string]float64
	result benchkit.Measurement
}

// WarmUp stores and runs the jobs, and makes them due for deletion.
func (d *deletionRun) WarmUp(ctx context.Context, length time.Duration) error {
	if err := errors.Join(execOnce(ctx, d.dsn, enableRetention, false), d.process.request(ctx, "start"), d.process.sleep(ctx, length)); err != nil {
		return err
	}
	running, err := d.runPeriod(ctx, d.options.Rate)
	if err != nil {
		return err
	}
	r, err := d.finishJobs(ctx, d.dsn)
	if err != nil {
		return err
	}
	d.result.Messages = r.Pushed
	d.counts[storedRate] = float64(running.finished(r.Timings)) / running.length().Seconds()
	for _, sql := range []string{makeOlder, `VACUUM ANALYZE`, `CHECKPOINT`} {
		if err := execOnce(ctx, d.dsn, sql); err != nil {
			return err
		}
	}
	return nil
}

func (d *deletionRun) Measure(ctx context.Context, conn *pgx.Conn) error {
	if _, err := conn.Exec(ctx, `SET enable_seqscan = off`); err != nil {
		return err
	}
	var quiet []time.Duration
	for range quietPushes {
		_, took, err := d.pushToOldest(ctx, conn)
		if err != nil {
			return err
		}
		quiet = append(quiet, took)
	}
	d.counts[longestQuietPush] = slices.Max(quiet[quietPushes/10:]).Seconds() * 1000 // the first ones plan their statements
	if _, err := conn.Exec(ctx, enableRetention, true); err != nil {
		return err
	}
	var began time.Time
	for {
		started, took, err := d.pushToOldest(ctx, conn)
		if began.IsZero() && started != nil {
			began = *started
		}
		if err != nil || took == 0 {
			d.result.Elapsed = time.Since(began)
			return err
		}
		if !began.IsZero() {
			d.result.Latencies = append(d.result.Latencies, took)
		}
	}
}

// pushToOldest times a push to the partition that retention has reached. The time is 0 if retention has finished.
func (d *deletionRun) pushToOldest(ctx context.Context, conn *pgx.Conn) (started *time.Time, took time.Duration, err error) {
	time.Sleep(pushPause)
	var partition *string
	if err := conn.QueryRow(ctx, deletionProgress, queue).Scan(&started, &partition); err != nil || partition == nil {
		return started, 0, err
	}
	begin := time.Now()
	_, err = conn.Exec(ctx, `SELECT FROM queen.push_v1($1, '{}', $2)`, queue, *partition)
	return started, time.Since(begin), err
}

func (d *deletionRun) Finish(ctx context.Context, conn *pgx.Conn) (benchkit.Measurement, error) {
	var deleted int64
	if err := conn.QueryRow(ctx, `SELECT coalesce(sum(messages_deleted), 0)::bigint FROM queen.retention_history`).Scan(&deleted); err != nil {
		return d.result, err
	}
	if deleted != d.result.Messages {
		return d.result, fmt.Errorf("%d jobs have run, but %d were deleted", d.result.Messages, deleted)
	}
	if len(d.result.Latencies) == 0 {
		return d.result, errors.New("the deletion was too short to measure: raise --seconds")
	}
	d.counts[deletionRatio] = float64(deleted) / d.result.Elapsed.Seconds() / d.counts[storedRate]
	d.counts[longestPush] = slices.Max(d.result.Latencies).Seconds() * 1000
	return d.result, nil
}
