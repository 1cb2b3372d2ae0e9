package integration

import (
	"bytes"
	"context"
	"flag"
	"fmt"
	"net/http"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/uuid"
	"github.com/stretchr/testify/require"

	"regent.local/regent/api"
	"regent.local/regent/api/internal/apitest"
	"regent.local/regent/api/internal/metrics"
	"regent.local/regent/api/wire"
	"regent.local/regent/db"
)

// restrictGroups creates the paused queue stopped, and the queue mixed with the paused group audit and the limited group
// billing. The backlog of billing is ten minutes old, and that of the other groups an hour.
func restrictGroups(ts *apitest.Server) {
	ts.Exec(`SELECT queen.push_many_v1(q, '{1,2,3}') FROM unnest('{stopped,mixed}'::text[]) q`)
	ts.Exec(`SELECT queen.set_group_controls_v1('mixed', 'billing', '{"rateLimit": {"messages": 1, "perSeconds": 3600}}')`)
	ts.Exec(`SELECT queen.pop_v1(q, 1, g, p_auto_ack => true) FROM (VALUES ('stopped', 'audit'), ('mixed', 'audit'), ('mixed', 'billing')) v (q, g)`)
	ts.Exec(`SELECT queen.pause_queue_v1('stopped'), queen.set_group_controls_v1('mixed', 'audit', '{"paused": true}')`)
	ts.Exec(`INSERT INTO queen.group_stats SELECT g.* FROM queen._count_groups(NULL, now()) g ON CONFLICT DO NOTHING`)
	ts.Exec(`UPDATE queen.group_stats SET oldest_pending_at = now() - interval '10 min' * CASE consumer_group WHEN 'audit' THEN 6 ELSE 1 END
		WHERE consumer_group IN ('audit', 'billing')`)
}

var update = flag.Bool("update", false, "write the golden files")

const seriesGolden = "../../../../testdata/golden/prometheus-series.txt"

// withoutScrapeCache makes every scrape query the database.
func withoutScrapeCache(ts *apitest.Server) *apitest.Server {
	ts.Exporter.SetMaxAge(0)
	return ts
}

