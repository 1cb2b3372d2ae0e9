package main

import (
	"context"
	"fmt"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"
)

// unorderedCalls makes the calls that a server makes for the workers of an unordered queue, and pushes from SQL.
type unorderedCalls struct {
	*countedCalls
	lookups *pgx.Conn // for the statements that must not be counted
}

// claimedMessages has an element for each message.
type claimedMessages struct {
	partitions []uuid.UUID
	offsets    []int64
}

func (c unorderedCalls) steps() []countedStep {
	return []countedStep{
		{[]string{"log_claim_v1", "log_complete_v1"}, c.claimAndComplete},
		{[]string{"log_push_v1"}, c.pushAsServer},
		{[]string{"push"}, c.push},
	}
}

// push gives the messages neither an id nor a partition, like a client in a transaction.
func (c unorderedCalls) push(ctx context.Context) error {
	if len(c.payloads) == 1 {
		return c.expect(ctx, c.first, `SELECT count(*) FROM queen.push_v1($1, $2) WHERE status = 'queued'`, queue, c.payloads[0])
	}
	return c.expect(ctx, c.first, `SELECT count(*) FROM queen.push_many_v1($1, $2) WHERE status = 'queued'`, queue, c.payloads)
}

// pushAsServer stores concurrent pushes without a partition, which a server combines into one group.
func (c unorderedCalls) pushAsServer(ctx context.Context) error {
	c.turn++
	return c.pushGroups(ctx, []countedPartition{{Name: defaultPartition}}, len(c.payloads))
}

func (c unorderedCalls) claimAndComplete(ctx context.Context) error {
	claimed, err := c.claim(ctx)
	if err != nil {
		return err
	}
	return c.completeClaimed(ctx, claimed)
}

// claim takes a lease for each message. Like a server, it offers the partitions in turn, and no more than leases.
func (c unorderedCalls) claim(ctx context.Context) (claimed claimedMessages, err error) {
	var ids []uuid.UUID
	for range min(len(c.payloads), len(c.partitions)) {
		ids = append(ids, c.partitions[c.turn%len(c.partitions)].ID)
		c.turn++
	}
	rows, _ := c.first.Query(ctx, `SELECT partition_id, first_offset, payloads
		FROM queen.log_claim_v1($1, $2, $3, $4, 100, $5, 'separate', p_tenant_id => $6, p_unordered_batch => 1)`,
		queue, consumerGroup, ids, make([]float64, len(ids)), len(c.payloads), defaultTenant)
	var partition uuid.UUID
	var first int64
	var payloads []string
	_, err = pgx.ForEachRow(rows, []any{&partition, &first, &payloads}, func() error {
		for i := range payloads {
			claimed.partitions, claimed.offsets = append(claimed.partitions, partition), append(claimed.offsets, first+int64(i))
		}
		return nil
	})
	if err == nil && len(claimed.offsets) != len(c.payloads) {
		err = fmt.Errorf("received %d of %d messages", len(claimed.offsets), len(c.payloads))
	}
	return claimed, err
}

// completeClaimed looks up the lease of each message, which a server derives from that of its slice.
func (c unorderedCalls) completeClaimed(ctx context.Context, claimed claimedMessages) error {
	var leases []string
	err := c.lookups.QueryRow(ctx, `SELECT ARRAY(
		SELECT (SELECT lease_id FROM queen.log_open_messages m WHERE (partition_id, consumer_group, "offset") = (u.id, $3, u.at))
		FROM unnest($1::uuid[], $2::bigint[]) u (id, at))`, claimed.partitions, claimed.offsets, consumerGroup).Scan(&leases)
	if err != nil {
		return err
	}
	return c.complete(ctx, claimed.partitions, leases, claimed.offsets)
}
