package workers

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"time"

	"github.com/google/uuid"

	"regent.local/regent/db"
	"regent.local/regent/db/dberr"
)

// A step reads at most compactFrames frames. A partition gets at most compactSteps steps per round, and partitions are
// listed in pages of compactRows.
const (
	compactFrames  = 20_000
	compactSteps   = 500
	compactRows    = 1000
	compactTimeout = time.Minute
)

// Compaction returns the loop that keeps only the newest message of each key in compacted queues. It runs once per
// period on one server. A partition that fails or is locked is retried in the next period, and does not affect the
// others.
func Compaction(q db.Querier, every time.Duration, log *slog.Logger) *Loop {
	c := &compactor{q: q, log: log}
	return Singleton(q, "compaction", every, &Loop{Name: "compaction", Log: log, Step: c.page})
}

// compactor is the state of one round over the due partitions.
type compactor struct {
	q     db.Querier
	log   *slog.Logger
	after uuid.UUID
	again bool
	// locked has the partitions that another transaction held. They get a second attempt at the end of the round.
	locked []uuid.UUID
	sum    compacted
}

// compacted counts what a round did.
type compacted struct {
	partitions, failed, worked int
	read, kept                 int64
}

// page compacts one page of partitions. A short page ends the round, which restarts if any partition was left
// unfinished.
func (c *compactor) page(ctx context.Context) (Result, error) {
	if c.after == uuid.Nil {
		if _, err := drainSteps(ctx, c.q.AdvanceCompactionStep); err != nil {
			return Result{}, fmt.Errorf("skip the compacted partitions: %w", err)
		}
	}
	due, err := c.q.CompactDue(ctx, compactRows, c.after)
	if err != nil {
		return Result{}, fmt.Errorf("list partitions to compact: %w", err)
	}
	before := c.sum.worked
	for _, id := range due {
		if locked := c.compact(ctx, id, c.q.TryCompactStep); locked {
			c.locked = append(c.locked, id)
		}
		if ctx.Err() != nil {
			return Result{Worked: c.sum.worked - before}, ctx.Err()
		}
		c.after = id
	}
	if len(due) == compactRows {
		return Result{Worked: c.sum.worked - before}, nil
	}
	c.waitForLocked(ctx)
	worked := c.sum.worked - before
	if c.sum.read > c.sum.kept {
		c.log.Info("compacted", "partitions", c.sum.partitions, "failed", c.sum.failed, "frames_read", c.sum.read, "frames_kept", c.sum.kept)
	}
	done := !c.again
	c.after, c.again, c.locked, c.sum = uuid.UUID{}, false, nil, compacted{}
	return Result{Worked: worked, Done: done}, nil
}

// waitForLocked compacts the locked partitions with steps that wait, because a busy partition may never be free. One open
// transaction can hold many, so it stops when a wait fails, and the order is random.
func (c *compactor) waitForLocked(ctx context.Context) {
	began := time.Now()
	for _, i := range rand.Perm(len(c.locked)) {
		if c.compact(ctx, c.locked[i], c.q.CompactStep) || ctx.Err() != nil || time.Since(began) > lockedTime {
			return
		}
	}
}

// compact runs the steps of one partition, and reports whether a lock has stopped them. It logs other failures.
func (c *compactor) compact(ctx context.Context, id uuid.UUID, step func(context.Context, uuid.UUID, int32) (db.CompactRow, error)) (locked bool) {
	for range compactSteps {
		bounded, cancel := context.WithTimeout(ctx, compactTimeout)
		row, err := step(bounded, id, compactFrames)
		cancel()
		switch {
		case ctx.Err() != nil:
			return false
		case err != nil && errors.Is(dberr.From(err), dberr.ErrRetry):
			return true
		case err != nil:
			c.sum.failed++
			c.log.Warn("compaction of a partition failed", "partition_id", id, "error", err)
			return false
		}
		c.sum.worked += int(row.Worked)
		c.sum.read += row.FramesRead
		c.sum.kept += row.FramesKept
		if row.Done {
			c.sum.partitions++
			return false
		}
	}
	c.sum.partitions++
	c.again = true
	return false
}
