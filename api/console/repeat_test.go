package console_test

import (
	"context"
	"encoding/json"
	"log/slog"
	"maps"
	"net/http"
	"net/http/httptest"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/jackc/pgx/v5/pgconn"
	"github.com/stretchr/testify/require"

	"regent.local/regent/api/console"
	"regent.local/regent/api/wire"
	"regent.local/regent/db"
)

// actionCase is one use of an action. Whatever it creates is named orders.
type actionCase struct {
	prepare func(site) string // returns the URL of the dialog
	form    []string
	// changes make the dialog out of date. The keys are part of the refusal.
	changes map[string]func(site)
	// ifGone is part of the result if the action succeeds without effect after deleteEverything. Otherwise it must be refused.
	ifGone string
	// independent says that deleteEverything does not concern the action.
	independent bool
}

const otherTenant = "00000000-0000-0000-0000-0000000000aa"

// actionCases has a case for each action. A key is the action's name, optionally followed by a space and a variant.
func actionCases() map[string]actionCase {
	const group, schedule = "?queue=orders&group=orders", "?queue=orders&name=yearlyorders"
	log := func(target string) func(site) string {
		return func(s site) string { s.populate("orders"); return target }
	}
	letter := func(action string) func(site) string {
		return func(s site) string { s.populate("orders"); return action + "?id=" + s.deadLetterID() }
	}
	// job prepares a job that has a step and has then been acknowledged. In target, REF is its reference.
	job := func(target string, ack object) func(site) string {
		return func(s site) string {
			r, page := s.start("orders")
			r.journal("record", object{"name": "quote"})
			r.ack(maps.Clone(ack))
			return strings.Replace(target, "REF", strings.TrimPrefix(page, "job?reference="), 1)
		}
	}
	failed, dead, completed := object{"status": "failed", "retryAfterSeconds": 3600}, object{"status": "dlq"}, object{"status": "completed"}
	api := func(method, route string, body any) func(site) {
		return func(s site) { s.callWith(method, route, body) }
	}
	deleteGroup := api(http.MethodDelete, "consumer-groups/orders/queues/orders?deleteMetadata=true", object{})
	groupChanges := map[string]func(site){
		"group orders was deleted":       deleteGroup,
		"group orders was deleted after": func(s site) { deleteGroup(s); s.consume("orders", "orders", "completed", "") },
	}
	controlChanges := map[string]func(site){
		"limits were changed": api(http.MethodPut, "consumer-groups/orders/queues/orders/controls", object{"maxConcurrency": 9}),
		"paused or resumed":   api(http.MethodPut, "consumer-groups/orders/queues/orders/controls", object{"paused": true}),
	}
	maps.Copy(controlChanges, groupChanges)
	setSchedule := api(http.MethodPut, "schedules/orders/yearlyorders", object{"cron": "@yearly", "payload": "other"})
	deleteSchedule := api(http.MethodDelete, "schedules/orders/yearlyorders", object{})
	scheduleChanges := map[string]func(site){
		"schedule was changed":      setSchedule,
		"Schedule not found":        deleteSchedule,
		"deleted and created again": func(s site) { deleteSchedule(s); setSchedule(s) },
		"paused or resumed":         api(http.MethodPost, "schedules/orders/yearlyorders/pause", object{}),
	}
	failsAgain := map[string]func(site){"redriven or enqueued again": func(s site) {
		s.call("dlq/"+s.deadLetterID()+"/replay", object{})
		s.lease("orders").ack(object{"status": "dlq"})
	}}
	delayBy := func(ms int) func(site) {
		return func(s site) { s.enqueue("orders", object{"transactionId": "reminder", "payload": 1, "delayMs": ms}) }
	}
	adopted := map[string]func(site){"became a task": api(http.MethodPost, "resources/queues/orders/adopt", object{})}
	detached := map[string]func(site){"ceased to be one": api(http.MethodPost, "resources/queues/orders/detach", object{})}
	pushOne := func(s site) { s.push(object{"queue": "orders", "partition": "orders", "payload": 1}) }
	enqueueOne := func(s site) { s.enqueue("orders", object{"payload": 1}) }
	configure := func(options object) func(site) {
		return api(http.MethodPost, "configure", object{"queue": "orders", "options": options})
	}
	// parent prepares a running job without children, and spawns gives it some.
	parent := func(target string) func(site) string {
		return func(s site) string {
			_, page := s.start("orders")
			return strings.Replace(target, "REF", strings.TrimPrefix(page, "job?reference="), 1)
		}
	}
	spawns := map[string]func(site){"child jobs were spawned": func(s site) {
		var m wire.PoppedMessage
		require.NoError(s.t, s.db.Pool.QueryRow(s.t.Context(),
			`SELECT partition_id::text, lease_id::text FROM queen.log_open_messages`).Scan(&m.PartitionID, &m.LeaseID))
		run{s, m}.spawn("pack", 2, "")
	}}
	putKey := api(http.MethodPost, "kv", []object{{"op": "put", "ns": "settings", "key": "orders", "value": 2, "forever": true}})
	return map[string]actionCase{
		"create-queue": {prepare: func(site) string { return "create-queue" }, form: []string{"queue", "orders"}, independent: true,
			changes: map[string]func(site){"already exists": func(s site) { s.populate("orders") }}},
		"delete-queue": {prepare: log("delete-queue?queue=orders"), changes: map[string]func(site){
			"became a task":                adopted["became a task"],
			"further messages arrived":     pushOne,
			"further dead letters arrived": func(s site) { s.consume("orders", "orders", "dlq", "") },
			"dead letters arrived after": func(s site) {
				s.callWith(http.MethodDelete, "dlq/"+s.deadLetterID(), object{})
				s.consume("orders", "orders", "dlq", "")
			}}},
		"delete-queue of a task": {prepare: job("delete-queue?queue=orders", completed),
			changes: map[string]func(site){"further jobs were enqueued": enqueueOne, "jobs were enqueued after": delayBy(3_600_000)}},
		"configure retention": {prepare: log("configure?queue=orders&set.retentionEnabled=true"),
			changes: map[string]func(site){"retentionMessages was set to 1": configure(object{"retentionMessages": 1})}},
		"configure a limit": {prepare: log("configure?queue=orders&set.retentionEnabled=true&set.retentionMessages=2"),
			changes: map[string]func(site){"came under the new rules": func(s site) { pushOne(s); pushOne(s); pushOne(s) }}},
		"configure": {prepare: log("configure?queue=orders&set.retryLimit=7"), changes: map[string]func(site){
			"retryLimit was set to 9": configure(object{"retryLimit": 9})}},
		"push":       {prepare: log("push?queue=orders"), form: []string{"payload", "1", "transactionId", ""}},
		"enqueue":    {prepare: job("enqueue?queue=orders", completed), form: []string{"payload", "1"}, changes: detached},
		"adopt-task": {prepare: log("adopt-task?queue=orders"), changes: adopted},
		"detach-task": {prepare: job("detach-task?queue=orders", completed),
			changes: map[string]func(site){"ceased to be one": detached["ceased to be one"], "further jobs were enqueued": enqueueOne}},
		"push-copy": {form: []string{"transactionId", ""}, prepare: func(s site) string {
			s.populate("orders")
			return "push-copy?offset=0&partitionId=" + s.value(`SELECT partition_id FROM queen.log_dlq ORDER BY failed_at DESC LIMIT 1`)
		}},
		"seek": {prepare: log("seek" + group + "&to=earliest"), changes: groupChanges},
		"seek to the end": {prepare: log("seek" + group + "&to=latest"), changes: map[string]func(site){
			"further messages became pending": api(http.MethodPost, "consumer-groups/orders/queues/orders/seek", object{"timestamp": "2000-01-01T00:00:00Z"}),
			"passed that position":            func(s site) { pushOne(s); s.drain("orders", "orders") }}},
		"delete-group": {prepare: log("delete-group" + group), changes: controlChanges},
		"delete-group that is idle": {prepare: log("delete-group" + group), changes: map[string]func(site){
			"received messages": func(s site) { s.sql(`SELECT FROM queen.pop_v2('orders', 1, 'orders')`) }}},
		"cancel-job that runs":           {prepare: parent("cancel-job?reference=REF"), changes: spawns},
		"cancel-jobs selected that runs": {prepare: parent("cancel-jobs?selected=true&id=REF"), changes: spawns, ifGone: "no longer applied to 1 job"},
		"cancel-jobs in one state": {ifGone: "Processed 0",
			prepare: func(s site) string {
				defer enqueueOne(s)
				return job("cancel-jobs?task=orders&state=retrying", failed)(s)
			},
			changes: map[string]func(site){"came to match": func(s site) { s.lease("orders").ack(maps.Clone(failed)) }}},
		"pause-queue": {prepare: log("pause-queue?queue=orders&paused=true"),
			changes: map[string]func(site){"paused or resumed": api(http.MethodPost, "resources/queues/orders/pause", object{})}},
		"pause-group":         {prepare: log("pause-group" + group + "&paused=true"), changes: controlChanges},
		"limit-group":         {prepare: log("limit-group" + group), form: []string{"concurrency", "2"}, changes: controlChanges},
		"dead-letter-message": {prepare: log("dead-letter-message" + group + "&partition=orders&offset=1"), changes: groupChanges},
		"cancel-job":          {prepare: job("cancel-job?reference=REF", failed)},
		"force-cancel-job":    {prepare: job("force-cancel-job?reference=REF", failed)},
		"cancel-job that is scheduled": {changes: map[string]func(site){"moved to another time": delayBy(7_200_000)}, prepare: func(s site) string {
			s.defineTask("orders")
			delayBy(3_600_000)(s)
			return "cancel-job?reference=" + s.value(`SELECT reference FROM queen.jobs`)
		}},
		"retry-job": {prepare: job("retry-job?reference=REF", failed), changes: map[string]func(site){"another attempt": func(s site) {
			s.call("jobs/retry", object{"queue": "orders"})
			s.lease("orders").ack(maps.Clone(failed))
		}}},
		"signal-job": {form: []string{"value", "1"}, prepare: func(s site) string {
			r, page := s.start("orders")
			r.suspend(object{"kind": "signal_wait", "name": "approved"})
			return "signal-" + page + "&name=approved"
		}},
		"lift-holds": {changes: controlChanges, prepare: func(s site) string {
			s.populate("orders")
			pushOne(s)
			s.sql(`SELECT queen.hold_jobs_v1(p.partition_id, p.lease_id, 'task', 3600000, 'orders') FROM queen.pop_v2('orders', 1, 'orders') p`)
			return "lift-holds" + group
		}},
		"send-to-job": {form: []string{"value", "1"}, prepare: func(s site) string {
			_, page := s.startWithMailbox("orders")
			return "send-to-" + page
		}},
		"rewind-job":            {prepare: job("rewind-job?reference=REF&step=quote", dead), changes: failsAgain},
		"retry-jobs":            {prepare: job("retry-jobs?queue=orders", failed)},
		"retry-jobs selected":   {prepare: job("retry-jobs?selected=true&id=REF", failed), ifGone: "no longer applied to 1 job"},
		"cancel-jobs":           {prepare: job("cancel-jobs?task=orders", failed), ifGone: "Processed 0"},
		"cancel-jobs selected":  {prepare: job("cancel-jobs?selected=true&id=REF", failed), ifGone: "no longer applied to 1 job"},
		"redrive-jobs":          {prepare: job("redrive-jobs?queue=orders", dead)},
		"redrive-jobs selected": {prepare: job("redrive-jobs?selected=true&id=REF", dead), ifGone: "no longer applied to 1 job", changes: failsAgain},
		"rewind-jobs":           {prepare: job("rewind-jobs?queue=orders&step=quote", dead)},
		"rerun-jobs":            {prepare: job("rerun-jobs?queue=orders", completed)},
		"rerun-jobs selected":   {prepare: job("rerun-jobs?selected=true&id=REF", completed), ifGone: "no longer applied to 1 job"},
		"replay":                {prepare: letter("replay"), ifGone: "1 no longer existed"},
		"delete-dead-letters":   {prepare: letter("delete-dead-letters"), ifGone: "1 no longer existed"},
		"redrive":               {prepare: log("redrive?queue=orders")},
		"purge":                 {prepare: log("purge?queue=orders")},
		"purge of all queues":   {prepare: log("purge"), ifGone: "Processed 0"},
		"cancel-timer": {prepare: log("cancel-timer?queue=orders&key=orders"), changes: map[string]func(site){
			"timer was moved": api(http.MethodPost, "timers", object{"operations": []object{
				{"op": "schedule", "queue": "orders", "timerKey": "orders", "delayMs": 7_200_000, "payload": []byte("1")}}}),
			"timer was replaced": func(s site) {
				s.sql(`SELECT queen.schedule_v1(queue, '2', deliver_at, timer_key) FROM queen.log_timers`)
			},
		}},
		"create-schedule": {prepare: log("create-schedule?queue=orders&name=new&cron=@daily"), form: []string{"payload", "1"}, changes: map[string]func(site){
			"already has a schedule": api(http.MethodPut, "schedules/orders/new", object{"cron": "@yearly", "payload": 2})}},
		"create-schedule of a task": {prepare: job("create-schedule?queue=orders&name=new&cron=@daily", completed), form: []string{"payload", "1"}},
		"pause-schedule":            {prepare: log("pause-schedule" + schedule + "&paused=true"), changes: scheduleChanges},
		"fire-schedule":             {prepare: log("fire-schedule" + schedule), changes: scheduleChanges},
		"delete-schedule":           {prepare: log("delete-schedule" + schedule), changes: scheduleChanges},
		"edit-key":                  {prepare: log("edit-key?namespace=settings&key=orders"), form: []string{"value", "3"}, changes: map[string]func(site){"value has changed": putKey}},
		"delete-key":                {prepare: log("delete-key?namespace=settings&key=orders"), changes: map[string]func(site){"changed": putKey}},
		"delete-stream": {prepare: log("delete-stream?name=orders"), changes: map[string]func(site){"another version": func(s site) {
			s.sql(`SELECT queen.register_stream_query_v1('orders', 'orders', 'second', p_reset => true)`)
		}, "stored more state": func(s site) {
			s.sql(`SELECT queen.put_stream_state_v1(query_id, partition_id, 'other', '1') FROM queen_streams.state`)
		}}},
		"pause": {prepare: log("pause?traffic=pops&paused=true"), independent: true,
			changes: map[string]func(site){"pops were paused": api(http.MethodPost, "system/maintenance/pop", object{"enabled": true})}},
	}
}

