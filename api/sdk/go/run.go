package regent

import (
	"errors"
	"math/rand/v2"
	"time"

	"regent.local/regent/api/sdk/go/rest"
)

// maxBackoff limits the delay, which the server takes as 32 bits of milliseconds.
const maxBackoff = 24 * time.Hour

// runLeases is a runner: it runs one lease after another until the scheduler is closed.
func (w *worker) runLeases() {
	for l := range w.scheduler.starts {
		w.runLease(l)
	}
}

func (w *worker) runLease(l *lease) {
	started, returned := time.Now(), false
	var ending *rest.AckItem
	defer func() {
		if !returned { // a handler called runtime.Goexit, as testing.T.FailNow does
			w.stop()
			ending = l.newAck(l.completed, "retry")
		}
		w.mu.Lock()
		defer w.mu.Unlock()
		if l.ending = ending; ending == nil {
			l.completed = len(l.messages)
		}
		w.scheduler.pace.observe(time.Since(started))
		w.scheduler.finish(l)
	}()
	ending, returned = w.handleAll(l), true
}

// handleAll calls the handler for each message until one fails or the worker stops. It returns the
// ack for that message, upon which the server releases the rest, or nil if all were completed.
func (w *worker) handleAll(l *lease) *rest.AckItem {
	if l.ahead && l.redelivered() && !w.renewer.confirm(l) || w.stopping.Err() != nil {
		return unstartedAck(l)
	}
	if w.batches && len(l.messages) > 1 && !l.redelivered() {
		if ending, decided := w.handleBatch(l); decided {
			return ending
		}
	}
	for i := 0; ; i++ {
		if ending := w.handleOne(l, i); ending != nil || i == len(l.messages)-1 {
			return ending
		}
		if !w.acker.progress(l) || w.stopping.Err() != nil {
			return l.newAck(i+1, "retry")
		}
	}
}

// handleBatch calls the handler for a whole lease. Unless that has decided the result, the messages must be handled
// one at a time, because the error does not tell which of them is responsible.
func (w *worker) handleBatch(l *lease) (ending *rest.AckItem, decided bool) {
	err := w.handle(w.canceled, delivery{l, 0, len(l.messages), 1})
	if err == nil {
		return nil, true
	}
	if _, delayed := errors.AsType[*delayError](err); delayed || w.canceled.Err() != nil {
		return w.failureAck(err, l, 0, 1), true
	}
	w.report("batch failed, handling its messages one at a time", err, &l.messages[0])
	w.mu.Lock()
	defer w.mu.Unlock()
	return l.newAck(0, "retry"), l.abandoned || w.stopping.Err() != nil
}

// handleOne returns nil if the handler succeeds, and otherwise the message's ack.
func (w *worker) handleOne(l *lease, i int) *rest.AckItem {
	m, attempt := &l.messages[i], 1
	if i == 0 { // a failure ends its batch, so only the first message can have failed before
		attempt = int(m.DeliveryAttempt)
	}
	if err := w.handle(w.canceled, delivery{l, i, i + 1, attempt}); err != nil {
		return w.failureAck(err, l, i, attempt)
	}
	return nil
}

func (w *worker) failureAck(err error, l *lease, i, attempt int) *rest.AckItem {
	m := &l.messages[i]
	request, delayed := errors.AsType[*delayError](err)
	if IsPostponed(err) {
		ack := l.newAck(i, "retry")
		ack.Unstarted, ack.RetryAfterMs = new(true), request.ms()
		return ack
	}
	if w.canceled.Err() != nil {
		w.report("handler canceled", err, m, "attempt", attempt)
		return l.newAck(i, "retry")
	}
	w.report("handler failed", err, m, "attempt", attempt)
	ack := l.newAck(i, "failed")
	ack.Error = new(errorText(err))
	switch {
	case errors.Is(err, ErrDead):
		ack.Status = new("dlq")
	case delayed:
		ack.RetryAfterMs = request.ms()
	default:
		ack.DefaultRetryAfterMs = new(backoffMs(w.Backoff, attempt))
	}
	return ack
}

// backoffMs returns 1, 4, 16 or 64 times first, plus up to 25% of jitter.
func backoffMs(first time.Duration, attempt int) int32 {
	delay := min(first, maxBackoff) << (2 * min(max(attempt-1, 0), 3))
	return int32(min(delay+rand.N(delay/4+1), maxBackoff).Milliseconds())
}
