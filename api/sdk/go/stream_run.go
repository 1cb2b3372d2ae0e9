package regent

import (
	"cmp"
	"context"
	"errors"
	"net/http"
	"time"
)

// cyclePause is how long a batch is held after its state could not be read or committed, before it is released.
const cyclePause = time.Second

// Run calls handle with a cycle for each batch, and commits the cycle when handle returns nil. It stops, renews leases
// and treats errors as ConsumeBatch does, so handle must have no effects outside the cycle. A cycle that cannot be
// committed because of an outage or a conflict is repeated without counting a failure.
//
// The options Group and From are ignored, and Conflation is refused. Batch, Wait and Lease default to those of the stream.
func (s *Stream[T, S]) Run(ctx context.Context, o Consumer, handle func(context.Context, *Cycle[T, S]) error) error {
	if o.Conflation {
		return errors.New("the option Conflation cannot be used with a stream, whose state needs every message")
	}
	o.Group, o.From = s.consumer.Group, ""
	o.Batch, o.Wait, o.Lease = cmp.Or(o.Batch, s.batch), cmp.Or(o.Wait, s.consumer.Wait), cmp.Or(o.Lease, s.consumer.Lease)
	return consume(ctx, s.client, s.source, o, true, func(w *worker) handler {
		return recovering(func(ctx context.Context, d delivery) error { return s.runCycle(ctx, w, d, handle) })
	})
}

func (s *Stream[T, S]) runCycle(ctx context.Context, w *worker, d delivery, handle func(context.Context, *Cycle[T, S]) error) error {
	messages, err := decodeAll[T](s.source, d.messages(), d.attempt)
	if err != nil {
		return err
	}
	cycle, err := s.openBatch(w.canceled, messages, d.lease.messages[d.to:])
	if err == nil {
		if !w.mayStart(d.lease, d.from) || context.Cause(ctx) == ErrJobCanceled {
			return errUnstarted // reading the state can take long
		}
		if err := w.surround(func(ctx context.Context, _ delivery) error { return handle(ctx, cycle) })(ctx, d); err != nil {
			return err
		}
		w.mu.Lock()
		d.lease.ownAcks = d.to
		w.mu.Unlock()
		_, err = s.commit(w.canceled, cycle)
		if _, invalid := errors.AsType[encodingError](err); invalid || hasStatus(err, http.StatusBadRequest) && !isProxyRefusal(err) || hasStatus(err, http.StatusRequestEntityTooLarge) {
			return err // the handler has made a cycle that can never be committed
		}
	}
	if err != nil {
		return w.repeatCycle(err)
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	d.lease.sent, w.cycles = d.to, proxyOutage{}
	if cycle.following == nil {
		d.lease.hold = holdDropped
	}
	return nil
}

// repeatCycle reports a cycle that may or may not have committed, and has what is left of its batch delivered again.
func (w *worker) repeatCycle(err error) error {
	w.report("cycle failed", err, nil)
	rollback, rolledBack := errors.AsType[*RollbackError](err)
	w.mu.Lock()
	isFinal := w.cycles.isFinal(err, 1, true)
	w.mu.Unlock()
	if isFinal || rolledBack && rollback.Reason == "QN404" {
		w.fail(err)
	} else if !rolledBack {
		sleep(w.stopping, cyclePause)
	}
	return errRepeat
}
