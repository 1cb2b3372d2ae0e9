package consume

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"regent.local/regent/api/internal/batch"
	"regent.local/regent/api/internal/ident"
	"regent.local/regent/db"
)

const (
	// maxShared is the number of pops that may share a call.
	maxShared = 128
	// wideBatch is the batch size from which two calls for equal pops run at once. Below it, the
	// search dominates, and two calls would find the same partitions.
	wideBatch = 64
	// Above a batch size of narrowBatch, a call for hinted partitions serves at most maxWide pops,
	// to limit its memory.
	narrowBatch = 16
	maxWide     = 16
	// maxTurns limits how often a pop is queued again after a call that had messages only for others.
	maxTurns = 8
	// expiryPoll is how often a timed-out pop checks whether it may leave the queue.
	expiryPoll = 10 * time.Millisecond
)

// errLate reports that a pop timed out before its call. The response is empty, and its signal is
// unused.
var errLate = errors.New("the turn of the pop did not come in time")

type (
	claimBatch = batch.Batch[*claim]
	claimEntry = batch.Entry[*claim]
)

// claim is one pop's part in a shared call. Each pop gets its own partition and lease, so many
// consumers that wake together cost few searches and do not compete for partitions. Pops for
// several partitions need a call each, and take turns so that they cannot exhaust the pool.
type claim struct {
	args  db.PopParams
	wide  bool // the pop is for several partitions
	state atomic.Int32
	rows  []db.PopRow
	// others reports that the call had messages for other pops, so there may be more.
	others bool
}

// States of a claim. Messages found for a claim that is gone are released. A timed-out pop may
// leave only while its claim is open, because a running call would lease messages to nobody.
const (
	claimOpen    = iota // queued
	claimRunning        // its call is running
	claimTaken          // it has the result of its call
	claimGone           // nobody waits for it
)

// shares reports whether the pop may share a call. With autoAck it may not, because its messages
// could not be released. Neither may a pop that waits for new messages in queue mode, because what
// is new depends on when it arrived.
func (r *PopRequest) shares() bool {
	a := &r.Args
	return a.Partition == nil && !r.byLabels() && !a.Conflation && !a.AutoAck && (!r.repeated || r.group() != ident.QueueMode || *a.SubscriptionMode == "all")
}

// wide reports whether the pop is for several partitions.
func (r *PopRequest) wide() bool {
	return r.Args.MaxPartitions != 1 && r.Args.MaxPartitions != DefaultPartitions
}

// batchKey returns a key that is equal for pops that can share a call.
func (r *PopRequest) batchKey(turn uint32) ident.PartitionKey {
	a := &r.Args
	seconds, from := int32(0), ""
	if a.Batch < wideBatch || r.wide() {
		turn = 0
	}
	if a.LeaseSeconds != nil {
		seconds = *a.LeaseSeconds
	}
	if a.SubscriptionFrom != nil {
		from = *a.SubscriptionFrom
	}
	name := fmt.Sprintf("%d %d %d %d %t %t %s\x00%s\x00%s", turn%2, a.Batch, a.MaxPartitions, seconds, a.Hold, r.repeated, *a.SubscriptionMode, from, r.group())
	return ident.PartitionKey{Tenant: a.TenantID, Queue: a.Queue, Name: name}
}

// claimShared makes one attempt through the batcher.
func (c *Consumer) claimShared(ctx context.Context, r *PopRequest) ([]db.PopRow, error) {
	arrived := time.Now()
	for range maxTurns {
		cl := &claim{args: r.Args, wide: r.wide()}
		entry := &claimEntry{Key: r.batchKey(c.popTurn.Add(1)), Items: 1, Bytes: 1, Work: cl, Completion: batch.NewCompletion(1)}
		c.pops.Submit([]*claimEntry{entry})
		if err := c.awaitTurn(ctx, r, entry, arrived); err != nil {
			c.pops.Withdraw(entry)
			return nil, err
		}
		if entry.Err != nil || len(cl.rows) > 0 || !cl.others {
			return cl.rows, entry.Err
		}
	}
	return nil, nil
}

// awaitTurn waits for the call of a claim. An error means that the claim was abandoned: the client
// disconnected, or the pop timed out before its call started.
func (c *Consumer) awaitTurn(ctx context.Context, r *PopRequest, entry *claimEntry, arrived time.Time) error {
	state, end := &entry.Work.state, arrived.Add(c.cfg.AcquireTimeout)
	if r.mayExpire() {
		end = r.began.Add(r.Timeout)
	}
	timer := time.NewTimer(time.Until(end))
	defer timer.Stop()
	for {
		select {
		case <-entry.Completion.Done():
			return nil
		case <-ctx.Done():
			if state.CompareAndSwap(claimOpen, claimGone) || state.CompareAndSwap(claimRunning, claimGone) {
				return ctx.Err()
			}
			<-entry.Completion.Done() // it has its messages already
			return nil
		case <-timer.C:
			if err := c.expiryError(r, arrived); err == nil {
				timer.Reset(expiryPoll)
			} else if state.CompareAndSwap(claimOpen, claimGone) {
				return err
			}
		}
	}
}

// mayExpire reports whether the pop may time out in the queue with an empty response. A pop that
// does not wait, or that waited for a fuller batch, must claim once.
func (r *PopRequest) mayExpire() bool { return r.Wait && !r.held && (r.Timeout > 0 || r.repeated) }

// expiryError returns the error of a queued pop that timed out, or nil if it must keep waiting. An
// empty response implies that the group is subscribed, so it requires a successful call for the
// group. Otherwise the pop fails as busy after the acquire timeout.
func (c *Consumer) expiryError(r *PopRequest, arrived time.Time) error {
	switch {
	case r.mayExpire() && (r.repeated || r.group() == ident.QueueMode || c.waiters.SearchedSince(r.waitKey(), r.began)):
		return errLate
	case time.Since(arrived) >= c.cfg.AcquireTimeout:
		return batch.ErrBusy
	}
	return nil
}
