package api

import (
	"encoding/base64"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/uuid"
	"github.com/klauspost/compress/zstd"
	"github.com/stretchr/testify/require"

	"regent.local/regent/api/wire"
	"regent.local/regent/db"
	"regent.local/regent/workers"
)

// timerOp returns an operation that schedules a payload on queue q. more holds further members, each after a comma.
func timerOp(key string, delayMs int, payload, more string) string {
	return fmt.Sprintf(`{"op":"schedule","queue":"q","timerKey":%q,"delayMs":%d,"payload":%q%s}`,
		key, delayMs, base64.StdEncoding.EncodeToString([]byte(payload)), more)
}

func (ts *testServer) applyTimers(operations ...string) []wire.TimerResult {
	ts.t.Helper()
	r := ts.post("/api/v1/timers", `{"operations":[`+strings.Join(operations, ",")+`]}`)
	require.Equal(ts.t, 200, r.Status, "%s", r.Body)
	var response wire.TimersResponse
	r.into(ts.t, &response)
	require.Len(ts.t, response.Results, len(operations))
	return response.Results
}

func (ts *testServer) fireTimers() {
	ts.t.Helper()
	_, err := workers.Timers(db.New(ts.pool.Pgx()), workers.TimerConfig{Every: time.Second}, ts.TimersFired, testLog()).Step(ts.t.Context())
	require.NoError(ts.t, err)
}

func zstdOf(text string) string { return string(zstd.EncodeTo(nil, []byte(text))) }

func TestTimersFireInOrderUnderTheirIDs(t *testing.T) {
	t.Parallel()
	ts := newTestServer(t, func(c *Config) { c.APIKeys = true })
	ts = ts.bearer(ts.key("app", "admin", ""))
	const exact = `{"b": 1.50, "a":"\u0000<"}`
	results := ts.applyTimers(timerOp("z", 0, exact, `,"txn":"first"`), timerOp("y", 0, zstdOf(`"packed"`), `,"payloadZstd":true`),
		timerOp("later", 3_600_000, "3", ""))
	ts.fireTimers()
	r := ts.get("/api/v1/pop/queue/q?subscriptionMode=all&batch=10")
	require.Contains(t, string(r.Body), `"data":`+exact+`,"producerSub":"key:app"`)
	var got PopResponse
	r.into(t, &got)
	require.Len(t, got.Messages, 2)
	for i, m := range got.Messages {
		require.Equal(t, []string{results[i].MessageID, *results[i].Txn}, []string{m.ID, m.TransactionID})
	}
	require.Equal(t, "packed", got.Messages[1].Data)
	require.Equal(t, "completed", ts.ackStatus(got))
	require.Contains(t, string(ts.get("/metrics/prometheus").Body), `queen_timers_fired_total{result="fired"} 2`)
}

func TestFiringWakesAWaitingPop(t *testing.T) {
	t.Parallel()
	ts := newTestServer(t, withoutListener, func(c *Config) { c.PopWaitInitial, c.PopWaitMax = time.Hour, time.Hour })
	ts.applyTimers(timerOp("k", 0, "1", ""))
	status := make(chan int, 1)
	go func() {
		r, _ := ts.try(t.Context(), "GET", "/api/v1/pop/queue/q?subscriptionMode=all&wait=true&timeout=60000", "")
		status <- r.Status
	}()
	require.Eventually(t, func() bool { return len(ts.waiters.Waiting()) > 0 }, time.Minute, time.Millisecond)
	ts.fireTimers()
	require.Equal(t, 200, <-status)
}

