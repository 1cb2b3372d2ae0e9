package regent

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"iter"
	"net/http"
	"time"

	"regent.local/regent/api/sdk/go/rest"
)

// JobUnfinished is the state of a [ChildOutcome] whose job has not ended.
const JobUnfinished rest.JobState = "unfinished"

// Children is the jobs of one spawn, whose outputs have the type R. It is valid only in the call of the handler that has
// received it.
type Children[R any] struct {
	run  *jobRun
	name string
}

// Child is the job of [Task.Spawn].
type Child[R any] struct{ Children[R] }

// ChildOutcome is what has become of a child.
type ChildOutcome[R any] struct {
	// Reference is for [Task.Job].
	Reference string
	// State is unfinished, completed, dead_letter, canceled, or unknown if the child was deleted before it ended.
	State rest.JobState
	// Output is nil if there is none.
	Output *R
	// OutputLost means that the child has completed, but that its output could not be stored or is no R. A spawn keeps 16 MiB
	// of outputs.
	OutputLost bool
	// Error is the beginning of the last error of a child that has failed, or the reason why its output is lost.
	Error string
}

// ChildFailedError is the error of a wait for children that have not all completed, or of which an output is lost. A
// handler that returns or wraps it makes a dead letter at once.
type ChildFailedError struct {
	// Name is that of the spawn, and Task that of its children.
	Name, Task string
	// Text is the error of the first child that has failed.
	Text string
	// Failed counts dead letters, and children that were canceled, have expired or have been deleted.
	Completed, Failed int

	lostOutput string
}

// Error names the spawn, and has the counts and the first error, or tells which output is lost.
func (e *ChildFailedError) Error() string {
	if e.lostOutput != "" {
		return fmt.Sprintf("spawn %q: %s", e.Name, e.lostOutput)
	}
	text := fmt.Sprintf("spawn %q: %d of %d children have failed", e.Name, e.Failed, e.Completed+e.Failed)
	if e.Task == "" {
		return text
	}
	return fmt.Sprintf("%s; the first, of task %q: %s", text, e.Task, e.Text)
}

// Wait returns when every child has ended, with a [*ChildFailedError] unless all have completed. Until then it returns
// [ErrSuspended], as [Sleep] does. Such waits may run in several goroutines, beside spawns, and are served in turn.
//
// After timeout it returns [ErrChildTimeout]; the children continue, and it can be called again. A timeout of 0 means none,
// and a negative one has already passed.
func (c *Children[R]) Wait(ctx context.Context, timeout time.Duration) error {
	_, err := c.wait(ctx, timeout)
	return err
}

// endedChildren is the result of a wait for children that have all completed.
type endedChildren struct {
	count int
	// outputs is nil unless they are few and small enough to come with the entry.
	outputs []json.RawMessage
}

func (c *Children[R]) wait(ctx context.Context, timeout time.Duration) (ended endedChildren, _ error) {
	r, err := requireRun(ctx)
	if err != nil {
		return ended, err
	}
	if r != c.run {
		return ended, r.stop(misuse("the children of spawn %q belong to another call of a handler", c.name))
	}
	err = r.wait(ctx, kindChildWait, c.name, optional(timeout), func(entry rest.JournalEntry) error {
		if entry.State == "timed_out" {
			return fmt.Errorf("%w: %q", ErrChildTimeout, c.name)
		}
		counts, err := decodeRecorded[struct {
			Completed, Failed int
			Task              string
		}](entry.Value)
		if counts.Failed > 0 {
			return &ChildFailedError{Name: c.name, Task: counts.Task, Text: orZero(entry.Error), Completed: counts.Completed, Failed: counts.Failed}
		}
		ended = endedChildren{counts.Completed, entry.Outputs}
		return err
	})
	return ended, err
}

