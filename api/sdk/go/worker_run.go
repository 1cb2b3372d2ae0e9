package regent

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"math"
	"math/rand/v2"
	"time"

	"regent.local/regent/api/sdk/go/rest"
)

const (
	// maxBackoff limits the delay, which the server takes as 32 bits of milliseconds.
	maxBackoff = 24 * time.Hour
	// aloneRetryMs is the delay of a suspect that cannot start, because another one is running.
	aloneRetryMs = 5000
)

// These results of a call make its messages be delivered again without counting a failure.
var (
	errRepeat    = errors.New("the cycle may not have committed")
	errUnstarted = errors.New("the handler was not called")
)

// runLeases is a runner: it runs one lease after another until the dispatcher or until is closed.
func (w *worker) runLeases(until <-chan struct{}) {
	calls := new(callContext)
	for {
		select {
		case l, open := <-w.dispatcher.starts:
			if !open {
				return
			}
			w.runLease(l, calls)
		case <-until:
			return
		}
	}
}

func (w *worker) runLease(l *lease, calls *callContext) {
	started := time.Now()
	var ending []rest.AckItem
	defer func() {
		if l.pass.inside { // the handler has called runtime.Goexit
			process.leave(&l.pass)
			w.stop()
			ending = w.failureAcks(errGoexit, l.latest)
		}
		w.mu.Lock()
		defer w.mu.Unlock()
		if l.ending = ending; ending == nil {
			l.completed = len(l.messages)
		}
		elapsed := time.Since(started)
		w.dispatcher.pace.observe(elapsed)
		w.fetcher.fitBatch(l)
		if w.rotates && elapsed > 2*rotationTime && !l.unordered && w.dispatcher.free() == 0 {
			// A second turn of this length would be too long. The next pop cannot get the partition while it is leased.
			w.acker.deferred.Store(true)
		}
		w.dispatcher.finish(l)
	}()
	if ending = w.prepare(l); ending == nil {
		ending = w.handleAll(l, calls)
	}
}

// prepare does what must precede the first call of a lease that may have crashed a consumer. It returns the acks that
// release the lease if it cannot start.
func (w *worker) prepare(l *lease) []rest.AckItem {
	if !l.has("alone") {
		return nil
	}
	m := &l.messages[0]
	if !process.takeTurn(w.stopping, &l.pass, w.Lease) {
		acks := l.release(0)
		if w.stopping.Err() == nil {
			w.Logger.Warn("regent: message may have crashed a consumer, and waits for another such message", "partition", m.Partition, "transactionId", m.TransactionID)
			acks[0].DefaultRetryAfterMs = new(int32(aloneRetryMs))
		}
		return acks
	}
	w.mu.Lock()
	l.hasTurn = true
	w.mu.Unlock()
	w.acker.wake.send() // a crash would lose the lingering acks
	w.Logger.Warn("regent: message may have crashed a consumer, and runs alone", "partition", m.Partition, "transactionId", m.TransactionID)
	// The first confirmation tells whether the run is exclusive.
	isAlone, ok := w.confirmTurn(l, false)
	if ok && !isAlone && l.exclusive {
		isAlone, ok = w.confirmTurn(l, true)
	}
	if !ok || l.exclusive && !isAlone {
		return l.release(0)
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	l.mayShare = isAlone && !l.exclusive
	return nil
}

// confirmTurn tries to hold the gate, tells the server whether the lease is alone, and reports whether it still has the lease.
func (w *worker) confirmTurn(l *lease, exclusive bool) (isAlone, ok bool) {
	isAlone = process.hold(w.stopping, &l.pass, exclusive)
	return isAlone, w.renewer.confirmAs(w.stopping, l, isAlone)
}

// handleAll calls the handler until it fails or may not start again. It returns the acks that end the lease then, or nil
// if all messages were completed.
func (w *worker) handleAll(l *lease, calls *callContext) []rest.AckItem {
	size, attempt := w.callSize(l), int(l.messages[0].DeliveryAttempt)
	for i := 0; i < len(l.messages); i += size {
		if i > 0 && (!w.acker.progress(l) || w.mustGiveWay(l)) {
			return l.release(i)
		}
		if !w.mayStart(l, i) || w.stopping.Err() != nil || l.hasExpiredJob(i, i+size) || !w.enter(l, i, i+size, calls) {
			return l.release(i)
		}
		if i == 0 {
			l.firstCall = time.Now()
		}
		l.latest = delivery{l, i, i + size, attempt}
		err := w.handle(calls.Context, l.latest)
		process.leave(&l.pass)
		if err == errUnstarted {
			return l.release(i)
		} else if err != nil {
			return w.failureAcks(err, l.latest)
		}
		attempt = 1 // a failure ends its lease, so only the first message can have failed before
	}
	return nil
}

// mustGiveWay reports whether a lease has had its slot for so long that other partitions come before its next call. The
// batch size cannot prevent that for the first lease, or if the handler has become slower.
func (w *worker) mustGiveWay(l *lease) bool {
	return w.rotates && time.Since(l.firstCall) >= rotationTime
}

// enter reports whether the gate and the cancellations let the call from message i to before end start.
func (w *worker) enter(l *lease, i, end int, calls *callContext) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	if l.hasCanceled(i, end) || l.has("alone") && !l.hasTurn || !process.enter(&l.pass, l.hasTurn) {
		return false
	}
	if calls.Context == nil || calls.Err() != nil {
		calls.Context, calls.cancel = context.WithCancelCause(w.canceled)
	}
	l.call, l.context = callStarted, calls
	return true
}

