package console_test

import (
	"net/http"
	"testing"

	"github.com/stretchr/testify/require"
)

//test:quick
func TestJobsAreListedCanceledAndRetried(t *testing.T) {
	s := newSite(t)
	const jobs = "jobs?queue=mail&group=sender"
	s.sql(`SELECT queen.configure_queue_v1('mail', '{"ordered": false, "retryBackoffMs": 3600000}')`)
	for _, id := range []string{"done", "failing", "busy", "waiting"} {
		s.push(object{"queue": "mail", "partition": "anna", "transactionId": id, "payload": 1})
	}
	s.sql(`SELECT queen.enqueue_v1('mail', '1', p_transaction_id => 'later', p_deliver_at => now() + '1 day')`)
	s.consume("mail", "sender", "completed", "")
	s.consume("mail", "sender", "failed", markup)
	s.sql(`SELECT queen.set_output_v1(partition_id, "offset", lease_id, '{"sent": 3}', 'sender') FROM queen.pop_v1('mail', 1, 'sender')`)
	s.ok(s.submit(s.follow(s.get("group?queue=mail&group=sender"), "Set limits"), "partitionConcurrency", "1"))

	require.Contains(t, s.text(jobs+"&panel=counts"), "Scheduled 1 Pending 1 Running 1 Retrying 1 Postponed Dead letter 0 Canceled 0 Completed 1")
	require.Contains(t, s.text("limited?queue=mail&group=sender&panel=limited"), "anna Concurrency 2")
	require.Contains(t, s.text(jobs+"&panel=list"), "mail waiting Group sender Key anna 1 Pending At a limit")
	require.Regexp(t, "does not run: It waits at the limit of 1 ", s.follow(s.get(jobs+"&panel=list"), "mail waiting").text())
	require.Contains(t, s.follow(s.get("jobs?queue=mail&panel=list"), "mail later").text(), "1 1 byte Download")
	require.Contains(t, s.follow(s.get(jobs+"&panel=list&state=running"), "mail busy").text(), `"sent": 3`)

	failing := s.follow(s.get(jobs+"&panel=list&state=retrying"), "mail failing")
	require.Regexp(t, `Retrying Attempt 1 of \d+ .* Enqueued .* Attempt 1 started .* Failed .* Next attempt in `, failing.text())
	require.Contains(t, failing.text(), markup)
	s.ok(s.submit(s.follow(failing, "Retry now")))
	require.NotContains(t, s.text(jobs+"&panel=list&state=retrying"), "Next attempt")

	for state, id := range map[string]string{"scheduled": "later", "pending": "waiting", "running": "busy"} {
		s.ok(s.submit(s.follow(s.follow(s.get(jobs+"&panel=list&state="+state), "mail "+id), "Cancel job")))
	}
	require.Contains(t, s.text(jobs+"&panel=counts"), "Scheduled 0 Pending 0 Running 1 Retrying 1 Postponed Dead letter 0 Canceled 1 Completed 1")
	require.Contains(t, s.text(jobs+"&panel=list&state=running"), "anna 1 Canceling")
	require.Equal(t, http.StatusConflict, s.submit(s.get("cancel-job?queue=mail&partition=anna&transactionId=done")).Code)
	require.Equal(t, http.StatusNotFound, s.get("job?queue=mail&transactionId=missing").Code)
}

