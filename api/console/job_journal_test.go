package console_test

import (
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"regent.local/regent/api/console"
	"regent.local/regent/api/wire"
)

// run is a leased job, for which the test acts as the worker.
type run struct {
	site
	message wire.PoppedMessage
}

func (s site) lease(queue string) run {
	s.t.Helper()
	var popped wire.PopResponse
	require.NoError(s.t, json.NewDecoder(s.ok(s.get("/api/v1/pop/queue/"+url.PathEscape(queue)+"?batch=1&leaseSeconds=3600")).Body).Decode(&popped))
	require.Len(s.t, popped.Messages, 1, queue)
	return run{s, popped.Messages[0]}
}

// start enqueues and leases a job of a new task. It also returns the job's page.
func (s site) start(queue string) (run, string) {
	s.defineTask(queue)
	s.enqueue(queue, object{"transactionId": "parent", "payload": 1})
	r := s.lease(queue)
	return r, "job?reference=" + wire.Reference(queue, r.message.Partition, "parent", 0)
}

func (r run) journal(operation string, request object) {
	r.t.Helper()
	maps.Copy(request, object{"partitionId": r.message.PartitionID, "offset": r.message.Offset, "leaseId": r.message.LeaseID})
	r.call("journal/"+operation, request)
}

func (r run) ack(request object) {
	r.t.Helper()
	maps.Copy(request, object{"partitionId": r.message.PartitionID, "transactionId": r.message.TransactionID, "leaseId": r.message.LeaseID})
	r.call("ack", request)
}

// suspend begins a wait, and postpones the job as for one without a timeout.
func (r run) suspend(wait object) {
	r.journal("await", wait)
	r.ack(object{"status": "unstarted", "retryAfterSeconds": 365 * 24 * 3600})
}

// spawn enqueues children in a queue with the spawn's name, and ends the first ones with the given statuses.
func (r run) spawn(name string, children int, reason string, statuses ...string) {
	r.defineTask(name)
	jobs := make([]object, children)
	for i := range jobs {
		jobs[i] = object{"payload": i}
	}
	r.journal("spawn", object{"name": name, "queue": name, "position": 0, "last": true, "jobs": jobs})
	for _, status := range statuses {
		r.lease(name).ack(object{"status": status, "error": reason})
	}
	r.sql(`SELECT queen.log_check_jobs_step_v1() FROM generate_series(1, 3)`)
}

// populateJournal creates a job that has a step, a failed child and a wait for a signal, with name as every name and value.
// It also creates a dead letter, a canceling job, and a job that has emitted a value, has one in its mailbox and holds its task.
func (s site) populateJournal(name string) {
	chat, _ := s.startWithMailbox("chat" + name)
	chat.emit(name, 1, name)
	s.sql(`SELECT queen.send_to_job_v1($1, to_json($2::text), $2)`, wire.Reference("chat"+name, chat.message.Partition, "parent", 0), name)
	s.sql(`SELECT queen.hold_jobs_v1($1, $2, 'task', 3600000)`, chat.message.PartitionID, chat.message.LeaseID)

	r, _ := s.start("steps" + name)
	r.journal("record", object{"name": name, "value": name})
	r.journal("record", object{"name": "failed" + name, "error": name})
	r.spawn("spawn"+name, 2, name, "dlq")
	r.suspend(object{"kind": "signal_wait", "name": name})
	r.enqueue("steps"+name, object{"payload": 2})
	failed := r.lease("steps" + name)
	failed.journal("record", object{"name": name})
	failed.ack(object{"status": "dlq", "error": name})
	r.enqueue("steps"+name, object{"payload": 3})
	r.lease("steps" + name)
	r.call("jobs/cancel", object{"queue": "steps" + name, "state": "running"})
}