func TestInspectAndCancelTimers(t *testing.T) {
	t.Parallel()
	ts := newTestServer(t)
	ts.applyTimers()
	ts.applyTimers(timerOp("a//../b/", 1000, "1", ""), timerOp("a%", 1000, "2", ""), timerOp("c", 1000, "3", ""))
	again := ts.applyTimers(timerOp("a//../b/", 2000, "4", `,"txn":"t","partition":"p"`))[0]
	require.Equal(t, "rescheduled", again.Status)
	const path = "/api/v1/timers/q/a//../b/"
	var one wire.TimerLookup
	ts.get("/api/v1/timers/q/a%2F%2F..%2Fb%2F").into(t, &one)
	require.Equal(t, []string{"NA==", "p", again.MessageID, again.DeliverAt}, []string{one.Payload, one.Partition, one.MessageID, one.DeliverAt})

	var first, last wire.TimerPage
	ts.get("/api/v1/timers/q?limit=2").into(t, &first)
	require.Equal(t, *one.Timer, first.Rows[1])
	require.True(t, first.Truncated)
	ts.get("/api/v1/timers/q?limit=1&after="+*first.NextAfter).into(t, &last)
	require.Equal(t, "c", last.Rows[0].TimerKey)
	require.Nil(t, last.NextAfter)
	require.JSONEq(t, `{"count":1}`, string(ts.get("/api/v1/timers/q?mode=count&prefix=a%25").Body))
	for _, query := range []string{"mode=sum", "mode=count", "mode=count&prefix=a&limit=1", "after=%00", "limit=-1"} {
		require.Equal(t, 400, ts.get("/api/v1/timers/q?"+query).Status, query)
	}

	require.JSONEq(t, `{"ok":true,"status":"cancelled","queue":"q","timerKey":"a//../b/","txn":"t"}`, string(ts.send("DELETE", path+"?txn=x", "").Body))
	require.JSONEq(t, `{"ok":false,"status":"absent","queue":"q","timerKey":"a//../b/","txn":"x"}`, string(ts.send("DELETE", path+"?txn=x", "").Body))
	require.JSONEq(t, `{"found":false}`, string(ts.get(path).Body))
}

func TestInvalidTimersWriteNothing(t *testing.T) {
	t.Parallel()
	ts := newTestServer(t, func(c *Config) { c.TimerMaxOps, c.TimerMaxPayloadBytes, c.TimerHorizon = 2, 100, time.Hour })
	good, large := timerOp("good", 0, "1", ""), `"`+strings.Repeat("x", 99)+`"`
	const head = `{"op":"schedule","queue":"q","timerKey":"k"`
	codes := map[int]string{400: "timers_bad_request", 403: "timer_horizon_exceeded", 413: "payload_too_large"}
	for _, c := range []struct {
		op     string
		status int
		field  string
	}{
		{`1`, 400, "[1]"}, {`{"op":"fire"}`, 400, "[1].op"}, {good, 400, "[1].timerKey"},
		{timerOp("", 0, "1", ""), 400, "[1].timerKey"}, {timerOp("k", 0, "1", "") + ",{}", 400, ""},
		{head + `,"payload":"MQ=="}`, 400, "[1].delayMs"}, {head + `,"delayMs":"1"}`, 400, "[1].delayMs"},
		{head + `,"delayMs":1}`, 400, "[1].payload"}, {head + `,"delayMs":1,"payload":"MQ"}`, 400, "[1].payload"},
		{head + `,"delayMs":1,"payload":{}}`, 400, "[1].payload"},
		{timerOp("k", 0, "text", ""), 400, "[1].payload"}, {timerOp("k", 0, "\"\xff\"", ""), 400, "[1].payload"},
		{timerOp("k", 0, `"\ud800"`, ""), 400, "[1].payload"}, {timerOp("k", 0, "1", `,"payloadZstd":true`), 400, "[1].payload"},
		{timerOp("k", 0, "1", `,"txn":""`), 400, "[1].txn"}, {timerOp("k", 0, "1", `,"partition":"\u0000"`), 400, "[1].partition"},
		{timerOp("k", 0, "1", `,"deliverAt":"2030-01-01"`), 400, "[1].deliverAt"}, {timerOp("k", 0, "1", `,"_tenant":1`), 400, "[1]._tenant"},
		{timerOp("k", 3_600_001, "1", ""), 403, "[1].delayMs"},
		{timerOp("k", 0, large, ""), 413, "[1].payload"}, {timerOp("k", 0, zstdOf(large), `,"payloadZstd":true`), 413, "[1].payload"},
	} {
		var e Error
		r := ts.post("/api/v1/timers", "["+good+","+c.op+"]")
		r.into(t, &e)
		require.Equal(t, []any{c.status, codes[c.status], "operations" + c.field}, []any{r.Status, e.Text, e.Invalid}, c.op)
		r = ts.post("/api/v1/transaction", `{"operations":[{"type":"push","queue":"q"}],"timers":[`+good+","+c.op+"]}")
		r.into(t, &e)
		require.Equal(t, []any{c.status, strings.TrimPrefix(codes[c.status], "timers_"), "timers" + c.field}, []any{r.Status, e.Reason, e.Invalid}, c.op)
	}
	for _, body := range []string{`{}`, `null`, `[`, `{"operations":{}}`, `[] []`} {
		require.Equal(t, 400, ts.post("/api/v1/timers", body).Status, body)
	}
	require.Zero(t, ts.count(`SELECT (SELECT count(*) FROM queen.log_timers) + (SELECT count(*) FROM queen.queues)`))
}

