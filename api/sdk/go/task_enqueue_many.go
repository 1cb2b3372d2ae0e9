package regent

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"iter"
	"regexp"
	"strconv"
	"strings"
)

const (
	// The limits of the jobs in one call. A larger job is sent alone.
	chunkJobs, chunkBytes = 1000, 1 << 20
	// A transaction keeps its locks, and only those of one statement are taken in order. These limits apply to jobs with
	// a key or ID, so that two transactions with the same jobs do not deadlock.
	lockingChunkJobs, lockingChunkBytes = 100_000, 64 << 20
)

// EnqueueMany stores a job for each payload, and returns the jobs in the same order. It sends up to 1,000 at a time, or
// in a transaction 100,000 if they have keys or IDs, so a long sequence needs memory only for the result.
// The sequence must not hold open rows of the transaction to.
//
// With an error, it also returns the jobs that were stored before it. A client has committed those, whereas a transaction
// can roll them back. The error for an invalid job has its position, as in jobs[17], counted from 0.
func (t *Task[P, R]) EnqueueMany(ctx context.Context, to Enqueuer, payloads iter.Seq[P]) ([]*Job[R], error) {
	return t.EnqueueManyWith(ctx, to, func(yield func(P, EnqueueOptions) bool) {
		payloads(func(payload P) bool { return yield(payload, EnqueueOptions{}) })
	})
}

// EnqueueManyWith is [Task.EnqueueMany] with options for each job.
func (t *Task[P, R]) EnqueueManyWith(ctx context.Context, to Enqueuer, jobs iter.Seq2[P, EnqueueOptions]) (stored []*Job[R], _ error) {
	_, keepsLocks := to.(*DatabaseTransaction)
	for chunk, err := range t.chunks(jobs, keepsLocks) {
		var handles []jobHandle
		if err == nil {
			handles, err = to.enqueue(ctx, chunk)
			err = reposition(err, func(i int) string { return fmt.Sprintf("jobs[%d]", len(stored)+i) })
		}
		if err != nil {
			return stored, fmt.Errorf("enqueue task %q: %w", t.name, err)
		}
		for _, handle := range handles {
			stored = append(stored, &Job[R]{handle, t.name, t.group})
		}
	}
	return stored, nil
}

// chunks yields the jobs for one call after another. An invalid job ends the sequence with its error.
func (t *Task[P, R]) chunks(jobs iter.Seq2[P, EnqueueOptions], keepsLocks bool) iter.Seq2[[]newJob, error] {
	return func(yield func([]newJob, error) bool) {
		var chunk []newJob
		position, size, maxJobs, maxBytes := 0, 0, chunkJobs, chunkBytes
		for payload, o := range jobs {
			j, err := t.newJob(payload, o, t.handle != nil)
			if err != nil {
				yield(nil, fmt.Errorf("jobs[%d]: %w", position, err))
				return
			}
			if keepsLocks && (j.uniquePayload || cmp.Or(j.UniqueKey, j.ID, j.partition) != "") {
				maxJobs, maxBytes = lockingChunkJobs, lockingChunkBytes
			}
			if len(chunk) == maxJobs || len(chunk) > 0 && size+j.size() > maxBytes {
				if !yield(chunk, nil) {
					return
				}
				chunk, size = chunk[:0], 0
			}
			chunk, size, position = append(chunk, j), size+j.size(), position+1
		}
		if len(chunk) > 0 {
			yield(chunk, nil)
		}
	}
}

func (j newJob) size() int {
	size := len(j.payload) + len(j.partition) + len(j.ID) + len(j.UniqueKey)
	for name, value := range j.Headers {
		size += len(name) + len(value)
	}
	return size
}

var jobPosition = regexp.MustCompile(`\bjobs\[(\d+)\]`)

// reposition replaces the position of a job in its call, with which the server's error for it begins.
func reposition(err error, name func(position int) string) error {
	if err == nil {
		return nil
	}
	match := jobPosition.FindStringSubmatch(err.Error())
	if match == nil {
		return err
	}
	position, _ := strconv.Atoi(match[1])
	replace := func(text string) string { return strings.Replace(text, match[0], name(position), 1) }
	text := replace(err.Error())
	if response, ok := errors.AsType[*Error](err); ok {
		response.Text = replace(response.Text)
	}
	return rewordedError{text, err}
}

type rewordedError struct {
	text  string
	cause error
}

func (e rewordedError) Error() string { return e.text }

func (e rewordedError) Unwrap() error { return e.cause }
