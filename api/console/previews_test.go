package console_test

// These tests compare the numbers of a dialog with what its action then does.

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"net/http"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"regent.local/regent/api/wire"
)

// shown returns the number that takes the place of # in a pattern, or 0 if the response lacks the pattern.
func (r response) shown(pattern string) int {
	match := regexp.MustCompile(strings.Replace(pattern, "#", `([\d,]+)`, 1)).FindStringSubmatch(r.text())
	if match == nil {
		return 0
	}
	n, _ := strconv.Atoi(strings.ReplaceAll(match[1], ",", "")) // the pattern admits only digits
	return n
}

func (s site) number(query string, args ...any) (n int) {
	s.t.Helper()
	require.NoError(s.t, s.db.Pool.QueryRow(s.t.Context(), query, args...).Scan(&n))
	return n
}

// complete submits a dialog and the further steps of its action.
func (s site) complete(dialog response, pairs ...string) response {
	s.t.Helper()
	for dialog = s.ok(s.submit(dialog, pairs...)); len(dialog.elements("hx-post")) > 0; {
		dialog = s.ok(s.submit(dialog))
	}
	return dialog
}

// drain completes everything that a group receives, and returns how many messages that is.
func (s site) drain(queue, group string) (total int) {
	s.t.Helper()
	for idle := 0; idle < 3; idle++ { // a pop that passes canceled messages can return nothing
		n := s.number(`SELECT count(*) FROM queen.pop_v2($1, 1, $2, p_subscription_mode => 'all') p,
			queen.ack_v1(p.partition_id, ARRAY[p.transaction_id], p.lease_id, $2) a`, queue, group)
		if n > 0 {
			total, idle = total+n, -1
		}
	}
	return total
}

func (s site) runChecks() {
	for range 8 {
		s.sql(`UPDATE queen.job_checks SET due_at = now() WHERE due_at < now() + '50 seconds'`)
		s.sql(`SELECT queen.log_check_jobs_step_v1()`)
	}
}

func (s site) jobsIn(state string, queues ...string) int {
	return s.number(`SELECT sum((queen.count_jobs_v1(q) ->> $1)::integer) FROM unnest($2::text[]) q`, state, queues)
}

// populateLog gives the groups billing and audit a random history, which depends only on the seed. No lease or back-off remains.
func (s site) populateLog(queue string, options object, seed uint64) {
	random := rand.New(rand.NewPCG(seed, 0))
	s.call("configure", object{"queue": queue, "options": options})
	for _, group := range []string{"billing", "audit"} {
		s.drain(queue, group)
	}
	for i := range 36 {
		id, group := fmt.Sprint("m", i), []string{"billing", "audit"}[random.IntN(2)]
		s.sql(`SELECT queen.push_v1($1, '1', p_partition => $2, p_transaction_id => $3, p_key => $4)`, queue, fmt.Sprint("p", i%2), id, fmt.Sprint(random.IntN(14)))
		ack := `SELECT FROM queen.pop_v2($1, 1, $2) p, queen.ack_v1(p.partition_id, ARRAY[p.transaction_id], p.lease_id, $2, $3)`
		switch random.IntN(6) {
		case 0:
			s.sql(`SELECT queen.cancel_job_v1(queen.reference_v1($1, $2, $3), nullif($4, 'audit'))`, queue, fmt.Sprint("p", i%2), id, group)
		case 1:
			s.sql(ack, queue, group, "dlq")
			s.sql(`SELECT queen.replay_dead_letter_v1(d.id, p_only_group => true) FROM queen.log_dlq d JOIN queen.queues q ON q.id = d.queue_id WHERE q.name = $1`, queue)
		case 2:
			s.sql(`SELECT queen.enqueue_v1($1, '1', p_partition => 'p0', p_expires_at => now())`, queue)
		default:
			s.sql(ack, queue, group, "completed")
		}
	}
	s.sql(`SELECT queen.log_compact_step_v1(p.id) FROM queen.log_partitions p JOIN queen.queues q ON q.id = p.queue_id WHERE q.name = $1`, queue)
}

