package regent

import (
	"cmp"
	"context"
	jsonv2 "encoding/json/v2"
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
	// Batch, Wait and Lease are as in Consumer, but only Run renews the lease.
	Batch       int
	Wait, Lease time.Duration
}

// Stream is a stream query with messages of type T and state values of type S. It is safe for concurrent use.
type Stream[T, S any] struct {
	client           *Client
	id, name, source string
	consumer         Consumer
	batch            int // as the application gave it, without the default
}

// NewStream registers a stream query that consumes the queue source from its start, as group "streams.<name>".
func NewStream[T, S any](ctx context.Context, c *Client, name, source string, o StreamOptions) (*Stream[T, S], error) {
	body := rest.StreamQueryRequest{Name: name, SourceQueue: source, ConfigHash: cmp.Or(o.Version, "1"), Reset: &o.Reset}
	if o.StateTTL != 0 {
		body.StateIdleSeconds = new(int32(min(max(wholeSeconds(o.StateTTL), 0), math.MaxInt32)))
	}
	r, err := post[rest.StreamRegistration](ctx, c, transient, c.RegisterStreamQueryWithBody, body)
	if err != nil {
		return nil, err
	}
	consumer := Consumer{Group: "streams." + name, Batch: o.Batch, Wait: o.Wait, Lease: o.Lease}.withDefaults()
	return &Stream[T, S]{client: c, id: r.QueryID, name: name, source: source, consumer: consumer, batch: o.Batch}, nil
}

// Next leases a batch of one partition and reads its state. It returns nil if no message arrives in time.
//
// A payload that does not match T ends the batch before it, and is dead-lettered when it is the first one.
func (s *Stream[T, S]) Next(ctx context.Context) (*Cycle[T, S], error) {
	patient := *s.client
	patient.timeout = cmp.Or(patient.timeout, defaultTimeout) + s.consumer.Wait
	for {
		popped, err := call[streamPop](ctx, &patient, transient, func(ctx context.Context) (*http.Response, error) {
			return s.client.PopQueue(ctx, s.source, s.consumer.popParams())
		})
		if err != nil || len(popped.Messages) == 0 {
			return nil, err
		}
		// A cycle fails as a whole, so all its messages have the same attempt.
		messages, invalid := decodeAll[T](s.source, popped.Messages, int(popped.Messages[0].DeliveryAttempt))
		if len(messages) > 0 {
			return s.openBatch(ctx, messages, popped.Messages[len(messages):])
		}
		ack := newAck(&popped.Messages[0], "dlq")
		ack.Error = new(errorText(invalid))
		if err := s.ack(ctx, ack); err != nil {
			return nil, err
		}
		s.consumer.Logger.Warn("regent: message dead-lettered", "queue", s.source, "group", s.consumer.Group, "transactionId", *ack.TransactionID, "error", invalid)
	}
}

// streamPop is a pop response that call decodes as a consumer would.
type streamPop rest.PopResponse

func (p *streamPop) UnmarshalJSON(body []byte) error {
	if err := jsonv2.Unmarshal(body, (*rest.PopResponse)(p), storedJSON); err != nil {
		return err
	}
	return restoreWhitespace(p.Messages, body)
}

// openBatch returns a cycle for some messages of a lease. remaining has those that follow them.
func (s *Stream[T, S]) openBatch(ctx context.Context, messages []Message[T], remaining []rest.PoppedMessage) (*Cycle[T, S], error) {
	last := &messages[len(messages)-1]
	cycle, err := s.Open(ctx, last.PartitionID.String())
	if err != nil {
		return nil, err
	}
	cycle.Messages, cycle.ack = messages, &rest.StreamAck{LeaseID: last.LeaseID}
	if len(remaining) > 0 {
		cycle.ack.TransactionID, cycle.ack.Count, cycle.following = new(last.TransactionID), new(int32(len(messages))), &remaining[0]
	}
	return cycle, nil
}

func (s *Stream[T, S]) ack(ctx context.Context, ack *rest.AckItem) error {
	body := rest.AckBatchRequest{ConsumerGroup: &s.consumer.Group, Acknowledgments: []rest.AckItem{*ack}}
	_, err := post[any](ctx, s.client, transient, s.client.AckBatchWithBody, body)
	return err
}

// Open reads a partition's state into a cycle without messages or a lease.
func (s *Stream[T, S]) Open(ctx context.Context, partitionID string) (*Cycle[T, S], error) {
	type row struct {
		Key       string
		Value     S
		UpdatedAt string `json:"updated_at"`
	}
	state, err := call[struct{ Rows []row }](ctx, s.client, transient, func(ctx context.Context) (*http.Response, error) {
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
	return pages[rest.StreamPartition](ctx, s.client, func(ctx context.Context, after *string) (*http.Response, error) {
		return s.client.ListStreamPartitions(ctx, s.name, &rest.ListStreamPartitionsParams{RipeAtOrBefore: ripe, After: after})
	})
}

// Commit applies a cycle's state, its output and the ack of its messages, or none and returns a *RollbackError. It
// fails if another cycle has changed a key that this one puts or deletes.
func (s *Stream[T, S]) Commit(ctx context.Context, cycle *Cycle[T, S]) error {
	changed, err := s.commit(ctx, cycle)
	// Releasing what is left of the batch lets it be processed at once. If this fails, its lease expires.
	if changed && cycle.ack != nil {
		_ = s.release(ctx, cycle.PartitionID, cycle.ack.LeaseID)
	} else if err == nil && cycle.following != nil {
		ack := newAck(cycle.following, "retry")
		ack.Unstarted = new(true)
		_ = s.ack(ctx, ack)
	}
	return err
}

// commit sends a cycle. changed reports that it has failed because of another cycle's write.
func (s *Stream[T, S]) commit(ctx context.Context, cycle *Cycle[T, S]) (changed bool, err error) {
	ops, err := cycle.stateOps()
	if err := cmp.Or(cycle.err, err); err != nil {
		return false, err
	}
	pushes := slices.Clone(cycle.pushes)
	messages := make([]outgoing, len(pushes))
	for i := range pushes {
		messages[i] = outgoing{&pushes[i].Queue, pushes[i].Partition, pushes[i].TransactionID, &pushes[i].Headers}
	}
	body := rest.StreamCycleRequest{PartitionID: cycle.PartitionID, StateOps: &ops, PushItems: &pushes, Ack: cycle.ack}
	if cycle.following != nil {
		body.ReleaseLease = new(false)
	}
	err = s.client.sending(ctx, messages, func(ctx context.Context) error {
		r, err := s.send(ctx, body)
		if err != nil {
			return err
		}
		if changed = orZero(r.StateChanged); !r.Success {
			return &RollbackError{Reason: orZero(r.Code), Text: orZero(r.Error)}
		}
		cycle.committed(orZero(r.StateUpdatedAt))
		return nil
	})
	return changed, err
}

// release ends a lease without completing a message or counting a failure.
func (s *Stream[T, S]) release(ctx context.Context, partitionID, leaseID string) error {
	_, err := s.send(ctx, rest.StreamCycleRequest{PartitionID: partitionID, Ack: &rest.StreamAck{LeaseID: leaseID, Status: new("failed")}})
	return err
}

func (s *Stream[T, S]) send(ctx context.Context, body rest.StreamCycleRequest) (rest.StreamCycleResult, error) {
	body.QueryID, body.ConsumerGroup = s.id, &s.consumer.Group
	return post[rest.StreamCycleResult](ctx, s.client, rateLimited, s.client.CommitStreamCycleWithBody, body)
}
