package consume

import (
	"slices"
	"sync"

	"regent.local/regent/api/internal/waiting"
	"regent.local/regent/db/panics"
)

// maxLeasesPerCall limits the leases of a call that serves several pops. The database would stop near this number anyway.
const maxLeasesPerCall = 1024

// sharesCalls reports whether each partition of the pop has its own lease. One call can then claim
// for several such pops.
func (r *PopRequest) sharesCalls() bool {
	single := r.Partitions == 1 || r.Partitions == DefaultPartitions && !r.Conflation && !r.Autopilot
	return r.Leases > 0 || single && !r.AutoAck
}

// serveLines serves the pops of each batch.
func (c *Consumer) serveLines(batches []*turnBatch) {
	for _, b := range batches {
		if b.Entries[0].Work.request.sharesCalls() {
			c.serveTogether(startTurns(b, len(b.Entries)))
		} else {
			c.serveSeparately(b)
		}
		c.pops.Finish(b)
	}
}

// claimCatching is claim for a goroutine that no request's recovery covers.
func (c *Consumer) claimCatching(r *PopRequest) (result PopResult, full bool, err error) {
	err = panics.Catch(c.log, func() (err error) {
		result, full, err = c.claim(r)
		return err
	})
	return result, full, err
}

// startTurns removes up to n entries from a batch and marks them as running. It drops abandoned ones.
func startTurns(b *turnBatch, n int) (started []*turnEntry) {
	for ; len(started) < n && len(b.Entries) > 0; b.Entries = b.Entries[1:] {
		if b.Entries[0].Work.state.CompareAndSwap(turnOpen, turnRunning) {
			started = append(started, b.Entries[0])
		}
	}
	return started
}

// finish gives a pop its result, or releases the messages if its client has gone.
func (c *Consumer) finish(entry *turnEntry, result PopResult, err error) {
	entry.Work.result, entry.Err = result, err
	if !entry.Work.state.CompareAndSwap(turnRunning, turnDone) {
		c.Release(&entry.Work.request, result.Rows)
	}
	entry.Completion.FinishOne()
}

// serveTogether claims for all pops at once and deals the leases out one by one. It claims again
// for the pops that got none, in case the call ended at its size limit.
func (c *Consumer) serveTogether(pops []*turnEntry) {
	for len(pops) > 0 {
		r := pops[0].Work.request
		var recipients []int
		if len(pops) > 1 {
			if r.Leases == 0 {
				r.UnorderedBatch = r.Batch
			}
			recipients = dealingOrder(pops)
			r.Leases, r.workers = int32(len(recipients)), make([]string, len(recipients))
			for k, i := range recipients {
				r.workers[k] = pops[i].Work.request.Worker
			}
		}
		result, _, err := c.claimCatching(&r)
		shares := deal(result, len(pops), recipients)
		for i := range shares {
			c.finish(pops[i], shares[i], err)
		}
		pops = slices.DeleteFunc(pops[len(shares):], func(entry *turnEntry) bool { return entry.Work.state.Load() == turnGone })
	}
}

// dealingOrder returns, for each lease of a shared call, the index of the pop that receives it. The pops take turns
// until each has as many as it asked for, or the call has its limit.
func dealingOrder(pops []*turnEntry) (recipients []int) {
	for round, before := int32(0), -1; len(recipients) > before && len(recipients) < maxLeasesPerCall; round++ {
		before = len(recipients)
		for i, entry := range pops {
			if round < max(entry.Work.request.Leases, 1) {
				recipients = append(recipients, i)
			}
		}
	}
	return recipients[:min(len(recipients), maxLeasesPerCall)]
}

// deal divides a result among the first of n pops. An empty result applies to all of them.
func deal(result PopResult, n int, recipients []int) (shares []PopResult) {
	if len(result.Rows) == 0 || n == 1 {
		return slices.Repeat([]PopResult{result}, n)
	}
	rows := result.Rows
	result.Rows = nil
	shares = slices.Repeat([]PopResult{result}, min(n, waiting.Leases(rows)))
	for k := 0; len(rows) > 0; k++ {
		share, length := &shares[recipients[k]], waiting.SameLease(rows)
		share.Rows, rows = append(share.Rows, rows[:length]...), rows[length:]
	}
	return shares
}

// serveSeparately makes one call for each pop. It doubles the number of concurrent calls while they
// come back full. When they find nothing, or fail twice in a row, that applies to the remaining pops.
func (c *Consumer) serveSeparately(b *turnBatch) {
	type outcome struct {
		PopResult
		full bool
		err  error
	}
	for width, failed := 1, false; len(b.Entries) > 0; {
		pops := startTurns(b, width)
		outcomes := make([]outcome, len(pops))
		var calls sync.WaitGroup
		for i, entry := range pops {
			calls.Go(func() {
				o := &outcomes[i]
				o.PopResult, o.full, o.err = c.claimCatching(&entry.Work.request)
				c.finish(entry, o.PopResult, o.err)
			})
		}
		calls.Wait()
		failedBefore := failed
		failed = slices.ContainsFunc(outcomes, func(o outcome) bool { return o.err != nil })
		switch {
		case failed && !failedBefore:
			width = 1
		case !slices.ContainsFunc(outcomes, func(o outcome) bool { return len(o.Rows) > 0 }):
			for _, entry := range startTurns(b, len(b.Entries)) {
				c.finish(entry, outcomes[0].PopResult, outcomes[0].err)
			}
		case slices.ContainsFunc(outcomes, func(o outcome) bool { return !o.full }):
			width = 1
		default:
			width = min(2*width, c.pool.WaitSlots())
		}
	}
}
