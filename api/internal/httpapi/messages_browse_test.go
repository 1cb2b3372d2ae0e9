package httpapi_test

import (
	"fmt"
	"net/http"
	"net/url"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"regent.local/regent/api/internal/apitest"
	"regent.local/regent/api/wire"
)

func browseMessages(ts *apitest.Server, query string) wire.MessageList {
	ts.T.Helper()
	r := ts.Get("/api/v1/messages?" + query)
	require.Equal(ts.T, http.StatusOK, r.Status, "%s", r.Body)
	var list wire.MessageList
	r.Decode(ts.T, &list)
	require.Equal(ts.T, len(list.Messages), list.Total)
	return list
}

func TestMessagesAreListedAndFiltered(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	require.Equal(t, `{"messages":[],"mode":{"hasQueueMode":false,"busGroupsCount":0,"type":"none"},"total":0}`, string(ts.Get("/api/v1/messages").Body))
	ts.Push(`{"items":[{"queue":"ns.tsk","partition":"p","payload":{"z":1, "a":1.50,"u":"\u0000"},"transactionId":"t/1"},{"queue":"ns.tsk","partition":"p","payload":2}]}`)
	r := ts.Get("/api/v1/messages?queue=ns.tsk")
	require.Contains(t, string(r.Body), `"data":{"z":1, "a":1.50,"u":"\u0000"},"payload":{"z":1, "a":1.50,"u":"\u0000"}`, "as sent, byte for byte")
	var raw struct{ Messages []map[string]any }
	r.Decode(t, &raw)
	m := raw.Messages[1]
	require.Regexp(t, `^[0-9a-f]{16}$`, m["txnHash"])
	require.Regexp(t, `^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{3}Z$`, m["createdAt"], "milliseconds")
	for _, key := range []string{"id", "partitionId", "createdAt", "txnHash", "data", "payload"} {
		require.NotEmpty(t, m[key], key)
		delete(m, key)
	}
	require.Equal(t, map[string]any{"transactionId": "t/1", "queuePath": "ns.tsk/p", "queue": "ns.tsk", "partition": "p", "namespace": "ns", "task": "tsk", "status": "pending", "queueStatus": "pending", "state": "pending",
		"busStatus": map[string]any{"consumedBy": 0.0, "totalGroups": 0.0}, "traceId": nil, "producerSub": nil, "payloadAvailable": true, "segment": map[string]any{"seq": 0.0, "frameIdx": 0.0}, "leaseExpiresAt": nil}, m)
	require.Equal(t, raw.Messages[0]["id"], raw.Messages[0]["transactionId"], "a generated id")

	for query, want := range map[string]int{"namespace=ns": 2, "ns=ns&task=tsk": 2, "ns=x": 0, "task=x": 0, "partition=p": 2, "partition=x": 0, "limit=1": 1, "offset=1": 1, "limit=0": 0, "status=pending": 2,
		"status=completed": 0, "to=2020-01-01T00:00:00Z": 0, "from=2020-01-01": 2, "from=2020-01-01T00:00:00%2B02:00": 2, "from=2100-01-01T00:00:00.5": 0, "limit=99999": 2} {
		require.Len(t, browseMessages(ts, query).Messages, want, query)
	}
	for _, query := range []string{"status=pendng", "from=x", "to=2020", "limit=-1", "offset=x", "queue=%00", "from=0000-01-01"} {
		require.Equal(t, http.StatusBadRequest, ts.Get("/api/v1/messages?"+query).Status, query)
	}
}

func TestMessageStatusFollowsItsConsumers(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	for i := range 3 {
		ts.PushOne("q", "p", fmt.Sprint(i))
	}
	statuses := func() (out []string) {
		for _, m := range browseMessages(ts, "queue=q").Messages {
			out = append(out, m.Status)
		}
		return out
	}
	ts.AckAll(ts.Pop("q", "batch=1"), "completed")
	got := ts.Pop("q", "batch=1")
	require.Equal(t, []string{"pending", "processing", "completed"}, statuses())
	require.NotNil(t, browseMessages(ts, "status=processing").Messages[0].LeaseExpiresAt)
	require.Equal(t, wire.MessageMode{HasQueueMode: true, Type: "queue"}, browseMessages(ts, "queue=q").Mode)
	ts.DeadLetterNext("q", "g", "boom")
	list := browseMessages(ts, "status=dead_letter")
	require.Equal(t, []any{"completed", wire.BusStatus{ConsumedBy: 1, TotalGroups: 1}}, []any{list.Messages[0].QueueStatus, list.Messages[0].BusStatus})
	require.Equal(t, wire.MessageMode{HasQueueMode: true, BusGroupsCount: 1, Type: "hybrid"}, list.Mode)
	ts.AckAll(got, "completed")
	require.Equal(t, []string{"pending", "completed", "dead_letter"}, statuses())
}

