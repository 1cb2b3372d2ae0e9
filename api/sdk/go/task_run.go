package regent

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"sync"
	"sync/atomic"
	"time"

	"github.com/google/uuid"

	"regent.local/regent/api/sdk/go/internal/observe"
	"regent.local/regent/api/sdk/go/rest"
)

// ErrSuspended is wrapped by the error with which a step, wait or spawn asks the handler to return, because the job has to
// wait or its worker is stopping. The job is then postponed whatever the handler returns, and every further call returns
// the same error. It is not a failure: [IsPostponed] reports true for it.
var ErrSuspended = errors.New("the job is suspended")

var (
	errHasJournal = errors.New("the job has recorded steps, but this version of the task has none")
	errRunEnded   = errors.New("the handler of the job has returned; it must wait for the goroutines that it starts")
)

// suspension returns the error that postpones a job.
func suspension(delay time.Duration) error {
	return fmt.Errorf("%w: %w", ErrSuspended, Postpone(delay))
}

// misuse returns an error that makes a dead letter at once, because a retry would repeat it.
func misuse(format string, args ...any) error {
	return fmt.Errorf("%w: %w", ErrDead, fmt.Errorf(format, args...))
}

// jobRun is one call of the handler of a task with Steps. Its steps, waits and spawns are its calls, and any goroutine can
// make them. Once it is stopped, no further call starts, and the reason takes the place of the handler's result.
type jobRun struct {
	worker    *worker
	delivery  delivery
	reference string
	job       *runningJob
	// ctx is the handler's context. Requests outlive it, so that a step which has succeeded is still recorded.
	ctx, requests context.Context
	cancel        context.CancelCauseFunc

	// open sets the next two fields at the first call. They do not change afterward.
	open      func() error
	journalID uuid.UUID
	entries   map[entryKey]rest.JournalEntry

	calls sync.WaitGroup

	mu        sync.Mutex
	stopped   error
	stoppedAt time.Time
	ended     bool               // the handler has returned
	uses      map[entryKey]int32 // the number of calls with each kind and name
	waiting   *entryKey          // the wait that is in progress
	// steps has those in progress by name, each with a channel that its end closes.
	steps map[string]chan struct{}
	// failedWait is the wait that has returned waitError, unless another call has begun since.
	failedWait entryKey
	waitError  error
	// failures has the failed steps that the next wait makes final, in order.
	failures                       []stepFailure
	hasRecordedStep, hasFailedStep bool
	unfinishedSpawns               int
	// hasStepBesideWait means that a step has succeeded after a wait had begun.
	hasStepBesideWait bool
}

// runs has the *jobRun of each leasedJob that has one. It does not depend on the context that the handler passes on.
var runs sync.Map

// handlerWithSteps returns the handler of a task with Steps.
func handlerWithSteps[P any](w *worker, handle func(context.Context, Message[P]) error) handler {
	return func(ctx context.Context, d delivery) error {
		// Middleware can neither complete a job with this error nor run its handler again.
		var final atomic.Pointer[error]
		err := singleHandler(func(ctx context.Context, m Message[P]) error {
			return observe.Call(ctx, func() error {
				if err := final.Load(); err != nil {
					return *err
				}
				r := &jobRun{worker: w, delivery: d, reference: m.Reference(), uses: map[entryKey]int32{}, steps: map[string]chan struct{}{}}
				err := r.run(ctx, func(ctx context.Context) error { return handle(ctx, m) })
				if r.isFinal(err) {
					final.Store(&err)
				}
				return err
			})
		})(w)(ctx, d)
		return cmp.Or(err, orZero(final.Load()))
	}
}

// handlerWithoutSteps returns the handler of any other task.
func handlerWithoutSteps[P any](w *worker, handle func(context.Context, Message[P]) error) handler {
	return singleHandler(func(ctx context.Context, m Message[P]) error {
		if orZero(m.HasJournal) {
			return misuse("%w", errHasJournal)
		}
		return observe.Call(ctx, func() error {
			err := handle(ctx, m)
			if j := runningJobOf(ctx); j != nil && j.misuse.Load() != nil {
				return *j.misuse.Load()
			}
			return err
		})
	})(w)
}

func (r *jobRun) message() *rest.PoppedMessage { return &r.delivery.messages()[0] }

// run calls the handler, waits for the calls that are still in progress, and returns the result of the attempt.
func (r *jobRun) run(ctx context.Context, handle func(context.Context) error) error {
	r.job, r.open = runningJobOf(ctx), sync.OnceValue(r.openJournal)
	r.ctx, r.cancel = context.WithCancelCause(context.WithValue(ctx, runKey{}, r))
	defer r.cancel(nil)
	var release context.CancelFunc
	r.requests, release = outlive(r.ctx, lateRequestTime)
	defer release()
	runs.Store(leasedJobOf(r.message()), r)
	defer runs.CompareAndDelete(leasedJobOf(r.message()), r)

	err := func() error {
		defer r.end() // also after runtime.Goexit
		return callHandler(func() error { return handle(r.ctx) })
	}()
	// No call can change the fields of r any more.
	if stopped := r.stopReason(); IsPostponed(stopped) && len(r.failures) > 0 {
		// This step has failed beside the wait, which may never end unless a retry repeats the step.
		return r.failures[0].err
	} else if request, found := errors.AsType[*delayError](stopped); found && errors.Is(stopped, ErrSuspended) {
		if r.hasStepBesideWait {
			// The suspension may have kept the next step from starting, and the wait may need that step. A replay starts it.
			return suspension(0)
		}
		// The wait has gone on while the steps and the handler were ending.
		return suspension(max(request.delay-time.Since(r.stoppedAt).Truncate(time.Millisecond), 0))
	} else if stopped != nil {
		return stopped
	}
	if !isReplayedFailure(err) {
		return err
	}
	if r.waitError != nil && errors.Is(err, r.waitError) {
		if _, err := r.send(r.ctx, r.worker.client.ReopenEntryWithBody, r.failedWait.members()); err != nil {
			return err
		}
	}
	return misuse("%w", err)
}

