package regent

import (
	"context"
	"encoding/json"
	"fmt"
	"time"
)

// StepTimeout cancels the context of a step's function after d, with a cause that wraps [ErrTimeout]. If the function then
// returns an error, the timeout counts as the step's error. A late result is recorded. 0 means no limit.
func StepTimeout(d time.Duration) StepOption {
	return func(o *stepOptions) { o.timeout = d }
}

// stepTimeoutError is the error of a step that has outlasted its own timeout.
type stepTimeoutError struct{ limit time.Duration }

func (e *stepTimeoutError) Error() string { return fmt.Sprint("the step timed out after ", e.limit) }

func (e *stepTimeoutError) Unwrap() error { return ErrTimeout }

// executeInTime is execute within the step's timeout. An error after that, or after the job's, becomes the timeout.
func (s *runningStep) executeInTime(ctx context.Context, begin beginFunction, f stepFunction) (json.RawMessage, error) {
	own := &stepTimeoutError{s.timeout}
	if s.timeout > 0 {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeoutCause(ctx, s.timeout, own)
		defer cancel()
	}
	value, err := s.execute(ctx, begin, f)
	switch err.(type) {
	case nil, refusedStep, unstoredError: // the function has not failed
		return value, err
	}
	switch {
	case context.Cause(ctx) == own:
		return nil, own
	case s.run != nil && s.run.hasTimedOut():
		return nil, timeoutError(s.run.worker.Timeout)
	}
	return nil, err
}

func (r *jobRun) hasTimedOut() bool { return context.Cause(r.ctx) == ErrTimeout }

// noteLateStep is called when a step has been recorded after the job's timeout. The timeout has then counted for that step, or
// the job has advanced, so the run is suspended and a new one continues.
func (r *jobRun) noteLateStep() {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.hasLateStep = true
	if r.stopped == ErrTimeout { // another goroutine has made a call meanwhile
		r.stopped = nil
	}
	r.stopLocked(suspension(0))
}
