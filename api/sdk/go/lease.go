package regent

import (
	"fmt"
	"time"

	"github.com/google/uuid"

	"regent.local/regent/api/sdk/go/rest"
)

// lease is one popped batch, which belongs to a single partition.
type lease struct {
	id        string
	partition uuid.UUID
	messages  []rest.PoppedMessage
	received  time.Time
	// separate means that the server marked the response with separateLeases, and so accepts acks
	// by offset.
	separate bool
	// ahead means that the pop had leaseAhead, so the lease may wait for a slot.
	ahead bool
	// distinct is false if a transaction id occurs twice. The batch cannot then be acknowledged in
	// parts, because a retried ack of the first occurrence would complete the second.
	distinct bool

	// The worker's mutex guards the remaining fields.

	// counts means that an expiry would count toward the queue's maxDeliveries: the lease was not
	// taken ahead, or it has been extended.
	counts    bool
	holdsSlot bool
	completed int           // the number of messages whose handler has succeeded
	finished  bool          // no further handler will run
	ending    *rest.AckItem // for the first message that is not completed, if the lease ends early
	// abandoned means that the lease is lost or an ack has failed. Nothing more is started or sent.
	abandoned bool
	// superseded means that a later lease has shown all these messages to be done.
	superseded bool
	// selfAcked means that the handler commits the acks of the messages that it completes.
	selfAcked bool
	// ownAcks is the number of messages up to the last one that the handler has tried to acknowledge in a transaction.
	ownAcks int

	sent     int           // the number of completed messages that have been put in a request
	due      bool          // there may be more to send
	sending  bool          // a request is in flight
	answered chan struct{} // if not nil, closed when nothing is due or in flight

	renewed  time.Time
	renewing bool
	watch    watch
}

func newLease(messages []rest.PoppedMessage, separate, ahead bool, now time.Time) *lease {
	return &lease{
		id: messages[0].LeaseID, partition: messages[0].PartitionID, messages: messages, received: now, renewed: now,
		separate: separate, ahead: ahead, counts: !ahead, distinct: distinctIDs(messages),
	}
}

func distinctIDs(messages []rest.PoppedMessage) bool {
	if len(messages) == 1 {
		return true
	}
	ids := make(map[string]bool, len(messages))
	for i := range messages {
		ids[messages[i].TransactionID] = true
	}
	return len(ids) == len(messages)
}

// redelivered reports whether the first message has been delivered before, and so may have crashed
// a consumer.
func (l *lease) redelivered() bool { return l.messages[0].DeliveryAttempt > 1 }

// follows reports whether l begins after the end of an earlier lease of its partition.
func (l *lease) follows(earlier *lease) bool {
	first, last := l.messages[0].Offset, earlier.messages[len(earlier.messages)-1].Offset
	return first != nil && last != nil && *first > *last
}

// lose abandons a lease that the server no longer accepts.
//
// A handler that commits its own ack can end its lease, and this worker can complete the partition's
// next lease before its ack of the first arrives. Nothing is lost then, so nothing is reported.
func (w *worker) lose(l *lease, reason string) {
	w.mu.Lock()
	silent := l.abandoned || l.superseded || l.passedByOwnAcks()
	l.abandoned = true
	w.mu.Unlock()
	if !silent {
		w.report("lease lost", fmt.Errorf("%w on partition %q: %s", ErrLeaseLost, l.messages[0].Partition, reason), nil)
	}
}