func TestRetryingLeavesOutPostponedJobs(t *testing.T) {
	s := newSite(t)
	s.sql(`SELECT queen.define_job_queue_v1('mail', '{}')`)
	s.sql(`SELECT queen.enqueue_v1('mail', '1', p_transaction_id => id) FROM unnest('{polling,failing}'::text[]) id`)
	s.sql(`SELECT queen.log_ack_v2(ARRAY[p.partition_id], '{__QUEUE_MODE__}', ARRAY[p.lease_id], '{1}', ARRAY[p.transaction_id],
		ARRAY[CASE p.transaction_id WHEN 'polling' THEN 'unstarted' ELSE 'failed' END], p_retry_after_ms => '{3600000}')
		FROM queen.pop_v2('mail', 2, p_max_partitions => 0) p`)
	require.Contains(t, s.text("jobs?queue=mail&panel=counts"), "Retrying 1 Postponed 1")
	require.NotContains(t, s.text("jobs?queue=mail&panel=list&state=retrying"), "polling")
	require.NotContains(t, s.text("jobs?queue=mail&panel=list&state=postponed"), "failing")
	require.Contains(t, s.text("retry-jobs?queue=mail"), "mail Postponed 1 mail Retrying 1")

	dialog := s.get("cancel-jobs?queue=mail&state=retrying")
	require.Regexp(t, "Cancel 1 job .*--exclude-postponed", dialog.text())
	s.submit(dialog, "confirm", "mail")
	require.Contains(t, s.text("jobs?queue=mail&panel=counts"), "Retrying 0 Postponed 1")
}

func TestRerunEnqueuesTheCompletedJobsAgain(t *testing.T) {
	s := newSite(t)
	s.sql(`SELECT queen.define_job_queue_v1('mail', '{}')`)
	s.sql(`SELECT queen.enqueue_v1('mail', to_json(n)) FROM generate_series(1, 2) n`)
	s.sql(`SELECT queen.ack_v1(p.partition_id, ARRAY[p.transaction_id], p.lease_id) FROM queen.pop_v2('mail', 2, p_max_partitions => 0) p`)
	require.NotContains(t, s.text("jobs?queue=mail"), "Rerun all")
	require.Contains(t, s.text("jobs?queue=mail&state=completed"), "Rerun all")

	dialog := s.get("rerun-jobs?queue=mail&state=completed")
	require.Regexp(t, "Rerun 2 jobs .*job rerun", dialog.text())
	s.submit(dialog, "confirm", "mail")
	require.Regexp(t, "Pending 2 .*Completed 2", s.text("jobs?queue=mail&panel=counts"))
}

func TestSearchMatchesAFieldExactly(t *testing.T) {
	s := newSite(t)
	for id, payload := range map[string]any{"wanted": object{"order": 102, "note": "a"}, "longer": object{"order": 1028}, "text": object{"order": "102"}, "nul": "\x00"} {
		s.push(object{"queue": "orders", "transactionId": id, "payload": payload})
	}
	for _, match := range []string{`{"order":102}`, `"order":102`} {
		found := s.text("messages?match=" + match)
		require.Contains(t, found, "wanted")
		require.NotRegexp(t, "longer|text orders|nul", found)
	}
	require.Contains(t, s.get("messages?match=order").text(), "must be a field and its value")
}

func TestJobsShowProgressExpiryAndAHeldKey(t *testing.T) {
	s := newSite(t)
	s.sql(`SELECT queen.enqueue_v1('mail', '1', p_transaction_id => 'late', p_expires_at => now())`)
	s.sql(`SELECT queen.enqueue_v1('mail', '1', p_transaction_id => 'first', p_unique_key => 'k')`)
	s.sql(`SELECT FROM queen.pop_v1('mail') p, queen.set_progress_v1(p.partition_id, p."offset", p.lease_id, '{"sent": 3}') s,
		queen.ack_v1(p.partition_id, ARRAY['first' || s], p.lease_id, NULL, 'dlq')`)
	require.Regexp(t, `expired before it started .* Expired .*Must start by `, s.text("job?queue=mail&transactionId=late"))
	failed := s.get("job?queue=mail&transactionId=first")
	require.Regexp(t, `Progress .*"sent": 3`, failed.text())

	s.sql(`SELECT queen.enqueue_v1('mail', '2', p_unique_key => 'k')`)
	require.Contains(t, s.submit(s.follow(s.follow(failed, "Show dead letter"), "Redrive")).text(), `an unfinished job has its unique key "k"`)
}