func TestSeekPreviewEqualsWhatIsDelivered(t *testing.T) {
	for name, options := range map[string]object{"ordered": {}, "unordered": {"ordered": false}, "compacted": {"cleanupPolicy": "compact"}} {
		t.Run(name, func(t *testing.T) {
			s := newSite(t)
			for i, target := range []string{"to=earliest", "to=latest", "to=offset&partition=p0&at=3", "to=offset&partition=p0&at=17"} {
				moved, twin := fmt.Sprint("moved", i), fmt.Sprint("twin", i)
				for _, queue := range []string{moved, twin} {
					s.populateLog(queue, options, uint64(i))
					for range 8 { // with one partition at a time, both queues get the same positions
						s.sql(`SELECT FROM queen.pop_v2($1, 1, 'billing', p_partition => 'p0') p,
							queen.ack_v1(p.partition_id, ARRAY[p.transaction_id], p.lease_id, 'billing')`, queue)
					}
				}
				dialog := s.get("seek?group=billing&queue=" + moved + "&" + target)
				skipped, repeated := dialog.shown("Skipped #"), dialog.shown("Repeated #")
				require.Positive(t, skipped+repeated, target)
				require.Contains(t, s.ok(s.submit(dialog)).Header().Get("Set-Cookie"), fmt.Sprint("Skipped+", skipped, "+"), target)
				require.Equal(t, s.drain(twin, "billing")+repeated-skipped, s.drain(moved, "billing"), "%s: %s", target, dialog.text())
			}
		})
	}
}

func TestSeekPreviewOfOpenMessagesAndConflation(t *testing.T) {
	s := newSite(t)
	s.call("configure", object{"queue": "orders", "options": object{"ordered": false}})
	s.sql(`SELECT queen.push_v1('orders', '1', p_partition => 'p', p_transaction_id => n::text) FROM generate_series(1, 5) n`)
	s.sql(`SELECT FROM queen.pop_v2('orders', 3, 'billing', p_subscription_mode => 'all')`)
	s.sql(`SELECT queen.cancel_job_v1(queen.reference_v1('orders', 'p', '2'), 'billing')`)
	require.Contains(t, s.text("seek?queue=orders&group=billing&to=latest"), "Skipped 4 Repeated 0 Leases ended 1")
	back := s.get("seek?queue=orders&group=billing&to=earliest")
	require.Contains(t, back.text(), "Skipped 0 Repeated 0 Leases ended 1")
	s.ok(s.submit(back))
	require.Equal(t, 4, s.drain("orders", "billing"))

	const newest = "/api/v1/pop/queue/prices?consumerGroup=cache&subscriptionMode=all&conflation=true&batch=10&partitions=10"
	s.sql(`SELECT queen.push_v1('prices', '1', p_partition => (n % 2)::text) FROM generate_series(1, 10) n`)
	var popped wire.PopResponse
	require.NoError(t, json.NewDecoder(s.ok(s.get(newest)).Body).Decode(&popped))
	for _, m := range popped.Messages {
		s.call("ack", object{"transactionId": m.TransactionID, "partitionId": m.PartitionID, "leaseId": m.LeaseID, "consumerGroup": "cache", "status": "completed"})
	}
	back = s.get("seek?queue=prices&group=cache&to=earliest")
	s.ok(s.submit(back))
	require.NoError(t, json.NewDecoder(s.ok(s.get(newest)).Body).Decode(&popped))
	require.Len(t, popped.Messages, 2)
	require.Equal(t, 2, back.shown("Repeated #"))
}

