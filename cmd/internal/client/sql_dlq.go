package client

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"

	"github.com/google/uuid"

	"regent.local/regent/api/wire"
	"regent.local/regent/cmd/internal/term"
	"regent.local/regent/db"
)

// DeadLetters implements Client.
func (c *SQL) DeadLetters(ctx context.Context, f DeadLetterFilter, limit, offset int, preview bool) ([]DeadLetter, error) {
	arg := db.ListDeadLetterPreviewsParams{MaxChars: previewChars(preview), Queue: Optional(f.Queue), ConsumerGroup: Optional(f.Group), MaxRows: int32(limit), Skip: int32(offset), TenantID: OwnTenant()}
	var rows []db.ListDeadLetterPreviewsRow
	err := c.Run(ctx, RetryIdempotent, func() (err error) {
		rows, err = c.Queries.ListDeadLetterPreviews(ctx, arg)
		return err
	})
	if err != nil {
		return nil, fmt.Errorf("list dead letters: %w", err)
	}
	ids := make([]uuid.UUID, len(rows))
	for i := range rows {
		ids[i] = rows[i].ID
	}
	headers, err := c.readHeaders(ctx, func() ([]json.RawMessage, error) { return c.Queries.DeadLetterHeaders(ctx, OwnTenant(), ids) })
	if err != nil {
		return nil, err
	}
	var stacks []string
	err = c.Run(ctx, RetryIdempotent, func() (err error) {
		stacks, err = c.Queries.DeadLetterStacks(ctx, OwnTenant(), ids)
		return err
	})
	if err != nil {
		return nil, fmt.Errorf("read stack traces: %w", err)
	}
	letters, err := lettersOf(rows, arg.MaxChars)
	for i := range letters {
		letters[i].Headers, letters[i].Stack = headers[i], stacks[i]
	}
	return letters, err
}

func lettersOf[Row db.ListDeadLetterPreviewsRow | db.SearchDeadLetterPreviewsRow](found []Row, maxChars *int32) ([]DeadLetter, error) {
	rows, previews := make([]db.DeadLetterRow, len(found)), make([]*string, len(found))
	for i := range found {
		rows[i] = db.DeadLetterRow(found[i])
		rows[i].Payload, previews[i] = splitPreview(rows[i].Payload, maxChars)
	}
	letters, err := fromRows[DeadLetter](rows)
	for i := range letters {
		letters[i].PayloadPreview = previews[i]
	}
	return letters, err
}

func searchParams(f DeadLetterFilter) db.DeleteDeadLettersStepParams {
	return db.DeleteDeadLettersStepParams{Queue: Optional(f.Queue), ConsumerGroup: Optional(f.Group), Partition: Optional(f.Partition),
		TransactionID: Optional(f.TransactionID), Error: Optional(f.Reason), Signature: Optional(f.Signature),
		Since: f.Since, Until: f.Until, TenantID: OwnTenant(), MaxRows: MaxPage}
}

// MatchingDeadLetters implements Client.
func (c *SQL) MatchingDeadLetters(ctx context.Context, f DeadLetterFilter) ([]DeadLetter, error) {
	s := searchParams(f)
	arg := db.SearchDeadLetterPreviewsParams{Queue: s.Queue, ConsumerGroup: s.ConsumerGroup, Partition: s.Partition, TransactionID: s.TransactionID,
		Error: s.Error, Signature: s.Signature, Since: s.Since, Until: s.Until, TenantID: s.TenantID, MaxRows: s.MaxRows, MaxChars: previewChars(true)}
	return collectLetters(func() ([]DeadLetter, bool, error) {
		var rows []db.SearchDeadLetterPreviewsRow
		err := c.Run(ctx, RetryIdempotent, func() (err error) {
			rows, err = c.Queries.SearchDeadLetterPreviews(ctx, arg)
			return err
		})
		if err != nil {
			return nil, false, err
		}
		if len(rows) == MaxPage {
			arg.AfterFailedAt, arg.AfterID = &rows[MaxPage-1].FailedAt, &rows[MaxPage-1].ID
		}
		letters, err := lettersOf(rows, arg.MaxChars)
		return letters, len(rows) < MaxPage, err
	})
}

