/*
 * Returns the rows of task_status. It has the stored counts, because the health is judged by them.
 *
 * Isolation: any; one statement.
 * Bounds:    the stored counts, recent history, workers, timers and schedules of the tenant's tasks.
 * Raises:    QN403 if the role has lost its tenant mapping.
 */
CREATE OR REPLACE FUNCTION queen.log_list_task_status_v1() RETURNS SETOF queen._task_status_row
LANGUAGE plpgsql STABLE SECURITY DEFINER ROWS 100
SET search_path = queen, pg_catalog, pg_temp AS $$
DECLARE
    v_tenant uuid := queen._tenant(p_tenant_id => NULL);
BEGIN
    RETURN QUERY
    SELECT task.queue, CASE WHEN refresh.is_counted OR task.paused THEN (task.health).state END AS health,
        (SELECT count(*) FROM queen.log_timers x WHERE x.tenant_id = v_tenant AND x.queue = task.queue) AS scheduled,
        (task.counts).pending, (task.counts).running, (task.counts).retrying, (task.counts).postponed,
        CASE WHEN refresh.is_counted THEN task.dead_letters END, (task.counts).canceled, (task.counts).completed,
        task.workers, (task.health).reason, CASE WHEN refresh.is_counted THEN (task.health).delay_seconds::bigint END,
        limits.max_concurrency, limits.rate_messages, limits.rate_seconds, key_limits.concurrency,
        key_limits.rate_messages, key_limits.rate_seconds,
        (SELECT min(s.next_at) FROM queen.schedules s
            WHERE s.tenant_id = v_tenant AND s.queue = task.queue AND s.fire_at IS NOT NULL) AS next_periodic_at,
        (task.counts).approximate IS TRUE, CASE WHEN refresh.is_counted THEN task.counted_at END
    FROM queen._judged_tasks(v_tenant) task
    CROSS JOIN LATERAL (SELECT (task.counts).queue_id IS NOT NULL) refresh (is_counted)
    CROSS JOIN LATERAL queen._controls(task.queue_id, task.consumer_group) limits
    CROSS JOIN LATERAL queen._partition_controls(task.queue_id, task.consumer_group) key_limits
    ORDER BY task.queue COLLATE "C";
END $$;
COMMENT ON FUNCTION queen.log_list_task_status_v1() IS 'Returns the rows of the view task_status.';
