package longpoll

import (
	"time"

	"github.com/google/uuid"

	"regent.local/regent/api/internal/ident"
)

// Pushed wakes the pops that wait for a partition.
func (r *Registry) Pushed(tenant uuid.UUID, queue, partition string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for q := range r.byQueue[ident.QueueKey{Tenant: tenant, Queue: queue}] {
		if !q.key.Pinned || q.key.Partition == partition {
			q.event()
		}
	}
	for q := range r.byQueue[ident.QueueKey{Tenant: tenant, Queue: ident.DiscoveryQueue}] { // any push of the tenant
		q.event()
	}
}

// Wake wakes up to n pops of a group that wait for any partition of a queue.
func (r *Registry) Wake(queue ident.QueueKey, group string, n int) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if q := r.waitQueues[Key{QueueKey: queue, Group: group}]; q != nil {
		for range min(n, q.waiters.Len()) {
			q.event()
		}
	}
}

// Released wakes the pops of a group after a lease on the queue was released.
func (r *Registry) Released(queue ident.QueueKey, group string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for q := range r.byQueue[queue] {
		if q.key.Group == group {
			q.event()
		}
	}
	if queue.Queue == ident.DiscoveryQueue {
		return
	}
	for q := range r.byQueue[ident.QueueKey{Tenant: queue.Tenant, Queue: ident.DiscoveryQueue}] {
		if q.key.Group == group {
			q.event()
		}
	}
}

// Moved wakes the pops of a group whose cursors were moved on one queue, or on all if queue is nil.
func (r *Registry) Moved(tenant uuid.UUID, queue *string, group string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for key, q := range r.waitQueues {
		if key.Tenant == tenant && key.Group == group && (queue == nil || key.Queue == *queue || key.Queue == ident.DiscoveryQueue) {
			q.event()
			q.pending = q.waiters.Len()
		}
	}
}

// Notified wakes the pops of the queue with this hash, or of all queues for "", for an unknown
// number of messages.
func (r *Registry) Notified(hash string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for key, waitQueues := range r.byQueue {
		if hash != "" && key.Hash() != hash && key.Queue != ident.DiscoveryQueue {
			continue
		}
		for q := range waitQueues {
			q.event()
			q.pending = q.waiters.Len()
		}
	}
}

// Deleted ends the waits on the queue with this hash.
func (r *Registry) Deleted(hash string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for key, waitQueues := range r.byQueue {
		if key.Hash() != hash {
			continue
		}
		for q := range waitQueues {
			q.end()
		}
	}
}

func (q *waitQueue) end() {
	for e := q.waiters.Front(); e != nil; e = e.Next() {
		w := e.Value.(*Waiter)
		w.deleted = true
		w.Notify()
	}
}

// event wakes a waiter for a certain event and resets the recheck backoff.
func (q *waitQueue) event() {
	q.misses, q.due = 0, time.Time{}
	q.wake()
}

// wake signals the first waiter. If that one already has a signal, the event stays pending.
func (q *waitQueue) wake() {
	q.events++
	first := q.waiters.Front()
	if first == nil {
		return
	}
	if first.Value.(*Waiter).Notify() {
		q.waiters.MoveToBack(first)
	} else {
		q.pending = min(q.pending+1, q.waiters.Len())
	}
}

// Notify signals the waiter and reports false if it already had a signal.
func (w *Waiter) Notify() bool {
	select {
	case w.signal <- struct{}{}:
		return true
	default:
		return false
	}
}
