package races

import (
	"testing"

	"regent.local/regent/db/internal/enginetest"
)

// The hook of a canceled job must see a result that the short path stores, so it starts only after that has committed.
func TestCancelHookWaitsForASharedResult(t *testing.T) {
	const (
		record = `SELECT queen.log_call_journals_v1(json_build_array(json_build_object('action', 'record', 'partition_id', h.id, 'offset', h.at,
			'lease_id', h.lease, 'name', 'a', 'value', '1', 'call_number', 1))) #>> '{0,record,canceled}' FROM held h`
		hooks = `SELECT count(*)::text FROM queen.log_timers WHERE queue = 'q.on_cancel'`
	)
	r := newJournalRace(t, `{"jobs": {"onCancel": true}}`)
	r.Exec(`SELECT queen.define_job_queue_v1('q.on_cancel'), queen.enqueue_v1('q', '1')`)
	r.Exec(leaseJob)
	r.Exec(`SELECT queen.log_open_journal_v1(h.id, h.at, h.lease) FROM held h`)
	r.A.Exec(t, `BEGIN`)
	r.Wants(r.A, record, "false")
	r.Wants(r.B, `SELECT j.state FROM held h, queen.cancel_job_v2(h.reference) j`, "canceling")
	r.Wants(r.B, postponeJob, "true")
	runChecks(r)
	r.Wants(r.B, hooks, "0")
	r.A.Exec(t, enginetest.Commit)
	runChecks(r)
	r.Wants(r.B, hooks, "1")
}
