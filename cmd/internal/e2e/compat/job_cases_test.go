package compat

import (
	"slices"
	"time"

	"github.com/stretchr/testify/require"
)

// jobCases returns the cases that a release from 5 on can store. They stand for users' data, so do not adapt them to a
// later version.
func (r *tree) jobCases() []jobCase {
	cases := slices.Concat(unfinishedCases, canceledCases, finishedCases, scheduledCases)
	if r.release >= 6 {
		cases = append(cases, jobOptionCases...)
	}
	if r.release >= 7 {
		cases = append(cases, jobRuleCases...)
	}
	return cases
}

func deliversEach(k jobKind) bool   { return !k.conflating }
func conflates(k jobKind) bool      { return k.conflating }
func hasOneSequence(k jobKind) bool { return !k.conflating && k.partition != "Default" }
func hasPriorities(k jobKind) bool  { return k.partition == "Default" }
func isPlain(k jobKind) bool        { return !k.task && !k.conflating && !k.encrypted }

var unfinishedCases = []jobCase{
	{"pending before the first pop", deliversEach, func(q *jobQueue) func() {
		first, second := q.push("first"), q.push("second")
		return func() { q.run(first, second) }
	}},
	{"pending behind a run for two", conflates, func(q *jobQueue) func() {
		replaced, newest := q.push("replaced"), q.push("newest")
		q.run(newest)
		q.expect(replaced, jobStatus{State: "completed"})
		older, newer := q.push("older"), q.push("newer")
		return func() {
			q.run(newer)
			q.expect(older, jobStatus{State: "completed"})
		}
	}},
	{"running for two", conflates, func(q *jobQueue) func() {
		replaced, running := q.push("replaced"), q.push("running")
		q.start(running, 1)
		replaced.want = jobStatus{} // the manual does not say whether it counts as running
		waiting := q.push("waiting")
		return func() {
			q.requireNoDelivery()
			q.complete(running, "")
			q.expect(replaced, jobStatus{State: "completed"})
			q.run(waiting)
		}
	}},
	{"running with an output", nil, func(q *jobQueue) func() {
		j := q.start(q.push("running"), 1)
		q.calls.setOutput(j.lease, `{"done":0.50}`)
		j.want.Output = `{"done":0.50}`
		return func() {
			q.requireNoDelivery()
			q.complete(j, `{"done":1}`)
		}
	}},
	{"running its last attempt", nil, func(q *jobQueue) func() {
		j := q.start(q.fail(q.start(q.push("running"), 1), 0, "retrying"), 2)
		return func() { q.fail(j, 0, "dead_letter") }
	}},
	{"running in a batch", hasOneSequence, func(q *jobQueue) func() {
		jobs := []*job{q.push("completed"), q.push("running"), q.push("last")}
		messages := q.next(3, 3600)
		require.Len(q.t, messages, 3)
		for i, j := range jobs {
			j.lease, j.want = messages[i], jobStatus{State: "running"}
		}
		q.complete(jobs[0], "")
		if q.ordered {
			jobs[2].want.State = "pending"
		}
		return func() {
			q.requireNoDelivery()
			q.complete(jobs[1], "1")
			q.complete(jobs[2], "")
		}
	}},
	{"lease expired", nil, func(q *jobQueue) func() {
		j := q.startFor(q.push("crashed"), 1, 1)
		j.want = jobStatus{State: "retrying", Attempts: 1}
		return func() { // the crash has not used the job's only retry
			q.fail(q.start(j, 2), 0, "retrying")
			q.complete(q.start(j, 3), "3")
		}
	}},
	{"retrying", nil, func(q *jobQueue) func() {
		j := q.fail(q.start(q.push("failed"), 1), time.Hour, "retrying")
		runAt := q.status(j).RunAt
		require.WithinDuration(q.t, time.Now().Add(time.Hour), runAt, 20*time.Minute)
		return func() {
			require.Equal(q.t, runAt, q.status(j).RunAt)
			q.requireNoDelivery()
			q.fail(q.start(q.retry(j), 2), 0, "dead_letter")
		}
	}},
	{"postponed, with a later job", hasOneSequence, func(q *jobQueue) func() {
		j, later := q.start(q.push("postponed"), 1), q.push("later")
		q.calls.ack(j.lease, "retry", "", time.Hour)
		j.want = jobStatus{State: "retrying"}
		if !q.ordered {
			q.run(later)
		}
		return func() {
			q.requireNoDelivery()
			q.fail(q.start(q.retry(j), 2), 0, "retrying")
			q.complete(q.start(j, 3), "")
			if q.ordered {
				q.run(later)
			}
		}
	}},
	{"priorities", hasPriorities, func(q *jobQueue) func() {
		push := func(name, priority string) *job {
			return q.pushJob(&job{name: name, id: name, priority: priority})
		}
		redriven := q.deadLetter(q.pushJob(&job{name: "redriven", priority: "high"}))
		retried := q.fail(q.start(push("retried", "high"), 1), time.Hour, "retrying")
		low, normal := push("low", "low"), push("normal", "")
		fired := q.fire(&job{name: "fired", priority: "high"}, time.Now())
		return func() {
			q.run(fired)
			q.complete(q.start(q.retry(retried), 2), "")
			q.run(q.redrive(redriven))
			q.run(normal)
			q.run(low)
		}
	}},
}

