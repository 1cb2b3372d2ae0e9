package console_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"regent.local/regent/api/wire"
)

// failSaga makes a dead letter of a task with on_cancel, and returns the job's page.
func (s site) failSaga(queue string) string {
	s.defineTask(queue + ".on_cancel")
	s.call("resources/queues/"+queue+"/definition", object{"jobs": object{"onCancel": true}})
	s.enqueue(queue, object{"transactionId": "saga", "payload": 1})
	r := s.lease(queue)
	r.ack(object{"status": "dlq"})
	return "job?reference=" + wire.Reference(queue, r.message.Partition, "saga", 0)
}

func TestOperatorCancelsADeadLetterAndForcesItsEnd(t *testing.T) {
	s := newSite(t)
	plain, plainPage := s.start("mail")
	plain.ack(object{"status": "dlq"})
	require.NotContains(t, s.text(plainPage)+s.follow(s.get(plainPage), "Show dead letter").text(), "Cancel job")

	page := s.failSaga("trips")
	require.Regexp(t, "no longer be redriven.*hook of its task then runs", s.follow(s.get(page), "Cancel job").text())
	done := s.ok(s.submit(s.follow(s.follow(s.get(page), "Show dead letter"), "Cancel job")))
	require.Contains(t, done.Header().Get("HX-Redirect"), "job?")
	s.runChecks()
	require.Regexp(t, "Canceling.*Why it is not canceled yet: .*hook", s.text(page))
	require.Empty(t, s.get(page).elements("data-reveal"), "its journal has nothing to show")
	require.NotContains(t, s.text(page), "so far", "no worker has it")
	require.Contains(t, s.follow(s.get(page), "Show the hook's job").text(), "trips.on_cancel")

	force := s.follow(s.get(page), "Force cancellation")
	require.Regexp(t, "own hook is skipped.*--force", force.text())
	s.ok(s.submit(force))
	s.runChecks()
	require.Equal(t, 1, s.jobsIn("canceled", "trips"))
}

func TestOperatorCancelsTheDeadLettersThatHaveAHook(t *testing.T) {
	s := newSite(t)
	s.failSaga("trips")
	plain, _ := s.start("mail")
	plain.ack(object{"status": "dlq"})
	require.Regexp(t, "Nothing to cancel.*no on_cancel", s.text("cancel-jobs?task=mail&state=dead_letter"))
	dialog := s.follow(s.get("jobs?state=dead_letter"), "Cancel all")
	require.Regexp(t, "Cancel 1 of 2 jobs.*leaves out the jobs of the hooks", dialog.text())
	require.Regexp(t, "Canceling 1 Kept 1", s.complete(dialog, "confirm", "all tasks").text())
}

func TestRunningJobsAreNotReportedAsCanceled(t *testing.T) {
	s := newSite(t)
	_, page := s.start("mail")
	s.enqueue("mail", object{"payload": 2})
	selection := "&id=" + page[len("job?reference="):] + "&id=" + s.value(`SELECT reference FROM queen.jobs WHERE state = 'pending'`)
	require.Regexp(t, `^Canceled 1 job\. Began to cancel 1 job\.`, s.ok(s.submit(s.get("cancel-jobs?selected=true"+selection))).result())

	s.start("other")
	require.Contains(t, s.complete(s.get("cancel-jobs?queue=other"), "confirm", "other").text(), "Began to cancel 1 job.")
}

func TestCancellationRunsNoHookThatItHasNotShown(t *testing.T) {
	s := newSite(t)
	s.defineTask("orders")
	s.defineTask("orders.on_cancel")
	s.enqueue("orders", object{"payload": 1})
	dialog := s.get("cancel-job?reference=" + s.value(`SELECT reference FROM queen.jobs`))
	require.NotContains(t, dialog.text(), "cancellation hook")
	s.lease("orders").journal("record", object{"name": "reserve"})
	before := s.contents()
	require.Contains(t, s.submit(dialog).result(), "its cancellation hook would run")
	require.Equal(t, before, s.contents())
}
