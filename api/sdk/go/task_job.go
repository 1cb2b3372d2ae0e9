package regent

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"time"

	"regent.local/regent/api/sdk/go/rest"
)

// ErrNoOutput is returned by [Job.Wait] for a job that has completed, if its output type cannot be nil and it has no
// output. That has expired, or with OneRunPer a newer job has run in its place. For any type, it is wrapped with the
// reason if the handler's result could not be stored.
var ErrNoOutput = errors.New("the job has completed, but has no output")

var errNoClient = errors.New("the job has no client; pass one to Task.Job with its reference")

// Job is one job of a task whose output has the type R. Its methods make HTTP requests, so until the transaction that has
// enqueued it commits, its state is unknown. It is safe for concurrent use.
type Job[R any] struct {
	jobHandle
	task, group string
}

type jobHandle struct {
	client    *Client // nil after an enqueue in a transaction without one
	reference string
	unseenFor time.Duration // how long Wait takes the state unknown to mean that the job is not visible yet
	duplicate bool
	canceling bool
}

// JobStatus is what has become of a job.
type JobStatus[R any] struct {
	State     rest.JobState
	Attempts  int
	LastError string
	// Output is nil if there is none.
	Output *R
	// RunAt is the time of its timer or of its next retry, if any.
	RunAt  time.Time
	Worker string
	// StartedAt is when it was last delivered, if ever.
	StartedAt time.Time
	// FinishedAt is when it ended, if it has.
	FinishedAt time.Time
	// OutputError tells why the handler's result could not be stored, or why the output of a completed job is no R.
	OutputError string
	// Progress is the JSON text of the last value given to [SetProgress], or empty.
	Progress string
	// ExpiresAt is the time after which it no longer starts, if any.
	ExpiresAt time.Time
	// Expired means that it was canceled because that time has passed.
	Expired bool
	// OutputPending means that the handler has completed the job in its own transaction, and its result has yet to be stored.
	OutputPending bool
}

// JobFailedError is returned by [Job.Wait] for a job whose State is dead_letter, canceled or unknown.
type JobFailedError struct {
	Task      string
	State     rest.JobState
	Attempts  int
	LastError string
}

// Error names the task, the state and the last error.
func (e *JobFailedError) Error() string {
	return fmt.Sprintf("the job of task %q has failed: %s", e.Task, describeJob(e.State, e.LastError))
}

func describeJob(state rest.JobState, lastError string) string {
	switch {
	case state == rest.JobUnknown:
		return "its state is unknown; it has been deleted, or its transaction is open or rolled back"
	case lastError != "":
		return fmt.Sprintf("its state is %s, and its last error is %s", state, lastError)
	}
	return fmt.Sprint("its state is ", state)
}

// Job returns the job with a reference. It makes no request, and fails for the reference of another task.
func (t *Task[P, R]) Job(c *Client, reference string) (*Job[R], error) {
	if queue, ok := queueOf(reference); !ok || queue != t.name {
		return nil, fmt.Errorf("the reference is not that of a job of task %q", t.name)
	}
	return &Job[R]{jobHandle{client: c, reference: reference}, t.name, t.group}, nil
}

// Job is [Task.Job] for a job of any task, including those of other programs. It also takes the reference of a push or timer.
func (c *Client) Job(reference string) (*Job[json.RawMessage], error) {
	queue, ok := queueOf(reference)
	if !ok {
		return nil, errors.New("the reference is not that of a job")
	}
	return &Job[json.RawMessage]{jobHandle{client: c, reference: reference}, queue, ""}, nil
}

// InGroup returns the same message as a job of one consumer group, to which Status, Cancel and Retry then apply. Queue mode is
// "__QUEUE_MODE__".
func (j *Job[R]) InGroup(group string) *Job[R] { return &Job[R]{j.jobHandle, j.task, group} }

// Reference identifies the job. Store it to get the job back from [Task.Job] or [Client.Job].
func (j *Job[R]) Reference() string { return j.reference }

// Duplicate reports whether the enqueue found its ID, unique key or debounce key taken. The job is then the earlier one.
func (j *Job[R]) Duplicate() bool { return j.duplicate }

// Canceling reports whether the job repeats the ID of one that is canceled or has expired, so that its work will not be done.
func (j *Job[R]) Canceling() bool { return j.canceling }

// Status returns the job's state, attempts, last error, progress and output.
func (j *Job[R]) Status(ctx context.Context) (JobStatus[R], error) {
	return j.call(ctx, func(ctx context.Context) (*http.Response, error) {
		return j.client.GetJob(ctx, j.reference, &rest.GetJobParams{ConsumerGroup: optional(j.group)})
	})
}

// Cancel cancels the job and returns its status. The state canceling means that it will not be retried, but that a worker has
// it, or that its children or its OnCancel have not ended. A dead letter is canceled only if its task has OnCancel.
func (j *Job[R]) Cancel(ctx context.Context, options ...CancelOption) (JobStatus[R], error) {
	return j.call(ctx, func(ctx context.Context) (*http.Response, error) {
		return j.client.CancelJob(ctx, j.reference, &rest.CancelJobParams{ConsumerGroup: optional(j.group), Force: optional(isForced(options))})
	})
}

// CancelOption is an option of [Job.Cancel].
type CancelOption func(*cancelOptions)

type cancelOptions struct{ force bool }

