package workers

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"slices"
	"sync"
	"time"

	"github.com/google/uuid"
	"golang.org/x/sync/errgroup"

	"regent.local/regent/db"
	"regent.local/regent/db/dberr"
	"regent.local/regent/db/panics"
)

// The phases of a sweep, as numbered by the Phase column of db.RetentionDueRow.
const (
	phaseRetention    = 1 // delete segments by age, completion or size
	phasePurgeHashes  = 2 // delete expired rows of the deduplication index
	phaseEvictMaxWait = 3 // evict segments older than maxWaitTimeSeconds
)

// The states in which a step leaves a partition; see db.SweepRow.
const (
	stateMore     = "more"
	stateCaughtUp = "caught_up"
	stateBusy     = "busy"
	stateHeld     = "held"
)

const (
	// sweepSteps is the maximum number of steps for one partition in one sweep.
	sweepSteps = 100
	// sweepPartitions is the number of partitions that share a transaction. Pushes to them wait for its end.
	sweepPartitions = 100
	// lockedTime is the time after which a sweep or a round of compaction waits for no further locked partition.
	lockedTime = 2 * time.Second
)

// sweeper is the state of the retention loop. The position of its search is stored in the database.
type sweeper struct {
	q       db.Querier
	cfg     RetentionConfig
	log     *slog.Logger
	cleanup Lease

	// passedOver counts the partitions that the previous sweep found locked. They are the oldest that are due, so
	// the next sweep lists that many more. Otherwise one open transaction could fill every list.
	passedOver int
	// waitFailedAt is when a step last waited for a lock in vain. No step waits in the period after that.
	waitFailedAt time.Time
}

// sweep is one pass over the due partitions. Its steps can run concurrently.
type sweep struct {
	*sweeper

	mu         sync.Mutex
	queues     map[uuid.UUID]bool
	due        int
	large      []db.RetentionDueRow // of the current phase; they need steps of their own
	busy, held []db.RetentionDueRow // were locked
	again      bool                 // a partition reached sweepSteps, or traces are left
	unfinished bool                 // the cleanup reached cleanupSteps
	segments   int64
	txns       int64
	evicted    int64
	partitions int64
	metrics    int64
	unrecorded map[string]int64 // messages by queue, for whose history the disk had no room
	locked     int              // partitions that are left because of a lock
	failed     int
	firstErr   error
}

// step lists the due partitions, runs the three phases, returns to the locked partitions and cleans up.
func (s *sweeper) step(ctx context.Context) (Result, error) {
	began, passedBefore := time.Now(), s.passedOver
	listing, cancel := context.WithTimeout(ctx, stepTimeout)
	due, err := s.q.NextRetentionDue(listing, int32(min(s.cfg.DueCap+passedBefore, maxDue)))
	cancel()
	if err != nil {
		return Result{}, fmt.Errorf("list due partitions: %w", err)
	}
	w := &sweep{sweeper: s, queues: map[uuid.UUID]bool{}, unrecorded: map[string]int64{}, due: len(due)}
	for _, phase := range []int32{phaseRetention, phasePurgeHashes, phaseEvictMaxWait} {
		w.large = nil
		inParallel(ctx, w, w.batches(due, phase), w.sweepTogether)
		inParallel(ctx, w, w.large, w.sweepAlone)
	}
	w.waitForLocked(ctx)
	w.cleanUp(ctx)
	w.logSummary(time.Since(began))
	if ctx.Err() != nil {
		return Result{}, ctx.Err()
	}
	s.passedOver = w.locked
	worked := int(w.segments + w.txns + w.evicted + w.partitions + w.metrics)
	// A sweep that reached a limit is repeated immediately, as long as it makes progress or will list other partitions.
	isFull := w.due >= s.cfg.DueCap+passedBefore || w.due >= maxDue
	advances := worked > 0 || s.passedOver > passedBefore
	return Result{Worked: worked, Done: !w.unfinished && !(advances && (isFull || w.again))}, nil
}

// maxDue is the most partitions that log_retention_due_v1 lists for a phase.
const maxDue = 100_000

// batches divides the partitions of a phase into batches of one queue each, in the order of their oldest partitions.
func (w *sweep) batches(due []db.RetentionDueRow, phase int32) (batches [][]db.RetentionDueRow) {
	open := map[uuid.UUID]int{}
	for _, row := range due {
		if row.Phase != phase {
			continue
		}
		i, found := open[row.QueueID]
		if !found || len(batches[i]) == min(sweepPartitions, w.cfg.BatchSize) {
			i, batches = len(batches), append(batches, nil)
			open[row.QueueID] = i
		}
		batches[i] = append(batches[i], row)
	}
	return batches
}

// inParallel calls work for each item, Parallelism at a time. A failure does not cancel the others.
func inParallel[T any](ctx context.Context, w *sweep, items []T, work func(context.Context, T) error) {
	var group errgroup.Group
	group.SetLimit(w.cfg.Parallelism)
	for _, item := range items {
		if ctx.Err() == nil {
			group.Go(func() error { return panics.Catch(w.log, func() error { return work(ctx, item) }) })
		}
	}
	w.firstErr = cmp.Or(w.firstErr, group.Wait())
}

