package s3sink

import (
	"context"
	"crypto/sha256"
	"fmt"
	"path"
	"slices"
	"time"

	"regent.local/regent/db"
)

// sourceID identifies the selected rows of the object with that checksum or file name. Positions are saved under it,
// so its format must not change.
func sourceID(id string, f Filter) string {
	text := []byte(id)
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

// positions returns how many rows of each object the target has processed.
func (r *restore) positions(ctx context.Context, objects []indexedObject, allowOthers bool) ([]int64, error) {
	sources := make([]string, len(objects))
	for i, o := range objects {
		sources[i] = sourceID(o.SHA256, r.options.Filter)
	}
	return r.target.RestorePositions(ctx, db.RestorePositionsParams{Queue: r.options.To, Sources: sources, Append: allowOthers})
}

// lastPositive returns the index of the last position above 0, or -1.
func lastPositive(positions []int64) int {
	for i, position := range slices.Backward(positions) {
		if position > 0 {
			return i
		}
	}
	return -1
}

// confirm checks, after o was stored, that the target still has the object before it. The first batch of o cannot
// detect a deleted queue or a failover, because it expects no saved position.
func (r *restore) confirm(ctx context.Context, o indexedObject) error {
	if r.options.DryRun {
		return nil
	}
	positions, err := r.positions(ctx, []indexedObject{r.previous}, true)
	if err != nil {
		return err
	}
	if positions[0] < r.previous.Records {
		return ErrTargetChanged
	}
	r.previous = o
	return nil
}

// excludeOwnWindows keeps a restore into the archived queue itself from reading back what it has stored. The first run
// marks its last object with a saved position. Later runs end there if the target's database archives the queue.
func (r *restore) excludeOwnWindows(ctx context.Context) error {
	objects := r.index.objects
	if len(objects) == 0 {
		return nil
	}
	marks := make([]string, len(objects))
	for i, o := range objects {
		marks[i] = sourceID(path.Base(o.Key), r.options.Filter)
	}
	marked, err := r.target.RestorePositions(ctx, db.RestorePositionsParams{Queue: r.options.To, Sources: marks, Append: true})
	if err != nil {
		return err
	}
	if last := lastPositive(marked); last >= 0 && last < len(objects)-1 {
		archived, err := r.targetIsArchived(ctx)
		if archived {
			r.index.truncate(last + 1)
			r.result.Objects, r.result.End = last+1, r.index.endTime()
		}
		if archived || err != nil {
			return err
		}
	}
	if r.options.DryRun {
		return nil
	}
	r.startBatch(marks[len(marks)-1], 0)
	r.batch.ToPosition = 1
	_, err = r.target.Restore(ctx, r.batch)
	return err
}

func (r *restore) targetIsArchived(ctx context.Context) (bool, error) {
	sinks, err := r.target.ListSinkStatus(ctx, nil)
	return slices.ContainsFunc(sinks, func(s db.SinkStatusRow) bool { return s.Queue == r.options.To }), err
}