func TestDeletionOfALogShowsWhatGoesAndWhatStays(t *testing.T) {
	s := newSite(t)
	s.populate("orders") // the stored counts are those of this call
	s.populateLog("orders", object{"cleanupPolicy": "compact"}, 1)
	s.sql(`INSERT INTO queen.sink_queues (queue, sink, archived_until) VALUES ('orders', 'lake', now())`)
	s.sql(`SELECT queen.push_v1('orders', '1', p_partition => (n % 2)::text) FROM generate_series(1, 3) n`)
	s.consume("orders", "audit", "dlq", "")
	stored := s.number(`SELECT sum(frames) FROM queen.log_segments`)

	dialog := s.get("delete-queue?queue=orders")
	require.Regexp(t, fmt.Sprintf("Messages %d Pending %d Dead letters 1 Groups 3 The archive lacks 3 messages .* lose 1 key of state. 1 timer and 1 schedule stay",
		stored, s.number(`SELECT (queen.log_queue_depth_v1('orders') ->> 'pending')::integer`)), dialog.text())
	s.ok(s.submit(dialog, "confirm", "orders"))
	s.sql(`UPDATE queen.queues SET deleted_at = deleted_at - interval '1 day'`)
	for range 10 {
		s.sql(`SELECT queen.log_reclaim_step_v1()`)
	}
	require.Equal(t, stored, s.number(`SELECT sum(messages_deleted) FROM queen.retention_history WHERE retention_type = '__queue_deleted__'`))
	require.Equal(t, 3, s.number(`SELECT sum(records) FROM queen.sink_losses`))
	require.Zero(t, s.number(`SELECT (SELECT count(*) FROM queen_streams.state) + (SELECT count(*) FROM queen.log_dlq)`))
	require.Equal(t, 2, s.number(`SELECT (SELECT count(*) FROM queen.log_timers) + (SELECT count(*) FROM queen.schedules)`))
	require.Equal(t, http.StatusNotFound, s.get("delete-queue?queue=orders").Code)

	s.call("configure", object{"queue": "copy", "options": object{"numberedPartitions": 2}})
	s.call("configure", object{"queue": "source", "options": object{"feedQueue": "copy"}})
	require.Contains(t, s.get("delete-queue?queue=copy").text(), "is the feedQueue of", "the deletion would be refused")
}

// populateJobs gives the task mail jobs in every state, with and without keys and priorities. Of the 5 that are retrying, 2 are due.
func (s site) populateJobs() {
	s.defineTask("mail")
	for i := range 24 {
		job := object{"payload": i, "priority": []string{"high", "normal", "low"}[i%3]}
		if i%4 == 0 {
			job = object{"payload": i, "partition": fmt.Sprint("key", i)}
		}
		s.enqueue("mail", job)
	}
	var runs []run
	for range 14 {
		runs = append(runs, s.lease("mail"))
	}
	for i, ack := range []object{{"status": "dlq"}, {"status": "dlq"}, {"status": "dlq"}, {"status": "dlq"}, {"status": "completed"}, {"status": "completed"},
		{"status": "failed", "retryAfterSeconds": 3600}, {"status": "failed", "retryAfterSeconds": 3600}, {"status": "unstarted", "retryAfterSeconds": 3600},
		{"status": "failed", "retryAfterSeconds": 0}, {"status": "failed", "retryAfterSeconds": 0}} {
		runs[i].ack(ack)
	}
	s.sql(`SELECT queen.replay_dead_letter_v1((SELECT id FROM queen.log_dlq LIMIT 1))`)
	s.sql(`SELECT queen.cancel_job_v1(j.reference) FROM (SELECT reference FROM queen.jobs WHERE state = 'pending' LIMIT 2) j`)
	s.enqueue("mail", object{"payload": 1, "delayMs": 3_600_000}, object{"payload": 2, "delayMs": 3_600_000}, object{"payload": 3, "expiresAt": "2001-01-01T00:00:00Z"})
}

func TestDeletionOfATaskShowsItsJobs(t *testing.T) {
	s := newSite(t)
	s.populateJobs()
	s.sql(`SELECT queen.set_schedule_v1('mail', 'daily', '@daily', '1')`)
	s.sql(`SELECT count(*) FROM generate_series(1, 1200) n, queen.enqueue_v2('mail', to_json(n), '{"delayMs": 3600000}')`)
	unfinished := s.number(`SELECT count(*) FROM queen.jobs WHERE state IN ('pending', 'running', 'retrying', 'postponed')`)
	dialog := s.get("delete-queue?queue=mail")
	require.Contains(t, dialog.text(), fmt.Sprintf("Stored jobs 26 Unfinished %d Delayed jobs 1,202 Schedules 1 Dead letters 3", unfinished))
	s.ok(s.submit(dialog, "confirm", "mail"))
	require.Zero(t, s.number(`SELECT (SELECT count(*) FROM queen.log_timers) + (SELECT count(*) FROM queen.schedules) + (SELECT count(*) FROM queen.jobs)`))
}

