package regent

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"time"

	"github.com/google/uuid"

	"regent.local/regent/api/sdk/go/rest"
)

// Step calls run and records its result in the job's journal, or returns the recorded result if the job replays. It needs a
// task with Steps, and a name of up to 255 characters that no other step of the job has. A step runs at least once; see
// [StepKey]. Even its first result passes through JSON, and may have up to 1 MiB.
//
// After an error or a panic in run, Step returns [ErrSuspended], and the job is retried from this step. The step fails for good
// when its retries are used up, when RetryOn rejects the error, or when that wraps [ErrDead]. Step then returns a
// [*StepFailedError]. A result or such a failure gives the job all of its attempts again. Under [Task.Call], nothing is
// recorded, and the first error is final.
//
// The task's Timeout is an error of each running step that then returns one. Whether or not that is final, the call returns
// ErrSuspended, so that the next run has time to undo. A late result is recorded, and the next call returns ErrSuspended.
//
// Steps may run in several goroutines. These errors, and [ErrJobCanceled], are returned only when the other running steps have
// ended, so that an errgroup does not cancel them. Undo earlier steps only after a *StepFailedError.
//
// A step cannot contain another step, a wait or a spawn. Such misuse, like an exceeded limit,
// makes a dead letter at once. After it, after ErrSuspended, a cancellation or an error of the journal, no further step
// starts and the job does not complete, even if the handler ignores the error.
func Step[T any](ctx context.Context, name string, run func(context.Context) (T, error), options ...StepOption) (T, error) {
	return runStep(ctx, name, nil, run, options)
}

// StepOption is an option of [Step], [StepPgx] and [StepSQL].
type StepOption func(*stepOptions)

type stepOptions struct {
	retryLimit *int
	timeout    time.Duration
}

func (o stepOptions) check() error {
	if limit := orZero(o.retryLimit); limit < 0 || limit > math.MaxInt32 {
		return fmt.Errorf("StepRetryLimit must be from 0 to %d, not %d", math.MaxInt32, limit)
	}
	if o.timeout < 0 {
		return fmt.Errorf("StepTimeout must not be negative, but is %v", o.timeout)
	}
	return checkUnit("StepTimeout", o.timeout)
}

// StepRetryLimit replaces the task's RetryLimit for a step, and counts only the errors of that step. With 0, its first error
// is final.
func StepRetryLimit(retries int) StepOption {
	return func(o *stepOptions) { o.retryLimit = &retries }
}

// StepKey returns a UUID for the step whose function has received ctx, to pass to another system as an idempotency key. It
// is unique to the job and the step, and changes only in a redrive with FromStep. Outside a job, it is random.
func StepKey(ctx context.Context) string {
	r, err := findRun(ctx)
	if s := stepOf(ctx, r); s != nil {
		return s.key.String()
	}
	const text = "StepKey needs the context that the function of a step receives"
	if errors.Is(err, errInsideStep) { // no run can be stopped, and the step must not go on with a random key
		panic(text)
	}
	r.stop(misuse(text))
	return uuid.NewString()
}

// runningStep is a step that the journal does not have yet.
type runningStep struct {
	run  *jobRun // nil outside a job, as is call
	call *runCall
	name string
	key  uuid.UUID
	stepOptions
	// stack is that of the error with which it has failed for good in this run.
	stack string
}

// stepFunction calls the application's function, and returns its encoded result.
type stepFunction func(context.Context) (json.RawMessage, error)

// runStep runs a step, in a transaction unless begin is nil.
func runStep[T any](ctx context.Context, name string, begin beginFunction, run func(context.Context) (T, error), options []StepOption) (value T, _ error) {
	r, err := runOf(ctx)
	if err != nil {
		return value, err
	}
	s := &runningStep{run: r, name: name}
	for _, apply := range options {
		apply(&s.stepOptions)
	}
	if err := s.check(); err != nil {
		return value, r.stop(misuse("step %q: %w", name, err))
	}
	entry, err := s.entry(ctx, begin, func(ctx context.Context) (text json.RawMessage, _ error) {
		err := callStep(func() error {
			result, err := run(context.WithValue(ctx, stepKey{}, s))
			if err != nil {
				return err
			}
			if text, err = encodeValue(result); err != nil {
				return r.stop(misuse("the result of step %q cannot be encoded: %w", name, err))
			}
			// No replay could return such a result, so it must not be recorded.
			if _, err = decodeRecorded[T](text); err != nil {
				return r.stop(misuse("the result of step %q %w", name, err))
			}
			return nil
		})
		if stopped := r.stopReason(); errors.Is(stopped, errInsideStep) { // the function may have ignored it
			return nil, stopped
		}
		return text, err
	})
	if err == nil && entry.State == "failed" {
		err = &StepFailedError{name, orZero(entry.Error), orZero(entry.ErrorType)}
	}
	if r != nil {
		r.awaitSteps(ctx, err)
	}
	if r != nil && entry.State == "failed" {
		if r.hasTimedOut() { // no step could undo anything in this run
			return value, r.check()
		}
		r.noteFailure(receivedFailure{key: entryKey{kind: kindStep, name: name}, err: err, stack: s.stack})
	}
	if err != nil {
		return value, err
	}
	if value, err = decodeRecorded[T](entry.Value); err != nil {
		return value, r.stop(unreadableEntry("the recorded result of step %q %w", name, err))
	}
	return value, nil
}

