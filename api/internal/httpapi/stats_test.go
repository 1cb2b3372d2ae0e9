package httpapi_test

import (
	"context"
	"net/http"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"regent.local/regent/api"
	"regent.local/regent/api/internal/apitest"
)

// getObject reads a JSON response of 200.
func getObject(ts *apitest.Server, target string) map[string]any {
	ts.T.Helper()
	r := ts.Get(target)
	require.Equal(ts.T, http.StatusOK, r.Status, "%s: %s", target, r.Body)
	var got map[string]any
	r.Decode(ts.T, &got)
	return got
}

// Every route that reports counts is checked before and after a refresh.
func TestStatsRoutesReportRefreshedCounts(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	for range 3 {
		ts.PushOne("shop.cart", "a", `1`)
	}
	ts.PushOne("shop.cart", "b", `1`)
	ts.PushOne("plain", "p", `1`)
	require.Equal(t, http.StatusOK, ts.Get("/api/v1/pop/queue/shop.cart/partition/a?batch=2&consumerGroup=g&subscriptionMode=all").Status)

	require.EqualValues(t, -1, getObject(ts, "/api/v1/resources/overview")["statsAge"], "never counted")
	queue := func(target, name string) map[string]any {
		for _, one := range getObject(ts, target)["queues"].([]any) {
			if one.(map[string]any)["name"] == name {
				return one.(map[string]any)
			}
		}
		t.Fatalf("%s has no queue %s", target, name)
		return nil
	}
	require.Equal(t, map[string]any{"total": 4., "pending": 0., "processing": 0.}, queue("/api/v1/resources/queues", "shop.cart")["messages"], "pending is counted by the reconciler")
	require.Equal(t, map[string]any{"total": 0., "pending": 0., "processing": 0.}, queue("/api/v1/resources/queues?stats=cached", "shop.cart")["messages"], "nothing is live")

	r := ts.Post("/api/v1/stats/refresh", "")
	require.Equal(t, http.StatusOK, r.Status)
	var summary map[string]any
	r.Decode(t, &summary)
	delete(summary, "refreshedAt")
	require.Equal(t, map[string]any{"engine": "segments", "queuesUpdated": 2., "queuesChanged": 2., "segPartitions": 3., "namespaces": map[string]any{"namespacesUpdated": 2.},
		"tasks": map[string]any{"tasksUpdated": 1.}, "system": map[string]any{"systemUpdated": 1.}}, summary)

	counts := map[string]any{"total": 4., "pending": 4., "processing": 2.}
	require.Equal(t, counts, queue("/api/v1/resources/queues", "shop.cart")["messages"])
	require.Equal(t, counts, queue("/api/v1/resources/queues?stats=cached", "shop.cart")["messages"])
	require.Equal(t, map[string]any{"segments": 0., "messages": 4.}, queue("/api/v1/resources/queues", "shop.cart")["segments"], "not measured by a refresh")
	ts.Exec("SELECT queen.log_refresh_retained_bytes_v1()")
	require.Equal(t, map[string]any{"segments": 4., "messages": 4.}, queue("/api/v1/resources/queues", "shop.cart")["segments"])

	overview := getObject(ts, "/api/v1/resources/overview")
	require.GreaterOrEqual(t, overview["statsAge"], 0.)
	require.Equal(t, map[string]any{"total": 5., "pending": 5., "processing": 2., "completed": 0., "failed": 0., "deadLetter": 0.}, overview["messages"])
	require.Equal(t, []any{2., 3., 2., 1.}, []any{overview["queues"], overview["partitions"], overview["namespaces"], overview["tasks"]})
	require.Equal(t, map[string]any{"namespaces": []any{
		map[string]any{"namespace": "plain", "queues": 1., "partitions": 1., "messages": map[string]any{"total": 1., "pending": 1.}},
		map[string]any{"namespace": "shop", "queues": 1., "partitions": 2., "messages": map[string]any{"total": 4., "pending": 4.}},
	}}, getObject(ts, "/api/v1/resources/namespaces"))
	require.Equal(t, map[string]any{"tasks": []any{
		map[string]any{"task": "cart", "queues": 1., "partitions": 2., "messages": map[string]any{"total": 4., "pending": 4.}},
	}}, getObject(ts, "/api/v1/resources/tasks"))

	stored := map[string]any{"total": 4., "pending": 4., "processing": 2., "completed": 0., "deadLetter": 0.}
	require.Equal(t, stored, queue("/api/v1/status/queues?namespace=shop", "shop.cart")["messages"])
	require.Equal(t, map[string]any{"queues": []any{}, "pagination": map[string]any{"limit": 7., "offset": 2.}}, getObject(ts, "/api/v1/status/queues?limit=7&offset=2&from=&to="))
	require.Equal(t, http.StatusBadRequest, ts.Get("/api/v1/status/queues?limit=-1").Status)
	live := getObject(ts, "/api/v1/status/queues/shop.cart")
	six := map[string]any{"total": 4., "pending": 4., "processing": 2., "completed": 0., "failed": nil, "deadLetter": 0.}
	require.Equal(t, map[string]any{"messages": six}, live["totals"])
	require.Equal(t, getObject(ts, "/api/v1/resources/queues/shop.cart")["totals"], six)
	partition := live["partitions"].([]any)[0].(map[string]any)
	require.NotNil(t, partition["lastActivity"], "leased just now")
	require.Equal(t, map[string]any{"totalConsumed": 0., "batchesConsumed": 0.}, partition["cursor"])
	require.Equal(t, live, getObject(ts, "/api/v1/status/queues/shop.cart?maxPartitions=2"))
	live["partitions"], live["partitionCount"], live["approximate"] = []any{}, 2., true
	require.Equal(t, live, getObject(ts, "/api/v1/status/queues/shop.cart?maxPartitions=1"))
	missing := ts.Get("/api/v1/status/queues/nope")
	require.Equal(t, http.StatusNotFound, missing.Status)
	require.Equal(t, "Queue not found", missing.Failure(t).Text)

	series := getObject(ts, "/api/v1/status/analytics?queue=shop.cart&interval=week")
	points := series["dataPoints"].([]any)
	require.Len(t, points, 25)
	require.Len(t, getObject(ts, "/api/v1/status/analytics?from=2026-01-01T00:00:00Z&to=2026-01-01T00:59:59.9Z")["dataPoints"], 1, "no point begins after to")
	require.Equal(t, "hour", series["interval"])
	sum := 0.
	for _, point := range points {
		sum += point.(map[string]any)["messages"].(float64)
	}
	require.Equal(t, 4., sum)
	require.Equal(t, "interval", ts.Get("/api/v1/status/analytics?interval=minute&from=1990-01-01").Failure(t).Invalid)
	require.Equal(t, "from", ts.Get("/api/v1/status/analytics?from=yesterday").Failure(t).Invalid)
	require.Equal(t, "interval", ts.Get("/api/v1/status/analytics?interval=%00").Failure(t).Invalid)

	status := getObject(ts, "/api/v1/status?namespace=shop&from=2026-07-30T09:00:00Z")
	require.Equal(t, []any{360., 0., []any{}}, []any{status["bucketMinutes"], status["pointCount"], status["workers"]})
	require.Equal(t, map[string]any{"active": 1., "partitionsWithLeases": 1., "totalBatchSize": 2., "totalAcked": 0.}, status["leases"])
	require.Len(t, status["queues"], 1)
	ts.Exec(`SELECT queen.log_flush_metrics_v1(gen_random_uuid(), 'h', 1, 1, '{"push_messages": 5, "lag_ms": 30, "lag_count": 2}', '{"samples": 1}', '[]')`)
	require.Len(t, getObject(ts, "/api/v1/status")["throughput"], 1)
	require.Equal(t, http.StatusBadRequest, ts.Get("/api/v1/status?to=1").Status)

	require.Equal(t, map[string]any{"status": "ok", "engine": "segments-rust"}, getObject(ts, "/status"))
	require.Equal(t, map[string]any{"pending": 0., "failed": 0., "dbHealthy": true, "worker": 0.}, getObject(ts, "/api/v1/status/buffers"))
	for _, target := range []string{"/api/v1/status/queues/%00", "/api/v1/status/queues?queue=%00", "/api/v1/status/analytics?task=%1f"} {
		require.Equal(t, http.StatusBadRequest, ts.Get(target).Status, "%s", target)
	}
}

