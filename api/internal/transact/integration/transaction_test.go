package integration

import (
	"context"
	"fmt"
	"net/http"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/google/uuid"
	"github.com/stretchr/testify/require"

	"regent.local/regent/api"
	"regent.local/regent/api/internal/apitest"
	"regent.local/regent/api/wire"
)

// ackOp is the operation that acknowledges a delivered message.
func ackOp(m wire.PoppedMessage, group, more string) string {
	return fmt.Sprintf(`{"type":"ack","transactionId":%q,"partitionId":%q,"consumerGroup":%q%s}`, m.TransactionID, m.PartitionID, group, more)
}

func TestTransactionResponseFormat(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	ts.Push(`{"items":[{"queue":"in","payload":1,"transactionId":"i1"},{"queue":"in","payload":2,"transactionId":"i2"},{"queue":"in","payload":3,"transactionId":"i3"}]}`)
	got := ts.Pop("in", "consumerGroup=g&subscriptionMode=all")
	trace := uuid.NewString()
	r := ts.Post("/api/v1/transaction", fmt.Sprintf(`{"operations":[
		{"type":"push","items":[{"queue":"out","partition":"p","payload":{"z":1, "a":1.50},"transactionId":"o1","traceId":%q},{"queue":"out","partition":"p","data":[2]}]},
		%s,
		{"items":[{"queue":"out","partition":"p","payload":null,"transactionId":"o1"}],"type":"push"},
		{"type":"push","queue":"other","transactionId":"","traceId":7,"unknown":{}},
		%s],
		"requiredLeases":[%q],"kv":null,"timers":[]}`,
		strings.ToUpper(trace), ackOp(got.Messages[0], "g", ""), ackOp(got.Messages[1], "g", `,"status":"dlq","error":"bad"`), got.LeaseID))
	require.Equal(t, http.StatusOK, r.Status, "%s", r.Body)
	var response apitest.TransactionResponse
	r.Decode(t, &response)
	out := ts.Pop("out", "consumerGroup=g&subscriptionMode=all")
	require.Len(t, out.Messages, 2, "a repeat inside the call is stored once")
	other := ts.Pop("other", "consumerGroup=g&subscriptionMode=all").Messages[0]
	first := wire.Reference("out", "p", "o1", wire.AtOffset(0))
	require.Equal(t, fmt.Sprintf(`{"transactionId":%q,"success":true,"results":[`+
		`{"index":0,"type":"push","success":true,"transactionId":"o1","messageId":%q,"queueName":"out","reference":%q},`+
		`{"index":1,"type":"push","success":true,"transactionId":%q,"messageId":%q,"queueName":"out","reference":%q},`+
		`{"index":2,"type":"ack","success":true,"transactionId":"i1","error":null,"dlq":false},`+
		`{"index":3,"type":"push","success":true,"transactionId":"o1","messageId":%q,"queueName":"out","duplicate":true,"reference":%q},`+
		`{"index":4,"type":"push","success":true,"transactionId":%q,"messageId":%q,"queueName":"other","reference":%q},`+
		`{"index":5,"type":"ack","success":true,"transactionId":"i2","error":null,"dlq":true}]}`,
		response.TransactionID, out.Messages[0].ID, first, out.Messages[1].ID, out.Messages[1].ID, wire.Reference("out", "p", out.Messages[1].ID, wire.AtOffset(1)),
		out.Messages[0].ID, first, other.ID, other.ID, wire.Reference("other", "Default", other.ID, wire.AtOffset(0))), string(r.Body))
	require.Equal(t, []any{map[string]any{"z": 1.0, "a": 1.5}, []any{2.0}, map[string]any{}}, []any{out.Messages[0].Data, out.Messages[1].Data, other.Data})
	require.Equal(t, []*string{&trace, nil, nil}, []*string{out.Messages[0].TraceID, out.Messages[1].TraceID, other.TraceID}, "what is no UUID is dropped")
	require.Equal(t, 1, ts.QueryInt(`SELECT count(*) FROM queen.log_dlq WHERE error = 'bad' AND transaction_id = 'i2'`))
	require.Equal(t, "i3", ts.Pop("in", "consumerGroup=g").Messages[0].TransactionID)

	r = ts.Post("/api/v1/transaction", `{"operations":[{"type":"push","queue":"new","payload":1},{"type":"push","items":[{"queue":"out","partition":"p"},{"queue":"out","partition":"p","transactionId":"o1"}]}]}`)
	require.Equal(t, http.StatusOK, r.Status)
	r.Decode(t, &response)
	require.Equal(t, fmt.Sprintf(`{"transactionId":%q,"success":false,"reason":"duplicate",`+
		`"error":"QDUP: a pushed transaction id exists in its partition already (operations[1].items[1])","results":[]}`, response.TransactionID), string(r.Body))
	require.Zero(t, ts.QueryInt(`SELECT count(*) FROM queen.queues WHERE name = 'new'`), "nothing happened")

	refused := ts.Transact(`{"operations":[{"type":"push","queue":"new","payload":1},` + ackOp(other, "nobody", "") + `]}`)
	require.Equal(t, apitest.TransactionResponse{TransactionID: refused.TransactionID, Reason: "ack_rejected", Error: "QTXN: consumer not found (operations[1])", Results: []wire.TransactionResult{}}, refused)
	require.Zero(t, ts.QueryInt(`SELECT count(*) FROM queen.queues WHERE name = 'new'`))
}