// The golden file lists the name, type and labels of every series. Each series must also have a help text.
//
//test:quick
func TestPrometheusSeriesMatchTheGoldenFile(t *testing.T) {
	t.Parallel()
	ts := withoutScrapeCache(apitest.NewServer(t))
	ts.PushOne(`a"b\c`, "p", `1`)
	ts.Configure(`{"queue":"nl"}`)
	ts.Exec(`UPDATE queen.queues SET name = E'n\nl' WHERE name = 'nl'`)
	ts.Exec(`INSERT INTO queen.queue_lag_metrics (bucket_time, queue_id, push_message_count) SELECT now(), id, 7 FROM queen.queues WHERE name = E'n\nl'`)
	got := ts.Pop(`a"b\c`, "consumerGroup=g&subscriptionMode=all")
	ts.AckAll(got, "dlq")
	ts.PushOne(`a"b\c`, "p", `1`)
	ts.Exec(`SELECT queen.log_sink_due_v1('default', 'test')`)
	ts.PopNothing("q", "")
	waiting := ts.PopLater("/api/v1/pop/queue/q?wait=true&timeout=60000")
	ts.WaitForWaiters(1)
	ts.FlushMetrics()
	ts.Exec(`INSERT INTO queen.stats (stat_type, stat_key, queue_id, pending_messages, max_lag_seconds, dead_letter_messages) SELECT 'queue', id::text, id, 3, 4, 1 FROM queen.queues WHERE name LIKE 'a%' ON CONFLICT DO NOTHING`)
	ts.Exec(`INSERT INTO queen.group_stats SELECT g.* FROM queen._count_groups(NULL, now()) g`)
	ts.Exec(`INSERT INTO queen.maintenance_leases (task, period_ms, next_due_at, runs, last_duration_ms, enabled) VALUES ('late', 1000, now() - interval '1 hour', 7, 1500, true), ('paused', 1000, now() - interval '1 hour', 0, NULL, false)
		ON CONFLICT DO NOTHING`)
	ts.Exec(`UPDATE queen.stats SET retained_bytes = 4096 WHERE stat_type = 'queue' AND queue_id = (SELECT id FROM queen.queues WHERE name LIKE 'a%')`)
	restrictGroups(ts)
	ts.Exec(`SELECT queen.define_job_queue_v1('task', '{}')`)
	ts.Exec(`SELECT queen.enqueue_v1('task', '{"task": "shop.mail", "args": []}')`)
	ts.Exec(`SELECT queen.ack_lease_v1(lease_id) FROM queen.pop_v2('task', 1)`)
	ts.Exec(`SELECT queen._fold_attempts(now())`)
	families := ts.Scrape()
	ts.PushOne("q", "p", `1`)
	require.Equal(t, http.StatusOK, (<-waiting).Status)

	var lines []string
	for name, family := range families {
		require.NotEmpty(t, family.GetHelp(), name)
		labels := map[string]bool{}
		for _, m := range family.Metric {
			var names []string
			for _, l := range m.Label {
				names = append(names, l.GetName())
			}
			labels[strings.Join(names, ",")] = true
		}
		require.Len(t, labels, 1, "%s has one set of labels", name)
		for set := range labels {
			lines = append(lines, strings.TrimSpace(name+" "+strings.ToLower(family.GetType().String())+" "+set))
		}
	}
	slices.Sort(lines)
	text := strings.Join(lines, "\n") + "\n"
	if *update {
		require.NoError(t, os.WriteFile(seriesGolden, []byte(text), 0o644))
	}
	want, err := os.ReadFile(seriesGolden)
	require.NoError(t, err)
	require.Equal(t, string(want), text, "go test ./api/internal/metrics/integration -run TestPrometheusSeriesMatchTheGoldenFile -update")

	require.EqualValues(t, 7, apitest.Sample(t, families, "queen_queue_push_messages_per_minute", "queue=n\nl"), "labels are escaped")
	require.EqualValues(t, 1, apitest.Sample(t, families, "queen_queue_ack_per_minute", `queue=a"b\c`, "result=failed"))
	require.EqualValues(t, 1, apitest.Sample(t, families, "queen_parked_long_polls", "queue=q"))
	require.EqualValues(t, 1, apitest.Sample(t, families, "queen_group_lag_messages", `queue=a"b\c`, "group=g"))
	require.EqualValues(t, 4, apitest.Sample(t, families, "queen_queue_lag_seconds", `queue=a"b\c`))
	require.EqualValues(t, 1, apitest.Sample(t, families, "queen_dlq_depth", "scope=cluster"))
	require.EqualValues(t, 4096, apitest.Sample(t, families, "queen_retained_bytes", "scope=cluster"))
	require.EqualValues(t, 4096, apitest.Sample(t, families, "queen_queue_retained_bytes", `queue=a"b\c`))
	require.EqualValues(t, 7, apitest.Sample(t, families, "queen_task_runs_total", "task=late"))
	require.EqualValues(t, 1.5, apitest.Sample(t, families, "queen_task_duration_seconds", "task=late"))
	require.GreaterOrEqual(t, apitest.Sample(t, families, "queen_task_overdue_seconds", "task=late"), 3600.0)
	require.EqualValues(t, 0, apitest.Sample(t, families, "queen_task_overdue_seconds", "task=paused"))
	require.EqualValues(t, 0, apitest.Sample(t, families, "queen_task_enabled", "task=paused"))
	require.EqualValues(t, 2, apitest.Sample(t, families, "queen_cluster_push_messages_total", "scope=cluster"))
	require.EqualValues(t, 1, apitest.Sample(t, families, "queen_cluster_dlq_total", "scope=cluster"))
	require.EqualValues(t, 2, apitest.Sample(t, families, "queen_batches_fired_total", "op=push"))
}

