package consume

import (
	"context"
	"errors"
	"time"

	"regent.local/regent/api/internal/longpoll"
	"regent.local/regent/api/internal/metrics"
	"regent.local/regent/api/wire"
	"regent.local/regent/db"
)

// Pop claims messages, waiting for some if r asks to. It holds no connection while it waits and
// claims nothing once ctx has ended. If the rows cannot be delivered, call Release.
func (c *Consumer) Pop(ctx context.Context, r *PopRequest) ([]db.PopRow, error) {
	c.counters.Add(metrics.PopRequests, 1)
	rows, err := c.pop(ctx, r)
	if err != nil {
		return nil, err
	}
	c.countPop(r, rows)
	return rows, nil
}

func (c *Consumer) pop(ctx context.Context, r *PopRequest) ([]db.PopRow, error) {
	if c.pause.Refresh(ctx); c.pause.PopPaused() {
		return nil, nil
	}
	if !r.Wait {
		return c.claim(ctx, r)
	}
	r.began = time.Now()
	waiting, cancel := context.WithTimeout(ctx, r.Timeout)
	defer cancel()
	w := c.waiters.Enter(r.waitKey())
	took := false
	defer func() { c.waiters.Leave(w, took) }()
	for {
		mark, deleted := c.waiters.BeginClaim(w)
		if deleted || c.pause.PopPaused() {
			return nil, nil
		}
		rows, err := c.claimFull(ctx, waiting, r, w)
		late := errors.Is(err, errLate)
		if r.repeated && (late || ctx.Err() != nil) {
			w.Notify() // this pop did not use its signal, so Leave passes it on
		}
		if late {
			return nil, nil
		}
		if err != nil || len(rows) > 0 {
			took = len(rows) > 0
			return rows, err
		}
		c.waiters.FoundNothing(w, mark)
		select {
		case <-w.Signal():
		case <-c.stopping:
			return nil, nil
		case <-waiting.Done():
			return nil, ctx.Err()
		}
	}
}

// claimFull claims, after waiting for a fuller batch if the queue has minPopWaitTime. The stored
// function makes that decision, so other queues need only one call and a changed option applies
// immediately.
func (c *Consumer) claimFull(ctx, waiting context.Context, r *PopRequest, w *longpoll.Waiter) ([]db.PopRow, error) {
	r.Args.Hold = r.Args.Partition == nil && r.Args.Batch > 1 && !r.byLabels()
	rows, err := c.claim(ctx, r)
	if err != nil || !r.held {
		return rows, err
	}
	began := time.Now()
	err = c.hold(ctx, waiting, r, w)
	c.counters.Add(metrics.FillWaits, 1)
	c.counters.Add(metrics.FillWaitMicros, int(time.Since(began).Microseconds()))
	if err != nil {
		return nil, err
	}
	if _, deleted := c.waiters.BeginClaim(w); deleted {
		return nil, nil
	}
	r.Args.Hold = false
	if r.Args.WaitedMs == nil {
		r.Args.WaitedMs = new(int32) // the queue exists, so do not create it
	}
	return c.claim(ctx, r)
}

// claim makes one attempt. A repeated claim sends WaitedMs, which keeps it from recreating a
// deleted queue and makes messages since the start of the wait count as new.
func (c *Consumer) claim(ctx context.Context, r *PopRequest) (rows []db.PopRow, err error) {
	if ctx.Err() != nil {
		return nil, ctx.Err()
	}
	c.countClaim(r)
	if r.repeated {
		waited := int32(time.Since(r.began).Milliseconds() + 1)
		r.Args.WaitedMs = &waited
	}
	if r.shares() {
		rows, err = c.claimShared(ctx, r)
	} else {
		rows, err = c.claimAlone(ctx, r)
	}
	rows = r.takeHeader(rows)
	if err == nil && len(rows) > 0 {
		c.waiters.RecordOwner(rows, r.queue())
	}
	r.repeated = r.repeated || err == nil && !r.held
	return rows, err
}

func (c *Consumer) claimAlone(ctx context.Context, r *PopRequest) (rows []db.PopRow, err error) {
	began := time.Now()
	err = c.pool.Call(ctx, func(ctx context.Context, q db.Querier) (err error) {
		if !r.byLabels() {
			rows, err = q.Pop(ctx, r.Args)
		} else {
			rows, err = q.PopDiscovery(ctx, r.discovery())
		}
		return err
	})
	if err == nil {
		c.counters.ObserveCall(metrics.PopCall, began, messages(rows))
	}
	return rows, err
}

// Release returns messages that did not reach their client, without counting a retry, and wakes
// other pops. It does nothing for autoAck, which delivers at most once.
func (c *Consumer) Release(r *PopRequest, rows []db.PopRow) {
	if r.Args.AutoAck || len(rows) == 0 {
		return
	}
	args := db.AckParams{TenantID: r.Args.TenantID}
	for i := range rows {
		row := &rows[i]
		if i > 0 && row.PartitionID == rows[i-1].PartitionID {
			continue
		}
		args.PartitionIds = append(args.PartitionIds, row.PartitionID)
		args.ConsumerGroups = append(args.ConsumerGroups, r.group())
		args.LeaseIds = append(args.LeaseIds, &row.LeaseID)
		args.Counts = append(args.Counts, 1)
		args.TransactionIds = append(args.TransactionIds, TransactionID(row, 0))
		args.Statuses = append(args.Statuses, "retry")
		args.Errors = append(args.Errors, nil)
	}
	err := c.pool.Call(context.Background(), func(ctx context.Context, q db.Querier) error {
		_, err := q.Ack(ctx, args)
		return err
	})
	if err != nil {
		c.log.Warn("cannot release the lease of a disconnected client", "error", wire.Clip(err.Error(), 300))
	}
	c.waiters.Released(r.queue(), r.group())
}

// hold waits for a fuller batch, without a lease or a connection. It ends when the batch is full,
// when no message is available, after minPopWaitTime, or at the pop's timeout.
func (c *Consumer) hold(ctx, waiting context.Context, r *PopRequest, w *longpoll.Waiter) error {
	var window <-chan time.Time
	for {
		fill, err := c.fill(ctx, r)
		if err != nil || fill.MinPopWaitTime <= 0 || fill.Available <= 0 || fill.Available >= int64(r.Args.Batch) {
			return err
		}
		if window == nil {
			timer := time.NewTimer(time.Duration(fill.MinPopWaitTime) * time.Millisecond)
			defer timer.Stop()
			window = timer.C
		}
		select {
		case <-w.Signal():
		case <-window:
			return nil
		case <-c.stopping:
			return nil
		case <-waiting.Done():
			return nil
		}
	}
}

// fill returns how many messages a claim would get.
func (c *Consumer) fill(ctx context.Context, r *PopRequest) (row db.PopFillRow, err error) {
	args := db.PopFillParams{Queue: r.Args.Queue, ConsumerGroup: r.Args.ConsumerGroup, MaxPartitions: r.Args.MaxPartitions, TenantID: r.Args.TenantID}
	if args.MaxPartitions == DefaultPartitions {
		args.MaxPartitions = 1
	}
	err = c.pool.Read(ctx, func(ctx context.Context, q db.Querier) (err error) {
		row, err = q.PopFill(ctx, args)
		return err
	})
	return row, err
}