func TestPreviewsKeepToTheirTenant(t *testing.T) {
	s := newSite(t)
	s.populate("orders")
	other := s.as("admin", "00000000-0000-0000-0000-0000000000aa")
	other.push(object{"queue": "orders", "payload": 1})
	var preview wire.QueueDeletionPreview
	require.NoError(t, json.NewDecoder(other.ok(other.get("/api/v1/resources/queues/orders/deletion-preview")).Body).Decode(&preview))
	require.Equal(t, wire.QueueDeletionPreview{Queue: "orders", Partitions: 1, Messages: 1, Pending: 1, SizeBytes: preview.SizeBytes}, preview)
	_, page := s.start("mail")
	cancellation := "/api/v1/jobs/" + strings.TrimPrefix(page, "job?reference=") + "/cancellation-preview"
	s.ok(s.get(cancellation))
	require.Equal(t, http.StatusNotFound, other.get(cancellation).Code)
}

func TestDeletionOfAGroupShowsCurrentCounts(t *testing.T) {
	s := newSite(t)
	s.populate("orders")
	s.sql(`SELECT queen.push_v1('orders', '1', p_partition => 'orders') FROM generate_series(1, 4)`)
	s.sql(`SELECT FROM queen.pop_v2('orders', 2, 'orders')`)
	s.callWith(http.MethodPut, "consumer-groups/orders/queues/orders/controls", object{"maxConcurrency": 1})
	dialog := s.get("delete-group?queue=orders&group=orders")
	require.Contains(t, dialog.text(), "Pending messages 5 Being processed 2 Its pause and limits are deleted too. It leaves 1 dead letter")
	s.ok(s.submit(dialog, "confirm", "orders"))
	require.Zero(t, s.number(`SELECT (SELECT count(*) FROM queen.log_consumers) + (SELECT count(*) FROM queen.group_controls WHERE max_concurrency = 1)`))
	require.Equal(t, 1, s.number(`SELECT count(*) FROM queen.log_dlq`))
}

func TestBulkPreviewsEqualTheirResults(t *testing.T) {
	for action, c := range map[string]struct {
		confirm, title string
		results        []string
		want           int
	}{
		"retry-jobs?queue=mail":                 {"", "Retry # of 5 jobs", []string{"Due now #"}, 3},
		"cancel-jobs?queue=mail":                {"mail", "Cancel # job", []string{"Canceled #", "Canceling #"}, 19},
		"cancel-jobs?queue=mail&state=retrying": {"mail", "Cancel # job", []string{"Canceled #"}, 4},
		"redrive-jobs?queue=mail":               {"", "Redrive # job", []string{"Redriven #"}, 3},
		"rerun-jobs?queue=mail&state=completed": {"mail", "Rerun # job", []string{"Enqueued #"}, 2},
		"redrive?queue=mail":                    {"", "Redrive # dead", []string{"Moved #"}, 3},
		"purge?queue=mail":                      {"mail", "Purge # dead", []string{"Deleted #"}, 3},
	} {
		t.Run(action, func(t *testing.T) {
			s := newSite(t)
			s.populateJobs()
			dialog, changed := s.get(action), 0
			result := s.complete(dialog, "confirm", c.confirm)
			for _, pattern := range c.results {
				changed += result.shown(pattern)
			}
			require.Equal(t, c.want, changed, result.text())
			require.Equal(t, c.want, dialog.shown(c.title), dialog.text())
		})
	}
}

