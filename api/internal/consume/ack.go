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
	if err := c.keyring.EncryptFailures(ctx, tenant, r.failures()...); err != nil {
		return describe(err)
	}
	c.acks.Submit(entries)
	if err := entries[0].Completion.Wait(ctx); err != nil {
		return describe(err)
	}
	final := func(entry *ackEntry) bool { return !dberr.Retryable(entry.Err) && !errors.Is(entry.Err, batch.ErrBusy) }
	if !slices.ContainsFunc(entries, final) {
		// The response must not say that nothing happened if any group may have committed.
		unknown := slices.IndexFunc(entries, func(entry *ackEntry) bool { return !pool.NotCommitted(entry.Err) })
		return describe(entries[max(unknown, 0)].Err)
	}
	for _, entry := range entries {
		switch {
		case entry.Err == nil, entry.Work.rows != nil:
		case errors.Is(entry.Err, pool.ErrNoConnection), errors.Is(entry.Err, batch.ErrBusy):
			entry.Work.failure = "pool"
		default:
			_ = describe(entry.Err) // for the log
			entry.Work.failure = "ack flush failed; lease will expire and redeliver"
		}
	}
	return nil
}

// sameKind keeps groups that are completed by offset apart from the others, which need another call.
func sameKind(b *ackBatch, next *ackEntry) bool {
	return b.Entries[0].Work.byOffset == next.Work.byOffset
}

// sendAck applies batches. The entries of a batch stay separate groups, so each is applied as if it
// had come alone, in arrival order. It returns the batches whose cursor was locked.
func (c *Consumer) sendAck(batches []*ackBatch, wait bool) (map[*ackBatch]batch.Retry, error) {
	tenant := batches[0].Key.Tenant
	var byOffset, byID []*ackGroup
	for _, b := range batches {
		for _, entry := range b.Entries {
			switch g := entry.Work; {
			case g.rows != nil: // an earlier call for the batch has applied it
			case g.byOffset:
				byOffset = append(byOffset, g)
			default:
				byID = append(byID, g)
			}
		}
	}
	if len(byOffset) > 0 {
		if err := c.complete(tenant, byOffset, wait); err != nil {
			return nil, err
		}
	}
	if len(byID) > 0 {
		if err := c.ackByID(tenant, byID, wait); err != nil {
			return nil, err
		}
	}
	retry := map[*ackBatch]batch.Retry{}
	for _, b := range batches {
		for _, entry := range b.Entries {
			if entry.Work.rows == nil && wait {
				entry.Work.failure = "no verdict"
			} else if entry.Work.rows == nil {
				retry[b] = batch.RetryWaiting
			}
		}
	}
	return retry, nil
}

// ackByID applies groups by transaction id. It sets the rows of each, unless its cursor was skipped.
func (c *Consumer) ackByID(tenant uuid.UUID, groups []*ackGroup, wait bool) error {
	args := ackArguments(groups)
	args.RequireLease, args.TenantID, args.SkipLocked = c.cfg.AckRequireLease, tenant, !wait
	var rows []db.AckRow
	began := time.Now()
	err := c.pool.CallConn(context.Background(), func(ctx context.Context, conn *pgx.Conn) (err error) {
		rows, err = db.New(c.pool.LimitLockWaits(conn)).Ack(ctx, args)
		if err == nil && slices.ContainsFunc(rows, func(row db.AckRow) bool { return row.Noop }) {
			return c.pool.AwaitReplication(ctx, conn) // the earlier ack may not be replicated yet
		}
		return err
	})
	if err != nil {
		return err
	}
	c.counters.ObserveCall(metrics.AckCall, began, len(args.TransactionIds))
	slices.SortFunc(rows, func(a, b db.AckRow) int { return int(a.Item - b.Item) })
	first := int32(0)
	for _, g := range groups {
		if n := len(g.items); len(rows) >= n && rows[0].Item == first {
			g.rows, rows = rows[:n], rows[n:]
		}
		first += int32(len(g.items))
	}
	return nil
}

func ackArguments(groups []*ackGroup) (args db.AckParams) {
	for _, g := range groups {
		args.PartitionIds = append(args.PartitionIds, g.partition)
		args.ConsumerGroups = append(args.ConsumerGroups, g.request.group)
		args.LeaseIds = append(args.LeaseIds, &g.lease)
		args.Counts = append(args.Counts, int32(len(g.items)))
		for _, at := range g.items {
			item := &g.request.items[at]
			args.RetryAfterMs = appendRare(args.RetryAfterMs, len(args.Statuses), item.retryAfter, noDelay)
			args.DefaultRetryAfterMs = appendRare(args.DefaultRetryAfterMs, len(args.Statuses), item.defaultRetryAfter, noDelay)
			args.RetryAfterSeconds = appendRare(args.RetryAfterSeconds, len(args.Statuses), item.retryAfterSeconds, noDelay)
			args.Stacks = appendRare(args.Stacks, len(args.Statuses), item.stack, "")
			args.Offsets = append(args.Offsets, item.offset)
			args.TransactionIds = append(args.TransactionIds, item.id)
			args.Statuses = append(args.Statuses, item.status)
			args.Errors = append(args.Errors, item.reason)
		}
	}
	return args
}

// finishAck counts the results of a batch and reports the leases that it ended.
func (c *Consumer) finishAck(b *ackBatch) {
	c.countAcked(b)
	for _, entry := range b.Entries {
		if g := entry.Work; len(g.rows) > 0 && g.rows[0].LeaseReleased {
			c.waiting.Released(b.Key.Name, b.Key.Partition, g.lease, g.allCompleted)
		}
	}
}
