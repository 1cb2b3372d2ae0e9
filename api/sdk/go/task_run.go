package regent

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/google/uuid"

	"regent.local/regent/api/sdk/go/internal/observe"
	"regent.local/regent/api/sdk/go/rest"
)

// ErrSuspended is wrapped by the error with which a step, wait or spawn asks the handler to return, because the job has to
// wait, a step is to be retried or has outlasted the job's Timeout, or the worker is stopping. The job then runs again whatever
// the handler returns, and every further call returns the same error. [IsPostponed] reports true for it.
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
	emitters  *jobEmitters
	ctx       context.Context // the handler's

	// open sets the next fields at the first call. They do not change afterward.
	open      func() error
	journalID uuid.UUID
	// entries has those that have ended, and retrying those that have begun and will be repeated.
	entries, retrying map[entryKey]rest.JournalEntry

	// patches has the rest.JournalEntry for the entryKey of each patch that the run has asked for.
	patches sync.Map

	hasMailbox       bool
	hasClosedMailbox atomic.Bool // the handler has received the result of CloseMailbox

	mu        sync.Mutex
	stopped   error
	stoppedAt time.Time
	// If stopped is a suspension, these are its cause: a wait, or the first error of a step.
	suspendedBy *runCall
	stepError   *stepError

	ended    bool               // the handler has returned
	uses     map[entryKey]int32 // the number of calls with each kind and name
	calls    []*runCall         // those in progress
	failures []receivedFailure  // in the order in which the handler has received them

	unordered []*runCall // those that have begun, in that order, and wait for the journal to give them a place
	lastOrder int32      // the highest place that the run has reached

	hasRecordedStep  bool
	unfinishedSpawns int
	// hasLateStep means that a step has ended after the job's timeout, which is then no failure of the attempt.
	hasLateStep bool

	// turn is held while a wait is served, because the server keeps one wait for each job.
	turn sync.Mutex
}

// runs has the *jobRun of each leasedJob that has one. It does not depend on the context that the handler passes on.
var runs sync.Map

// handlerWithSteps returns the handler of a task with Steps.
func handlerWithSteps[P any](w *worker, sender *emitSender, hasMailbox bool, handle func(context.Context, Message[P]) error) handler {
	return func(ctx context.Context, d delivery) error {
		// Middleware can neither complete a job with this error nor run its handler again.
		var final atomic.Pointer[error]
		emitters := &jobEmitters{sender: sender, message: &d.messages()[0]}
		err := singleHandler(func(ctx context.Context, m Message[P]) error {
			return observe.Call(ctx, func() error {
				if err := final.Load(); err != nil {
					return *err
				}
				r := &jobRun{worker: w, delivery: d, reference: m.Reference(), emitters: emitters, hasMailbox: hasMailbox, uses: map[entryKey]int32{}}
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
func handlerWithoutSteps[P any](w *worker, sender *emitSender, handle func(context.Context, Message[P]) error) handler {
	return func(ctx context.Context, d delivery) error {
		emitters := &jobEmitters{sender: sender, message: &d.messages()[0]}
		return singleHandler(func(ctx context.Context, m Message[P]) error {
			if orZero(m.HasJournal) {
				return misuse("%w", errHasJournal)
			}
			return observe.Call(ctx, func() error {
				err := emitters.surround(ctx, "", func(ctx context.Context) error { return handle(ctx, m) })
				if j := runningJobOf(ctx); j != nil && j.misuse.Load() != nil {
					return *j.misuse.Load()
				}
				return err
			})
		})(w)(ctx, d)
	}
}

func (r *jobRun) message() *rest.PoppedMessage { return &r.delivery.messages()[0] }

// run calls the handler, waits for the calls that are still in progress, and returns the result of the attempt.
func (r *jobRun) run(ctx context.Context, handle func(context.Context) error) error {
	r.job, r.open = runningJobOf(ctx), sync.OnceValue(r.openJournal)
	var cancel context.CancelFunc
	r.ctx, cancel = context.WithCancel(context.WithValue(ctx, runKey{}, r))
	defer cancel()
	runs.Store(leasedJobOf(r.message()), r)
	defer runs.CompareAndDelete(leasedJobOf(r.message()), r)
	r.worker.journalCalls.running.Add(1)
	defer r.worker.journalCalls.running.Add(-1)

	err := func() (err error) {
		defer func() { r.end(err) }() // also after runtime.Goexit
		return callHandler(func() error { return handle(r.ctx) })
	}()
	if err == nil {
		err = r.endMailbox()
	}
	err = r.result(err)
	if r.hasLateStep {
		return settledTimeout{err}
	}
	return err
}

// result returns the result of the attempt whose handler has returned err. No call can change the fields of r any more.
func (r *jobRun) result(err error) error {
	stopped := r.stopReason()
	if request, found := errors.AsType[*delayError](stopped); found && IsPostponed(stopped) {
		if r.stepError != nil {
			return r.stepError
		}
		// The wait has gone on while the handler was ending.
		return suspension(max(request.delay-time.Since(r.stoppedAt).Truncate(time.Millisecond), 0))
	}
	if stopped != nil && !errors.Is(stopped, ErrDead) {
		return stopped
	}
	if err = cmp.Or(stopped, err); err == nil || IsPostponed(err) {
		return err
	}
	return r.fail(err)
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
	}
	if err := r.interruption(); err != nil {
		return r.stopLocked(err)
	}
	return nil
}

// interruption returns the reason from outside the run why no further call may start, or nil.
func (r *jobRun) interruption() error {
	if r.ctx.Err() == nil && r.worker.isCanceled(r.delivery) {
		return ErrJobCanceled
	}
	return context.Cause(r.ctx)
}

// noteRecorded is called with the response after which a step has ended. The server has then reset the job's attempts.
func (r *jobRun) noteRecorded(response journalResponse) {
	r.mu.Lock()
	r.hasRecordedStep = true
	r.mu.Unlock()
	r.worker.mu.Lock()
	defer r.worker.mu.Unlock()
	l := r.delivery.lease
	if l.resets == nil {
		l.resets = map[int]attempt{}
	}
	l.resets[r.delivery.from] = attempt{1, response.LastAttempt}
}

// noteCanceled keeps further calls from starting. It interrupts nothing, because only the worker's request for cancellations
// tells whether that is allowed.
func (r *jobRun) noteCanceled() {
	r.worker.mu.Lock()
	defer r.worker.mu.Unlock()
	r.delivery.lease.markCanceled(r.delivery.from)
}

// refuseOwnAck returns an error if m is a running job of a task with Steps.
func refuseOwnAck(m *rest.PoppedMessage) error {
	r, found := runs.Load(leasedJobOf(m))
	if !found {
		return nil
	}
	return r.(*jobRun).stop(misuse("a task with steps cannot acknowledge its own job, because the rest of the job would be lost; use StepPgx or StepSQL"))
}
