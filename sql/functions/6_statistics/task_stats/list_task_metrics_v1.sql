/*
 * Returns the series of tasks for Prometheus. Like list_lag_v1, it merges the queues of different tenants that have the
 * same name. p_bounds must be among _duration_bounds.
 *
 * Bounds:    a few lookups for each task, the tasks of each worker, and the histograms of p_max_rows tasks.
 */
CREATE OR REPLACE FUNCTION queen.list_task_metrics_v1(p_bounds double precision[], p_max_rows integer DEFAULT 1000)
RETURNS SETOF queen.task_metrics_row
LANGUAGE sql STABLE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp AS $$
    SELECT queen._check_lengths('p_bounds', queen._list_length(p_bounds));
    SELECT t.queue, t.workers, t.without_worker, t.completed, t.retried, t.failed,
        queen._cumulative_counts(queen._add_histograms(t.waits), p_bounds), t.wait_seconds,
        queen._cumulative_counts(queen._add_histograms(t.runs), p_bounds), t.run_seconds, t.series
    FROM (
        SELECT s.queue, sum(s.workers)::bigint AS workers,
            coalesce(sum(s.pending) FILTER (WHERE s.without_worker), 0)::bigint AS without_worker,
            coalesce(sum(h.completed), 0)::bigint AS completed, coalesce(sum(h.retried), 0)::bigint AS retried,
            coalesce(sum(h.failed), 0)::bigint AS failed, array_agg(h.waits) AS waits, array_agg(h.runs) AS runs,
            coalesce(sum(h.wait_seconds), 0) AS wait_seconds, coalesce(sum(h.run_seconds), 0) AS run_seconds,
            count(*) OVER () AS series
        -- NULL stands for all tenants. The default tenant, whose id ends in 1, sees them all.
        FROM queen._task_states(CASE WHEN NOT queen._sees_all_tenants()
            THEN nullif(queen._current_tenant(), '00000000-0000-0000-0000-000000000001') END) s
        LEFT JOIN LATERAL (SELECT * FROM queen.task_history x
            WHERE x.subject_id = s.queue_id AND x.step_seconds = queen._totals_step() OFFSET 0) h ON true
        GROUP BY s.queue
        ORDER BY without_worker DESC, completed DESC, s.queue
        LIMIT greatest(p_max_rows, 0)
    ) t
$$;
COMMENT ON FUNCTION queen.list_task_metrics_v1(double precision[], integer) IS
'Returns the totals and histograms of up to p_max_rows tasks: first those without a worker, and then the busiest.';
