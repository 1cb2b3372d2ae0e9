package client

import (
	"context"
	"encoding/json"
	"fmt"

	"regent.local/regent/db"
)

// Groups implements Client.
func (c *SQL) Groups(ctx context.Context) (json.RawMessage, error) {
	text, err := document(ctx, c.Run, RetryIdempotent, func() (json.RawMessage, error) { return c.Queries.ListConsumerGroups(ctx, OwnTenant()) })
	if err != nil {
		return nil, fmt.Errorf("list groups: %w", err)
	}
	return text, nil
}

// Group implements Client.
func (c *SQL) Group(ctx context.Context, name string) (json.RawMessage, error) {
	text, err := document(ctx, c.Run, RetryIdempotent, func() (json.RawMessage, error) {
		return c.Queries.GetConsumerGroupUpTo(ctx, db.GetConsumerGroupUpToParams{ConsumerGroup: name, TenantID: OwnTenant(), MaxPartitions: ManyPartitions})
	})
	if err != nil {
		return nil, fmt.Errorf("show group %q: %w", name, err)
	}
	return text, nil
}

// Lagging implements Client.
func (c *SQL) Lagging(ctx context.Context, group string) (json.RawMessage, error) {
	text, err := document(ctx, c.Run, RetryIdempotent, func() (json.RawMessage, error) {
		return c.Queries.ListLaggingPartitionsUpTo(ctx, db.ListLaggingPartitionsUpToParams{ConsumerGroup: group, TenantID: OwnTenant(), MaxPartitions: ManyPartitions})
	})
	if err != nil {
		return nil, fmt.Errorf("list lagging partitions: %w", err)
	}
	return text, nil
}

// Seek implements Client.
func (c *SQL) Seek(ctx context.Context, s SeekTarget) (json.RawMessage, error) {
	text, err := document(ctx, c.write, RetryUnsent, func() (json.RawMessage, error) {
		return c.Queries.SeekGroup(ctx, db.SeekGroupParams{Queue: s.Queue, ConsumerGroup: s.Group, ToEnd: s.toEnd(),
			Since: formatTime(s.To), AtOffset: s.Offset, DryRun: s.DryRun, Partition: Optional(s.Partition), TenantID: OwnTenant()})
	})
	if err != nil {
		return nil, fmt.Errorf("seek %q: %w", s.Group, err)
	}
	return text, nil
}

// DeleteGroup implements Client.
func (c *SQL) DeleteGroup(ctx context.Context, name, queue string, keep bool) (json.RawMessage, error) {
	text, err := document(ctx, c.write, RetryUnsent, func() (json.RawMessage, error) {
		return c.Queries.DeleteConsumerGroup(ctx, db.DeleteConsumerGroupParams{ConsumerGroup: name, Queue: Optional(queue), DeleteMetadata: !keep, TenantID: OwnTenant()})
	})
	if err != nil {
		return nil, fmt.Errorf("delete group %q: %w", name, err)
	}
	return text, nil
}
