package longpoll

import (
	"slices"

	"github.com/google/uuid"

	"regent.local/regent/api/internal/ident"
)

// maxHints limits the hints of a wait queue. The search finds other partitions.
const maxHints = 256

// Hint records a partition that may have messages for one group, or for all if group is empty. Call
// it before waking.
func (r *Registry) Hint(queue ident.QueueKey, group string, partition uuid.UUID) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for q := range r.byQueue[queue] {
		if !q.key.Pinned && (group == "" || q.key.Group == group) {
			q.hint(partition)
		}
	}
}

func (q *waitQueue) hint(partitions ...uuid.UUID) {
	for _, id := range partitions {
		if len(q.hints) < maxHints && !slices.Contains(q.hints, id) {
			q.hints = append(q.hints, id)
		}
	}
}

// TakeHints removes and returns up to n hints, oldest first.
func (r *Registry) TakeHints(key Key, n int) []uuid.UUID {
	r.mu.Lock()
	defer r.mu.Unlock()
	q := r.waitQueues[key]
	if q == nil {
		return nil
	}
	n = min(n, len(q.hints))
	taken := slices.Clone(q.hints[:n])
	q.hints = slices.Delete(q.hints, 0, n)
	return taken
}

// ReturnHints puts back hints that were not used.
func (r *Registry) ReturnHints(key Key, partitions []uuid.UUID) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if q := r.waitQueues[key]; q != nil {
		q.hint(partitions...)
	}
}