// DeadLetterSummary implements Client.
func (c *SQL) DeadLetterSummary(ctx context.Context, f DeadLetterFilter) (summary wire.DeadLetterSummary, err error) {
	arg := db.SummarizeDeadLettersParams{Queue: Optional(f.Queue), ConsumerGroup: Optional(f.Group), Partition: Optional(f.Partition),
		TransactionID: Optional(f.TransactionID), Error: Optional(f.Reason), Signature: Optional(f.Signature),
		Since: f.Since, Until: f.Until, TenantID: OwnTenant()}
	text, err := document(ctx, c.Run, RetryIdempotent, func() (json.RawMessage, error) { return c.Queries.SummarizeDeadLetters(ctx, arg) })
	if err != nil {
		return summary, fmt.Errorf("count dead letters: %w", err)
	}
	err = Decode(text, &summary)
	return summary, err
}

// DeleteDeadLetters implements Client.
func (c *SQL) DeleteDeadLetters(ctx context.Context, f DeadLetterFilter) (total int, err error) {
	arg := searchParams(f)
	if !f.All {
		arg.Queue = &f.Queue // The empty name is a queue too.
	}
	for {
		var step db.PurgeRow
		err = c.write(ctx, RetryUnsent, func() (err error) {
			step, err = c.Queries.DeleteDeadLettersStep(ctx, arg)
			return err
		})
		if err != nil {
			return total, fmt.Errorf("delete dead letters: %w", err)
		}
		if total += int(step.Deleted); step.AfterID == nil {
			return total, nil
		}
		term.Progress(ctx, "%s deleted so far", term.Count(int64(total), "dead letter"))
		arg.AfterFailedAt, arg.AfterID = step.AfterFailedAt, step.AfterID
	}
}

// Replay implements Client.
func (c *SQL) Replay(ctx context.Context, id string, o ReplayOptions) (ReplayResult, error) {
	letter, err := uuid.Parse(id)
	if err != nil {
		return ReplayResult{DlqID: id, Result: "gone"}, nil
	}
	var row db.ReplayRow
	err = c.write(ctx, RetryUnsent, func() (err error) {
		row, err = c.Queries.ReplayDeadLetter(ctx, db.ReplayDeadLetterParams{ID: letter, Queue: Optional(o.Queue), Partition: Optional(o.Partition),
			OnlyGroup: o.OnlyGroup, AllGroups: o.AllGroups, TenantID: OwnTenant()})
		return err
	})
	if err != nil {
		return ReplayResult{}, fmt.Errorf("replay %s: %w", id, err)
	}
	return fromRow[ReplayResult](row)
}

// Redrive runs one transaction per step. Dead letters that a step found locked are replayed
// individually, waiting for the lock, and so on request are the caught children.
func (c *SQL) Redrive(ctx context.Context, f DeadLetterFilter, o RedriveOptions, each func(done []ReplayResult, of int) error) error {
	arg := db.RedriveMatchingStepParams{Queue: Optional(f.Queue), ConsumerGroup: Optional(f.Group), Partition: Optional(f.Partition), Error: Optional(f.Reason),
		TransactionID: Optional(f.TransactionID), Signature: Optional(f.Signature),
		Since: f.Since, Until: f.Until, MaxRows: int32(o.Step), DryRun: o.DryRun, OnlyGroup: o.OnlyGroup, AllGroups: o.AllGroups, TenantID: OwnTenant()}
	for {
		var rows []db.ReplayRow
		err := c.write(ctx, RetryUnsent, func() (err error) {
			rows, err = c.Queries.RedriveMatchingStep(ctx, arg)
			return err
		})
		if err != nil {
			return fmt.Errorf("redrive: %w", err)
		}
		if len(rows) == 0 {
			return nil
		}
		done, err := c.replayKept(ctx, rows, o)
		if err := errors.Join(err, each(done, 0)); err != nil {
			return err
		}
		last := rows[len(rows)-1]
		arg.AfterFailedAt, arg.AfterID = &last.FailedAt, &last.DlqID
	}
}

func (c *SQL) replayKept(ctx context.Context, rows []db.ReplayRow, options RedriveOptions) ([]ReplayResult, error) {
	done := make([]ReplayResult, 0, len(rows))
	for _, r := range rows {
		o, err := fromRow[ReplayResult](r)
		if err != nil {
			return done, err
		}
		switch isIncluded := o.Result == "caught" && options.IncludeCaught; {
		case isIncluded && options.DryRun:
			o.Result, o.Error = "movable", ""
		case isIncluded || o.Result == "busy":
			alone, err := c.Replay(ctx, o.DlqID, ReplayOptions{Recipients: options.Recipients})
			if err != nil {
				return done, err
			}
			o.Result, o.Error, o.Offset = alone.Result, alone.Error, alone.Offset
		}
		done = append(done, o)
	}
	return done, nil
}
