package races

import (
	"testing"

	"github.com/jackc/pgx/v5"

	"regent.local/regent/db/internal/enginetest"
)

// inEachSession runs a statement in four sessions at once, and then calls check, in each of several rounds.
func inEachSession(t *testing.T, r enginetest.Race, rounds int, statement string, check func(round int)) {
	enginetest.Together(t, r.DB, 4, rounds, func(conn *pgx.Conn, _, _ int) error {
		_, err := conn.Exec(t.Context(), statement)
		return err
	}, check)
}

func TestGuaranteeAJobIsEnqueuedOnce(t *testing.T) {
	t.Parallel()
	t.Run("unique key", concurrentBulkEnqueuesStoreEachKeyOnce)
	t.Run("periodic job", concurrentStepsFireEachTimeOnce)
	t.Run("id", func(t *testing.T) {
		r := enginetest.NewRace(t, defineQ)
		inEachSession(t, r, 2, `SELECT queen.enqueue_v1('q', '1', p_transaction_id => 'invoice-7')`, func(int) {
			r.A.Exec(t, completeJobs)
			r.Wants(r.A, `SELECT queen.count_jobs_v1('q') ->> 'completed'`, "1")
		})
	})
}

func TestGuaranteeAFailingJobIsRetried(t *testing.T) {
	r := enginetest.NewRace(t, defineQ)
	r.A.Exec(t, `CREATE TEMP TABLE job AS SELECT queen.enqueue_v1('q', '1') AS reference, interval '0' AS waited`)
	for range 1 + 12 {
		r.Wants(r.A, `SELECT a.success FROM queen.pop_v1('q') p,
			queen.ack_v1(p.partition_id, ARRAY[p.transaction_id], p.lease_id, NULL, 'failed', 'no route') a`, true)
		r.A.Exec(t, `UPDATE job SET waited = waited + coalesce((SELECT run_at FROM queen.get_job_v2(job.reference)) - now(), '0')`)
		r.A.Exec(t, `SELECT queen.retry_job_v1(reference) FROM job`)
	}
	r.Wants(r.A, `SELECT waited BETWEEN '2 hours' AND '4 hours' FROM job`, true)
	r.Wants(r.A, `SELECT j.state || ': ' || j.last_error FROM job, queen.get_job_v2(job.reference) j`, "dead_letter: no route")
	r.A.Exec(t, `SELECT queen.redrive_dead_letters_step_v1('q')`)
	r.Wants(r.A, completeJobs, int64(1))
	r.A.Exec(t, `DROP TABLE job`)
}

// Each job fails once. Four workers compete for the jobs of two keys, and the payloads of each key count from 0.
func TestGuaranteeJobsRunInOrderWhereYouAskForIt(t *testing.T) {
	r := enginetest.NewRace(t, `SELECT queen.define_job_queue_v1('q', '{"ordered": true}')`)
	r.A.Exec(t, `SELECT queen.enqueue_v1('q', to_json(i / 2), (i % 2)::text) FROM generate_series(0, 5) i`)
	r.A.Exec(t, `SELECT queen.log_subscribe_v1('q', '__QUEUE_MODE__', 'all')`)
	const take = `SELECT queen.push_v1('started', p.payload, p.partition) FROM queen.pop_v1('q') p`
	inEachSession(t, r, 6, take, func(int) {
		r.A.Exec(t, take) // a pop may find nothing while others hold the cursors
		r.A.Exec(t, take)
		r.A.Exec(t, `SELECT queen.log_ack_upto_v1(ARRAY[partition_id], ARRAY[consumer_group], ARRAY[worker_id], ARRAY[batch_end], attempt_count > 1)
			FROM queen.log_consumers WHERE worker_id IS NOT NULL`)
	})
	for _, key := range []string{"0", "1"} {
		r.Wants(r.A, `SELECT string_agg(payload::text, ' ') FROM queen.read_v1('started', '`+key+`', 0)`, "0 0 1 1 2 2")
	}
}

func TestGuaranteeLimitsHoldAcrossAllWorkers(t *testing.T) {
	t.Parallel()
	for limit, jobs := range map[string]string{
		`"maxConcurrency": 3`:                                   "3",
		`"rateLimit": {"messages": 3, "perSeconds": 86400}`:     "3",
		`"partitionConcurrency": 1`:                             "2",
		`"partitionRate": {"messages": 1, "perSeconds": 86400}`: "2",
	} {
		t.Run(limit, func(t *testing.T) {
			r := enginetest.NewRace(t, `SELECT queen.define_job_queue_v1('q', '{`+limit+`}')`)
			r.A.Exec(t, `SELECT queen.enqueue_v1('q', '1', (i % 2)::text) FROM generate_series(1, 20) i`)
			r.A.Exec(t, `SELECT queen.pause_queue_v1('q')`)
			r.Wants(r.A, `SELECT count(*) FROM queen.pop_v1('q')`, int64(0))
			r.A.Exec(t, `SELECT queen.resume_queue_v1('q')`)
			const take = `SELECT queen.pop_v1('q')`
			inEachSession(t, r, 3, take, func(int) { r.A.Exec(t, take) })
			r.Wants(r.A, `SELECT queen.count_jobs_v1('q') ->> 'running'`, jobs)
		})
	}
}

func TestGuaranteeNothingUnfinishedIsDeletedByDefault(t *testing.T) {
	r := enginetest.NewRace(t, defineQ)
	r.A.Exec(t, `SELECT queen.push_many_v1('events', '{1,1,1,1,1}')`)
	for range 5 { // jobs that enter the log together are deleted together
		r.A.Exec(t, `SELECT queen.enqueue_v1('q', '1')`)
		r.A.Exec(t, moveArrivals)
	}
	r.A.Exec(t, `SELECT queen.pop_v1('events', 5, p_auto_ack => true)`)
	r.A.Exec(t, `SELECT queen.ack_v1(partition_id, ARRAY[transaction_id], lease_id, NULL, ('{failed,completed,dlq}'::text[])["offset" + 1])
		FROM queen.pop_v1('q', 4) WHERE "offset" < 3`)
	for _, after := range []struct{ time, jobs string }{
		{"23 hours", "pending running retrying dead_letter completed"},
		{"25 hours", "pending running retrying dead_letter"},
		{"10 years", "pending running retrying dead_letter"},
	} {
		r.A.Exec(t, `SELECT queen._retention_step(partition_id, queen._retention_rules(age_before, completed_before, max_bytes, max_messages))
			FROM queen.log_retention_due_v1(p_now => now() + '`+after.time+`') WHERE phase = 1`)
		r.Wants(r.A, `SELECT string_agg(key, ' ') FROM json_each_text(queen.count_jobs_v1('q')) WHERE value = '1'`, after.jobs)
		r.Wants(r.A, `SELECT count(*) FROM queen.read_v1('events', 'Default', 0)`, int64(5))
	}
}
