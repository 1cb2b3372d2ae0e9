package client

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"strconv"
	"time"

	"regent.local/regent/api/sdk/go/rest"
)

// groupChangeTimeout limits a seek or deletion, which can change millions of cursors. By default, a server allows it
// half an hour.
const groupChangeTimeout = 30*time.Minute + CallTimeout

// Groups lists consumer groups, with one entry per queue.
func (c *Routes) Groups(ctx context.Context) (json.RawMessage, error) {
	return c.request(ctx, "list groups", RetryIdempotent, func(ctx context.Context) (*http.Response, error) {
		return c.ListConsumerGroups(ctx)
	})
}

// Group returns a group's cursors by queue; beyond ManyPartitions, at most that many with pending messages.
func (c *Routes) Group(ctx context.Context, name string) (json.RawMessage, error) {
	return c.request(ctx, fmt.Sprintf("show group %q", name), RetryIdempotent, func(ctx context.Context) (*http.Response, error) {
		return c.GetConsumerGroup(ctx, c.segment(name), upTo(ManyPartitions))
	}, name)
}

// Lagging lists a group's partitions with pending messages, up to ManyPartitions of each queue.
func (c *Routes) Lagging(ctx context.Context, group string) (json.RawMessage, error) {
	all := "0"
	return c.request(ctx, "list lagging partitions", RetryIdempotent, func(ctx context.Context) (*http.Response, error) {
		return c.ListLaggingPartitions(ctx, &rest.ListLaggingPartitionsParams{MinLagSeconds: &all, ConsumerGroup: &group, MaxPartitions: new(int32(ManyPartitions))})
	})
}

// Seek moves the cursors of a group.
func (c *Routes) Seek(ctx context.Context, s SeekTarget) (json.RawMessage, error) {
	if err := c.CheckPathNames(append(NonEmpty(s.Partition), s.Group, s.Queue)...); err != nil {
		return nil, err
	}
	request := rest.SeekRequest{ToEnd: new(s.toEnd()), Timestamp: formatTime(s.To), Offset: s.Offset, DryRun: &s.DryRun}
	body, err := c.callFor(ctx, groupChangeTimeout, RetryUnsent, func(ctx context.Context) (*http.Response, error) {
		if s.Partition == "" {
			return c.SeekQueue(ctx, c.segment(s.Group), c.segment(s.Queue), request)
		}
		return c.SeekPartition(ctx, c.segment(s.Group), c.segment(s.Queue), c.segment(s.Partition), request)
	})
	if err != nil {
		return nil, fmt.Errorf("seek %q: %w", s.Group, err)
	}
	return body, nil
}

// DeleteGroup deletes a group from one queue, or from all if queue is empty.
func (c *Routes) DeleteGroup(ctx context.Context, name, queue string, keep bool) (json.RawMessage, error) {
	if err := c.CheckPathNames(append(NonEmpty(queue), name)...); err != nil {
		return nil, err
	}
	metadata := strconv.FormatBool(!keep)
	body, err := c.callFor(ctx, groupChangeTimeout, RetryUnsent, func(ctx context.Context) (*http.Response, error) {
		if queue == "" {
			return c.DeleteConsumerGroup(ctx, c.segment(name), &rest.DeleteConsumerGroupParams{DeleteMetadata: &metadata})
		}
		return c.DeleteConsumerGroupOnQueue(ctx, c.segment(name), c.segment(queue), &rest.DeleteConsumerGroupOnQueueParams{DeleteMetadata: &metadata})
	})
	if err != nil {
		return nil, fmt.Errorf("delete group %q: %w", name, err)
	}
	return body, nil
}
