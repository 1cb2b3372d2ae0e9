package regent

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"runtime"
	"runtime/pprof"
	"slices"
	"strings"
	"time"

	"regent.local/regent/api/sdk/go/rest"
)

// AbandonedError is returned by Consume if it ends while abandoned handlers are still running. Nothing can stop
// them, and their messages will be delivered again, so end the process.
type AbandonedError struct {
	// Messages has the message of each handler, or the first one of its batch.
	Messages []rest.PoppedMessage
}

// Error names the messages.
func (e *AbandonedError) Error() string {
	names := make([]string, len(e.Messages))
	for i, m := range e.Messages {
		names[i] = fmt.Sprintf("message %q of partition %q", m.TransactionID, m.Partition)
	}
	return "abandoned handlers are still running, so end the process: " + strings.Join(names, ", ")
}

// hangError is the failure of an abandoned call.
type hangError struct {
	cause error // the timeout or the cancellation
	stack string
}

func (e *hangError) Error() string { return fmt.Sprintf("%v, and was abandoned", e.cause) }

func (e *hangError) Unwrap() error { return e.cause }

// errGoexit is the failure of a handler that calls runtime.Goexit, as testing.T.FailNow does.
var errGoexit = errors.New("the handler called runtime.Goexit")

var errHandlerCanceled = fmt.Errorf("the handler went on after %w", ErrJobCanceled)

// leaseLabel is the profiler label by which the goroutines of a call are found.
const leaseLabel = "regent.lease"

// abandoning returns a handler that runs h in another goroutine, and abandons it when the grace period has
// passed after its timeout or its cancellation.
func (w *worker) abandoning(h handler) handler {
	return func(ctx context.Context, d delivery) error {
		ctx, cancel := context.WithCancelCause(ctx)
		defer cancel(nil)
		err, returned := errGoexit, make(chan struct{})
		go pprof.Do(ctx, pprof.Labels(leaseLabel, d.lease.id), func(ctx context.Context) {
			defer close(returned)
			err = h(ctx, d)
		})
		if cause := w.awaitCall(ctx, returned); cause != nil {
			w.setCall(d.lease, callTimedOut)
			if !closesWithin(returned, w.Grace) {
				cancel(ErrTimeout) // the call may still be in its middleware, to which the timeout does not apply
				return w.abandon(d, returned, cause)
			}
		}
		if err == errGoexit {
			runtime.Goexit()
		}
		return err
	}
}

// awaitCall returns nil when a call has returned, or else the reason why its grace period begins.
func (w *worker) awaitCall(ctx context.Context, returned <-chan struct{}) error {
	timeout, done := time.After(w.Timeout), ctx.Done()
	for {
		select {
		case <-returned:
			return nil
		case <-timeout:
			return timeoutError(w.Timeout)
		case <-done:
			if context.Cause(ctx) == ErrJobCanceled {
				return errHandlerCanceled
			}
			done = nil // after a stop, the handler still has its timeout
		}
	}
}

func closesWithin(c <-chan struct{}, d time.Duration) bool {
	select {
	case <-c:
	case <-time.After(d):
	}
	return isClosed(c)
}

// abandon gives up a call and returns its failure. With ReleaseAbandoned it returns at once. Otherwise it hands the slot
// to another runner and keeps the lease, until the handler returns or the dispatcher lets the partition go.
func (w *worker) abandon(d delivery, returned <-chan struct{}, cause error) error {
	l, m := d.lease, &d.lease.messages[d.from]
	failure := &hangError{cause: cause, stack: stackOfLease(l.id)}
	w.setCall(l, callAbandoned)
	w.report("handler abandoned", failure, nil, "partition", m.Partition, "transactionId", m.TransactionID)
	w.trackAbandoned(m, returned)
	if l.has("alone") {
		w.renewer.confirm(w.stopping, l) // from now on, another handler can crash the process
	}
	process.leave(&l.pass)
	if w.ReleaseAbandoned {
		return failure
	}
	replaced := make(chan struct{})
	defer close(replaced)
	w.runners.Go(func() { w.runLeases(replaced) })
	select {
	case <-returned:
	case <-w.dispatcher.setAside(l):
		w.setCall(l, callOutlived)
	}
	return failure
}

// abandonedCall is an abandoned handler that may still be running.
type abandonedCall struct {
	message  *rest.PoppedMessage
	returned <-chan struct{}
}

// trackAbandoned adds a call, and stops the worker if that makes too many.
func (w *worker) trackAbandoned(m *rest.PoppedMessage, returned <-chan struct{}) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.abandoned = append(w.abandoned, abandonedCall{m, returned})
	if running := w.stillAbandoned(); running != nil && len(running.Messages) >= w.MaxAbandoned {
		w.tooMany = running
		w.stop()
	}
}

// stillAbandoned returns the error for the abandoned handlers that are running, or nil. The mutex must be held.
func (w *worker) stillAbandoned() *AbandonedError {
	w.abandoned = slices.DeleteFunc(w.abandoned, func(call abandonedCall) bool { return isClosed(call.returned) })
	if len(w.abandoned) == 0 {
		return nil
	}
	err := &AbandonedError{}
	for _, call := range w.abandoned {
		err.Messages = append(err.Messages, *call.message)
	}
	return err
}

// result returns the error of a worker that has ended.
func (w *worker) result() error {
	w.mu.Lock()
	defer w.mu.Unlock()
	switch abandoned := cmp.Or(w.stillAbandoned(), w.tooMany); {
	case abandoned == nil:
		return w.err
	case w.err == nil:
		return abandoned
	default:
		return errors.Join(w.err, abandoned)
	}
}

func isClosed(c <-chan struct{}) bool {
	select {
	case <-c:
		return true
	default:
		return false
	}
}

// stackOfLease returns the stacks of the goroutines that a lease's handler has started or runs in. Unlike
// runtime.Stack, the profile shows their labels.
func stackOfLease(id string) string {
	var profile bytes.Buffer
	_ = pprof.Lookup("goroutine").WriteTo(&profile, 1) // a buffer cannot fail
	var stacks []string
	for record := range strings.SplitSeq(profile.String(), "\n\n") {
		if _, labeled, found := strings.Cut(record, fmt.Sprintf("%q:%q", leaseLabel, id)); found {
			_, frames, _ := strings.Cut(labeled, "\n")
			stacks = append(stacks, frames)
		}
	}
	return strings.Join(stacks, "\n\n")
}