// sweepTogether processes a batch in one transaction, and notes the partitions that this leaves. If it fails, those are
// all, so that they succeed or fail one by one.
func (w *sweep) sweepTogether(ctx context.Context, batch []db.RetentionDueRow) error {
	ctx, cancel := context.WithTimeout(ctx, stepTimeout)
	defer cancel()
	ids := make([]uuid.UUID, len(batch))
	for i, row := range batch {
		ids[i] = row.PartitionID
	}
	steps, err := w.q.SweepManyStep(ctx, db.SweepManyStepParams{
		Phase: batch[0].Phase, QueueID: batch[0].QueueID, PartitionIds: ids, MaxRows: int32(w.cfg.BatchSize), At: batch[0].At,
	})
	w.mu.Lock()
	defer w.mu.Unlock()
	if err != nil {
		w.log.Debug("retention failed on a batch of partitions", "queue", batch[0].Queue, "error", err)
		w.large = append(w.large, batch...)
		return nil
	}
	for _, step := range steps {
		row := batch[slices.Index(ids, step.PartitionID)]
		w.count(row, step)
		switch step.State {
		case stateMore:
			w.large = append(w.large, row)
		case stateBusy:
			w.busy = append(w.busy, row)
		case stateHeld:
			w.held = append(w.held, row)
		}
	}
	return nil
}

// waitForLocked gives the partitions that were locked steps of their own, which wait. It stops when a wait fails, so the
// order is random, and those that one open transaction probably holds come last.
func (w *sweep) waitForLocked(ctx context.Context) {
	for _, rows := range [][]db.RetentionDueRow{w.busy, w.held} {
		rand.Shuffle(len(rows), func(i, j int) { rows[i], rows[j] = rows[j], rows[i] })
	}
	began := time.Now()
	for _, row := range slices.Concat(w.busy, w.held) {
		if ctx.Err() != nil || !w.mayWait() || time.Since(began) > lockedTime {
			w.locked++
		} else {
			w.firstErr = cmp.Or(w.firstErr, w.sweepAlone(ctx, row))
		}
	}
}

func (w *sweep) mayWait() bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	return time.Since(w.waitFailedAt) >= w.cfg.Every
}

// sweepAlone runs steps on one partition until it has caught up. It does not always wait until a step is done: under
// constant pushes a size limit finds more to delete each time, which would starve the other partitions.
func (w *sweep) sweepAlone(ctx context.Context, row db.RetentionDueRow) error {
	caughtUp := 0
	for range sweepSteps {
		state, err := w.stepAlone(ctx, row)
		if err != nil {
			return fmt.Errorf("queue %q, partition %s: %w", row.Queue, row.PartitionID, dberr.From(err))
		}
		// A step deletes the rows that the previous one hid, so catching up takes two.
		if state == stateCaughtUp {
			caughtUp++
		}
		if state != stateMore && (state != stateCaughtUp || caughtUp > 1) {
			return nil
		}
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	w.again = true
	return nil
}

// stepAlone runs and counts one step, and returns the partition's state.
func (w *sweep) stepAlone(ctx context.Context, row db.RetentionDueRow) (string, error) {
	ctx, cancel := context.WithTimeout(ctx, stepTimeout)
	defer cancel()
	waits := w.mayWait()
	step, err := w.q.SweepStep(ctx, db.SweepStepParams{
		Phase: row.Phase, PartitionID: row.PartitionID, Wait: waits, MaxRows: int32(w.cfg.BatchSize), At: row.At,
	})
	w.mu.Lock()
	defer w.mu.Unlock()
	if err != nil {
		w.failed++
		return "", err
	}
	w.count(row, step)
	if step.State == stateBusy || step.State == stateHeld {
		w.locked++
		if waits {
			w.waitFailedAt = time.Now()
		}
	}
	return step.State, nil
}

// count adds the segments or deduplication rows of a step. Message counts are in queen.retention_history. The caller
// holds mu.
func (w *sweep) count(row db.RetentionDueRow, step db.SweepRow) {
	w.queues[row.QueueID] = true
	if step.Unrecorded && step.Frames > 0 && row.Phase != phasePurgeHashes {
		w.unrecorded[row.Queue] += step.Frames
	}
	switch row.Phase {
	case phaseRetention:
		w.segments += int64(step.Segments)
	case phasePurgeHashes:
		w.txns += int64(step.Segments)
	default: // phaseEvictMaxWait
		w.evicted += int64(step.Segments)
	}
}

// logSummary logs the totals, at info level if anything was deleted, and warns about failures.
func (w *sweep) logSummary(took time.Duration) {
	level := slog.LevelDebug
	if w.segments+w.txns+w.evicted+w.partitions+w.metrics > 0 {
		level = slog.LevelInfo
	}
	w.log.Log(context.Background(), level, "retention swept", "queues", len(w.queues), "segments_deleted", w.segments,
		"txns_purged", w.txns, "max_wait_evicted", w.evicted, "partitions_deleted", w.partitions, "metrics_purge", w.metrics,
		"due", w.due, "locked", w.locked, "failed", w.failed, "elapsed_ms", took.Milliseconds())
	for queue, messages := range w.unrecorded {
		w.log.Warn("the database's disk is full, so retention has deleted messages without recording them", "queue", queue, "messages", messages)
	}
	if w.failed > 0 {
		w.log.Warn("retention failed on some partitions; the next sweep retries them", "failed", w.failed, "error", w.firstErr)
	}
}
