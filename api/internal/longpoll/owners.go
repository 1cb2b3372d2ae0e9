package longpoll

import (
	"sync"

	"github.com/google/uuid"

	"regent.local/regent/api/internal/ident"
	"regent.local/regent/db"
)

// maxOwners limits the remembered partitions. A full map is cleared.
const maxOwners = 100_000

// owners maps partitions to their queues, so that an ack can wake the right pops. For an unknown
// partition the Watcher does it later.
type owners struct {
	mu     sync.RWMutex
	queues map[uuid.UUID]ident.QueueKey
}

// RecordOwner remembers that the partitions of rows belong to queue.
func (r *Registry) RecordOwner(rows []db.SliceRow, queue ident.QueueKey) {
	o := &r.owners
	o.mu.RLock()
	added := 0
	for i := range rows {
		if o.isNew(rows[i].PartitionID, queue) {
			added++
		}
	}
	o.mu.RUnlock()
	if added == 0 {
		return
	}
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.queues == nil || len(o.queues) >= maxOwners {
		o.queues = map[uuid.UUID]ident.QueueKey{}
	}
	for i := range rows {
		if o.isNew(rows[i].PartitionID, queue) {
			o.queues[rows[i].PartitionID] = queue
		}
	}
}

// isNew reports whether to record the queue. A pop by labels does not know its queue and must not
// replace a known one.
func (o *owners) isNew(partition uuid.UUID, queue ident.QueueKey) bool {
	known, ok := o.queues[partition]
	return !ok || (known != queue && queue.Queue != ident.DiscoveryQueue)
}

// Owner returns the queue of a partition, if known.
func (r *Registry) Owner(partition uuid.UUID) (ident.QueueKey, bool) {
	o := &r.owners
	o.mu.RLock()
	defer o.mu.RUnlock()
	queue, ok := o.queues[partition]
	return queue, ok
}
