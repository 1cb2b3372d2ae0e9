package races

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"

	"regent.local/regent/db/internal/enginetest"
)

const (
	sendValue    = `SELECT queen.send_to_job_v1(h.reference, '%d')::text FROM held h`
	closeMailbox = `SELECT queen.log_await_entry_v1(h.id, h.at, h.lease, 'mailbox_close', 'close_mailbox') #>> '{entry,value}' FROM held h`
	endMailbox   = `SELECT queen.log_end_mailbox_v1(h.id, h.at, h.lease) ->> 'unread' FROM held h`
	receiveValue = `SELECT queen.log_await_entry_v1(h.id, h.at, h.lease, 'mailbox_wait', '%s') #>> '{entry,value}' FROM held h`
)

func newMailboxRace(t *testing.T) enginetest.Race {
	r := newJournalRace(t, `{"jobs": {"mailbox": true, "onCancel": true}}`)
	r.Exec(`SELECT queen.define_job_queue_v1('q.on_cancel'), queen.enqueue_v1('q', '1')`)
	r.Exec(leaseJob)
	return r
}

// Both ways to close a mailbox either count a concurrent value, or make its sender fail.
func TestAValueIsCountedOrRefusedWhenTheMailboxCloses(t *testing.T) {
	for name, closing := range map[string]string{"by a call": closeMailbox, "at the end": endMailbox} {
		for ending, count := range map[string]string{enginetest.Commit: "1", enginetest.RollBack: "0"} {
			t.Run(name+", after the sender's "+ending, func(t *testing.T) {
				r := newMailboxRace(t)
				r.A.Exec(t, enginetest.Begin)
				r.Wants(r.A, fmt.Sprintf(sendValue, 1), "false")
				r.Blocked(r.B, closing)
				r.A.Exec(t, ending)
				r.Done(r.B)
				r.Got(r.B, count)
			})
		}
		for isolation, state := range map[string]string{"READ COMMITTED": "QN409", "REPEATABLE READ": "40001", "SERIALIZABLE": "40001"} {
			t.Run(name+", before a sender at "+isolation, func(t *testing.T) {
				r := newMailboxRace(t)
				r.B.Exec(t, enginetest.Begin)
				r.Wants(r.B, closing, "0")
				r.A.Exec(t, "BEGIN ISOLATION LEVEL "+isolation)
				r.Blocked(r.A, fmt.Sprintf(sendValue, 1))
				r.B.Exec(t, enginetest.Commit)
				r.Fails(r.A, state)
			})
		}
	}
}

// An open transaction holds up neither another sender nor the job, and an old snapshot does not put its value first.
func TestSendersDoNotWaitAndKeepTheirOrder(t *testing.T) {
	r := newMailboxRace(t)
	r.A.Exec(t, "BEGIN ISOLATION LEVEL REPEATABLE READ")
	r.A.Exec(t, "SELECT FROM held")
	r.Wants(r.B, fmt.Sprintf(sendValue, 1), "false")
	r.Wants(r.B, fmt.Sprintf(sendValue, 2), "false")
	r.Wants(r.A, fmt.Sprintf(sendValue, 3), "false")
	r.Wants(r.B, fmt.Sprintf(sendValue, 4), "false")
	r.Wants(r.B, fmt.Sprintf(receiveValue, "1"), "1")
	r.A.Exec(t, enginetest.Commit)
	for _, value := range []string{"2", "3", "4"} {
		r.Wants(r.B, fmt.Sprintf(receiveValue, value), value)
	}
}

// Two workers that replay the same wait get the same value, and leave the next one.
func TestARepeatedWaitTakesOneValue(t *testing.T) {
	r := newMailboxRace(t)
	r.Exec(fmt.Sprintf(sendValue, 1))
	r.Exec(fmt.Sprintf(sendValue, 2))
	r.A.Exec(t, enginetest.Begin)
	r.Wants(r.A, fmt.Sprintf(receiveValue, "first"), "1")
	r.Blocked(r.B, fmt.Sprintf(receiveValue, "first"))
	r.A.Exec(t, enginetest.Commit)
	r.Done(r.B)
	r.Got(r.B, "1")
	r.Wants(r.B, fmt.Sprintf(receiveValue, "second"), "2")
}

func TestAValueThatCommitsAfterTheWaitWakesTheJob(t *testing.T) {
	r := newMailboxRace(t)
	r.A.Exec(t, enginetest.Begin)
	r.Wants(r.A, fmt.Sprintf(sendValue, 1), "false")
	r.Wants(r.B, fmt.Sprintf(awaitJob, "mailbox_wait", "first"), "waiting")
	r.Wants(r.B, postponeJob, "true")
	runChecks(r)
	r.A.Exec(t, enginetest.Commit)
	requireWoken(t, r, "")
}

func TestHookWaitsForAValueThatIsBeingSent(t *testing.T) {
	const hooks = `SELECT count(*) FROM queen.job_journal WHERE kind = 'hook' AND state = 'completed'`
	r := newMailboxRace(t)
	r.A.Exec(t, enginetest.Begin)
	r.Wants(r.A, fmt.Sprintf(sendValue, 1), "false")
	r.Exec(`SELECT queen.cancel_job_v2(h.reference) FROM held h`)
	r.Exec(postponeJob)
	runChecks(r)
	require.Zero(t, enginetest.Scalar[int](t, r.DB, hooks))
	r.A.Exec(t, enginetest.Commit)
	runChecks(r)
	require.Equal(t, 1, enginetest.Scalar[int](t, r.DB, hooks))
}

// The snapshot shows neither the cancellation nor the hook, which would never see the value.
func TestASenderWithAnOldSnapshotFailsAfterACancellation(t *testing.T) {
	r := newMailboxRace(t)
	r.A.Exec(t, "BEGIN ISOLATION LEVEL REPEATABLE READ")
	r.A.Exec(t, "SELECT FROM held")
	r.Exec(`SELECT queen.cancel_job_v2(h.reference) FROM held h`)
	r.Exec(postponeJob)
	runChecks(r)
	r.A.Go(fmt.Sprintf(sendValue, 1))
	r.Fails(r.A, "40001")
}
