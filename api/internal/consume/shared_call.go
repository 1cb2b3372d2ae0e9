package consume

import (
	"context"
	"math/rand/v2"
	"slices"
	"sync"
	"time"

	"github.com/google/uuid"

	"regent.local/regent/api/internal/ident"
	"regent.local/regent/api/internal/longpoll"
	"regent.local/regent/api/internal/metrics"
	"regent.local/regent/db"
)

// fullCalls is the number of consecutive full calls after which popWide runs one more at a time.
const fullCalls = 4

// popTogether serves the pops of each batch.
func (c *Consumer) popTogether(batches []*claimBatch) {
	for _, b := range batches {
		pop := c.popBatch
		if b.Entries[0].Work.wide {
			pop = c.popWide
		}
		if err := pop(b); err != nil {
			b.Fail(err)
		}
		c.pops.Finish(b)
	}
}

// popWide makes one call per pop until one finds nothing, which then holds for the rest. Concurrent
// calls search the same partitions, so it adds them only while calls come back full. One error
// fails its pop; a second in a row fails the rest.
func (c *Consumer) popWide(b *claimBatch) error {
	for streak, failures := 0, 0; ; {
		round := nextTurns(b, min(1+streak/fullCalls, c.pool.WaitSlots()))
		if len(round) == 0 {
			return nil
		}
		ends := make([]wideResult, len(round))
		var calls sync.WaitGroup
		for i, entry := range round[1:] {
			calls.Go(func() { ends[i+1] = c.popAlone(entry) })
		}
		ends[0] = c.popAlone(round[0])
		calls.Wait()
		for _, end := range ends {
			streak++
			switch {
			case end.nothing:
				return nil
			case end.err == nil:
				failures = 0
			case failures > 0:
				return end.err
			default:
				failures++
			}
			if !end.full {
				streak = 0
			}
		}
	}
}

// nextTurns removes up to n entries from a batch and marks them as running. It drops abandoned
// ones.
func nextTurns(b *claimBatch, n int) (round []*claimEntry) {
	for len(round) < n && len(b.Entries) > 0 {
		entry := b.Entries[0]
		b.Entries = b.Entries[1:]
		if entry.Work.state.CompareAndSwap(claimOpen, claimRunning) {
			round = append(round, entry)
		}
	}
	return round
}

// wideResult summarizes one call of popWide.
type wideResult struct {
	nothing, full bool
	err           error
}

// popAlone makes the call of one pop and completes it.
func (c *Consumer) popAlone(entry *claimEntry) wideResult {
	defer entry.Completion.FinishOne()
	cl := entry.Work
	rows, err := c.popOnce(cl.args)
	if entry.Err = err; err != nil {
		return wideResult{err: err}
	}
	end := wideResult{nothing: len(rows) == 0, full: messages(rows) >= int(cl.args.Batch) || partitions(rows) == int(cl.args.MaxPartitions)}
	c.distribute([]*claim{cl}, cl.args, rows)
	return end
}

// popOnce makes one call that searches for partitions.
func (c *Consumer) popOnce(args db.PopParams) (rows []db.PopRow, err error) {
	began := time.Now()
	err = c.pool.Call(context.Background(), func(ctx context.Context, q db.Querier) (err error) {
		rows, err = q.Pop(ctx, args)
		return err
	})
	if err == nil {
		c.counters.ObserveCall(metrics.PopCall, began, messages(rows))
		c.waiters.Searched(waitKeyOf(args), began)
	}
	return rows, err
}

func waitKeyOf(args db.PopParams) longpoll.Key {
	return longpoll.Key{QueueKey: ident.QueueKey{Tenant: args.TenantID, Queue: args.Queue}, Group: *args.ConsumerGroup}
}

// popBatch serves pops for one partition each with a single call.
func (c *Consumer) popBatch(b *claimBatch) error {
	open := make([]*claim, 0, len(b.Entries))
	for _, entry := range b.Entries {
		if entry.Work.state.CompareAndSwap(claimOpen, claimRunning) {
			open = append(open, entry.Work)
		}
	}
	if len(open) == 0 {
		return nil
	}
	if done, err := c.popHinted(open); done || err != nil {
		return err
	}
	args := open[0].args
	if len(open) > 1 {
		args.Apart, args.MaxPartitions = true, int32(len(open))
	}
	rows, err := c.popOnce(args)
	if err != nil {
		return err
	}
	c.distribute(open, args, rows)
	return nil
}

// popHinted claims from hinted partitions, which avoids the search, and reports whether it found
// messages. Some first claims search anyway, so that partitions without a hint do not starve.
func (c *Consumer) popHinted(open []*claim) (done bool, err error) {
	args := open[0].args
	if args.WaitedMs == nil && rand.IntN(8) == 0 {
		return false, nil
	}
	most := len(open)
	if args.Batch > narrowBatch {
		most = min(most, maxWide)
	}
	key := waitKeyOf(args)
	hints := c.waiters.TakeHints(key, 2*most-1)
	if len(hints) == 0 {
		return false, nil
	}
	began := time.Now()
	var rows []db.PopRow
	err = c.pool.Call(context.Background(), func(ctx context.Context, q db.Querier) (err error) {
		rows, err = q.PopLanes(ctx, db.PopLanesParams{
			Queue: args.Queue, PartitionIds: hints, ConsumerGroup: args.ConsumerGroup, Batch: args.Batch, MaxPartitions: int32(most),
			LeaseSeconds: args.LeaseSeconds, TenantID: args.TenantID,
		})
		return err
	})
	if err != nil {
		return false, err
	}
	c.counters.ObserveCall(metrics.PopCall, began, messages(rows))
	for i := range rows {
		hints = slices.DeleteFunc(hints, func(id uuid.UUID) bool { return id == rows[i].PartitionID })
	}
	args.Apart = true
	if n := partitions(rows); n == most {
		c.waiters.ReturnHints(key, hints)
	}
	if len(rows) == 0 {
		return false, nil
	}
	c.distribute(open, args, rows)
	return true, nil
}

// distribute gives each partition to a pop that still waits, and the header row to all of them.
func (c *Consumer) distribute(open []*claim, args db.PopParams, rows []db.PopRow) {
	var header []db.PopRow
	if len(rows) > 0 && len(rows[0].Payloads) == 0 {
		header, rows = rows[:1:1], rows[1:]
	}
	found := len(rows) > 0
	for len(rows) > 0 {
		n := len(rows)
		if args.Apart {
			n = samePartition(rows)
		}
		for len(open) > 0 && !open[0].state.CompareAndSwap(claimRunning, claimTaken) {
			open = open[1:]
		}
		if len(open) == 0 {
			c.Release(&PopRequest{Args: args}, rows)
			return
		}
		open[0].rows = append(header, rows[:n]...)
		rows, open = rows[n:], open[1:]
	}
	for _, cl := range open {
		if cl.state.CompareAndSwap(claimRunning, claimTaken) {
			cl.rows, cl.others = header, found
		}
	}
}
