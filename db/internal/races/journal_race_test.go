package races

import (
	"fmt"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"regent.local/regent/db/internal/enginetest"
)

// The table held has the job that the worker of these tests runs.
const (
	leaseJob = `WITH earlier AS (DELETE FROM held)
		INSERT INTO held SELECT queen.reference_v1('q', p.partition, p.transaction_id, p."offset"), p.partition_id, p."offset", p.lease_id, p.transaction_id
		FROM queen.pop_v2('q', 2) p ORDER BY p."offset" DESC LIMIT 1`
	postponeJob = `SELECT a.success::text FROM held h,
		queen.log_ack_v2(ARRAY[h.id], '{__QUEUE_MODE__}', ARRAY[h.lease], '{1}', ARRAY[h.txn], '{unstarted}', p_retry_after_ms => '{3600000}') a`
	awaitJob  = `SELECT queen.log_await_entry_v1(h.id, h.at, h.lease, '%s', '%s') #>> '{entry,state}' FROM held h`
	signalJob = `SELECT queen.signal_job_v1(h.reference, 'go')::text FROM held h`
	checkJobs = `SELECT count(*) FROM queen.log_check_jobs_step_v1()`
)

func newJournalRace(t *testing.T, definition string) enginetest.Race {
	r := enginetest.NewRace(t)
	r.Exec(`CREATE TABLE held (reference text, id uuid, at bigint, lease text, txn text)`)
	r.Exec(fmt.Sprintf(`SELECT queen.define_job_queue_v1('q', '%s')`, definition))
	return r
}

// runChecks runs the checks that are due soon, and those that they request.
func runChecks(r enginetest.Race) {
	for range 3 {
		r.Exec(`UPDATE queen.job_checks SET due_at = now() WHERE due_at < now() + '10 minutes'`)
		r.Exec(checkJobs)
	}
}

// requireWoken runs the checks, and fails if the job is still postponed.
func requireWoken(t *testing.T, r enginetest.Race, moves string) {
	t.Helper()
	runChecks(r)
	require.False(t, enginetest.Scalar[bool](t, r.DB, `SELECT j.run_at IS NOT NULL FROM held h, queen.get_job_v2(h.reference) j`), moves)
}

// The signal (s), the question of the worker (w) and its postponement (p) run in every order, with a check after each
// statement. A capital letter is the commit.
func TestSignalIsNeverMissed(t *testing.T) {
	for _, definition := range []string{`{}`, `{"ordered": true}`} {
		t.Run(definition, func(t *testing.T) {
			r := newJournalRace(t, definition)
			for _, isolation := range []string{"READ COMMITTED", "SERIALIZABLE"} {
				for begin := range 5 {
					for commit := begin + 1; commit <= 5; commit++ {
						signalInOrder(t, r, isolation, slices.Insert(slices.Insert([]rune("wWpP"), begin, 's'), commit, 'S'))
					}
				}
			}
		})
	}
}

func signalInOrder(t *testing.T, r enginetest.Race, isolation string, moves []rune) {
	r.Exec(`SELECT queen.enqueue_v1('q', '1', gen_random_uuid()::text)`)
	r.Exec(leaseJob)
	r.A.Exec(t, "BEGIN ISOLATION LEVEL "+isolation)
	r.A.Exec(t, "SELECT 1")
	waits := false
	for _, move := range moves {
		switch move {
		case 's':
			r.Wants(r.A, signalJob, "false")
		case 'S':
			r.A.Exec(t, enginetest.Commit)
		case 'w':
			r.B.Exec(t, enginetest.Begin)
			r.B.Exec(t, fmt.Sprintf(awaitJob, "signal_wait", "go"))
			waits = r.B.Rows()[0][0] == "waiting"
		case 'p':
			r.B.Exec(t, enginetest.Begin)
			if waits {
				r.Wants(r.B, postponeJob, "true")
			}
		default:
			r.B.Exec(t, enginetest.Commit)
		}
		r.Exec(checkJobs)
	}
	requireWoken(t, r, isolation+" "+string(moves))
	r.Exec(`SELECT queen.cancel_job_v1(h.reference) FROM held h`)
}

// The parent is pending while a transaction copies the last result, and begins to wait before that commits.
func TestParentSeesTheLastResult(t *testing.T) {
	r := newJournalRace(t, `{"retryBackoffMs": 0}`)
	r.Exec(`SELECT queen.ensure_job_queue_v1('child'), queen.enqueue_v1('q', '1')`)
	r.Exec(leaseJob)
	r.Exec(`SELECT queen.log_spawn_jobs_v1(h.id, h.at, h.lease, 'parts', 0, true, 'child', '{1}', '[{}]', '{1}') FROM held h`)
	r.Exec(`SELECT queen.ack_v1(h.id, ARRAY[h.txn], h.lease, NULL, 'failed'), queen.signal_job_v1(h.reference, 'other') FROM held h`)
	r.Exec(`SELECT queen.ack_lease_v1(p.lease_id) FROM queen.pop_v2('child') p`)
	r.A.Exec(t, enginetest.Begin)
	r.A.Exec(t, checkJobs)
	r.Exec(leaseJob)
	r.Wants(r.B, fmt.Sprintf(awaitJob, "child_wait", "parts"), "waiting")
	r.Wants(r.B, postponeJob, "true")
	r.A.Exec(t, enginetest.Commit)
	requireWoken(t, r, "")
}