//test:quick
func TestJobPageShowsItsJournal(t *testing.T) {
	s := newSite(t)
	r, address := s.start("orders")
	r.journal("record", object{"name": "reserve", "value": object{"note": markup}})
	r.journal("record", object{"name": "render", "value": strings.Repeat("x", 100_000)})
	r.journal("record", object{"name": "charge", "error": "card declined"})
	r.journal("await", object{"kind": "signal_wait", "name": "coupon", "timeoutMs": 0})
	r.spawn("pack", 6, "out of boxes", "completed", "completed", "dlq")
	r.suspend(object{"kind": "child_wait", "name": "pack", "until": "2100-01-02T03:04:05Z"})

	page := s.get(address)
	require.Regexp(t, `Step reserve .*marquee id=x.* Step render .*xxx\.\.\. Step charge Failed .* card declined Wait for signal coupon Timed out .*`+
		`Spawn pack 6 jobs of pack .* 2 completed 1 failed 3 unfinished Child \d Dead letter out of boxes .*`+
		`Wait for children pack Waiting until 2100-01-02 03:04:05 UTC`, page.text())
	require.Regexp(t, `Wait times out in .* 2100-01-02 03:04:05 UTC .*Waits for The children of spawn “ pack ”`, page.text())
	require.NotContains(t, page.Body.String(), "<marquee")
	require.Less(t, page.Body.Len(), 50_000)
	require.NotRegexp(t, "Send signal|Retry now", page.text(), "neither ends this wait")

	all := s.follow(page, "Show children")
	require.Equal(t, 3, strings.Count(all.text(), "Unfinished"))
	failed := s.follow(all, "Failed or canceled")
	require.NotRegexp(t, "Completed|Unfinished", failed.text())
	child := s.follow(failed, regexp.MustCompile(`Child \d`).FindString(failed.text()))
	require.Contains(t, child.text(), "out of boxes")
	require.Contains(t, s.follow(child, "Show parent job").text(), "Step reserve")
	require.Equal(t, http.StatusNotFound, s.get(strings.Replace(address, "job", "children", 1)+"&name=missing").Code)

	s.ok(s.submit(s.follow(page, "Cancel job")))
	require.Contains(t, s.text(address), "Wait for children pack Interrupted")
	require.NotContains(t, s.text(address), "Waits for")
}

func TestJournalShowsTheBranchOfAPatch(t *testing.T) {
	s := newSite(t)
	r, address := s.start("orders")
	r.journal("record", object{"name": "charge", "call": 1})
	r.journal("await", object{"kind": "patch", "name": "fraud", "call": 1})
	r.journal("await", object{"kind": "patch", "name": "mail", "call": 2})
	require.Regexp(t, `Patch fraud keeps the old branch .*Step charge .*Patch mail takes the new branch`, s.text(address))
}

func TestJournalShowsAStepThatIsBeingRetried(t *testing.T) {
	s := newSite(t)
	r, address := s.start("trips")
	r.journal("record", object{"name": "car", "error": "sold out", "mayRetry": true})
	require.Regexp(t, "Step car Retrying .*sold out", s.text(address))
	r.ack(object{"status": "dlq"})
	require.Regexp(t, "Step car Interrupted .*sold out", s.text(address))
}

func TestJournalOfARetryingJobSaysWhereItHasFailed(t *testing.T) {
	s := newSite(t)
	r, address := s.start("trips")
	r.journal("record", object{"name": "hotel"})
	r.journal("record", object{"name": "car", "error": "sold out", "mayRetry": true})
	r.ack(object{"status": "failed", "error": "sold out"})
	require.Regexp(t, "Step car Retrying failed 1 time .*sold out$", s.text(address+"&panel=journal"))

	r, address = s.start("tours")
	r.journal("record", object{"name": "hotel"})
	r.ack(object{"status": "failed", "error": "timeout"})
	require.Contains(t, s.text(address+"&panel=journal"), "failed after these entries")
}

