package regent

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"regent.local/regent/api/sdk/go/rest"
)

const (
	// ackInterval is how often completed messages are acknowledged while a batch is in progress.
	ackInterval = 100 * time.Millisecond
	// ackLinger is how long a completion may wait for others; see mayLinger.
	ackLinger = 50 * time.Millisecond
	// maxLingering is the number of leases or outputs at which their request is worth sending at once.
	maxLingering = 256
	// slowAck is how long a request holds back the next one. A cursor that a transaction has locked
	// can delay the response by seconds.
	slowAck = 50 * time.Millisecond
	// popHeadStart is how long a deferred request waits, so that the pop for a free slot reaches the server first.
	popHeadStart = 20 * time.Millisecond
	// finalAckTimeout is how long an ack may take once the grace period is over.
	finalAckTimeout = 5 * time.Second
	// invalidLease is the error of an ack whose lease has expired or has been taken over.
	invalidLease = "invalid or expired lease"
)

// acker sends the results of all leases. Results that arrive while a request is in flight share the
// next one. A lease is in at most one request at a time, so its acks arrive in order.
type acker struct {
	*worker
	wake  signal
	next  []*lease    // leases that are due and not being sent
	timer *time.Timer // for the progress of running leases

	lingering   *time.Timer  // for the first lease in next that waits for others
	completions [3]time.Time // the latest that could have lingered, oldest first

	deferred      atomic.Bool // the next request waits for popHeadStart
	needsControls atomic.Bool // the controls are to be read for mayLinger
}

// leaseAcks is one lease's part of a request.
type leaseAcks struct {
	*lease
	items []outgoingAck
}

func newAcker(w *worker) *acker { return &acker{worker: w, wake: newSignal()} }

// run sends requests until ctx is done.
func (a *acker) run(ctx context.Context) {
	var reads sync.WaitGroup
	defer reads.Wait()
	defer context.AfterFunc(a.stopping, a.wake.send)()
	for a.wake.wait(ctx) {
		if a.needsControls.Swap(false) {
			reads.Go(func() { a.controls.refresh(shareInterval) })
		}
		if a.deferred.Swap(false) {
			time.Sleep(popHeadStart)
		}
		parts := a.collect()
		if len(parts) == 0 {
			continue
		}
		answered := make(chan struct{})
		go func() {
			defer close(answered)
			a.send(parts)
		}()
		select {
		case <-answered:
		case <-time.After(slowAck):
		}
	}
}

// submit has a lease's results sent with the next request. The mutex must be held.
func (a *acker) submit(l *lease) {
	switch l.acks {
	case acksSettled:
		l.acks, a.next = acksDue, append(a.next, l)
		if !a.mayLinger(l) {
			a.wake.send()
		} else if a.lingering == nil {
			a.lingering = time.AfterFunc(ackLinger, a.wake.send)
		}
	case acksSending:
		l.acks = acksDueAgain
	}
}

// mayLinger reports whether the ack of a lease may wait for others, which saves requests and commits. It must be a
// completion that no other message waits for, and that leaves the lease enough time.
//
// Three others must also have come within ackLinger. Below that rate there is little to save, and an application that
// waits for one job after another never reaches it. The mutex must be held.
func (a *acker) mayLinger(l *lease) bool {
	if !l.unordered || l.state != leaseFinished || l.ending != nil || l.redelivered() {
		return false
	}
	now, c := time.Now(), a.controls
	frequent := now.Sub(a.completions[0]) < ackLinger
	a.completions = [...]time.Time{a.completions[1], a.completions[2], now}
	if !frequent || a.stopping.Err() != nil {
		return false
	}
	if now.Sub(c.readAt) >= shareInterval {
		a.needsControls.Store(true)
		return false
	}
	return !c.mayLimitConcurrency() && len(a.next) < maxLingering && l.renewed.age() < a.Lease/2
}

// progress records that a message other than the last has been completed, and reports whether the
// lease can continue.
func (a *acker) progress(l *lease) bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	l.completed, l.call = l.completed+1, callIdle
	switch {
	case l.distinct && l.redelivered(), len(l.outputs) >= maxLingering:
		// The next message may have crashed the previous consumer, or the outputs cannot wait.
		answered := make(chan struct{})
		l.answered = answered
		a.submit(l)
		a.mu.Unlock()
		<-answered
		a.mu.Lock()
	case l.distinct && a.timer == nil:
		a.timer = time.AfterFunc(ackInterval, a.submitRunning)
	}
	return l.hold != holdDropped
}

func (a *acker) submitRunning() {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.timer = nil
	for _, l := range a.dispatcher.running {
		if l.distinct && l.completed > l.sent {
			a.submit(l)
		}
	}
}

// collect returns the parts of the next request.
func (a *acker) collect() []leaseAcks {
	a.mu.Lock()
	defer a.mu.Unlock()
	parts := make([]leaseAcks, 0, len(a.next))
	for _, l := range a.next {
		if items, state := a.unsentAcks(l); len(items) > 0 {
			l.acks, l.sent = state, max(l.sent, l.completed)
			parts = append(parts, leaseAcks{l, items})
		} else {
			a.settle(l)
		}
	}
	a.next = nil
	if a.lingering != nil {
		a.lingering.Stop()
		a.lingering = nil
	}
	a.dispatcher.dispatch()
	return parts
}

