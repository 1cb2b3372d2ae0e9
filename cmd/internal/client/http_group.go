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

// Groups implements Client.
func (c *HTTP) Groups(ctx context.Context) (json.RawMessage, error) {
	body, err := c.Call(ctx, RetryIdempotent, func(ctx context.Context) (*http.Response, error) { return c.ListConsumerGroups(ctx) })
	if err != nil {
		return nil, fmt.Errorf("list groups: %w", err)
	}
	return body, nil
}

// Group implements Client.
func (c *HTTP) Group(ctx context.Context, name string) (json.RawMessage, error) {
	if err := CheckPathNames(name); err != nil {
		return nil, err
	}
	body, err := c.Call(ctx, RetryIdempotent, func(ctx context.Context) (*http.Response, error) {
		return c.GetConsumerGroup(ctx, name, upTo(ManyPartitions))
	})
	if err != nil {
		return nil, fmt.Errorf("show group %q: %w", name, err)
	}
	return body, nil
}

// Lagging implements Client.
func (c *HTTP) Lagging(ctx context.Context, group string) (json.RawMessage, error) {
	all := "0"
	body, err := c.Call(ctx, RetryIdempotent, func(ctx context.Context) (*http.Response, error) {
		return c.ListLaggingPartitions(ctx, &rest.ListLaggingPartitionsParams{MinLagSeconds: &all, ConsumerGroup: &group, MaxPartitions: new(int32(ManyPartitions))})
	})
	if err != nil {
		return nil, fmt.Errorf("list lagging partitions: %w", err)
	}
	return body, nil
}

// Seek implements Client.
func (c *HTTP) Seek(ctx context.Context, s SeekTarget) (json.RawMessage, error) {
	if err := CheckPathNames(append(NonEmpty(s.Partition), s.Group, s.Queue)...); err != nil {
		return nil, err
	}
	request := rest.SeekRequest{ToEnd: new(s.toEnd()), Timestamp: formatTime(s.To), Offset: s.Offset, DryRun: &s.DryRun}
	body, err := c.callFor(ctx, groupChangeTimeout, RetryUnsent, func(ctx context.Context) (*http.Response, error) {
		if s.Partition == "" {
			return c.SeekQueue(ctx, s.Group, s.Queue, request)
		}
		return c.SeekPartition(ctx, s.Group, s.Queue, s.Partition, request)
	})
	if err != nil {
		return nil, fmt.Errorf("seek %q: %w", s.Group, err)
	}
	return body, nil
}

// DeleteGroup implements Client.
func (c *HTTP) DeleteGroup(ctx context.Context, name, queue string, keep bool) (json.RawMessage, error) {
	if err := CheckPathNames(append(NonEmpty(queue), name)...); err != nil {
		return nil, err
	}
	metadata := strconv.FormatBool(!keep)
	body, err := c.callFor(ctx, groupChangeTimeout, RetryUnsent, func(ctx context.Context) (*http.Response, error) {
		if queue == "" {
			return c.DeleteConsumerGroup(ctx, name, &rest.DeleteConsumerGroupParams{DeleteMetadata: &metadata})
		}
		return c.DeleteConsumerGroupOnQueue(ctx, name, queue, &rest.DeleteConsumerGroupOnQueueParams{DeleteMetadata: &metadata})
	})
	if err != nil {
		return nil, fmt.Errorf("delete group %q: %w", name, err)
	}
	return body, nil
}
