package regent

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"regent.local/regent/api/sdk/go/internal/observe"
)

// Task is a handler together with the queue that feeds it. P is the type of its payload, and R that of its output.
// Producers and workers use the same task. It has no client and never changes, so it can be a package variable.
type Task[P, R any] struct {
	taskSettings[P]
	handle func(context.Context, Message[P]) (R, error)
}

// NoOutput is the output type of a task from [NewTask].
type NoOutput struct{}

// NoPayload is the payload type of a task that needs none, such as one with Cron. It is stored as null.
type NoPayload struct{}

// MarshalJSON returns null.
func (NoPayload) MarshalJSON() ([]byte, error) { return []byte("null"), nil }

// NewTask defines a task. Its name is that of its queue, which the first producer or worker creates with defaults for
// jobs. The handler's errors are treated as in [Consume]. A program that only enqueues may pass a nil handler.
//
// NewTask panics if the name is empty, or if options are out of range or cannot be combined.
func NewTask[P any](name string, o TaskOptions[P], handle func(context.Context, Message[P]) error) *Task[P, NoOutput] {
	if handle == nil {
		return NewTaskWithOutput[P, NoOutput](name, o, nil)
	}
	return NewTaskWithOutput(name, o, func(ctx context.Context, m Message[P]) (NoOutput, error) { return NoOutput{}, handle(ctx, m) })
}

// NewTaskWithOutput is [NewTask] for a handler whose result, unless it is nil, is stored as the job's output.
// After a result that is not JSON or exceeds 64 KiB, the job completes with a warning and without an output.
//
// A handler that acknowledges its job in its own transaction can call [DatabaseTransaction.SetOutput] there, and its result
// is then ignored. Otherwise the result is stored after that transaction, and a crash in between loses it.
func NewTaskWithOutput[P, R any](name string, o TaskOptions[P], handle func(context.Context, Message[P]) (R, error)) *Task[P, R] {
	settings, err := o.settings(name)
	if err != nil {
		panic(fmt.Errorf("regent: task %q: %w", name, err))
	}
	return &Task[P, R]{settings, handle}
}

// Name returns the name of the task and of its queue.
func (t *Task[P, R]) Name() string { return t.name }

// Group returns the consumer group that runs the task, for [Queue.Group].
func (t *Task[P, R]) Group() string { return t.group }

// Call calls the handler directly, as in a unit test. Nothing is stored.
func (t *Task[P, R]) Call(ctx context.Context, payload P) (R, error) {
	return t.handle(context.WithValue(ctx, directCallKey{}, true), Message[P]{Value: payload, Attempt: 1})
}

// AnyTask is a [Task] with any types.
type AnyTask interface {
	Name() string
	Group() string
	registration(o Consumer) (registration, error)
	hooks() []AnyTask
}

// Work runs tasks until ctx is done or the process receives SIGINT or SIGTERM; see [Worker.Run].
func Work(ctx context.Context, c *Client, tasks ...AnyTask) error {
	w := NewWorker(c)
	for _, task := range tasks {
		w.Add(task, Consumer{})
	}
	return w.Run(ctx)
}

// Add registers a task. Concurrency and Timeout, if set in o, replace the task's. Group, From and Conflation must not be set.
//
// Run creates the task's queue, or applies what has changed in the newest definition among the task's workers. An
// operator's change therefore lasts until the code changes the same option.
func (w *Worker) Add(task AnyTask, o Consumer) {
	r, err := task.registration(o)
	if err != nil {
		w.register(func() error { return fmt.Errorf("task %q: %w", task.Name(), err) })
		return
	}
	_, drained := task.(observe.Drained)
	if drained {
		// No worker runs its hooks, so a cancellation must not wait for one.
		definition, rules := *r.definition, *r.definition.Jobs
		definition.Jobs, rules.OnCancel = &rules, nil
		r.definition, r.rollout = &definition, 0
	}
	w.addConsumer(r)
	for _, hook := range task.hooks() {
		if !drained {
			w.Add(hook, o)
		}
	}
}

func (t *Task[P, R]) registration(o Consumer) (registration, error) {
	switch {
	case t.handle == nil:
		return registration{}, errors.New("it has no handler")
	case o.Group != "" || o.From != "" || o.Conflation:
		return registration{}, errors.New("the options Group, From and Conflation cannot be set for a task")
	}
	o.Concurrency, o.Timeout = cmp.Or(o.Concurrency, t.options.Concurrency, defaultTaskConcurrency), cmp.Or(o.Timeout, t.options.Timeout)
	if t.options.OneRunPer != nil {
		o.Group, o.Conflation = t.group, true
	}
	if t.options.Backoff < 0 { // a queue without a back-off leaves the delay to the loop
		o.Backoff = -1
	}
	return registration{Consumer: o, queue: t.name, newHandler: t.newHandler, definition: &t.workerDefinition,
		rollout: cmp.Or(t.options.Rollout, defaultRollout), retryOn: t.options.RetryOn, steps: t.options.Steps}, nil
}
