package client

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"net/http"

	"github.com/google/uuid"

	"regent.local/regent/api/sdk/go/rest"
	"regent.local/regent/api/wire"
	"regent.local/regent/db"
)

// ControlClient is the part of Client that pauses, limits and unblocks consumer groups.
type ControlClient interface {
	// Controls returns the pause and limits of a group, which need not exist.
	Controls(ctx context.Context, g GroupOnQueue) (json.RawMessage, error)
	// SetControls merges a JSON object into the controls of a group and returns the result.
	SetControls(ctx context.Context, g GroupOnQueue, change json.RawMessage) (json.RawMessage, error)
	// SetQueuePaused pauses or resumes all groups of a queue.
	SetQueuePaused(ctx context.Context, queue string, paused bool) (json.RawMessage, error)
	// Position returns a page that has the state of a group in one partition, or is empty if there is no such partition.
	Position(ctx context.Context, g GroupOnQueue, partition string) (json.RawMessage, error)
	// MessageState returns the message at an offset with its state in every group.
	MessageState(ctx context.Context, partitionID uuid.UUID, offset int64) (json.RawMessage, error)
	// DeadLetterNext makes the group's next message in a partition, or one that it has open, a dead letter.
	DeadLetterNext(ctx context.Context, g GroupOnQueue, partition string, r wire.DeadLetterMessageRequest) error
}

// GroupOnQueue names a consumer group on a queue.
type GroupOnQueue struct{ Group, Queue string }

func (g GroupOnQueue) String() string { return fmt.Sprintf("group %q on queue %q", g.Group, g.Queue) }

// control sends a request whose path has the given names.
func (c *HTTP) control(ctx context.Context, policy RetryPolicy, names []string, send send) (json.RawMessage, error) {
	if err := CheckPathNames(names...); err != nil {
		return nil, err
	}
	return c.Call(ctx, policy, send)
}

// Controls implements Client.
func (c *HTTP) Controls(ctx context.Context, g GroupOnQueue) (json.RawMessage, error) {
	return c.control(ctx, RetryIdempotent, []string{g.Group, g.Queue}, func(ctx context.Context) (*http.Response, error) {
		return c.GetGroupControls(ctx, g.Group, g.Queue)
	})
}

// SetControls implements Client.
func (c *HTTP) SetControls(ctx context.Context, g GroupOnQueue, change json.RawMessage) (json.RawMessage, error) {
	return c.control(ctx, RetryIdempotent, []string{g.Group, g.Queue}, func(ctx context.Context) (*http.Response, error) {
		return c.SetGroupControlsWithBody(ctx, g.Group, g.Queue, JSONType, bytes.NewReader(change))
	})
}

// SetQueuePaused implements Client.
func (c *HTTP) SetQueuePaused(ctx context.Context, queue string, paused bool) (json.RawMessage, error) {
	return c.control(ctx, RetryIdempotent, []string{queue}, func(ctx context.Context) (*http.Response, error) {
		if paused {
			return c.PauseQueue(ctx, queue)
		}
		return c.ResumeQueue(ctx, queue)
	})
}

// Position implements Client.
func (c *HTTP) Position(ctx context.Context, g GroupOnQueue, partition string) (json.RawMessage, error) {
	return c.control(ctx, RetryIdempotent, []string{g.Queue}, func(ctx context.Context) (*http.Response, error) {
		return c.ListPartitions(ctx, g.Queue, &rest.ListPartitionsParams{ConsumerGroup: &g.Group, Partition: &partition})
	})
}

// MessageState implements Client.
func (c *HTTP) MessageState(ctx context.Context, partitionID uuid.UUID, offset int64) (json.RawMessage, error) {
	return c.control(ctx, RetryIdempotent, nil, func(ctx context.Context) (*http.Response, error) {
		return c.GetMessageState(ctx, partitionID.String(), offset)
	})
}

// DeadLetterNext implements Client.
func (c *HTTP) DeadLetterNext(ctx context.Context, g GroupOnQueue, partition string, r wire.DeadLetterMessageRequest) error {
	_, err := c.control(ctx, RetryUnsent, []string{g.Group, g.Queue, partition}, func(ctx context.Context) (*http.Response, error) {
		return c.DeadLetterMessage(ctx, g.Group, g.Queue, partition, rest.DeadLetterMessageRequest{Offset: r.Offset, Reason: Optional(r.Reason)})
	})
	return err
}

// Controls implements Client.
func (c *SQL) Controls(ctx context.Context, g GroupOnQueue) (json.RawMessage, error) {
	return document(ctx, c.Run, RetryIdempotent, func() (json.RawMessage, error) {
		return c.Queries.GetGroupControls(ctx, db.GetGroupControlsParams{Queue: g.Queue, ConsumerGroup: g.Group})
	})
}

// SetControls implements Client.
func (c *SQL) SetControls(ctx context.Context, g GroupOnQueue, change json.RawMessage) (json.RawMessage, error) {
	return document(ctx, c.write, RetryIdempotent, func() (json.RawMessage, error) {
		return c.Queries.SetGroupControls(ctx, db.SetGroupControlsParams{Queue: g.Queue, ConsumerGroup: g.Group, Controls: change})
	})
}

// SetQueuePaused implements Client.
func (c *SQL) SetQueuePaused(ctx context.Context, queue string, paused bool) (json.RawMessage, error) {
	return document(ctx, c.write, RetryIdempotent, func() (json.RawMessage, error) {
		if paused {
			return c.Queries.PauseQueue(ctx, queue, nil)
		}
		return c.Queries.ResumeQueue(ctx, queue, nil)
	})
}

// Position implements Client.
func (c *SQL) Position(ctx context.Context, g GroupOnQueue, partition string) (json.RawMessage, error) {
	return document(ctx, c.Run, RetryIdempotent, func() (json.RawMessage, error) {
		return c.Queries.ListPartitions(ctx, db.ListPartitionsParams{
			Queue: g.Queue, ConsumerGroup: &g.Group, Partition: &partition, Sort: "name", MaxRows: 1, TenantID: OwnTenant()})
	})
}

// MessageState implements Client.
func (c *SQL) MessageState(ctx context.Context, partitionID uuid.UUID, offset int64) (json.RawMessage, error) {
	return document(ctx, c.Run, RetryIdempotent, func() (json.RawMessage, error) {
		return c.Queries.GetMessageState(ctx, db.GetMessageStateParams{PartitionID: partitionID, AtOffset: offset, TenantID: OwnTenant()})
	})
}

// DeadLetterNext implements Client.
func (c *SQL) DeadLetterNext(ctx context.Context, g GroupOnQueue, partition string, r wire.DeadLetterMessageRequest) error {
	return c.write(ctx, RetryUnsent, func() error {
		return c.Queries.DeadLetterMessage(ctx, db.DeadLetterMessageParams{
			Queue: g.Queue, ConsumerGroup: g.Group, Partition: partition, AtOffset: r.Offset, Reason: r.Reason})
	})
}
