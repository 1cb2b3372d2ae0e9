package console_test

import (
	"net/http"
	"net/url"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestTaskPagesSpeakOfJobs(t *testing.T) {
	s := newSite(t)
	s.defineTask("emails")
	s.enqueue("emails", object{"transactionId": "first", "payload": object{"user": 7}}, object{"payload": 2}, object{"payload": 3})
	s.call("stats/refresh", object{})
	require.Regexp(t, "No worker Task emails 3 jobs are waiting", s.text("./?panel=problems"))
	require.Regexp(t, "emails No worker 0 3 ", s.text("tasks"))
	job := s.follow(s.get("jobs?queue=emails&panel=list"), "emails first")
	require.Regexp(t, `Why it does not run: No worker has this task.* "user": 7`, job.text())

	s.reportWorker("mailer-1", "emails")
	s.consume("emails", "__QUEUE_MODE__", "completed", "")
	s.consume("emails", "__QUEUE_MODE__", "dlq", "mailbox full")
	s.ok(s.get("/api/v1/pop/queue/emails?batch=1&leaseSeconds=3600&worker=mailer-1"))
	s.call("stats/refresh", object{})
	require.NotContains(t, s.text("./?panel=problems"), "No worker")
	require.Contains(t, s.text("workers"), "mailer-1 1 emails 1 running")
	require.Regexp(t, "emails .* Running On mailer-1 1", s.text("worker?name=mailer-1&panel=list"))
	require.Contains(t, s.text("worker?name=mailer-2&panel=list"), "no job")
	task := s.get("task?queue=emails")
	require.Regexp(t, `Completed 1 Failed attempts, retried 0 Failed for good 1 Canceled 0 Waiting time, p95 \S+s Running time, p95 \S+s`, task.text())

	const internals = `(?i)group|partition|message|offset|Default|QUEUE_MODE`
	for _, panel := range []string{"task?panel=counts", "task?panel=activity", "task?panel=workers", "task?panel=controls",
		"jobs?panel=counts", "jobs?panel=list", "dead-letters?panel=list", "job?transactionId=first&panel=details"} {
		require.NotRegexp(t, internals, s.text(panel+"&queue=emails"), panel)
	}
	require.NotRegexp(t, internals, s.follow(task, "Set limits").text())
	s.ok(s.submit(s.follow(task, "Pause task")))
	s.ok(s.submit(s.follow(s.get("task?queue=emails"), "Resume task")))

	s.enqueue("emails", object{"partition": "anna", "payload": 4})
	s.ok(s.get("/api/v1/pop/queue/emails?consumerGroup=audit&subscriptionMode=all"))
	require.Contains(t, s.text("jobs?queue=emails&panel=counts"), "Workers audit")
	require.Contains(t, s.text("jobs?queue=emails&panel=list"), "Key anna")

	s.push(object{"queue": "orders", "payload": 1})
	require.Equal(t, http.StatusNotFound, s.get("task?queue=orders").Code)
}

func TestAJobThatHasJustBeenCommittedShowsItsPayload(t *testing.T) {
	s := newSite(t)
	s.defineTask("emails")
	var reference string
	require.NoError(t, s.db.Pool.QueryRow(t.Context(), `SELECT reference FROM queen.enqueue_v2('emails', '{"user": 7}')`).Scan(&reference))
	require.Contains(t, s.text("job?panel=payload&reference="+url.QueryEscape(reference)), `"user": 7`)
}

func TestTheGroupOfATaskCannotBeMovedOrDeleted(t *testing.T) {
	s := newSite(t)
	s.enqueue("emails", object{"payload": 1, "partition": "anna"}, object{"payload": 2, "delayMs": 3_600_000})
	s.ok(s.get("/api/v1/pop/queue/emails?consumerGroup=audit&subscriptionMode=all"))
	s.call("stats/refresh", object{})
	for _, panel := range []string{"", "&panel=partitions"} {
		require.Contains(t, s.text("group?queue=emails&group=audit"+panel), "Seek")
		require.NotRegexp(t, "Seek|Skip |Delete group", strings.Replace(s.text("group?queue=emails&group=__QUEUE_MODE__"+panel), "Skip to", "", 1), panel)
	}
	require.Contains(t, s.follow(s.get("queue?queue=emails"), "Delete task").text(), "Delayed jobs 1 Schedules 0")
}

func TestJobsThatEndWithoutARunAreShown(t *testing.T) {
	s := newSite(t)
	s.defineTask("codes")
	s.sql(`SELECT queen.enqueue_many_v1('codes', array_fill('1'::json, '{7}'), '{"expiresAt": "2020-01-01T00:00:00Z"}')`)
	s.sql(`SELECT queen.cancel_job_v1(j.reference) FROM queen.enqueue_many_v1('codes', array_fill('1'::json, '{3}'), '{"delayMs": 3600000}') j`)
	s.call("stats/refresh", object{})
	require.Contains(t, s.text("./?panel=problems"), "Expiring Task codes 7 jobs have expired without a run")
	require.Regexp(t, "codes Expiring .* 7 expired 3 canceled", s.text("tasks"))
	require.Contains(t, s.text("task?queue=codes"), "Canceled 3 Expired 7 ")
	require.Regexp(t, "Canceled 7, last day 10 .* no longer stored", s.text("jobs?queue=codes&state=canceled&panel=counts"))
}

func TestBulkActionsOnJobsCoverTheFilterUpToThePreview(t *testing.T) {
	s := newSite(t)
	call := func(task string, user int) object {
		return object{"payload": object{"task": task, "kwargs": object{"user": user}}}
	}
	s.defineTask("default")
	s.enqueue("default", call("shop.mail", 1), call("shop.mail", 1), call("shop.mail", 1), call("shop.mail", 2), call("shop.bill", 1))
	require.Regexp(t, `Enqueued shop.bill \(user=1\) Pending`, s.text("jobs?task=shop.bill&panel=list"))

	page := s.get(`jobs?task=shop.mail&match="kwargs":{"user":1}`)
	require.Contains(t, s.follow(page, "Retry all now").text(), "No job that matches")
	dialog := s.follow(page, "Cancel all")
	require.Regexp(t, "^Cancel 3 jobs Task shop.mail .* default Pending 3 ", dialog.text())
	s.enqueue("default", call("shop.mail", 1))
	require.Equal(t, http.StatusBadRequest, s.submit(dialog).Code, "the name must be typed")

	dialog = s.submit(dialog, "rate", "8", "confirm", "shop.mail")
	require.Regexp(t, "in progress .* Processed 2 of 3 jobs", dialog.text())
	for len(dialog.elements("hx-post")) > 0 {
		dialog = s.submit(dialog)
	}
	require.Regexp(t, "finished .* Canceled 3 .* Processed 3 of 3 jobs", dialog.text())
	require.Contains(t, s.text("jobs?queue=default&panel=counts"), "Pending 3 Running 0 Retrying 0 Postponed 0 Dead letter 0 Canceled 3")
}

func TestOutageComesBeforeSmallerProblems(t *testing.T) {
	s := newSite(t)
	s.sql(`SELECT queen.define_job_queue_v1('idle' || i), queen.enqueue_v1('idle' || i, '1') FROM generate_series(1, 6) i`)
	s.sql(`SELECT queen.define_job_queue_v1('emails', '{"retryBackoffMs": 3600000}')`)
	s.sql(`SELECT queen.enqueue_many_v1('emails', array_fill('1'::json, '{30}'), '{"partition": "p"}')`)
	s.sql(`SELECT queen.nack_v1(partition_id, array_agg(transaction_id), lease_id, p_error => 'refused on port 587', p_stack => 'in send_mail')
		FROM queen.pop_v2('emails', 30) GROUP BY partition_id, lease_id`)
	s.sql(`DELETE FROM queen.ended_attempts`) // as if the failures were long ago
	s.call("stats/refresh", object{})
	require.Regexp(t, `^Failing Task emails refused on port 587 30 jobs No worker 6 tasks idle1 1 .* and 1 more 6 jobs$`, s.text("./?panel=problems"))
	require.Contains(t, s.text("jobs?panel=counts"), "Pending 6 Running 0 Retrying 30")
	require.Contains(t, s.text("task?queue=emails&panel=errors"), "refused on port 587 Retrying 30")
	list := s.get("jobs?panel=list")
	require.Regexp(t, `Enqueued emails .* idle6 .* idle1 `, list.text())
	require.Regexp(t, `^emails · .* refused on port 587 in send_mail .* Attempt 1 of 13`, s.follow(list, "emails").text())
}

func TestActionsApplyToTheSelectionAndLeaveEventsAlone(t *testing.T) {
	s := newSite(t)
	s.populate("orders")
	s.defineTask("emails")
	for _, id := range []string{"dead", "kept", "unwanted"} {
		s.enqueue("emails", object{"transactionId": id, "partition": "p", "payload": 1})
	}
	s.consume("emails", "__QUEUE_MODE__", "dlq", "mailbox full")
	selection := url.Values{"selected": {"true"}}
	require.Equal(t, http.StatusBadRequest, s.get("cancel-jobs?"+selection.Encode()).Code)
	for _, box := range s.get("jobs?panel=list").elements("name") {
		if attribute(box, "aria-label") != "Select kept" {
			selection.Add("id", attribute(box, "value"))
		}
	}
	for _, action := range []string{"cancel", "redrive"} {
		dialog := s.get(action + "-jobs?" + selection.Encode())
		require.Regexp(t, `^\w+ 1 job .* leaves out 1 selected job`, dialog.text())
		s.ok(s.submit(dialog))
	}
	require.Contains(t, s.text("jobs?panel=counts"), "Pending 2 Running 0 Retrying 0 Postponed 0 Dead letter 0 Canceled 1")
	require.Contains(t, s.text("search?q=unwanted&panel=jobs"), "emails Canceled")

	dialog := s.follow(s.get("jobs"), "Cancel all")
	require.Regexp(t, `^Cancel 2 jobs .* --kind task --all`, dialog.text())
	for len(dialog.elements("hx-post")) > 0 {
		dialog = s.ok(s.submit(dialog, "confirm", "all tasks"))
	}
	require.Contains(t, s.text("jobs?panel=counts"), "Canceled 3")
	require.Contains(t, s.text("jobs?queue=orders&panel=counts"), "Scheduled 1 Pending 1")
}

func TestLinkOfACauseHasOnlyItsJobs(t *testing.T) {
	s := newSite(t)
	s.defineTask("mail")
	causes := map[string]int{"timeout after 3 s": 2, "timeout after 3 s while reading": 3, "": 1}
	for cause, n := range causes {
		for range n {
			s.enqueue("mail", object{"payload": 1})
			s.lease("mail").ack(object{"status": "failed", "error": cause, "retryAfterSeconds": 3600})
		}
	}
	s.enqueue("mail", object{"payload": "pending"})
	strict := s.ok(s.send("POST", "/api/v1/jobs/cancel", `{"strict": true, "signature": "timeout after <n> s", "dryRun": true}`))
	require.Contains(t, strict.Body.String(), `"matched":2,`)
	var counts []int
	for _, a := range s.get("task?queue=mail&panel=errors").elements("href") {
		if target := attribute(a, "href"); strings.HasPrefix(target, "jobs?") {
			listed := strings.Count(s.text(target+"&panel=list"), "Next attempt")
			dialog := s.follow(s.get(target), "Cancel all")
			require.Equal(t, listed, dialog.shown("Cancel # job"))
			require.Equal(t, listed, s.complete(dialog, "confirm", "mail").shown("Canceled #"))
			counts = append(counts, listed)
		}
	}
	require.Equal(t, []int{3, 2, 1}, counts)
	require.Contains(t, s.get("/api/v1/jobs/search?queue=mail&state=pending&signature=x").text(), "applies only to retrying jobs")
}

func TestOverviewNamesTheWorstTaskAndShowsItOnce(t *testing.T) {
	s := newSite(t)
	for task, jobs := range map[string]int{"alerts": 6, "emails": 9, "texts": 7} {
		s.defineTask(task)
		for range jobs {
			s.enqueue(task, object{"payload": 1}, object{"payload": 2})
			s.lease(task).ack(object{"status": "failed", "error": task + " refused", "retryAfterSeconds": 3600})
			s.lease(task).ack(object{"status": "dlq", "error": task + " refused"})
		}
	}
	s.callWith(http.MethodPut, "workers/0199c2f4-6d1e-7b3a-9c55-2f1f4e6a8b70", object{"name": "mailer", "schedules": []object{}, "tasks": []object{
		{"queue": "alerts", "definition": object{}, "running": 0}, {"queue": "emails", "definition": object{}, "running": 0}, {"queue": "texts", "definition": object{}, "running": 0}}})
	s.sql(`UPDATE queen.workers SET reported_at = now() + '1 day'`)
	s.defineTask("reports")
	s.enqueue("reports", object{"payload": 1})
	s.lease("reports").ack(object{"status": "dlq"})
	s.call("stats/refresh", object{})
	require.Regexp(t, `^Failing Task emails emails refused 18 jobs Failing 2 tasks texts 14 alerts 12 26 jobs Dead letters Task reports 1 job$`,
		s.text("./?panel=problems"))
}