// While one refresh runs, other callers wait without a connection, and are rejected if it takes too long.
func TestConcurrentStatsRefreshesWaitWithoutAConnection(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t, func(cfg *api.Config) { cfg.PoolSize, cfg.AcquireTimeout, cfg.LockTimeout = 4, 2*time.Second, 0 })
	ts.PushOne("q", "p", `1`)
	tx, err := ts.DB.Pool.Begin(t.Context())
	require.NoError(t, err)
	defer tx.Rollback(context.Background())
	_, err = tx.Exec(t.Context(), `LOCK queen.stats IN EXCLUSIVE MODE`)
	require.NoError(t, err)
	var first sync.WaitGroup
	first.Go(func() { _, _ = ts.Try(t.Context(), "POST", "/api/v1/stats/refresh", "") })
	ts.WaitForBlockedSession()
	var callers sync.WaitGroup
	statuses := make(chan int, 20)
	for range cap(statuses) {
		callers.Go(func() {
			r, err := ts.Try(t.Context(), "POST", "/api/v1/stats/refresh", "")
			if err != nil {
				t.Error(err)
			}
			statuses <- r.Status
			if r.Status == http.StatusServiceUnavailable && (r.Header.Get("Retry-After") == "" || !strings.Contains(string(r.Body), `"retryable":true`)) {
				t.Errorf("a refusal says when to come back: %s", r.Body)
			}
		})
	}
	require.Equal(t, http.StatusOK, ts.Get("/api/v1/resources/queues/q/depth").Status, "connections are left for others")
	callers.Wait()
	for range cap(statuses) {
		require.Equal(t, http.StatusServiceUnavailable, <-statuses)
	}
	require.NoError(t, tx.Rollback(t.Context()))
	first.Wait()
	require.Equal(t, http.StatusOK, ts.Post("/api/v1/stats/refresh", "").Status)
}
