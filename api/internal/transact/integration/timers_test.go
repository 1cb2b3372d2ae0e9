package integration

import (
	"encoding/base64"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/klauspost/compress/zstd"
	"github.com/stretchr/testify/require"

	"regent.local/regent/api"
	"regent.local/regent/api/internal/apitest"
	"regent.local/regent/api/wire"
)

// timerOp returns an operation that schedules a payload on queue q. more holds further members, each after a comma.
func timerOp(key string, delayMs int, payload, more string) string {
	return fmt.Sprintf(`{"op":"schedule","queue":"q","timerKey":%q,"delayMs":%d,"payload":%q%s}`,
		key, delayMs, base64.StdEncoding.EncodeToString([]byte(payload)), more)
}

func timerAt(key, at string) string {
	return fmt.Sprintf(`{"op":"schedule","queue":"q","timerKey":%q,"deliverAt":%q,"payload":"MQ=="}`, key, at)
}

func applyTimers(ts *apitest.Server, operations ...string) []wire.TimerResult {
	ts.T.Helper()
	r := ts.Post("/api/v1/timers", `{"operations":[`+strings.Join(operations, ",")+`]}`)
	require.Equal(ts.T, 200, r.Status, "%s", r.Body)
	var response wire.TimersResponse
	r.Decode(ts.T, &response)
	require.Len(ts.T, response.Results, len(operations))
	return response.Results
}

func zstdOf(text string) string { return string(zstd.EncodeTo(nil, []byte(text))) }

func TestTimersFireInOrderAndKeepTheirIDs(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t, func(c *api.Config) { c.APIKeys = true })
	ts = ts.WithToken(ts.CreateAPIKey("app", "admin", ""))
	const exact = `{"b": 1.50, "a":"\u0000<"}`
	results := applyTimers(ts, timerOp("z", 0, exact, `,"txn":"first"`), timerOp("y", 0, zstdOf(`"packed"`), `,"payloadZstd":true`),
		timerOp("later", 3_600_000, "3", ""))
	ts.FireTimers()
	r := ts.Get("/api/v1/pop/queue/q?subscriptionMode=all&batch=10")
	require.Contains(t, string(r.Body), `"data":`+exact+`,"producerSub":"key:app"`)
	var got wire.PopResponse
	r.Decode(t, &got)
	require.Len(t, got.Messages, 2)
	for i, m := range got.Messages {
		require.Equal(t, []string{results[i].MessageID, *results[i].Txn}, []string{m.ID, m.TransactionID})
	}
	require.Equal(t, "packed", got.Messages[1].Data)
	require.Equal(t, "completed", ts.CompleteAll(got))
	require.Contains(t, string(ts.Get("/metrics/prometheus").Body), `queen_timers_fired_total{result="fired"} 2`)
}

func TestTimedTombstoneDeletesItsKey(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	require.Equal(t, 200, ts.Post("/api/v1/configure", `{"queue":"q","options":{"numberedPartitions":8,"cleanupPolicy":"compact"}}`).Status)
	require.Equal(t, 201, ts.Post("/api/v1/push", `{"items":[{"queue":"q","key":"cart-17","payload":1}]}`).Status)
	applyTimers(ts, timerOp("expiry", 0, "null", `,"messageKey":"cart-17","headers":{"why":"expired"}`))
	ts.FireTimers()
	got := apitest.DecodeOK[wire.PopResponse](t, ts.Get("/api/v1/pop/queue/q?subscriptionMode=all&batch=10"))
	require.Len(t, got.Messages, 2)
	value, tombstone := got.Messages[0], got.Messages[1]
	require.Equal(t, []any{value.Partition, value.Key, nil}, []any{tombstone.Partition, tombstone.Key, tombstone.Data})
	require.Equal(t, &wire.Headers{"why": "expired"}, tombstone.Headers)
}

func TestTimersAtATimeKeepItExactly(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t, func(c *api.Config) { c.TimerHorizon = 0 })
	results := applyTimers(ts, timerAt("future", "2100-01-01T01:00:00.123456+01:00"), timerAt("second", "2002-01-01T00:00:00Z"),
		timerAt("first", "2001-01-01T00:00:00Z"))
	require.Equal(t, "2100-01-01T00:00:00.123456Z", results[0].DeliverAt)
	ts.FireTimers()
	got := apitest.DecodeOK[wire.PopResponse](t, ts.Get("/api/v1/pop/queue/q?subscriptionMode=all&batch=10"))
	require.Len(t, got.Messages, 2)
	require.Equal(t, []string{results[2].MessageID, results[1].MessageID}, []string{got.Messages[0].ID, got.Messages[1].ID})
}