var canceledCases = []jobCase{
	{"canceling, and then completed", nil, func(q *jobQueue) func() {
		j := q.cancel(q.start(q.push("finishing"), 1), "canceling")
		return func() { q.complete(j, `"anyway"`) }
	}},
	{"canceling, and then failed", nil, func(q *jobQueue) func() {
		j := q.cancel(q.start(q.push("interrupted"), 1), "canceling")
		return func() {
			q.calls.ack(j.lease, "failed", jobError, 0)
			q.expect(j, jobStatus{State: "canceled"})
		}
	}},
	{"canceled, with an expired lease", nil, func(q *jobQueue) func() {
		j := q.startFor(q.push("abandoned"), 1, 1)
		q.exec(`SELECT queen.cancel_job_v1($1)`, j.reference)
		j.want = jobStatus{State: "canceled"}
		return nil
	}},
	{"canceled before the first pop", deliversEach, func(q *jobQueue) func() {
		canceled, last := q.push("canceled"), q.push("last")
		q.cancel(canceled, "canceled")
		return func() { q.run(last) }
	}},
	{"canceled ahead of the cursor", nil, func(q *jobQueue) func() {
		q.run(q.push("completed"))
		first, canceled, last := q.push("first"), q.push("canceled"), q.push("last")
		q.cancel(canceled, "canceled")
		return func() {
			if !q.conflating {
				q.run(first, last)
				return
			}
			q.run(last)
			q.expect(first, jobStatus{State: "completed"})
		}
	}},
	{"canceled and passed", nil, func(q *jobQueue) func() {
		first := q.push("first")
		q.run(first)
		q.cancel(q.push("canceled"), "canceled")
		q.cancel(q.fail(q.start(q.push("canceled in a back-off"), 1), time.Hour, "retrying"), "canceled")
		last := q.push("last")
		q.run(last)
		return func() {
			q.seekToStart()
			if q.conflating {
				q.run(last)
			} else {
				q.run(first, last)
			}
		}
	}},
	{"canceled for one group", isPlain, func(q *jobQueue) func() {
		q.exec(`SELECT queen.pop_v1($1, 1, g) FROM unnest('{app,audit}'::text[]) g`, q.queue)
		j := q.push("canceled")
		q.exec(`SELECT queen.cancel_job_v1($1, 'app')`, j.reference)
		j.want = jobStatus{State: "canceled"}
		return func() {
			require.Equal(q.t, []string{"pending audit"}, q.query(`SELECT state || ' ' || consumer_group FROM queen.get_job_v1($1)`, j.reference))
			require.Equal(q.t, []string{`"canceled"`}, q.query(`SELECT payload::text FROM queen.pop_v1($1, 10, 'audit')`, q.queue))
		}
	}},
	{"skipped by a seek", nil, func(q *jobQueue) func() {
		q.run(q.push("before"))
		skipped := q.push("skipped")
		q.seekToEnd()
		q.expect(skipped, jobStatus{State: "canceled"})
		q.run(q.push("after"))
		return nil
	}},
}

