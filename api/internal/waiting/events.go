package waiting

import (
	"sync"
	"time"

	"github.com/google/uuid"

	"regent.local/regent/api/internal/ident"
	"regent.local/regent/db"
)

// maxOwners limits the remembered partitions. A full map is cleared.
const maxOwners = 100_000

// namedSources returns the sources that name a queue and include its partition.
func namedSources(queue ident.QueueKey, partition string) [3]Source {
	return [3]Source{{QueueKey: queue}, {QueueKey: queue, Partition: partition, Pinned: true}, {QueueKey: queue, watched: true}}
}

// labelSources returns the sources that select a queue by its labels. An empty label matches any.
func labelSources(queue ident.QueueKey, namespace, task string) (sources [3]Source) {
	queue.Queue = ident.DiscoveryQueue
	sources[0] = Source{QueueKey: queue, Labels: ident.Labels{Namespace: namespace, Task: task}}
	if namespace != "" && task != "" {
		sources[1] = Source{QueueKey: queue, Labels: ident.Labels{Namespace: namespace}}
		sources[2] = Source{QueueKey: queue, Labels: ident.Labels{Task: task}}
	}
	return sources
}

// Written records a segment that this server has committed, without waiting for the feed.
func (t *Tracker) Written(queue ident.QueueKey, partition string, id uuid.UUID, endOffset int64) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.feed.foreign == (hint{id, endOffset}) {
		t.feed.foreign = hint{}
	}
	if t.writtenEarly(queue, partition, id, endOffset) {
		t.feed.own.add(ownPartition{id, partition}, endOffset)
	}
}

// writtenEarly applies a segment before the feed reports it. It returns false if the queue has no group.
func (t *Tracker) writtenEarly(queue ident.QueueKey, partition string, id uuid.UUID, endOffset int64) bool {
	if t.byQueue[ident.QueueKey{Tenant: queue.Tenant, Queue: ident.DiscoveryQueue}] != nil {
		t.feed.poke() // only the database knows the labels of the queue
	}
	sources := namedSources(queue, partition)
	t.wakeReaders(sources[1], endOffset)
	t.written(sources[:], id, endOffset)
	return t.byQueue[queue] != nil
}

func (t *Tracker) written(sources []Source, id uuid.UUID, endOffset int64) {
	for _, source := range sources {
		for g := range t.bySource[source] {
			g.changed(func(l *list) { l.written(id, endOffset, time.Now()) })
		}
	}
}

// Released records the end of a lease through this server. completed means that all its messages were completed. If
// this server has never delivered the partition, the end of the lease is found like that of an ack elsewhere.
func (t *Tracker) Released(group string, partition uuid.UUID, lease string, completed bool) {
	o, known := t.owners.find(partition)
	if !known {
		return
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	named := namedSources(o.queue, o.partition)
	for _, source := range []Source{named[0], named[1], named[2], labelSources(o.queue, o.labels.Namespace, o.labels.Task)[0]} {
		if g := t.groups[Key{source, group}]; g != nil {
			g.leaseEnded(func(l *list) { l.released(partition, lease, completed, time.Now()) })
		}
	}
}

// owners tells where the partitions that this server has delivered belong, because an ack has only their ids. It has a
// lock of its own, which is never held together with the Tracker's.
type owners struct {
	mu         sync.RWMutex
	partitions map[uuid.UUID]owner
}

type owner struct {
	queue     ident.QueueKey // Queue is ident.DiscoveryQueue if only pops by labels have received the partition
	partition string
	labels    ident.Labels // of the last pop by labels
}

// RecordOwner remembers that a pop from source has received rows.
func (t *Tracker) RecordOwner(rows []db.SliceRow, source Source) {
	o := &t.owners
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.partitions == nil || len(o.partitions) >= maxOwners {
		o.partitions = map[uuid.UUID]owner{}
	}
	for i := range rows {
		known, ok := o.partitions[rows[i].PartitionID]
		if !ok || source.Queue != ident.DiscoveryQueue {
			known.queue, known.partition = source.QueueKey, rows[i].Partition
		}
		if source.Queue == ident.DiscoveryQueue {
			known.labels = source.Labels
		}
		o.partitions[rows[i].PartitionID] = known
	}
}

// Owner returns the queue of a partition, if known.
func (t *Tracker) Owner(partition uuid.UUID) (ident.QueueKey, bool) {
	o, known := t.owners.find(partition)
	return o.queue, known
}

func (o *owners) find(partition uuid.UUID) (owner, bool) {
	o.mu.RLock()
	defer o.mu.RUnlock()
	found, known := o.partitions[partition]
	return found, known
}