func TestPopsByPartitionAndByLabelsDeliverTheIDsOfTimers(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	ts.Configure(`{"queue":"q","namespace":"shop"}`)
	results := applyTimers(ts, timerOp("a", 0, "1", ""), timerOp("b", 0, "2", ""))
	ts.FireTimers()
	for _, target := range []string{"/queue/q/partition/Default?consumerGroup=one", "?namespace=shop&consumerGroup=labels"} {
		for _, timer := range results { // the second pop begins in the middle of the segment
			got := apitest.DecodeOK[wire.PopResponse](t, ts.Get("/api/v1/pop"+target+"&subscriptionMode=all&batch=1&autoAck=true"))
			require.Len(t, got.Messages, 1, target)
			require.Equal(t, timer.MessageID, got.Messages[0].ID, target)
			require.Equal(t, *timer.Txn, got.Messages[0].TransactionID, target)
		}
	}
}

func TestFiringWakesAWaitingPop(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t, apitest.WithoutListener, func(c *api.Config) { c.PopWaitInitial, c.PopWaitMax = time.Hour, time.Hour })
	applyTimers(ts, timerOp("k", 0, "1", ""))
	status := make(chan int, 1)
	go func() {
		r, _ := ts.Try(t.Context(), "GET", "/api/v1/pop/queue/q?subscriptionMode=all&wait=true&timeout=60000", "")
		status <- r.Status
	}()
	require.Eventually(t, func() bool { return len(ts.Waiting.Waiting()) > 0 }, time.Minute, time.Millisecond)
	ts.FireTimers()
	require.Equal(t, 200, <-status)
}

func TestInspectAndCancelTimers(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	applyTimers(ts)
	applyTimers(ts, timerOp("a//../b/", 1000, "1", ""), timerOp("a%", 1000, "2", ""), timerOp("c", 1000, "3", ""))
	again := applyTimers(ts, timerOp("a//../b/", 2000, "4", `,"txn":"t","partition":"p"`))[0]
	require.Equal(t, "rescheduled", again.Status)
	const path = "/api/v1/timers/q/a//../b/"
	var one wire.TimerLookup
	ts.Get("/api/v1/timers/q/a%2F%2F..%2Fb%2F").Decode(t, &one)
	require.Equal(t, []string{"NA==", "p", again.MessageID, again.DeliverAt}, []string{one.Payload, one.Partition, one.MessageID, one.DeliverAt})

	var first, last wire.TimerPage
	ts.Get("/api/v1/timers/q?limit=2").Decode(t, &first)
	require.Equal(t, *one.Timer, first.Rows[1])
	require.True(t, first.Truncated)
	ts.Get("/api/v1/timers/q?limit=1&after="+*first.NextAfter).Decode(t, &last)
	require.Equal(t, "c", last.Rows[0].TimerKey)
	require.Nil(t, last.NextAfter)
	require.JSONEq(t, `{"count":1}`, string(ts.Get("/api/v1/timers/q?mode=count&prefix=a%25").Body))
	for _, query := range []string{"mode=sum", "mode=count", "mode=count&prefix=a&limit=1", "after=%00", "limit=-1"} {
		require.Equal(t, 400, ts.Get("/api/v1/timers/q?"+query).Status, query)
	}

	require.JSONEq(t, `{"ok":true,"status":"cancelled","queue":"q","timerKey":"a//../b/","txn":"t"}`, string(ts.Send("DELETE", path+"?txn=x", "").Body))
	require.JSONEq(t, `{"ok":false,"status":"absent","queue":"q","timerKey":"a//../b/","txn":"x"}`, string(ts.Send("DELETE", path+"?txn=x", "").Body))
	require.JSONEq(t, `{"found":false}`, string(ts.Get(path).Body))
}

