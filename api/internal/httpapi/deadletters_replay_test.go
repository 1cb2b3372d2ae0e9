package httpapi_test

import (
	"context"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"regent.local/regent/api"
	"regent.local/regent/api/internal/apitest"
	"regent.local/regent/api/wire"
	"regent.local/regent/db/dbtest"
)

func TestReplayMovesADeadLetter(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	ts.Configure(`{"queue":"q","options":{"dedupWindowSeconds":3600}}`)
	letter := ts.PushDeadLetter("q", "p", "t1", `{"n": 1}`, "g", "boom")
	got, r := ts.Replay("/api/v1/dlq/"+letter.ID+"/replay", "")
	require.Equal(t, http.StatusOK, r.Status, "%s", r.Body)
	offset := int64(1)
	require.NotEqual(t, strings.Repeat("0", 8), got.ReplayedAs.MessageID[:8])
	require.Equal(t, wire.ReplayResponse{Success: true, Result: "moved", Queue: "q", Partition: "p", ConsumerGroup: "g", DlqID: letter.ID, OriginalTransactionID: "t1", DlqRowRemoved: true,
		ReplayedAs: wire.ReplayedAs{MessageID: got.ReplayedAs.MessageID, TransactionID: "dlq:" + letter.ID, QueueName: "q", Status: "queued", Offset: &offset}}, got)
	popped := ts.Pop("q", "batch=9&consumerGroup=g")
	require.Len(t, popped.Messages, 1)
	require.Equal(t, []string{got.ReplayedAs.MessageID, "dlq:" + letter.ID}, []string{popped.Messages[0].ID, popped.Messages[0].TransactionID}, "it really reappears")
	ts.AckAll(popped, "completed")

	_, r = ts.Replay("/api/v1/dlq/"+letter.ID+"/replay", "")
	require.Equal(t, http.StatusNotFound, r.Status, "once")
	require.Equal(t, "gone", apitest.ParseObject(t, string(r.Body))["result"])
	for _, id := range []string{"x", "00000000-0000-0000-0000-000000000000", strings.ReplaceAll(letter.ID, "-", ""), "%00"} {
		_, r = ts.Replay("/api/v1/dlq/"+id+"/replay", "")
		require.Equal(t, http.StatusNotFound, r.Status, id)
	}
}

// The trace id and the producer survive dead-lettering and replay, although the list does not show them.
func TestReplayKeepsPayloadTraceIDAndProducer(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	const trace = "01890a5d-ac96-7000-8000-0000002dd000"
	ts.Exec(`SELECT queen.log_push_v1('{q}', '{p}', '{1}', $1, '{t1}', '{k}', p_trace_ids => $2, p_producer_subs => '{ann}')`, []string{`{"b":1, "b":2}`}, []string{trace})
	ts.DeadLetterNext("q", "g", "boom")
	r := ts.Get("/api/v1/dlq")
	require.Contains(t, string(r.Body), `"producerSub":null`)
	require.NotContains(t, string(r.Body), "traceId")
	_, r = ts.Replay("/api/v1/messages/"+ts.DeadLetters("").Messages[0].PartitionID+"/t1/retry", "")
	require.Equal(t, http.StatusOK, r.Status, "%s", r.Body)
	r = ts.Get("/api/v1/pop/queue/q?batch=9&consumerGroup=g")
	require.Contains(t, string(r.Body), `"data":{"b":1, "b":2}`, "byte for byte")
	var popped wire.PopResponse
	r.Decode(t, &popped)
	require.Len(t, popped.Messages, 1)
	require.Equal(t, []string{trace, "ann"}, []string{*popped.Messages[0].TraceID, *popped.Messages[0].ProducerSub})
}

