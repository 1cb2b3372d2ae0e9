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
)

// GroupOnQueue names a consumer group on a queue.
type GroupOnQueue struct{ Group, Queue string }

func (g GroupOnQueue) String() string { return fmt.Sprintf("group %q on queue %q", g.Group, g.Queue) }

// control sends a request whose path has the given names.
func (c *Routes) control(ctx context.Context, policy RetryPolicy, names []string, send send) (json.RawMessage, error) {
	if err := c.CheckPathNames(names...); err != nil {
		return nil, err
	}
	return c.Call(ctx, policy, send)
}

// Controls returns the pause and limits of a group, which need not exist.
func (c *Routes) Controls(ctx context.Context, g GroupOnQueue) (json.RawMessage, error) {
	return c.control(ctx, RetryIdempotent, []string{g.Group, g.Queue}, func(ctx context.Context) (*http.Response, error) {
		return c.GetGroupControls(ctx, c.segment(g.Group), c.segment(g.Queue))
	})
}

// SetControls merges a JSON object into the controls of a group and returns the result.
func (c *Routes) SetControls(ctx context.Context, g GroupOnQueue, change json.RawMessage) (json.RawMessage, error) {
	return c.control(ctx, RetryIdempotent, []string{g.Group, g.Queue}, func(ctx context.Context) (*http.Response, error) {
		return c.SetGroupControlsWithBody(ctx, c.segment(g.Group), c.segment(g.Queue), JSONType, bytes.NewReader(change))
	})
}

// SetQueuePaused pauses or resumes all groups of a queue.
func (c *Routes) SetQueuePaused(ctx context.Context, queue string, paused bool) (json.RawMessage, error) {
	return c.control(ctx, RetryIdempotent, []string{queue}, func(ctx context.Context) (*http.Response, error) {
		if paused {
			return c.PauseQueue(ctx, c.segment(queue))
		}
		return c.ResumeQueue(ctx, c.segment(queue))
	})
}

// Position returns a page that has the state of a group in one partition, or is empty if there is no such partition.
func (c *Routes) Position(ctx context.Context, g GroupOnQueue, partition string) (json.RawMessage, error) {
	return c.control(ctx, RetryIdempotent, []string{g.Queue}, func(ctx context.Context) (*http.Response, error) {
		return c.ListPartitions(ctx, c.segment(g.Queue), &rest.ListPartitionsParams{ConsumerGroup: &g.Group, Partition: &partition})
	})
}

// MessageState returns the message at an offset with its state in every group.
func (c *Routes) MessageState(ctx context.Context, partitionID uuid.UUID, offset int64) (json.RawMessage, error) {
	return c.control(ctx, RetryIdempotent, nil, func(ctx context.Context) (*http.Response, error) {
		return c.GetMessageState(ctx, partitionID.String(), offset)
	})
}

// DeadLetterNext makes the group's next message in a partition, or one that it has open, a dead letter.
func (c *Routes) DeadLetterNext(ctx context.Context, g GroupOnQueue, partition string, r wire.DeadLetterMessageRequest) error {
	_, err := c.control(ctx, RetryUnsent, []string{g.Group, g.Queue, partition}, func(ctx context.Context) (*http.Response, error) {
		return c.DeadLetterMessage(ctx, c.segment(g.Group), c.segment(g.Queue), c.segment(partition), rest.DeadLetterMessageRequest{Offset: r.Offset, Reason: Optional(r.Reason)})
	})
	return err
}