func TestInvalidTimersWriteNothing(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t, func(c *api.Config) { c.TimerMaxOps, c.TimerMaxPayloadBytes, c.TimerHorizon = 2, 100, time.Hour })
	good, large := timerOp("good", 0, "1", ""), `"`+strings.Repeat("x", 99)+`"`
	const head = `{"op":"schedule","queue":"q","timerKey":"k"`
	codes := map[int]string{400: "timers_bad_request", 403: "timer_horizon_exceeded", 413: "payload_too_large"}
	for _, c := range []struct {
		op     string
		status int
		field  string
	}{
		{timerOp("k", 0, "1", `,"messageKey":""`), 400, "[1].messageKey"}, {timerOp("k", 0, "1", `,"messageKey":1`), 400, "[1].messageKey"},
		{`1`, 400, "[1]"}, {`{"op":"fire"}`, 400, "[1].op"}, {good, 400, "[1].timerKey"},
		{timerOp("", 0, "1", ""), 400, "[1].timerKey"}, {timerOp("k", 0, "1", "") + ",{}", 400, ""},
		{head + `,"payload":"MQ=="}`, 400, "[1].delayMs"}, {head + `,"delayMs":"1"}`, 400, "[1].delayMs"},
		{head + `,"delayMs":1}`, 400, "[1].payload"}, {head + `,"delayMs":1,"payload":"MQ"}`, 400, "[1].payload"},
		{head + `,"delayMs":1,"payload":{}}`, 400, "[1].payload"},
		{timerOp("k", 0, "text", ""), 400, "[1].payload"}, {timerOp("k", 0, "\"\xff\"", ""), 400, "[1].payload"},
		{timerOp("k", 0, `"\ud800"`, ""), 400, "[1].payload"}, {timerOp("k", 0, "1", `,"payloadZstd":true`), 400, "[1].payload"},
		{timerOp("k", 0, "1", `,"txn":""`), 400, "[1].txn"}, {timerOp("k", 0, "1", `,"partition":"\u0000"`), 400, "[1].partition"},
		{timerOp("k", 0, "1", `,"deliverAt":"2020-01-01T00:00:00Z"`), 400, "[1].deliverAt"}, {timerOp("k", 0, "1", `,"_tenant":1`), 400, "[1]._tenant"},
		{timerAt("k", "2030-01-01T00:00:00"), 400, "[1].deliverAt"}, {timerAt("k", "1970-01-01T00:00:00+01:00"), 400, "[1].deliverAt"},
		{timerAt("k", "2200-01-01T00:00:00Z"), 400, "[1].deliverAt"}, {timerAt("k", "2199-01-01T00:00:00Z"), 403, "[1].deliverAt"},
		{timerOp("k", 3_600_001, "1", ""), 403, "[1].delayMs"},
		{timerOp("k", 0, large, ""), 413, "[1].payload"}, {timerOp("k", 0, zstdOf(large), `,"payloadZstd":true`), 413, "[1].payload"},
	} {
		var e wire.Error
		r := ts.Post("/api/v1/timers", "["+good+","+c.op+"]")
		r.Decode(t, &e)
		require.Equal(t, []any{c.status, codes[c.status], "operations" + c.field}, []any{r.Status, e.Text, e.Invalid}, c.op)
		r = ts.Post("/api/v1/transaction", `{"operations":[{"type":"push","queue":"q"}],"timers":[`+good+","+c.op+"]}")
		r.Decode(t, &e)
		require.Equal(t, []any{c.status, strings.TrimPrefix(codes[c.status], "timers_"), "timers" + c.field}, []any{r.Status, e.Reason, e.Invalid}, c.op)
	}
	for _, body := range []string{`{}`, `null`, `[`, `{"operations":{}}`, `[] []`} {
		require.Equal(t, 400, ts.Post("/api/v1/timers", body).Status, body)
	}
	require.Zero(t, ts.QueryInt(`SELECT (SELECT count(*) FROM queen.log_timers) + (SELECT count(*) FROM queen.queues)`))
}