func (s site) deadLetterID() string {
	return s.value(`SELECT id FROM queen.log_dlq ORDER BY failed_at DESC LIMIT 1`)
}

// deleteEverything deletes what populate and start create for the name orders.
func (s site) deleteEverything() {
	for _, route := range []string{"timers/orders/orders", "schedules/orders/yearlyorders", "kv/settings/orders", "resources/queues/orders"} {
		s.ok(s.send(http.MethodDelete, "/api/v1/"+route, ""))
	}
	s.ok(s.send(http.MethodDelete, "/streams/v1/queries/orders", ""))
}

var typedName = regexp.MustCompile(`Type “(.*)” to confirm`)

// confirm submits a dialog with the case's input and the name that the dialog asks for.
func (c actionCase) confirm(s site, dialog response) response {
	s.t.Helper()
	if match := typedName.FindStringSubmatch(dialog.text()); match != nil {
		return s.submit(dialog, append([]string{"confirm", match[1]}, c.form...)...)
	}
	return s.submit(dialog, c.form...)
}

// result returns what the user reads after an action.
func (r response) result() string {
	cookie, _ := url.QueryUnescape(r.Header().Get("Set-Cookie"))
	summary, _, _ := strings.Cut(cookie[strings.Index(cookie, "=")+1:], "; ")
	return summary + r.text()
}