func TestRetryOfSelectedJobsLeavesOutThoseThatAreDue(t *testing.T) {
	s := newSite(t)
	s.populateJobs()
	var ids string
	require.NoError(t, s.db.Pool.QueryRow(t.Context(), `SELECT string_agg('&id=' || reference, '') FROM queen.jobs WHERE state IN ('retrying', 'postponed')`).Scan(&ids))
	require.Regexp(t, "Retry 3 jobs .* leaves out 2 selected jobs", s.text("retry-jobs?selected=true"+ids))
}

func TestSelectionLeavesOutDeadLettersThatAreGone(t *testing.T) {
	s := newSite(t)
	s.populateJobs()
	var ids string
	require.NoError(t, s.db.Pool.QueryRow(t.Context(), `SELECT string_agg('&id=' || id, '') FROM queen.log_dlq`).Scan(&ids))
	s.sql(`SELECT queen.delete_dead_letter_v1((SELECT id FROM queen.log_dlq LIMIT 1))`)
	require.Contains(t, s.text("replay?queue=mail"+ids), "Redrive 2 jobs")
	dialog := s.get("delete-dead-letters?" + ids)
	require.Contains(t, dialog.text(), "Delete 2 dead letters")
	require.Contains(t, s.ok(s.submit(dialog, "confirm", "delete")).Header().Get("Set-Cookie"), "Deleted+2+dead")
	require.Equal(t, http.StatusNotFound, s.get("replay?queue=mail"+ids).Code)
}

func TestRerunPreviewCountsOneJobForEachKeyOfOneRunPer(t *testing.T) {
	s := newSite(t)
	s.sql(`SELECT queen.define_job_queue_v1('sync', '{"conflation": true}')`)
	for i := range 6 {
		s.enqueue("sync", object{"payload": i, "partition": fmt.Sprint("key", i%2)})
		s.drain("sync", "tasks")
	}
	dialog := s.get("rerun-jobs?queue=sync&state=completed")
	require.Regexp(t, "Rerun 2 of 6 jobs .* leaves out 4 matching jobs", dialog.text())
	require.Equal(t, 2, s.complete(dialog, "confirm", "sync").shown("Enqueued #"))
}

// startFamily leases a job that has been redriven and has spawned 6 children. One has completed, one has failed after it has
// spawned 2 of its own, and one is running. It returns the parent and its reference.
func (s site) startFamily() (run, string) {
	first, page := s.start("orders")
	first.journal("record", object{"name": "reserve"})
	first.ack(object{"status": "dlq"})
	s.sql(`SELECT queen.replay_dead_letter_v1(id) FROM queen.log_dlq`)
	parent := s.lease("orders")
	parent.spawn("pack", 6, "", "completed")
	failed := s.lease("pack")
	failed.spawn("label", 2, "")
	failed.ack(object{"status": "dlq"})
	s.enqueue("label", object{"payload": "not a child"})
	s.runChecks()
	return parent, strings.TrimPrefix(page, "job?reference=")
}

func TestCancellationShowsTheChildrenThatItReaches(t *testing.T) {
	for action, confirm := range map[string]string{"cancel-job?reference=%s": "", "cancel-jobs?selected=true&id=%s": "", "cancel-jobs?queue=orders%.0s": "orders"} {
		t.Run(action, func(t *testing.T) {
			s := newSite(t)
			parent, reference := s.startFamily()
			parent.suspend(object{"kind": "child_wait", "name": "pack"})
			s.defineTask("orders.on_cancel")
			dialog := s.get(fmt.Sprintf(action, reference))
			require.Contains(t, dialog.text(), "This also cancels 6 unfinished child jobs.")
			require.Contains(t, s.text("cancel-job?reference="+reference), "cancellation hook")
			s.complete(dialog, "confirm", confirm)
			s.runChecks()
			require.Equal(t, 6, s.jobsIn("canceled", "pack", "label"))
			require.Equal(t, 1, s.jobsIn("scheduled", "orders.on_cancel"))
			require.Contains(t, s.text("job?reference="+reference), "1 completed 1 failed 0 unfinished 4 canceled")
		})
	}
}