func TestReplayThatStoresNothingKeepsTheDeadLetter(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	letter := ts.PushDeadLetter("q", "p", "t1", `1`, "g", "boom")
	ts.Push(`{"items":[{"queue":"q","partition":"p","transactionId":"dlq:` + letter.ID + `","payload":2}]}`)
	got, _ := ts.Replay("/api/v1/dlq/"+letter.ID+"/replay", "{}")
	require.Equal(t, []any{true, "duplicate", false, "duplicate", "00000000-0000-0000-0000-000000000000"}, []any{got.Success, got.Result, got.DlqRowRemoved, got.ReplayedAs.Status, got.ReplayedAs.MessageID})
	require.Len(t, ts.DeadLetters("").Messages, 1)

	lost := func(what string, change string) {
		ts.Exec(change)
		r := ts.Post("/api/v1/dlq/"+letter.ID+"/replay", "")
		require.Equal(t, http.StatusInternalServerError, r.Status, what)
		require.Equal(t, "QN409", r.Failure(t).Code, what)
		require.Equal(t, false, apitest.ParseObject(t, string(r.Body))["dlqRowRemoved"], what)
		require.Contains(t, r.Failure(t).Text, what)
	}
	lost("payload is lost", "UPDATE queen.queues SET encryption_enabled = true; UPDATE queen.log_dlq SET payload = NULL")
	lost("damaged", "UPDATE queen.log_dlq SET payload = '{'")
	lost("damaged", "UPDATE queen.log_dlq SET payload = '{'; UPDATE queen.queues SET encryption_enabled = false")
	require.Len(t, ts.DeadLetters("").Messages, 1)
	require.Equal(t, 2, ts.QueryInt("SELECT count(*) FROM queen.log_segments"))

	for _, body := range []string{`{"queue":" "}`, `{"partition":""}`, `{"queue":1}`, `[]`, `{`, `{"queue":"a\u0000"}`, `{"queue":"` + strings.Repeat("x", 256) + `"}`} {
		require.Equal(t, http.StatusBadRequest, ts.Post("/api/v1/dlq/"+letter.ID+"/replay", body).Status, body)
	}
	require.Len(t, ts.DeadLetters("").Messages, 1)
}

func TestReplayUsesTheRequestedQueueAndPartition(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	for body, want := range map[string][2]string{
		`null`:                                 {"q", "p"},
		`{"queue":null,"partition":null}`:      {"q", "p"},
		`{"queue":" other "}`:                  {"other", "p"},
		`{"partition":"side"}`:                 {"q", "side"},
		`{"queue":"x/y","partition":"  Z\t"}`:  {"x/y", "Z"},
		`{"queue":"other","unknown":{"a":[]}}`: {"other", "p"},
	} {
		letter := ts.PushDeadLetter("q", "p", body, `1`, "g", "boom")
		got, r := ts.Replay("/api/v1/dlq/"+letter.ID+"/replay", body)
		require.Equal(t, http.StatusOK, r.Status, "%s: %s", body, r.Body)
		require.Equal(t, want, [2]string{got.Queue, got.Partition}, body)
		require.Equal(t, 1, ts.QueryInt(`SELECT count(*) FROM queen.read_v1($1, $2, 0) r WHERE r.transaction_id = $3`, want[0], want[1], "dlq:"+letter.ID), body)
		if want[0] == "q" {
			ts.AckAll(ts.Pop("q", "batch=9&consumerGroup=g&partitions=9"), "completed")
		}
	}
}

func TestReplayWakesAWaitingPop(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	letter := ts.PushDeadLetter("q", "p", "t1", `1`, "g", "boom")
	for _, target := range []string{"/api/v1/pop/queue/q?wait=true&timeout=60000&consumerGroup=g", "/api/v1/pop/queue/new?wait=true&timeout=60000&consumerGroup=g&subscriptionMode=all"} {
		later := ts.PopLater(target)
		ts.WaitForWaiters(1)
		body := ""
		if strings.Contains(target, "new") {
			body = `{"queue":"new"}`
		}
		_, r := ts.Replay("/api/v1/dlq/"+letter.ID+"/replay", body)
		require.Equal(t, http.StatusOK, r.Status)
		got := <-later
		require.NoError(t, got.Err)
		require.Equal(t, http.StatusOK, got.Status)
		require.Less(t, got.Duration, 30*time.Second, "long before its end")
		if body == "" {
			letter = ts.PushDeadLetter("q", "p", "t2", `1`, "h", "boom")
		}
	}
}

