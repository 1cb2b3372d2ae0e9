package workers

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"slices"
	"sync"
	"time"

	"github.com/google/uuid"
	"golang.org/x/sync/errgroup"

	"regent.local/regent/db"
	"regent.local/regent/db/dberr"
	"regent.local/regent/db/panics"
)

// RetentionConfig configures the retention loop. A zero field selects its default.
type RetentionConfig struct {
	Every       time.Duration // interval between sweeps across all servers; default 5 s
	BatchSize   int           // maximum segments per step, 1 to 10000; default 1000
	Parallelism int           // partitions processed concurrently, 1 to 16; default 1
	DueCap      int           // maximum partitions of each kind listed per sweep; default BatchSize * Parallelism * 5
	KeepEmpty   bool          // never delete empty partitions
	CleanupDays int           // days without use before an empty partition is deleted; default 30
	MetricsDays int           // days before metrics and audit rows are deleted; default 90
	TraceDays   int           // days before traces are deleted; by default they are kept
}

// The phases of a sweep, as numbered by the Phase column of db.RetentionDueRow.
const (
	phaseRetention    = 1 // delete segments by age, completion or size
	phasePurgeHashes  = 2 // delete expired rows of the deduplication index
	phaseEvictMaxWait = 3 // evict segments older than maxWaitTimeSeconds
)

const (
	// sweepSteps is the maximum number of steps for one partition in one sweep.
	sweepSteps = 100
	// purgePartitions is the number of partitions whose deduplication rows are purged in one transaction. Pushes to
	// them wait for its end.
	purgePartitions = 50
)

// Retention returns the loop that applies the queues' retention rules and deletes expired deduplication rows, unused
// partitions and old metrics. It runs on one server at a time. A partition that fails is logged and retried by the
// next sweep, and does not affect the others.
func Retention(q db.Querier, cfg RetentionConfig, log *slog.Logger) *Loop {
	s := &sweeper{q: q, cfg: cfg.withDefaults(), log: log}
	s.cleanup = Lease{Task: "partition_cleanup", Period: cleanupEvery, Queries: q}
	loop := Singleton(q, "retention", s.cfg.Every, &Loop{Name: "retention", Log: log, Step: s.sweep})
	loop.Lease.subtask = &s.cleanup
	return loop
}

func (c RetentionConfig) withDefaults() RetentionConfig {
	if c.Every <= 0 {
		c.Every = 5 * time.Second
	}
	if c.BatchSize <= 0 {
		c.BatchSize = 1000
	}
	c.BatchSize = min(c.BatchSize, 10_000)
	c.Parallelism = min(max(c.Parallelism, 1), 16)
	if c.DueCap <= 0 {
		c.DueCap = c.BatchSize * c.Parallelism * 5
	}
	if c.CleanupDays <= 0 {
		c.CleanupDays = 30
	}
	if c.MetricsDays <= 0 {
		c.MetricsDays = 90
	}
	return c
}

// sweeper is the configuration of the retention loop. The position of its search is stored in the database.
type sweeper struct {
	q       db.Querier
	cfg     RetentionConfig
	log     *slog.Logger
	cleanup Lease
}

// sweepTotals holds the totals of one sweep.
type sweepTotals struct {
	mu         sync.Mutex
	queues     map[uuid.UUID]bool
	due        int
	again      bool // a partition reached sweepSteps, or the cleanup cleanupSteps
	segments   int64
	txns       int64
	evicted    int64
	partitions int64
	metrics    int64
	failed     int
	firstErr   error
}

// sweep lists the due partitions, runs the three phases and cleans up. Each step is its own transaction.
func (s *sweeper) sweep(ctx context.Context) (Result, error) {
	began := time.Now()
	due, err := s.list(ctx)
	if err != nil {
		return Result{}, fmt.Errorf("list due partitions: %w", err)
	}
	sum := &sweepTotals{queues: map[uuid.UUID]bool{}, due: len(due)}
	for _, phase := range []int32{phaseRetention, phasePurgeHashes, phaseEvictMaxWait} {
		s.runPhase(ctx, due, phase, sum)
	}
	s.cleanUp(ctx, sum)
	s.logSummary(sum, time.Since(began))
	if ctx.Err() != nil {
		return Result{}, ctx.Err()
	}
	worked := int(sum.segments + sum.txns + sum.evicted + sum.partitions + sum.metrics)
	// A sweep that reached a limit is repeated immediately, as long as it makes progress.
	return Result{Worked: worked, Done: sum.failed > 0 || sum.due < s.cfg.DueCap && !sum.again || worked == 0}, nil
}

// list returns the due partitions.
func (s *sweeper) list(ctx context.Context) ([]db.RetentionDueRow, error) {
	ctx, cancel := context.WithTimeout(ctx, stepTimeout)
	defer cancel()
	return s.q.NextRetentionDue(ctx, int32(s.cfg.DueCap))
}

// purgeTogether purges the partitions that have only a few expired deduplication rows, many in each transaction. It
// returns the rest of due. That includes a batch that failed, so that its partitions succeed or fail one by one.
func (s *sweeper) purgeTogether(ctx context.Context, due []db.RetentionDueRow, sum *sweepTotals) (rest []db.RetentionDueRow) {
	for batch := range slices.Chunk(due, purgePartitions) {
		ids, before := make([]uuid.UUID, len(batch)), make([]time.Time, len(batch))
		for i, row := range batch {
			ids[i], before[i] = row.PartitionID, *row.Before
		}
		bounded, cancel := context.WithTimeout(ctx, stepTimeout)
		purged, err := s.q.PurgeManyHashesStep(bounded, ids, before)
		cancel()
		for i, row := range batch {
			if err != nil || purged[i] == 0 {
				rest = append(rest, row)
			} else {
				sum.add(row, db.RetentionStepRow{Segments: purged[i]})
			}
		}
	}
	return rest
}