// The error names the invalid field, and nothing is written.
func TestInvalidTransactionsAre400(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	good := `{"type":"push","queue":"q"}`
	for body, text := range map[string]string{
		`[]`: "bad body: it must be an object", `{}`: "operations is required", `{"operations":null}`: "operations must be an array",
		`{"operations":[]}`: "operations is empty", `{"operations":{}}`: "operations must be an array", `{"operations":[1]}`: "operations[0] must be an object",
		`{"operations":[` + good + `,{"type":"kv"}]}`:                                                   "operations[1].type must be push or ack",
		`{"operations":[{"queue":"q"}]}`:                                                                "operations[0].type must be push or ack",
		`{"operations":[{"type":1}]}`:                                                                   "operations[0].type must be a string",
		`{"operations":[{"type":"push","type":"push"}]}`:                                                "operations[0].type is given twice",
		`{"operations":[` + good + `],"timers":[{}]}`:                                                   "timers[0].op must be schedule, reschedule or cancel",
		`{"operations":[` + good + `],"kv":{}}`:                                                         "kv must be an array",
		`{"operations":[` + good + `],"timers":"x"}`:                                                    "timers must be an array",
		`{"operations":[` + good + `],"requiredLeases":"x"}`:                                            "requiredLeases must be an array",
		`{"operations":[` + good + `],"requiredLeases":[1]}`:                                            "requiredLeases[0] must be a string",
		`{"operations":[` + good + `],"operations":[]}`:                                                 "operations is given twice",
		`{"operations":[` + good + `,{"type":"push","items":[{"queue":"q"},{"queue":1}]}]}`:             "operations[1].items[1].queue must be a string",
		`{"operations":[{"type":"push","items":[{"queue":"q"},2]}]}`:                                    "operations[0].items[1] must be an object",
		`{"operations":[{"type":"push","items":{}}]}`:                                                   "operations[0].items must be an array",
		`{"operations":[{"type":"push","items":[]}]}`:                                                   "operations is empty",
		`{"operations":[{"type":"push","queue":"a\u0001b"}]}`:                                           "operations[0].queue holds a control character",
		`{"operations":[{"type":"push","partition":"` + strings.Repeat("x", 256) + `"}]}`:               "operations[0].partition is longer than 255 characters",
		`{"operations":[{"type":"push","payload":1,"payload":2}]}`:                                      "operations[0].payload is given twice",
		`{"operations":[{"type":"push","transactionId":"` + strings.Repeat("x", 65536) + `"}]}`:         "operations[0].transactionId is longer than 65535 bytes",
		`{"operations":[{"type":"push","key":"` + strings.Repeat("x", 1025) + `"}]}`:                    "operations[0].key is longer than 1024 bytes",
		`{"operations":[` + good + `,{"type":"ack","transactionId":"x"}]}`:                              "operations[1].partitionId is not a UUID",
		`{"operations":[{"type":"ack","partitionId":"x"}]}`:                                             "operations[0].partitionId is not a UUID",
		`{"operations":[{"type":"ack","partitionId":"` + uuid.NewString() + `","consumerGroup":"\n"}]}`: "operations[0].consumerGroup holds a control character",
		`{"operations":[` + good + `]`:                                                                  "unexpected end",
		`{"operations":[` + good + `]} x`:                                                               "bad body",
		"{\"operations\":[{\"type\":\"push\",\"queue\":\"\xff\"}]}":                                     "bad body",
	} {
		r := ts.Post("/api/v1/transaction", body)
		require.Equal(t, http.StatusBadRequest, r.Status, "%.80s: %s", body, r.Body)
		var got apitest.TransactionResponse
		r.Decode(t, &got)
		require.Contains(t, got.Error, text, "%.80s", body)
		require.Equal(t, apitest.TransactionResponse{TransactionID: got.TransactionID, Reason: "bad_request", Error: got.Error, Results: []wire.TransactionResult{}}, got)
		require.NotEmpty(t, got.TransactionID)
		require.Equal(t, "QN400", r.Failure(t).Code)
	}
	require.Zero(t, ts.QueryInt(`SELECT count(*) FROM queen.queues`), "decided before any SQL")
}

