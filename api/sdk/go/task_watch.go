package regent

import (
	"cmp"
	"context"
	"fmt"
	"iter"

	"regent.local/regent/api/sdk/go/rest"
)

// Watch yields the job's status now, and then whenever its state, attempts or progress have changed, until the job has ended.
// It can miss a short state, and it continues during an outage. The last status is completed, dead_letter, canceled or unknown.
// An error, such as that of ctx, ends the sequence.
func (j *Job[R]) Watch(ctx context.Context) iter.Seq2[JobStatus[R], error] {
	return func(yield func(JobStatus[R], error) bool) {
		f, latest := j.follow(), ""
		var err error
		for err == nil && ctx.Err() == nil {
			var isRead bool
			if isRead, err = f.next(ctx); !isRead {
				continue
			}
			status, hasEnded := j.lenientStatus(f.job), f.hasEnded()
			if seen := fmt.Sprintln(status.State, status.Attempts, status.Progress); hasEnded || seen != latest && !status.OutputPending && status.State != rest.JobUnknown {
				latest = seen
				if !yield(status, nil) || hasEnded {
					return
				}
			}
			err = j.runCaptured(ctx)
		}
		yield(JobStatus[R]{}, cmp.Or(err, j.unfinished(ctx, f)))
	}
}