func (w *worker) setCall(l *lease, to callState) {
	w.mu.Lock()
	defer w.mu.Unlock()
	l.call = to
}

// failureAcks returns the acks that end a lease after a call has failed.
func (w *worker) failureAcks(err error, d delivery) []rest.AckItem {
	l := d.lease
	w.setHold(err, d)
	w.mu.Lock()
	ack := l.canceledAck(d.from, d.to)
	w.mu.Unlock()
	if ack == nil {
		ack = w.failureAck(err, d)
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	if l.call == callOutlived {
		ack.RetryAfterMs = new(int32(min(w.Lease.Milliseconds(), math.MaxInt32))) // the time to end the process
	}
	return l.endAt(ack, d.from, d.to)
}

// failureAck reports the error of a call, and returns the ack for its first message.
func (w *worker) failureAck(err error, d delivery) *rest.AckItem {
	m, ack := &d.lease.messages[d.from], d.lease.newAck(d.from, "retry")
	request, delayed := errors.AsType[*delayError](err)
	_, abandoned := errors.AsType[*hangError](err)
	switch {
	case err == errRepeat:
		return ack
	case IsPostponed(err):
		ack.Unstarted = new(true)
		request.apply(ack)
		return ack
	case w.canceled.Err() != nil && !abandoned:
		w.report("handler canceled", err, m, "attempt", d.attempt)
		return ack
	case d.to-d.from > 1 && !delayed:
		// The error does not tell which message is responsible. The further calls need a new delivery, so that they count
		// against a rate limit.
		w.report("batch failed, handling its messages one at a time", err, m)
		ack.Split = new(true)
		return ack
	}
	if delay := w.refusalDelay(m, err); delay > 0 {
		w.Logger.Info("regent: job waits for a worker that understands it", "error", err, "partition", m.Partition, "transactionId", m.TransactionID)
		ack.Unstarted, ack.DefaultRetryAfterMs = new(true), &delay // unlike RetryAfterMs, this returns its token
		return ack
	}
	current := w.attemptOf(d)
	d.attempt = current.number
	step, isOfStep := errors.AsType[*stepError](err) // the server has decided that it is retried
	dead := errors.Is(err, ErrDead) || !delayed && !isOfStep && !w.mayRetry(err)
	if w.isTask && (current.isLast && !isOfStep || dead) {
		if !abandoned && w.stopExcuses(err, d) {
			w.report("job has failed during a stop, and will run again", err, m, "attempt", d.attempt)
			ack.Error = new(errorText(err))
			return ack
		}
		w.reportAt(slog.LevelError, "job has failed for good", err, m, "attempt", d.attempt)
	} else {
		w.report("handler failed", err, m, w.retryAttrs(d.attempt, request)...)
	}
	ack.Status, ack.Error, ack.Stack = new("failed"), new(errorText(err)), optional(stackText(err))
	if isOfStep {
		step.apply(ack)
	}
	switch {
	case dead:
		ack.Status = new("dlq")
	case delayed:
		request.apply(ack)
	case ack.RetryAfterMs == nil && (w.Backoff != 0 || w.definition != nil): // otherwise the group's default applies
		ack.DefaultRetryAfterMs = new(backoffMs(max(cmp.Or(w.Backoff, time.Second), 0), d.attempt))
	}
	return ack
}

// backoffMs returns 1, 4, 16 or 64 times first, plus up to 25% of jitter.
func backoffMs(first time.Duration, attempt int) int32 {
	delay := min(first, maxBackoff) << (2 * min(max(attempt-1, 0), 3))
	return int32(min(delay+rand.N(delay/4+1), maxBackoff).Milliseconds())
}