func TestPostponedTabSaysWhatEachJobWaitsFor(t *testing.T) {
	s := newSite(t)
	r, _ := s.start("naps")
	r.suspend(object{"kind": "sleep", "name": "cool-off", "timeoutMs": 7_260_000})
	r, _ = s.start("trips")
	r.spawn("cars", 1, "")
	r.suspend(object{"kind": "child_wait", "name": "cars"})
	require.Regexp(t, "Waits for the children of spawn “cars” No timeout .*Waits for the end of sleep “cool-off” Sleep ends in 2h", s.text("jobs?state=postponed&panel=list"))
}

func TestTaskWithOnlyFailuresIsNotDraining(t *testing.T) {
	s := newSite(t)
	r, _ := s.start("mail")
	s.call("stats/refresh", object{})
	r.ack(object{"status": "dlq", "error": "refused"})
	s.call("stats/refresh", object{})
	for _, page := range []string{"task?queue=mail", "queue?queue=mail", "group?queue=mail&group=__QUEUE_MODE__"} {
		require.Contains(t, s.text(page), "Time to drain Only failures", page)
	}
}

func TestJournalAndChildrenArePaged(t *testing.T) {
	s := newSite(t)
	r, address := s.start("crawl")
	for i := range 55 {
		r.journal("record", object{"name": fmt.Sprintf("page-%02d", i)})
	}
	r.spawn("index", 60, "timeout", slices.Repeat([]string{"dlq"}, 7)...)
	first := s.get(address)
	require.Equal(t, 50, strings.Count(first.text(), "Step page-"))
	second := s.follow(first, "Next page")
	require.Regexp(t, "Journal .*Step page-50 .* Step page-54 .* 7 failed", second.text())
	require.NotContains(t, second.text(), "page-49")
	require.Equal(t, 5, strings.Count(second.text(), "Dead letter timeout"))
	require.Equal(t, 7, strings.Count(s.follow(second, "Show failed and canceled children").text(), "Dead letter timeout"))
	require.Equal(t, 10, strings.Count(s.follow(s.follow(second, "Show children"), "Next page").text(), "Child "))
}

func TestOperatorSendsTheAwaitedSignal(t *testing.T) {
	s := newSite(t)
	r, address := s.start("orders")
	r.suspend(object{"kind": "signal_wait", "name": "approved"})
	page := s.get(address)
	require.Regexp(t, "Waits for Signal “ approved ” .*Wait for signal approved Waiting without a timeout", page.text())
	require.NotRegexp(t, "Due in|times out", page.text())
	require.Contains(t, s.text("jobs?queue=orders&panel=list"), "Waits for signal “approved” No timeout")

	dialog := s.follow(page, "Send signal")
	require.Contains(t, s.submit(dialog, "value", " ").text(), "Value is empty")
	invalid := s.submit(dialog, "value", "yes")
	require.Equal(t, http.StatusBadRequest, invalid.Code)
	require.Contains(t, invalid.text(), "Value is not valid JSON")
	require.Equal(t, http.StatusRequestEntityTooLarge, s.submit(dialog, "value", `"`+strings.Repeat("x", 1<<20)+`"`).Code)
	require.Equal(t, http.StatusForbidden, s.with("Origin", "https://example.com").submit(dialog, "value", "1").Code)

	const value = `{"by":"<ada>","limit":9007199254740993}`
	other := s.follow(page, "Send signal")
	s.ok(s.submit(dialog, "value", value))
	require.Contains(t, s.log.String(), "Sent signal “approved”")
	require.Contains(t, s.submit(other, "value", "2").text(), "already has a signal with this name")
	require.Regexp(t, `Signal approved .*`+regexp.QuoteMeta(value), s.text(address+"&panel=journal"))
	s.sql(`SELECT queen.log_check_jobs_step_v1()`)
	resumed := s.lease("orders")
	resumed.ack(object{"status": "completed"})

	late := s.submit(s.get(strings.Replace(address, "job", "signal-job", 1)+"&name=other"), "value", "1")
	require.Equal(t, http.StatusConflict, late.Code)
	require.Contains(t, late.text(), "completed")
}