func TestCancellationCountsAChildThatMatchesOnce(t *testing.T) {
	s := newSite(t)
	parent, _ := s.startFamily()
	parent.suspend(object{"kind": "child_wait", "name": "pack"})
	s.lease("pack")
	dialog := s.get("cancel-jobs?state=pending,postponed")
	require.Equal(t, 7, dialog.shown("Cancel # jobs"), "the parent, 5 descendants and another job")
	require.Equal(t, 1, dialog.shown("also cancels #"), "only the running child does not match")
	require.NotContains(t, s.text("cancel-jobs"), "also cancels")
}

func TestRewindShowsTheChildrenThatItCancelsOrRedrives(t *testing.T) {
	for step, want := range map[string]struct{ canceled, redriven int }{"reserve": {6, 0}, "approve": {0, 1}} {
		t.Run(step, func(t *testing.T) {
			s := newSite(t)
			parent, reference := s.startFamily()
			parent.journal("record", object{"name": "approve"})
			parent.journal("await", object{"kind": "child_wait", "name": "pack", "timeoutMs": 0})
			parent.ack(object{"status": "dlq"})
			dialog := s.get("rewind-job?reference=" + reference + "&step=" + step)
			require.Equal(t, want.canceled, dialog.shown("also cancels #"))
			require.Equal(t, want.redriven, dialog.shown("also redrives #"))
			s.ok(s.submit(dialog))
			s.runChecks()
			require.Equal(t, want.canceled, s.jobsIn("canceled", "pack", "label"))
			require.Equal(t, 1-want.redriven, s.jobsIn("dead_letter", "pack"))
			require.Equal(t, strings.Count(dialog.text(), "Kept"), s.number(`SELECT json_array_length(queen.get_journal_v1($1) -> 'entries')`, reference))
		})
	}
}

func TestRedriveShowsTheChildrenThatItLeavesOut(t *testing.T) {
	for action, moved := range map[string]string{"redrive-jobs?queue=pack": "Redriven #", "redrive?queue=pack": "Moved #"} {
		t.Run(action, func(t *testing.T) {
			s := newSite(t)
			parent, _ := s.start("orders")
			parent.spawn("pack", 2, "", "dlq", "dlq")
			parent.journal("await", object{"kind": "child_wait", "name": "pack"})
			parent.ack(object{"status": "completed"})
			s.enqueue("pack", object{"payload": "not a child"})
			s.lease("pack").ack(object{"status": "dlq"})
			dialog := s.get(action)
			require.Equal(t, 1, dialog.shown("Redrive # of 3"))
			require.Equal(t, 2, dialog.shown("continued without them: #"))
			require.Equal(t, 1, s.complete(dialog).shown(moved))
			require.Equal(t, 2, s.complete(s.get(action), "caught", "include").shown(moved))
		})
	}
}

func TestOverviewLeavesOutCanceledJobs(t *testing.T) {
	s := newSite(t)
	s.defineTask("mail")
	s.sql(`SELECT queen.pause_queue_v1('mail')`)
	jobs := make([]object, 6001)
	for i := range jobs {
		jobs[i] = object{"payload": object{"odd": i%2 == 1}}
	}
	s.enqueue("mail", jobs...)
	s.complete(s.get(`cancel-jobs?queue=mail&match={"odd":true}`), "confirm", "mail")
	s.call("stats/refresh", object{})
	for page, want := range map[string]string{"./?panel=problems": "3,001 jobs", "./?panel=jobs": "Pending 3,001", "./?panel=largest": "mail Paused 3,001",
		"./?panel=activity": "Pending 3,001", "task?queue=mail": "Pending 3,001", "queue?queue=mail": "Pending 3,001", "groups": "Paused 3,001", "cancel-jobs?queue=mail": "Cancel 3,001 jobs"} {
		require.Contains(t, s.text(page), want, page)
	}
}

