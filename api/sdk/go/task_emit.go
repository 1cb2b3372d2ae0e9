package regent

import (
	"cmp"
	"context"
	"encoding/json/jsontext"
	"errors"
	"fmt"
	"sync"

	"regent.local/regent/api/sdk/go/rest"
)

// Emit adds up to 1 MiB of JSON to the values of the job whose handler has received ctx; see [Job.Emitted]. In a task with Steps,
// it needs the context that the function of a step receives, and any other makes the job a dead letter.
//
// It does not wait for the server. The values are sent within 50 ms, and are stored before their step is recorded or their job
// ends. If that is not possible, the attempt fails. When the step or job runs again, its earlier values are retracted. Beyond 16
// MiB for a job, they are dropped.
//
// It returns an error for a value that cannot be encoded, and if its step or handler has returned. Outside a job, as under
// [Task.Call], it only checks the value.
func Emit(ctx context.Context, value any) error {
	text, err := encodeEmitted(value)
	if err != nil {
		return err
	}
	job := runningJobOf(ctx)
	// A handler that runs another job itself, as under regenttest.Capture, passes its context on.
	if e, found := ctx.Value(emitterKey{}).(*emitter); found && e.job == job {
		return e.add(text)
	}
	if r, found := ctx.Value(runKey{}).(*jobRun); found && r.job == job {
		return r.stop(misuse("in a task with Steps, Emit needs the context that the function of a step receives, because other code is replayed"))
	}
	if job != nil || ctx.Value(workerKey{}) != nil {
		return errors.New("only the handler of a task can emit values")
	}
	return nil
}

func encodeEmitted(value any) ([]byte, error) {
	text, err := encodeValue(value)
	switch {
	case err != nil:
		return nil, fmt.Errorf("the emitted value cannot be encoded: %w", err)
	case len(text) > maxEmittedValue:
		return nil, errors.New("the emitted value is larger than 1 MiB")
	case !jsontext.Value(text).IsValid(jsontext.AllowDuplicateNames(true)): // the server would refuse the values of other jobs too
		return nil, errors.New("the emitted value is not valid UTF-8")
	}
	return text, nil
}

type emitterKey struct{}

// jobEmitters starts the emitters of one delivery. Middleware or a repeated transaction can run a step or the handler again.
type jobEmitters struct {
	sender  *emitSender
	message *rest.PoppedMessage
	// earlier has the name of each step that may have values from an earlier run. The empty name stands for a job without steps.
	earlier sync.Map
}

// unstoredError is the error of a step or handler that has succeeded, but whose values could not be stored.
type unstoredError struct{ error }

func (e unstoredError) Unwrap() error { return e.error }

// surround calls the function of a step, or with an empty name the handler, and returns when its values are stored.
func (j *jobEmitters) surround(ctx context.Context, step string, call func(context.Context) error) (err error) {
	e := &emitter{jobEmitters: j, job: runningJobOf(ctx), step: step}
	if _, hasEarlier := j.earlier.Load(step); hasEarlier {
		_ = e.add(nil) // it has not been closed
	}
	defer func() { // also after a panic, whose last values may explain it
		err = cmp.Or(err, e.close(ctx))
	}()
	return call(context.WithValue(ctx, emitterKey{}, e))
}

// ownAckEmitters has the *emitter of each leasedJob without steps that is running and has emitted. It does not depend on the
// context that the handler passes on.
var ownAckEmitters sync.Map

// flushEmitted is called before a handler ends its lease.
func flushEmitted(ctx context.Context, m *rest.PoppedMessage) error {
	if e, found := ownAckEmitters.Load(leasedJobOf(m)); found {
		return e.(*emitter).flush(ctx)
	}
	return nil
}
