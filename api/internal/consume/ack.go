package consume

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"regent.local/regent/api/internal/batch"
	"regent.local/regent/api/internal/metrics"
	"regent.local/regent/api/internal/pool"
	"regent.local/regent/api/wire"
	"regent.local/regent/db"
	"regent.local/regent/db/dberr"
)

type (
	ackBatch = batch.Batch[*ackGroup]
	ackEntry = batch.Entry[*ackGroup]
)

// Ack applies the acknowledgments of r and records the result of each in r. describe logs an error
// and converts it for the client. Ack returns an error if ctx ends first, or if every group failed
// in a way that can be retried. Other failures are reported per item.
func (c *Consumer) Ack(ctx context.Context, r *AckRequest, tenant uuid.UUID, describe func(error) *wire.Error) error {
	c.countAck(tenant, r)
	entries := r.entries(tenant)
	if len(entries) == 0 {
		return nil
	}
	c.acks.Submit(entries)
	if err := entries[0].Completion.Wait(ctx); err != nil {
		return describe(err)
	}
	final := func(entry *ackEntry) bool { return !dberr.Retryable(entry.Err) && !errors.Is(entry.Err, batch.ErrBusy) }
	if !slices.ContainsFunc(entries, final) {
		return describe(entries[0].Err)
	}
	for _, entry := range entries {
		switch {
		case entry.Err == nil:
		case errors.Is(entry.Err, pool.ErrNoConnection), errors.Is(entry.Err, batch.ErrBusy):
			entry.Work.failure = "pool"
		default:
			_ = describe(entry.Err) // for the log
			entry.Work.failure = "ack flush failed; lease will expire and redeliver"
		}
	}
	return nil
}

// sendAck makes one call. The entries of a batch stay separate groups, so each is applied as if it
// had come alone, in arrival order.
func (c *Consumer) sendAck(batches []*ackBatch, wait bool) (map[*ackBatch]batch.Retry, error) {
	args := c.ackArguments(batches)
	args.SkipLocked = !wait
	var rows []db.AckRow
	began := time.Now()
	err := c.pool.CallConn(context.Background(), func(ctx context.Context, conn *pgx.Conn) (err error) {
		rows, err = db.New(conn).Ack(ctx, args)
		if err == nil && slices.ContainsFunc(rows, func(row db.AckRow) bool { return row.Noop }) {
			return c.pool.AwaitReplication(ctx, conn) // the earlier ack may not be replicated yet
		}
		return err
	})
	if err != nil {
		return nil, err
	}
	c.counters.ObserveCall(metrics.AckCall, began, len(args.TransactionIds))
	return c.readAck(batches, rows, !wait), nil
}

func (c *Consumer) ackArguments(batches []*ackBatch) db.AckParams {
	args := db.AckParams{RequireLease: c.cfg.AckRequireLease, TenantID: batches[0].Key.Tenant}
	for _, b := range batches {
		for _, entry := range b.Entries {
			g := entry.Work
			args.PartitionIds = append(args.PartitionIds, g.partition)
			args.ConsumerGroups = append(args.ConsumerGroups, g.request.group)
			args.LeaseIds = append(args.LeaseIds, &g.lease)
			args.Counts = append(args.Counts, int32(len(g.items)))
			for _, at := range g.items {
				item := &g.request.items[at]
				args.RetryAfterMs = appendDelay(args.RetryAfterMs, len(args.Statuses), item.retryAfter)
				args.DefaultRetryAfterMs = appendDelay(args.DefaultRetryAfterMs, len(args.Statuses), item.defaultRetryAfter)
				args.TransactionIds = append(args.TransactionIds, item.id)
				args.Statuses = append(args.Statuses, item.status)
				args.Errors = append(args.Errors, item.reason)
			}
		}
	}
	return args
}

// readAck gives the groups their results and wakes the pops that wait for a released lease. An item
// without a result has failed, unless locked cursors were skipped; then its batch is returned for a
// retry.
func (c *Consumer) readAck(batches []*ackBatch, rows []db.AckRow, skipped bool) map[*ackBatch]batch.Retry {
	total := 0
	for _, b := range batches {
		total += b.Items
	}
	missing := "no verdict"
	results := make([]db.AckRow, total)
	for i := range results {
		results[i].Error = &missing
	}
	for _, row := range rows {
		if row.Item >= 0 && int(row.Item) < total {
			results[row.Item] = row
		}
	}
	retry := map[*ackBatch]batch.Retry{}
	for _, b := range batches {
		released := false
		for _, entry := range b.Entries {
			entry.Work.rows, results = results[:entry.Items], results[entry.Items:]
			for i := range entry.Work.rows {
				released = released || entry.Work.rows[i].LeaseReleased
				if skipped && entry.Work.rows[i].Error == &missing {
					retry[b] = batch.RetryWaiting
				}
			}
		}
		if queue, known := c.waiters.Owner(b.Key.Partition); known && released {
			c.waiters.Hint(queue, b.Key.Name, b.Key.Partition)
			c.waiters.Released(queue, b.Key.Name)
		}
	}
	return retry
}
