package races

import (
	"testing"

	"github.com/stretchr/testify/require"

	"regent.local/regent/db/internal/enginetest"
)

// A pop cannot store the cancellation of an expired job while an open transaction has one, which may roll back.
func TestExpiredJobKeepsItsHookAfterARolledBackCancellation(t *testing.T) {
	const pop = `SELECT count(*)::text FROM queen.pop_v2('q', 10, p_max_partitions => 0)`
	r := newJournalRace(t, `{"ordered": true, "jobs": {"onCancel": true}}`)
	r.Exec(`SELECT queen.define_job_queue_v1('q.on_cancel'), queen.enqueue_v2('q', '1', '{"partition": "p", "expiresMs": 600000}')`)
	r.Exec(leaseJob)
	r.Wants(r.B, postponeJob, "true")
	r.Exec(`UPDATE queen.log_cancellations SET expires_at = now()`)
	r.Exec(`UPDATE queen.log_consumers SET retry_at = now()`)
	r.A.Exec(t, `BEGIN`)
	r.Wants(r.A, `SELECT j.state FROM held h, queen.cancel_job_v2(h.reference) j`, "canceling")
	r.Wants(r.B, pop, "0")
	r.A.Exec(t, `ROLLBACK`)
	r.Wants(r.B, pop, "0")
	runChecks(r)
	require.Equal(t, 1, enginetest.Scalar[int](t, r.DB, `SELECT count(*) FROM queen.log_timers WHERE queue = 'q.on_cancel'`))
}

// The job fails and is redriven before its cancellation commits, so the check finds another message than the canceled one.
func TestRedriveDuringACancellationLeavesNothingCanceling(t *testing.T) {
	r := newJournalRace(t, `{"jobs": {"onCancel": true}}`)
	r.Exec(`SELECT queen.define_job_queue_v1('q.on_cancel'), queen.enqueue_v1('q', '1')`)
	r.Exec(leaseJob)
	r.A.Exec(t, `BEGIN`)
	r.Wants(r.A, `SELECT j.state FROM held h, queen.cancel_job_v2(h.reference) j`, "canceling")
	r.Exec(`SELECT queen.ack_v1(h.id, ARRAY[h.txn], h.lease, NULL, 'dlq') FROM held h`)
	r.Wants(r.B, `SELECT s.result FROM queen.redrive_dead_letters_step_v1('q') s`, "moved")
	r.A.Exec(t, `COMMIT`)
	runChecks(r)
	r.Wants(r.B, `SELECT j.state FROM held h, queen.get_job_v2(h.reference) j`, "canceled")
}
