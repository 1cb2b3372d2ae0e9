package httpapi_test

import (
	"fmt"
	"net/http"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"regent.local/regent/api/internal/apitest"
)

// checkWorkload checks GET /analytics/workload against the two queues of TestAnalyticsReportTheCountedTraffic.
func checkWorkload(ts *apitest.Server) {
	t := ts.T
	t.Helper()
	ts.Configure(`{"queue":"idle","namespace":"shop","task":"t"}`)
	ts.Exec(`SELECT * FROM queen.log_refresh_all_stats_v1()`)
	all := getObject(ts, "/api/v1/analytics/workload")
	require.Equal(t, "namespace", all["groupBy"])
	require.Len(t, all["buckets"], 1)
	require.Len(t, all["rows"], 2)
	shop := all["rows"].([]any)[0].(map[string]any)
	require.Equal(t, []any{"shop", 2.}, []any{shop["key"], shop["queues"]})
	require.NotContains(t, shop, "namespace")
	window := shop["window"].(map[string]any)
	for key, want := range map[string]float64{"pushMessages": 4, "pushRequests": 4, "popMessages": 3, "popEmpty": 0, "ackRequests": 1, "ackSuccess": 0, "ackFailed": 3,
		"transactions": 0, "conflated": 0, "partitionsCreated": 1, "partitionsDeleted": 0, "parkedAvg": 0} {
		require.InDelta(t, want, window[key], 0.0001, key)
	}
	require.NotNil(t, window["avgLagMs"])
	require.Equal(t, []any{4.}, shop["series"].(map[string]any)["push"])
	require.Equal(t, map[string]any{"pending": 3., "processing": 0., "deadLetter": 1., "retainedBytes": 0., "partitions": 1., "groups": 1.,
		"queuesWithoutGroup": 1., "pendingWithoutGroup": 0., "queuesTouched": 1., "queuesActive": 1.}, shop["now"])
	tenant := all["tenant"].(map[string]any)
	require.EqualValues(t, 3, tenant["queues"])
	require.EqualValues(t, 2, tenant["now"].(map[string]any)["queuesTouched"], "an empty pop of other")

	one := getObject(ts, "/api/v1/analytics/workload?groupBy=queue&task=t&from="+hoursAgo(5))
	require.Len(t, one["rows"], 1)
	idle := one["rows"].([]any)[0].(map[string]any)
	require.Equal(t, []any{"idle", "shop", "t"}, []any{idle["key"], idle["namespace"], idle["task"]})
	require.Equal(t, []any{nil}, idle["series"].(map[string]any)["push"], "null where nothing was counted")
	require.Nil(t, idle["window"].(map[string]any)["maxLagMs"])
	require.EqualValues(t, 3, one["tenant"].(map[string]any)["queues"], "no filter narrows the tenant")
	require.Len(t, getObject(ts, "/api/v1/analytics/workload?groupBy=queue&queue=shop.cart&namespace=shop")["rows"], 1)
	require.Empty(t, getObject(ts, "/api/v1/analytics/workload?namespace=none")["rows"])
}

// getArray decodes a response that is a bare array.
func getArray(ts *apitest.Server, target string) (rows []map[string]any) {
	ts.T.Helper()
	r := ts.Get(target)
	require.Equal(ts.T, http.StatusOK, r.Status, "%s", r.Body)
	r.Decode(ts.T, &rows)
	return rows
}

func hoursAgo(n int) string {
	return time.Now().Add(-time.Duration(n) * time.Hour).UTC().Format(time.RFC3339)
}

