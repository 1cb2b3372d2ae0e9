package compat

import (
	"crypto/rand"
	"encoding/json"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/google/uuid"
	"github.com/stretchr/testify/require"
)

const queueMode = "__QUEUE_MODE__"

// jobKind is a kind of queue, together with the way in which its producers and workers use it.
type jobKind struct {
	name, group, partition               string
	task, ordered, conflating, encrypted bool
	overHTTP                             bool
	// newID returns the id of a job, or nothing to let the database generate one.
	newID func() string
}

var jobKinds = []jobKind{
	{name: "ordered", group: "app", partition: "p", ordered: true, newID: rand.Text},
	{name: "unordered", group: "app", partition: "p", newID: rand.Text},
	{name: "conflating", group: "app", partition: "p", ordered: true, conflating: true, newID: rand.Text},
	{name: "task in SQL", group: queueMode, partition: "Default", task: true, newID: func() string { return "" }},
	{name: "task", group: queueMode, partition: "Default", task: true, overHTTP: true, newID: clientID},
	{name: "ordered task", group: queueMode, partition: "p", task: true, ordered: true, overHTTP: true, newID: clientID},
	{name: "conflating task", group: "tasks", partition: "p", task: true, ordered: true, conflating: true, overHTTP: true, newID: clientID},
	{name: "encrypted", group: "app", partition: "p", encrypted: true, overHTTP: true, newID: clientID},
}

// clientID returns an id like those of the client libraries' pushes, and up to release 6 of their jobs.
func clientID() string { return uuid.Must(uuid.NewV7()).String() }

// jobCase leaves jobs in some state in a new queue, and returns the steps that finish them, if there are any. An upgrade
// can come between the two. Cases use only public functions and routes, and expect what the manual promises.
type jobCase struct {
	name string
	// only, unless nil, selects the kinds of queue to which the case applies.
	only  func(jobKind) bool
	store func(q *jobQueue) (finish func())
}

// jobStatus is what a reference must report. Attempts, LastError and Worker are compared only if they are set, and
// nothing is compared without a State.
type jobStatus struct {
	State, Output, LastError, Worker string
	Attempts                         int
}

type job struct {
	name, id, priority, reference string
	want                          jobStatus
	lease                         leasedJob
	// pushed is set if the job was pushed with an id, which must then be deduplicated.
	pushed bool
	// uncounted is set if the queue has no message, timer or dead letter that belongs to this job alone.
	uncounted bool
}

func (j *job) headers() map[string]string {
	if j.priority == "" {
		return map[string]string{}
	}
	return map[string]string{"regent-priority": j.priority}
}

func (j *job) timerHeaders() map[string]string {
	headers := j.headers()
	headers["regent-deduplicate"] = "true"
	return headers
}

// jobQueue is the queue of one case and one kind. Its methods fail the test unless the queue behaves as they say.
type jobQueue struct {
	*installation
	jobKind
	title, queue string
	calls        jobCalls
	jobs         []*job
	steps        func()
}

// storedJobs are queues whose jobs are waiting to be checked and finished.
type storedJobs []*jobQueue

// storeJobs runs the first part of each case in each kind of queue. The server of the release must be running.
func (in *installation) storeJobs(released *tree, cases []jobCase, kinds []jobKind) (stored storedJobs) {
	in.exec(`SELECT set_config('application_name', $1, false)`, workerName)
	for _, kind := range kinds {
		for _, c := range cases {
			if c.only == nil || c.only(kind) {
				q := &jobQueue{installation: in, jobKind: kind, title: kind.name + ": " + c.name, queue: newQueueName()}
				q.step("storing", func() {
					q.create(released)
					q.steps = c.store(q)
				})
				stored = append(stored, q)
			}
		}
	}
	for _, q := range stored {
		// Meanwhile leases have expired, timers have fired and retention has run, or they soon will.
		q.step("storing", q.awaitStates)
	}
	return stored
}

// requireKept requires that every job has the status in which it was left, and that its id is still known.
func (stored storedJobs) requireKept() {
	for _, q := range stored {
		q.step("reading", q.requireKept)
	}
}

// unencrypted returns the queues that can be read without a server.
func (stored storedJobs) unencrypted() storedJobs {
	return slices.DeleteFunc(slices.Clone(stored), func(q *jobQueue) bool { return q.encrypted })
}

// finish runs the rest of each case. A further job then shows that no other is delivered, and that the queue goes on.
func (stored storedJobs) finish() {
	for _, q := range stored {
		q.step("finishing", func() {
			if q.steps != nil {
				q.steps()
			}
			q.requireNoDelivery()
			q.run(q.push("further"))
			q.requireNoDelivery()
			q.requireKept()
		})
	}
}

// step names the case in the output if run fails the test.
func (q *jobQueue) step(what string, run func()) {
	passed := false
	defer func() {
		if !passed {
			q.t.Logf("failed while %s the jobs of %s, %q", what, q.queue, q.title)
		}
	}()
	run()
	passed = true
}

