// Package metrics counts what a server does (Counters), prepares the counts for storage in the
// database (Collector) and renders the Prometheus exposition (Exporter). Counting never blocks a request.
package metrics

import (
	"sync"
	"sync/atomic"

	"github.com/google/uuid"

	"regent.local/regent/api/internal/ident"
)

// Counter identifies a total of this process since its start.
type Counter int

// The counters of the process.
const (
	PushRequests   Counter = iota // valid push requests
	PopRequests                   // valid pop requests
	AckRequests                   // valid ack requests
	PushMessages                  // messages stored by pushes, transactions and spool replay
	PopMessages                   // messages delivered
	AckMessages                   // AckSuccess plus AckFailed
	AckSuccess                    // messages completed, including by autoAck
	AckFailed                     // acknowledgments rejected or with another status
	Transactions                  // transactions committed
	Conflated                     // messages skipped by conflation
	DBErrors                      // calls that failed because of the database, after retries
	DeadLetters                   // dead letters created by acknowledgments
	DBCalls                       // successful database calls
	lagMicros                     // sum of the ages of delivered messages
	lagCount                      // messages included in lagMicros
	PopTargeted                   // claims on one partition
	PopWildcard                   // claims on any partition
	FillWaits                     // claims that waited for a fuller batch
	FillWaitMicros                // total time of those waits
	uncounted                     // updates dropped because of maxCountedQueues
	numCounters
)

// QueueCounter identifies a total that is kept for each queue.
type QueueCounter int

// The counters of a queue.
const (
	QueuePushRequests QueueCounter = iota
	QueuePushMessages
	QueuePopMessages
	QueuePopEmpty // pops that returned no messages
	QueueTransactions
	QueueAckRequests
	QueueAckSuccess
	QueueAckFailed
	QueueConflated
	queueLagMicros
	queueLagCount
	queueWaiting // waiting pops, summed over the samples
	numQueueCounters
)

// maxCountedQueues limits the memory of the queue counters. Further queues count only in the
// process totals.
const maxCountedQueues = 20_000

// Key identifies a queue by name, or by one of its partitions if the name is unknown.
type Key struct {
	ident.QueueKey
	partition uuid.UUID
}

// ByName returns the key of a named queue.
func ByName(queue ident.QueueKey) Key { return Key{QueueKey: queue} }

// ByPartition returns the key of a partition's queue, by name if owner knows it.
func ByPartition(owner func(uuid.UUID) (ident.QueueKey, bool), tenant, partition uuid.UUID) Key {
	if queue, known := owner(partition); known && queue.Queue != ident.DiscoveryQueue {
		return ByName(queue)
	}
	return Key{ident.QueueKey{Tenant: tenant}, partition}
}

// padded is a counter with a cache line of its own.
type padded struct {
	atomic.Int64
	_ [56]byte
}

// Counters holds the counters of a server. It is safe for concurrent use.
type Counters struct {
	total  [numCounters]padded
	maxLag atomic.Int64 // microseconds, since the last flush
	queues sync.Map     // Key to *QueueCounters
	known  atomic.Int64 // number of entries in queues
	calls  [callKinds]callRing
	timers timerCounters
}

// NewCounters returns zeroed counters.
func NewCounters() *Counters {
	return &Counters{timers: newTimerCounters()}
}

// Add increases a counter by n.
func (c *Counters) Add(t Counter, n int) {
	if n != 0 {
		c.total[t].Add(int64(n))
	}
}

// Get returns the value of a counter.
func (c *Counters) Get(t Counter) int64 { return c.total[t].Load() }

// Queue returns the counters of a queue, creating them if necessary.
func (c *Counters) Queue(key Key) *QueueCounters {
	if found, ok := c.queues.Load(key); ok {
		return found.(*QueueCounters)
	}
	if c.known.Load() >= maxCountedQueues {
		c.Add(uncounted, 1)
		return &discard
	}
	made, ok := c.queues.LoadOrStore(key, &QueueCounters{})
	if !ok {
		c.known.Add(1)
	}
	return made.(*QueueCounters)
}

// QueueCounters holds the counters of one queue. They only increase.
type QueueCounters struct {
	n      [numQueueCounters]atomic.Int64
	maxLag atomic.Int64 // microseconds, since the last flush

	// Used only by the Collector.
	stored [numQueueCounters]int64
	idle   int // flushes without a change
}

// discard stands in for the counters of a queue that is not counted.
var discard QueueCounters

// Add increases a counter by n.
func (q *QueueCounters) Add(t QueueCounter, n int) {
	if n != 0 && q != &discard {
		q.n[t].Add(int64(n))
	}
}
