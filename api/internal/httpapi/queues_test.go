package httpapi_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"regent.local/regent/api/internal/apitest"
	"regent.local/regent/api/wire"
)

func TestQueueRoutesDecodeNamesInPaths(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	for name, encoded := range map[string]string{
		"a/b": "a%2Fb", "50%": "50%25", "a b?#": "a%20b%3F%23", "ü": "%C3%BC", "a%2Fb": "a%252Fb", "plus+": "plus+", "%2e%2e": "%252e%252e",
		strings.Repeat("ä", 255): strings.Repeat("%C3%A4", 255),
	} {
		body, err := json.Marshal(map[string]string{"queue": name})
		require.NoError(t, err)
		require.Equal(t, name, ts.Configure(string(body)).Queue)
		r := ts.Get("/api/v1/resources/queues/" + encoded)
		require.Equal(t, http.StatusOK, r.Status, "%s: %s", encoded, r.Body)
		var detail wire.QueueDetail
		r.Decode(t, &detail)
		require.Equal(t, name, detail.Name, "decoded exactly once")
		var depth wire.QueueDepth
		ts.Get("/api/v1/resources/queues/"+encoded+"/depth").Decode(t, &depth)
		require.Equal(t, name, depth.Queue)
		var gone wire.DeleteQueueResponse
		ts.Send("DELETE", "/api/v1/resources/queues/"+encoded, "").Decode(t, &gone)
		require.True(t, gone.Deleted, name)
	}
	require.Equal(t, "", ts.Configure(`{"queue":""}`).Queue, "the empty name is legal")

	for _, bad := range []string{"%FF", "a%00b", "a%0Ab", "%7F", strings.Repeat("x", 256)} {
		for _, c := range []struct{ method, tail string }{{"GET", ""}, {"GET", "/depth"}, {"DELETE", ""}} {
			r := ts.Send(c.method, "/api/v1/resources/queues/"+bad+c.tail, "")
			require.Equal(t, http.StatusBadRequest, r.Status, "%s %.20s", c.method, bad)
			require.Equal(t, "queue", r.Failure(t).Invalid)
		}
	}
	depth := ts.Get("/api/v1/resources/queues/q/depth?group=a%00b")
	require.Equal(t, http.StatusBadRequest, depth.Status)
	require.Equal(t, "group", depth.Failure(t).Invalid)
}

func TestUnknownQueueIs404(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	for _, path := range []string{"/api/v1/resources/queues/nope", "/api/v1/resources/queues/nope/depth", "/api/v1/resources/queues/nope/depth?group=g"} {
		r := ts.Get(path)
		require.Equal(t, http.StatusNotFound, r.Status)
		require.JSONEq(t, `{"error":"Queue not found","code":"QN404","retryable":false}`, string(r.Body))
	}
}

func TestDeleteQueueReportsWhetherItExisted(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	first := ts.Configure(`{"queue":"q","options":{"leaseTime":5}}`)
	ts.Exec(`SELECT queen.push_v1('q', '{"a":1}', p_transaction_id => 'once')`)

	r := ts.Send("DELETE", "/api/v1/resources/queues/q", "")
	require.Equal(t, http.StatusOK, r.Status)
	require.JSONEq(t, `{"deleted":true,"queue":"q","existed":true}`, string(r.Body))
	r = ts.Send("DELETE", "/api/v1/resources/queues/q", "")
	require.Equal(t, http.StatusOK, r.Status)
	require.JSONEq(t, `{"deleted":false,"queue":"q","existed":false,"message":"Queue not found, nothing was deleted"}`, string(r.Body))

	second := ts.Configure(`{"queue":"q"}`)
	require.NotEqual(t, first.QueueID, second.QueueID)
	require.EqualValues(t, 300, second.Options.LeaseTime, "the new queue starts from defaults")
	require.Equal(t, 1, ts.QueryInt(`SELECT count(*) FROM queen.push_v1('q', '{"a":1}', p_transaction_id => 'once') WHERE status = 'queued'`), "and does not remember the old transaction ids")
}