// The analytics routes return the documented shapes and the counted values.
func TestAnalyticsReportTheCountedTraffic(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	require.Equal(t, `[]`, string(ts.Get("/api/v1/analytics/queue-lag").Body), "a bare array")
	require.EqualValues(t, 0, getObject(ts, "/api/v1/analytics/worker-metrics")["summary"].(map[string]any)["totalPushMessages"], "before the first flush")
	empty := getObject(ts, "/api/v1/analytics/workload")
	require.Equal(t, []any{[]any{}, []any{}}, []any{empty["rows"], empty["buckets"]})
	require.EqualValues(t, 0, empty["tenant"].(map[string]any)["queues"])
	ts.Configure(`{"queue":"shop.cart","namespace":"shop","options":{"retryLimit":0}}`)
	for i := range 4 {
		ts.PushOne("shop.cart", "p", fmt.Sprint(i))
	}
	got := ts.Pop("shop.cart", "batch=3")
	ts.AckAll(got, "dlq")
	ts.PopNothing("other", "")
	ts.FlushMetrics()
	_, err := ts.DB.Pool.Exec(t.Context(), `SELECT * FROM queen.log_fold_partition_events_step_v1()`)
	require.NoError(t, err)
	// One row per queue, though the flush may be of another minute than the partition.
	ts.Exec(`WITH busy AS (DELETE FROM queen.queue_lag_metrics), idle AS (DELETE FROM queen.idle_minutes)
		INSERT INTO queen.queue_lag_metrics (bucket_time, queue_id, pop_count, push_request_count, push_message_count, pop_empty_count, transaction_count, ack_request_count,
			ack_success_count, ack_failed_count, conflated_count, avg_lag_ms, max_lag_ms, lag_count, parked_count, partitions_created, partitions_deleted, partition_count)
		SELECT date_trunc('minute', now() - interval '10 minutes'), queue_id, sum(pop_count), sum(push_request_count), sum(push_message_count), sum(pop_empty_count), sum(transaction_count), sum(ack_request_count),
			sum(ack_success_count), sum(ack_failed_count), sum(conflated_count), max(avg_lag_ms), max(max_lag_ms), sum(lag_count), sum(parked_count), sum(partitions_created), sum(partitions_deleted), max(partition_count)
		FROM queen._queue_minutes('epoch', 'infinity') GROUP BY queue_id`)
	ts.Exec(`INSERT INTO queen.queue_parked_replica SELECT date_trunc('minute', now() - interval '10 minutes'), id, 'h', 0, 3 FROM queen.queues WHERE name = 'shop.cart'`)

	lag := getArray(ts, "/api/v1/analytics/queue-lag?queue=shop.cart")
	require.Len(t, lag, 1)
	require.EqualValues(t, 3, lag[0]["popCount"])
	require.NotNil(t, lag[0]["avgLagMs"])
	require.Nil(t, getArray(ts, "/api/v1/analytics/queue-lag?queue=other")[0]["avgLagMs"], "null, not 0, where nothing was delivered")

	ops := getObject(ts, "/api/v1/analytics/queue-ops?queue=shop.cart")
	require.Equal(t, []any{"shop.cart"}, ops["queues"])
	point := ops["series"].([]any)[0].(map[string]any)
	for key, want := range map[string]float64{"pushRequests": 4, "pushMessages": 4, "popMessages": 3, "popEmpty": 0, "ackRequests": 1, "ackSuccess": 0, "ackFailed": 3,
		"transactions": 0, "partitionsCreated": 1, "partitionsDeleted": 0, "pushPerSecond": 0.067, "popPerSecond": 0.05} {
		require.InDelta(t, want, point[key], 0.0001, key)
	}
	// Five-minute buckets of a longer range, and the same numbers.
	wide := getObject(ts, "/api/v1/analytics/queue-ops?from="+hoursAgo(5)+"&queue=shop.cart")
	require.EqualValues(t, 5, wide["bucketMinutes"])
	require.EqualValues(t, 4, wide["series"].([]any)[0].(map[string]any)["pushMessages"])
	require.InDelta(t, 4.0/300, wide["series"].([]any)[0].(map[string]any)["pushPerSecond"], 0.001)

	parked := getObject(ts, "/api/v1/analytics/queue-parked-replicas")
	require.Equal(t, []any{map[string]any{"hostname": "h", "workerId": 0.}}, parked["replicas"])
	require.EqualValues(t, 3, parked["series"].([]any)[0].(map[string]any)["parkedCount"])
	require.InDelta(t, 0.6, getObject(ts, "/api/v1/analytics/queue-parked-replicas?from="+hoursAgo(5))["series"].([]any)[0].(map[string]any)["parkedCount"], 0.001)

	checkWorkload(ts)

	workers := getObject(ts, "/api/v1/analytics/worker-metrics")
	summary := workers["summary"].(map[string]any)
	require.EqualValues(t, 4, summary["totalPushMessages"])
	require.EqualValues(t, ts.QueryInt(`SELECT count(*) FROM queen.log_dlq`), summary["totalDlq"])
	require.Positive(t, summary["totalDlq"])
	require.EqualValues(t, 4, workers["timeSeries"].([]any)[0].(map[string]any)["pushMessages"])
	require.Len(t, workers["workers"], 1)
	require.EqualValues(t, 3, workers["queues"].([]any)[0].(map[string]any)["popCount"])
	require.Empty(t, getObject(ts, "/api/v1/analytics/worker-metrics?hostname=nobody")["timeSeries"])

	system := getObject(ts, "/api/v1/analytics/system-metrics?workerId=0")
	values := system["replicas"].([]any)[0].(map[string]any)["timeSeries"].([]any)[0].(map[string]any)["metrics"].(map[string]any)
	rss := values["memory"].(map[string]any)["rss_bytes"].(map[string]any)
	require.Greater(t, rss["last"], 1e6)
	require.LessOrEqual(t, rss["min"], rss["max"])
	require.Nil(t, values["threadpool"])
	require.EqualValues(t, 0, getObject(ts, "/api/v1/analytics/system-metrics?workerId=7")["replicaCount"])

	for target, field := range map[string]string{"queue-lag?from=yesterday": "from", "queue-ops?queue=%00": "queue", "worker-metrics?workerId=x": "workerId", "system-metrics?to=x": "to", "dlq-signatures": "queue",
		"workload?groupBy=partition": "groupBy", "partition-liveness?limit=2147483648": "limit", "dlq-signatures?queue=q&limit=4294967297": "limit", "workload?task=%00": "task", "workload?to=x": "to"} {
		r := ts.Get("/api/v1/analytics/" + target)
		require.Equal(t, http.StatusBadRequest, r.Status, target)
		require.Equal(t, field, r.Failure(t).Invalid, target)
	}
	require.Equal(t, "queue required", ts.Get("/api/v1/analytics/dlq-signatures").Failure(t).Text)
}