// Queues with the same name share a series. The limit hides those with the least lag and counts them. Idle queues are
// omitted.
func TestQueueSeriesAreMergedAcrossTenantsAndLimited(t *testing.T) {
	t.Parallel()
	ts := withoutScrapeCache(apitest.NewServer(t, func(c *api.Config) { c.MetricsLimit = 2 }))
	for i := range 3 {
		ts.PushOne(fmt.Sprintf("q%d", i), "p", `1`)
		ts.Take(fmt.Sprintf("q%d", i), "consumerGroup=g&subscriptionMode=all")
	}
	ts.PushOne("q2", "p", `1`)
	ts.PushOne("q1", "r", `1`)
	ts.FlushMetrics()
	ts.Exec(`WITH other AS (INSERT INTO queen.queues (tenant_id, name) VALUES (gen_random_uuid(), 'q1') RETURNING id)
		INSERT INTO queen.queue_lag_metrics (bucket_time, queue_id, push_message_count, avg_lag_ms, lag_count, max_lag_ms) SELECT date_trunc('minute', now()), id, 5, 8000, 1, 8000 FROM other`)
	ts.Exec(`UPDATE queen.queue_lag_metrics m SET avg_lag_ms = 2000, max_lag_ms = 2000 FROM queen.queues q WHERE q.id = m.queue_id AND m.pop_count > 0`)
	ts.Exec(`UPDATE queen.queue_lag_metrics m SET bucket_time = bucket_time - interval '6 minutes' FROM queen.queues q WHERE q.id = m.queue_id AND q.name = 'q0'`)
	ts.RefreshStats()
	ts.Exec(`UPDATE queen.stats s SET retained_bytes = CASE q.name WHEN 'q0' THEN 5 WHEN 'q1' THEN 20 ELSE 30 END FROM queen.queues q WHERE q.id = s.queue_id`)
	families := ts.Scrape()
	require.EqualValues(t, 40, apitest.Sample(t, families, "queen_queue_retained_bytes", "queue=q1"), "of two tenants")
	require.Len(t, families["queen_queue_retained_bytes"].Metric, 2)
	require.EqualValues(t, 1, apitest.Sample(t, families, "queen_lag_series_hidden", "of=retained_bytes"), "q0 keeps least")
	require.EqualValues(t, 75, apitest.Sample(t, families, "queen_retained_bytes", "scope=cluster"))
	require.EqualValues(t, 5+2, apitest.Sample(t, families, "queen_queue_push_messages_per_minute", "queue=q1"))
	require.EqualValues(t, 5000, apitest.Sample(t, families, "queen_queue_pop_lag_milliseconds", "queue=q1", "stat=avg"))
	require.EqualValues(t, 8000, apitest.Sample(t, families, "queen_queue_pop_lag_milliseconds", "queue=q1", "stat=max"))
	require.Len(t, families["queen_queue_push_messages_per_minute"].Metric, 2, "q0 is quiet")
	require.Len(t, families["queen_group_lag_messages"].Metric, 2)
	require.EqualValues(t, 2, apitest.Sample(t, families, "queen_group_lag_messages", "queue=q2", "group=g"))
	require.EqualValues(t, 2, apitest.Sample(t, families, "queen_group_lag_messages", "queue=q1", "group=g"), "partition r counts although g has no cursor there")
	require.EqualValues(t, 1, apitest.Sample(t, families, "queen_lag_series_hidden", "of=group"))
	require.Less(t, apitest.Sample(t, families, "queen_queue_metrics_age_seconds", "queue=q1"), 120.0)
}

// A series that comes from stored counts says so, and another one gives their age.
func TestSeriesOfStoredCountsHaveAnAge(t *testing.T) {
	t.Parallel()
	ts := withoutScrapeCache(apitest.NewServer(t))
	ts.PushOne("q", "p", `1`)
	ts.PushOne("q", "p", `2`)
	ts.AckAll(ts.Pop("q", "batch=1"), "dlq")
	ts.RefreshStats()
	ts.Exec(`UPDATE queen.stats SET last_computed_at = last_computed_at - interval '1 hour'`)
	families := ts.Scrape()
	require.InDelta(t, 3900, apitest.Sample(t, families, "queen_stats_age_seconds", "scope=cluster"), 300)
	for _, name := range []string{"queen_dlq_depth", "queen_dlq_depth_by_queue", "queen_queue_lag_messages", "queen_queue_lag_seconds", "queen_group_lag_messages"} {
		require.Contains(t, families[name].GetHelp(), "as of the last statistics refresh", name)
	}
}

