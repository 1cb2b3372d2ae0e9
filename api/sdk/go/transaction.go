package regent

import (
	"cmp"
	"context"
	"slices"

	"regent.local/regent/api/sdk/go/rest"
)

// RollbackError reports that a transaction or a stream cycle changed nothing.
type RollbackError struct {
	// Reason is duplicate, ack_rejected or kv_precondition for a transaction, and QN404 or QN409 for a cycle.
	Reason string
	Text   string
}

func (e *RollbackError) Error() string { return "rolled back: " + e.Text }

// Transaction collects operations for Client.Commit, which also reports encoding errors. A key-value write whose
// condition does not hold rolls the transaction back. The zero value is empty.
type Transaction struct {
	operations []rest.TransactionOperation
	kv         []any
	timers     []rest.TimerOperation
	acked      []rest.PoppedMessage
	err        error
}

// Push adds messages. An ID that is already stored rolls the transaction back.
func (t *Transaction) Push(queue string, items ...Item[any]) {
	encoded, err := encodeItems(queue, items)
	t.err = cmp.Or(t.err, err)
	for _, m := range encoded {
		t.operations = append(t.operations, rest.TransactionOperation{
			Type: "push", Queue: &queue, Partition: m.Partition, Payload: &m.Payload, TransactionID: m.TransactionID, Key: m.Key, Headers: m.Headers,
		})
	}
}

// Ack completes a delivered message. A lost lease rolls the transaction back.
func (t *Transaction) Ack(m rest.PoppedMessage) {
	t.acked = append(t.acked, m)
	t.operations = append(t.operations, rest.TransactionOperation{
		Type: "ack", TransactionID: &m.TransactionID, PartitionID: new(m.PartitionID.String()), ConsumerGroup: &m.ConsumerGroup, LeaseID: &m.LeaseID,
	})
}

// Put stores a value.
func (t *Transaction) Put(namespace, key string, value any, options ...KVOption) {
	op, err := putOperation(namespace, key, value, options)
	op.Required = new(true)
	t.kv, t.err = append(t.kv, op), cmp.Or(t.err, err)
}

// Delete deletes a key. Without Expect, it need not exist.
func (t *Transaction) Delete(namespace, key string, options ...KVOption) {
	op := deleteOperation(namespace, key, options)
	op.Required = new(op.Expect != nil)
	t.kv = append(t.kv, op)
}

// Increment adds to a number.
func (t *Transaction) Increment(namespace, key string, delta float64, options ...KVOption) {
	op := incrementOperation(namespace, key, delta, options)
	op.Required = new(true)
	t.kv = append(t.kv, op)
}

// IncrementInt is Increment for a whole number, which may exceed 2^53.
func (t *Transaction) IncrementInt(namespace, key string, delta int64, options ...KVOption) {
	op := incrementOperation(namespace, key, 0, options)
	op.Required = new(true)
	t.kv = append(t.kv, intIncrement{op, delta})
}

// Schedule creates or replaces a timer.
func (t *Transaction) Schedule(queue string, timer Timer) {
	op, err := timer.operation(queue)
	t.timers, t.err = append(t.timers, op), cmp.Or(t.err, err)
}

// Cancel deletes a timer, which need not exist.
func (t *Transaction) Cancel(queue, key string) {
	t.timers = append(t.timers, rest.TimerOperation{Op: "cancel", Queue: queue, TimerKey: key})
}

// Commit applies all operations of t, or none and returns a *RollbackError. The results are ordered: pushes and
// acks, then keys, then timers.
func (c *Client) Commit(ctx context.Context, t *Transaction) ([]rest.TransactionResult, error) {
	if t.err != nil {
		return nil, t.err
	}
	operations, timers := slices.Clone(t.operations), slices.Clone(t.timers)
	var messages []outgoing
	for i := range operations {
		if op := &operations[i]; op.Type == "push" {
			messages = append(messages, outgoing{op.Queue, op.Partition, op.TransactionID, &op.Headers})
		}
	}
	for i := range t.acked {
		if err := refuseOwnAck(&t.acked[i]); err != nil {
			return nil, err
		}
		flushProgress(ctx)
		if err := flushEmitted(ctx, &t.acked[i]); err != nil {
			return nil, err
		}
		if err := c.requestReservation(ctx, &t.acked[i]); err != nil {
			return nil, err
		}
		noteOwnAck(ctx, &t.acked[i])
	}
	var r rest.TransactionResponse
	err := c.sending(ctx, append(messages, scheduled(timers)...), func(ctx context.Context) (err error) {
		body := map[string]any{"operations": operations, "kv": t.kv, "timers": timers}
		if r, err = post[rest.TransactionResponse](ctx, c, rateLimited, c.TransactionWithBody, body); err == nil && !r.Success {
			return &RollbackError{Reason: string(orZero(r.Reason)), Text: orZero(r.Error)}
		}
		return err
	})
	if err != nil {
		return nil, err
	}
	return r.Results, nil
}

func orZero[T any](p *T) T { return *cmp.Or(p, new(T)) }
