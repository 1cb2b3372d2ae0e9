package regenttest

import (
	"encoding/json"
	"maps"
	"net/http"
	"testing"

	regent "regent.local/regent/api/sdk/go"
)

// Jobs holds the jobs of a client from [Capture]. It is safe for concurrent use.
type Jobs struct {
	t     testing.TB
	store *store
}

// Capture returns a client that keeps jobs in memory, so a test needs neither a server nor PostgreSQL. It checks payloads
// and options, calls middleware and finds duplicates as a real client does, and its jobs have a status. It makes no
// connection, and returns an error for anything but tasks and their jobs.
//
// With this client, regent.WithinPgx and regent.WithinSQL never use their transaction, which may be nil. Their jobs are
// captured at once, and stay after a rollback.
func Capture(t testing.TB, options ...regent.Option) (*regent.Client, *Jobs) {
	t.Helper()
	s := newStore()
	c, err := regent.New("http://captured.invalid", append(options[:len(options):len(options)], regent.WithHTTPClient(&http.Client{Transport: s}))...)
	if err != nil {
		t.Fatal(err)
	}
	return c, &Jobs{t, s}
}

// EnqueuedJob is a job that has been captured.
type EnqueuedJob[P any] struct {
	// Payload is what its handler receives.
	Payload P
	// Options includes the task's priority, expiry and key from UniqueBy, and the headers from middleware.
	Options regent.EnqueueOptions
	// Reference is for regent.Task.Job.
	Reference string
}

// Enqueued returns the jobs of a task in the order of their enqueues, whether or not they have run. Duplicates are left out.
func Enqueued[P, R any](jobs *Jobs, task *regent.Task[P, R]) (enqueued []EnqueuedJob[P]) {
	jobs.t.Helper()
	for _, j := range jobs.store.of(task.Name()) {
		e := EnqueuedJob[P]{Options: j.options, Reference: j.status.Reference}
		e.Options.Headers = maps.Clone(j.options.Headers)
		if err := json.Unmarshal(j.Payload, &e.Payload); err != nil {
			jobs.t.Fatalf("decode payload %s of task %q: %v", j.Payload, task.Name(), err)
		}
		enqueued = append(enqueued, e)
	}
	return enqueued
}

// RunOptions holds the options of [Jobs.RunWith]. The zero value is valid.
type RunOptions struct {
	// Scheduled also runs the jobs that are not due yet, in the order of their times. It thereby ends sleeps, and makes
	// a wait time out once no earlier job is left to end it.
	Scheduled bool
	// OnError receives the errors of handlers, which then do not end the test. A failed job is retried at once as its task
	// allows, and then becomes a dead letter, for which OnFailure runs. A test of a step's retries needs it too.
	OnError func(error)
}

// Run runs the due jobs of the given tasks, and those that they enqueue, and returns how many have completed. The first
// error of a handler ends the test.
//
// Jobs run one at a time, by priority and then in order, except that a handler which waits for a job runs it. A postponed
// job is left for a later call. Limits and Cron do not apply. A hold does, until it ends or a later call has Scheduled.
//
// A job with steps replays from memory. Its children run too, even if their task is not given, and it continues when its wait
// has ended. The transactions of its steps use the database that they are given, and are recorded after they commit.
// A job that has been started is canceling until a run has completed its OnCancel.
func (j *Jobs) Run(t testing.TB, tasks ...regent.AnyTask) int {
	t.Helper()
	return j.RunWith(t, RunOptions{}, tasks...)
}

// RunWith is [Jobs.Run] with options.
func (j *Jobs) RunWith(t testing.TB, o RunOptions, tasks ...regent.AnyTask) int {
	t.Helper()
	r, err := newRun(j.store, o, tasks, t.Output())
	if err == nil {
		err = r.all(t.Context())
	}
	if err != nil {
		t.Fatalf("run the captured jobs: %v", err)
	}
	return int(r.completed.Load())
}
