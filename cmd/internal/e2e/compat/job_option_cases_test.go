package compat

import (
	"encoding/json"
	"slices"
	"time"

	"github.com/stretchr/testify/require"
)

// jobOptionCases need release 6.
var jobOptionCases = slices.Concat(uniqueCases, expiryCases, endingCases, []jobCase{failureHook})

func isTask(k jobKind) bool { return k.task }

// jobOptions are the members of a job in enqueue_many_v1 and in POST /api/v1/jobs.
type jobOptions map[string]any

var (
	byPayload = jobOptions{"unique": true}
	byKey     = jobOptions{"uniqueKey": "clé 7"}
)

const dayMs = 86_400_000

var uniqueCases = []jobCase{
	{"unique, running and pending", nil, func(q *jobQueue) func() {
		running, pending := q.start(q.enqueue("running", byKey), 1), q.enqueue(`pending "é" <&>`, byPayload)
		return func() {
			if !q.conflating || !q.task { // with one_run_per, this request would have to run after the pending job
				q.requireHolder(running, "another payload", byKey)
			}
			q.requireHolder(pending, pending.name, byPayload)
			q.complete(running, "")
			q.run(pending)
			q.run(q.enqueue("next", byKey))
			q.run(q.enqueue(pending.name, byPayload))
		}
	}},
	{"unique, retrying and scheduled", nil, func(q *jobQueue) func() {
		// With one_run_per, a delayed job that came second could replace the other, which would then give up its key.
		scheduled := q.enqueue("scheduled", jobOptions{"unique": true, "delayMs": dayMs})
		q.expect(scheduled, jobStatus{State: "scheduled"})
		retrying := q.fail(q.start(q.enqueue("retrying", byPayload), 1), time.Hour, "retrying")
		return func() {
			for _, j := range []*job{retrying, scheduled} {
				q.requireHolder(j, j.name, byPayload)
				q.cancel(j, "canceled")
				q.run(q.enqueue(j.name, byPayload))
			}
		}
	}},
	{"unique and finished", nil, func(q *jobQueue) func() {
		q.run(q.enqueue("completed", byPayload))
		dead := q.deadLetter(q.enqueue("dead letter", byKey))
		return func() {
			q.run(q.enqueue("completed", byPayload))
			q.run(q.enqueue("next", byKey))
			q.requireHolder(q.redrive(dead), "another payload", byKey)
			q.run(dead)
		}
	}},
}

var expiryCases = []jobCase{
	{"expired", isTask, func(q *jobQueue) func() {
		longAgo := jobOptions{"expiresAt": "2001-02-03T04:05:06Z", "unique": true}
		passed := q.enqueue("passed", longAgo)
		q.run(q.push("completed"))
		ahead := q.enqueue("ahead of the cursor", longAgo)
		passed.want.State, ahead.want.State = "canceled", "canceled"
		return func() {
			q.requireNoDelivery()
			for _, j := range []*job{passed, ahead} {
				require.True(q.t, q.details(j).Expired, j.name)
			}
			q.run(q.enqueue(ahead.name, byPayload))
		}
	}},
	{"expiring later", isTask, func(q *jobQueue) func() {
		at := time.Now().Add(48 * time.Hour).Truncate(time.Second)
		pending := q.enqueue("pending", jobOptions{"expiresAt": at})
		scheduled := q.enqueue("scheduled", jobOptions{"deliverAt": at.Add(-24 * time.Hour), "expiresMs": dayMs})
		q.expect(scheduled, jobStatus{State: "scheduled"})
		return func() {
			for _, j := range []*job{pending, scheduled} {
				require.WithinDuration(q.t, at, q.details(j).ExpiresAt, 0, j.name)
			}
			q.run(pending)
		}
	}},
}