// Both the pushes and the acks of a transaction wake waiting pops.
func TestTransactionWakesWaitingPops(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t, func(c *api.Config) { c.LockTimeout = 2 * time.Second })
	ts.Push(`{"items":[{"queue":"in","payload":1},{"queue":"in","payload":2}]}`)
	m := ts.Pop("in", "consumerGroup=g&subscriptionMode=all&batch=1").Messages[0]
	forOut := ts.PopLater("/api/v1/pop/queue/out?wait=true&timeout=60000")
	forIn := ts.PopLater("/api/v1/pop/queue/in?wait=true&timeout=60000&consumerGroup=g")
	ts.WaitForWaiters(2)
	require.True(t, ts.Transact(`{"operations":[{"type":"push","queue":"out","payload":1},`+ackOp(m, "g", `,"leaseId":"`+m.LeaseID+`"`)+`]}`).Success)
	for what, later := range map[string]<-chan apitest.PopResult{"push": forOut, "release": forIn} {
		got := <-later
		require.NoError(t, got.Err)
		require.Equal(t, http.StatusOK, got.Status, what)
		require.Less(t, got.Duration, 30*time.Second, what)
	}
}

// An idle transaction that has pushed delays only transactions on its partition, and those use only a part of the pool.
//
//test:slow
func TestLockedPartitionDelaysOnlyItsOwnTransactions(t *testing.T) {
	t.Parallel()
	const blocked = `{"operations":[{"type":"push","queue":"other","payload":1},{"type":"push","queue":"q","partition":"held","payload":1}]}`
	// The calls on the first server wait for as long as the lock is held, and those on the second time out.
	ts := apitest.NewServer(t, func(c *api.Config) {
		c.LockTimeout, c.AcquireTimeout, c.StatementTimeout = time.Hour, time.Hour, time.Hour
	})
	impatient := apitest.NewServerOn(t, ts.DB, func(c *api.Config) { c.LockTimeout = 300 * time.Millisecond })
	ts.PushOne("q", "held", `0`)
	release := ts.LockPartition("q", "held")
	defer release()
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()
	var calls sync.WaitGroup
	t.Cleanup(calls.Wait)
	block := func(on *apitest.Server, status int, retryAfter string) {
		for range 12 { // more than the pool has connections
			calls.Go(func() {
				r, err := on.Try(ctx, "POST", "/api/v1/transaction", blocked)
				if err != nil || r.Status != status || r.Header.Get("Retry-After") != retryAfter {
					t.Errorf("held: %v %d %s", err, r.Status, r.Body)
				}
			})
		}
	}
	block(impatient, http.StatusServiceUnavailable, "1")
	calls.Wait()
	require.Empty(t, ts.StoredByTime("other"))

	block(ts, http.StatusOK, "")
	ts.WaitForBlockedSession()
	for range 20 {
		r, err := ts.Try(ctx, "POST", "/api/v1/transaction", `{"operations":[{"type":"push","queue":"q","partition":"free","payload":1}]}`)
		require.NoError(t, err)
		require.True(t, apitest.DecodeOK[apitest.TransactionResponse](t, r).Success)
	}
	release()
	calls.Wait()
	require.Len(t, ts.StoredByTime("other"), 12)
}

