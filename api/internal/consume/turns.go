package consume

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"regent.local/regent/api/internal/batch"
	"regent.local/regent/api/internal/ident"
)

const (
	// maxShared is the number of pops that may share a call.
	maxShared = 128
	// largeBatch is the batch size from which equal pops use two lines, so that one call can read
	// messages while the other commits.
	largeBatch = 64
	// expiryPoll is how often a timed-out pop checks whether it may leave its line.
	expiryPoll = 10 * time.Millisecond
)

// errLate reports that a pop timed out before its call. The response is empty.
var errLate = errors.New("the turn of the pop did not come in time")

type (
	turnBatch = batch.Batch[*turn]
	turnEntry = batch.Entry[*turn]
)

// turn is one attempt of a pop of a whole queue. Pops with equal options wait in a line and are
// served together, so that many consumers cost few database calls and cannot exhaust the pool.
type turn struct {
	request PopRequest
	state   atomic.Int32
	result  PopResult
}

// States of a turn. Messages found for a turn that is gone are released. A timed-out pop may leave
// only while its turn is open, because a running call would lease messages to nobody.
const (
	turnOpen    = iota // in line
	turnRunning        // its call is running
	turnDone           // it has its result
	turnGone           // nobody waits for it
)

// line returns a key that is equal for pops that can be served together.
func (c *Consumer) line(r *PopRequest) ident.PartitionKey {
	var line uint32
	if r.Batch >= largeBatch && r.sharesCalls() {
		line = c.popTurn.Add(1) % 2
	}
	o := &r.PopOptions
	name := fmt.Sprint(line, o.Batch, o.UnorderedBatch, o.Partitions, o.LeaseSeconds, o.Conflation, o.AutoAck, o.LeaseAhead, o.IsolateCrashes,
		o.RefuseJobs, o.Autopilot, o.Wait, r.sharesCalls(), r.Leases > 0, r.immediate(), r.repeated, r.restarted, r.waitedForBatch)
	return ident.PartitionKey{Tenant: o.Queue.Tenant, Queue: o.Queue.Queue, Name: name + o.SubscriptionMode + o.SubscriptionFrom + "\x00" + o.Group}
}

// claimInTurn makes one attempt of a pop of a whole queue.
func (c *Consumer) claimInTurn(ctx context.Context, r *PopRequest) (PopResult, error) {
	entry := &turnEntry{Key: c.line(r), Items: 1, Bytes: 1, Work: &turn{request: *r}, Completion: batch.NewCompletion(1)}
	c.pops.Submit([]*turnEntry{entry})
	if err := c.awaitTurn(ctx, r, entry); err != nil {
		c.pops.Withdraw(entry)
		return PopResult{}, err
	}
	return entry.Work.result, entry.Err
}

// awaitTurn waits for the result of a turn. An error means that the turn was abandoned: the client
// disconnected, or the pop timed out before its call started.
func (c *Consumer) awaitTurn(ctx context.Context, r *PopRequest, entry *turnEntry) error {
	arrived := time.Now()
	state, end := &entry.Work.state, arrived.Add(c.cfg.AcquireTimeout)
	if r.mayExpire() {
		end = r.deadline()
	}
	timer := time.NewTimer(time.Until(end))
	defer timer.Stop()
	for {
		select {
		case <-entry.Completion.Done():
			return nil
		case <-ctx.Done():
			if state.CompareAndSwap(turnOpen, turnGone) || state.CompareAndSwap(turnRunning, turnGone) {
				return ctx.Err()
			}
			<-entry.Completion.Done() // it has its messages already
			return nil
		case <-timer.C:
			if err := c.expiryError(r, arrived); err == nil {
				timer.Reset(expiryPoll)
			} else if state.CompareAndSwap(turnOpen, turnGone) {
				return err
			}
		}
	}
}

// mayExpire reports whether the pop may time out in line with an empty response. A pop that does
// not wait, or that waited for a fuller batch, must claim once.
func (r *PopRequest) mayExpire() bool {
	return r.Wait && !r.waitedForBatch && (r.Timeout > 0 || r.repeated)
}

// expiryError returns the error of a pop that timed out in line, or nil if it must keep waiting. An
// empty response implies that the group is subscribed. Until that is known, the pop waits for the
// acquire timeout and then fails as busy.
func (c *Consumer) expiryError(r *PopRequest, arrived time.Time) error {
	switch {
	case r.mayExpire() && (r.repeated || r.Group == ident.QueueMode || c.waiting.IsSubscribed(r.Queue, r.Group)):
		return errLate
	case time.Since(arrived) >= c.cfg.AcquireTimeout:
		return batch.ErrBusy
	}
	return nil
}