func TestTimersOfAnEncryptedQueue(t *testing.T) {
	t.Parallel()
	withKey := func(c *Config) { c.EncryptionKey = strings.Repeat("ab", 32) }
	ts := newTestServer(t, withKey)
	ts.applyTimers(timerOp("before", 0, `"earlier"`, ""))
	ts.sql(`SELECT queen.configure_queue_v1('q', '{"encryptionEnabled":true}')`)
	ts.applyTimers(timerOp("a", 0, `"secret 1"`, ""))
	r := newTestServerOn(t, ts.db, withKey).post("/api/v1/transaction",
		`{"operations":[{"type":"push","queue":"plain"}],"timers":[`+timerOp("b", 0, `"secret 2"`, "")+`]}`)
	require.Contains(t, string(r.Body), `"scheduled"`)
	require.Equal(t, 400, ts.post("/api/v1/timers", "["+timerOp("c", 0, `"secret 3"`, `,"encrypted":true`)+"]").Status)
	require.Equal(t, 503, newTestServerOn(t, ts.db).post("/api/v1/timers", "["+timerOp("d", 0, `"secret 4"`, "")+"]").Status)
	require.Zero(t, ts.count(`SELECT count(*) FROM queen.log_timers WHERE payload LIKE '%secret %'`))

	// The plaintext timer becomes a dead letter, which a replay encrypts.
	ts.sql(`UPDATE queen.log_timers SET attempts = 4`)
	ts.fireTimers()
	letters := ts.deadLetters("?queue=q").Messages
	require.Len(t, letters, 1)
	require.Equal(t, "__timer__", letters[0].ConsumerGroup)
	require.Equal(t, 200, ts.post("/api/v1/dlq/"+letters[0].ID+"/replay", "").Status)
	require.Zero(t, ts.count(`SELECT count(*) FROM queen.log_segments WHERE payloads::text ~ 'secret |earlier'`))
	var payloads []any
	for _, m := range ts.pop("q", "subscriptionMode=all&batch=10").Messages {
		payloads = append(payloads, m.Data)
	}
	require.Equal(t, []any{"secret 1", "secret 2", "earlier"}, payloads)
}

