package client

import (
	"context"
	"encoding/json"
	"fmt"

	"regent.local/regent/cmd/internal/term"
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
	text, err := c.resetInSteps(ctx, func() (json.RawMessage, error) {
		return c.Queries.SeekGroupInSteps(ctx, db.SeekGroupInStepsParams{Queue: s.Queue, ConsumerGroup: s.Group, ToEnd: s.toEnd(),
			Since: formatTime(s.To), AtOffset: s.Offset, DryRun: s.DryRun, Partition: Optional(s.Partition), TenantID: OwnTenant()})
	})
	if err != nil {
		return nil, fmt.Errorf("seek %q: %w", s.Group, err)
	}
	return text, nil
}

// DeleteGroup implements Client.
func (c *SQL) DeleteGroup(ctx context.Context, name, queue string, keep bool) (json.RawMessage, error) {
	text, err := c.resetInSteps(ctx, func() (json.RawMessage, error) {
		return c.Queries.DeleteGroupInSteps(ctx, db.DeleteGroupInStepsParams{ConsumerGroup: name, Queue: Optional(queue), DeleteMetadata: !keep, TenantID: OwnTenant()})
	})
	if err != nil {
		return nil, fmt.Errorf("delete group %q: %w", name, err)
	}
	return text, nil
}

// resetInSteps begins a seek or deletion, and runs its steps until it is complete.
func (c *SQL) resetInSteps(ctx context.Context, begin func() (json.RawMessage, error)) (json.RawMessage, error) {
	result, err := document(ctx, c.write, RetryUnsent, begin)
	for err == nil {
		var state struct {
			InProgress                           bool
			PartitionsUpdated, DeletedPartitions int64
		}
		if err := json.Unmarshal(result, &state); err != nil || !state.InProgress {
			return result, err
		}
		term.Progress(ctx, "%s done so far", term.Count(state.PartitionsUpdated+state.DeletedPartitions, "partition"))
		previous := result
		result, err = document(ctx, c.write, RetryUnsent, func() (json.RawMessage, error) {
			return c.Queries.ContinueGroupReset(ctx, previous, OwnTenant())
		})
		if err != nil {
			err = fmt.Errorf("%w; the change has begun, and the group is paused until maintenance has completed it", err)
		}
	}
	return nil, err
}
