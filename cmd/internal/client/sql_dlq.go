package client

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"

	"github.com/google/uuid"

	"regent.local/regent/db"
)

// DeadLetters implements Client.
func (c *SQL) DeadLetters(ctx context.Context, f DeadLetterFilter, limit, offset int) ([]DeadLetter, error) {
	arg := db.ListDeadLettersParams{Queue: Optional(f.Queue), ConsumerGroup: Optional(f.Group), MaxRows: int32(limit), Skip: int32(offset), TenantID: OwnTenant()}
	var rows []db.DeadLetterRow
	err := c.Run(ctx, RetryIdempotent, func() (err error) {
		rows, err = c.Queries.ListDeadLetters(ctx, arg)
		return err
	})
	if err != nil {
		return nil, fmt.Errorf("list dead letters: %w", err)
	}
	letters := make([]DeadLetter, len(rows))
	for i, r := range rows {
		letters[i] = DeadLetter{ID: r.ID.String(), TransactionID: r.TransactionID, PartitionID: r.PartitionID.String(), Queue: r.Queue, Partition: r.Partition,
			ConsumerGroup: r.ConsumerGroup, ErrorMessage: r.Error, RetryCount: int(r.RetryCount), FailedAt: r.FailedAt.UTC(), Data: json.RawMessage("null")}
		if r.Payload != nil && json.Valid([]byte(*r.Payload)) {
			letters[i].Data = json.RawMessage(*r.Payload)
		} else if r.Payload != nil {
			letters[i].Data = JSONText(*r.Payload)
		}
	}
	return letters, nil
}

// DeleteDeadLetters implements Client.
func (c *SQL) DeleteDeadLetters(ctx context.Context, f DeadLetterFilter) (total int, err error) {
	const step = 10_000
	for deleted := int32(step); deleted == step; total += int(deleted) {
		err = c.write(ctx, RetryUnsent, func() (err error) {
			deleted, err = c.Queries.DeleteDeadLetters(ctx, db.DeleteDeadLettersParams{Queue: f.Queue, ConsumerGroup: Optional(f.Group), MaxRows: step, TenantID: OwnTenant()})
			return err
		})
		if err != nil {
			return total, fmt.Errorf("delete dead letters of %q: %w", f.Queue, err)
		}
	}
	return total, nil
}

// Replay implements Client.
func (c *SQL) Replay(ctx context.Context, id, queue, partition string) (ReplayResult, error) {
	letter, err := uuid.Parse(id)
	if err != nil {
		return ReplayResult{DlqID: id, Result: "gone"}, nil
	}
	var row db.ReplayRow
	err = c.write(ctx, RetryUnsent, func() (err error) {
		row, err = c.Queries.ReplayDeadLetter(ctx, db.ReplayDeadLetterParams{ID: letter, Queue: Optional(queue), Partition: Optional(partition), TenantID: OwnTenant()})
		return err
	})
	if err != nil {
		return ReplayResult{}, fmt.Errorf("replay %s: %w", id, err)
	}
	return sqlOutcome(row), nil
}

func sqlOutcome(r db.ReplayRow) ReplayResult {
	return ReplayResult{DlqID: r.DlqID.String(), Result: r.Result, Queue: r.Queue, Partition: r.Partition, ConsumerGroup: r.ConsumerGroup,
		TransactionID: r.TransactionID, FailedAt: r.FailedAt.UTC(), Offset: r.Offset, Error: Deref(r.Error)}
}

// Redrive runs one transaction per step. Dead letters that a step found locked are replayed
// individually, waiting for the lock.
func (c *SQL) Redrive(ctx context.Context, f DeadLetterFilter, step int, dryRun bool, each func(done []ReplayResult, of int) error) error {
	arg := db.RedriveDeadLettersStepParams{Queue: Optional(f.Queue), ConsumerGroup: Optional(f.Group), Partition: Optional(f.Partition), Error: Optional(f.Reason),
		Since: f.Since, Until: f.Until, MaxRows: int32(step), DryRun: dryRun, TenantID: OwnTenant()}
	for {
		var rows []db.ReplayRow
		err := c.write(ctx, RetryUnsent, func() (err error) {
			rows, err = c.Queries.RedriveDeadLettersStep(ctx, arg)
			return err
		})
		if err != nil {
			return fmt.Errorf("redrive: %w", err)
		}
		if len(rows) == 0 {
			return nil
		}
		done, err := c.replayBusy(ctx, rows)
		if err := errors.Join(err, each(done, 0)); err != nil {
			return err
		}
		last := rows[len(rows)-1]
		arg.AfterFailedAt, arg.AfterID = &last.FailedAt, &last.DlqID
	}
}

func (c *SQL) replayBusy(ctx context.Context, rows []db.ReplayRow) ([]ReplayResult, error) {
	done := make([]ReplayResult, 0, len(rows))
	for _, r := range rows {
		o := sqlOutcome(r)
		if o.Result == "busy" {
			alone, err := c.Replay(ctx, o.DlqID, "", "")
			if err != nil {
				return done, err
			}
			o.Result, o.Error, o.Offset = alone.Result, alone.Error, alone.Offset
		}
		done = append(done, o)
	}
	return done, nil
}