func TestReplayIntoALockedPartitionIs503(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t, func(c *api.Config) { c.LockTimeout = 200 * time.Millisecond })
	letter := ts.PushDeadLetter("q", "p", "t1", `1`, "g", "boom")
	ts.Exec("ALTER FUNCTION queen.replay_dead_letter_v1 SET lock_timeout = '200ms'")
	release := ts.LockPartition("q", "p")
	r := ts.Post("/api/v1/dlq/"+letter.ID+"/replay", "")
	require.Equal(t, http.StatusServiceUnavailable, r.Status, "%s", r.Body)
	require.Equal(t, "1", r.Header.Get("Retry-After"))
	require.Equal(t, false, apitest.ParseObject(t, string(r.Body))["dlqRowRemoved"], "refused and safe to repeat")
	release()
	_, r = ts.Replay("/api/v1/dlq/"+letter.ID+"/replay", "")
	require.Equal(t, http.StatusOK, r.Status)
}

// If the connection fails, the response says that the outcome is unknown, and the request can be repeated.
func TestReplayReportsAnUnknownOutcome(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServerOn(t, dbtest.New(t), apitest.WithLongLockWait)
	letter := ts.PushDeadLetter("q", "p", "t1", `1`, "g", "boom")
	release := ts.LockPartition("q", "p")
	response := make(chan apitest.Response, 1)
	go func() {
		r, _ := ts.Try(context.Background(), "POST", "/api/v1/dlq/"+letter.ID+"/replay", "")
		response <- r
	}()
	waits := `SELECT count(*) FROM pg_stat_activity WHERE datname = current_database() AND application_name = 'regent' AND wait_event_type = 'Lock'`
	require.Eventually(t, func() bool { return ts.QueryInt(waits) == 1 }, 20*time.Second, 5*time.Millisecond)
	ts.Exec(`SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE datname = current_database() AND application_name = 'regent' AND wait_event_type = 'Lock'`)
	r := <-response
	require.Equal(t, http.StatusInternalServerError, r.Status, "%s", r.Body)
	require.Nil(t, apitest.ParseObject(t, string(r.Body))["dlqRowRemoved"])
	release()
	_, r = ts.Replay("/api/v1/dlq/"+letter.ID+"/replay", "")
	require.Equal(t, http.StatusOK, r.Status, "it had not happened")
}

func TestReplayIsRejectedWhilePushesArePaused(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	letter := ts.PushDeadLetter("q", "p", "t1", `1`, "g", "boom")
	ts.Exec(`INSERT INTO queen.system_state (key, value) VALUES ('maintenance_mode', '{"enabled": true}')`)
	for _, target := range []string{"/api/v1/dlq/" + letter.ID + "/replay", "/api/v1/messages/" + letter.PartitionID + "/t1/retry"} {
		r := ts.Post(target, "")
		require.Equal(t, http.StatusServiceUnavailable, r.Status, "%s", r.Body)
		require.Equal(t, []any{"maintenance", false, "QN503"}, []any{apitest.ParseObject(t, string(r.Body))["result"], apitest.ParseObject(t, string(r.Body))["dlqRowRemoved"], r.Failure(t).Code})
	}
	_, err := ts.DB.Pool.Exec(context.Background(), "SELECT queen.redrive_dead_letters_step_v1()")
	require.ErrorContains(t, err, "SQLSTATE QN503")
	require.Equal(t, 1, ts.QueryInt("SELECT count(*) FROM queen.redrive_dead_letters_step_v1(p_dry_run => true) WHERE result = 'movable'"))
	require.Len(t, ts.DeadLetters("").Messages, 1)
	ts.Exec("DELETE FROM queen.system_state")
	_, r := ts.Replay("/api/v1/dlq/"+letter.ID+"/replay", "")
	require.Equal(t, http.StatusOK, r.Status)
}
