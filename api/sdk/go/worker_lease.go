package regent

import (
	"fmt"
	"time"

	"github.com/google/uuid"

	"regent.local/regent/api/sdk/go/rest"
)

// lease is one popped batch, which belongs to a single partition. An unordered lease has the messages of one call.
type lease struct {
	id       string
	lane     lane
	messages []rest.PoppedMessage
	// granted is the earliest time at which the server can have sent it, and received is when the worker got it. The
	// response may have been under way for long, for example while the process was stopped.
	granted, received time.Time
	// distinct is false if a transaction id occurs twice. The batch cannot then be acknowledged in
	// parts, because a retried ack of the first occurrence would complete the second.
	distinct bool
	// unordered means that an ack affects only its own message, except for a completion by offset.
	unordered bool
	// conflated means that the lease has the newest message of its partition, and stands for all before it.
	conflated bool

	// Only the lease's runner uses these fields.
	latest delivery
	pass   pass
	// firstCall is when the first call began. The wait for the controls before it is left out of rotationTime, or a slow
	// server would reduce each lease to one call.
	firstCall time.Time

	// The worker's mutex guards the remaining fields. See leaseState for the first four.
	state leaseState
	call  callState
	acks  acksState
	hold  holdState

	context  *callContext    // of its runner
	resets   map[int]attempt // for each message whose step has given it all of its attempts again
	canceled []bool          // for each message; nil until a cancellation is found

	hasTurn   bool           // its message is the suspect that may run; see gate
	mayShare  bool           // it holds the gate, but only until its time is up
	exclusive bool           // the server wants it to run alone to its end
	letGo     chan struct{}  // while the lease is aside, closing this ends the wait for its handler
	completed int            // the number of messages whose handler has succeeded
	ending    []rest.AckItem // for the messages that are not completed, if the lease ends early
	// outputs has the results by message, until their completions are put in a request.
	outputs map[int]jobOutput
	// ownAcks is the number of messages up to the last one that the handler has tried to acknowledge in a transaction.
	ownAcks int
	// sent is the number of messages whose completion has been put in a request, or committed by a stream cycle.
	sent     int
	answered chan struct{} // if not nil, closed when the acks are settled

	// Only the renewer writes these fields.

	renewed  instant // the earliest time at which the server can have granted or last extended it
	renewing bool
	reported extension // by the latest renewal
	offered  bool      // a renewal has offered the tokens of the messages that wait behind a slow handler
	watch    watch
}

// lane identifies the leases that must not run at the same time: those of an ordered partition, or those that begin with
// the same unordered message.
type lane struct {
	partition uuid.UUID
	offset    int64 // -1 for an ordered partition
}

// newLease returns the lease of some messages of a response, whose pop was sent at the given time.
func newLease(messages []rest.PoppedMessage, popped *rest.PopResponse, sent time.Time) *lease {
	after := func(ms *int64) time.Time { return sent.Add(time.Duration(orZero(ms)) * time.Millisecond) }
	l := &lease{
		id: messages[0].LeaseID, lane: lane{messages[0].PartitionID, -1}, messages: messages, distinct: distinctIDs(messages),
		granted: after(popped.WaitedMs), received: time.Now(), renewed: instantOf(after(popped.LeasedAfterMs)),
		unordered: orZero(messages[0].Unordered), conflated: orZero(popped.Conflation),
	}
	if l.unordered {
		l.lane.offset = orZero(messages[0].Offset)
	}
	return l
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

// finished reports whether no further handler will run. The worker's mutex must be held.
func (l *lease) finished() bool { return l.state >= leaseFinishing }

// redelivered reports whether the first message has been delivered before, and so may have crashed
// a consumer.
func (l *lease) redelivered() bool { return l.messages[0].DeliveryAttempt > 1 }

func (l *lease) priority() Priority { return Priority(orZero(l.messages[0].Headers)[priorityHeader]) }

// has reports whether the server asks for a handling.
func (l *lease) has(handling string) bool { return orZero(l.messages[0].Handling) == handling }

// callSize returns the number of messages in each call of a lease.
func (w *worker) callSize(l *lease) int {
	if w.batches && !l.redelivered() && !l.has("singly") {
		return len(l.messages)
	}
	return 1
}

// follows reports whether l shows that message i of an earlier lease of its lane is finished. With conflation, a later
// message can also be another attempt at it.
func (l *lease) follows(earlier *lease, i int) bool {
	first, last := l.messages[0].Offset, earlier.messages[i].Offset
	return first != nil && last != nil && *first > *last && !(l.conflated && l.redelivered())
}

// endTurn lets the next suspect start if the lease has the turn. The worker's mutex must be held.
func (l *lease) endTurn() {
	if l.hasTurn {
		l.hasTurn = false
		process.endTurn(&l.pass)
	}
}

// lose drops a lease that the server no longer accepts.
//
// A handler that commits its own ack can end its lease, and this worker can complete the partition's
// next lease before its ack of the first arrives. Nothing is lost then, so nothing is reported.
func (w *worker) lose(l *lease, reason string) {
	w.mu.Lock()
	silent := l.hold != holdValid || l.passedByOwnAcks()
	l.hold = holdDropped
	l.endTurn() // a crash can no longer be blamed on its message
	w.mu.Unlock()
	if !silent {
		w.report("lease lost", fmt.Errorf("%w on partition %q: %s", ErrLeaseLost, l.messages[0].Partition, reason), nil)
	}
}