// entry returns the step's entry, for which it calls f unless the journal has one.
func (s *runningStep) entry(ctx context.Context, begin beginFunction, f stepFunction) (entry rest.JournalEntry, err error) {
	r := s.run
	if r == nil {
		if err := checkName(s.name); err != nil {
			return entry, fmt.Errorf("%v: %w", entryKey{kind: kindStep, name: s.name}, err)
		}
		s.key = uuid.New()
		if entry.Value, err = s.executeInTime(ctx, begin, f); err != nil && !IsPostponed(err) {
			err = &StepFailedError{s.name, errorText(err), errorType(err)}
		}
		return entry, err
	}
	c, err := r.enter(kindStep, s.name, false)
	if err != nil {
		return entry, err
	}
	defer r.leave(c)
	if entry, recorded := r.entries[c.entryKey]; recorded {
		return entry, nil
	}
	if r.mustHandOver() {
		return entry, r.stop(suspension(0))
	}
	// An errgroup cancels its context because the handler is about to get another error. A deadline is the step's own error.
	if errors.Is(ctx.Err(), context.Canceled) {
		return entry, cmp.Or(r.check(), fmt.Errorf("step %q has not begun: %w", s.name, ctx.Err()))
	}
	s.call, s.key = c, uuid.NewSHA1(r.journalID, []byte(s.name))
	entry, err = s.executeAndRecord(ctx, begin, s.emitting(f))
	if r.hasTimedOut() && (err == nil || errors.Is(err, ErrSuspended)) {
		r.noteLateStep()
	}
	return entry, err
}

// emitting returns a function that lets f emit values, and stores them before the step is recorded.
func (s *runningStep) emitting(f stepFunction) stepFunction {
	return func(ctx context.Context) (value json.RawMessage, err error) {
		err = s.run.emitters.surround(ctx, s.name, func(ctx context.Context) (err error) {
			value, err = f(ctx)
			return err
		})
		return value, err
	}
}

func (s *runningStep) execute(ctx context.Context, begin beginFunction, f stepFunction) (json.RawMessage, error) {
	if err := ctx.Err(); err != nil {
		return nil, fmt.Errorf("step %q has not begun: %w", s.name, err)
	}
	if begin == nil {
		return f(ctx)
	}
	return s.inTransaction(ctx, begin, f)
}

// executeAndRecord returns the entry that counts, which is that of another worker if it has recorded the step first.
func (s *runningStep) executeAndRecord(ctx context.Context, begin beginFunction, f stepFunction) (rest.JournalEntry, error) {
	r, c := s.run, s.run.worker.client
	value, err := s.executeInTime(ctx, begin, f)
	own := rest.JournalEntry{Value: value}
	if _, isUnstored := err.(unstoredError); isUnstored { // as after an error of the journal, the step has not failed
		return own, r.stop(err)
	}
	refusal, isRefused := errors.AsType[refusedStep](err)
	if err != nil && (!isRefused || c.isCaptured()) {
		return s.recordError(ctx, err)
	}
	var response journalResponse
	switch {
	case begin == nil || c.isCaptured():
		response, err = r.sendShared(ctx, actionRecord, map[string]any{"name": s.name, "call": s.call.order, "value": value})
	case isRefused || r.worker.attemptOf(r.delivery).number > 1: // the request also resets the attempts
		response, err = r.sendShared(ctx, actionOpen, map[string]any{"step": s.name})
	default:
		response.LastAttempt = r.worker.attemptOf(r.delivery).isLast
	}
	switch {
	case err != nil:
		return own, err
	case isRefused && len(response.Entries) == 0:
		return own, r.stop(refusal.error)
	case isRefused:
		own = response.Entries[0]
	}
	r.noteRecorded(response)
	return *cmp.Or(response.Earlier, &own), nil
}

// mustHandOver reports whether a stopping worker gives the job back before its next step. It first runs one, so that the job
// advances however often workers stop.
func (r *jobRun) mustHandOver() bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.hasRecordedStep && r.worker.stopping.Err() != nil
}
