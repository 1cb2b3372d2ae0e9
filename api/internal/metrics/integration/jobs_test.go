package integration

import (
	"fmt"
	"net/http"
	"os"
	"regexp"
	"testing"

	"github.com/stretchr/testify/require"

	"regent.local/regent/api/internal/apitest"
	"regent.local/regent/api/wire"
)

// The rule fires for the tasks whose series is above 0, and the list of tasks agrees with it.
func TestAlertForJobsWithoutWorker(t *testing.T) {
	t.Parallel()
	rules, err := os.ReadFile("../../../alerts.yaml")
	require.NoError(t, err)
	rule := regexp.MustCompile(`RegentJobsWithoutWorker\s+expr: max by \(queue\) \((\w+)\{health="(\w+)"\}\) > 0\n`).FindStringSubmatch(string(rules))
	require.NotNil(t, rule)

	const (
		report   = `SELECT queen.log_report_worker_v1(gen_random_uuid(), $1, jsonb_build_array(jsonb_build_object('queue', $1::text, 'definition', '{}'::jsonb, 'running', 0)), '[]', true, %s)`
		crash    = `UPDATE queen.workers SET reported_at = now() - interval '2 minutes' WHERE name = $1`
		popOne   = `SELECT queen.ack_lease_v1(lease_id) FROM queen.pop_v2($1, 1)`
		inactive = `UPDATE queen.group_activity SET last_active_at = now() - interval '3 minutes' WHERE queue_id = (SELECT id FROM queen.queues WHERE name = $1)`
	)
	ownWorker, foreignWorker := fmt.Sprintf(report, "NULL"), fmt.Sprintf(report, "gen_random_uuid()")
	cases := map[string]struct {
		steps []string
		jobs  int64
	}{
		"never had a worker":       {nil, 2},
		"its worker has crashed":   {[]string{ownWorker, popOne, crash, inactive}, 1},
		"another tenant's worker":  {[]string{foreignWorker}, 2},
		"only another group reads": {[]string{`SELECT queen.pop_v2($1, 2, 'audit', p_auto_ack => true, p_subscription_mode => 'all')`}, 2},
		"its worker is busy":       {[]string{ownWorker, popOne, inactive}, 0},
		"an unlisted worker pops":  {[]string{popOne}, 0},
		"an unlisted one is busy":  {[]string{`SELECT queen.pop_v2($1, 1, p_lease_seconds => 3600)`, inactive}, 0},
		"nothing is pending":       {[]string{popOne, popOne, inactive}, 0},
		"the queue is paused":      {[]string{`SELECT queen.pause_queue_v1($1)`, inactive}, 0},
		"the group is paused":      {[]string{`SELECT queen.set_group_controls_v1($1, NULL, '{"paused": true}')`, inactive}, 0},
	}
	ts := withoutScrapeCache(apitest.NewServer(t))
	for queue, c := range cases {
		for _, step := range append([]string{`SELECT queen.define_job_queue_v1($1, '{}')`, `SELECT queen.push_many_v2($1, '{1,2}', '{p,p}')`}, c.steps...) {
			ts.Exec(step, queue)
		}
	}
	ts.RefreshStats()
	families := ts.Scrape()
	tasks := apitest.DecodeOK[wire.TaskStatsPage](t, ts.Get("/api/v1/stats/tasks?sort=pending")).Tasks
	require.Len(t, tasks, len(cases))
	for i, task := range tasks {
		require.EqualValues(t, cases[task.Queue].jobs, apitest.Sample(t, families, rule[1], "queue="+task.Queue, "health="+task.Health.State), task.Queue)
		require.EqualValues(t, cases[task.Queue].jobs, apitest.Sample(t, families, "queen_jobs_without_worker", "queue="+task.Queue), task.Queue)
		require.Equal(t, cases[task.Queue].jobs > 0, task.Health.State == rule[2], task.Queue)
		require.Equal(t, cases[task.Queue].jobs > 0, task.WithoutWorker, task.Queue)
		require.Equal(t, i < 4, task.WithoutWorker, "those without a worker come first")
	}
}

