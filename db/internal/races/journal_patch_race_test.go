package races

import (
	"testing"

	"github.com/stretchr/testify/require"

	"regent.local/regent/db/internal/enginetest"
)

const askPatch = `SELECT queen.log_await_entry_v1(h.id, h.at, h.lease, 'patch', 'fraud', p_call => 2) #>> '{entry,value}' FROM held h`

// The transaction of a step can outlast its lease. A patch before that step waits until it knows whether the step has committed.
func TestPatchWaitsForTheTransactionOfAnEarlierRun(t *testing.T) {
	for ending, answer := range map[string]string{enginetest.Commit: "false", enginetest.RollBack: "true"} {
		t.Run(ending, func(t *testing.T) {
			eachStepRace(t, func(r enginetest.Race, begin string, _ bool) {
				r.Exec(`DELETE FROM queen.job_journal WHERE name = 'car'`)
				r.A.Exec(t, begin)
				r.Wants(r.A, beginStep, "true")
				r.Wants(r.A, finishStep, "false")
				r.Blocked(r.B, askPatch)
				r.A.Exec(t, ending)
				r.Done(r.B)
				r.Got(r.B, answer)
			})
		})
	}
}

// A patch that waits for the transaction of a step must not hide that transaction from a cancellation.
func TestHookWaitsForAStepThatBlocksAPatch(t *testing.T) {
	const hooks = `SELECT count(*) FROM queen.job_journal WHERE kind = 'hook' AND state = 'completed'`
	r := newJournalRace(t, `{"jobs": {"onCancel": true}}`)
	r.Exec(`SELECT queen.define_job_queue_v1('q.on_cancel'), queen.enqueue_v1('q', '1')`)
	r.Exec(leaseJob)
	r.Exec(`SELECT queen.log_record_result_v1(h.id, h.at, h.lease, 'hotel', '1') FROM held h`)
	r.A.Exec(t, `BEGIN`)
	r.Wants(r.A, beginStep, "true")
	// Unlike log_await_entry_v1, this call has no time limit.
	r.Blocked(r.B, `SELECT queen._has_passed(queen._leased_job(h.id, h.at, h.lease, p_group => NULL, p_tenant_id => NULL), 2)::text FROM held h`)
	r.Exec(`SELECT queen.cancel_job_v2(h.reference) FROM held h`)
	r.Exec(postponeJob)
	runChecks(r)
	require.Zero(t, enginetest.Scalar[int](t, r.DB, hooks))
	r.A.Exec(t, `ROLLBACK`)
	r.Done(r.B)
	r.Got(r.B, "false")
	runChecks(r)
	require.Equal(t, 1, enginetest.Scalar[int](t, r.DB, hooks))
}
