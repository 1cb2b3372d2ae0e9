package batch

import (
	"context"
	"sync/atomic"
	"time"

	"regent.local/regent/api/internal/ident"
)

// Entry is the work of one request for one key.
type Entry[W any] struct {
	Key        ident.PartitionKey
	Items      int
	Bytes      int
	Work       W
	Err        error // why the entry failed; read it after Completion.Wait
	Completion *Completion

	queued time.Time
}

// Completion lets a request wait for all of its entries.
type Completion struct {
	open atomic.Int32
	done chan struct{}
}

// NewCompletion returns a Completion for the given number of entries.
func NewCompletion(entries int) *Completion {
	c := &Completion{done: make(chan struct{})}
	c.open.Store(int32(entries))
	return c
}

// Done is closed when every entry is finished.
func (c *Completion) Done() <-chan struct{} { return c.done }

// FinishOne completes one entry. Call it only for an entry that was removed from its Batch.
func (c *Completion) FinishOne() {
	if c.open.Add(-1) == 0 {
		close(c.done)
	}
}

// Wait blocks until every entry is finished or ctx ends. The work continues either way, because
// other requests may share its call.
func (c *Completion) Wait(ctx context.Context) error {
	select {
	case <-c.done:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

// Batch is the entries of one key that go into one call, in arrival order.
type Batch[W any] struct {
	Key     ident.PartitionKey
	Entries []*Entry[W]
	Items   int
	Bytes   int

	queue *keyQueue[W] // nil if the batch does not hold back the later entries of its key
}

// split returns a batch for each entry.
func (b *Batch[W]) split() []*Batch[W] {
	batches := make([]*Batch[W], len(b.Entries))
	for i, entry := range b.Entries {
		batches[i] = &Batch[W]{Key: b.Key, Entries: b.Entries[i : i+1], Items: entry.Items, Bytes: entry.Bytes}
	}
	return batches
}

// Fail sets the error of every entry.
func (b *Batch[W]) Fail(err error) {
	for _, entry := range b.Entries {
		entry.Err = err
	}
}