func (r *jobRun) end() {
	r.mu.Lock()
	r.ended = true
	r.mu.Unlock()
	r.calls.Wait()
}

// isFinal reports whether err, with which the run has ended, must also end its lease. The server counts the items of a
// spawn for each lease, so another run could not continue one.
func (r *jobRun) isFinal(err error) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return err != nil && (r.stopped != nil || r.unfinishedSpawns > 0)
}

// stop stops the run, which is nil outside a job, and returns err.
func (r *jobRun) stop(err error) error {
	if r == nil {
		return err
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.stopLocked(err)
}

// stopLocked keeps the first reason, except that a concurrent call's failure replaces a suspension, which would hide it.
func (r *jobRun) stopLocked(err error) error {
	if r.stopped == nil || IsPostponed(r.stopped) && !IsPostponed(err) {
		r.stopped, r.stoppedAt = err, time.Now()
	}
	return err
}

// stopReason returns nil unless the run is stopped.
func (r *jobRun) stopReason() error {
	if r == nil {
		return nil
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.stopped
}

// check returns an error if no further work may start.
func (r *jobRun) check() error {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.checkLocked()
}

func (r *jobRun) checkLocked() error {
	switch {
	case r.stopped != nil:
		return r.stopped
	case r.ended:
		return errRunEnded
	case r.ctx.Err() != nil:
		return r.stopLocked(context.Cause(r.ctx))
	}
	return nil
}

// enter begins a call. Unless it returns an error, the caller must call leave.
func (r *jobRun) enter(kind, name string) (entryKey, error) {
	key, err := r.admit(kind, name)
	if err != nil {
		return key, err
	}
	if err = r.open(); err == nil && r.ctx.Err() != nil {
		err = r.stop(context.Cause(r.ctx))
	}
	if err != nil {
		r.leave(key)
	}
	return key, err
}

func (r *jobRun) admit(kind, name string) (entryKey, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	first := entryKey{kind: kind, name: name}
	key := entryKey{kind, name, r.uses[first]}
	if err := r.checkLocked(); err != nil {
		return key, err
	}
	switch invalid := checkName(name); {
	case invalid != nil:
		return key, r.stopLocked(misuse("%v: %w", key, invalid))
	case key.number > 0 && kind != kindSignalWait && kind != kindChildWait:
		return key, r.stopLocked(misuse("the name %q is used for more than one %s; in a loop, add a number to it", name, kind))
	case key.isWait() && r.waiting != nil:
		return key, r.stopLocked(misuse("%v: a job cannot wait for two things at once, and %v is in progress", key, *r.waiting))
	case key.isWait():
		r.waiting = &key
	case kind == kindStep:
		r.steps[name] = make(chan struct{})
	}
	r.uses[first]++
	r.waitError = nil
	r.calls.Add(1)
	return key, nil
}

func (r *jobRun) leave(key entryKey) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if key.isWait() {
		r.waiting = nil
	} else if key.kind == kindStep {
		close(r.steps[key.name])
		delete(r.steps, key.name)
	}
	r.calls.Done()
}

// holdSuspension delays a call that is about to return ErrSuspended until the running steps have ended. An errgroup would
// cancel them, although the job may be waiting for their effects.
func (r *jobRun) holdSuspension(ctx context.Context, err error) {
	if !errors.Is(err, ErrSuspended) {
		return
	}
	r.mu.Lock()
	running := maps.Clone(r.steps)
	r.mu.Unlock()
	for _, ended := range running {
		select {
		case <-ended:
		case <-ctx.Done():
		}
	}
}

// noteCanceled does at once what the worker would do when it next asks for cancellations.
func (r *jobRun) noteCanceled() {
	r.cancel(ErrJobCanceled)
	r.worker.mu.Lock()
	defer r.worker.mu.Unlock()
	l := r.delivery.lease
	if l.canceled == nil {
		l.canceled = make([]bool, len(l.messages))
	}
	l.canceled[r.delivery.from] = true
}

// refuseOwnAck returns an error if m is a running job of a task with Steps.
func refuseOwnAck(m *rest.PoppedMessage) error {
	r, found := runs.Load(leasedJobOf(m))
	if !found {
		return nil
	}
	return r.(*jobRun).stop(misuse("a task with steps cannot acknowledge its own job, because the rest of the job would be lost; use StepPgx or StepSQL"))
}
