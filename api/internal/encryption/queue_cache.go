package encryption

import (
	"crypto/sha256"
	"encoding/hex"
	"net/http"
	"sync"
	"sync/atomic"
	"time"

	"github.com/google/uuid"

	"regent.local/regent/api/internal/ident"
	"regent.local/regent/api/wire"
)

const (
	// maxLoadAge is how much older than the last database response, or the start of an outage, the
	// last load may be. It matters when loads fail while other calls succeed, or are rare.
	maxLoadAge = 30 * time.Second
	// maxStale limits the stale entries.
	maxStale = 10_000
	// maxMarked limits the queues that are marked as encrypted between two loads.
	maxMarked = 100_000
)

var (
	// ErrNotLoaded rejects spooling because the list of encrypted queues is unknown.
	ErrNotLoaded = wire.NewError(http.StatusServiceUnavailable, "",
		"the database is away, and this server has no encryption key and has not heard yet which queues are encrypted")
	// ErrStale rejects spooling because the queue may have been encrypted since the last load.
	ErrStale = wire.NewError(http.StatusServiceUnavailable, "",
		"this server has no encryption key and could not ask the database whether the queue is encrypted by now")
)

// QueueCache records which queues are encrypted. A server without a key relies on it to keep their
// payloads out of its spool and its database calls. It is updated by periodic loads, by
// the results of the server's own calls and by notifications from the database.
//
// Every update takes a sequence number. Only a load that started later can undo it, because a load
// that was already running may have read the earlier state.
type QueueCache struct {
	tracking    atomic.Bool
	respondedAt atomic.Int64 // last response of the database, in Unix nanoseconds
	refreshing  sync.Mutex

	mu           sync.RWMutex
	encrypted    map[ident.QueueKey]uint64 // sequence number of each entry
	stale        map[string]staleEntry     // queues that may be encrypted, by hashQueue
	seq          uint64
	loadedSeq    uint64    // start of the last successful load; 0 before the first
	marked       int       // entries of encrypted that did not come from the last load
	untracked    int       // running changes that did not fit in stale
	overflowSeq  uint64    // when entries were last dropped; a later load restores them
	loadedAt     time.Time // start of the last successful load
	failingSince time.Time // start of the first failed load after it
	failedAt     time.Time // end of the last failed load
}

func newQueueCache() *QueueCache {
	return &QueueCache{encrypted: map[ident.QueueKey]uint64{}, stale: map[string]staleEntry{}}
}

// staleEntry is a queue that may have become encrypted.
type staleEntry struct {
	seq     uint64 // when it became stale, or 0
	changes int    // running calls that may enable its encryption
}

// hashQueue returns the hash by which the database's notifications identify a queue.
func hashQueue(tenant uuid.UUID, queue string) string {
	sum := sha256.Sum256([]byte(tenant.String() + " " + queue))
	return hex.EncodeToString(sum[:8])
}

// Track enables loading. A server needs it if it has no key.
func (c *QueueCache) Track() { c.tracking.Store(true) }

// Tracking reports whether Track was called.
func (c *QueueCache) Tracking() bool { return c.tracking.Load() }

// NoteResponse records that a database call succeeded.
func (c *QueueCache) NoteResponse() { c.respondedAt.Store(time.Now().UnixNano()) }

// IsEncrypted reports whether the queue was last seen encrypted.
func (c *QueueCache) IsEncrypted(queue ident.QueueKey) bool {
	c.mu.RLock()
	defer c.mu.RUnlock()
	_, encrypted := c.encrypted[queue]
	return encrypted
}

// checkPlaintext returns an error unless the queue is known to be unencrypted.
func (c *QueueCache) checkPlaintext(queue ident.QueueKey) error {
	c.mu.RLock()
	defer c.mu.RUnlock()
	if _, encrypted := c.encrypted[queue]; encrypted {
		return ErrNoKey
	}
	if c.loadedSeq <= c.overflowSeq || c.untracked > 0 {
		return ErrNotLoaded
	}
	if c.outdated() || c.failingSince.Sub(c.loadedAt) > maxLoadAge {
		return ErrStale
	}
	if len(c.stale) > 0 {
		if _, stale := c.stale[hashQueue(queue.Tenant, queue.Queue)]; stale {
			return ErrStale
		}
	}
	return nil
}

// isAllPlaintext reports whether it is known that no queue is encrypted.
func (c *QueueCache) isAllPlaintext() bool {
	if c.checkPlaintext(ident.QueueKey{}) != nil {
		return false
	}
	c.mu.RLock()
	defer c.mu.RUnlock()
	return len(c.encrypted)+len(c.stale) == 0
}

// outdated reports whether other calls succeeded long after the last load. The caller holds the
// lock.
func (c *QueueCache) outdated() bool {
	return time.Unix(0, c.respondedAt.Load()).Sub(c.loadedAt) > maxLoadAge
}

// Correct records that the database rejected payloads because they were, or were not, encrypted.
func (c *QueueCache) Correct(queue ident.QueueKey, sentEncrypted bool) {
	if !sentEncrypted {
		c.MarkEncrypted(queue)
		return
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	delete(c.encrypted, queue)
}

// MarkEncrypted records that the queue is encrypted.
func (c *QueueCache) MarkEncrypted(queue ident.QueueKey) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.seq++
	if _, known := c.encrypted[queue]; !known {
		if c.marked++; c.marked > maxMarked {
			c.encrypted, c.overflowSeq, c.marked = map[ident.QueueKey]uint64{}, c.seq, 1
		}
	}
	c.encrypted[queue] = c.seq
}

// MarkStale records that the queue with this hash may be encrypted, until a later load shows
// otherwise.
func (c *QueueCache) MarkStale(hash string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.seq++
	entry, known := c.stale[hash]
	if !known && len(c.stale) >= maxStale {
		c.overflowSeq = c.seq // all queues are stale until the next load
		return
	}
	entry.seq = c.seq
	c.stale[hash] = entry
}

// setStale stores an entry, or deletes it if it is zero. The caller holds the lock.
func (c *QueueCache) setStale(hash string, entry staleEntry) {
	if c.stale[hash] = entry; entry == (staleEntry{}) {
		delete(c.stale, hash)
	}
}

// BeginChange marks a queue as stale during a call that may enable its encryption. If the statement
// may have been sent, the queue stays stale until the next load, whatever the result.
func (c *QueueCache) BeginChange(queue ident.QueueKey) (end func(sent bool)) {
	hash := hashQueue(queue.Tenant, queue.Queue)
	c.mu.Lock()
	defer c.mu.Unlock()
	entry, known := c.stale[hash]
	if !known && len(c.stale) >= maxStale {
		c.untracked++ // all queues are stale
		return c.endUntrackedChange
	}
	entry.changes++
	c.stale[hash] = entry
	return func(sent bool) { c.endChange(hash, sent) }
}

func (c *QueueCache) endChange(hash string, sent bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	entry := c.stale[hash]
	entry.changes--
	if sent {
		c.seq++
		entry.seq = c.seq
	}
	c.setStale(hash, entry)
}

func (c *QueueCache) endUntrackedChange(sent bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.untracked--
	if sent {
		c.seq++
		c.overflowSeq = c.seq
	}
}
