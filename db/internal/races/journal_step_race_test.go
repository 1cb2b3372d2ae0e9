package races

import (
	"testing"

	"github.com/stretchr/testify/require"

	"regent.local/regent/db/internal/enginetest"
)

const (
	finishStep = `SELECT queen.finish_step_v1(h.id, h.at, h.lease, 'car', '1')::text FROM held h`
	failStep   = `SELECT queen.log_record_result_v1(h.id, h.at, h.lease, 'car', 'null', 'sold out', p_may_retry => true) FROM held h`
	failJob    = `SELECT queen.ack_v1(h.id, ARRAY[h.txn], h.lease, NULL, 'failed') FROM held h`
	endJob     = `SELECT queen.ack_v1(h.id, ARRAY[h.txn], h.lease, NULL, 'dlq') FROM held h`
)

// eachStepRace calls f with a new leased job for each isolation level, with and without an earlier error of its step car.
func eachStepRace(t *testing.T, f func(r enginetest.Race, begin string, isReadCommitted bool)) {
	r := newJournalRace(t, `{"retryBackoffMs": 0}`)
	for _, isolation := range []string{"READ COMMITTED", "REPEATABLE READ", "SERIALIZABLE"} {
		for _, hasFailed := range []bool{false, true} {
			t.Log(isolation, hasFailed)
			r.Exec(`SELECT queen.enqueue_v1('q', '1')`)
			r.Exec(leaseJob)
			r.Exec(`SELECT queen.log_record_result_v1(h.id, h.at, h.lease, 'hotel', '1') FROM held h`)
			if hasFailed {
				r.Exec(failStep)
			}
			f(r, "BEGIN ISOLATION LEVEL "+isolation, isolation == "READ COMMITTED")
			r.Exec(`SELECT queen.ack_lease_v1(h.lease) FROM held h`)
		}
	}
}

// A step whose function has committed does not run again until a rewind, which keeps the steps before it.
func TestStepThatCommitsByItself(t *testing.T) {
	eachStepRace(t, func(r enginetest.Race, begin string, _ bool) {
		r.A.Exec(t, begin)
		r.Wants(r.A, beginStep, "true")
		r.A.Exec(t, enginetest.Commit)
		r.A.Go(finishStep)
		r.Fails(r.A, "QN400")
		r.Exec(endJob)
		r.Exec(`SELECT queen.redrive_job_v1(h.reference) FROM held h`)
		r.Exec(leaseJob)
		for _, statement := range []string{beginStep, failStep} {
			r.A.Go(statement)
			r.Fails(r.A, "QN400")
		}
		r.Exec(`SELECT queen.log_record_result_v1(h.id, h.at, h.lease, 'later', '1') FROM held h`)
		r.Exec(endJob)
		r.Wants(r.B, `SELECT string_agg(e ->> 'name', ' ') FROM held h, json_array_elements(queen.redrive_job_v1(h.reference, 'car') -> 'forgotten') e`,
			"car later")
		r.Exec(leaseJob)
		r.A.Exec(t, begin)
		r.Wants(r.A, beginStep, "true")
		r.Wants(r.A, finishStep, "false")
		r.A.Exec(t, enginetest.Commit)
	})
}

// A step whose function has rolled back gets no result.
func TestStepThatRollsBackByItself(t *testing.T) {
	eachStepRace(t, func(r enginetest.Race, begin string, _ bool) {
		r.A.Exec(t, begin)
		r.Wants(r.A, beginStep, "true")
		r.A.Exec(t, enginetest.RollBack)
		r.A.Go(finishStep)
		r.Fails(r.A, "QN400")
		r.Wants(r.B, `SELECT json_array_length(queen.log_open_journal_v1(h.id, h.at, h.lease, p_step => 'car') -> 'entries')::text FROM held h`, "0")
	})
}

// A run loses its lease inside a step, and the next run waits for it. An old snapshot still has the lease, so that run counts.
func TestTwoRunsInOneStep(t *testing.T) {
	eachStepRace(t, func(r enginetest.Race, begin string, isReadCommitted bool) {
		finishFirst := enginetest.Scalar[string](t, r.DB, `SELECT format('SELECT queen.finish_step_v1(%L, %s, %L, ''car'', ''1'')', id, at, lease) FROM held`)
		r.A.Exec(t, begin)
		r.Wants(r.A, beginStep, "true")
		r.Exec(failJob)
		r.Exec(leaseJob)
		r.B.Exec(t, begin)
		r.Blocked(r.B, beginStep)
		r.A.Go(finishFirst)
		if isReadCommitted {
			r.Fails(r.A, "QN409")
			r.Done(r.B)
			r.Wants(r.B, finishStep, "false")
		} else {
			r.Done(r.A)
			r.A.Exec(t, enginetest.Commit)
			r.Fails(r.B, "40001")
		}
		r.A.Exec(t, enginetest.RollBack)
		r.B.Exec(t, enginetest.Commit)
		r.B.Go(beginStep)
		r.Fails(r.B, "QN409")
	})
}

// The job is deleted while its step is running, which then leaves no entry.
func TestStepOfADeletedJob(t *testing.T) {
	eachStepRace(t, func(r enginetest.Race, begin string, isReadCommitted bool) {
		r.A.Exec(t, begin)
		r.Wants(r.A, beginStep, "true")
		r.Exec(`SELECT queen.ack_lease_v1(h.lease) FROM held h`)
		r.Exec(`SELECT queen._retention_step(h.id, queen._retention_rules(NULL, now() + i * interval '1 day')) FROM held h, generate_series(1, 3) i`)
		r.A.Go(finishStep)
		r.Fails(r.A, map[bool]string{true: "QN409", false: "40001"}[isReadCommitted])
		r.A.Exec(t, enginetest.RollBack)
		require.Zero(t, enginetest.Scalar[int](t, r.DB, `SELECT count(*) FROM queen.job_journal WHERE state <> 'retrying'`))
	})
}