// create makes a queue in which a job becomes a dead letter at its second failure.
func (q *jobQueue) create(released *tree) {
	q.calls = sqlCalls{q}
	if q.overHTTP {
		q.calls = httpCalls{q}
	}
	options := map[string]any{"ordered": q.ordered, "retryLimit": 1}
	if released.release >= 7 && q.task {
		options["jobs"] = map[string]any{}
	}
	if released.release >= 7 && isClientTask(q.jobKind) {
		q.newID = func() string { return generatedID(q.queue) }
	}
	if q.task {
		options["conflation"] = q.conflating
		q.exec(`SELECT queen.define_job_queue_v1($1, $2::text::jsonb)`, q.queue, toJSON(options))
		return
	}
	options["encryptionEnabled"] = q.encrypted
	q.exec(`SELECT queen.configure_queue_v1($1, $2::text::jsonb)`, q.queue, toJSON(options))
}

func (q *jobQueue) push(name string) *job { return q.pushJob(&job{name: name, id: q.newID()}) }

func (q *jobQueue) pushJob(j *job) *job {
	var duplicate bool
	j.reference, duplicate = q.calls.push(j)
	require.False(q.t, duplicate, j.name)
	j.want, j.pushed = jobStatus{State: "pending"}, j.id != ""
	q.jobs = append(q.jobs, j)
	return j
}

func (q *jobQueue) schedule(j *job, at time.Time) *job {
	j.reference, j.want = q.calls.schedule(j, at), jobStatus{State: "scheduled"}
	q.jobs = append(q.jobs, j)
	return j
}

// fire schedules a job for a time that has passed, and waits until it is pending.
func (q *jobQueue) fire(j *job, at time.Time) *job {
	q.schedule(j, at)
	q.awaitTimer(j)
	return j
}

// awaitTimer waits until the due timer of a job has fired.
func (q *jobQueue) awaitTimer(j *job) {
	await(q.t, "the timer of "+j.name, func() bool {
		q.exec(`SELECT queen.log_fire_timers_step_v1()`)
		return q.status(j).State != "scheduled"
	})
	q.expect(j, jobStatus{State: "pending"})
}

// next returns the messages of the next pop that has any.
func (q *jobQueue) next(batch, leaseSeconds int) (messages []leasedJob) {
	await(q.t, "a delivery", func() bool {
		messages = q.calls.pop(batch, leaseSeconds)
		return len(messages) > 0
	})
	return messages
}

// start requires that the next delivery is that attempt at the job, and leaves it running.
func (q *jobQueue) start(j *job, attempt int) *job { return q.startFor(j, attempt, 3600) }

func (q *jobQueue) startFor(j *job, attempt, leaseSeconds int) *job {
	j.lease = q.next(1, leaseSeconds)[0]
	require.Equal(q.t, []any{j.name, attempt}, []any{j.lease.Data, j.lease.DeliveryAttempt}, "the next job and its attempt")
	j.want = jobStatus{State: "running", Attempts: attempt, Worker: workerName}
	return j
}

// complete acknowledges a running job, with an output unless that is empty.
func (q *jobQueue) complete(j *job, output string) *job {
	j.want = jobStatus{State: "completed"}
	if output != "" {
		q.calls.setOutput(j.lease, output)
		j.want = jobStatus{State: "completed", Output: output, Attempts: j.lease.DeliveryAttempt, Worker: workerName}
	}
	q.calls.ack(j.lease, "completed", "", 0)
	return j
}

// run requires that exactly these jobs are delivered next, for the first time, and completes them. Their order matters
// only if they have one partition.
func (q *jobQueue) run(jobs ...*job) {
	for len(jobs) > 0 {
		m := q.next(1, 3600)[0]
		i := 0
		if q.partition == "Default" {
			i = max(0, slices.IndexFunc(jobs, func(j *job) bool { return j.name == m.Data }))
		}
		require.Equal(q.t, []any{jobs[i].name, 1}, []any{m.Data, m.DeliveryAttempt}, "the next job and its attempt")
		jobs[i].lease = m
		q.complete(jobs[i], "")
		jobs = slices.Delete(slices.Clone(jobs), i, i+1)
	}
}

const jobError = `no "süch" file`

// fail reports a failure of a running job, which then has the given state.
func (q *jobQueue) fail(j *job, delay time.Duration, state string) *job {
	q.calls.ack(j.lease, "failed", jobError, delay)
	q.expect(j, jobStatus{State: state, Attempts: j.lease.DeliveryAttempt, LastError: jobError})
	return j
}

// deadLetter runs a job until it has no retries left.
func (q *jobQueue) deadLetter(j *job) *job {
	q.fail(q.start(j, 1), 0, "retrying")
	return q.fail(q.start(j, 2), 0, "dead_letter")
}

