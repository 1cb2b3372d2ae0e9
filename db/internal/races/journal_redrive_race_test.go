package races

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"

	"regent.local/regent/db/internal/enginetest"
)

const beginStep = `SELECT (queen.begin_step_v1(h.id, h.at, h.lease, 'car') IS NOT NULL)::text FROM held h`

// A bulk redrive holds partitions, so it must not wait for a worker that hangs in the step whose errors it forgets.
func TestRedriveDoesNotWaitForAHungStep(t *testing.T) {
	r := newJournalRace(t, `{}`)
	r.Exec(`SELECT queen.enqueue_v1('q', '1')`)
	r.Exec(leaseJob)
	r.Exec(`SELECT queen.log_record_result_v1(h.id, h.at, h.lease, 'car', 'null', 'sold out', p_may_retry => true) FROM held h`)
	r.A.Exec(t, `BEGIN`)
	r.Wants(r.A, beginStep, "true")
	r.Exec(`SELECT queen.ack_v1(h.id, ARRAY[h.txn], h.lease, NULL, 'dlq') FROM held h`)
	r.B.Exec(t, `SET statement_timeout = '1 min'`)
	r.Wants(r.B, `SELECT s.result FROM queen.redrive_dead_letters_step_v1('q') s`, "moved")
	r.A.Exec(t, `ROLLBACK`)
}

// The cancellation cannot see the job's first step, whose transaction commits later.
func TestCancelHookFollowsAnUncommittedFirstStep(t *testing.T) {
	const hooks = `SELECT count(*) FROM queen.log_timers WHERE queue = 'q.on_cancel'`
	r := newJournalRace(t, `{}`)
	r.Exec(`SELECT queen.define_job_queue_v1('q.on_cancel'), queen.enqueue_v1('q', '1')`)
	r.Exec(leaseJob)
	r.Exec(`SELECT queen.log_open_journal_v1(h.id, h.at, h.lease) FROM held h`)
	r.A.Exec(t, `BEGIN`)
	r.Wants(r.A, `SELECT queen.record_result_v1(h.id, h.at, h.lease, 'car', '1')::text FROM held h`, "false")
	r.Wants(r.B, `SELECT j.state FROM held h, queen.cancel_job_v1(h.reference) j`, "canceling")
	runChecks(r)
	r.A.Exec(t, `COMMIT`)
	runChecks(r)
	require.Zero(t, enginetest.Scalar[int](t, r.DB, hooks))
	r.Wants(r.A, postponeJob, "true")
	runChecks(r)
	require.Equal(t, 1, enginetest.Scalar[int](t, r.DB, hooks))
}

// The parent's cancellation or rewind cannot see the duplicate of its child, whose transaction commits later.
func TestUncommittedDuplicateOutlivesTheChild(t *testing.T) {
	const (
		spawn = `SELECT queen.log_spawn_jobs_v1(h.id, h.at, h.lease, 'parts', 0, true, 'sole', '{1}', '[{"uniqueKey": "k"}]', '{1}') FROM held h`
		fail  = `SELECT queen.ack_v1(h.id, ARRAY[h.txn], h.lease, NULL, 'dlq') FROM held h`
	)
	for name, ending := range map[string][]string{
		"cancellation": {`SELECT queen.cancel_job_v1(h.reference) FROM held h`},
		"rewind":       {fail, `SELECT queen.redrive_job_v1(h.reference, 'parts') FROM held h`},
	} {
		t.Run(name, func(t *testing.T) {
			r := newJournalRace(t, `{}`)
			r.Exec(`SELECT queen.ensure_job_queue_v1('sole'), queen.enqueue_v1('q', '1')`)
			r.Exec(leaseJob)
			r.Exec(spawn)
			r.A.Exec(t, `BEGIN`)
			r.Wants(r.A, `SELECT j.duplicate::text FROM queen.enqueue_v2('sole', '2', '{"uniqueKey": "k"}') j`, "true")
			for _, sql := range ending {
				r.Exec(sql)
			}
			runChecks(r)
			r.A.Exec(t, `COMMIT`)
			runChecks(r)
			r.Exec(`SELECT queen.log_fire_timers_step_v1()`)
			r.Wants(r.B, `SELECT string_agg(p.payload::text, ' ') FROM queen.pop_v2('sole', 10) p`, "2")
			require.Zero(t, enginetest.Scalar[int](t, r.DB, `SELECT count(*) FROM queen.log_timers`))
		})
	}
}

