package s3sink

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"time"

	"regent.local/regent/db"
)

// ErrIncomplete is returned by a restore that found problems and may not skip them.
var ErrIncomplete = errors.New("the archive is incomplete")

// Limits of a batch. It locks its partitions until it commits.
const (
	batchBytes      = 2 << 20
	batchPartitions = 1000
)

// Target is the database that a restore writes to. Both calls are safe to repeat.
type Target interface {
	RestorePositions(context.Context, db.RestorePositionsParams) ([]int64, error)
	Restore(context.Context, db.RestoreParams) (int64, error)
}

// RestoreOptions describe a restore.
type RestoreOptions struct {
	Queue, To string
	Filter    Filter
	Append    bool // allow a target that has other messages
	AllowGaps bool // skip what is missing, damaged or lost
	DryRun    bool // check and count, but store nothing
}

// Restoration is the result of a restore.
type Restoration struct {
	Queue    string    `json:"queue"`
	To       string    `json:"to"`
	DryRun   bool      `json:"dryRun"`
	Objects  int       `json:"objects"`  // in the selected range
	Restored int64     `json:"restored"` // messages stored by this run
	Resumed  bool      `json:"resumed"`  // an earlier run had processed some or all of the range
	Problems []Problem `json:"problems"`
}

// Restore pushes archived messages to a queue, in their order within each partition. Running it again with the same
// filter continues where it stopped. After an error, the result describes what was done.
func (a *Archive) Restore(ctx context.Context, target Target, o RestoreOptions) (Restoration, error) {
	r := &restore{archive: a, target: target, options: o, result: Restoration{Queue: o.Queue, To: o.To, DryRun: o.DryRun}}
	err := r.run(ctx)
	return r.result, err
}

type restore struct {
	archive *Archive
	target  Target
	options RestoreOptions
	index   *index
	result  Restoration
	done    int64 // records in finished objects
	batch   db.RestoreParams
	bytes   int // of batch
}

func (r *restore) run(ctx context.Context) (err error) {
	if r.index, err = r.archive.readIndex(ctx, escapeName(r.options.Queue), r.options.Filter); err != nil {
		return err
	}
	r.result.Objects, r.result.Problems = len(r.index.objects), r.index.problems
	if len(r.result.Problems) > 0 && !r.options.AllowGaps {
		return ErrIncomplete
	}
	sources := make([]string, len(r.index.objects))
	for i, o := range r.index.objects {
		sources[i] = sourceID(o.object, r.options.Filter)
	}
	positions, err := r.target.RestorePositions(ctx, db.RestorePositionsParams{Queue: r.options.To, Sources: sources, Append: r.options.Append})
	if err != nil {
		return err
	}
	for i, o := range r.index.objects {
		r.result.Resumed = r.result.Resumed || positions[i] > 0
		if err := r.restoreObject(ctx, o, sources[i], positions[i]); isDefect(err) {
			r.result.Problems = append(r.result.Problems, problemOf(o.Key, err))
			if !r.options.AllowGaps {
				return ErrIncomplete
			}
		} else if err != nil {
			return err
		}
		r.done += o.Records
	}
	return nil
}

// sourceID identifies the selected rows of an object, wherever the archive is stored. Positions are saved under it,
// so its format must not change.
func sourceID(o object, f Filter) string {
	text := []byte(o.SHA256)
	for _, bound := range []*time.Time{f.Since, f.Until} {
		if text = append(text, '/'); bound != nil {
			text = fmt.Append(text, bound.UnixMicro())
		}
	}
	if f.Partition != nil {
		text = append(text, "/"+*f.Partition...)
	}
	return fmt.Sprintf("%x", sha256.Sum256(text))
}

// restoreObject stores the selected rows of an object that come after position.
func (r *restore) restoreObject(ctx context.Context, o indexedObject, source string, position int64) error {
	if position >= o.Records {
		return nil
	}
	r.startBatch(source, position)
	var row int64
	err := r.archive.readObject(ctx, o, func(m *record) error {
		row++
		if f := r.options.Filter; row > r.batch.FromPosition && f.hasPartition(m.Partition) && f.overlaps(m.Time, m.Time+1) {
			r.add(m)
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

func (r *restore) add(m *record) {
	b := &r.batch
	if n := len(b.Partitions); n == 0 || b.Partitions[n-1] != m.Partition {
		b.Partitions, b.Counts = append(b.Partitions, m.Partition), append(b.Counts, 0)
	}
	b.Counts[len(b.Counts)-1]++
	b.Payloads, b.TransactionIds = append(b.Payloads, m.Payload), append(b.TransactionIds, m.TransactionID)
	b.Keys, b.TraceIds, b.ProducerSubs = append(b.Keys, m.Key), append(b.TraceIds, m.TraceID), append(b.ProducerSubs, m.ProducerSub)
	r.bytes += m.size()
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
		return fmt.Errorf("queue %q was deleted or rolled back during the restore; run it again", r.options.To)
	} else if position == row {
		r.result.Restored += int64(len(r.batch.Payloads))
	}
	r.startBatch(r.batch.Source, position)
	r.archive.report(r.index, r.done+row)
	return nil
}
