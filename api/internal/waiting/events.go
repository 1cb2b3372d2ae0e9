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
	if partition == ident.DefaultPartition { // a spread push is stored under another name
		if o, known := t.owners.find(id); known {
			partition = o.partition
		}
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.feed.foreign == (hint{id, endOffset}) {
		t.feed.foreign = hint{}
	}
	if t.writtenEarly(queue, partition, id, endOffset) {
		t.feed.own.add(ownPartition{id, partition}, endOffset)
	}
}

// writtenEarly applies a segment before the feed reports it. It returns false if the feed will not report it.
func (t *Tracker) writtenEarly(queue ident.QueueKey, partition string, id uuid.UUID, endOffset int64) bool {
	if t.byQueue[ident.QueueKey{Tenant: queue.Tenant, Queue: ident.DiscoveryQueue}] != nil {
		t.feed.poke() // only the database knows the labels of the queue
	}
	sources := namedSources(queue, partition)
	t.wakeReaders(sources[1], id, endOffset)
	t.written(sources[:], id, endOffset)
	return t.feed.following
}

func (t *Tracker) written(sources []Source, id uuid.UUID, endOffset int64) {
	for _, source := range sources {
		for g := range t.bySource[source] {
			g.priority.expire()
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

// owners tells where the partitions that this server has delivered belong, because acks and hints have only their ids. It
// has a lock of its own, whose holder must not take the Tracker's.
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
	for i := range rows {
		t.owners.record(rows[i].PartitionID, rows[i].Partition, source)
	}
}

func (o *owners) record(id uuid.UUID, partition string, source Source) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.partitions == nil || len(o.partitions) >= maxOwners {
		o.partitions = map[uuid.UUID]owner{}
	}
	known, ok := o.partitions[id]
	if !ok || source.Queue != ident.DiscoveryQueue {
		known.queue, known.partition = source.QueueKey, partition
	}
	if source.Queue == ident.DiscoveryQueue {
		known.labels = source.Labels
	}
	o.partitions[id] = known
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