func TestTimersOfAnEncryptedQueueAreEncrypted(t *testing.T) {
	t.Parallel()
	withKey := func(c *api.Config) { c.EncryptionKey = strings.Repeat("ab", 32) }
	ts := apitest.NewServer(t, withKey)
	applyTimers(ts, timerOp("before", 0, `"earlier"`, ""))
	ts.Configure(`{"queue":"q"}`)
	require.Equal(t, 400, ts.Post("/api/v1/configure", `{"queue":"q","options":{"encryptionEnabled":true}}`).Status)
	ts.Exec(`UPDATE queen.queues SET encryption_enabled = true WHERE name = 'q'`) // as if it had committed during the change
	applyTimers(ts, timerOp("a", 0, `"secret 1"`, ""))
	r := apitest.NewServerOn(t, ts.DB, withKey).Post("/api/v1/transaction",
		`{"operations":[{"type":"push","queue":"plain"}],"timers":[`+timerOp("b", 0, `"secret 2"`, "")+`]}`)
	require.Contains(t, string(r.Body), `"scheduled"`)
	require.Equal(t, 400, ts.Post("/api/v1/timers", "["+timerOp("c", 0, `"secret 3"`, `,"encrypted":true`)+"]").Status)
	require.Equal(t, 503, apitest.NewServerOn(t, ts.DB).Post("/api/v1/timers", "["+timerOp("d", 0, `"secret 4"`, "")+"]").Status)
	require.Zero(t, ts.QueryInt(`SELECT count(*) FROM queen.log_timers WHERE payload LIKE '%secret %'`))

	// The plaintext timer becomes a dead letter, which a replay encrypts.
	ts.Exec(`UPDATE queen.log_timers SET attempts = 4`)
	ts.FireTimers()
	letters := ts.DeadLetters("queue=q").Messages
	require.Len(t, letters, 1)
	require.Equal(t, "__timer__", letters[0].ConsumerGroup)
	require.Equal(t, 200, ts.Post("/api/v1/dlq/"+letters[0].ID+"/replay", "").Status)
	require.Zero(t, ts.QueryInt(`SELECT count(*) FROM queen.log_segments WHERE payloads::text ~ 'secret |earlier'`))
	var payloads []any
	for _, m := range ts.Pop("q", "subscriptionMode=all&batch=10").Messages {
		payloads = append(payloads, m.Data)
	}
	require.Equal(t, []any{"secret 1", "secret 2", "earlier"}, payloads)
}

func TestQuotaAndSwitchesRejectTimers(t *testing.T) {
	t.Parallel()
	setup := apitest.NewServer(t)
	setup.Exec(`INSERT INTO queen.kv_quota (tenant_id, enabled, max_timers, max_timer_horizon_s) VALUES ($1, true, 2, 60)`, apitest.TenantA)
	ts := apitest.NewServerOn(t, setup.DB)
	rejected := func(path, body string, status int, code string) apitest.Response {
		t.Helper()
		var e wire.Error
		r := ts.Post("/api/v1/"+path, body)
		r.Decode(t, &e)
		require.Equal(t, []any{status, code}, []any{r.Status, e.Code})
		return r
	}
	const cancel = `{"op":"cancel","queue":"q","timerKey":"a"}`
	third := timerOp("c", 0, "1", "")
	rejected("timers", "["+timerOp("far", 60_001, "1", "")+"]", 403, "timer_horizon_exceeded")
	applyTimers(ts, timerOp("a", 0, "1", ""), timerOp("b", 0, "1", ""))
	rejected("timers", "["+third+"]", 403, "timers_quota_exceeded")

	require.Equal(t, 200, ts.Post("/api/v1/system/kv-timers", `{"kv":false,"timersSchedule":false,"timersFire":false}`).Status)
	require.NotEmpty(t, rejected("timers", "["+cancel+","+third+"]", 503, "timers_disabled").Header.Get("X-Queen-Timers-Hint"))
	rejected("transaction", `{"timers":[`+third+`]}`, 403, "timers_disabled")
	rejected("transaction", `{"kv":[{"op":"get","ns":"n","key":"k"}]}`, 403, "kv_disabled")
	require.Contains(t, string(ts.Post("/api/v1/transaction", `{"operations":[{"type":"push","queue":"q"}]}`).Body), `"success":true`)
	ts.FireTimers()
	require.Equal(t, "cancelled", applyTimers(ts, cancel)[0].Status)
}

func TestTimerPayloadHasTheNestingLimitOfAPush(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	for depth, accepted := range map[int]bool{9997: true, 9998: false} {
		payload := strings.Repeat("[", depth) + strings.Repeat("]", depth)
		require.Equal(t, accepted, ts.Post("/api/v1/push", `{"items":[{"queue":"q","payload":`+payload+`}]}`).Status == 201)
		require.Equal(t, accepted, ts.Post("/api/v1/timers", "["+timerOp("k", 0, payload, "")+"]").Status == 200, depth)
	}
}

func TestTimerWarningsSuggestTimerMembers(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	operations := "[" + timerOp("k", 0, "1", `,"encryptd":true`) + "]"
	for _, r := range []apitest.Response{ts.Post("/api/v1/timers", operations), ts.Post("/api/v1/transaction", `{"timers":`+operations+`}`)} {
		require.Equal(t, `unknown member "encryptd"; did you mean encrypted?`, r.Header.Get("Regent-Warning"))
	}
}
