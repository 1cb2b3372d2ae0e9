package regent

import (
	"context"
	"encoding/json"
	"errors"
	"sync"
	"sync/atomic"

	"github.com/google/uuid"

	"regent.local/regent/api/sdk/go/rest"
)

// ownOutput records what a running task has done about its output itself.
type ownOutput struct {
	stored   atomic.Pointer[json.RawMessage] // by SetOutput
	reserved atomic.Bool                     // by its own ack
}

// ownOutputs has an *ownOutput for each leasedJob whose task is running and has a result. It does not depend on the
// context that the handler passes on.
var ownOutputs sync.Map

type leasedJob struct {
	lease string
	id    uuid.UUID
}

func leasedJobOf(m *rest.PoppedMessage) leasedJob { return leasedJob{m.LeaseID, m.ID} }

// newHandler returns the task's handler. Its result is encoded and sent outside the timeout and the middleware, and only
// if the attempt has succeeded.
func (t *Task[P, R]) newHandler(w *worker) handler {
	sender := newEmitSender(w)
	keeping := func(keep func(R)) handler {
		handle := func(ctx context.Context, m Message[P]) error {
			result, err := t.handle(ctx, m)
			if err == nil {
				keep(result)
			}
			return err
		}
		if t.options.Steps {
			return handlerWithSteps(w, sender, t.options.Mailbox, handle)
		}
		return handlerWithoutSteps(w, sender, handle)
	}
	if _, none := any(new(R)).(*NoOutput); none {
		return keeping(func(R) {})
	}
	return recovering(func(ctx context.Context, d delivery) error { // a MarshalJSON can panic
		m, own := &d.messages()[0], new(ownOutput)
		ownOutputs.Store(leasedJobOf(m), own)
		defer ownOutputs.CompareAndDelete(leasedJobOf(m), own)
		var result atomic.Pointer[R] // middleware may return before the handler does
		if err := keeping(func(r R) { result.Store(&r) })(ctx, d); err != nil {
			return err
		}
		value, err := encodeResult(result.Load(), own.stored.Load())
		output := jobOutput{Value: value}
		if err != nil {
			output = w.lostOutput(m.TransactionID, err)
		}
		w.deliverOutput(d, output, own.reserved.Load())
		return nil
	})
}

// encodeResult returns nil if there is nothing to store. It returns null only to replace a stored output that is no R,
// with which the handler may have shown its progress.
func encodeResult[R any](result *R, stored *json.RawMessage) (json.RawMessage, error) {
	if result == nil {
		return nil, nil
	}
	encoded, err := encodeValue(*result)
	switch {
	case err != nil:
		return nil, err
	case len(encoded) > maxOutputBytes:
		return nil, errors.New("the output is larger than 64 KiB")
	case string(encoded) == "null" && (stored == nil || json.Unmarshal(*stored, new(R)) == nil):
		return nil, nil
	}
	return encoded, nil
}

// noteOutput records an output that a handler stores for its own job.
func noteOutput(m *rest.PoppedMessage, output json.RawMessage) {
	if own, ok := ownOutputs.Load(leasedJobOf(m)); ok {
		own.(*ownOutput).stored.Store(&output)
	}
}

// reserveOutput reports whether a handler's own ack must reserve the output, and tells its worker.
func reserveOutput(m *rest.PoppedMessage) bool {
	found, ok := ownOutputs.Load(leasedJobOf(m))
	if !ok {
		return false
	}
	own := found.(*ownOutput)
	own.reserved.Store(own.stored.Load() == nil)
	return own.reserved.Load()
}

// requestReservation precedes a handler's own ack in a transaction of the server.
func (c *Client) requestReservation(ctx context.Context, m *rest.PoppedMessage) error {
	if c.isCaptured() || !reserveOutput(m) {
		return nil
	}
	_, err := post[any](ctx, c, transient, c.ReserveOutputWithBody, rest.ReservationRequest{
		PartitionID: m.PartitionID.String(), Offset: orZero(m.Offset), LeaseID: m.LeaseID, ConsumerGroup: optional(m.ConsumerGroup),
	})
	if rejected(err) { // without a reservation, the worker warns of the lost output
		return nil
	}
	return err
}