// A worker that has lost its lease commits a chunk of children after the rewind of their spawn.
func TestRewindCancelsTheChildrenOfALateChunk(t *testing.T) {
	const chunk = `SELECT (queen.log_spawn_jobs_v1(h.id, h.at, h.lease, 'parts', %d, false, 'part', '{1}', '[{}]', '{1}') ->> 'pushed') FROM held h`
	r := newJournalRace(t, `{}`)
	r.Exec(`SELECT queen.ensure_job_queue_v1('part'), queen.enqueue_v1('q', '1')`)
	r.Exec(leaseJob)
	r.Wants(r.A, fmt.Sprintf(chunk, 0), "1")
	r.A.Exec(t, `BEGIN`)
	r.Wants(r.A, fmt.Sprintf(chunk, 1), "1")
	r.Exec(`SELECT queen.ack_v1(h.id, ARRAY[h.txn], h.lease, NULL, 'dlq') FROM held h`)
	r.Exec(`SELECT queen.redrive_job_v1(h.reference, 'parts') FROM held h`)
	runChecks(r)
	r.A.Exec(t, `COMMIT`)
	runChecks(r)
	runChecks(r)
	r.Wants(r.B, `SELECT count(*)::text FROM queen.pop_v2('part', 10)`, "0")
	require.Zero(t, enginetest.Scalar[int](t, r.DB, `SELECT count(*) FROM queen.job_children`))
}

// A worker stalls in the transaction of a step, and loses its lease. Either the hook sees that step, or the step cannot commit.
func TestCancelHookSeesEveryStepThatCommits(t *testing.T) {
	const (
		hooks  = `SELECT count(*) FROM queen.log_timers WHERE queue = 'q.on_cancel'`
		record = `SELECT queen.record_result_v1(h.id, h.at, h.lease, 'car', '1')::text FROM held h`
	)
	setup := func(t *testing.T, definition string) enginetest.Race {
		r := newJournalRace(t, definition)
		r.Exec(`SELECT queen.define_job_queue_v1('q.on_cancel'), queen.enqueue_v1('q', '1')`)
		r.Exec(leaseJob)
		r.Exec(`SELECT queen.log_open_journal_v1(h.id, h.at, h.lease) FROM held h`)
		return r
	}
	cancelAfterTheLease := func(r enginetest.Race) {
		r.Wants(r.B, `SELECT j.state FROM held h, queen.cancel_job_v1(h.reference) j`, "canceling")
		r.Exec(`UPDATE queen.log_open_messages SET due_at = now() - interval '1 s'`)
		r.Exec(`UPDATE queen.log_consumers SET lease_expires_at = now() - interval '1 s' WHERE worker_id IS NOT NULL`)
		runChecks(r)
	}
	for _, definition := range []string{`{"jobs": {"onCancel": true}}`, `{"ordered": true, "jobs": {"onCancel": true}}`} {
		t.Run("before its commit "+definition, func(t *testing.T) {
			r := setup(t, definition)
			r.A.Exec(t, `BEGIN`)
			r.Wants(r.A, record, "false")
			cancelAfterTheLease(r)
			require.Zero(t, enginetest.Scalar[int](t, r.DB, hooks))
			r.A.Exec(t, `COMMIT`)
			runChecks(r)
			require.Equal(t, 1, enginetest.Scalar[int](t, r.DB, hooks))
		})
		for level, code := range map[string]string{"READ COMMITTED": "QN409", "REPEATABLE READ": "40001"} {
			t.Run("before its record under "+level+" "+definition, func(t *testing.T) {
				r := setup(t, definition)
				r.A.Exec(t, `BEGIN ISOLATION LEVEL `+level)
				r.Wants(r.A, `SELECT count(*)::text FROM held`, "1")
				cancelAfterTheLease(r)
				require.Equal(t, 1, enginetest.Scalar[int](t, r.DB, hooks))
				r.A.Go(record)
				r.Fails(r.A, code)
				r.A.Exec(t, `ROLLBACK`)
			})
		}
	}
}