// unsentAcks returns the items for a lease's new results, and its state while they are sent. The mutex must be held.
func (a *acker) unsentAcks(l *lease) (items []outgoingAck, _ acksState) {
	// If a handler's own ack has ended the lease of a task, the server still awaits the results.
	if l.hold == holdDropped && !a.isTask {
		return nil, acksSettled
	}
	lastIsEnough := l.distinct && l.ending == nil
	for i := l.sent; i < l.completed; i++ {
		if output := l.outputs[i]; output.exists() || !lastIsEnough || i == l.completed-1 {
			items = append(items, outgoingAck{*l.newAck(i, "completed"), output})
			delete(l.outputs, i)
		}
	}
	if l.ending == nil || l.hold == holdDropped {
		return items, acksSending
	} else if slices.ContainsFunc(items, outgoingAck.exists) {
		return items, acksDueAgain // only completions can accompany outputs
	}
	for _, ack := range l.ending {
		items = append(items, outgoingAck{AckItem: ack})
	}
	return items, acksSending
}

// send makes one request. If it has several leases, those whose failure may have been caused by the
// combination are sent again separately. The server then responds with an error that can be retried
// if the failure is temporary.
func (a *acker) send(parts []leaseAcks) {
	results, err := a.post(parts)
	var done []leaseAcks
	for _, part := range parts {
		var reason string
		if err == nil {
			reason, results = firstError(results[:len(part.items)]), results[len(part.items):]
		}
		if len(parts) > 1 && (hasStatus(err, http.StatusRequestEntityTooLarge) || reason != "" && reason != invalidLease) {
			go a.send([]leaseAcks{part})
			continue
		}
		if reason == invalidLease && part.has("alone") {
			// The server takes the expiry of a last attempt for a crash unless it hears from this worker.
			a.renewer.confirm(a.canceled, part.lease)
		}
		if reason != "" {
			a.lose(part.lease, reason)
		}
		done = append(done, part)
	}
	if err != nil && len(done) > 0 {
		a.report("ack failed", err, nil)
		if a.canceled.Err() == nil {
			a.fail(err)
		}
	}
	a.finishRequest(done, err != nil)
}

// ackResult is the part of rest.AckResult that the acker needs.
type ackResult struct {
	Error string `json:"error"`
}

func firstError(results []ackResult) string {
	for _, result := range results {
		if result.Error != "" {
			return result.Error
		}
	}
	return ""
}

// post returns a result for each item.
func (a *acker) post(parts []leaseAcks) (results []ackResult, err error) {
	acks := make([]outgoingAck, 0, len(parts))
	for _, part := range parts {
		acks = append(acks, part.items...)
	}
	err = a.retryAck(func(ctx context.Context) (err error) {
		results, err = a.postAcks(ctx, acks, len(parts) > 1)
		if err == nil && len(results) != len(acks) {
			return fmt.Errorf("the response has %d results for %d acks", len(results), len(acks))
		}
		return err
	})
	return results, err
}

// retryAck repeats send until the grace period is over, and always makes one attempt.
func (w *worker) retryAck(send func(context.Context) error) error {
	ctx, cancel := outlive(w.canceled, finalAckTimeout)
	defer cancel()
	return w.retry(w.canceled, func() error { return send(ctx) })
}

func (a *acker) finishRequest(parts []leaseAcks, failed bool) {
	a.mu.Lock()
	defer a.mu.Unlock()
	for _, l := range parts {
		if failed {
			l.hold, l.sent = holdDropped, len(l.messages)
		}
		if l.acks == acksDueAgain {
			l.acks = acksSettled
			a.submit(l.lease)
		} else {
			a.settle(l.lease)
		}
	}
	a.dispatcher.dispatch()
}

// settle is called when nothing of a lease is due or in flight. The mutex must be held.
func (a *acker) settle(l *lease) {
	l.acks = acksSettled
	if l.answered != nil {
		close(l.answered)
		l.answered = nil
	}
	if l.finished() {
		a.dispatcher.end(l)
	}
}

func newAck(m *rest.PoppedMessage, status string) *rest.AckItem {
	return &rest.AckItem{TransactionID: &m.TransactionID, PartitionID: new(m.PartitionID.String()), LeaseID: &m.LeaseID, Status: &status}
}

// newAck returns the item for a message of the lease. It has the offset, because an id is ambiguous when it occurs twice
// in a batch and a handler has acknowledged the first occurrence itself.
func (l *lease) newAck(i int, status string) *rest.AckItem {
	ack := newAck(&l.messages[i], status)
	ack.Offset = l.messages[i].Offset
	return ack
}

// release returns the acks that release the messages from i on, without counting a delivery attempt. In an ordered
// lease, the first implies the others.
func (l *lease) release(i int) (acks []rest.AckItem) {
	for ; i < len(l.messages) && (acks == nil || l.unordered); i++ {
		ack := l.newAck(i, "retry")
		ack.Unstarted = new(true)
		acks = append(acks, *ack)
	}
	return acks
}

// endAt returns the acks that end the lease with a call from message i to before end. first is the ack for message i.
// The mutex must be held.
func (l *lease) endAt(first *rest.AckItem, i, end int) []rest.AckItem {
	acks := []rest.AckItem{*first}
	if l.unordered {
		// The call's other messages return after the same delay. A split counts no attempt, but unlike a release it keeps
		// the token of a message whose handler has run.
		for i++; i < end; i++ {
			ack := l.newAck(i, "retry")
			ack.Split, ack.RetryAfterMs, ack.RetryAfterSeconds = new(true), first.RetryAfterMs, first.RetryAfterSeconds
			acks = append(acks, *ack)
		}
	} else if i < l.ownAcks && l.ownAcks < end {
		// If the handler has committed its own ack, the server rejects the first, and this one releases the rest.
		// Otherwise the first decides, because it is for an earlier message.
		acks = append(acks, *l.newAck(l.ownAcks, "retry"))
	}
	return append(acks, l.release(max(end, l.ownAcks))...)
}