func TestUnreadableMessageIsMarkedUnavailable(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	ids := ts.Push(`{"items":[{"queue":"q","partition":"p","payload":1,"transactionId":"a"},{"queue":"q","partition":"p","payload":2,"transactionId":"b"},{"queue":"q","partition":"p","payload":{"encrypted":"e","iv":"i","authTag":"a","kid":"k"},"transactionId":"c"}]}`)
	require.Len(t, ids, 3)
	ts.Exec(`UPDATE queen.log_segments SET payloads[1] = NULL, payloads[2] = '{'`)
	list := browseMessages(ts, "queue=q")
	require.Len(t, list.Messages, 3)
	require.True(t, list.Messages[0].PayloadAvailable)
	require.True(t, list.Messages[0].IsEncrypted)
	for _, m := range list.Messages[1:] {
		require.False(t, m.PayloadAvailable)
		require.Nil(t, m.ID)
		require.Nil(t, m.TransactionID)
		require.Equal(t, "null", string(m.Data))
	}
	for _, id := range []string{"a", "b"} {
		r := ts.Get("/api/v1/messages/" + list.Messages[0].PartitionID + "/" + id)
		require.Equal(t, http.StatusInternalServerError, r.Status)
		require.Equal(t, "frame decode failed", r.Failure(t).Text)
	}
}

func TestMessageDetailResponseFormat(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	ts.Configure(`{"queue":"q","options":{"leaseTime":77,"retryLimit":0}}`)
	sent := ts.Push(`{"items":[{"queue":"q","partition":"p","payload":{"b":1, "a":"\u0000"},"transactionId":"a/b é"},{"queue":"q","partition":"p","payload":2}]}`)
	got := ts.Pop("q", "batch=1&consumerGroup=g&subscriptionMode=all")
	partition := got.PartitionID
	target := "/api/v1/messages/" + partition + "/" + url.PathEscape("a/b é")
	detail := func(target string) (d wire.MessageDetail, raw map[string]any) {
		r := ts.Get(target)
		require.Equal(t, http.StatusOK, r.Status, "%s", r.Body)
		r.Decode(t, &d)
		return d, apitest.ParseObject(t, string(r.Body))
	}
	d, raw := detail(target)
	for _, key := range []string{"id", "transactionId", "data", "payload", "traceId", "producerSub", "createdAt", "partitionId", "partition", "isEncrypted", "queue", "queuePath", "namespace", "task", "status",
		"errorMessage", "retryCount", "leaseExpiresAt", "consumerGroups", "mode", "queueConfig"} {
		require.Contains(t, raw, key)
	}
	require.Equal(t, `{"b":1, "a":"\u0000"}`, string(d.Payload))
	require.Equal(t, []any{sent[0].MessageID, "a/b é", "pending", int32(77), int32(0), wire.MessageMode{BusGroupsCount: 1, Type: "bus"}},
		[]any{d.ID, d.TransactionID, d.Status, d.QueueConfig.LeaseTime, d.RetryCount, d.Mode})
	require.Len(t, d.ConsumerGroups, 1)
	require.Equal(t, []any{"g", "g", false}, []any{d.ConsumerGroups[0].Name, d.ConsumerGroups[0].Group, d.ConsumerGroups[0].Consumed})
	require.WithinDuration(t, time.Now().Add(77*time.Second), *d.ConsumerGroups[0].LeaseExpiresAt, 20*time.Second)

	m := got.Messages[0]
	ts.Do("POST", "/api/v1/ack", fmt.Sprintf(`{"transactionId":%q,"partitionId":%q,"leaseId":%q,"consumerGroup":"g","status":"failed","error":"boom"}`, m.TransactionID, m.PartitionID, m.LeaseID))
	d, _ = detail(target)
	require.Equal(t, []any{"dead_letter", "boom", true}, []any{d.Status, *d.ErrorMessage, d.ConsumerGroups[0].Consumed})
	d, _ = detail("/api/v1/messages/" + partition + "/" + sent[1].MessageID)
	require.Equal(t, "2", string(d.Data), "by a generated id")

	// Only the dead letter is left.
	ts.Exec("SELECT queen._move_log_start(id, 1000) FROM queen.log_partitions")
	d, _ = detail(target)
	require.Equal(t, []any{"dead_letter", "boom", `{"b":1, "a":"\u0000"}`}, []any{d.Status, *d.ErrorMessage, string(d.Payload)})
	for _, gone := range []string{partition + "/" + sent[1].MessageID, partition + "/none", "x/y", partition + "/%00", "00000000-0000-0000-0000-000000000009/a"} {
		r := ts.Get("/api/v1/messages/" + gone)
		require.Equal(t, http.StatusNotFound, r.Status, gone)
		require.Equal(t, "Message not found", r.Failure(t).Text)
	}
}

// A short page skips old partitions, which must not change its contents.
func TestBrowsePagesAgreeAcrossPartitions(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	partitions := []string{"a", "b", "c", "a", "d", "d", "e", "b"}
	for i, partition := range partitions {
		ts.PushOne("q", partition, fmt.Sprint(i))
	}
	ts.PushOne("q", "emptied", "0")
	ts.Exec(`SELECT queen._retention_step(id, queen._retention_rules(p_age_before => 'infinity')) FROM queen.log_partitions WHERE name = 'emptied'`)
	for skip := range partitions {
		page := apitest.DecodeOK[wire.MessageList](t, ts.Get(fmt.Sprint("/api/v1/messages?limit=1&offset=", skip)))
		require.Len(t, page.Messages, 1)
		require.Equal(t, fmt.Sprint(len(partitions)-1-skip), string(page.Messages[0].Data))
	}
}
