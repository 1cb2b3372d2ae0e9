package consume

import (
	"context"
	"errors"
	"time"

	"github.com/google/uuid"

	"regent.local/regent/api/internal/metrics"
	"regent.local/regent/api/internal/waiting"
	"regent.local/regent/api/wire"
	"regent.local/regent/db"
)

// Pop claims and decrypts messages, waiting for some if r asks to. It holds no connection while it waits and
// claims nothing once ctx has ended. If the rows cannot be delivered, call Release.
func (c *Consumer) Pop(ctx context.Context, r *PopRequest) (PopResult, error) {
	c.counters.Add(metrics.PopRequests, 1)
	if r.ConsumerID != uuid.Nil {
		return c.popUntilStop(ctx, r)
	}
	return c.pop(ctx, context.Background(), r)
}

// pop ends its wait when stopping is done.
func (c *Consumer) pop(ctx, stopping context.Context, r *PopRequest) (result PopResult, err error) {
	r.began = time.Now()
	switch c.pause.Refresh(ctx); {
	case c.pause.PopPaused():
	case r.Wait:
		result, err = c.wait(ctx, stopping, r)
	default:
		result, err = c.attempt(ctx, r)
	}
	if err == nil {
		c.countPop(r, result.Rows)
	}
	return result, err
}

// wait makes an attempt whenever the pop is woken, until one finds messages or the timeout ends.
func (c *Consumer) wait(ctx, stopping context.Context, r *PopRequest) (last PopResult, err error) {
	timeout, cancel := context.WithTimeout(ctx, r.Timeout)
	defer cancel()
	defer context.AfterFunc(stopping, cancel)()
	w := c.waiting.Enter(waiting.Key{Source: r.source(), Group: r.Group}, r.AutoAck)
	defer w.Leave()
	for !c.pause.PopPaused() && stopping.Err() == nil {
		result, err := c.attempt(ctx, r)
		if errors.Is(err, errLate) {
			break
		}
		if last = result; err != nil || len(result.Rows) > 0 {
			return result, err
		}
		if r.waitedForBatch = result.waitForBatch; result.waitForBatch {
			if err := c.waitForBatch(ctx, timeout, r, w); err != nil {
				return last, err
			}
			continue
		}
		if !w.Wait(timeout) {
			return last, ctx.Err()
		}
		r.repeated, r.restarted = true, w.Restarted()
	}
	return last, nil
}

// attempt claims and decrypts messages. If it has to withhold them all, it claims again for a short time, because an
// empty result would mean that there are no others.
func (c *Consumer) attempt(ctx context.Context, r *PopRequest) (PopResult, error) {
	for began := time.Now(); ; {
		result, err := c.claimOnce(ctx, r)
		if err != nil || len(result.Rows) == 0 {
			return result, err
		}
		if result.Rows, err = c.decrypt(r, result.Rows); err != nil || len(result.Rows) > 0 || time.Since(began) > shortWait {
			return result, err
		}
	}
}

func (c *Consumer) claimOnce(ctx context.Context, r *PopRequest) (result PopResult, err error) {
	if ctx.Err() != nil {
		return result, ctx.Err()
	}
	c.countClaim(r)
	r.attempted = time.Since(r.began)
	if r.wholeQueue() {
		result, err = c.claimInTurn(ctx, r)
	} else {
		result, err = c.popDirectly(ctx, r)
	}
	c.waiting.RecordOwner(result.Rows, r.source())
	return result, err
}

// Release returns messages that did not reach their client, without counting a delivery, and wakes
// other pops. It does nothing for autoAck, which delivers at most once.
func (c *Consumer) Release(r *PopRequest, rows []db.SliceRow) {
	if r.AutoAck || len(rows) == 0 {
		return
	}
	args := db.AckParams{TenantID: r.Queue.Tenant}
	for n := 0; len(rows) > 0; rows = rows[n:] {
		n = waiting.SameLease(rows)
		// Releasing the first message of an ordered lease releases the others.
		count := 1
		if waiting.IsUnordered(rows[0].LeaseID) {
			count = waiting.Messages(rows[:n])
		}
		args.PartitionIds = append(args.PartitionIds, rows[0].PartitionID)
		args.ConsumerGroups = append(args.ConsumerGroups, r.Group)
		args.LeaseIds = append(args.LeaseIds, &rows[0].LeaseID)
		args.Counts = append(args.Counts, int32(count))
		for k := 0; count > 0; k++ {
			for i := 0; i < len(rows[k].Payloads) && count > 0; i, count = i+1, count-1 {
				args.TransactionIds = append(args.TransactionIds, TransactionID(&rows[k], i))
				args.Statuses = append(args.Statuses, statusUnstarted)
				args.Errors = append(args.Errors, nil)
			}
		}
	}
	err := c.pool.Call(context.Background(), func(ctx context.Context, q db.Querier) error {
		_, err := q.Ack(ctx, args)
		return err
	})
	if err != nil {
		c.log.Warn("cannot release the lease of a disconnected client", "error", wire.Clip(err.Error(), 300))
	}
	for i, partition := range args.PartitionIds {
		c.waiting.Released(r.Group, partition, *args.LeaseIds[i], false)
	}
}

// waitForBatch waits for a fuller batch, without a lease or a connection. It ends when the batch is
// full, when no message is available, after minPopWaitTime, or at the pop's timeout.
func (c *Consumer) waitForBatch(ctx, timeout context.Context, r *PopRequest, w *waiting.Waiter) error {
	began := time.Now()
	defer func() {
		c.counters.Add(metrics.FillWaits, 1)
		c.counters.Add(metrics.FillWaitMicros, int(time.Since(began).Microseconds()))
	}()
	args := db.PopFillParams{Queue: r.Queue.Queue, ConsumerGroup: &r.Group, MaxPartitions: r.Partitions, TenantID: r.Queue.Tenant}
	if r.Leases > 0 || r.Partitions == DefaultPartitions {
		args.MaxPartitions = 1
	}
	var end time.Time
	for {
		var fill db.PopFillRow
		err := c.pool.Read(ctx, func(ctx context.Context, q db.Querier) (err error) {
			fill, err = q.PopFill(ctx, args)
			return err
		})
		if err != nil || fill.MinPopWaitTime <= 0 || fill.Available <= 0 || fill.Available >= int64(r.Batch) {
			return err
		}
		if end.IsZero() {
			end = time.Now().Add(time.Duration(fill.MinPopWaitTime) * time.Millisecond)
		}
		window, cancel := context.WithDeadline(timeout, end)
		again := w.Wait(window)
		if cancel(); !again {
			return nil
		}
	}
}
