package regent

import (
	"context"
	"fmt"
	"iter"
	"time"

	"regent.local/regent/api/sdk/go/rest"
)

const firstWatch = 100 * time.Millisecond

// Watch yields the job's status now, and then whenever its state, attempts or progress have changed, until the job has ended.
// It asks at least once a second, so it can miss a short state, and it continues during an outage. The last status is completed,
// dead_letter, canceled or unknown. An error, such as that of ctx, ends the sequence.
func (j *Job[R]) Watch(ctx context.Context) iter.Seq2[JobStatus[R], error] {
	return func(yield func(JobStatus[R], error) bool) {
		began, latest := time.Now(), ""
		for delay := time.Duration(0); sleep(ctx, delay); delay = min(max(delay+delay/2, firstWatch), lastPoll) {
			status, err := j.look(ctx, latest == "")
			seen := fmt.Sprintln(status.State, status.Attempts, status.Progress)
			switch {
			case err != nil:
				yield(status, err)
				return
			case status.State == "", seen == latest, status.OutputPending:
				continue
			case status.State == rest.JobUnknown && latest == "" && time.Since(began) < j.unseenFor:
				continue
			}
			latest, delay = seen, 0
			hasEnded := status.State == rest.JobCompleted || status.State == rest.JobDeadLetter || status.State == rest.JobCanceled || status.State == rest.JobUnknown
			if !yield(status, nil) || hasEnded {
				return
			}
		}
		yield(JobStatus[R]{}, fmt.Errorf("the job of task %q has not finished: %w", j.task, ctx.Err()))
	}
}

// look reads a status for Watch. It has no state if the server is away.
func (j *Job[R]) look(ctx context.Context, isFirst bool) (JobStatus[R], error) {
	if j.client == nil {
		return JobStatus[R]{}, errNoClient
	}
	if j.client.isCaptured() && !isFirst {
		if err := j.client.store.Await(ctx, j.reference); err != nil {
			return JobStatus[R]{}, err
		}
	}
	status, err := j.call(ctx, func(c *Client, ctx context.Context, reference, group string) (rest.Job, error) {
		return c.once().JobStatus(ctx, reference, group)
	})
	if err != nil && (ctx.Err() != nil || transient(err)) {
		return JobStatus[R]{}, nil
	}
	return status, err
}
