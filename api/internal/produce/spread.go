package produce

import (
	"slices"
	"strings"
	"sync"

	"github.com/google/uuid"

	"regent.local/regent/api/internal/codec"
	"regent.local/regent/api/internal/ident"
	"regent.local/regent/db"
)

// maxSpreadQueues bounds the memory of spreadQueues. Beyond it, the queues are learned anew.
const maxSpreadQueues = 100_000

// spreadQueues remembers the queues whose default partition was spread in their latest push.
//
// A batch that waits for a locked partition holds back all later entries with its key in the batcher, so entries that go
// to other spread partitions get other keys. If the queue is no longer spread, concurrent requests may be stored in
// another order than they arrived in, until the next result says so. The ids of a task's jobs usually select no partition, so
// a batch that waits for one of them is detached instead; see waitsForID.
type spreadQueues struct {
	mu      sync.Mutex
	queues  map[ident.QueueKey]struct{}
	waiting map[ident.PartitionKey]int // the calls of noteWaiting
}

// learn records what the results of a call say about its queues. The rows of a spread group list their items. So do
// those of any group with duplicates, which therefore say nothing.
func (s *spreadQueues) learn(batches []*pushBatch, rows []db.PushRow) {
	if slices.ContainsFunc(rows, func(row db.PushRow) bool { return row.Status != "queued" && row.Status != "busy" }) {
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	for i := range rows {
		switch key := batches[rows[i].Grp].Key; {
		case key.Name != ident.DefaultPartition:
		case rows[i].Items == nil:
			delete(s.queues, queueOf(key))
		case s.queues == nil || len(s.queues) > maxSpreadQueues:
			s.queues = map[ident.QueueKey]struct{}{queueOf(key): {}}
		default:
			s.queues[queueOf(key)] = struct{}{}
		}
	}
}

// noteWaiting records that a call for a partition may be waiting for a lock, until done is called.
func (s *spreadQueues) noteWaiting(key ident.PartitionKey) (done func()) {
	s.mu.Lock()
	defer s.mu.Unlock()
	key.Partition = uuid.Nil
	if s.waiting == nil {
		s.waiting = map[ident.PartitionKey]int{}
	}
	s.waiting[key]++
	return func() {
		s.mu.Lock()
		defer s.mu.Unlock()
		s.waiting[key]--
		if s.waiting[key] == 0 {
			delete(s.waiting, key)
		}
	}
}

// separate gives entries for the default partition their key in the batcher.
func (s *spreadQueues) separate(entries []*pushEntry) {
	for _, entry := range entries {
		if entry.Key.Name == ident.DefaultPartition {
			entry.Key.Partition = uuid.UUID{byte(s.targetsOf(entry))}
		}
	}
}

// hasKey reports whether a message key may select the partition of an item, whose order then matters.
func (item *pushItem) hasKey() bool {
	return item.key != nil || strings.Contains(codec.Deref(item.headers), "regent-kafka-key")
}

// targetsOf returns the partitions that distinguish an entry's key, or none for the common key of its queue.
func (s *spreadQueues) targetsOf(entry *pushEntry) targets {
	s.mu.Lock()
	_, isSpread := s.queues[queueOf(entry.Key)]
	isWaiting := s.waiting[entry.Key] > 0
	s.mu.Unlock()
	var all targets
	for _, at := range entry.Work.items {
		switch item := &entry.Work.request.items[at]; {
		case item.hasKey():
			return 0
		case item.id != nil && isGeneratedFor(entry.Key.Queue, *item.id):
			all |= reservedTargets
		case item.id == nil && isSpread:
			all |= pooledTargets
		case isSpread && isWaiting: // at other times, one batch is cheaper than several
			all |= hashedTarget(*item.id)
		default:
			return 0
		}
	}
	return all
}
