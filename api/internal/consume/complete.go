package consume

import (
	"context"
	"slices"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"regent.local/regent/api/internal/metrics"
	"regent.local/regent/db"
)

// complete applies groups that complete their lease up to an offset. It sets the rows of each,
// unless its cursor was skipped.
func (c *Consumer) complete(tenant uuid.UUID, groups []*ackGroup, wait bool) error {
	n := len(groups)
	args := db.CompleteParams{
		PartitionIds: make([]uuid.UUID, n), ConsumerGroups: make([]string, n), LeaseIds: make([]string, n), Offsets: make([]int64, n),
		SkipLocked: !wait, TenantID: tenant,
	}
	for i, g := range groups {
		args.PartitionIds[i], args.ConsumerGroups[i], args.LeaseIds[i], args.Offsets[i] = g.partition, g.request.group, g.lease, g.upto
	}
	outputs, err := c.encodeOutputs(tenant, groups)
	if err != nil {
		return err
	}
	var rows []db.CompletionRow
	began := time.Now()
	err = c.pool.CallConn(context.Background(), func(ctx context.Context, conn *pgx.Conn) (err error) {
		rows, err = callComplete(ctx, db.New(c.pool.LimitLockWaits(conn)), args, outputs)
		if err == nil && slices.ContainsFunc(rows, func(row db.CompletionRow) bool { return row.Noop }) {
			return c.pool.AwaitReplication(ctx, conn) // the earlier ack may not be replicated yet
		}
		return err
	})
	if err != nil {
		return err
	}
	messages := 0
	for _, row := range rows {
		g := groups[row.Item]
		result := db.AckRow{Success: row.Error == nil, Error: row.Error, LeaseReleased: row.LeaseReleased, Noop: row.Noop}
		g.rows, g.completed = slices.Repeat([]db.AckRow{result}, len(g.items)), int(row.Completed)
		g.rows[len(g.rows)-1].Conflated = row.Conflated
		messages += g.completed
	}
	c.counters.ObserveCall(metrics.AckCall, began, messages)
	return nil
}