func TestOptionsPreviewEqualsWhatRetentionDeletes(t *testing.T) {
	for _, option := range []string{"retentionEnabled=true&set.retentionMessages=5", "retentionEnabled=true&set.completedRetentionSeconds=1h",
		"cleanupPolicy=compact", "deadLetterRetentionSeconds=1h"} {
		t.Run(option, func(t *testing.T) {
			s := newSite(t)
			s.populateLog("orders", object{}, 2)
			s.consume("orders", "audit", "dlq", "")
			s.consume("orders", "audit", "dlq", "")
			s.sql(`UPDATE queen.log_dlq SET failed_at = failed_at - interval '2 hours'`)
			s.sql(`UPDATE queen.log_segments SET created_at = created_at - interval '2 hours'`)
			s.sql(`UPDATE queen.log_partitions SET oldest_live_at = oldest_live_at - interval '2 hours'`)
			const messages, letters = `SELECT (queen.get_queue_v1('orders') #>> '{totals,total}')::integer`, `SELECT count(*) FROM queen.log_dlq`
			before := s.number(messages)

			dialog := s.get("configure?queue=orders&set." + option)
			s.ok(s.submit(dialog))
			s.sql(`CALL queen.run_maintenance_v1()`)
			deleted, purged := before-s.number(messages), 2-s.number(letters)
			require.Positive(t, deleted+purged)
			require.Equal(t, deleted, dialog.shown("would delete # message"))
			require.Equal(t, purged, dialog.shown("and # dead letter"))

			history := s.get("retention?queue=orders&panel=deleted")
			require.Equal(t, deleted, history.shown(`(?:retentionMessages|completedRetentionSeconds|compaction) #`), history.text())
			require.Equal(t, purged, history.shown("deadLetterRetentionSeconds # dead letter"), history.text())
			require.Equal(t, deleted, s.get("retention?queue=orders&panel=size").shown("Messages deleted in 24h #"))
		})
	}
}

func TestRedriveOfOneChildWarnsIfItsParentHasContinued(t *testing.T) {
	s := newSite(t)
	parent, _ := s.start("orders")
	parent.spawn("pack", 1, "", "dlq")
	reference := s.value(`SELECT reference FROM queen.jobs WHERE task = 'pack'`)
	dialogs := func() []response {
		return []response{s.follow(s.get("job?reference="+reference), "Redrive"), s.get("redrive-jobs?selected=true&id=" + reference),
			s.get("replay?id=" + s.deadLetterID())}
	}
	early := dialogs()
	parent.journal("await", object{"kind": "child_wait", "name": "pack"})
	parent.ack(object{"status": "completed"})
	for i, dialog := range dialogs() {
		require.Contains(t, dialog.text(), "1 child job whose parent has continued without it")
		require.NotContains(t, early[i].text(), "has continued")
		require.Contains(t, s.submit(early[i]).text(), "Nothing was changed, because a parent continued")
	}
}

func TestRerunLeavesOutJobsThatCompleteAfterItsPreview(t *testing.T) {
	for name, filter := range map[string]string{"without an end": "", "with a later end": "&to=2999-01-01"} {
		t.Run(name, func(t *testing.T) {
			s := newSite(t)
			s.defineTask("mail")
			s.enqueue("mail", object{"payload": 1}, object{"payload": 2}, object{"payload": 3})
			s.lease("mail").ack(object{"status": "completed"})
			dialog := s.get("rerun-jobs?queue=mail&state=completed" + filter)
			require.Equal(t, 1, dialog.shown("Rerun # job"))
			require.Equal(t, 2, s.drain("mail", "__QUEUE_MODE__"))
			require.Equal(t, 1, s.complete(dialog, "confirm", "mail").shown("Enqueued #"))
			require.Equal(t, 1, s.jobsIn("pending", "mail"))
		})
	}
}

func TestRedriveOfASelectionLooksOnlyAtItsTimes(t *testing.T) {
	s := newSite(t)
	s.populate("orders")
	var totals []any
	s.rewriting("/dlq/summary", func(r *http.Request, body object) {
		totals = append(totals, body["total"])
		require.True(t, r.URL.Query().Has("from") && r.URL.Query().Has("to"), "no index serves the filter on the id")
	}).text("replay?id=" + s.deadLetterID())
	require.Equal(t, []any{1.0}, totals)
}
