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
// In such a queue the database stores a message without an id or key in any partition that is free. A batch that waits
// for a locked partition holds back all later entries with its key in the batcher, so these messages get a key of their
// own. If the queue is no longer spread, concurrent requests may be stored in another order than they arrived in, until
// the next result says so.
type spreadQueues struct {
	mu     sync.Mutex
	queues map[ident.QueueKey]struct{}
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

// separate gives the entries that can go to any partition their own key in the batcher.
func (s *spreadQueues) separate(entries []*pushEntry) {
	for _, entry := range entries {
		if entry.Key.Name == ident.DefaultPartition && !entry.Work.selectsPartition() && s.has(queueOf(entry.Key)) {
			entry.Key.Partition = uuid.Max
		}
	}
}

func (s *spreadQueues) has(queue ident.QueueKey) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	_, ok := s.queues[queue]
	return ok
}

// selectsPartition reports whether an item of the group has an id or a key, which in a numbered queue may be a header.
func (g *pushGroup) selectsPartition() bool {
	return slices.ContainsFunc(g.items, func(at int32) bool {
		item := &g.request.items[at]
		return item.id != nil || item.key != nil || strings.Contains(codec.Deref(item.headers), "regent-kafka-key")
	})
}