// A worker that has lost its lease still has a step's transaction open. Exactly one of the two runs commits.
func TestStepCommitsOnce(t *testing.T) {
	const record = `SELECT queen.record_result_v1(h.id, h.at, h.lease, 'pay', '1')::text FROM held h`
	r := newJournalRace(t, `{"retryBackoffMs": 0}`)
	for _, end := range []string{enginetest.Commit, enginetest.RollBack} {
		r.Exec(`SELECT queen.enqueue_v1('q', '1')`)
		r.Exec(leaseJob)
		r.Exec(`SELECT queen.log_open_journal_v1(h.id, h.at, h.lease) FROM held h`)
		r.A.Exec(t, enginetest.Begin)
		r.Wants(r.A, record, "false")
		r.Exec(`SELECT queen.ack_v1(h.id, ARRAY[h.txn], h.lease, NULL, 'failed') FROM held h`)
		r.Exec(leaseJob)
		r.Blocked(r.B, record)
		r.A.Exec(t, end)
		if err := r.B.Wait(t); end == enginetest.Commit {
			require.Equal(t, "QN409", enginetest.SQLState(err))
		} else {
			require.NoError(t, err)
		}
	}
}

// A timer does not fire while a signal to it is uncommitted, and a signal that waits for a firing goes to the message.
func TestSignalFollowsItsTimer(t *testing.T) {
	const journal = `SELECT queen.get_journal_v1(h.reference) #>> '{entries,0,name}' FROM held h`
	r := newJournalRace(t, `{}`)
	schedule := func() {
		r.Exec(`WITH earlier AS (DELETE FROM held) INSERT INTO held SELECT e.reference FROM queen.enqueue_v2('q', '1', '{"delayMs": 0}') e`)
	}
	schedule()
	r.A.Exec(t, enginetest.Begin)
	r.Wants(r.A, signalJob, "false")
	r.Wants(r.B, fireTimers, "")
	r.A.Exec(t, enginetest.Commit)
	r.Wants(r.B, fireTimers, "Default fired 1")
	r.Wants(r.B, journal, "go")

	schedule()
	r.A.Exec(t, enginetest.Begin)
	r.Wants(r.A, fireTimers, "Default fired 1")
	r.Blocked(r.B, signalJob)
	r.A.Exec(t, enginetest.Commit)
	r.Done(r.B)
	r.Wants(r.B, journal, "go")
}

// The postponement commits while a check reads the job's status, in which the job is still running.
func TestPostponementDuringCheck(t *testing.T) {
	r := newJournalRace(t, `{}`)
	r.Exec(`SELECT queen.enqueue_v1('q', '1')`)
	r.Exec(leaseJob)
	r.Wants(r.B, fmt.Sprintf(awaitJob, "signal_wait", "go"), "waiting")
	r.Wants(r.B, signalJob, "false")
	r.B.Exec(t, enginetest.Begin)
	r.Wants(r.B, postponeJob, "true")
	r.B.Exec(t, `LOCK TABLE queen.kv`) // the status ends with the job's output
	// The step itself would give up after 50 ms.
	r.Blocked(r.A, `SELECT queen._run_checks(1, false)`)
	r.B.Exec(t, enginetest.Commit)
	r.Done(r.A)
	requireWoken(t, r, "")
}

// The snapshot of a step's transaction still has the lease, although another run has recorded the step and completed the
// job, which retention has deleted with its journal.
func TestStepCommitsOnceAfterRetention(t *testing.T) {
	const record = `SELECT queen.record_result_v1(h.id, h.at, h.lease, 'pay', '1')::text FROM held h`
	r := newJournalRace(t, `{"retryBackoffMs": 0}`)
	r.Exec(`SELECT queen.enqueue_v1('q', '1')`)
	r.Exec(leaseJob)
	r.Exec(`SELECT queen.log_open_journal_v1(h.id, h.at, h.lease) FROM held h`)
	r.A.Exec(t, "BEGIN ISOLATION LEVEL REPEATABLE READ")
	r.Wants(r.A, `SELECT queen.record_result_v1(h.id, h.at, h.lease, 'reserve', '1')::text FROM held h`, "false")
	r.Exec(`SELECT queen.ack_v1(h.id, ARRAY[h.txn], h.lease, NULL, 'failed') FROM held h`)
	r.Exec(leaseJob)
	r.Wants(r.B, record, "false")
	r.Exec(`SELECT queen.ack_lease_v1(h.lease) FROM held h`)
	r.Exec(`SELECT queen._retention_step(h.id, queen._retention_rules(NULL, now() + i * interval '1 day')) FROM held h, generate_series(1, 3) i`)
	r.Wants(r.B, `SELECT name FROM queen.job_journal`)
	r.A.Go(record)
	r.Fails(r.A, "40001")
}

// A redriven parent is canceled while its first check, which has found it pending, has not committed.
func TestCancellationOfRedrivenParent(t *testing.T) {
	r := newJournalRace(t, `{}`)
	r.Exec(`SELECT queen.ensure_job_queue_v1('child'), queen.enqueue_v1('q', '1')`)
	r.Exec(leaseJob)
	r.Exec(`SELECT queen.log_spawn_jobs_v1(h.id, h.at, h.lease, 'parts', 0, true, 'child', '{1}', '[{}]', '{1}') FROM held h`)
	r.Exec(`SELECT queen.ack_v1(h.id, ARRAY[h.txn], h.lease, NULL, 'dlq') FROM held h`)
	r.Exec(checkJobs)
	r.Exec(`SELECT queen.replay_dead_letter_v1(d.id) FROM queen.log_dlq d`)
	r.A.Exec(t, enginetest.Begin)
	r.A.Exec(t, checkJobs)
	r.Exec(`SELECT queen.cancel_job_v1(h.reference) FROM held h`)
	r.A.Exec(t, enginetest.Commit)
	runChecks(r)
	r.Wants(r.B, `SELECT queen.list_children_v1(h.reference, 'parts') #>> '{children,0,state}' FROM held h`, "canceled")
}
