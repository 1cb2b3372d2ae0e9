package waiting

import (
	"context"
	"maps"
	"slices"

	"github.com/google/uuid"

	"regent.local/regent/api/internal/ident"
)

// Reader waits for messages at given offsets, without a group or a lease. Only one goroutine may use it.
type Reader struct {
	tracker *Tracker
	signal  chan struct{}
	awaited map[Source]int64
	changed map[Source]struct{}
}

// NewReader returns a Reader that awaits nothing yet. The caller must close it.
func (t *Tracker) NewReader() *Reader {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.addWaiter()
	return &Reader{tracker: t, signal: make(chan struct{}, 1), awaited: map[Source]int64{}, changed: map[Source]struct{}{}}
}

// Await sets the offset that is awaited in a partition. Call it before the partition is first read.
func (r *Reader) Await(partition Source, offset int64) {
	t := r.tracker
	t.mu.Lock()
	defer t.mu.Unlock()
	r.awaited[partition] = offset
	t.readers.add(partition.QueueKey, r)
	t.startFeed()
}

// Wait returns the partitions that may have changed since the previous call. The result is empty if ctx ends first.
func (r *Reader) Wait(ctx context.Context) []Source {
	t := r.tracker
	for ctx.Err() == nil {
		select {
		case <-r.signal:
		case <-ctx.Done():
		}
		t.mu.Lock()
		changed := slices.Collect(maps.Keys(r.changed))
		clear(r.changed)
		t.mu.Unlock()
		if len(changed) > 0 {
			return changed
		}
	}
	return nil
}

// Close unregisters the Reader.
func (r *Reader) Close() {
	t := r.tracker
	t.mu.Lock()
	defer t.mu.Unlock()
	t.waiters--
	for partition := range r.awaited {
		t.readers.remove(partition.QueueKey, r)
	}
}

func (r *Reader) wake(partition Source) {
	r.changed[partition] = struct{}{}
	select {
	case r.signal <- struct{}{}:
	default:
	}
}

// wakeReaders reports a segment to the readers that await one of its offsets, or an earlier one. Readers know a
// partition only by its name, so this also records its id for later hints.
func (t *Tracker) wakeReaders(partition Source, id uuid.UUID, endOffset int64) {
	for r := range t.readers[partition.QueueKey] {
		if offset, awaited := r.awaited[partition]; awaited && offset <= endOffset {
			t.owners.record(id, partition.Partition, partition)
			r.wake(partition)
		}
	}
}

// resetReaders makes the readers of a queue read all their partitions of it again.
func (t *Tracker) resetReaders(queue ident.QueueKey) {
	for r := range t.readers[queue] {
		for partition := range r.awaited {
			if partition.QueueKey == queue {
				r.wake(partition)
			}
		}
	}
}
