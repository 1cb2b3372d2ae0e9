package regent

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"iter"
	"net/http"
	"time"

	"regent.local/regent/api/sdk/go/rest"
)

const (
	// longestFollow limits the wait of one request, so that no proxy ends it.
	longestFollow = 20 * time.Second
	// followInterval separates the requests that bring nothing new, as those to a server that is stopping.
	followInterval = 50 * time.Millisecond
)

// follower makes the requests of Wait, Watch and Emitted, which wait in the server for news of a job.
type follower struct {
	jobHandle
	params rest.GetJobUpdateParams
	began  time.Time

	job      rest.Job         // the latest status
	page     rest.EmittedPage // from the latest response
	outage   error            // of the latest request
	failures int
	nextAt   time.Time
}

func (j *Job[R]) follow() *follower {
	return &follower{jobHandle: j.jobHandle, params: rest.GetJobUpdateParams{ConsumerGroup: optional(j.group)}, began: time.Now()}
}

// next makes one request, and reports whether it has succeeded. It returns no error that may pass, nor that of ctx.
func (f *follower) next(ctx context.Context) (bool, error) {
	if f.client == nil {
		return false, errNoClient
	}
	if !sleep(ctx, time.Until(f.nextAt)) {
		return false, nil
	}
	f.nextAt, f.params.WaitMs = time.Now().Add(followInterval), new(int32(wholeMilliseconds(f.waitTime())))
	update, err := call[rest.JobUpdate](ctx, f.client.once(), transient, func(ctx context.Context) (*http.Response, error) {
		return f.client.GetJobUpdate(ctx, f.reference, &f.params)
	})
	switch {
	case err != nil && ctx.Err() != nil:
		return false, nil
	case err != nil && !transientForRun(err):
		return false, err
	case err != nil:
		// Without a version, the next request returns at once, even if a timeout of the application ends every wait.
		f.outage, f.failures, f.params.Version = err, f.failures+1, nil
		f.nextAt = time.Now().Add(min(retryDelay(f.failures, nil), time.Second))
		return false, nil
	}
	f.accept(update)
	return true, nil
}

func (f *follower) accept(update rest.JobUpdate) {
	f.outage, f.failures, f.params.Version, f.page = nil, 0, &update.Version, orZero(update.Emitted)
	f.params.After = optional(f.page.Cursor)
	if update.Job != nil {
		f.job = *update.Job
	}
	if update.Job != nil || len(f.page.Items) > 0 || f.page.More {
		f.nextAt = time.Time{}
	}
	if f.job.State != rest.JobUnknown {
		f.unseenFor = 0
	}
}

func (f *follower) waitTime() time.Duration {
	wait := min(longestFollow, cmp.Or(f.client.timeout, defaultTimeout)/2)
	if f.page.More {
		return 0
	} else if f.job.State == rest.JobUnknown {
		return max(min(wait, f.unseenFor-time.Since(f.began)), 0)
	}
	return wait
}

// isUnseen reports whether the job is unknown, but may yet become visible.
func (f *follower) isUnseen() bool {
	return f.job.State == rest.JobUnknown && time.Since(f.began) < f.unseenFor
}

// hasEnded reports whether the latest status is final. A job is not over until its result is stored.
func (f *follower) hasEnded() bool {
	switch f.job.State {
	case rest.JobCompleted, rest.JobDeadLetter, rest.JobCanceled, rest.JobUnknown:
		return !orZero(f.job.OutputPending) && !f.isUnseen()
	}
	return false
}

// describe says what is known of a job that has not ended.
func (f *follower) describe() string {
	switch {
	case f.outage != nil:
		return fmt.Sprint("its status cannot be read: ", f.outage)
	case f.job.State == "":
		return "its status has not been read"
	case orZero(f.job.OutputPending):
		return "its state is completed, but its handler has not returned"
	}
	return describeJob(f.job.State, orZero(f.job.LastError))
}

// runCaptured runs the job of a captured client if a handler waits for it.
func (j *jobHandle) runCaptured(ctx context.Context) error {
	if !j.client.isCaptured() {
		return nil
	}
	return j.client.store.Await(ctx, j.reference)
}

// EmittedItem is a value that a job has given to [Emit], or a notice about the values of a step.
type EmittedItem struct {
	// Value is nil in a notice.
	Value json.RawMessage
	// Step is the name of the step, or empty for a job without steps.
	Step string
	// Cursor lets [Job.Emitted] continue after this item, in any process.
	Cursor string
	// Retracted means that the earlier items with this Step must be discarded, because it runs again or a rewind has forgotten it.
	Retracted bool
	// Truncated means that the further values of this Step were dropped, because the job has 16 MiB of them.
	Truncated bool
}

// Emitted yields the values that the job emits as they arrive: those after the item with the cursor after, or all if that is empty.
// It can begin before the job does, continues during an outage, and ends when the job has ended and all values are read. Status
// then tells how it has ended. An error ends the sequence; for a job that is unknown, it is a [*JobFailedError].
func (j *Job[R]) Emitted(ctx context.Context, after string) iter.Seq2[EmittedItem, error] {
	return func(yield func(EmittedItem, error) bool) {
		f := j.follow()
		f.params.Emitted, f.params.After = new(true), optional(after)
		err := j.runCaptured(ctx)
		for err == nil && ctx.Err() == nil {
			var isRead bool
			if isRead, err = f.next(ctx); !isRead {
				continue
			}
			for _, item := range f.page.Items {
				if !yield(EmittedItem{item.Value, orZero(item.Step), item.Cursor, orZero(item.Retracted), orZero(item.Truncated)}, nil) {
					return
				}
			}
			if f.page.Ended && f.page.State != string(rest.JobUnknown) {
				return
			} else if f.job.State == rest.JobUnknown && !f.isUnseen() {
				err = &JobFailedError{Task: j.task, State: rest.JobUnknown}
			}
		}
		yield(EmittedItem{}, cmp.Or(err, j.unfinished(ctx, f)))
	}
}

// unfinished returns the error for a context that is done before the job.
func (j *Job[R]) unfinished(ctx context.Context, f *follower) error {
	return fmt.Errorf("the job of task %q has not finished (%s): %w", j.task, f.describe(), ctx.Err())
}
