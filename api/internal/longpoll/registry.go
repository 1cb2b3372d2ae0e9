// Package longpoll tracks the pops that wait for messages and decides which of them to wake. A
// waiting pop holds no database connection.
package longpoll

import (
	"container/list"
	"maps"
	"slices"
	"sync"
	"time"

	"regent.local/regent/api/internal/ident"
)

// Key identifies what a pop waits for.
type Key struct {
	ident.QueueKey
	Partition string
	Pinned    bool         // the pop names Partition
	Labels    ident.Labels // set if Queue is ident.DiscoveryQueue
	Group     string
}

// waitQueue holds the pops that wait for the same Key. An event wakes one of them, and further
// events stay pending. A pop that finds messages wakes the next; one that finds none ends the
// chain. Many waiters therefore cause few claims, and no event is lost.
type waitQueue struct {
	key     Key
	waiters list.List // of *Waiter, in the order of waking
	pending int
	events  uint64 // counts events, to detect one during a claim

	misses int       // consecutive rechecks by the Watcher that found nothing
	due    time.Time // time of the next recheck
}

// Waiter is one waiting pop. It stays registered while it claims, so that an event between an empty
// claim and the next wait is not lost.
type Waiter struct {
	queue   *waitQueue
	element *list.Element
	signal  chan struct{}
	deleted bool // the queue was deleted
	idle    bool // its last claim found nothing, and no other has begun
}

// Signal receives a value when the pop should claim again.
func (w *Waiter) Signal() <-chan struct{} { return w.signal }

// Registry holds the waiting pops of a process. It is safe for concurrent use.
type Registry struct {
	mu         sync.Mutex
	waitQueues map[Key]*waitQueue
	byQueue    map[ident.QueueKey]map[*waitQueue]struct{}
	entered    chan struct{} // signals the Watcher that there is a waiter
	owners     owners
}

// NewRegistry returns an empty Registry.
func NewRegistry() *Registry {
	return &Registry{waitQueues: map[Key]*waitQueue{}, byQueue: map[ident.QueueKey]map[*waitQueue]struct{}{}, entered: make(chan struct{}, 1)}
}

// Enter registers a pop, which must call Leave.
func (r *Registry) Enter(key Key) *Waiter {
	r.mu.Lock()
	defer r.mu.Unlock()
	q := r.waitQueues[key]
	if q == nil {
		q = &waitQueue{key: key}
		r.waitQueues[key] = q
		if r.byQueue[key.QueueKey] == nil {
			r.byQueue[key.QueueKey] = map[*waitQueue]struct{}{}
		}
		r.byQueue[key.QueueKey][q] = struct{}{}
	}
	w := &Waiter{queue: q, signal: make(chan struct{}, 1)}
	w.element = q.waiters.PushBack(w)
	select {
	case r.entered <- struct{}{}:
	default:
	}
	return w
}

// Leave unregisters a pop. It passes an unused signal to the next waiter, or a pending event if the
// pop took messages.
func (r *Registry) Leave(w *Waiter, took bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	q := w.queue
	q.waiters.Remove(w.element)
	if q.waiters.Len() == 0 {
		delete(r.waitQueues, q.key)
		delete(r.byQueue[q.key.QueueKey], q)
		if len(r.byQueue[q.key.QueueKey]) == 0 {
			delete(r.byQueue, q.key.QueueKey)
		}
		return
	}
	if took {
		q.misses, q.due = 0, time.Time{}
	}
	if len(w.signal) > 0 {
		q.wake()
	} else if took && q.pending > 0 {
		q.pending--
		q.wake()
	}
}

// BeginClaim returns the mark for FoundNothing and whether the queue was deleted.
func (r *Registry) BeginClaim(w *Waiter) (events uint64, deleted bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	w.idle = false
	return w.queue.events, w.deleted
}

// FoundNothing records an empty claim. It clears the pending events unless one arrived after mark.
func (r *Registry) FoundNothing(w *Waiter, mark uint64) {
	r.mu.Lock()
	defer r.mu.Unlock()
	w.idle = true
	if w.queue.events == mark {
		w.queue.pending = 0
	}
}

// Count returns the number of pops of a group that wait for any partition of a queue.
func (r *Registry) Count(queue ident.QueueKey, group string) int {
	r.mu.Lock()
	defer r.mu.Unlock()
	if q := r.waitQueues[Key{QueueKey: queue, Group: group}]; q != nil {
		return q.waiters.Len()
	}
	return 0
}

// Waiting returns the number of registered pops by queue.
func (r *Registry) Waiting() map[ident.QueueKey]int {
	r.mu.Lock()
	defer r.mu.Unlock()
	counts := make(map[ident.QueueKey]int, len(r.byQueue))
	for key, waitQueues := range r.byQueue {
		for q := range waitQueues {
			counts[key] += q.waiters.Len()
		}
	}
	return counts
}

// Idle returns the number of pops whose last claim found nothing and that have no signal.
func (r *Registry) Idle() (n int) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, q := range r.waitQueues {
		for e := q.waiters.Front(); e != nil; e = e.Next() {
			if w := e.Value.(*Waiter); w.idle && len(w.signal) == 0 {
				n++
			}
		}
	}
	return n
}

// Keys returns the keys that have waiters.
func (r *Registry) Keys() []Key {
	r.mu.Lock()
	defer r.mu.Unlock()
	return slices.Collect(maps.Keys(r.waitQueues))
}

func (r *Registry) empty() bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return len(r.waitQueues) == 0
}
