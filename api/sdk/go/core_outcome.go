package regent

import (
	"context"
	"errors"
	"fmt"
	"math"
	"time"

	"regent.local/regent/api/sdk/go/rest"
)

// ErrTimeout is the error of a handler that has run for longer than Consumer.Timeout, and the cause of its context.
// The error of a step that has outlasted that time or its [StepTimeout] wraps it too.
var ErrTimeout = errors.New("the handler timed out")

// delayError is a handler's request to redeliver its message after a delay.
type delayError struct {
	delay time.Duration
	cause error // nil if the message is postponed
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
// after delay instead of the usual back-off.
func RetryAfter(delay time.Duration, err error) error {
	if err == nil {
		err = fmt.Errorf("retry after %v", delay)
	}
	return &delayError{delay, err}
}

// Postpone returns an error for a handler to return. The message is redelivered after delay with the same Attempt, and
// no failure is counted. In an ordered queue, the rest of its partition waits too.
func Postpone(delay time.Duration) error { return &delayError{delay: delay} }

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