//test:quick
func TestEveryActionHasACase(t *testing.T) {
	require.Subset(t, slices.Collect(maps.Keys(actionCases())), console.ActionNames())
}

func TestEveryActionIsAppliedOnce(t *testing.T) {
	for name, c := range actionCases() {
		t.Run(name, func(t *testing.T) {
			s := newSite(t)
			dialog := s.get(c.prepare(s))
			before := s.contents()
			first := s.ok(c.confirm(s, dialog))
			after := s.contents()
			require.NotEqual(t, before, after)

			second := s.ok(c.confirm(s.server(), dialog))
			require.Contains(t, second.result(), first.result(), "another server has the result")
			require.Equal(t, first.Header().Get("HX-Redirect"), second.Header().Get("HX-Redirect"))
			require.Equal(t, after, s.contents())

			s.sql(`UPDATE queen.console_receipts SET state = 'running', outcome = NULL, updated_at = now() - interval '1 minute'`)
			third := c.confirm(s, dialog)
			require.Less(t, third.Code, http.StatusInternalServerError, third.text())
			require.Regexp(t, "may have taken effect|Processed at least", third.result())
			now := s.contents()
			now["ended_attempts"] = after["ended_attempts"] // it also counts the steps of bulk actions
			require.Equal(t, after, now, "the first server has stopped before it could complete the receipt")
		})
	}
}