// The histograms and the history include workers over HTTP and SQL, and the push counters a job from a transaction.
func TestSeriesOfJobs(t *testing.T) {
	t.Parallel()
	ts := withoutScrapeCache(apitest.NewServer(t))
	ts.Exec(`SELECT queen.define_job_queue_v1('task', '{}')`)
	ts.RefreshStats()
	ts.PushOne("task", "p", `1`)
	ts.Exec(`SELECT queen.enqueue_v1('task', '2', 'p')`)
	ts.Exec(`SELECT queen.log_move_arrivals_step_v1()`)
	ts.Exec(`UPDATE queen.log_segments SET created_at = created_at - interval '20 minutes'`)
	ts.AckAll(ts.Take("task", "batch=1"), "completed")
	ts.Exec(`SELECT queen.ack_v1(p.partition_id, ARRAY[p.transaction_id], p.lease_id, NULL, 'dlq') FROM queen.pop_v2('task', 1) p`)
	for range 2 {
		ts.RefreshStats()
		ts.FlushMetrics()
	}
	families := ts.Scrape()
	require.EqualValues(t, 2, apitest.Sample(t, families, "queen_cluster_push_messages_total", "scope=cluster"))
	for result, want := range map[string]int{"completed": 1, "retried": 0, "failed": 1} {
		require.EqualValues(t, want, apitest.Sample(t, families, "queen_jobs_attempts_total", "queue=task", "result="+result), result)
	}
	require.EqualValues(t, 1, families["queen_jobs_run_seconds"].Metric[0].Histogram.GetSampleCount())
	for _, bucket := range families["queen_jobs_wait_seconds"].Metric[0].Histogram.Bucket {
		require.Equal(t, bucket.GetUpperBound() > 1200, bucket.GetCumulativeCount() == 2, bucket)
		require.Positive(t, ts.QueryInt(`SELECT count(*) FROM unnest(queen._duration_bounds() || 'Infinity'::float8) b WHERE b = $1`, bucket.GetUpperBound()), bucket)
	}

	history := apitest.DecodeOK[wire.TaskHistory](t, ts.Get("/api/v1/stats/task-history?queue=task&seconds=3600"))
	require.EqualValues(t, []int64{60, 1, 1}, []int64{int64(history.StepSeconds), history.Total.Completed, history.Total.Failed})
	require.InEpsilon(t, 1200, history.Total.WaitSeconds.P50, 0.28)
	require.Equal(t, http.StatusNotFound, ts.Get("/api/v1/stats/task-history?queue=absent").Status)
	require.Equal(t, http.StatusBadRequest, ts.Get("/api/v1/stats/tasks?sort=size").Status)
}

// No server sees a consumer that uses SQL, so the alert and the count must come from the database.
func TestConsumersThatUseSQLCount(t *testing.T) {
	t.Parallel()
	rules, err := os.ReadFile("../../../alerts.yaml")
	require.NoError(t, err)
	rule := regexp.MustCompile(`RegentNobodyConsumes\s+expr: (.*)`).FindStringSubmatch(string(rules))[1]
	require.Contains(t, rule, "(queen_group_idle_seconds) > 300")
	require.NotContains(t, rule, "pop_messages")

	ts := withoutScrapeCache(apitest.NewServer(t))
	const consume = `SELECT queen.pop_v2('events', $1, $2, p_auto_ack => true, p_subscription_mode => 'all')`
	ts.Exec(`SELECT queen.push_many_v2('events', '{1,2,3,4}', '{p}')`)
	ts.Exec(consume, 1, "stopped")
	ts.Exec(consume, 1, "polling")
	ts.Exec(`SELECT queen.pop_v2('events', 1, 'slow', p_lease_seconds => 7200, p_subscription_mode => 'all')`)
	ts.Exec(`UPDATE queen.group_activity SET last_active_at = now() - interval '1 hour'`)
	ts.Exec(consume, 2, "polling")
	ts.RefreshStats()
	// The cursors, which have the counts of a group, go with their partition.
	ts.Exec(`UPDATE queen.log_consumers SET total_consumed = 0`)
	ts.RefreshStats()
	ts.Exec(consume, 1, "polling")
	ts.RefreshStats()
	families := ts.Scrape()
	for group, consumed := range map[string]int{"stopped": 1, "polling": 4, "slow": 0} {
		require.EqualValues(t, consumed, apitest.Sample(t, families, "queen_group_consumed_messages_total", "queue=events", "group="+group), group)
		require.Equal(t, group == "stopped", apitest.Sample(t, families, "queen_group_idle_seconds", "queue=events", "group="+group) > 300, group)
	}
}

func TestSeriesOfDueAndDroppedJobs(t *testing.T) {
	t.Parallel()
	ts := withoutScrapeCache(apitest.NewServer(t))
	ts.Exec(`SELECT queen.define_job_queue_v1(q, '{}') FROM unnest('{task,idle}'::text[]) q`)
	ts.Exec(`SELECT queen.enqueue_many_v1('task', '{1,2,3,4,5}', '[{}, {}, {"delayMs": 3600000}, {"delayMs": 3600000}, {"expiresAt": "2020-01-01T00:00:00Z"}]')`)
	ts.Exec(`SELECT queen.cancel_jobs_step_v1('{"task": "task", "state": "scheduled"}')`)
	ts.RefreshStats()
	families := ts.Scrape()
	require.EqualValues(t, 2, apitest.Sample(t, families, "queen_jobs_due_or_running", "queue=task"))
	require.Zero(t, apitest.Sample(t, families, "queen_jobs_due_or_running", "queue=idle"), "an autoscaler needs a value")
	for reason, want := range map[string]int{"canceled": 2, "expired": 1, "deleted": 0} {
		require.EqualValues(t, want, apitest.Sample(t, families, "queen_jobs_dropped_total", "queue=task", "reason="+reason), reason)
	}
}
