package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"

	"github.com/google/uuid"
	"github.com/spf13/cobra"

	"regent.local/regent/cmd/internal/client"
	"regent.local/regent/cmd/internal/target"
	"regent.local/regent/cmd/internal/term"
	"regent.local/regent/db"
)

const (
	// verifyOffsets is how many offsets one statement reads; a segment has up to 1000.
	verifyOffsets = 100_000
	// verifyPartitions is how many partitions one statement reads at most.
	verifyPartitions = 200
	// maxViolations is the number of violations after which verify stops.
	maxViolations = 1000
)

// violation is one broken invariant.
type violation struct {
	Check       string     `json:"check"`
	Queue       string     `json:"queue"`
	Partition   string     `json:"partition"`
	PartitionID *uuid.UUID `json:"partitionId"`
	Offset      *int64     `json:"offset"`
	Finding     string     `json:"finding"`
}

// verifyReport is what verify prints.
type verifyReport struct {
	Sound      bool        `json:"sound"`
	Partitions int64       `json:"partitions"`
	Offsets    int64       `json:"offsets"` // of the range from log start to head, over all partitions
	Complete   bool        `json:"complete"`
	Skipped    string      `json:"skipped,omitempty"` // checks that this role may not run
	Breaches   []violation `json:"breaches"`
}

func newVerifyCmd() *cobra.Command {
	var dsn string
	var format term.Format
	cmd := &cobra.Command{
		Use:   "verify",
		Short: "Check the integrity of stored data",
		Long: `Verify reads all messages of a live or restored database. It checks that
segments have no gaps, timestamps and IDs are ordered, hashes, sizes and totals
match, cursors are valid and no rows are orphaned. It changes nothing, does not
block pushes or deletions, and uses constant memory.

In psql: SELECT * FROM queen.verify_v1();

Exits with code 5 if it finds a violation.`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			url, err := target.ResolveDatabase(cmd, dsn)
			if err != nil {
				return err
			}
			c, err := openOperator(cmd.Context(), cmd, url)
			if err != nil {
				return err
			}
			defer c.Close()
			v := &verifier{client: c, window: verifyOffsets, result: verifyReport{Breaches: []violation{}}}
			if err := v.run(cmd.Context()); err != nil {
				return explainCall(err)
			}
			return v.result.report(cmd, format)
		},
	}
	dsnFlag(cmd, &dsn)
	format.AddFlag(cmd)
	return cmd
}

func (v verifyReport) report(cmd *cobra.Command, format term.Format) error {
	if err := format.PrintList(cmd, v, term.Items(v.Breaches), v.table); err != nil {
		return err
	}
	if v.Sound {
		return nil
	}
	return term.WithCode(term.ExitCheck, errors.New(v.count()))
}

func (v verifyReport) count() string {
	return term.Count(int64(len(v.Breaches)), "violation")
}

func (v verifyReport) table() term.Table {
	word := "no problems found"
	if !v.Sound {
		word = v.count()
	}
	last := fmt.Sprintf("%s: %s with %s read", word, term.Count(v.Partitions, "partition"), term.Count(v.Offsets, "offset"))
	if !v.Complete {
		last += ", stopped early"
	}
	if v.Skipped != "" {
		last += "; " + v.Skipped
	}
	if v.Sound {
		return term.Lines(last)
	}
	t := term.Table{Header: []string{"CHECK", "QUEUE", "PARTITION", "OFFSET", "FINDING"}}
	for _, b := range v.Breaches {
		offset, partition := "-", b.Partition
		if b.Offset != nil {
			offset = fmt.Sprint(*b.Offset)
		}
		if partition == "" && b.PartitionID != nil {
			partition = b.PartitionID.String()
		}
		t.Rows = append(t.Rows, []string{b.Check, cmp.Or(b.Queue, "-"), partition, offset, term.OneLine(b.Finding, 300)})
	}
	t.Rows = append(t.Rows, []string{last})
	return t
}

// verifier reads a database in short statements.
type verifier struct {
	client *client.SQL
	window int64 // offsets that one statement reads
	result verifyReport
	small  []uuid.UUID // partitions that go into one statement
	span   int64       // total offsets in small
}