// TestEveryActionNoticesAChange changes the subject, the tenant and the form of each dialog before it is confirmed.
func TestEveryActionNoticesAChange(t *testing.T) {
	for name, c := range actionCases() {
		check := func(variant string, change func(site), accept func(*testing.T, response)) {
			t.Run(name+"/"+variant, func(t *testing.T) {
				s := newSite(t)
				dialog := s.get(c.prepare(s))
				change(s)
				before := s.contents()
				accept(t, c.confirm(s, dialog))
				require.Equal(t, before, s.contents())
			})
		}
		for want, change := range c.changes {
			check(want, change, func(t *testing.T, r response) {
				require.Equal(t, http.StatusConflict, r.Code, r.result())
				require.Contains(t, r.text(), want)
			})
		}
		gone := func(t *testing.T, r response) {
			if r.Code == http.StatusOK && c.ifGone != "" {
				require.Contains(t, r.result(), c.ifGone)
			} else {
				require.Contains(t, []int{http.StatusConflict, http.StatusNotFound}, r.Code, r.result())
			}
		}
		if !c.independent {
			check("deleted", site.deleteEverything, gone)
			check("created again", func(s site) { s.deleteEverything(); c.prepare(s) }, gone)
		}
		t.Run(name+"/tenant and form", func(t *testing.T) {
			s := newSite(t)
			dialog := s.get(c.prepare(s))
			refused := func(visitor site, entries actionCase, want string) {
				before, r := s.contents(), entries.confirm(visitor, dialog)
				require.Contains(t, []int{http.StatusConflict, http.StatusForbidden}, r.Code, r.result())
				require.Regexp(t, want, r.text())
				require.Equal(t, before, s.contents())
			}
			refused(s.as("admin", otherTenant), c, "belongs to another tenant|needs a key of the default tenant")

			first := s.ok(c.confirm(s, dialog)) // the user does not get this response, and edits each field in turn
			for _, field := range dialog.elements("name") {
				if name := attribute(field, "name"); attribute(field, "type") != "hidden" && name != "confirm" {
					refused(s, actionCase{form: append(slices.Clone(c.form), name, "77")}, "latest entries were not applied")
				}
			}
			require.Contains(t, s.ok(c.confirm(s, dialog)).result(), first.result())
		})
	}
}