// This includes queues that the server does not yet know to be encrypted. Without a key, nothing is written.
func TestTransactionEncryptsForEncryptedQueues(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t, apitest.WithKeys(apitest.KeyA, ""))
	ts.SetEncryption("s1", true)
	ts.SetEncryption("s2", true)
	body := `{"operations":[{"type":"push","queue":"s1","payload":{"a":1}},{"type":"push","queue":"plain","payload":{"b":2}},{"type":"push","queue":"s2","payload":3}]}`
	for range 2 {
		require.Len(t, ts.Transact(body).Results, 3)
	}
	require.Equal(t, 2, ts.QueryInt(`SELECT count(*) FROM queen.log_segments s WHERE payloads[1] = '{"b":2}'`))
	require.Equal(t, 4, ts.QueryInt(`SELECT count(*) FROM queen.log_segments s WHERE payloads[1]::json->>'encrypted' IS NOT NULL`))
	require.Equal(t, []string{`{"a":1}`, `{"a":1}`}, ts.PopPayloads("s1", "g"))
	ts.SetEncryption("s1", false)
	require.True(t, ts.Transact(body).Success, "the flag is seen at once")
	require.Equal(t, 1, ts.QueryInt(`SELECT count(*) FROM queen.log_segments s WHERE payloads[1] = '{"a":1}'`))

	keyless := apitest.NewServerOn(t, ts.DB)
	before := ts.QueryInt(`SELECT count(*) FROM queen.log_segments`)
	r := keyless.Post("/api/v1/transaction", body)
	require.Equal(t, http.StatusServiceUnavailable, r.Status)
	require.Equal(t, "QN503", r.Failure(t).Code)
	require.Equal(t, before, ts.QueryInt(`SELECT count(*) FROM queen.log_segments`))
}

// A transaction whose session is terminated gets a retryable 503. If its pushes have ids, retries commit it once.
func TestInterruptedTransactionCanBeRetried(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t, apitest.WithLongLockWait)
	ts.PushOne("q", "p", `0`)
	release := ts.LockPartition("q", "p")
	defer release()
	const body = `{"operations":[{"type":"push","queue":"other","payload":1,"transactionId":"x"},{"type":"push","queue":"q","partition":"p","payload":1,"transactionId":"y"}]}`
	cut := make(chan apitest.Response, 1)
	go func() {
		r, _ := ts.Try(context.Background(), "POST", "/api/v1/transaction", body)
		cut <- r
	}()
	const waiting = `FROM pg_stat_activity WHERE datname = current_database() AND wait_event_type = 'Lock' AND query LIKE '%log_transaction_v2%' AND query_start < clock_timestamp() - interval '100 ms'`
	require.Eventually(t, func() bool { return ts.QueryInt(`SELECT count(*) `+waiting) == 1 }, time.Minute, 10*time.Millisecond)
	ts.Exec(`SELECT pg_terminate_backend(pid) ` + waiting)
	r := <-cut
	require.Equal(t, http.StatusServiceUnavailable, r.Status, "%s", r.Body)
	require.Equal(t, "1", r.Header.Get("Retry-After"))
	require.True(t, r.Failure(t).Retryable)
	var got apitest.TransactionResponse
	r.Decode(t, &got)
	require.Equal(t, apitest.TransactionResponse{TransactionID: got.TransactionID, Reason: "db_error", Error: "the database is not available", Results: []wire.TransactionResult{}}, got)
	require.Zero(t, ts.QueryInt(`SELECT count(*) FROM queen.queues WHERE name = 'other'`), "nothing happened")
	release()
	require.True(t, ts.Transact(body).Success)
	require.Equal(t, "duplicate", ts.Transact(body).Reason)
	require.Equal(t, 1, ts.QueryInt(`SELECT count(*) FROM queen.log_segments WHERE transaction_ids = '{x}'`))
}