// Force interrupts whatever still runs in the job, its descendants and its OnCancel, and skips their hooks. Nothing is undone then.
func Force() CancelOption { return func(o *cancelOptions) { o.force = true } }

func isForced(options []CancelOption) bool {
	var o cancelOptions
	for _, apply := range options {
		apply(&o)
	}
	return o.force
}

// Retry ends the job's back-off and returns its status.
func (j *Job[R]) Retry(ctx context.Context) (JobStatus[R], error) {
	return j.call(ctx, func(ctx context.Context) (*http.Response, error) {
		return j.client.RetryJob(ctx, j.reference, &rest.RetryJobParams{ConsumerGroup: optional(j.group)})
	})
}

// JobRedriveOptions holds the options of [Job.Redrive]. The zero value is valid.
type JobRedriveOptions struct {
	// FromStep is the name of a step, wait or spawn. That entry of the journal and all later ones are forgotten, so the job
	// repeats them, with new step keys. For a job that has undone some of its steps, name the first of those.
	FromStep string
	// DryRun only lists the entries that would be kept and forgotten.
	DryRun bool
}

// Redrive runs a dead letter again. A job with steps forgets the failure that has ended it, unless a later step or spawn has
// begun. If that is a wait for children, its failed children are redriven first.
func (j *Job[R]) Redrive(ctx context.Context, o JobRedriveOptions) (rest.RedriveJobResponse, error) {
	if j.client == nil {
		return rest.RedriveJobResponse{}, errNoClient
	}
	return call[rest.RedriveJobResponse](ctx, j.client, rateLimited, func(ctx context.Context) (*http.Response, error) {
		return j.client.RedriveJob(ctx, j.reference, rest.RedriveJobRequest{FromStep: optional(o.FromStep), DryRun: optional(o.DryRun)})
	})
}

func (j *Job[R]) call(ctx context.Context, send func(context.Context) (*http.Response, error)) (JobStatus[R], error) {
	if j.client == nil {
		return JobStatus[R]{}, errNoClient
	}
	job, err := call[rest.Job](ctx, j.client, transient, send)
	if err != nil {
		return JobStatus[R]{}, err
	}
	return j.lenientStatus(job), nil
}

// lenientStatus reports an output that is no R in OutputError.
func (j *Job[R]) lenientStatus(job rest.Job) JobStatus[R] {
	status, err := j.status(job)
	if err != nil && job.State == rest.JobCompleted { // until then, the handler may store anything with SetOutput
		status.OutputError = err.Error()
	}
	return status
}

// status also returns an error if the output is no R.
func (j *Job[R]) status(job rest.Job) (JobStatus[R], error) {
	status := JobStatus[R]{
		State: job.State, Attempts: int(orZero(job.Attempts)), LastError: orZero(job.LastError), RunAt: orZero(job.RunAt), Worker: orZero(job.Worker),
		StartedAt: orZero(job.StartedAt), FinishedAt: orZero(job.FinishedAt), OutputError: orZero(job.OutputError),
		Progress: string(job.Progress), ExpiresAt: orZero(job.ExpiresAt), Expired: orZero(job.Expired), OutputPending: orZero(job.OutputPending),
	}
	if orZero(job.Postponed) {
		status.State = JobPostponed
	}
	if _, none := any(status.Output).(*NoOutput); none || len(job.Output) == 0 {
		return status, nil
	}
	if err := json.Unmarshal(job.Output, &status.Output); err != nil {
		status.Output = nil
		return status, fmt.Errorf("the output does not match the type that task %q returns: %s", j.task, describeMismatch[R](err))
	}
	return status, nil
}

// Wait returns the job's output when it has completed, and a [*JobFailedError] if it never will. It continues during an
// outage. If ctx is done first, the error wraps that of ctx, and the job is not canceled.
//
// After an enqueue in a transaction, it waits up to ten seconds for the commit. With a handler's context, it gives up
// the handler's slot of Worker.MaxRunning meanwhile, and afterward waits for one.
func (j *Job[R]) Wait(ctx context.Context) (output R, err error) {
	if err := j.runCaptured(ctx); err != nil {
		return output, err
	}
	f := j.follow()
	lender, mayLend := ctx.Value(loanKey{}).(*loan)
	for {
		isRead, err := f.next(ctx)
		switch {
		case err != nil:
			return output, err
		case isRead && f.hasEnded() && f.job.State == rest.JobCompleted:
			return j.output(f.job)
		case isRead && f.hasEnded():
			return output, &JobFailedError{j.task, f.job.State, int(orZero(f.job.Attempts)), orZero(f.job.LastError)}
		case ctx.Err() != nil:
			return output, j.unfinished(ctx, f)
		case mayLend:
			mayLend = false
			lender.beginWait()
			defer lender.endWait()
		}
	}
}

// output returns the output of a completed job. The zero value stands for a missing one only if it would not be stored.
func (j *Job[R]) output(job rest.Job) (output R, err error) {
	status, err := j.status(job)
	if err != nil || status.Output != nil {
		return orZero(status.Output), err
	}
	if status.OutputError != "" {
		return output, fmt.Errorf("%w, because its result cannot be stored: %s", ErrNoOutput, status.OutputError)
	}
	zero, _ := json.Marshal(output)
	if _, none := any(output).(NoOutput); none || string(zero) == "null" {
		return output, nil
	}
	return output, ErrNoOutput
}