// The console only mirrors the API's rules, so an action that it offers must also pass them.
func TestReadWriteKeyCanUseWhatItIsOffered(t *testing.T) {
	for name, c := range actionCases() {
		t.Run(name, func(t *testing.T) {
			s := newSite(t)
			target, worker := c.prepare(s), s.as("read-write", "")
			if dialog := worker.get(target); dialog.Code != http.StatusForbidden {
				worker.ok(c.confirm(worker, dialog))
			}
		})
	}
}

func TestOnlyAdminsDeleteDeadLetters(t *testing.T) {
	s := newSite(t)
	s.populate("orders")
	worker, id := s.as("read-write", ""), s.deadLetterID()
	for _, request := range [][3]string{
		{http.MethodPost, "delete-dead-letters?id=" + id, "confirm=delete"},
		{http.MethodPost, "purge?queue=orders&to=2999-01-01", "confirm=orders&rate=0"},
		{http.MethodDelete, "/api/v1/dlq/" + id},
		{http.MethodDelete, "/api/v1/dlq?queue=orders"},
		{http.MethodDelete, "/api/v1/messages/" + s.value("SELECT partition_id FROM queen.log_dlq") + "/firstorders"},
		{http.MethodPost, "/api/v1/dlq/purge", `{"queue": "orders"}`},
	} {
		require.Equal(t, http.StatusForbidden, worker.send(request[0], request[1], request[2]).Code, request)
	}
	require.Equal(t, id, s.deadLetterID())
}

