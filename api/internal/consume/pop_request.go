package consume

import (
	"time"

	"github.com/google/uuid"

	"regent.local/regent/api/internal/codec"
	"regent.local/regent/api/internal/ident"
	"regent.local/regent/api/internal/waiting"
	"regent.local/regent/db"
)

// DefaultPartitions as Partitions means 1, or for a group with conflation the batch size, up to 64.
const DefaultPartitions = -1

// shortWait is the time that a waiting pop always has for its first attempt. A pop with a shorter
// timeout would otherwise miss messages that it would have received without waiting.
const shortWait = time.Second

// PopOptions are the options that pops must have in common to share a database call.
type PopOptions struct {
	Queue            ident.QueueKey // Queue is ident.DiscoveryQueue for a pop by labels
	Group            string
	SubscriptionMode string
	SubscriptionFrom string // empty if absent
	Conflation       bool
	Batch            int32
	Partitions       int32 // the most partitions under one lease; 0 is unlimited
	LeaseSeconds     int32 // 0 selects the queue's
	UnorderedBatch   int32 // with Leases, the most messages in each lease of an unordered queue; see log_claim_v1
	AutoAck          bool
	LeaseAhead       bool // the consumer may not start all Leases at once
	IsolateCrashes   bool // the consumer runs a message alone before its crash counts
	RefuseJobs       bool // the consumer handles events, and must not take the jobs of a task
	Autopilot        bool // the server chooses Partitions
	Wait             bool
}

// PopRequest is a validated pop.
type PopRequest struct {
	PopOptions
	Partition *string      // set for a pop of one partition
	Labels    ident.Labels // set for a pop by labels
	// Leases, if not 0, is the most leases to return, each with its own batch.
	Leases  int32
	Timeout time.Duration
	Worker  string // the consumer's name, which may be empty
	// With these two, which may be zero, Stop can end the pop and release its leases.
	ConsumerID uuid.UUID
	PopNumber  int64

	began          time.Time     // start of the pop
	attempted      time.Duration // from then to the start of its latest attempt
	workers        []string      // for a call that serves several pops, the Worker of each lease
	repeated       bool          // an earlier attempt succeeded and found nothing
	restarted      bool          // that attempt does not count; see waiting.Waiter.Restarted
	waitedForBatch bool          // it has waited for a fuller batch
}

// PopResult is the outcome of a pop, or of one attempt.
type PopResult struct {
	Rows []db.SliceRow

	conflation   bool  // the group conflates
	conflict     bool  // the pop asked for the opposite
	partitions   int32 // the limit that autopilot chose, or 0
	waitForBatch bool  // the queue has minPopWaitTime, and nothing was claimed
}

// HasBody reports whether there is anything to tell the client.
func (p *PopResult) HasBody() bool { return len(p.Rows) > 0 || p.conflation || p.conflict }

func (r *PopRequest) byLabels() bool { return r.Labels != ident.Labels{} }

// wholeQueue reports whether the pop takes any partition of one queue.
func (r *PopRequest) wholeQueue() bool { return r.Partition == nil && !r.byLabels() }

// immediate reports whether the attempt must find every available message, because the pop cannot
// rely on being woken for another.
func (r *PopRequest) immediate() bool {
	return !r.Wait || r.Timeout == 0 || r.Timeout < shortWait && !r.repeated
}

// deadline returns when a waiting pop stops waiting for its database call.
func (r *PopRequest) deadline() time.Time {
	if r.repeated {
		return r.began.Add(r.Timeout)
	}
	return r.began.Add(max(r.Timeout, shortWait))
}

// mayWaitForBatch reports whether the pop would wait for a fuller batch on a queue with minPopWaitTime.
func (r *PopRequest) mayWaitForBatch() bool { return r.Wait && r.Batch > 1 && !r.waitedForBatch }

// source returns what the pop reads.
func (r *PopRequest) source() waiting.Source {
	return waiting.Source{QueueKey: r.Queue, Labels: r.Labels, Pinned: r.Partition != nil, Partition: codec.Deref(r.Partition)}
}

// waitedMs returns nil for a pop's first attempt. Later attempts pass the time since it began, which
// keeps them from creating a deleted queue again and makes messages since then count as new.
func (r *PopRequest) waitedMs() *int32 {
	switch {
	case r.restarted:
	case r.repeated:
		return new(int32(time.Since(r.began).Milliseconds() + 1))
	case r.waitedForBatch:
		return new(int32)
	}
	return nil
}

func (r *PopRequest) leaseSeconds() *int32 {
	if r.LeaseSeconds == 0 {
		return nil
	}
	return new(r.LeaseSeconds)
}
