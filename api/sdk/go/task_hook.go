package regent

import (
	"context"
	"encoding/json"
	"maps"
	"strings"
)

// These make the names of the tasks to which the server reports the dead letters and the canceled jobs of another.
const failureHookSuffix, cancelHookSuffix = ".on_failure", ".on_cancel"

// Failure is a job that has become a dead letter; see TaskOptions.OnFailure.
type Failure[P any] struct {
	// Payload is nil if Data cannot be decoded.
	Payload *P
	Data    json.RawMessage
	// Error has the first 2000 characters of the last error.
	Error string
	// Reference is that of the job, for [Task.Job].
	Reference string
	// DeadLetterID is the same if the hook runs again for the same failure.
	DeadLetterID string
	// Headers are those of the job, except for Regent's own.
	Headers Headers
}

// Cancellation is a job that has been canceled after it had started; see TaskOptions.OnCancel.
type Cancellation[P any] struct {
	// Payload is nil if Data cannot be decoded.
	Payload *P
	Data    json.RawMessage
	// Job is the canceled job. [Job.Journal] and [Job.Children] tell what it has done, except for a step whose worker has died.
	Job *Job[json.RawMessage]
	// Headers are those of the job, except for Regent's own.
	Headers Headers
}

// hooks returns the tasks that run OnFailure and OnCancel.
func (t *Task[P, R]) hooks() (hooks []AnyTask) {
	if t.options.OnFailure != nil {
		hooks = append(hooks, hookTask(t.name+failureHookSuffix, t.options.Steps, func(ctx context.Context, m Message[json.RawMessage]) error {
			return t.options.OnFailure(ctx, reportedJob[P](m))
		}))
	}
	if t.options.OnCancel != nil {
		hooks = append(hooks, hookTask(t.name+cancelHookSuffix, true, func(ctx context.Context, m Message[json.RawMessage]) error {
			reported := reportedJob[P](m)
			job := &Job[json.RawMessage]{jobHandle{client: runningJobOf(ctx).worker.client, reference: reported.Reference}, t.name, t.group}
			return t.options.OnCancel(ctx, Cancellation[P]{reported.Payload, reported.Data, job, reported.Headers})
		}))
	}
	return hooks
}

func hookTask(name string, steps bool, handle func(context.Context, Message[json.RawMessage]) error) AnyTask {
	return NewTask(name, TaskOptions[json.RawMessage]{Steps: steps}, handle)
}

// reportedJob returns the job that a job of a hook is about.
func reportedJob[P any](m Message[json.RawMessage]) Failure[P] {
	job := Failure[P]{
		Payload: new(P), Data: m.Value, Error: m.Headers["regent-failure-error"],
		Reference: m.Headers["regent-failure-reference"], DeadLetterID: m.Headers["regent-failure-dead-letter"], Headers: maps.Clone(m.Headers),
	}
	maps.DeleteFunc(job.Headers, func(name, _ string) bool { return strings.HasPrefix(name, "regent-") })
	if json.Unmarshal(m.Value, job.Payload) != nil {
		job.Payload = nil
	}
	return job
}
