package regent

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"time"

	"regent.local/regent/api/sdk/go/rest"
)

// ErrTimeout is the error of a handler that has run for longer than Consumer.Timeout, and the cause of its context.
// The error of a step that has outlasted that time or its [StepTimeout] wraps it too.
var ErrTimeout = errors.New("the handler timed out")

// Hold extends the delay of [Postpone] or [RetryAfter] to other jobs, none of which starts on any worker until it is over.
// Running jobs finish, and waiting ones use no attempt. A hold is extended and never shortened. Resuming the task lifts it.
type Hold string

const (
	// HoldTask holds all jobs of the task, or for a handler of events, all messages of its group in the queue.
	HoldTask Hold = "task"
	// HoldKey holds the jobs with the same partition key. For a job without one, the worker reports an error instead.
	HoldKey Hold = "key"
)

// widestHold returns the hold that includes all others, or "" if there is none.
func widestHold(holds []Hold) Hold {
	if slices.Contains(holds, HoldTask) {
		return HoldTask
	}
	return cmp.Or(holds...)
}

// delayError is a handler's request to redeliver its message after a delay.
type delayError struct {
	delay time.Duration
	cause error // nil if the message is postponed
	hold  Hold
}

func (e *delayError) Error() string {
	if e.cause == nil {
		return fmt.Sprint("postponed for ", e.delay)
	}
	return e.cause.Error()
}

func (e *delayError) Unwrap() error { return e.cause }

// apply gives an ack the delay. Beyond 24 days, where the milliseconds end, the seconds replace them.
func (e *delayError) apply(ack *rest.AckItem) {
	ack.RetryAfterMs = new(int32(min(max(e.delay.Milliseconds(), 0), math.MaxInt32)))
	if e.delay.Milliseconds() > math.MaxInt32 {
		ack.RetryAfterSeconds = new(int32(min(wholeSeconds(e.delay), math.MaxInt32)))
	}
}

// RetryAfter returns an error for a handler to return. The attempt fails with err, and the message is redelivered
// after delay instead of the usual back-off. With a [Hold], other jobs wait too.
func RetryAfter(delay time.Duration, err error, hold ...Hold) error {
	if err == nil {
		err = fmt.Errorf("retry after %v", delay)
	}
	return &delayError{delay, err, widestHold(hold)}
}

// Postpone returns an error for a handler to return. The message is redelivered after delay with the same Attempt, and
// no failure is counted. In an ordered queue, the rest of its partition waits too. With a [Hold], so do other jobs.
func Postpone(delay time.Duration, hold ...Hold) error {
	return &delayError{delay: delay, hold: widestHold(hold)}
}

// IsPostponed reports whether err comes from Postpone, and so is not a failure.
func IsPostponed(err error) bool {
	request, delayed := errors.AsType[*delayError](err)
	return delayed && request.cause == nil
}

func timeoutError(limit time.Duration) error { return fmt.Errorf("%w after %v", ErrTimeout, limit) }

// settledTimeout is the result of a call whose timeout has been dealt with by the steps that were running.
type settledTimeout struct{ error }

func (e settledTimeout) Unwrap() error { return e.error }

// withTimeout cancels h's context after limit, and then makes the call fail however it ends, except with a settledTimeout.
func withTimeout(h handler, limit time.Duration) handler {
	return func(ctx context.Context, d delivery) error {
		ctx, cancel := context.WithTimeoutCause(ctx, limit, ErrTimeout)
		defer cancel()
		err := h(ctx, d)
		if _, isSettled := err.(settledTimeout); !isSettled && context.Cause(ctx) == ErrTimeout {
			return timeoutError(limit)
		}
		return err
	}
}
