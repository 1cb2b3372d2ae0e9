package regent

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"iter"
	"math"
	"net/http"
	"slices"
	"time"

	"regent.local/regent/api/sdk/go/rest"
)

// StreamOptions configures a Stream. The zero value is valid.
type StreamOptions struct {
	// Version must change when the format of the state does. The default is "1".
	Version string
	// Reset deletes the state of another version instead of failing.
	Reset bool
	// StateTTL deletes keys that are not written for this long. Zero leaves the setting unchanged, and a negative
	// value turns expiry off.
	StateTTL time.Duration
	// Batch, Wait and Lease are as in Consumer, but the lease is not renewed.
	Batch       int
	Wait, Lease time.Duration
}

// Stream is a stream query with messages of type T and state values of type S. It is safe for concurrent use.
type Stream[T, S any] struct {
	client           *Client
	id, name, source string
	consumer         Consumer
}

// NewStream registers a stream query that consumes the queue source from its start, as group "streams.<name>".
func NewStream[T, S any](ctx context.Context, c *Client, name, source string, o StreamOptions) (*Stream[T, S], error) {
	body := rest.StreamQueryRequest{Name: name, SourceQueue: source, ConfigHash: cmp.Or(o.Version, "1"), Reset: &o.Reset}
	if o.StateTTL != 0 {
		body.StateIdleSeconds = new(int32(min(max(wholeSeconds(o.StateTTL), 0), math.MaxInt32)))
	}
	r, err := call[rest.StreamRegistration](ctx, c, transient, func() (*http.Response, error) { return c.RegisterStreamQuery(ctx, body) })
	if err != nil {
		return nil, err
	}
	consumer := Consumer{Group: "streams." + name, Batch: o.Batch, Wait: o.Wait, Lease: o.Lease}.withDefaults()
	return &Stream[T, S]{client: c, id: r.QueryID, name: name, source: source, consumer: consumer}, nil
}

// Next leases a batch of one partition and reads its state. It returns nil if no message arrives in time, and an
// error if a payload does not match T.
func (s *Stream[T, S]) Next(ctx context.Context) (*Cycle[T, S], error) {
	popped, err := call[struct{ Messages []rest.PoppedMessage }](ctx, s.client, transient, func() (*http.Response, error) {
		return s.client.PopQueue(ctx, s.source, s.consumer.popParams())
	})
	if err != nil || len(popped.Messages) == 0 {
		return nil, err
	}
	cycle, err := s.Open(ctx, popped.Messages[0].PartitionID.String())
	if err != nil {
		return nil, err
	}
	cycle.ack = &rest.StreamAck{LeaseID: popped.Messages[0].LeaseID}
	for _, m := range popped.Messages {
		message := newMessage[T](&m, int(m.DeliveryAttempt)) // a cycle fails as a whole
		if err := json.Unmarshal(m.Data, &message.Value); err != nil {
			return nil, fmt.Errorf("decode message %q: %w", m.TransactionID, err)
		}
		cycle.Messages = append(cycle.Messages, message)
	}
	return cycle, nil
}

// Open reads a partition's state into a cycle without messages or a lease.
func (s *Stream[T, S]) Open(ctx context.Context, partitionID string) (*Cycle[T, S], error) {
	type row struct {
		Key       string
		Value     S
		UpdatedAt string `json:"updated_at"`
	}
	state, err := call[struct{ Rows []row }](ctx, s.client, transient, func() (*http.Response, error) {
		return s.client.GetStreamState(ctx, rest.StreamStateRequest{QueryID: s.id, PartitionID: partitionID})
	})
	if err != nil {
		return nil, err
	}
	cycle := &Cycle[T, S]{PartitionID: partitionID, State: map[string]S{}, changed: map[string]bool{}, updatedAt: map[string]string{}}
	for _, row := range state.Rows {
		cycle.State[row.Key], cycle.updatedAt[row.Key] = row.Value, row.UpdatedAt
	}
	return cycle, nil
}

// Partitions yields the source partitions in which the query has state.
func (s *Stream[T, S]) Partitions(ctx context.Context) iter.Seq2[rest.StreamPartition, error] {
	return s.partitions(ctx, nil)
}

// RipePartitions yields the source partitions with a value whose member windowEnd is a number no greater than end.
func (s *Stream[T, S]) RipePartitions(ctx context.Context, end int64) iter.Seq2[rest.StreamPartition, error] {
	return s.partitions(ctx, &end)
}

