// Package batch combines the work of many requests into few database calls while keeping the
// order for each key. It knows nothing about the work itself.
package batch

import (
	"container/list"
	"log/slog"
	"net/http"
	"runtime"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"regent.local/regent/api/internal/ident"
	"regent.local/regent/api/wire"
)

// Limits of one call. An entry that exceeds them gets a call of its own.
const (
	MaxBytes = 4 << 20
	MaxItems = 10_000
	MaxKeys  = 256
)

// ErrBusy is the error of an entry that waited too long for its call. Nothing was done.
var ErrBusy = wire.NewError(http.StatusServiceUnavailable, "", "the server is busy, try again")

// Traffic counts the running calls of all batchers of a server.
type Traffic struct {
	calls atomic.Int32
	dense int32
}

// NewTraffic returns a Traffic. dense is the number of concurrent calls beyond which more add no throughput.
func NewTraffic(dense int) *Traffic { return &Traffic{dense: int32(dense)} }

// Config holds the settings that the batchers of a server share.
type Config struct {
	Flushers  int           // concurrent calls of one batcher
	WaitSlots int           // concurrent calls of one dispatcher that may wait for a lock
	Timeout   time.Duration // longest wait for a flusher or a wait slot
	Traffic   *Traffic
	Tasks     *sync.WaitGroup // tracks the goroutines
	Log       *slog.Logger
}

// Limits bounds the calls of one batcher.
type Limits struct {
	Keys, Items, Bytes int
	Hold               time.Duration // how long small entries may wait for a running call in dense traffic
}

// keyQueue holds the waiting entries of one key.
type keyQueue[W any] struct {
	id      ident.PartitionKey
	waiting []*Entry[W]
	busy    bool // a call is running, so the queue is not on the ready list
}

// Batcher groups entries into calls. It adds no fixed delay: an entry is sent at once if no call is
// running, and entries accumulate while one is. Each key has at most one running call.
type Batcher[W any] struct {
	flush   func([]*Batch[W])
	canJoin func(*Batch[W], *Entry[W]) bool

	flushers, maxKeys, maxItems, maxBytes int
	timeout, hold                         time.Duration
	traffic                               *Traffic
	tasks                                 *sync.WaitGroup
	submits                               atomic.Uint64

	mu        sync.Mutex
	queues    map[ident.PartitionKey]*keyQueue[W]
	ready     list.List // of *keyQueue[W], oldest first
	active    int       // running flushers
	holdTimer *time.Timer
}

// New returns a Batcher. flush makes one call for batches of one tenant and must Finish each of them,
// possibly later. canJoin reports whether an entry may be added to a batch.
func New[W any](cfg Config, limits Limits, flush func([]*Batch[W]), canJoin func(*Batch[W], *Entry[W]) bool) *Batcher[W] {
	return &Batcher[W]{
		flush: flush, canJoin: canJoin,
		flushers: cfg.Flushers, maxKeys: limits.Keys, maxItems: limits.Items, maxBytes: limits.Bytes,
		timeout: cfg.Timeout, hold: limits.Hold, traffic: cfg.Traffic, tasks: cfg.Tasks,
		queues: map[ident.PartitionKey]*keyQueue[W]{},
	}
}

// Submit queues entries and returns immediately.
func (c *Batcher[W]) Submit(entries []*Entry[W]) {
	now := time.Now()
	c.submits.Add(1)
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, entry := range entries {
		entry.queued = now
		q := c.queues[entry.Key]
		if q == nil {
			q = &keyQueue[W]{id: entry.Key}
			c.queues[entry.Key] = q
		}
		if len(q.waiting) == 0 && !q.busy {
			c.ready.PushBack(q)
		}
		q.waiting = append(q.waiting, entry)
	}
	c.launch()
}

// Withdraw removes an entry that nobody waits for. The only entry of a key, or one already in a
// call, stays, so flush must check for abandoned entries too.
func (c *Batcher[W]) Withdraw(entry *Entry[W]) {
	c.mu.Lock()
	defer c.mu.Unlock()
	q := c.queues[entry.Key]
	if q == nil || len(q.waiting) < 2 {
		return
	}
	if i := slices.Index(q.waiting, entry); i >= 0 {
		q.waiting = slices.Delete(q.waiting, i, i+1)
	}
}

// Waiting returns the work of the entries that are not in a call yet.
func (c *Batcher[W]) Waiting() (work []W) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, q := range c.queues {
		for _, entry := range q.waiting {
			work = append(work, entry.Work)
		}
	}
	return work
}

// Suspend starts no call until resume is called. It lets tests build a batch.
func (c *Batcher[W]) Suspend() (resume func()) {
	c.mu.Lock()
	defer c.mu.Unlock()
	flushers := c.flushers
	c.flushers = 0
	return func() {
		c.mu.Lock()
		defer c.mu.Unlock()
		c.flushers = flushers
		c.launch()
	}
}