// errTooManyViolations stops a run at maxViolations.
var errTooManyViolations = errors.New("too many violations")

func (v *verifier) run(ctx context.Context) error {
	err := v.all(ctx)
	if err != nil && !errors.Is(err, errTooManyViolations) {
		return err
	}
	v.result.Complete = err == nil
	v.result.Sound = len(v.result.Breaches) == 0
	return nil
}

// all verifies partitions in ID order. It may miss those created during the run.
func (v *verifier) all(ctx context.Context) error {
	var after *uuid.UUID
	for {
		var ranges []db.VerifyRangeRow
		err := v.client.Run(ctx, client.RetryIdempotent, func() (err error) {
			ranges, err = v.client.Queries.ListVerifyRanges(ctx, after, verifyPartitions)
			return err
		})
		if err != nil {
			return fmt.Errorf("list partitions: %w", err)
		}
		if len(ranges) == 0 {
			break
		}
		for _, r := range ranges {
			if err := v.partition(ctx, r); err != nil {
				return err
			}
		}
		after = &ranges[len(ranges)-1].PartitionID
		if err := v.flush(ctx); err != nil {
			return err
		}
	}
	return v.orphans(ctx)
}

// partition collects small partitions, and reads a large one in pieces.
func (v *verifier) partition(ctx context.Context, r db.VerifyRangeRow) error {
	span := max(r.HeadOffset-r.LogStart+1, 0)
	v.result.Partitions++
	v.result.Offsets += span
	if span <= v.window {
		v.small = append(v.small, r.PartitionID)
		v.span += span
		if v.span < v.window {
			return nil
		}
		return v.flush(ctx)
	}
	from := int64(0)
	for to := r.LogStart + v.window; to <= r.HeadOffset; to += v.window {
		if err := v.read(ctx, []uuid.UUID{r.PartitionID}, from, to); err != nil {
			return err
		}
		from = to
	}
	return v.read(ctx, []uuid.UUID{r.PartitionID}, from, math.MaxInt64)
}

func (v *verifier) flush(ctx context.Context) error {
	if len(v.small) == 0 {
		return nil
	}
	ids := v.small
	v.small, v.span = nil, 0
	return v.read(ctx, ids, 0, math.MaxInt64)
}

func (v *verifier) read(ctx context.Context, ids []uuid.UUID, from, to int64) error {
	err := v.collect(ctx, func() ([]db.VerifyRow, error) {
		return v.client.Queries.VerifyPartitions(ctx, db.VerifyPartitionsParams{PartitionIds: ids, FromOffset: from, ToOffset: to})
	})
	if err != nil && !errors.Is(err, errTooManyViolations) {
		return fmt.Errorf("verify partitions: %w", err)
	}
	term.Progress(ctx, "%s, %s, %s", term.Count(v.result.Partitions, "partition"), term.Count(v.result.Offsets, "offset"), v.result.count())
	return err
}

func (v *verifier) orphans(ctx context.Context) error {
	term.Progress(ctx, "looking for orphaned rows")
	err := v.collect(ctx, func() ([]db.VerifyRow, error) { return v.client.Queries.VerifyOrphans(ctx) })
	if term.IsDenied(err) {
		v.result.Skipped = "orphaned rows were not checked: requires the schema owner or queen_server"
		return nil
	}
	return err
}

func (v *verifier) collect(ctx context.Context, call func() ([]db.VerifyRow, error)) error {
	var rows []db.VerifyRow
	err := v.client.Run(ctx, client.RetryIdempotent, func() (err error) {
		rows, err = call()
		return err
	})
	if err != nil {
		return err
	}
	for _, r := range rows {
		v.result.Breaches = append(v.result.Breaches, violation{Check: r.CheckName, Queue: r.Queue, Partition: r.Partition,
			PartitionID: r.PartitionID, Offset: r.Offset, Finding: r.Finding})
	}
	if len(v.result.Breaches) >= maxViolations {
		return errTooManyViolations
	}
	return nil
}