func TestConcurrentSubmissionsFireOnce(t *testing.T) {
	s := newSite(t)
	s.populate("orders")
	dialog := s.get("fire-schedule?queue=orders&name=yearlyorders")
	results := make([]response, 4)
	var submitting sync.WaitGroup
	for i := range results {
		submitting.Go(func() { results[i] = s.submit(dialog) })
	}
	submitting.Wait()
	id := s.value(`SELECT transaction_id FROM queen.log_timers WHERE timer_key <> 'orders'`) // fails unless there is one
	for _, r := range results {
		require.Contains(t, s.ok(r).result(), id)
	}
	s.ok(s.submit(s.get("fire-schedule?queue=orders&name=yearlyorders")))
	require.Equal(t, "2", s.value(`SELECT count(*) FROM queen.log_timers WHERE timer_key <> 'orders'`), "a new dialog fires again")
}

// loseResponse makes the API's next response to a change the error of a connection that broke during the commit.
func (s site) loseResponse(route string) site {
	api, isLost := s.handler, false
	s.handler = console.New(s.consoleConfig(), http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if isLost || !strings.HasSuffix(r.URL.Path, route) {
			api.ServeHTTP(w, r)
			return
		}
		isLost = true
		api.ServeHTTP(httptest.NewRecorder(), r)
		http.Error(w, `{"error": "the database is unavailable", "reason": "`+wire.OutcomeUnknown+`"}`, http.StatusServiceUnavailable)
	}))
	return s
}

func (s site) consoleConfig() console.Config {
	return console.Config{Log: slog.New(slog.DiscardHandler), Database: func(ctx context.Context, fn func(context.Context, db.Querier) error) error {
		return fn(ctx, db.New(s.db.Pool))
	}}
}

func TestBulkTotalsAfterLostResponses(t *testing.T) {
	for action, c := range map[string]struct{ status, route, afterOutage, pending string }{
		"redrive":    {"dlq", "/dlq/redrive", "finished.*Processed at least 3 of 4", "4"},
		"rerun-jobs": {"completed", "/jobs/rerun", "finished.*Processed at least 4 of 4", "4"},
	} {
		prepare := func(t *testing.T) (site, response) {
			s := newSite(t)
			s.defineTask("orders")
			for i := range 4 {
				s.enqueue("orders", object{"payload": i})
				s.lease("orders").ack(object{"status": c.status})
			}
			return s, s.ok(actionCase{form: []string{"rate", "4"}}.confirm(s, s.get(action+"?queue=orders")))
		}
		const pending = `SELECT count(*) FROM queen.jobs WHERE state = 'pending'`
		t.Run(action+"/from the server", func(t *testing.T) {
			s, progress := prepare(t)
			for len(progress.elements("hx-post")) > 0 {
				s.ok(s.submit(progress))
				progress = s.ok(s.submit(progress))
			}
			require.Regexp(t, "finished.*Processed 4 of 4", progress.text())
			require.Equal(t, "4", s.value(pending))
		})
		t.Run(action+"/from the database", func(t *testing.T) {
			s, progress := prepare(t)
			lost := s.loseResponse(c.route).submit(progress)
			require.Equal(t, http.StatusServiceUnavailable, lost.Code)
			require.Contains(t, lost.text(), "may have taken effect")
			for len(progress.elements("hx-post")) > 0 {
				progress = s.submit(progress)
			}
			require.Regexp(t, c.afterOutage, progress.text())
			require.Equal(t, c.pending, s.value(pending))
		})
	}
}

func TestFullDiskDoesNotPreventADeletion(t *testing.T) {
	s := newSite(t)
	s.populate("orders")
	cfg := s.consoleConfig()
	cfg.Database = func(context.Context, func(context.Context, db.Querier) error) error {
		return &pgconn.PgError{Code: "53100", Message: "could not extend file: No space left on device"}
	}
	s.handler = console.New(cfg, s.handler)
	require.Equal(t, http.StatusServiceUnavailable, s.submit(s.get("fire-schedule?queue=orders&name=yearlyorders")).Code)
	require.Equal(t, "1", s.value(`SELECT count(*) FROM queen.log_timers`))
	s.ok(s.submit(s.get("delete-queue?queue=orders"), "confirm", "orders"))
	require.Contains(t, s.text("queues"), "No queues yet")
}

