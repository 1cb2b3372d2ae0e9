// Package ident defines the keys and name limits that the server's components share.
package ident

import (
	"hash/fnv"
	"strconv"

	"github.com/google/uuid"
)

// DefaultTenant owns everything for which no other tenant is named.
var DefaultTenant = uuid.MustParse("00000000-0000-0000-0000-000000000001")

// MaxName is the maximum length of a queue, partition or group name, in characters.
const MaxName = 255

// QueueMode is the consumer group of a pop that names none.
const QueueMode = "__QUEUE_MODE__"

// DiscoveryQueue stands for all queues of a tenant in a pop by labels. It is not a valid queue
// name.
const DiscoveryQueue = "\x00"

// ItemOverhead is the number of bytes that an item takes in a database call besides its content.
const ItemOverhead = 16

// QueueKey identifies a queue.
type QueueKey struct {
	Tenant uuid.UUID
	Queue  string
}

// Hash identifies the queue in notifications, which never contain names.
func (k QueueKey) Hash() string {
	h := fnv.New64a()
	h.Write(k.Tenant[:])
	h.Write([]byte(k.Queue))
	return strconv.FormatUint(h.Sum64(), 36)
}

// PartitionKey identifies work that must be done in order: the pushes to a partition, or the
// acks of a group on a partition.
type PartitionKey struct {
	Tenant    uuid.UUID
	Partition uuid.UUID // set for acks; for pushes, it tells the spread partitions of Default apart
	Queue     string    // set for pushes
	Name      string    // the partition of a push, or the group of an ack
}

// DefaultPartition is the partition of a push that names none. A queue may spread it over several others.
const DefaultPartition = "Default"

// Labels selects queues by namespace and task.
type Labels struct{ Namespace, Task string }

// FrameID returns the id of message k of a segment: the base id with k in its low 20 bits.
func FrameID(base uuid.UUID, k int64) uuid.UUID {
	base[13] = base[13]&0xf0 | byte(k>>16)&0x0f
	base[14], base[15] = byte(k>>8), byte(k)
	return base
}
