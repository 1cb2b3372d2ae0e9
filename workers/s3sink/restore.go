package s3sink

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/google/uuid"

	"regent.local/regent/db"
)

// ErrIncomplete is returned by a restore that found problems and may not skip them.
var ErrIncomplete = errors.New("the archive is incomplete")

// ErrTargetChanged is returned if messages that a restore had stored disappeared while it was running.
var ErrTargetChanged = errors.New("the target queue was deleted or rolled back during the restore; restore into a new queue")

// Limits of a batch. It locks its partitions until it commits.
const (
	batchBytes      = 2 << 20
	batchPartitions = 1000
)

// Target is the database that a restore writes to. All calls are safe to repeat.
type Target interface {
	RestorePositions(context.Context, db.RestorePositionsParams) ([]int64, error)
	Restore(context.Context, db.RestoreParams) (int64, error)
	ListSinkStatus(ctx context.Context, tenant *uuid.UUID) ([]db.SinkStatusRow, error)
}

// RestoreOptions describe a restore.
type RestoreOptions struct {
	Queue, To string
	Filter    Filter
	Append    bool // allow a target that has other messages
	AllowGaps bool // skip what is missing, damaged or lost
	DryRun    bool // check and count, but store nothing
	Restart   bool // begin a new restore, whatever earlier runs with this filter have stored
}

// Restoration is the result of a restore.
type Restoration struct {
	Queue    string     `json:"queue"`
	To       string     `json:"to"`
	DryRun   bool       `json:"dryRun"`
	Objects  int        `json:"objects"`  // in the selected range
	Restored int64      `json:"restored"` // messages stored by this run
	Resumed  bool       `json:"resumed"`  // an earlier run had processed some or all of the range
	End      *time.Time `json:"end"`      // of the last window available to this restore
	Problems []Problem  `json:"problems"`
	// Emptied means that an earlier run was found, but the target no longer had any messages.
	Emptied bool `json:"emptied"`
}

// Restore pushes archived messages to a queue, in their order within each partition. Running it again with the same
// filter continues where it stopped. After an error, the result describes what was done.
func (a *Archive) Restore(ctx context.Context, target Target, o RestoreOptions) (Restoration, error) {
	r := &restore{archive: a, target: target, options: o, result: Restoration{Queue: o.Queue, To: o.To, DryRun: o.DryRun}}
	err := r.run(ctx)
	return r.result, err
}

type restore struct {
	archive  *Archive
	target   Target
	options  RestoreOptions
	index    *index
	result   Restoration
	done     int64         // records in finished objects
	previous indexedObject // the last one that is completely stored
	batch    db.RestoreParams
	bytes    int   // of batch
	restarts int64 // of this restore, including that of this run

	onlyGroup string // the only group that receives the batch, or ""
}

func (r *restore) run(ctx context.Context) error {
	sinks, err := r.target.ListSinkStatus(ctx, nil)
	if err != nil {
		return err
	}
	sinks = slices.DeleteFunc(sinks, func(s db.SinkStatusRow) bool { return s.Queue != r.options.Queue })
	if r.index, err = r.archive.readIndex(ctx, escapeName(r.options.Queue), r.options.Filter, r.commit(sinks)); err != nil {
		return err
	}
	r.result.Objects, r.result.End = len(r.index.objects), r.index.endTime()
	r.result.Problems = r.index.pending
	if err := r.addProblems(r.index.problems...); err != nil {
		return err
	}
	positions, err := r.begin(ctx)
	if err != nil {
		return err
	}
	if r.options.To == r.options.Queue {
		if err := r.excludeOwnWindows(ctx, len(sinks) > 0); err != nil {
			return err
		}
	}
	return r.restoreObjects(ctx, positions)
}

// commit returns the last window of the queue if the target's database is the one that writes this archive.
func (r *restore) commit(sinks []db.SinkStatusRow) Commit {
	for _, s := range sinks {
		if s.Destination != nil && *s.Destination == r.archive.destination.String() {
			return CommitOf(s.Windows, s.ArchivedUntil, s.LastCommitAt)
		}
	}
	return Commit{}
}

