package regent

import "context"

// loanKey is the key under which a handler's context holds its loan, if its Worker has MaxRunning.
type loanKey struct{}

// loan lets other jobs use the slot of a call while it waits for a job. It may wait for several at once.
type loan struct {
	share    *share
	canceled <-chan struct{} // that of the call's context
	repaid   chan struct{}   // nil unless the slot is lent
	waits    int
	closed   bool // the call has ended, but a goroutine that it has started may still wait
}

// lending returns a handler that gives each call of next a loan.
func (h *share) lending(next handler) handler {
	return func(ctx context.Context, d delivery) error {
		l := &loan{share: h, canceled: ctx.Done()}
		defer l.close()
		return next(context.WithValue(ctx, loanKey{}, l), d)
	}
}

func (l *loan) beginWait() {
	h := l.share
	h.mu.Lock()
	defer h.mu.Unlock()
	l.waits++
	h.returning = without(h.returning, l)
	if l.repaid == nil && !l.closed {
		l.repaid = make(chan struct{})
		h.lent++
		h.takeBack(1)
		h.handOut(nil)
	}
}

// endWait waits for a slot, before all jobs that have not started. A call that is canceled goes on without one.
func (l *loan) endWait() {
	repaid := l.ask()
	if repaid == nil {
		return
	}
	select {
	case <-repaid:
	case <-l.canceled:
		l.share.mu.Lock()
		defer l.share.mu.Unlock()
		if l.repaid != nil && l.waits == 0 {
			l.share.repay(l)
		}
	}
}

// ask returns what endWait must wait for, if anything.
func (l *loan) ask() <-chan struct{} {
	h := l.share
	h.mu.Lock()
	defer h.mu.Unlock()
	l.waits--
	repaid := l.repaid
	if repaid == nil || l.waits > 0 {
		return nil
	}
	h.returning = append(h.returning, l)
	h.handOut(nil)
	return repaid
}

// close records that the call has ended. Its lease then gives back the slot.
func (l *loan) close() {
	l.share.mu.Lock()
	defer l.share.mu.Unlock()
	l.closed = true
	if l.repaid != nil {
		l.share.repay(l)
	}
}