func TestSeriesOfPausedAndLimitedGroups(t *testing.T) {
	t.Parallel()
	ts := withoutScrapeCache(apitest.NewServer(t))
	restrictGroups(ts)
	families := ts.Scrape()
	require.Len(t, families["queen_queue_paused"].Metric, 1)
	require.EqualValues(t, 1, apitest.Sample(t, families, "queen_queue_paused", "queue=stopped"))
	require.Len(t, families["queen_group_paused"].Metric, 2)
	require.EqualValues(t, 1, apitest.Sample(t, families, "queen_group_paused", "queue=stopped", "group=audit"))
	require.EqualValues(t, 1, apitest.Sample(t, families, "queen_group_paused", "queue=mixed", "group=audit"))
	require.Len(t, families["queen_group_limited"].Metric, 1)
	require.EqualValues(t, 1, apitest.Sample(t, families, "queen_group_limited", "queue=mixed", "group=billing"))
	require.Zero(t, apitest.Sample(t, families, "queen_queue_unpaused_lag_seconds", "queue=stopped"))
	require.InDelta(t, 900, apitest.Sample(t, families, "queen_queue_unpaused_lag_seconds", "queue=mixed"), 300, "that of billing")
	require.EqualValues(t, 2, ts.QueryInt(`SELECT count(*) FROM queen.list_restrictions_v1(1)`), "one queue and one group")

	ts.Exec(`SELECT queen.resume_queue_v1('stopped'), queen.set_group_controls_v1('mixed', g, '{"paused": null, "rateLimit": null}')
		FROM unnest('{audit,billing}'::text[]) g`)
	require.Zero(t, ts.QueryInt(`SELECT count(*) FROM queen.list_restrictions_v1()`))
}