func (q *jobQueue) redrive(j *job) *job {
	q.exec(`SELECT queen.replay_dead_letter_v1($1)`, q.status(j).DeadLetterID)
	q.expect(j, jobStatus{State: "pending"})
	return j
}

// cancel cancels a job for all groups, and requires the answer.
func (q *jobQueue) cancel(j *job, answer string) *job {
	require.Equal(q.t, []string{answer}, q.query(`SELECT state FROM queen.cancel_job_v1($1)`, j.reference), j.name)
	j.uncounted = j.uncounted || j.want.State == "scheduled"
	j.want = jobStatus{State: answer}
	return j
}

func (q *jobQueue) retry(j *job) *job {
	q.exec(`SELECT queen.retry_job_v1($1)`, j.reference)
	return j
}

func (q *jobQueue) seekToEnd()   { q.seek(`p_to_end => true`) }
func (q *jobQueue) seekToStart() { q.seek(`p_timestamp => '2000-01-01T00:00:00Z'`) }

// seek shows what a release has recorded about the jobs behind a cursor. The current one moves only the groups of logs.
func (q *jobQueue) seek(target string) {
	if len(q.query(`SELECT name FROM queen.queues q WHERE name = $1 AND to_jsonb(q) ->> 'kind' = 'task'`, q.queue)) > 0 {
		q.exec(`UPDATE queen.queues SET kind = 'log' WHERE name = $1`, q.queue)
		defer q.exec(`UPDATE queen.queues SET kind = 'task' WHERE name = $1`, q.queue)
	}
	q.exec(`SELECT queen.seek_consumer_group_v1($1, $2, `+target+`)`, q.queue, q.group)
}

// requireNoDelivery pops in SQL, because a server may take a moment to notice a change.
func (q *jobQueue) requireNoDelivery() {
	require.Empty(q.t, sqlCalls{q}.pop(10, 3600), "no job may be delivered")
}

// reportedStatus is the answer for a reference.
type reportedStatus struct {
	State, LastError, Worker, DeadLetterID string
	Attempts                               int
	Output                                 json.RawMessage
	RunAt                                  time.Time
}

func (q *jobQueue) status(j *job) reportedStatus {
	if q.encrypted {
		return decode[reportedStatus](q.installation, q.request("GET", "/jobs/"+j.reference+"?consumerGroup="+q.group, ""))
	}
	return decode[reportedStatus](q.installation, q.query(`
		SELECT json_build_object('state', state, 'lastError', last_error, 'worker', worker, 'deadLetterId', dead_letter_id,
			'attempts', attempts, 'output', output, 'runAt', run_at)::text
		FROM queen.get_job_v1($1, $2)`, j.reference, q.group)[0])
}

// expect requires a status now, and until the case expects another.
func (q *jobQueue) expect(j *job, want jobStatus) {
	j.want = want
	q.requireStatus(j)
}

func (q *jobQueue) requireStatus(j *job) {
	if j.want.State == "" {
		return
	}
	status := q.status(j)
	got := jobStatus{State: status.State}
	if string(status.Output) != "null" {
		got.Output = string(status.Output)
	}
	if j.want.Attempts != 0 {
		got.Attempts = status.Attempts
	}
	if j.want.LastError != "" {
		got.LastError = status.LastError
	}
	if j.want.Worker != "" {
		got.Worker, _, _ = strings.Cut(status.Worker, " backend ") // which SQL appends
	}
	require.Equal(q.t, j.want, got, "the status of %q", j.name)
}

func (q *jobQueue) awaitStates() {
	for _, j := range q.jobs {
		await(q.t, j.name+" to be "+j.want.State, func() bool { return j.want.State == "" || q.status(j).State == j.want.State })
	}
}

func (q *jobQueue) requireKept() {
	var pushes jobCalls = sqlCalls{q}
	if q.encrypted {
		pushes = q.calls
	}
	for _, j := range q.jobs {
		q.requireStatus(j)
		if j.pushed {
			reference, duplicate := pushes.push(j)
			require.True(q.t, duplicate, "the id of %q is deduplicated", j.name)
			q.requireStatus(&job{name: "a duplicate of " + j.name, reference: reference, want: j.want})
		}
	}
	q.requireCounts()
}

// requireCounts compares the queue's counts with the states of its jobs, if all of those are promised.
func (q *jobQueue) requireCounts() {
	want := map[string]int{}
	for _, j := range q.jobs {
		switch {
		case j.want.State == "":
			return
		case j.want.State == "canceling":
			want["running"]++
		case j.want.State != "unknown" && !j.uncounted:
			want[j.want.State]++
		}
	}
	got := decode[map[string]int](q.installation, q.query(`SELECT queen.count_jobs_v1($1, $2)::text`, q.queue, q.group)[0])
	maps.DeleteFunc(got, func(_ string, count int) bool { return count == 0 })
	require.Equal(q.t, want, got, "the counts of jobs")
}