var endingCases = []jobCase{
	{"progress", nil, func(q *jobQueue) func() {
		const progress = `{"done":0.50,"file":"é"}`
		completed := q.start(q.push("completed"), 1)
		q.calls.setProgress(completed.lease, progress)
		q.complete(completed, "1")
		running := q.start(q.push("running"), 1)
		q.calls.setProgress(running.lease, progress)
		return func() {
			q.start(q.fail(running, 0, "retrying"), 2)
			for _, j := range []*job{completed, running} {
				require.Equal(q.t, progress, string(q.details(j).Progress), j.name)
			}
			q.calls.setProgress(running.lease, "100")
			require.Equal(q.t, "100", string(q.details(q.complete(running, "2")).Progress))
		}
	}},
	{"recorded endings", isTask, func(q *jobQueue) func() {
		retried := q.complete(q.start(q.fail(q.start(q.push("retried"), 1), 0, "retrying"), 2), "")
		q.expect(retried, jobStatus{State: "completed", Attempts: 2, LastError: jobError, Worker: workerName})
		q.deadLetter(q.push("dead letter"))
		q.completeTogether(q.push("first"), q.push("second"))
		stored := map[*job]jobDetails{}
		for _, j := range q.jobs {
			stored[j] = q.details(j)
			require.WithinRange(q.t, stored[j].StartedAt, time.Now().Add(-time.Hour), stored[j].FinishedAt, j.name)
			require.Equal(q.t, q.conflating && j.name == "first", stored[j].ReplacedBy != nil, j.name)
		}
		return func() {
			for j, details := range stored {
				require.Equal(q.t, details, q.details(j), j.name)
			}
		}
	}},
	{"canceled in bulk", deliversEach, func(q *jobQueue) func() {
		q.run(q.push("completed"))
		running, pending := q.start(q.push("running"), 1), q.push("pending")
		q.exec(`SELECT queen.cancel_jobs_step_v1(jsonb_build_object('queue', $1::text))`, q.queue)
		q.expect(running, jobStatus{State: "canceling"})
		q.expect(pending, jobStatus{State: "canceled"})
		return func() {
			q.calls.ack(running.lease, "failed", jobError, 0)
			q.expect(running, jobStatus{State: "canceled"})
		}
	}},
}

// failureHook leaves the job of a hook, which is still a timer if timers are switched off.
var failureHook = jobCase{"failure hook", isTask, func(q *jobQueue) func() {
	hook := q.queue + ".on_failure"
	q.exec(`SELECT queen.define_job_queue_v1($1)`, hook)
	earlier, later := q.deadLetter(q.push("earlier")), q.push("later")
	return func() {
		var want, got []string
		for _, j := range []*job{earlier, q.deadLetter(later)} {
			want = append(want, toJSON(j.name)+" "+jobError+" "+q.status(j).DeadLetterID+" dead_letter")
		}
		await(q.t, "the jobs of the hook", func() bool {
			q.exec(`SELECT queen.log_fire_timers_step_v1()`)
			got = append(got, q.query(`
				SELECT concat_ws(' ', m.payload, m.headers ->> 'regent-failure-error', m.headers ->> 'regent-failure-dead-letter', j.state)
				FROM queen.pop_v2($1, 10, 'copy', p_auto_ack => true, p_subscription_mode => 'all') m,
				 LATERAL queen.get_job_v2(m.headers ->> 'regent-failure-reference') j`, hook)...)
			return len(got) >= len(want)
		})
		require.ElementsMatch(q.t, want, got)
	}
}}

// enqueue requires that a job is no duplicate.
func (q *jobQueue) enqueue(name string, options jobOptions) *job {
	result := q.calls.enqueue(name, options)
	require.False(q.t, result.Duplicate, name)
	j := &job{name: name, reference: result.Reference, want: jobStatus{State: "pending"}}
	q.jobs = append(q.jobs, j)
	return j
}

// requireHolder requires that a further job is a duplicate of the one that holds its unique key.
func (q *jobQueue) requireHolder(holder *job, name string, options jobOptions) {
	result := q.calls.enqueue(name, options)
	require.True(q.t, result.Duplicate, "%q holds its key", holder.name)
	require.Equal(q.t, q.status(holder), q.status(&job{reference: result.Reference}), "a duplicate of %q", holder.name)
	// A duplicate from SQL gets a run of its own if the holder starts before the timers next fire.
	await(q.t, "the decision about a duplicate", func() bool {
		q.exec(`SELECT queen.log_fire_timers_step_v1()`)
		return len(q.query(`SELECT '' FROM queen.log_timers t WHERE queue = $1 AND to_jsonb(t) ->> 'repeated_job' IS NOT NULL`, q.queue)) == 0
	})
}

// completeTogether completes the pending jobs of a task with one call for each lease, so that they can share an outcome.
func (q *jobQueue) completeTogether(jobs ...*job) {
	q.exec(`SELECT queen.ack_lease_v1(lease_id, $2)
		FROM (SELECT DISTINCT lease_id FROM queen.pop_v2($1, 10, $2, p_max_partitions => 10, p_conflation => $3)) m`, q.queue, q.group, q.conflating)
	for _, j := range jobs {
		q.expect(j, jobStatus{State: "completed", Attempts: 1, Worker: workerName})
	}
}

// jobDetails is the part of a status that releases 6 and 7 have added.
type jobDetails struct {
	StartedAt, FinishedAt, ExpiresAt time.Time
	ReplacedBy                       *int64
	Progress                         json.RawMessage
	Expired, OutputPending           bool
}

func (q *jobQueue) details(j *job) jobDetails {
	return decode[jobDetails](q.installation, q.request("GET", "/jobs/"+j.reference+"?consumerGroup="+q.group, ""))
}