func TestTimerSeries(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	rows := []db.TimerFireRow{{Result: "busy", Timers: 2}, {Result: "failed", Timers: 3}}
	for range 1024 {
		rows = append(rows, db.TimerFireRow{TenantID: uuid.New(), Result: "fired", Timers: 1, LateSeconds: 7})
	}
	ts.TimersFired(rows)
	for _, s := range []api.Sweep{{Phase: "fire", Pause: time.Second}, {Phase: "fire", Failed: true}, {Phase: "usage", Skipped: true}} {
		ts.ObserveSweep(s)
	}
	lines := strings.Split(string(ts.Get("/metrics/prometheus").Body), "\n")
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

// Repeated scrapes share one database read, and the series of the process remain during an outage.
func TestScrapeIsCachedAndSurvivesAnOutage(t *testing.T) {
	t.Parallel()
	ts, link := apitest.NewServerWithLink(t, apitest.WithoutListener)
	ts.Exporter.SetMaxAge(time.Hour) // the default of one second is too short for a slow machine
	require.Equal(t, http.StatusOK, ts.Get("/metrics/prometheus").Status)
	calls := ts.Counters.Get(metrics.DBCalls)
	for range 20 {
		ts.Scrape()
	}
	require.LessOrEqual(t, ts.Counters.Get(metrics.DBCalls)-calls, int64(3), "what was read just now is new enough")
	withoutScrapeCache(ts)
	link.SetDown(true)
	families := ts.Scrape()
	require.Contains(t, families, "queen_process_push_requests_total")
	require.NotContains(t, families, "queen_cluster_push_requests_total")
	require.Positive(t, apitest.Sample(t, ts.Scrape(), "queen_process_db_errors_total"), "of the scrape before")
	var metrics wire.ProcessMetrics
	ts.Get("/metrics").Decode(t, &metrics)
	require.Positive(t, metrics.Memory.RSS)
}

// A scrape after a flush does not wait for the per-minute counts of all queues. It gets the old ones, and a later
// scrape gets the new ones.
func TestPerMinuteSeriesAreRefreshedInTheBackground(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	withoutScrapeCache(ts)
	pushed := func() float64 {
		return apitest.Sample(t, ts.Scrape(), "queen_queue_push_messages_per_minute", "queue=q")
	}
	ts.PushOne("q", "p", `1`)
	ts.FlushMetrics()
	require.EqualValues(t, 1, pushed(), "the first scrape waits")
	ts.Exec(`UPDATE queen.queue_lag_metrics SET push_message_count = 5`)
	require.EqualValues(t, 1, pushed(), "nobody flushed")
	ts.Exec(`UPDATE queen.worker_metrics_summary SET updated_at = updated_at + interval '1 second'`)
	require.EqualValues(t, 1, pushed(), "the scrape does not wait for the refresh")
	require.Eventually(t, func() bool { return pushed() == 5 }, 30*time.Second, 20*time.Millisecond)

	// Before the first flush of all there is nothing to read again.
	ts = apitest.NewServerOn(t, ts.DB)
	withoutScrapeCache(ts)
	ts.Exec(`UPDATE queen.worker_metrics_summary SET updated_at = NULL`)
	require.EqualValues(t, 5, pushed())
	require.Eventually(t, func() bool {
		asked := ts.Pool.Pgx().Stat().AcquireCount()
		return pushed() == 5 && ts.Pool.Pgx().Stat().AcquireCount()-asked == 1
	}, 20*time.Second, time.Millisecond, "the totals alone; others may ask now and then")
}

func TestScrapeDoesNotWaitForALock(t *testing.T) {
	t.Parallel()
	ts := withoutScrapeCache(apitest.NewServer(t, func(c *api.Config) { c.LockTimeout, c.StatementTimeout = 0, 0 }))
	ts.Scrape()
	ts.Exporter.SetTimeout(time.Millisecond)
	holder := ts.DB.Session(t, "holder")
	holder.Exec(t, `BEGIN`)
	holder.Exec(t, `LOCK queen.stats`)
	for range 3 {
		require.Contains(t, ts.Scrape(), "queen_cluster_push_requests_total", "from the previous read")
		ts.WaitForBlockedSession()
	}
	require.Equal(t, 1, ts.QueryInt(`SELECT count(*) FROM pg_stat_activity WHERE datname = current_database() AND wait_event_type = 'Lock'`), "the scrapes share one read")
}

func TestProcessMetricsResponseFormat(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	ts.PushOne("q", "p", `1`)
	ts.Take("q", "autoAck=true&consumerGroup=g&subscriptionMode=all")
	var got map[string]any
	ts.Get("/metrics").Decode(t, &got)
	require.Equal(t, map[string]any{"total": 2.0, "rate": 0.0}, got["requests"])
	require.Equal(t, map[string]any{"total": 2.0, "rate": 0.0}, got["messages"])
	require.Equal(t, map[string]any{"user": 0.0, "system": 0.0}, got["cpu"])
	require.Equal(t, 0.0, got["memory"].(map[string]any)["heapUsed"])
	require.Positive(t, got["uptime"])
}

// BenchmarkScrape measures /metrics/prometheus with 10,000 queues.
func BenchmarkScrape(b *testing.B) {
	ts := apitest.NewServer(b)
	withoutScrapeCache(ts)
	for _, sql := range []string{
		`INSERT INTO queen.queues (name) SELECT 'queue-' || i FROM generate_series(1, 10000) i`,
		`INSERT INTO queen.queue_lag_metrics (bucket_time, queue_id, push_request_count, push_message_count, pop_count, lag_count, avg_lag_ms, max_lag_ms)
			SELECT date_trunc('minute', now()) - m * interval '1 minute', q.id, 1, 2, 3, 4, 5, 6 FROM queen.queues q, generate_series(-3, 6) m ORDER BY 1, q.id`,
		`INSERT INTO queen.log_partitions (queue_id, name, last_offset, settled) SELECT id, 'Default', 9, true FROM queen.queues`,
		`INSERT INTO queen.log_consumers (partition_id, consumer_group, committed) SELECT id, 'g', 4 FROM queen.log_partitions`,
		`INSERT INTO queen.stats (stat_type, stat_key, queue_id, pending_messages) SELECT 'queue', id::text, id, 5 FROM queen.queues`,
		`ANALYZE queen.queues, queen.queue_lag_metrics, queen.log_partitions, queen.log_consumers, queen.stats`,
	} {
		ts.Exec(sql)
	}
	ts.FlushMetrics()
	best := time.Hour
	for b.Loop() {
		began := time.Now()
		text := ts.Exporter.Scrape(context.Background())
		best = min(best, time.Since(began))
		require.Greater(b, bytes.Count(text, []byte{'\n'}), 120_000)
	}
	b.ReportMetric(float64(best.Microseconds())/1000, "best-ms")
}