// launch starts a flusher if one is free and there is work.
func (c *Batcher[W]) launch() {
	if c.ready.Len() == 0 || c.active >= c.flushers || c.active > 0 && c.holdsBack() {
		return
	}
	c.active++
	c.tasks.Add(1)
	go c.run()
}

// smallEntry is the number of items up to which the fixed cost of a call dominates.
const smallEntry = 16

// holdsBack reports whether ready entries should wait for the running flusher. In dense traffic,
// two calls of small entries cost almost twice as much as one. A timer ends the wait in case the
// running call hangs.
func (c *Batcher[W]) holdsBack() bool {
	if c.ready.Len() == 0 || c.traffic.calls.Load() < c.traffic.dense {
		return false
	}
	first := c.ready.Front().Value.(*keyQueue[W]).waiting[0]
	left := c.hold - time.Since(first.queued)
	if left <= 0 || first.Items > smallEntry {
		return false
	}
	if c.holdTimer == nil {
		c.holdTimer = time.AfterFunc(left, func() {
			c.mu.Lock()
			defer c.mu.Unlock()
			c.holdTimer = nil
			c.launch()
		})
	}
	return true
}

// run flushes until nothing is ready.
func (c *Batcher[W]) run() {
	defer c.tasks.Done()
	for {
		c.gather()
		batches, expired := c.take()
		for _, entry := range expired {
			entry.Err = ErrBusy
			entry.Completion.FinishOne()
		}
		switch {
		case len(batches) > 0:
			c.traffic.calls.Add(1)
			c.flush(batches)
			c.traffic.calls.Add(-1)
		case len(expired) == 0:
			return
		}
	}
}

// maxYields limits how often a flusher yields before a call.
const maxYields = 8

// gather yields so that runnable requests can submit first. Otherwise a new flusher would send the
// first entry of a burst alone.
func (c *Batcher[W]) gather() {
	for range maxYields {
		before := c.submits.Load()
		if runtime.Gosched(); c.submits.Load() == before {
			return
		}
	}
}

// take builds the next call from the ready keys of the oldest key's tenant. It releases the flusher
// if there is nothing to do.
func (c *Batcher[W]) take() (batches []*Batch[W], expired []*Entry[W]) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.active > c.flushers || c.active > 1 && c.holdsBack() {
		c.active--
		return nil, nil
	}
	oldest := time.Now().Add(-c.timeout)
	items, bytes := 0, 0
	for e := c.ready.Front(); e != nil && len(batches) < c.maxKeys; {
		q, next := e.Value.(*keyQueue[W]), e.Next()
		expired = append(expired, q.expire(oldest)...)
		if len(batches) == 0 || q.id.Tenant == batches[0].Key.Tenant {
			b := c.fill(q, c.maxItems-items, c.maxBytes-bytes, len(batches) == 0)
			if b == nil && len(q.waiting) > 0 {
				break // the call is full
			}
			c.ready.Remove(e)
			if b == nil {
				delete(c.queues, q.id)
			} else {
				q.busy = true
				batches, items, bytes = append(batches, b), items+b.Items, bytes+b.Bytes
			}
		}
		e = next
	}
	if len(batches) == 0 && len(expired) == 0 {
		c.active--
	}
	c.launch() // for what did not fit
	return batches, expired
}

// expire removes and returns the entries queued before oldest.
func (q *keyQueue[W]) expire(oldest time.Time) []*Entry[W] {
	n := 0
	for n < len(q.waiting) && q.waiting[n].queued.Before(oldest) {
		n++
	}
	gone := q.waiting[:n:n]
	q.waiting = q.waiting[n:]
	return gone
}

// fill moves entries into a batch while they fit. The first entry of a call always fits.
func (c *Batcher[W]) fill(q *keyQueue[W], items, bytes int, first bool) *Batch[W] {
	b := &Batch[W]{Key: q.id, queue: q}
	n := 0
	for ; n < len(q.waiting); n++ {
		entry := q.waiting[n]
		if (!first || n > 0) && (b.Items+entry.Items > items || b.Bytes+entry.Bytes > bytes) || n > 0 && !c.canJoin(b, entry) {
			break
		}
		b.Entries = q.waiting[: n+1 : n+1]
		b.Items += entry.Items
		b.Bytes += entry.Bytes
	}
	if n == 0 {
		return nil
	}
	q.waiting = q.waiting[n:]
	return b
}

// Finish completes the entries of a batch and allows the next call for its key.
func (c *Batcher[W]) Finish(b *Batch[W]) {
	c.release(b)
	for _, entry := range b.Entries {
		entry.Completion.FinishOne()
	}
}

// detach allows the next call for the key of a batch, and returns a batch for each of its entries. The caller must Finish
// those instead.
func (c *Batcher[W]) detach(b *Batch[W]) []*Batch[W] {
	c.release(b)
	return b.split()
}

func (c *Batcher[W]) release(b *Batch[W]) {
	if b.queue == nil {
		return
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	b.queue.busy = false
	if len(b.queue.waiting) > 0 {
		c.ready.PushBack(b.queue)
		c.launch()
	} else {
		delete(c.queues, b.Key)
	}
}