var finishedCases = []jobCase{
	{"completed", nil, func(q *jobQueue) func() {
		q.run(q.push("without an output"))
		q.complete(q.start(q.push("with the output 0"), 1), "0")
		q.complete(q.start(q.fail(q.start(q.push("retried"), 1), 0, "retrying"), 2), `{"n":1.50,"text":"é"}`)
		return nil
	}},
	{"repeated by a seek", nil, func(q *jobQueue) func() {
		j := q.push("repeated")
		q.run(j)
		q.seekToStart()
		j.want = jobStatus{State: "pending"}
		return func() { q.run(j) }
	}},
	{"dead letters", nil, func(q *jobQueue) func() {
		kept, deleted := q.deadLetter(q.push("kept")), q.deadLetter(q.push("deleted"))
		q.exec(`SELECT queen.delete_dead_letter_v1($1)`, q.status(deleted).DeadLetterID)
		deleted.uncounted = true
		q.run(q.push("completed"))
		return func() { q.complete(q.start(q.redrive(kept), 1), `"repaired"`) }
	}},
	{"redriven", nil, func(q *jobQueue) func() {
		q.complete(q.start(q.redrive(q.deadLetter(q.push("completed"))), 1), `"repaired"`)
		twice := q.redrive(q.deadLetter(q.redrive(q.deadLetter(q.push("redriven twice")))))
		return func() { q.run(twice) }
	}},
	{"older than the group", isPlain, func(q *jobQueue) func() {
		q.push("older").want = jobStatus{State: "unknown"}
		q.exec(`SELECT queen.pop_v1($1, 1, $2, p_subscription_mode => 'new')`, q.queue, q.group)
		q.run(q.push("completed"))
		pending := q.push("pending")
		return func() { q.run(pending) }
	}},
	{"rolled back", func(k jobKind) bool { return !k.overHTTP }, func(q *jobQueue) func() {
		q.exec(`BEGIN`)
		j := q.push("rolled back")
		q.exec(`ROLLBACK`)
		j.want, j.pushed = jobStatus{State: "unknown"}, false
		q.complete(q.start(q.push("at the same offset"), 1), "1")
		return nil
	}},
}

var scheduledCases = []jobCase{
	{"scheduled", nil, func(q *jobQueue) func() {
		at := time.Now().Add(24 * time.Hour).Truncate(time.Millisecond)
		kept, canceledLater := q.schedule(&job{name: "kept"}, at), q.schedule(&job{name: "canceled later", id: "invoice-7"}, at)
		q.cancel(q.schedule(&job{name: "canceled"}, at), "canceled")
		q.cancel(q.schedule(&job{name: "canceled, with an id", id: "invoice-8"}, at), "canceled")
		return func() {
			require.WithinDuration(q.t, at, q.status(kept).RunAt, 0)
			q.cancel(canceledLater, "canceled")
		}
	}},
	// A job that replaces a scheduled one with its id takes its place, so the earlier references report on it.
	{"scheduled and replaced", nil, func(q *jobQueue) func() {
		first := q.schedule(&job{name: "first", id: "invoice-7", uncounted: true}, time.Now().Add(24*time.Hour))
		second := q.schedule(&job{name: "second", id: "invoice-7"}, time.Now().Add(48*time.Hour))
		return func() {
			third := q.complete(q.start(q.fire(&job{name: "third", id: "invoice-7"}, time.Now()), 1), "3")
			first.want, second.want, second.uncounted = third.want, third.want, true
		}
	}},
	{"fired", nil, func(q *jobQueue) func() {
		longAgo := time.Date(2001, 2, 3, 4, 5, 6, 0, time.UTC)
		q.complete(q.start(q.fire(&job{name: "completed"}, time.Now()), 1), "1")
		q.complete(q.start(q.fire(&job{name: "due long ago", id: "invoice-7"}, longAgo), 1), "2")
		q.deadLetter(q.fire(&job{name: "dead letter", id: "invoice-8"}, time.Now()))
		q.cancel(q.fire(&job{name: "canceled"}, time.Now()), "canceled")
		pending := q.fire(&job{name: "pending", id: "invoice-9"}, longAgo)
		pending.pushed = true
		return func() {
			q.run(pending)
			q.calls.schedule(&job{name: "duplicate", id: "invoice-7"}, time.Now())
			await(q.t, "the timer of a duplicate", func() bool {
				q.exec(`SELECT queen.log_fire_timers_step_v1()`)
				return len(q.query(`SELECT timer_key FROM queen.list_timers_v1($1)`, q.queue)) == 0
			})
		}
	}},
	{"fired, without deduplication", nil, func(q *jobQueue) func() {
		q.exec(`SELECT queen.configure_queue_v1($1, '{"dedupWindowSeconds": 0}')`, q.queue)
		q.newID = func() string { return "" }
		q.complete(q.start(q.fire(&job{name: "completed", id: "invoice-7"}, time.Now()), 1), "1")
		pending := q.fire(&job{name: "due long ago"}, time.Date(2001, 2, 3, 4, 5, 6, 0, time.UTC))
		return func() { q.run(pending) }
	}},
}

