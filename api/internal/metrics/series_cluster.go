package metrics

import "regent.local/regent/db"

// writeCluster writes the totals of all servers.
func writeCluster(e *exposition, r *db.ClusterMetricsRow) {
	const scope, help = `scope="cluster"`, "Lifetime total of all servers. Every server reports it, so take the maximum, not the sum."
	for _, c := range []struct {
		name  string
		value int64
	}{
		{"push_requests", r.PushRequests}, {"pop_requests", r.PopRequests}, {"ack_requests", r.AckRequests},
		{"push_messages", r.PushMessages}, {"pop_messages", r.PopMessages}, {"ack_messages", r.AckMessages},
		{"transactions", r.Transactions}, {"db_errors", r.DbErrors}, {"dlq", r.Dlq},
	} {
		f := series{"queen_cluster_" + c.name + "_total", counter, help}
		e.family(f)
		e.sample(f.name, scope, float64(c.value))
	}
	e.family(series{"queen_cluster_ack_total", counter, help})
	e.sample("queen_cluster_ack_total", scope+`,result="success"`, float64(r.AckSuccess))
	e.sample("queen_cluster_ack_total", scope+`,result="failed"`, float64(r.AckFailed))
	e.family(series{"queen_dlq_depth", gauge, "Dead letters, as of the last statistics refresh."})
	e.sample("queen_dlq_depth", scope, float64(r.DeadLetters))
	e.family(series{"queen_retained_bytes", gauge, "Stored size of the payloads of all queues, as of the last measurement."})
	e.sample("queen_retained_bytes", scope, float64(r.RetainedBytes))
	e.family(series{"queen_stats_age_seconds", gauge, "Age of the stored counts of the queue that was counted longest ago; -1 before the first statistics refresh."})
	e.sample("queen_stats_age_seconds", scope, float64(r.StatsAge))
}

// writeTasks writes the state of the maintenance tasks.
func writeTasks(e *exposition, rows []db.MaintenanceStatusRow) {
	task := func(r *db.MaintenanceStatusRow) string { return label("task", r.Task) }
	each(e, series{"queen_task_enabled", gauge, "Whether the maintenance task may run: 0 while it is paused."}, rows,
		func(r *db.MaintenanceStatusRow) (string, float64, bool) { return task(r), boolValue(r.Enabled), true })
	each(e, series{"queen_task_overdue_seconds", gauge, "How long the task has been due without running."}, rows,
		func(r *db.MaintenanceStatusRow) (string, float64, bool) {
			return task(r), float64(r.OverdueSeconds), true
		})
	each(e, series{"queen_task_runs_total", counter, "Runs of the task that succeeded, across all servers: take the maximum, not the sum."}, rows,
		func(r *db.MaintenanceStatusRow) (string, float64, bool) {
			return task(r), float64(r.Runs), r.LastDurationMs != nil
		})
	each(e, series{"queen_task_duration_seconds", gauge, "Duration of the last successful run."}, rows,
		func(r *db.MaintenanceStatusRow) (string, float64, bool) {
			if r.LastDurationMs == nil {
				return "", 0, false
			}
			return task(r), float64(*r.LastDurationMs) / 1000, true
		})
}
