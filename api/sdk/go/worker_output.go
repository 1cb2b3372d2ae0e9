package regent

import (
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"slices"

	"regent.local/regent/api/sdk/go/rest"
)

// The result of a task is sent with the ack that completes its job, and both commit together. In two cases it is stored
// by a request of its own:
//
//   - The request for such acks is refused, by a proxy or for its size. The outputs then precede a plain ack.
//   - The handler has acknowledged the job in its own transaction. That ack has reserved the output, which follows it.

// maxOutputBytes is the server's limit.
const maxOutputBytes = 64 << 10

var errOutputTooLate = errors.New("the lease has ended; call SetOutput in the transaction that completes the job, before Ack")

// jobOutput is the result of a task, or the reason why it cannot be stored. The zero value means that there is none.
type jobOutput struct {
	Value  json.RawMessage `json:"output,omitempty"`
	Reason string          `json:"outputError,omitempty"`
}

func (o jobOutput) exists() bool { return o.Value != nil || o.Reason != "" }

// outgoingAck is an item of a request.
type outgoingAck struct {
	rest.AckItem
	jobOutput
}

// deliverOutput leaves the result of a successful call for its ack, or stores it now if the worker's ack cannot.
func (w *worker) deliverOutput(d delivery, output jobOutput, isReserved bool) {
	if isReserved || w.client.isCaptured() && output.exists() {
		ack := outgoingAck{*d.lease.newAck(d.from, "completed"), output}
		err := w.retryAck(func(ctx context.Context) error { return w.storeOutput(ctx, ack) })
		switch {
		case err == nil:
			return
		case !hasStatus(err, http.StatusConflict):
			w.report("output failed", err, nil)
		case output.exists():
			w.lostOutput(*ack.TransactionID, errOutputTooLate)
		}
	}
	if output.exists() {
		w.mu.Lock()
		defer w.mu.Unlock()
		if d.lease.outputs == nil {
			d.lease.outputs = map[int]jobOutput{}
		}
		d.lease.outputs[d.from] = output
	}
}

// postAcks makes one attempt at sending acks and their outputs. With canSplit, the caller handles too large a request.
func (w *worker) postAcks(ctx context.Context, acks []outgoingAck, canSplit bool) ([]ackResult, error) {
	if slices.ContainsFunc(acks, outgoingAck.exists) {
		body := map[string]any{"consumerGroup": optional(w.Group), "acknowledgments": acks}
		results, err := post[[]ackResult](ctx, w.client.once(), transient, w.client.AckWithOutputsWithBody, body)
		if !isRefusal(err) || canSplit && hasStatus(err, http.StatusRequestEntityTooLarge) {
			return results, err
		}
	}
	body := rest.AckBatchRequest{ConsumerGroup: optional(w.Group), Acknowledgments: make([]rest.AckItem, len(acks))}
	for i, ack := range acks {
		body.Acknowledgments[i] = ack.AckItem
		if !ack.exists() {
			continue
		}
		if err := w.storeOutput(ctx, ack); err != nil && !hasStatus(err, http.StatusConflict) { // the ack reports a lost lease
			return nil, err
		}
	}
	ctx, cancel := context.WithTimeout(ctx, responseTimeout)
	defer cancel()
	return receive[[]ackResult](w.client.AckBatch(ctx, body))
}

// storeOutput stores the output of an ack by itself, or why it is refused.
func (w *worker) storeOutput(ctx context.Context, ack outgoingAck) error {
	request := rest.OutputRequest{
		PartitionID: *ack.PartitionID, Offset: orZero(ack.Offset), LeaseID: *ack.LeaseID, ConsumerGroup: optional(w.Group), Output: ack.Value,
	}
	if ack.Value == nil {
		request.Output, request.Error = json.RawMessage("null"), &ack.Reason
	}
	err := w.sendOptional(ctx, func() error {
		_, err := post[any](ctx, w.client.once(), transient, w.client.SetOutputWithBody, request)
		return err
	})
	switch {
	case !isRefusal(err) || hasStatus(err, http.StatusConflict):
		return err
	case ack.Value == nil:
		return nil
	}
	return w.storeOutput(ctx, outgoingAck{ack.AckItem, w.lostOutput(*ack.TransactionID, err)})
}

func isRefusal(err error) bool { return rejected(err) && !hasStatus(err, http.StatusUnauthorized) }

// lostOutput logs why a result cannot be stored. That fails no job, because another attempt would repeat its effects.
func (w *worker) lostOutput(transactionID string, err error) jobOutput {
	w.Logger.Warn("regent: job has completed, but its output cannot be stored", "error", err, "transactionId", transactionID)
	return jobOutput{Reason: errorText(err)}
}
