package regent

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"sync"
	"sync/atomic"
	"time"

	"regent.local/regent/api/sdk/go/rest"
)

const (
	// ackInterval is how often completed messages are acknowledged while a batch is in progress.
	ackInterval = 100 * time.Millisecond
	// finalAckTimeout is how long an ack may take once the grace period is over.
	finalAckTimeout = 5 * time.Second
	// maxBackoff limits the delay, which the server takes as 32 bits of milliseconds.
	maxBackoff = 24 * time.Hour
)

// lease is one popped batch, which belongs to a single partition.
type lease struct {
	*worker
	id       string
	messages []rest.PoppedMessage
	// abandoned is set when the lease is lost or an ack has failed. No further handler starts.
	abandoned atomic.Bool

	mu      sync.Mutex // held during an ack request, so that acks arrive in order
	pending []rest.AckItem
	err     error // ends Consume
}

// process handles and acknowledges the messages until one fails or ctx is done.
func (l *lease) process(ctx, handlerCtx context.Context) error {
	l.add(l.handleAll(ctx, handlerCtx))
	l.flush(handlerCtx)
	return l.err
}

// handleAll keeps the lease alive while it runs the handlers. It returns the ack that ends the
// lease; after any status but "completed" the server releases the rest of the batch.
func (l *lease) handleAll(ctx, handlerCtx context.Context) rest.AckItem {
	active, finish := context.WithCancel(context.WithoutCancel(ctx))
	var background sync.WaitGroup
	defer background.Wait()
	defer finish()
	background.Go(func() {
		for sleep(active, l.Lease/3) && !l.abandoned.Load() {
			l.renew(active)
		}
	})
	ackEarly := distinctIDs(l.messages)
	background.Go(func() {
		for ackEarly && sleep(active, ackInterval) {
			l.flush(handlerCtx)
		}
	})
	for i := 0; ; i++ {
		if ctx.Err() != nil || l.abandoned.Load() {
			return newAck(&l.messages[i], "retry")
		}
		ack := l.handleOne(handlerCtx, i)
		if *ack.Status != "completed" || i == len(l.messages)-1 {
			return ack
		}
		l.add(ack)
		if ackEarly && l.messages[0].DeliveryAttempt > 1 {
			l.flush(handlerCtx) // the next message may have crashed the previous consumer
		}
	}
}

// distinctIDs reports whether a batch can be acknowledged in parts. If an ID occurs twice, a
// retried ack of its first occurrence would complete the second.
func distinctIDs(messages []rest.PoppedMessage) bool {
	ids := make(map[string]bool, len(messages))
	for i := range messages {
		ids[messages[i].TransactionID] = true
	}
	return len(ids) == len(messages)
}

func (l *lease) handleOne(ctx context.Context, i int) rest.AckItem {
	m := &l.messages[i]
	err := l.handle(ctx, m)
	if err == nil {
		return newAck(m, "completed")
	}
	if ctx.Err() != nil {
		l.report("handler canceled", err, m)
		return newAck(m, "retry")
	}
	l.report("handler failed", err, m)
	ack := newAck(m, "failed")
	ack.Error = new(errorText(err))
	switch {
	case errors.Is(err, ErrDead):
		ack.Status = new("dlq")
	case i == 0:
		ack.DefaultRetryAfterMs = new(backoffMs(l.Backoff, m.DeliveryAttempt))
	default: // DeliveryAttempt counts the attempts at the batch's first message
		ack.DefaultRetryAfterMs = new(backoffMs(l.Backoff, 1))
	}
	return ack
}

// backoffMs returns 1, 4, 16 or 64 times first, plus up to 25% of jitter.
func backoffMs(first time.Duration, attempt int64) int32 {
	delay := min(first, maxBackoff) << (2 * min(max(attempt-1, 0), 3))
	return int32(min(delay+rand.N(delay/4+1), maxBackoff).Milliseconds())
}

func newAck(m *rest.PoppedMessage, status string) rest.AckItem {
	return rest.AckItem{TransactionID: &m.TransactionID, PartitionID: new(m.PartitionID.String()), LeaseID: &m.LeaseID, Status: &status}
}

func (l *lease) add(ack rest.AckItem) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.pending = append(l.pending, ack)
}

// flush sends the pending acks. It retries until ctx is done, and always makes one attempt.
func (l *lease) flush(ctx context.Context) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if len(l.pending) == 0 || l.abandoned.Load() {
		return
	}
	requestCtx, cancel := outlive(ctx, finalAckTimeout)
	defer cancel()
	err := l.retry(ctx, func() error { return l.send(requestCtx) })
	l.pending = nil
	if err != nil {
		l.abandon("ack failed", err)
		if ctx.Err() == nil {
			l.err = err
		}
	}
}

func (l *lease) send(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, responseTimeout)
	defer cancel()
	r, err := l.client.AckBatchWithResponse(ctx, rest.AckBatchRequest{Acknowledgments: l.pending, ConsumerGroup: optional(l.Group)})
	if err != nil {
		return err
	}
	if r.JSON200 != nil {
		for _, result := range *r.JSON200 {
			if result.Error != nil {
				l.lost(*result.Error)
			}
		}
	}
	return Check(r.HTTPResponse, r.Body)
}

// renew makes one attempt to extend the lease.
func (l *lease) renew(ctx context.Context) {
	requestCtx, cancel := context.WithTimeout(ctx, max(l.Lease/4, time.Second))
	defer cancel()
	r, err := l.client.ExtendLeaseWithResponse(requestCtx, l.id, rest.ExtendRequest{Seconds: new(int32(l.Lease.Seconds()))})
	if err == nil {
		err = Check(r.HTTPResponse, r.Body)
	}
	switch {
	case ctx.Err() != nil: // the batch is finished
	case err != nil:
		l.report("lease renewal failed", err, nil)
	case r.JSON200 != nil && !r.JSON200.Success:
		l.lost("it could not be renewed")
	}
}

func (l *lease) lost(reason string) {
	l.abandon("lease lost", fmt.Errorf("%w on partition %q: %s", ErrLeaseLost, l.messages[0].Partition, reason))
}

func (l *lease) abandon(what string, err error) {
	if !l.abandoned.Swap(true) {
		l.report(what, err, nil)
	}
}