// Results is [Children.Wait], and also returns the outputs in the order in which the children were enqueued. An output that
// is lost causes a [*ChildFailedError].
func (c *Children[R]) Results(ctx context.Context, timeout time.Duration) ([]R, error) {
	ended, err := c.wait(ctx, timeout)
	if err != nil {
		return nil, err
	}
	outputs, outcomes := make([]R, 0, ended.count), c.Outcomes(ctx)
	if ended.outputs != nil {
		outcomes = outcomesWith[R](ended.outputs)
	}
	for child, err := range outcomes {
		if err != nil {
			return nil, err
		}
		if child.OutputLost {
			reason := fmt.Sprintf("the output of child %d is lost: %s", len(outputs), child.Error)
			return nil, &ChildFailedError{Name: c.name, Completed: ended.count, lostOutput: reason}
		}
		outputs = append(outputs, orZero(child.Output))
	}
	return outputs, nil
}

// Result is [Children.Results] for the one child.
func (c *Child[R]) Result(ctx context.Context, timeout time.Duration) (output R, _ error) {
	outputs, err := c.Results(ctx, timeout)
	if len(outputs) == 0 {
		return output, err
	}
	return outputs[0], nil
}

// Outcomes yields each child as it is now, in the order in which they were enqueued, without waiting. An error ends the
// sequence. The outcomes are not recorded, so read them inside a step if they can change before a replay.
func (c *Children[R]) Outcomes(ctx context.Context) iter.Seq2[ChildOutcome[R], error] {
	return listOutcomes[R](func(after *string) (rest.ChildPage, error) { return c.page(ctx, after) })
}

// Children returns each child of the job's spawn with this name, as [Children.Outcomes] does. It returns none if the job has not
// reached that spawn.
func (j *Job[R]) Children(ctx context.Context, name string) (children []ChildOutcome[json.RawMessage], _ error) {
	if j.client == nil {
		return nil, errNoClient
	}
	for child, err := range listOutcomes[json.RawMessage](func(after *string) (rest.ChildPage, error) {
		return j.client.childPage(ctx, transient, j.reference, name, after)
	}) {
		if refusal, ok := errors.AsType[*Error](err); ok && refusal.Status == http.StatusNotFound && refusal.invalid == "name" {
			return nil, nil
		} else if err != nil {
			return nil, err
		}
		children = append(children, child)
	}
	return children, nil
}

// outcomesWith yields completed children that have only their outputs.
func outcomesWith[R any](outputs []json.RawMessage) iter.Seq2[ChildOutcome[R], error] {
	return func(yield func(ChildOutcome[R], error) bool) {
		for _, output := range outputs {
			if !yield(outcomeOf[R](rest.Child{Output: output}), nil) {
				return
			}
		}
	}
}

func listOutcomes[R any](read func(after *string) (rest.ChildPage, error)) iter.Seq2[ChildOutcome[R], error] {
	return func(yield func(ChildOutcome[R], error) bool) {
		for after := (*string)(nil); ; {
			page, err := read(after)
			if err != nil {
				yield(ChildOutcome[R]{}, err)
				return
			}
			for _, child := range page.Children {
				if !yield(outcomeOf[R](child), nil) {
					return
				}
			}
			if after = page.Next; after == nil {
				return
			}
		}
	}
}

func (c *Children[R]) page(ctx context.Context, after *string) (page rest.ChildPage, _ error) {
	if err := ctx.Err(); err != nil {
		return page, err
	}
	err := c.run.request(ctx, func(ctx context.Context) (err error) {
		page, err = c.run.worker.client.childPage(ctx, transientForRun, c.run.reference, c.name, after)
		return err
	})
	return page, err
}

func (c *Client) childPage(ctx context.Context, retryable func(error) bool, reference, name string, after *string) (rest.ChildPage, error) {
	return call[rest.ChildPage](ctx, c, retryable, func(ctx context.Context) (*http.Response, error) {
		return c.ListChildren(ctx, reference, &rest.ListChildrenParams{Name: name, After: after})
	})
}

func outcomeOf[R any](child rest.Child) ChildOutcome[R] {
	outcome := ChildOutcome[R]{Reference: child.Reference, State: rest.JobState(child.State), OutputLost: orZero(child.OutputLost), Error: orZero(child.Error)}
	if _, none := any(outcome.Output).(*NoOutput); none {
		return outcome
	}
	var err error
	if outcome.Output, err = decodeRecorded[*R](child.Output); err != nil {
		outcome.OutputLost, outcome.Error = true, "the output "+err.Error()
	}
	return outcome
}
