package batch

import (
	"cmp"
	"errors"
	"time"

	"regent.local/regent/db/dberr"
	"regent.local/regent/db/panics"
)

// maxHold is how long a push or ack waits for a running call before it gets its own.
const maxHold = 30 * time.Millisecond

// How long a batch waits for a wait slot before it is sent without one.
const (
	firstRetryPause = 50 * time.Millisecond
	maxRetryPause   = time.Second
)

// Retry says how to send a batch again.
type Retry int

// The ways to retry.
const (
	RetryWaiting    Retry = iota + 1 // alone in a wait slot, or with others without waiting for locks
	RetrySeparately                  // one call per entry
	RetryDetached                    // each entry like RetryWaiting, while the later entries of its key go ahead
)

// Handler connects a Dispatcher to the database. Send and CanJoin are required.
type Handler[W any] struct {
	// Send makes one call. On success every batch has its results, except those returned for a
	// retry. Unless wait is set, it skips locked rows where it can.
	Send func(batches []*Batch[W], wait bool) (map[*Batch[W]]Retry, error)
	// CanJoin reports whether an entry may be added to a batch.
	CanJoin func(*Batch[W], *Entry[W]) bool
	// Divert returns the batches to send now. It must Finish or Flush the others.
	Divert func([]*Batch[W]) []*Batch[W]
	// Fail handles batches whose call failed. By default their entries get the error.
	Fail func([]*Batch[W], error)
	// Finished observes each batch just before its entries complete.
	Finished func(*Batch[W])
	// Keys limits the batches of one call. 0 means MaxKeys.
	Keys int
}

// Dispatcher is a Batcher that isolates failures. A failing batch does not fail the others in its
// call, and a batch that needs a locked row waits for it separately, in one of a few wait slots.
type Dispatcher[W any] struct {
	*Batcher[W]
	handler   Handler[W]
	waitSlots chan struct{}
	trying    chan struct{} // held during the calls of retryWithoutSlot
}

// NewDispatcher returns a Dispatcher with the default limits on items and bytes.
func NewDispatcher[W any](cfg Config, handler Handler[W]) *Dispatcher[W] {
	if handler.Fail == nil {
		handler.Fail = failAll[W]
	}
	send := handler.Send
	handler.Send = func(batches []*Batch[W], wait bool) (retry map[*Batch[W]]Retry, err error) {
		err = panics.Catch(cfg.Log, func() (err error) {
			retry, err = send(batches, wait)
			return err
		})
		return retry, err
	}
	d := &Dispatcher[W]{handler: handler, waitSlots: make(chan struct{}, cfg.WaitSlots), trying: make(chan struct{}, 1)}
	limits := Limits{Keys: cmp.Or(handler.Keys, MaxKeys), Items: MaxItems, Bytes: MaxBytes, Hold: min(maxHold, cfg.Timeout/2)}
	d.Batcher = New(cfg, limits, d.Flush, handler.CanJoin)
	return d
}

func failAll[W any](batches []*Batch[W], err error) {
	for _, b := range batches {
		b.Fail(err)
	}
}

// AcquireWaitSlot reserves a slot for a call that may wait for locks. It returns false on timeout.
func (d *Dispatcher[W]) AcquireWaitSlot() bool { return d.acquireWithin(d.timeout) }

func (d *Dispatcher[W]) acquireWithin(timeout time.Duration) bool {
	select {
	case d.waitSlots <- struct{}{}:
		return true
	case <-time.After(timeout):
		return false
	}
}

// ReleaseWaitSlot frees a slot of AcquireWaitSlot.
func (d *Dispatcher[W]) ReleaseWaitSlot() { <-d.waitSlots }

// Flush sends batches and finishes each of them, now or after a retry.
func (d *Dispatcher[W]) Flush(batches []*Batch[W]) {
	if d.handler.Divert != nil {
		if batches = d.handler.Divert(batches); len(batches) == 0 {
			return
		}
	}
	retry, err := d.handler.Send(batches, false)
	deadline := time.Now().Add(d.timeout)
	switch {
	case err == nil:
	case errors.Is(dberr.From(err), dberr.ErrRetry) && len(batches) > 1:
		for _, b := range batches {
			d.retryLater(deadline, RetryWaiting, b)
		}
		return
	case isolate(err) && len(batches) > 1:
		d.Flush(batches[:len(batches)/2])
		d.Flush(batches[len(batches)/2:])
		return
	case isolate(err) && len(batches[0].Entries) > 1:
		retry = map[*Batch[W]]Retry{batches[0]: RetrySeparately}
	default:
		d.handler.Fail(batches, err)
	}
	byQueue := map[string][]*Batch[W]{} // so that many locked batches of one queue do not delay those of another
	for _, b := range d.settle(deadline, batches, retry) {
		byQueue[b.Key.Queue] = append(byQueue[b.Key.Queue], b)
	}
	for _, locked := range byQueue {
		d.retryLater(deadline, RetryWaiting, locked...)
	}
}

