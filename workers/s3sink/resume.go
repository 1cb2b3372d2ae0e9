package s3sink

import (
	"context"
	"crypto/sha256"
	"fmt"
	"path"
	"slices"
	"time"

	"regent.local/regent/db"
	"regent.local/regent/db/dberr"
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

// source returns the id under which the position in an object is saved. Each restart has ids of its own, so that no
// position of an earlier restore applies, even in an object that the restart cannot list.
func (r *restore) source(o indexedObject) string {
	if r.restarts == 0 {
		return sourceID(o.SHA256, r.options.Filter)
	}
	return sourceID(fmt.Sprintf("%s+%d", o.SHA256, r.restarts), r.options.Filter)
}

// begin continues or restarts the restore and returns its position in each object. The number of restarts is saved as
// a position too, so that a run without the option continues the latest one.
func (r *restore) begin(ctx context.Context) ([]int64, error) {
	counter := sourceID("restarts:"+r.index.name, r.options.Filter)
	saved, err := r.target.RestorePositions(ctx, db.RestorePositionsParams{Queue: r.options.To, Sources: []string{counter}, Append: true})
	if err != nil {
		return nil, err
	}
	if r.restarts = saved[0]; r.options.Restart {
		r.restarts++
	}
	positions, err := r.positions(ctx, r.index.objects, r.options.Append)
	if err != nil {
		return nil, err
	}
	if r.options.Restart {
		return positions, r.savePosition(ctx, counter, saved[0], r.restarts)
	}
	if r.result.Resumed = lastPositive(positions) >= 0; r.result.Resumed {
		r.result.Emptied, err = r.targetIsEmpty(ctx)
	}
	return positions, err
}

// targetIsEmpty asks whether the target would accept a new restore.
func (r *restore) targetIsEmpty(ctx context.Context) (bool, error) {
	_, err := r.positions(ctx, nil, false)
	if err != nil && dberr.From(err).Field == "p_append" {
		return false, nil
	}
	return err == nil, err
}

// positions returns how many rows of each object the target has processed.
func (r *restore) positions(ctx context.Context, objects []indexedObject, allowOthers bool) ([]int64, error) {
	sources := make([]string, len(objects))
	for i, o := range objects {
		sources[i] = r.source(o)
	}
	return r.target.RestorePositions(ctx, db.RestorePositionsParams{Queue: r.options.To, Sources: sources, Append: allowOthers})
}

// savePosition moves a position without storing messages.
func (r *restore) savePosition(ctx context.Context, source string, from, to int64) error {
	if r.options.DryRun {
		return nil
	}
	r.startBatch(source, from)
	r.batch.ToPosition = to
	_, err := r.target.Restore(ctx, r.batch)
	return err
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
// marks its last object with a saved position. Later runs, including restarts, end there if the target's database
// archives the queue.
func (r *restore) excludeOwnWindows(ctx context.Context, archived bool) error {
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
	if last := lastPositive(marked); archived && last >= 0 && last < len(objects)-1 {
		r.index.truncate(last + 1)
		r.result.Objects, r.result.End = last+1, r.index.endTime()
		return nil
	}
	return r.savePosition(ctx, marks[len(marks)-1], 0, 1)
}