func TestOldDialogsAndReceiptsExpire(t *testing.T) {
	s := newSite(t)
	s.ok(s.submit(s.get("create-queue"), "queue", "orders"))
	s.sql(`UPDATE queen.console_receipts SET updated_at = now() - interval '8 days'`)
	old := s.submit(s.get("create-queue"), "queue", "other", "dialog.id", "0199c2f4-6d1e-7b3a-9c55-2f1f4e6a8b70")
	require.Contains(t, old.text(), "more than an hour old")
	require.Equal(t, "refused", s.value(`SELECT state FROM queen.console_receipts`))
}

func TestReceiptsBelongToTheirTenant(t *testing.T) {
	s := newSite(t)
	dialog := s.get("create-queue")
	s.ok(s.submit(dialog, "queue", "private"))
	require.Equal(t, "Created queue mine.", s.as("admin", otherTenant).submit(dialog, "queue", "mine", "dialog.tenant", otherTenant).result())
}

func TestAnotherTenantCannotContinueAnActionOrAPage(t *testing.T) {
	s := newSite(t)
	other := s.as("admin", otherTenant)
	for _, tenant := range []site{s, other} {
		for range 2 {
			tenant.push(object{"queue": "orders", "payload": 1})
			tenant.consume("orders", "billing", "dlq", "")
		}
	}
	progress := s.ok(s.submit(s.get("purge?queue=orders"), "confirm", "orders", "rate", "1"))
	require.Contains(t, other.submit(progress).text(), "belongs to another tenant")
	require.Equal(t, 3, s.number(`SELECT count(*) FROM queen.log_dlq`))

	require.Equal(t, "true", other.with("Regent-Page-Tenant", "default").get("purge?queue=orders").Header().Get("HX-Refresh"))
	other.ok(other.with("Regent-Page-Tenant", otherTenant).get("purge?queue=orders"))
	s.ok(s.with("Regent-Page-Tenant", "default").get("purge?queue=orders"))
}

func TestSeekToTheEndSparesLaterMessages(t *testing.T) {
	for _, target := range []string{"to=latest", "to=latest&partition=orders", "to=time&at=2999-01-01"} {
		t.Run(target, func(t *testing.T) {
			s := newSite(t)
			s.populate("orders")
			dialog := s.get("seek?queue=orders&group=orders&" + target)
			require.Equal(t, 1, dialog.shown("Skipped #"))
			s.sql(`SELECT queen.push_v1('orders', '1', p_partition => p) FROM unnest('{orders,orders,new}'::text[]) p`)
			require.Contains(t, s.ok(s.submit(dialog)).result(), "Skipped 1 message.")
			require.Equal(t, 3, s.drain("orders", "orders"))
		})
	}
}

// rewriting lets edit see each request of the console to a route of the API, and change its response.
func (s site) rewriting(route string, edit func(r *http.Request, body object)) site {
	api := s.handler
	s.handler = console.New(s.consoleConfig(), http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if !strings.HasSuffix(r.URL.Path, route) {
			api.ServeHTTP(w, r)
			return
		}
		recorded, body := httptest.NewRecorder(), object{}
		api.ServeHTTP(recorded, r)
		require.NoError(s.t, json.Unmarshal(recorded.Body.Bytes(), &body))
		edit(r, body)
		w.WriteHeader(recorded.Code)
		require.NoError(s.t, json.NewEncoder(w).Encode(body))
	}))
	return s
}

func TestHarmThatHasBecomeTooLargeToCountIsRefused(t *testing.T) {
	for name, c := range map[string]struct {
		route, change string
		makePartial   func(*http.Request, object)
	}{
		"seek to the end": {"/seek", "further messages became pending", func(_ *http.Request, body object) {
			if preview, ok := body["preview"].(object); ok {
				preview["partial"] = true
			}
		}},
		"cancel-jobs in one state": {"/jobs/cancel", "came to match", func(_ *http.Request, body object) {
			body["next"] = "more"
			time.Sleep(console.JobSearchTime)
		}},
	} {
		t.Run(name, func(t *testing.T) {
			s, action := newSite(t), actionCases()[name]
			dialog := s.get(action.prepare(s))
			action.changes[c.change](s)
			before := s.contents()
			require.Contains(t, action.confirm(s.rewriting(c.route, c.makePartial), dialog).result(), c.change)
			require.Equal(t, before, s.contents())
		})
	}
}