func TestAnalyticsReportDeadLettersPartitionsAndPostgres(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	ts.Configure(`{"queue":"shop.cart","namespace":"shop"}`)
	ts.Configure(`{"queue":"bare","namespace":""}`)
	ts.PushOne("shop.cart", "a", `1`)
	ts.PushOne("shop.cart", "b", `1`)
	ts.Exec(`INSERT INTO queen.log_dlq (queue_id, partition_id, consumer_group, "offset", message_id, transaction_id, payload, error, failed_at)
		SELECT p.queue_id, p.id, 'g', 0, gen_random_uuid(), 'x', '12', CASE WHEN i < 4 THEN format('order %s of %s   failed at 2026-01-0%sT10:00:00Z', i, gen_random_uuid(), i) ELSE 'no' END, timestamptz '2026-01-01 12:00Z' + i / 2 * interval '1 day'
		FROM queen.log_partitions p, generate_series(1, 4) i WHERE p.name = 'a'`)
	dead := getObject(ts, "/api/v1/analytics/dlq-signatures?queue=shop.cart")
	require.EqualValues(t, 4, dead["rowsNow"])
	require.EqualValues(t, 2, dead["avgBytes"])
	require.Equal(t, []any{map[string]any{"text": "order <n> of <id> failed at <date>", "n": 3., "share": 0.75}, map[string]any{"text": "no", "n": 1., "share": 0.25}}, dead["signatures"])
	require.Equal(t, []any{map[string]any{"day": "2026-01-01", "n": 1.}, map[string]any{"day": "2026-01-02", "n": 2.}, map[string]any{"day": "2026-01-03", "n": 1.}}, dead["byDay"])
	require.Equal(t, "2026-01-03T12:00:00.000Z", dead["newest"])
	require.EqualValues(t, 1, getObject(ts, "/api/v1/analytics/dlq-signatures?queue=shop.cart&limit=1")["sample"])
	empty := getObject(ts, "/api/v1/analytics/dlq-signatures?queue=bare")
	require.Nil(t, empty["oldest"])
	require.Empty(t, empty["signatures"])
	require.Equal(t, http.StatusNotFound, ts.Get("/api/v1/analytics/dlq-signatures?queue=none").Status)

	ts.Exec(`UPDATE queen.log_partitions SET last_write_at = now() - interval '2 days' WHERE name = 'b'`)
	rows := getObject(ts, "/api/v1/analytics/partition-liveness")["rows"].([]any)
	require.Len(t, rows, 2)
	cart := rows[0].(map[string]any)
	require.Equal(t, "shop.cart", cart["queue"])
	require.Equal(t, []any{2., 1., 1., 2., 2.}, []any{cart["partitions"], cart["live1h"], cart["live24h"], cart["live7d"], cart["created24h"]})
	require.Nil(t, rows[1].(map[string]any)["oldestWriteAt"])
	for query, want := range map[string]int{"": 2, "?namespace=shop": 1, "?namespace=": 1, "?namespace=x": 0, "?limit=1": 1, "?queue=bare": 1} {
		require.Len(t, getObject(ts, "/api/v1/analytics/partition-liveness"+query)["rows"], want, query)
	}

	postgres := getObject(ts, "/api/v1/analytics/postgres-stats")
	require.NotEmpty(t, postgres["tableSizes"])
	require.LessOrEqual(t, len(postgres["tableSizes"].([]any)), 20)
}
