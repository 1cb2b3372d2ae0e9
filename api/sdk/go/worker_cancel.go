package regent

import (
	"context"
	"errors"
	"slices"
	"time"

	"regent.local/regent/api/sdk/go/rest"
)

const (
	// cancelInterval is how often a worker asks whether the messages of its leases have been canceled.
	cancelInterval = 2 * time.Second
	// cancelAge is the age from which it asks about a lease, so that quick handlers cause no requests.
	cancelAge = 1500 * time.Millisecond
	// cancelTimeout limits a request, so that a lost one does not delay the next for long.
	cancelTimeout = 3 * time.Second
	// cancelPause is how long it does not ask after a server has rejected the request.
	cancelPause = time.Minute
	// maxRanges is the server's limit for one request.
	maxRanges = 10000
)

// ErrJobCanceled is the cause of a handler's context if a cancellation interrupts it. It is also the error of the next step,
// wait or spawn of a canceled job.
var ErrJobCanceled = errors.New("the job was canceled")

// JobCanceled reports whether the job whose handler has received ctx is known to be canceled, which takes a few seconds. If its
// task or that of an ancestor has OnCancel, ctx stays active, so a handler that can give up early must ask.
func JobCanceled(ctx context.Context) bool {
	j := runningJobOf(ctx)
	return j != nil && j.worker.isCanceled(j.delivery) || context.Cause(ctx) == ErrJobCanceled
}

// isCanceled reports whether a call has a message that is known to be canceled, whether or not that interrupts it.
func (w *worker) isCanceled(d delivery) bool {
	if w.client.isCaptured() {
		return w.client.store.IsCanceling(orZero(d.messages()[0].Offset))
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	return d.lease.hasCanceled(d.from, d.to)
}

// callContext is the context of a runner's calls. It is replaced only when it has been canceled, so it costs a call nothing.
type callContext struct {
	context.Context
	cancel context.CancelCauseFunc
}

// hasCanceled reports whether a message from i to before end is known to be canceled. The mutex must be held.
func (l *lease) hasCanceled(i, end int) bool {
	return l.canceled != nil && slices.Contains(l.canceled[i:end], true)
}

// markCanceled notes that message i is canceled. The mutex must be held.
func (l *lease) markCanceled(i int) {
	if l.canceled == nil {
		l.canceled = make([]bool, len(l.messages))
	}
	l.canceled[i] = true
}

// watchCancellations runs until ctx is done. It reports no errors, because the pops and renewals report an outage.
func (w *worker) watchCancellations(ctx context.Context) {
	hasRoute := false // so a proxy's refusal is an outage
	for sleep(ctx, cancelInterval) {
		var held []*lease
		w.mu.Lock()
		for _, l := range w.dispatcher.running {
			if time.Since(l.granted) >= cancelAge {
				held = append(held, l)
			}
		}
		w.mu.Unlock()
		for leases := range slices.Chunk(held, maxRanges) {
			err := w.readCancellations(ctx, leases)
			hasRoute = hasRoute || err == nil
			if rejected(err) && !(hasRoute && isProxyRefusal(err)) {
				sleep(ctx, cancelPause)
				break
			}
		}
	}
}

// readCancellations marks the canceled messages of some leases, and interrupts the calls that have one whose cancellation is
// not deferred.
func (w *worker) readCancellations(ctx context.Context, leases []*lease) error {
	ctx, cancel := context.WithTimeout(ctx, cancelTimeout)
	defer cancel()
	body := rest.CancellationsRequest{ConsumerGroup: optional(w.Group)}
	for _, l := range leases {
		body.Ranges = append(body.Ranges, rest.OffsetRange{
			PartitionID: l.lane.partition.String(), FirstOffset: orZero(l.messages[0].Offset), LastOffset: orZero(l.messages[len(l.messages)-1].Offset),
		})
	}
	response, err := receive[rest.CancellationsResponse](w.client.ListCancellations(ctx, body))
	if len(response.Canceled) == 0 {
		return err
	}
	type place struct {
		partition string
		offset    int64
	}
	deferred := map[place]bool{}
	for _, m := range response.Canceled {
		deferred[place{m.PartitionID, m.Offset}] = orZero(m.Deferred)
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	for k, l := range leases {
		for i := range l.messages {
			isDeferred, isCanceled := deferred[place{body.Ranges[k].PartitionID, orZero(l.messages[i].Offset)}]
			if !isCanceled {
				continue
			}
			l.markCanceled(i)
			isInCall := !l.finished() && l.call >= callStarted && i >= l.completed && i < l.completed+w.callSize(l)
			if isInCall && !isDeferred {
				l.context.cancel(ErrJobCanceled)
			}
		}
	}
	return nil
}

// canceledAck returns the ack for the first message of a call that had a canceled message and has not succeeded, or else
// nil. The server drops a canceled message. Any other is postponed for no time, which counts no attempt but keeps its
// token. The mutex must be held.
func (l *lease) canceledAck(i, end int) *rest.AckItem {
	if !l.hasCanceled(i, end) {
		return nil
	}
	ack := l.newAck(i, "retry")
	if !l.canceled[i] {
		ack.Unstarted, ack.RetryAfterMs = new(true), new(int32(0))
	}
	return ack
}
