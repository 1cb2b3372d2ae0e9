package regent

import (
	"context"
	"errors"
	"fmt"
	"reflect"
	"runtime"
	"sync/atomic"
)

// A call finds its run, and learns whether it is inside a step, from its context. A closure can easily use another context
// than the one that it has received, so the goroutine's stack is examined too.

// The keys under which a context holds its *jobRun and its *runningStep, and that which marks one from Task.Call.
type (
	runKey        struct{}
	stepKey       struct{}
	directCallKey struct{}
)

// hasWorkerWithSteps means that the process has started a worker for a task with Steps. A step without a job is then most
// likely in a goroutine that has not received the handler's context.
var hasWorkerWithSteps atomic.Bool

var errInsideStep = errors.New("cannot contain another step, a wait or a spawn, because a replay would skip it")

// runOf returns the run in which ctx may make a call, or nil outside a job.
func runOf(ctx context.Context) (*jobRun, error) {
	r, err := findRun(ctx)
	if r != nil && (stepOf(ctx, r) != nil || innermostCaller() == stepCaller) {
		return nil, r.refuseNestedCall(stepOf(ctx, r))
	}
	return r, err
}

// refuseNestedCall stops the run for a call inside a step, which is nil if only the stack has shown it.
func (r *jobRun) refuseNestedCall(outer *runningStep) error {
	subject := r.describeRunningStep()
	if outer != nil {
		subject = fmt.Sprintf("step %q", outer.name)
	}
	return r.stop(misuse("%s %w", subject, errInsideStep))
}

// findRun is runOf for a context that may be that of a step.
func findRun(ctx context.Context) (*jobRun, error) {
	job := runningJobOf(ctx)
	// A handler that runs another job itself, as under regenttest.Capture, passes its context on.
	if r, found := ctx.Value(runKey{}).(*jobRun); found && r.job == job {
		return r, nil
	}
	if job != nil || ctx.Value(workerKey{}) != nil {
		err := misuse("steps, sleeps, signals and child jobs need a task with the option Steps")
		if job != nil {
			job.misuse.Store(&err)
		}
		return nil, err
	}
	switch caller := innermostCaller(); {
	case caller == stepCaller:
		return nil, misuse("a step %w", errInsideStep)
	case caller == handlerCaller, hasWorkerWithSteps.Load() && ctx.Value(directCallKey{}) == nil:
		return nil, misuse("steps, sleeps, signals and child jobs need the handler's context, or one that is derived from it; in a test, use Task.Call")
	}
	return nil, nil
}

// requireRun is runOf for a call that needs a job.
func requireRun(ctx context.Context) (*jobRun, error) {
	r, err := runOf(ctx)
	if r == nil && err == nil {
		err = errors.New("only a job can wait or spawn; in a unit test, use regenttest.Capture")
	}
	return r, err
}

// stepOf returns the step of r that ctx belongs to, or nil.
func stepOf(ctx context.Context, r *jobRun) *runningStep {
	if s, found := ctx.Value(stepKey{}).(*runningStep); found && s.run == r {
		return s
	}
	return nil
}

// callHandler and callStep mark the stack for innermostCaller.
func callHandler(f func() error) error { return callRecovering(f) }

func callStep(f func() error) error { return callRecovering(f) }

var handlerCaller, stepCaller = functionName(callHandler), functionName(callStep)

func functionName(f any) string { return runtime.FuncForPC(reflect.ValueOf(f).Pointer()).Name() }

// innermostCaller returns handlerCaller or stepCaller, or "" if the goroutine is in neither.
func innermostCaller() string {
	var callers [64]uintptr
	frames := runtime.CallersFrames(callers[:runtime.Callers(2, callers[:])])
	for {
		frame, more := frames.Next()
		if frame.Function == handlerCaller || frame.Function == stepCaller {
			return frame.Function
		}
		if !more {
			return ""
		}
	}
}
