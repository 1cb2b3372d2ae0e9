package client

import (
	"context"
	"fmt"

	"github.com/google/uuid"

	"regent.local/regent/db"
)

// ackGroup is what goes into one call of ack_v1: the items of one partition
// and lease with one status and reason. at holds their positions.
type ackGroup struct {
	first AckItem
	at    []int
}

// groupAcks groups items in order of first appearance.
func groupAcks(items []AckItem) []*ackGroup {
	type key struct{ partition, lease, status, reason string }
	var all []*ackGroup
	known := map[key]*ackGroup{}
	for i, it := range items {
		k := key{it.PartitionID, it.LeaseID, it.Status, Deref(it.Error)}
		if known[k] == nil {
			known[k] = &ackGroup{first: it}
			all = append(all, known[k])
		}
		known[k].at = append(known[k].at, i)
	}
	return all
}

// Ack returns one result per item. As over HTTP, a rejected partition does not affect the others.
func (c *SQL) Ack(ctx context.Context, group string, items []AckItem) ([]AckResult, error) {
	results := make([]AckResult, len(items))
	for _, acks := range groupAcks(items) {
		if err := c.sendAckGroup(ctx, group, items, acks, results); err != nil {
			return nil, fmt.Errorf("ack: %w", err)
		}
	}
	return results, nil
}

func (c *SQL) sendAckGroup(ctx context.Context, group string, items []AckItem, acks *ackGroup, into []AckResult) error {
	partition, err := uuid.Parse(acks.first.PartitionID)
	if err != nil {
		reason := "partitionId is not a UUID"
		for _, at := range acks.at {
			into[at] = AckResult{TransactionID: items[at].TransactionID, Error: &reason}
		}
		return nil
	}
	arg := db.AckMessagesParams{PartitionID: partition, LeaseID: Optional(acks.first.LeaseID), ConsumerGroup: Optional(group),
		Status: acks.first.Status, Error: acks.first.Error}
	for _, at := range acks.at {
		arg.TransactionIds = append(arg.TransactionIds, items[at].TransactionID)
	}
	var rows []db.AckRow
	err = c.write(ctx, ackRetryPolicy(items), func() (err error) {
		if delay := acks.first.RetryAfterMs; delay != nil {
			rows, err = c.Queries.NackMessages(ctx, db.NackMessagesParams{PartitionID: partition, TransactionIds: arg.TransactionIds,
				LeaseID: arg.LeaseID, ConsumerGroup: arg.ConsumerGroup, Status: arg.Status, Error: arg.Error, RetryAfterMs: *delay})
		} else {
			rows, err = c.Queries.AckMessages(ctx, arg)
		}
		return err
	})
	if err != nil {
		return err
	}
	if err := CheckResultCount(len(acks.at), len(rows)); err != nil {
		return err
	}
	for _, r := range rows {
		at := acks.at[r.Item]
		into[at] = AckResult{TransactionID: items[at].TransactionID, Success: r.Success, Error: r.Error,
			LeaseReleased: r.LeaseReleased, DLQ: r.Dlq, Noop: r.Noop}
	}
	return nil
}
