package regent

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"regent.local/regent/api/sdk/go/rest"
)

// StepFailedError is the error of a step that has failed for good. It is made from the journal, so it is the same in every
// run, and does not wrap the step's own error. A handler that returns or wraps it makes a dead letter at once.
type StepFailedError struct {
	// Name is that of the step, and Text that of its error.
	Name, Text string
	// ErrorType is the first type in the error's tree that only wrapping has not made, such as "net.OpError". It is empty
	// if there is none, as after errors.New. After a timeout, it is "regent.ErrTimeout".
	ErrorType string
}

// Error names the step and its error.
func (e *StepFailedError) Error() string {
	return fmt.Sprintf("step %q has failed: %s", e.Name, e.Text)
}

// LastAttempt reports whether an error would make a dead letter of the job whose handler has received ctx. Unlike
// Message.LastAttempt, it is current after a step, whose result or final failure gives the job all of its attempts again.
// With the context of a step that has [StepRetryLimit], it reports whether that step has no retry left.
func LastAttempt(ctx context.Context) bool {
	j := runningJobOf(ctx)
	if s, found := ctx.Value(stepKey{}).(*runningStep); found && s.retryLimit != nil && s.run != nil && s.run.job == j {
		return int(orZero(s.run.retrying[s.call.entryKey].Errors)) >= *s.retryLimit
	}
	return j != nil && j.worker.attemptOf(j.delivery).isLast
}

// stepError ends an attempt with a step's error that is not final.
type stepError struct {
	error
	// delayMs is set if the error uses none of the task's retries.
	delayMs *int32
}

func (e *stepError) Unwrap() error { return e.error }

// tracedError has the stack trace of an error that it does not wrap.
type tracedError struct {
	error
	stack string
}

func (e *tracedError) Unwrap() error { return e.error }

func errorType(err error) string {
	if errors.Is(err, ErrTimeout) {
		return "regent.ErrTimeout"
	}
	name := strings.TrimPrefix(fmt.Sprintf("%T", err), "*")
	if _, isDelay := err.(*delayError); !isDelay && !strings.HasPrefix(name, "fmt.") && !strings.HasPrefix(name, "errors.") {
		return name
	}
	wrapped := []error{errors.Unwrap(err)}
	if joined, ok := err.(interface{ Unwrap() []error }); ok {
		wrapped = joined.Unwrap()
	}
	for _, inner := range wrapped {
		if inner != nil && errorType(inner) != "" {
			return errorType(inner)
		}
	}
	return ""
}

// recordError returns the step's entry if it has ended, and otherwise stops the run.
func (s *runningStep) recordError(ctx context.Context, err error) (entry rest.JournalEntry, _ error) {
	r, w := s.run, s.run.worker
	w.setHold(err, r.delivery) // now, because other steps may still run, and the handler may catch a final error
	if stopped := r.stopReason(); errors.Is(stopped, ErrDead) {
		return entry, stopped
	}
	if IsPostponed(err) {
		return entry, r.stop(fmt.Errorf("%w: %w", ErrSuspended, err))
	}
	// The error is that of an interruption: by a cancellation, a lost lease or the end of the grace period.
	if r.ctx.Err() != nil && !r.hasTimedOut() {
		return entry, r.stop(err)
	}
	if errors.Is(err, ErrDead) && w.stopping.Err() != nil { // no error of a step is final during a stop
		return entry, r.stop(suspension(0))
	}
	_, isDelayed := errors.AsType[*delayError](err)
	mayRetry := !errors.Is(err, ErrDead) && (isDelayed || w.mayRetry(err))
	mayBeFinal := !mayRetry || s.retryLimit != nil || w.attemptOf(r.delivery).isLast
	if (mayBeFinal || w.stopping.Err() != nil) && w.stopExcuses(err, r.delivery) {
		return entry, s.retry(err, new(int32(0)))
	}
	response, sendErr := r.sendShared(ctx, actionRecord, map[string]any{
		"name": s.name, "error": strings.ToValidUTF8(errorText(err), "\uFFFD"), "errorType": optional(errorType(err)),
		"call": s.call.order, "mayRetry": mayRetry, "retryLimit": s.retryLimit,
	})
	if sendErr != nil {
		return entry, sendErr
	}
	ended := cmp.Or(response.Earlier, response.Failure)
	if ended == nil {
		return entry, s.retry(err, response.RetryAfterMs)
	}
	if response.Failure != nil {
		w.Logger.Warn("regent: step has failed for good", append(w.messageAttrs(r.message()), "step", s.name, "error", err)...)
		s.stack = stackText(err)
	}
	r.noteRecorded(response)
	return *ended, nil
}

// retry stops the run so that its attempt ends with err. The handler gets a suspension, which does not wrap err.
func (s *runningStep) retry(err error, delayMs *int32) error {
	r := s.run
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.stepError == nil {
		r.stepError = &stepError{err, delayMs}
	}
	return r.stopLocked(fmt.Errorf("step %q will be retried after the error %q: %w", s.name, err, suspension(0)))
}

// apply makes an ack that of an error which uses none of the task's retries, if e is one.
func (e *stepError) apply(ack *rest.AckItem) {
	if e.delayMs != nil {
		ack.Status = new("retry")
		(&delayError{delay: time.Duration(*e.delayMs) * time.Millisecond}).apply(ack)
	}
}

// receivedFailure is an error that a call has returned from the journal.
type receivedFailure struct {
	key   entryKey
	err   error
	stack string
	// isPast means that a step, a spawn or a use of the mailbox has begun since, which may depend on it.
	isPast bool
}

func (r *jobRun) noteFailure(f receivedFailure) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.failures = append(r.failures, f)
}

// fail marks the failures that a redrive may forget, and returns the error with which the attempt ends. The run has ended.
func (r *jobRun) fail(err error) error {
	hasMarkedWait := false
	for _, f := range slices.Backward(r.failures) {
		if f.isPast || f.key.isWait() && hasMarkedWait {
			continue
		}
		hasMarkedWait = hasMarkedWait || f.key.isWait()
		if _, err := r.send(r.ctx, r.worker.client.ReopenEntryWithBody, f.key.members()); err != nil {
			return err
		}
	}
	if isReplayedFailure(err) {
		err = misuse("%w", err)
	}
	i := slices.IndexFunc(r.failures, func(f receivedFailure) bool { return errors.Is(err, f.err) })
	if i < 0 {
		return err
	}
	if r.failures[i].isPast {
		err = fmt.Errorf("%w (later steps have run, so a redrive needs FromStep)", err)
	}
	return &tracedError{err, r.failures[i].stack}
}

// isReplayedFailure reports whether err comes from an entry of the journal, so that a retry would get it again.
func isReplayedFailure(err error) bool {
	_, stepFailed := errors.AsType[*StepFailedError](err)
	_, childFailed := errors.AsType[*ChildFailedError](err)
	return stepFailed || childFailed || errors.Is(err, ErrSignalTimeout) || errors.Is(err, ErrChildTimeout)
}