func TestJobWithoutJournalMakesNoRequestForIt(t *testing.T) {
	s := newSite(t)
	_, address := s.start("mail")
	var requested []string
	api := s.handler
	s.handler = console.New(console.Config{}, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if strings.HasSuffix(r.URL.Path, "/journal") {
			requested = append(requested, r.URL.Path)
		}
		api.ServeHTTP(w, r)
	}))
	page := s.ok(s.get(address))
	require.Empty(t, requested)
	require.Empty(t, page.elements("data-reveal"))
	panel := s.get(address + "&panel=journal")
	require.Len(t, panel.elements("data-absent"), 1)
	require.Empty(t, panel.elements("data-live"))
}

func TestOperatorRewindsAJob(t *testing.T) {
	s := newSite(t)
	r, address := s.start("trips")
	for _, name := range []string{"quote", "hotel", "undo"} {
		r.journal("record", object{"name": name})
	}
	require.NotContains(t, s.text(address), "Rewind")
	r.ack(object{"status": "dlq"})
	job := s.follow(s.follow(s.get(address), "Show dead letter"), "Show its status and steps")
	require.Regexp(t, "Repeat from quote hotel undo", s.follow(job, "Rewind").text())
	preview := s.get(strings.Replace(address, "job", "rewind-job", 1) + "&step=hotel")
	require.Regexp(t, "Step quote Kept Step hotel Forgotten Step undo Forgotten", preview.text())
	require.Contains(t, s.text(address), "Step undo")
	other := s.get(strings.Replace(address, "job", "rewind-job", 1) + "&step=hotel")
	s.ok(s.submit(preview))
	require.NotContains(t, s.text(address), "Step hotel")
	require.Equal(t, http.StatusConflict, s.submit(other).Code)
}

func TestOperatorRewindsAllMatches(t *testing.T) {
	s := newSite(t)
	r, address := s.start("trips")
	for _, entry := range []object{{"name": "hotel"}, {"name": "car", "error": "sold out"}, {"name": "undo"}} {
		r.journal("record", entry)
	}
	r.ack(object{"status": "dlq", "error": "StepFailed: sold out (later steps have run, so a redrive needs from_step)"})
	require.Regexp(t, "Nothing to redrive.*would fail again", s.text("redrive-jobs?task=trips"))
	require.Regexp(t, "Redrive 0 of 1 dead letter.*would fail again", s.text("redrive?queue=trips"))
	require.Contains(t, s.follow(s.get("jobs?task=trips&state=dead_letter"), "Rewind all").text(), "Repeat from")
	require.Contains(t, s.text("rewind-jobs?task=trips&step=bus"), "lack this step")
	preview := s.get("rewind-jobs?task=trips&step=hotel")
	require.Contains(t, preview.text(), "--from-step hotel")
	require.Contains(t, s.submit(preview).text(), "Redriven 1")
	require.NotContains(t, s.text(address), "Step hotel")
}

func TestBulkRedriveOffersCaughtChildren(t *testing.T) {
	s := newSite(t)
	r, _ := s.start("trips")
	for name, dialog := range map[string]string{"cars": "redrive-jobs?task=cars", "buses": "redrive?queue=buses"} {
		r.spawn(name, 1, "sold out", "dlq")
		r.journal("await", object{"kind": "child_wait", "name": name})
		require.Contains(t, s.submit(s.get(dialog)).text(), "continued without")
		require.Regexp(t, "(Redriven|Moved) 1", s.submit(s.get(dialog), "caught", "include").text())
	}
}

func TestRetryLeavesAWaitingJobUnchanged(t *testing.T) {
	s := newSite(t)
	r, address := s.start("orders")
	r.suspend(object{"kind": "signal_wait", "name": "approved"})
	require.Equal(t, http.StatusConflict, s.submit(s.get(strings.Replace(address, "job", "retry-job", 1))).Code)
	require.Contains(t, s.text(strings.Replace(address, "job?reference", "retry-jobs?selected=true&id", 1)), "No selected job")
	require.Contains(t, s.text("retry-jobs?task=orders&state=postponed"), "Nothing to retry")
}