func TestTimerQuotaAndSwitches(t *testing.T) {
	t.Parallel()
	setup := newTestServer(t)
	setup.sql(`INSERT INTO queen.kv_quota (tenant_id, enabled, max_timers, max_timer_horizon_s) VALUES ($1, true, 2, 60)`, tenantA)
	ts := newTestServerOn(t, setup.db)
	rejected := func(path, body string, status int, code string) reply {
		t.Helper()
		var e Error
		r := ts.post("/api/v1/"+path, body)
		r.into(t, &e)
		require.Equal(t, []any{status, code}, []any{r.Status, e.Code})
		return r
	}
	const cancel = `{"op":"cancel","queue":"q","timerKey":"a"}`
	third := timerOp("c", 0, "1", "")
	rejected("timers", "["+timerOp("far", 60_001, "1", "")+"]", 403, "timer_horizon_exceeded")
	ts.applyTimers(timerOp("a", 0, "1", ""), timerOp("b", 0, "1", ""))
	rejected("timers", "["+third+"]", 403, "timers_quota_exceeded")

	require.Equal(t, 200, ts.post("/api/v1/system/kv-timers", `{"kv":false,"timersSchedule":false,"timersFire":false}`).Status)
	require.NotEmpty(t, rejected("timers", "["+cancel+","+third+"]", 503, "timers_disabled").Header.Get("X-Queen-Timers-Hint"))
	rejected("transaction", `{"timers":[`+third+`]}`, 403, "timers_disabled")
	rejected("transaction", `{"kv":[{"op":"get","ns":"n","key":"k"}]}`, 403, "kv_disabled")
	require.Contains(t, string(ts.post("/api/v1/transaction", `{"operations":[{"type":"push","queue":"q"}]}`).Body), `"success":true`)
	ts.fireTimers()
	require.Equal(t, "cancelled", ts.applyTimers(cancel)[0].Status)
}

func TestTimerPayloadHasTheNestingLimitOfAPush(t *testing.T) {
	t.Parallel()
	ts := newTestServer(t)
	for depth, accepted := range map[int]bool{9997: true, 9998: false} {
		payload := strings.Repeat("[", depth) + strings.Repeat("]", depth)
		require.Equal(t, accepted, ts.post("/api/v1/push", `{"items":[{"queue":"q","payload":`+payload+`}]}`).Status == 201)
		require.Equal(t, accepted, ts.post("/api/v1/timers", "["+timerOp("k", 0, payload, "")+"]").Status == 200, depth)
	}
}

func TestTimerWarningsSuggestTimerMembers(t *testing.T) {
	t.Parallel()
	ts := newTestServer(t)
	operations := "[" + timerOp("k", 0, "1", `,"encryptd":true`) + "]"
	for _, r := range []reply{ts.post("/api/v1/timers", operations), ts.post("/api/v1/transaction", `{"timers":`+operations+`}`)} {
		require.Equal(t, `unknown member "encryptd"; did you mean encrypted?`, r.Header.Get("Regent-Warning"))
	}
}

func TestTimerSeries(t *testing.T) {
	t.Parallel()
	ts := newTestServer(t)
	rows := []db.TimerFireRow{{Result: "busy", Timers: 2}, {Result: "failed", Timers: 3}}
	for range 1024 {
		rows = append(rows, db.TimerFireRow{TenantID: uuid.New(), Result: "fired", Timers: 1, LateSeconds: 7})
	}
	ts.TimersFired(rows)
	for _, s := range []Sweep{{Phase: "fire", Pause: time.Second}, {Phase: "fire", Failed: true}, {Phase: "usage", Skipped: true}} {
		ts.ObserveSweep(s)
	}
	lines := strings.Split(string(ts.get("/metrics/prometheus").Body), "\n")
	for _, want := range []string{
		`queen_sweeper_sleep_milliseconds 1000`, `queen_sweeper_phase_skipped_total{phase="usage"} 1`,
		`queen_timers_fire_failures_total{class="transient"} 1`,
		`queen_sweeper_skip_locked_total 2`, `queen_timers_poisoned_total 3`, `queen_timers_fire_failures_total{class="permanent"} 1`,
		`queen_timers_fire_lag_seconds{tenant="` + rows[2].TenantID.String() + `",quantile="0.95"} 7`,
		`queen_timers_fire_lag_tenants_dropped_total 1`, // the default tenant always has a series
	} {
		require.True(t, slices.Contains(lines, want), want)
	}
}