// restoreObjects continues from the last object that an earlier run reached. Filling a gap before that object would
// store older messages after newer ones.
func (r *restore) restoreObjects(ctx context.Context, positions []int64) error {
	reached := lastPositive(positions)
	for i, o := range r.index.objects {
		var err error
		switch {
		case o.Records == 0:
		case positions[i] >= o.Records:
			r.previous = o
		case i < reached:
			err = r.addProblems(Problem{"skipped", o.Key, "the target already has later messages; restore into a new queue to include it"})
		default:
			if err = r.restoreObject(ctx, o, positions[i]); isDefect(err) {
				err = r.addProblems(problemOf(o.Key, err))
			} else if err == nil {
				err = r.confirm(ctx, o)
			}
		}
		if err != nil {
			return err
		}
		r.done += o.Records
	}
	return nil
}

// addProblems records gaps and returns ErrIncomplete unless they are allowed.
func (r *restore) addProblems(problems ...Problem) error {
	r.result.Problems = append(r.result.Problems, problems...)
	if len(problems) > 0 && !r.options.AllowGaps {
		return ErrIncomplete
	}
	return nil
}

// restoreObject stores the selected rows of an object that come after position.
func (r *restore) restoreObject(ctx context.Context, o indexedObject, position int64) error {
	r.startBatch(r.source(o), position)
	var row int64
	err := r.archive.readObject(ctx, o, func(m *record) error {
		row++
		if f := r.options.Filter; row > r.batch.FromPosition && f.hasPartition(m.Partition) && f.overlaps(m.Time, m.Time+1) {
			if err := r.add(ctx, m, row); err != nil {
				return err
			}
		}
		if r.bytes < batchBytes && len(r.batch.Partitions) < batchPartitions {
			return nil
		}
		return r.flush(ctx, row)
	})
	if err != nil || row <= r.batch.FromPosition {
		return err
	}
	return r.flush(ctx, row)
}

func (r *restore) startBatch(source string, position int64) {
	r.bytes = 0
	r.batch = db.RestoreParams{
		Queue: r.options.To, Source: source, FromPosition: position, Partitions: []string{}, Counts: []int32{}, Payloads: []string{},
	}
}

// add appends the message of a row to the batch. The messages of a batch are all for every group, or all for one.
func (r *restore) add(ctx context.Context, m *record, row int64) error {
	headers, group, err := restoredHeaders(m)
	if err != nil {
		return fmt.Errorf("%w: headers at offset %d of partition %q: %v", errDamaged, m.Offset, m.Partition, err)
	}
	if group != r.onlyGroup && len(r.batch.Payloads) > 0 {
		if err := r.flush(ctx, row-1); err != nil || row <= r.batch.FromPosition {
			return err
		}
	}
	r.onlyGroup = group
	b := &r.batch
	b.Headers = append(b.Headers, headers)
	if n := len(b.Partitions); n == 0 || b.Partitions[n-1] != m.Partition {
		b.Partitions, b.Counts = append(b.Partitions, m.Partition), append(b.Counts, 0)
	}
	b.Counts[len(b.Counts)-1]++
	b.Payloads, b.TransactionIds = append(b.Payloads, m.Payload), append(b.TransactionIds, m.TransactionID)
	b.Keys, b.TraceIds, b.ProducerSubs = append(b.Keys, m.Key), append(b.TraceIds, m.TraceID), append(b.ProducerSubs, m.ProducerSub)
	r.bytes += m.size()
	return nil
}

// restoredHeaders returns the headers of a message, and the only group that it was redriven to, if any. The header that
// names this group is removed from other messages, to which a producer has merely copied it.
func restoredHeaders(m *record) (restored *string, group string, err error) {
	const onlyGroup = "regent-only-group"
	if m.Headers == nil || !strings.Contains(*m.Headers, onlyGroup) {
		return m.Headers, "", nil
	}
	var headers map[string]string
	if err := json.Unmarshal([]byte(*m.Headers), &headers); err != nil {
		return nil, "", err
	}
	if strings.HasPrefix(m.TransactionID, "dlq:") {
		return m.Headers, headers[onlyGroup], nil
	}
	if delete(headers, onlyGroup); len(headers) == 0 {
		return nil, "", nil
	}
	text, err := json.Marshal(headers)
	return new(string(text)), "", err
}

// flush stores the batch, which ends at row. The database's position is further on if another run is ahead.
func (r *restore) flush(ctx context.Context, row int64) (err error) {
	position := row
	if r.batch.ToPosition = row; !r.options.DryRun {
		if position, err = r.target.Restore(ctx, r.batch); err != nil {
			return err
		}
	}
	if position < row {
		return ErrTargetChanged
	} else if position == row {
		r.result.Restored += int64(len(r.batch.Payloads))
	}
	r.startBatch(r.batch.Source, position)
	r.archive.report(r.index, r.done+row)
	return nil
}
