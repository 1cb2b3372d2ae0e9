package compat

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"

	"github.com/stretchr/testify/require"
)

// generatedID returns an id like those that the client libraries give to the jobs of a task from release 7 on.
func generatedID(queue string) string {
	id := clientID()
	return id[:14] + "8" + id[15:33] + fmt.Sprintf("%x", sha256.Sum256([]byte(queue)))[:3]
}

func isClientTask(k jobKind) bool { return k.task && k.overHTTP }

// jobRuleCases need release 7.
var jobRuleCases = []jobCase{
	{"debounced", func(k jobKind) bool { return k.task || k.encrypted }, func(q *jobQueue) func() {
		first, repeatedID := q.debounce("first", generatedID(q.queue), dayMs, false), generatedID(q.queue)
		second := q.debounce("second", repeatedID, dayMs, true)
		third := q.debounce("third", generatedID(q.queue), 2*dayMs, true)
		runAt := q.status(third).RunAt
		return func() {
			repeated := q.debounce("second", repeatedID, dayMs, true)
			require.Equal(q.t, runAt, q.status(first).RunAt, "a repeated request does not replace a later one")
			last := q.debounce("last", generatedID(q.queue), 1, true)
			q.awaitTimer(last)
			q.complete(q.start(last, 1), "1")
			for _, j := range []*job{first, second, third, repeated} {
				q.expect(j, last.want)
			}
			q.debounce("of the next series", generatedID(q.queue), dayMs, false)
		}
	}},
	{"keyed hashes", func(k jobKind) bool { return k.encrypted }, func(q *jobQueue) func() {
		schedule := "/schedules/" + q.queue + "/leap"
		q.request("PUT", schedule, `{"cron":"0 6 29 2 *","partition":"p","payload":"periodic","unique":true}`)
		keyed, periodic := q.enqueue("keyed", byKey), q.enqueue("periodic", byPayload)
		require.Equal(q.t, []string{"regent-hmac", "regent-hmac"},
			q.query(`SELECT split_part(headers ->> 'regent-unique-key', ':', 1) FROM queen.read_v2($1, 'p')`, q.queue))
		return func() {
			q.requireHolder(keyed, "another payload", byKey)
			q.requireHolder(periodic, "periodic", byPayload)
			q.run(keyed, periodic)
			q.request("POST", schedule+"/fire", "")
			result := q.calls.enqueue("periodic", byPayload)
			require.True(q.t, result.Duplicate, "the job of the schedule holds the key")
			fired := &job{name: "periodic", reference: result.Reference}
			q.jobs = append(q.jobs, fired)
			q.run(fired)
		}
	}},
	{"outputs with and after the ack", isClientTask, func(q *jobQueue) func() {
		q.completeWithOutput(q.start(q.push("together"), 1), `{"n":1.50}`)
		reserved := q.start(q.push("reserved"), 1)
		q.request("POST", "/outputs/reserve", toJSON(map[string]any{
			"partitionId": reserved.lease.PartitionID, "offset": reserved.lease.Offset, "leaseId": reserved.lease.LeaseID, "consumerGroup": q.group,
		}))
		q.completeInSQL(reserved)
		awaited := q.completeInSQL(q.start(q.push("awaited"), 1))
		return func() {
			require.True(q.t, q.details(reserved).OutputPending && q.details(awaited).OutputPending)
			q.calls.setOutput(reserved.lease, "1")
			q.expect(reserved, jobStatus{State: "completed", Output: "1"})
			q.completeWithOutput(awaited, "2")
			require.False(q.t, q.details(reserved).OutputPending || q.details(awaited).OutputPending)
		}
	}},
}

// replayedFromSpool needs release 7. It pauses all pushes for a moment.
var replayedFromSpool = jobCase{"replayed from the spool", func(k jobKind) bool { return k.name == "task" }, func(q *jobQueue) func() {
	q.pausePushes(true)
	j := q.push("spooled")
	q.pausePushes(false)
	q.awaitEmptySpool()
	require.NotEmpty(q.t, q.query(`SELECT '' FROM queen.get_job_v2($1) j JOIN queen.log_timer_outcomes o USING (partition_id, "offset")
		WHERE o.state = 'fired' AND j.partition ~ '^Default-199[6-9]$'`, j.reference), "its arrival in a reserved partition is recorded")
	return func() { q.complete(q.start(j, 1), "1") }
}}

// debounce enqueues a delayed job, always with the same key, and requires that it does or does not replace another.
func (q *jobQueue) debounce(name, id string, delayMs int, replaces bool) *job {
	options := jobOptions{"debounceKey": "clé 7", "delayMs": delayMs, "transactionId": id, "partition": q.partition}
	var result enqueuedJob
	if q.overHTTP {
		options["payload"] = name
		result = decode[struct{ Jobs []enqueuedJob }](q.installation,
			q.request("POST", "/enqueue", toJSON(map[string]any{"queue": q.queue, "jobs": []any{options}}))).Jobs[0]
	} else {
		result = decode[enqueuedJob](q.installation,
			q.query(`SELECT to_json(j)::text FROM queen.enqueue_v2($1, to_json($2::text), $3::text::jsonb) j`, q.queue, name, toJSON(options))[0])
	}
	require.Equal(q.t, replaces, result.Duplicate, "whether %q replaces a job", name)
	j := &job{name: name, reference: result.Reference, want: jobStatus{State: "scheduled"}, uncounted: replaces}
	q.jobs = append(q.jobs, j)
	return j
}

// completeWithOutput reports the result of a job as a worker does.
func (q *jobQueue) completeWithOutput(j *job, output string) {
	q.request("POST", "/ack/outputs", toJSON(map[string]any{"consumerGroup": q.group, "acknowledgments": []any{map[string]any{
		"transactionId": j.lease.TransactionID, "partitionId": j.lease.PartitionID, "leaseId": j.lease.LeaseID, "offset": j.lease.Offset,
		"status": "completed", "output": json.RawMessage(output),
	}}}))
	q.expect(j, jobStatus{State: "completed", Output: output})
}

// completeInSQL acknowledges a job as its handler would in its own transaction, which leaves the output pending.
func (q *jobQueue) completeInSQL(j *job) *job {
	sqlCalls{q}.ack(j.lease, "completed", "", 0)
	q.expect(j, jobStatus{State: "completed"})
	require.True(q.t, q.details(j).OutputPending, j.name)
	return j
}