// runPhase processes the due partitions of one phase, Parallelism at a time.
func (s *sweeper) runPhase(ctx context.Context, due []db.RetentionDueRow, phase int32, sum *sweepTotals) {
	due = slices.DeleteFunc(slices.Clone(due), func(row db.RetentionDueRow) bool { return row.Phase != phase })
	if phase == phasePurgeHashes {
		due = s.purgeTogether(ctx, due, sum)
	}
	var group errgroup.Group
	group.SetLimit(s.cfg.Parallelism)
	for _, row := range due {
		if ctx.Err() == nil {
			group.Go(func() error {
				return panics.Catch(s.log, func() error { return s.sweepPartition(ctx, row, sum) })
			})
		}
	}
	// The group has no context, so a failed partition does not cancel the others.
	sum.firstErr = cmp.Or(sum.firstErr, group.Wait())
}

// sweepPartition runs steps on one partition until it has caught up. It does not always wait for Done: under
// constant pushes a size limit finds more to delete each time, which would starve the other partitions.
func (s *sweeper) sweepPartition(ctx context.Context, row db.RetentionDueRow, sum *sweepTotals) error {
	idle, caughtUp := 0, 0
	for n := 1; ctx.Err() == nil; n++ {
		step, err := s.step(ctx, row)
		if err != nil {
			sum.addFailure()
			return fmt.Errorf("queue %q, partition %s: %w", row.Queue, row.PartitionID, dberr.From(err))
		}
		sum.add(row, step)
		// Two steps without progress mean that another transaction holds the partition.
		if step.Segments+step.Reclaimed == 0 {
			idle++
		}
		// A step deletes the rows that the previous one hid, so catching up takes two.
		// A purge may also have stopped at its limit on ids, and a step that empties segments at its own limits.
		manyIDs := row.Phase == phasePurgeHashes && step.Frames >= 10*int64(s.cfg.BatchSize)
		manyJobs := row.CompletedBefore != nil && (step.Frames >= 10_000 || step.Bytes >= 16<<20)
		if max(step.Segments, step.Reclaimed) < int32(s.cfg.BatchSize) && !manyIDs && !manyJobs {
			caughtUp++
		}
		if step.Done || idle > 1 || caughtUp > 1 {
			break
		}
		if n >= sweepSteps {
			sum.requestRepeat()
			break
		}
	}
	return nil
}

func (s *sweeper) step(ctx context.Context, row db.RetentionDueRow) (db.RetentionStepRow, error) {
	ctx, cancel := context.WithTimeout(ctx, stepTimeout)
	defer cancel()
	rows := int32(s.cfg.BatchSize)
	switch row.Phase {
	case phaseRetention:
		return s.q.RetentionStep(ctx, db.RetentionStepParams{
			PartitionID: row.PartitionID, AgeBefore: row.AgeBefore, CompletedBefore: row.CompletedBefore, MaxBytes: row.MaxBytes,
			MaxMessages: row.MaxMessages, IdleGroups: row.IdleGroups, IdleBefore: row.IdleBefore, MaxRows: rows,
		})
	case phasePurgeHashes:
		return s.q.PurgeHashesStep(ctx, db.PurgeHashesStepParams{PartitionID: row.PartitionID, Before: *row.Before, MaxRows: rows})
	default: // phaseEvictMaxWait
		return s.q.EvictMaxWaitStep(ctx, db.EvictMaxWaitStepParams{PartitionID: row.PartitionID, Before: *row.Before, MaxRows: rows})
	}
}

// add counts the segments or deduplication rows of a step. Message counts are in queen.retention_history.
func (w *sweepTotals) add(row db.RetentionDueRow, step db.RetentionStepRow) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.queues[row.QueueID] = true
	switch row.Phase {
	case phaseRetention:
		w.segments += int64(step.Segments)
	case phasePurgeHashes:
		w.txns += int64(step.Segments)
	default: // phaseEvictMaxWait
		w.evicted += int64(step.Segments)
	}
}

// requestRepeat requests another sweep immediately.
func (w *sweepTotals) requestRepeat() {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.again = true
}

func (w *sweepTotals) addFailure() {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.failed++
}

// logSummary logs the totals, at info level if anything was deleted, and warns about failures.
func (s *sweeper) logSummary(sum *sweepTotals, took time.Duration) {
	level := slog.LevelDebug
	if sum.segments+sum.txns+sum.evicted+sum.partitions+sum.metrics > 0 {
		level = slog.LevelInfo
	}
	s.log.Log(context.Background(), level, "retention swept", "queues", len(sum.queues), "segments_deleted", sum.segments,
		"txns_purged", sum.txns, "max_wait_evicted", sum.evicted, "partitions_deleted", sum.partitions, "metrics_purge", sum.metrics,
		"due", sum.due, "failed", sum.failed, "elapsed_ms", took.Milliseconds())
	if sum.failed > 0 {
		s.log.Warn("retention failed on some partitions; the next sweep retries them", "failed", sum.failed, "error", sum.firstErr)
	}
}
