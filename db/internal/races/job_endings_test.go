package races

import (
	"testing"

	"regent.local/regent/db/internal/enginetest"
)

// A request that ran before the debounced job had committed could not see its changes, so it must not be able to replace that job.
func TestALaterRequestWaitsForTheCommitOfADebouncedJob(t *testing.T) {
	const final = `SELECT duplicate FROM queen.enqueue_v2('q', '"final"', '{"partition": "p"}')`
	r := enginetest.NewRace(t, `SELECT queen.define_job_queue_v1('q', '{"ordered": true, "conflation": true}')`)
	for range 2 { // the second time, the partition exists
		r.A.Exec(t, enginetest.Begin)
		r.Wants(r.A, `SELECT duplicate FROM queen.enqueue_v2('q', '"draft"', '{"partition": "p", "debounceKey": "d", "delayMs": 0}')`, false)
		r.Blocked(r.B, final)
		r.A.Exec(t, enginetest.Commit)
		r.Done(r.B)
		r.Exec(`SELECT queen.log_fire_timers_step_v1()`)
		r.Wants(r.A, `SELECT m.payload::text FROM queen.pop_v1('q', 1, 'tasks') m, queen.ack_lease_v1(m.lease_id, 'tasks')`, `"final"`)
		r.Wants(r.A, `SELECT (SELECT count(*) FROM queen.pop_v1('q', 1, 'tasks')) + count(*) FROM queen.log_timers`, int64(0))
	}
}

func TestACompletionDuringASeek(t *testing.T) {
	const completeFirst = `SELECT a.success FROM queen.log_open_messages m, queen.ack_lease_v1(m.lease_id) a WHERE m."offset" = 0`
	setup := []string{`SELECT queen.configure_queue_v1('q', '{"ordered": false}')`, `SELECT queen.push_many_v2('q', '{1,2}', '{p,p}')`, `SELECT queen.pop_v1('q')`}
	t.Run("does not count as skipped", func(t *testing.T) {
		r := enginetest.NewRace(t, setup...)
		r.A.Exec(t, enginetest.Begin)
		r.Wants(r.A, completeFirst, true)
		r.Blocked(r.B, `SELECT queen.seek_consumer_group_v1('q', '__QUEUE_MODE__', true) ->> 'skipped'`)
		r.A.Exec(t, enginetest.Commit)
		r.Done(r.B)
		r.Got(r.B, "1")
	})
}