// dueTimers must be stored while timers are switched off, and finished when they fire again.
var dueTimers = jobCase{"due", nil, func(q *jobQueue) func() {
	j := q.schedule(&job{name: "due", id: q.newID()}, time.Date(2001, 2, 3, 4, 5, 6, 0, time.UTC))
	q.cancel(q.schedule(&job{name: "canceled", id: q.newID()}, time.Now()), "canceled")
	return func() {
		q.awaitTimer(j)
		q.complete(q.start(j, 1), "1")
	}
}}

// slowJobCases wait for the clock or store many rows, so only the tests of whole upgrades have them.
var slowJobCases = []jobCase{
	{"deleted by retention", isPlain, func(q *jobQueue) func() {
		deleted, redriven := q.push("deleted"), q.push("dead letter")
		q.run(deleted)
		q.deadLetter(redriven)
		q.run(q.push("newest"))
		q.exec(`SELECT queen.configure_queue_v1($1, '{"retentionEnabled": true, "retentionMessages": 1}')`, q.queue)
		deleted.want, deleted.pushed, redriven.pushed = jobStatus{State: "unknown"}, false, false
		return func() {
			q.exec(`SELECT queen.configure_queue_v1($1, '{"retentionEnabled": false}')`, q.queue)
			q.run(q.redrive(redriven))
		}
	}},
	// Among more than 1,024 partitions, a new group gets no cursor in those that have been idle for two seconds.
	{"older than the group, in many partitions", func(k jobKind) bool { return k.name == "ordered" }, func(q *jobQueue) func() {
		older := q.push("older")
		q.exec(`SELECT queen.push_many_v1($1, array_agg(to_json(i)), array_agg(i::text)) FROM generate_series(1, 1024) i`, q.queue)
		q.exec(`SELECT pg_sleep(2)`)
		q.exec(`SELECT queen.pop_v1($1, 1, $2, p_subscription_mode => 'new')`, q.queue, q.group)
		older.want = jobStatus{State: "unknown"}
		return nil
	}},
	{"many ids", isPlain, func(q *jobQueue) func() {
		// Each call stores one segment. The ids of the first ascend, and the others are generated or in no order.
		const push = `SELECT concat_ws(' ', p.transaction_id, p."offset") FROM queen.push_many_v1($1, array_fill('0'::json, '{300}'),
			array_fill('ids'::text, '{300}'), $2) p WHERE p.status = $3 ORDER BY p.item`
		ascending := q.query(`SELECT 'id-' || i FROM generate_series(100, 399) i`)
		generated := q.query(`SELECT transaction_id FROM queen.push_many_v1($1, array_fill('0'::json, '{300}'), array_fill('ids'::text, '{300}'))`, q.queue)
		random := q.query(`SELECT md5(i::text) FROM generate_series(1, 300) i`)
		stored := slices.Concat(q.query(push, q.queue, ascending, "queued"), q.query(push, q.queue, random, "queued"))
		require.Len(q.t, stored, 600)
		q.exec(`SELECT queen.pop_v1($1, 1, $2, p_subscription_mode => 'new')`, q.queue, q.group)
		return func() {
			require.Equal(q.t, stored, slices.Concat(q.query(push, q.queue, ascending, "duplicate"), q.query(push, q.queue, random, "duplicate")))
			require.Len(q.t, q.query(push, q.queue, generated, "duplicate"), 300)
		}
	}},
}
