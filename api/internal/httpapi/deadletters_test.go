package httpapi_test

import (
	"net/http"
	"net/url"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"regent.local/regent/api/internal/apitest"
	"regent.local/regent/api/wire"
)

func TestDeadLettersAreListed(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	require.Equal(t, `{"messages":[],"pagination":{"limit":100,"offset":0},"total":0}`, string(ts.Get("/api/v1/dlq").Body))
	ts.PushDeadLetter("q", "p", "t/1", `{"z":1, "a":1.50,"u":"\u0000"}`, "g", "boom \"1\"")
	r := ts.Get("/api/v1/dlq?partition=ignored&from=x&to=y")
	require.Contains(t, string(r.Body), `"data":{"z":1, "a":1.50,"u":"\u0000"}`, "as sent, byte for byte")
	var raw struct{ Messages []map[string]any }
	r.Decode(t, &raw)
	m := raw.Messages[0]
	for _, key := range []string{"id", "partitionId", "createdAt", "failedAt", "data"} {
		require.NotEmpty(t, m[key], key)
	}
	require.Equal(t, m["failedAt"], m["createdAt"])
	require.Regexp(t, `^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{3}Z$`, m["failedAt"], "milliseconds")
	for _, key := range []string{"id", "partitionId", "createdAt", "failedAt", "data"} {
		delete(m, key)
	}
	require.Equal(t, map[string]any{"transactionId": "t/1", "queue": "q", "partition": "p", "consumerGroup": "g", "errorMessage": `boom "1"`, "retryCount": 0.0, "producerSub": nil}, m)

	ts.PushDeadLetter("q", "p", "t2", `2`, "g", "x")
	ts.PushDeadLetter("r", "p", "t3", `{"encrypted":"e","iv":"i","authTag":"a","kid":"k"}`, "h", "x")
	ids := func(query string) (out []string) {
		for _, m := range ts.DeadLetters(query).Messages {
			out = append(out, m.TransactionID)
		}
		return out
	}
	require.Equal(t, []string{"t3", "t2", "t/1"}, ids(""))
	require.Equal(t, []string{"t2", "t/1"}, ids("queue=q"))
	require.Equal(t, []string{"t3"}, ids("consumerGroup=h"))
	require.Empty(t, ids("queue=r&consumerGroup=g"))
	require.Equal(t, []string{"t2"}, ids("limit=1&offset=1"))
	require.Equal(t, wire.Pagination{Limit: 1000, Offset: 5}, ts.DeadLetters("limit=100000&offset=5").Pagination, "the limit is capped")
	require.True(t, ts.DeadLetters("queue=r").Messages[0].IsEncrypted)
	require.NotContains(t, string(ts.Get("/api/v1/dlq?queue=q").Body), "isEncrypted")
	for _, query := range []string{"limit=-1", "offset=-1", "limit=x", "queue=%00", "consumerGroup=" + strings.Repeat("x", 256)} {
		require.Equal(t, http.StatusBadRequest, ts.Get("/api/v1/dlq?"+query).Status, query)
	}
}

func TestDeadLettersOfAQueueAreDeleted(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	ts.PushDeadLetter("q", "p", "a", `1`, "g", "x")
	ts.DeadLetterNext("q", "h", "x")
	ts.PushDeadLetter("r", "p", "b", `1`, "g", "x")
	del := func(query string) apitest.Response { return ts.Send("DELETE", "/api/v1/dlq"+query, "") }
	for _, query := range []string{"", "?queue=", "?consumerGroup=g"} {
		r := del(query)
		require.Equal(t, http.StatusBadRequest, r.Status)
		require.Equal(t, "queue is required", r.Failure(t).Text)
	}
	require.JSONEq(t, `{"success":true,"deleted":1,"queue":"q","consumerGroup":"h"}`, string(del("?queue=q&consumerGroup=h").Body))
	require.JSONEq(t, `{"success":true,"deleted":1,"queue":"q"}`, string(del("?queue=q").Body))
	require.JSONEq(t, `{"success":true,"deleted":0,"queue":"q"}`, string(del("?queue=q").Body), "zero matches is 200")
	require.Equal(t, 1, ts.QueryInt("SELECT count(*) FROM queen.log_dlq"), "nobody else's")
	require.Equal(t, 1, len(ts.Pop("q", "batch=9&consumerGroup=new&subscriptionMode=all").Messages), "the log is not touched")

	// These are more dead letters than one step deletes.
	ts.Exec(`INSERT INTO queen.log_dlq (queue_id, partition_id, consumer_group, "offset", message_id, transaction_id, payload)
		SELECT p.queue_id, p.id, 'g', n, gen_random_uuid(), n::text, '1' FROM queen.log_partitions p JOIN queen.queues q ON q.id = p.queue_id AND q.name = 'q', generate_series(1, 20001) n`)
	require.JSONEq(t, `{"success":true,"deleted":20001,"queue":"q"}`, string(del("?queue=q").Body))
}

func TestDeadLettersOfOneMessageAreRetriedAndDeleted(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	first := ts.PushDeadLetter("q", "p", "a/b é", `1`, "g", "x")
	ts.DeadLetterNext("q", "h", "x")
	target := "/api/v1/messages/" + first.PartitionID + "/" + url.PathEscape("a/b é")
	got, r := ts.Replay(target+"/retry", "")
	require.Equal(t, http.StatusOK, r.Status, "%s", r.Body)
	require.Equal(t, []any{"moved", "h", "a/b é", true}, []any{got.Result, got.ConsumerGroup, got.OriginalTransactionID, got.DlqRowRemoved}, "the newest")
	r = ts.Send("DELETE", target, "")
	require.Equal(t, http.StatusOK, r.Status)
	require.Equal(t, map[string]any{"success": true, "partitionId": first.PartitionID, "transactionId": "a/b é", "message": "dead letters deleted: 1"}, apitest.ParseObject(t, string(r.Body)))
	require.Empty(t, ts.DeadLetters("").Messages)
	for _, call := range [][2]string{{"DELETE", target}, {"POST", target + "/retry"}, {"DELETE", "/api/v1/messages/x/y"}, {"POST", "/api/v1/messages/x/y/retry"},
		{"DELETE", "/api/v1/messages/" + first.PartitionID + "/%00"}, {"POST", "/api/v1/messages/00000000-0000-0000-0000-000000000009/y/retry"}} {
		r = ts.Send(call[0], call[1], "")
		require.Equal(t, http.StatusNotFound, r.Status, "%v", call)
		body := apitest.ParseObject(t, string(r.Body))
		require.Equal(t, []any{false, "Message not found"}, []any{body["success"], body["error"]})
		require.NotEmpty(t, body["message"])
	}
}