// settle finishes the batches of a call or starts their retry, except for those that must wait for a lock, which it returns.
func (d *Dispatcher[W]) settle(deadline time.Time, batches []*Batch[W], retry map[*Batch[W]]Retry) (locked []*Batch[W]) {
	for _, b := range batches {
		switch retry[b] {
		case RetryWaiting:
			locked = append(locked, b)
		case RetryDetached:
			locked = append(locked, d.detach(b)...)
		case RetrySeparately:
			d.retryLater(deadline, RetrySeparately, b)
		default:
			d.Finish(b)
		}
	}
	return locked
}

// Finish completes a batch that has its results.
func (d *Dispatcher[W]) Finish(b *Batch[W]) {
	if d.handler.Finished != nil {
		d.handler.Finished(b)
	}
	d.Batcher.Finish(b)
}

// retryLater retries each batch of a call when a wait slot becomes free. Open transactions can occupy all slots, and a call
// for each batch can take too long. With RetryWaiting, the remaining batches are therefore sent without a slot at growing intervals.
func (d *Dispatcher[W]) retryLater(deadline time.Time, how Retry, batches ...*Batch[W]) {
	d.tasks.Go(func() {
		for pause := firstRetryPause; len(batches) > 0 && time.Now().Before(deadline); pause = min(2*pause, maxRetryPause) {
			resendAt := time.Now().Add(min(pause, time.Until(deadline)))
			for ; len(batches) > 0 && d.acquireWithin(time.Until(resendAt)); batches = batches[1:] {
				d.retryInSlot(how, batches[0])
			}
			if len(batches) > 0 && how == RetryWaiting {
				batches = d.retryWithoutSlot(deadline, batches)
			}
		}
		failAll(batches, ErrBusy)
		d.settle(deadline, batches, nil)
	})
}

// retryInSlot retries a batch on its own goroutine, and then releases the wait slot that the caller has acquired.
func (d *Dispatcher[W]) retryInSlot(how Retry, b *Batch[W]) {
	d.tasks.Go(func() {
		defer d.Finish(b)
		defer d.ReleaseWaitSlot()
		if how != RetryWaiting || !d.sendWaiting(b) {
			d.sendSeparately(b)
		}
	})
}

// retryWithoutSlot sends batches without waiting for locks, and returns those that the caller still has to retry.
//
// It alternates between one call for all of them and a call for each. The first is fast once the lock has ended. The second
// is needed because one batch can cause the others to be reported as locked: a call creates all of its new partitions or
// none, and stores nothing if a part of a spread push is locked.
func (d *Dispatcher[W]) retryWithoutSlot(deadline time.Time, batches []*Batch[W]) (locked []*Batch[W]) {
	for len(batches) > 0 && time.Now().Before(deadline) {
		select {
		case d.trying <- struct{}{}:
		case d.waitSlots <- struct{}{}: // a slot became free while another retry had its turn
			d.retryInSlot(RetryWaiting, batches[0])
			batches = batches[1:]
			continue
		case <-time.After(time.Until(deadline)):
			continue
		}
		began := time.Now()
		if len(batches) > 1 {
			batches = d.resend(deadline, batches...)
		}
		// The single calls get most of the time, however slow the database is. Then other retries have their turn.
		end := time.Now().Add(min(firstRetryPause+5*time.Since(began), maxRetryPause, time.Until(deadline)))
		for ; len(batches) > 0 && time.Now().Before(end); batches = batches[1:] {
			locked = append(locked, d.resend(deadline, batches[0])...)
		}
		<-d.trying
	}
	return append(locked, batches...)
}

// resend makes one call of retryWithoutSlot, and returns the batches that the caller still has to retry.
func (d *Dispatcher[W]) resend(deadline time.Time, batches ...*Batch[W]) []*Batch[W] {
	retry, err := d.handler.Send(batches, false)
	switch {
	case err == nil:
	case errors.Is(dberr.From(err), dberr.ErrRetry) || isolate(err) && len(batches) > 1:
		return batches
	case isolate(err) && len(batches[0].Entries) > 1:
		retry = map[*Batch[W]]Retry{batches[0]: RetrySeparately}
	default:
		d.handler.Fail(batches, err)
		retry = nil
	}
	return d.settle(deadline, batches, retry)
}

// sendWaiting sends one batch alone. It returns false if the entries must be sent separately.
func (d *Dispatcher[W]) sendWaiting(b *Batch[W]) bool {
	retry, err := d.handler.Send([]*Batch[W]{b}, true)
	switch {
	case err == nil:
		return retry[b] == 0
	case isolate(err) && len(b.Entries) > 1:
		return false
	}
	d.handler.Fail([]*Batch[W]{b}, err)
	return true
}

func (d *Dispatcher[W]) sendSeparately(b *Batch[W]) {
	for _, one := range b.split() {
		retry, err := d.handler.Send([]*Batch[W]{one}, true)
		if err == nil && retry[one] != 0 { // Send may have corrected an assumption
			retry, err = d.handler.Send([]*Batch[W]{one}, true)
		}
		if err != nil {
			d.handler.Fail([]*Batch[W]{one}, err)
		} else if retry[one] != 0 {
			one.Fail(ErrBusy)
		}
	}
}

// isolate reports whether one batch may have caused the error of the whole call.
// A call that panicked may have been committed.
func isolate(err error) bool { return !dberr.Retryable(err) && !errors.Is(err, panics.ErrPanicked) }