func TestQueueRoutesReportTheSameCounts(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	ts.Exec(`SET TimeZone = 'America/St_Johns'`)
	ts.Configure(`{"queue":"older"}`)
	for i := range 10 {
		ts.Exec(`SELECT queen.push_v1('q', $1::json, $2)`, fmt.Sprint(i), []string{"a", "b"}[i%2])
	}
	ts.Exec(`INSERT INTO queen.log_consumers (partition_id, consumer_group, committed, batch_end, worker_id, lease_expires_at)
		SELECT id, 'slow', 0, 2, 'w', now() + interval '1 minute' FROM queen.log_partitions WHERE name = 'a'
		UNION ALL SELECT id, 'fast', 4, NULL, NULL, NULL FROM queen.log_partitions`)

	ts.Do("POST", "/api/v1/stats/refresh", "")
	ts.Exec(`SELECT queen.log_refresh_retained_bytes_v1()`)

	var list wire.QueueList
	r := ts.Get("/api/v1/resources/queues?stats=cached&namespace=ignored&limit=x")
	require.Equal(t, http.StatusOK, r.Status)
	r.Decode(t, &list)
	require.Len(t, list.Queues, 2)
	require.Equal(t, []string{"q", "older"}, []string{list.Queues[0].Name, list.Queues[1].Name}, "newest first")
	q := list.Queues[0]
	require.Equal(t, wire.QueueTotalsList{Total: 10, Pending: 4, Processing: 2}, q.Messages, "pending counts in processing")
	require.EqualValues(t, 2, q.Partitions)

	var detail wire.QueueDetail
	ts.Get("/api/v1/resources/queues/q").Decode(t, &detail)
	require.Equal(t, wire.QueueCounts{Total: 10, Pending: 4, Processing: 2, Completed: 6}, detail.Totals)
	require.Equal(t, q.Segments, detail.Segments)
	require.Equal(t, q.RetainedBytes, detail.RetainedBytes)
	require.Equal(t, q.CreatedAt, detail.CreatedAt)
	require.Len(t, detail.Partitions, 2)
	require.NotNil(t, detail.Partitions[0].OldestMessage)
	require.Nil(t, detail.Partitions[1].OldestMessage, "nothing pending")

	var depth wire.QueueDepth
	ts.Get("/api/v1/resources/queues/q/depth").Decode(t, &depth)
	require.Nil(t, depth.Group)
	require.Equal(t, []wire.PartitionDepth{{Partition: "a", Pending: 4, Processing: 2, Ready: 2}, {Partition: "b"}}, depth.Partitions)
	require.EqualValues(t, []int64{4, 2, 2, 1, 1, 4, 2}, []int64{depth.Pending, depth.Processing, depth.Ready,
		depth.PartitionsPending, depth.PartitionsReady, depth.EffectivePending, depth.EffectiveReady})
	ts.Get("/api/v1/resources/queues/q/depth?group=fast").Decode(t, &depth)
	require.Equal(t, "fast", *depth.Group)
	require.Zero(t, depth.Pending)
	ts.Get("/api/v1/resources/queues/q/depth?group=new").Decode(t, &depth)
	require.EqualValues(t, 10, depth.Pending, "a group without a cursor has all messages pending")
}

func TestDepthCanOmitThePartitions(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	ts.Exec(`SELECT queen.push_v1('q', '1', 'p' || i % 3) FROM generate_series(1, 7) i`)
	ts.Exec(`SELECT queen.pop_v1('q', 2, 'g', 'p0', p_auto_ack => true), queen.pop_v1('q', 1, 'g', 'p1')`)
	for _, group := range []string{"", "g", "new"} {
		const route = "/api/v1/resources/queues/q/depth?group="
		want := apitest.DecodeOK[wire.QueueDepth](t, ts.Get(route+group))
		require.Len(t, want.Partitions, 3)
		want.Partitions = []wire.PartitionDepth{}
		require.Equal(t, want, apitest.DecodeOK[wire.QueueDepth](t, ts.Get(route+group+"&partitions=false")), group)
	}
}
