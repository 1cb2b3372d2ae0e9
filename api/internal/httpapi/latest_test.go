package httpapi_test

import (
	"context"
	"net/http"
	"net/url"
	"strings"
	"testing"

	"github.com/google/uuid"
	"github.com/stretchr/testify/require"

	"regent.local/regent/api/internal/apitest"
	"regent.local/regent/api/wire"
	"regent.local/regent/db"
)

// compact makes a queue compact and runs the steps of its partition.
func compact(ts *apitest.Server, queue, partition string) {
	ts.T.Helper()
	ctx := context.Background()
	var id uuid.UUID
	require.NoError(ts.T, ts.DB.Pool.QueryRow(ctx, `SELECT p.id FROM queen.log_partitions p JOIN queen.queues q ON q.id = p.queue_id WHERE q.name = $1 AND p.name = $2`, queue, partition).Scan(&id))
	for range 100 {
		row, err := db.New(ts.DB.Pool).CompactStep(ctx, id, 1000)
		require.NoError(ts.T, err)
		if row.Done {
			return
		}
	}
	ts.T.Fatal("compaction never ends")
}

// A message without a key has no such member, and an ack passes over the gaps that compaction left.
func TestPopAndFetchReturnKeysAfterCompaction(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	ts.Configure(`{"queue":"prices","options":{"cleanupPolicy":"compact"}}`)
	ts.Push(`{"items":[{"queue":"prices","partition":"eu","key":"ACME","payload":{"z":1, "a":1.50}},{"queue":"prices","partition":"eu","payload":"a note"},` +
		`{"queue":"prices","partition":"eu","key":"ACME","payload":2},{"queue":"prices","partition":"eu","key":"","payload":3,"transactionId":"e"}]}`)
	ts.Push(`{"items":[{"queue":"prices","partition":"eu","key":"GLOBEX","payload":4}]}`)
	compact(ts, "prices", "eu")
	body := string(ts.Post("/api/v1/fetch", `{"entries":[{"queue":"prices","partition":"eu","offset":0}]}`).Body)
	require.NotContains(t, body, `"offset":0`, "compacted away")
	require.Contains(t, body, `{"offset":1,"transactionId":`)
	require.NotContains(t, strings.Split(body, `"offset":2`)[0], `"key"`, "a message without a key has no such member")
	require.Contains(t, body, `"key":"ACME","payload":2,`)
	require.Contains(t, body, `{"offset":3,"transactionId":"e","key":"","payload":3,`)
	got := ts.Get("/api/v1/pop/queue/prices?consumerGroup=g&subscriptionMode=all&batch=10")
	require.Equal(t, http.StatusOK, got.Status)
	require.Contains(t, string(got.Body), `"data":"a note","producerSub":null,"createdAt"`)
	require.Contains(t, string(got.Body), `"data":2,"producerSub":null,"key":"ACME","createdAt"`)
	var popped wire.PopResponse
	got.Decode(t, &popped)
	require.Len(t, popped.Messages, 4)
	require.Equal(t, []string{"", "ACME", "", "GLOBEX"}, []string{popped.Messages[0].Key, popped.Messages[1].Key, popped.Messages[2].Key, popped.Messages[3].Key})
	require.True(t, ts.AckAll(popped, "completed")[3].LeaseReleased, "the ack reaches the end of the batch over the gap")
	depth := ts.Get("/api/v1/resources/queues/prices/depth?group=g")
	require.Contains(t, string(depth.Body), `"pending" : 0`)
}

func latestOf(queue, partition, key string) string {
	return "/api/v1/messages/latest?" + url.Values{"queue": {queue}, "partition": {partition}, "key": {key}}.Encode()
}

// The result is the same before and after compaction, and a null payload deletes the key.
func TestLatestReturnsTheNewestMessageOfAKey(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	ts.Configure(`{"queue":"prices","options":{"cleanupPolicy":"compact,delete"}}`)
	ts.PushOne("plain", "eu", "1")
	ts.Push(`{"items":[{"queue":"prices","partition":"eu","key":"A/ß","payload":1},{"queue":"prices","partition":"eu","key":"B","payload":1},` +
		`{"queue":"prices","partition":"eu","key":"A/ß","payload":{"z":1, "a":1.50},"transactionId":"t1"},{"queue":"prices","partition":"eu","key":"B","payload":null}]}`)
	for range 2 {
		var at, id, partition string
		require.NoError(t, ts.DB.Pool.QueryRow(context.Background(), `SELECT queen._utc(s.created_at), queen._frame_id(id_base, 2)::text, partition_id::text
			FROM queen.log_segments s JOIN queen.log_partitions p ON p.id = s.partition_id JOIN queen.queues q ON q.id = p.queue_id WHERE q.name = 'prices' AND base_offset = 0`).Scan(&at, &id, &partition))
		got := ts.Get(latestOf("prices", "eu", "A/ß"))
		require.Equal(t, http.StatusOK, got.Status, "%s", got.Body)
		require.Equal(t, `{"queue":"prices","partition":"eu","partitionId":"`+partition+`","key":"A/ß","offset":2,"id":"`+id+
			`","transactionId":"t1","data":{"z":1, "a":1.50},"createdAt":"`+at+`"}`, string(got.Body))
		for _, gone := range []string{latestOf("prices", "eu", "B"), latestOf("prices", "eu", "C"), latestOf("prices", "us", "A/ß"), latestOf("nope", "eu", "A")} {
			require.Equal(t, http.StatusNotFound, ts.Get(gone).Status, gone)
		}
		ts.Push(`{"items":[{"queue":"prices","partition":"eu","key":"D","payload":1}]}`)
		compact(ts, "prices", "eu")
	}
	conflict := ts.Get(latestOf("plain", "eu", "A"))
	require.Equal(t, http.StatusConflict, conflict.Status)
	require.Contains(t, string(conflict.Body), "cleanupPolicy is delete")
	for _, bad := range []string{"/api/v1/messages/latest?queue=prices", "/api/v1/messages/latest?key=A", latestOf("prices", "eu", strings.Repeat("x", 1025)), latestOf("prices", "e\x01", "A"), latestOf("prices", "eu", "a\x00")} {
		require.Equal(t, http.StatusBadRequest, ts.Get(bad).Status, bad)
	}
}

// An encrypted null deletes its key for readers, although compaction cannot recognize it and keeps it.
func TestLatestDecryptsPayloadsAndTombstones(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t, apitest.WithKeys(apitest.KeyA, ""))
	ts.SetEncryption("vault", true)
	ts.Configure(`{"queue":"vault","options":{"cleanupPolicy":"compact","deleteRetentionSeconds":0}}`)
	ts.Push(`{"items":[{"queue":"vault","partition":"p","key":"a","payload":1},{"queue":"vault","partition":"p","key":"b","payload":1},{"queue":"vault","partition":"p","key":"a","payload":{"z":2}},{"queue":"vault","partition":"p","key":"b","payload":null}]}`)
	ts.Push(`{"items":[{"queue":"vault","partition":"p","payload":9}]}`)
	compact(ts, "vault", "p")
	require.Equal(t, 3, ts.QueryInt(`SELECT sum(frames) FROM queen.log_segments`))
	require.Contains(t, string(ts.Get(latestOf("vault", "p", "a")).Body), `"data":{"z":2}`)
	require.Equal(t, http.StatusNotFound, ts.Get(latestOf("vault", "p", "b")).Status)
}