func (s *Stream[T, S]) partitions(ctx context.Context, ripe *int64) iter.Seq2[rest.StreamPartition, error] {
	return pages[rest.StreamPartition](ctx, s.client, func(after *string) (*http.Response, error) {
		return s.client.ListStreamPartitions(ctx, s.name, &rest.ListStreamPartitionsParams{RipeAtOrBefore: ripe, After: after})
	})
}

// Commit applies a cycle's state, its output and the ack of its messages, or none and returns a *RollbackError. It
// fails if another cycle has changed a key that this one puts or deletes.
func (s *Stream[T, S]) Commit(ctx context.Context, cycle *Cycle[T, S]) error {
	ops, err := cycle.stateOps()
	if err := cmp.Or(cycle.err, err); err != nil {
		return err
	}
	if slices.ContainsFunc(cycle.pushes, func(m rest.StreamPushItem) bool { return m.Headers != nil }) {
		if err := s.client.requireHeaders(ctx); err != nil {
			return err
		}
	}
	r, err := s.send(ctx, rest.StreamCycleRequest{PartitionID: cycle.PartitionID, StateOps: &ops, PushItems: &cycle.pushes, Ack: cycle.ack})
	if err != nil {
		return err
	}
	if r.Success {
		cycle.committed(orZero(r.StateUpdatedAt))
		return nil
	}
	if orZero(r.StateChanged) && cycle.ack != nil {
		// Releasing the batch lets it be processed again at once. If this fails, its lease expires.
		release := &rest.StreamAck{LeaseID: cycle.ack.LeaseID, Status: new("failed")}
		_, _ = s.send(ctx, rest.StreamCycleRequest{PartitionID: cycle.PartitionID, Ack: release})
	}
	return &RollbackError{Reason: orZero(r.Code), Text: orZero(r.Error)}
}

func (s *Stream[T, S]) send(ctx context.Context, body rest.StreamCycleRequest) (rest.StreamCycleResult, error) {
	body.QueryID, body.ConsumerGroup = s.id, &s.consumer.Group
	return call[rest.StreamCycleResult](ctx, s.client, rateLimited, func() (*http.Response, error) { return s.client.CommitStreamCycle(ctx, body) })
}

// Cycle is one step of a stream query in one partition.
type Cycle[T, S any] struct {
	PartitionID string
	Messages    []Message[T]
	// State is the partition's state. Change it only with Put and Delete.
	State map[string]S

	changed   map[string]bool
	updatedAt map[string]string // of the stored keys, as this cycle last saw them
	pushes    []rest.StreamPushItem
	ack       *rest.StreamAck
	err       error
}

// Put stores a key of the state.
func (c *Cycle[T, S]) Put(key string, value S) { c.State[key], c.changed[key] = value, true }

// Delete deletes a key of the state.
func (c *Cycle[T, S]) Delete(key string) {
	delete(c.State, key)
	c.changed[key] = true
}

// Push adds output messages. Commit reports encoding errors.
func (c *Cycle[T, S]) Push(queue string, items ...Item[any]) {
	encoded, err := encodeItems(queue, items)
	c.err = cmp.Or(c.err, err)
	for _, m := range encoded {
		c.pushes = append(c.pushes, rest.StreamPushItem{
			Queue: queue, Partition: m.Partition, Payload: &m.Payload, TransactionID: m.TransactionID, Key: m.Key, Headers: m.Headers,
		})
	}
}

func (c *Cycle[T, S]) stateOps() (ops []rest.StreamStateOp, err error) {
	for key := range c.changed {
		op := rest.StreamStateOp{Type: "delete", Key: key}
		if at, stored := c.updatedAt[key]; stored {
			op.IfUpdatedAt = &at
		} else {
			op.IfAbsent = new(true)
		}
		if value, exists := c.State[key]; exists {
			op.Type = "upsert"
			if op.Value, err = json.Marshal(value); err != nil {
				return nil, fmt.Errorf("encode state key %q: %w", key, err)
			}
		}
		ops = append(ops, op)
	}
	return ops, nil
}

// committed notes the cycle's own writes, so that it can be changed and committed again.
func (c *Cycle[T, S]) committed(at time.Time) {
	for key := range c.changed {
		if _, exists := c.State[key]; exists {
			c.updatedAt[key] = at.Format(time.RFC3339Nano)
		} else {
			delete(c.updatedAt, key)
		}
	}
}
