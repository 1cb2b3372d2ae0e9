package encryption

import (
	"context"
	"time"

	"regent.local/regent/api/internal/ident"
	"regent.local/regent/db"
)

// retryInterval is how long Refresh does nothing after a failed load.
const retryInterval = 500 * time.Millisecond

// loadStart records when a load started.
type loadStart struct {
	seq uint64
	at  time.Time
}

// Load reads the encrypted queues from the database. It does nothing unless the cache is tracking.
func (c *QueueCache) Load(ctx context.Context, q db.Querier) error {
	if !c.Tracking() {
		return nil
	}
	start := c.begin()
	rows, err := q.ListEncryptedQueues(ctx)
	if err == nil {
		c.apply(rows, start)
	}
	return err
}

// LoadFailed records a failed attempt to load, including one that got no connection.
func (c *QueueCache) LoadFailed(began time.Time) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.failingSince.IsZero() {
		c.failingSince = began
	}
	c.failedAt = time.Now()
}

func (c *QueueCache) begin() loadStart {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.seq++
	return loadStart{c.seq, time.Now()}
}

// apply stores the result of a load. It keeps the updates made since the load started.
func (c *QueueCache) apply(rows []db.EncryptedQueueRow, start loadStart) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for queue, seq := range c.encrypted {
		if seq <= start.seq {
			delete(c.encrypted, queue)
		}
	}
	for hash, entry := range c.stale {
		if entry.seq <= start.seq {
			entry.seq = 0
			c.setStale(hash, entry)
		}
	}
	c.marked = len(c.encrypted)
	c.seq++
	for _, r := range rows {
		c.encrypted[ident.QueueKey{Tenant: r.TenantID, Queue: r.Queue}] = c.seq
	}
	c.loadedSeq, c.failingSince = max(c.loadedSeq, start.seq), time.Time{}
	if start.at.After(c.loadedAt) {
		c.loadedAt = start.at
	}
}

// Refresh brings a tracking cache up to date by calling load, which must call Load or LoadFailed.
// Callers that arrive before a load starts share it. While loads are failing, there is one attempt
// per retryInterval, and other callers return without waiting for it.
func (c *QueueCache) Refresh(load func()) {
	if c.Tracking() {
		c.refreshSince(c.currentSeq(), load)
	}
}

func (c *QueueCache) refreshSince(seq uint64, load func()) {
	failing, recently := c.loadState()
	if recently || failing && !c.refreshing.TryLock() {
		return
	}
	if !failing {
		c.refreshing.Lock()
	}
	defer c.refreshing.Unlock()
	if _, recently := c.loadState(); recently || c.loadedSince(seq) {
		return
	}
	load()
}

// ResetBackoff lets the next Refresh load immediately.
func (c *QueueCache) ResetBackoff() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.failedAt = time.Time{}
}

// loadState reports whether the last load failed, and whether it did so within retryInterval.
func (c *QueueCache) loadState() (failing, recently bool) {
	c.mu.RLock()
	defer c.mu.RUnlock()
	failing = !c.failingSince.IsZero()
	return failing, failing && time.Since(c.failedAt) < retryInterval
}

func (c *QueueCache) currentSeq() uint64 {
	c.mu.RLock()
	defer c.mu.RUnlock()
	return c.seq
}

// loadedSince reports whether a load that started after seq has succeeded.
func (c *QueueCache) loadedSince(seq uint64) bool {
	c.mu.RLock()
	defer c.mu.RUnlock()
	return c.loadedSeq > seq
}
