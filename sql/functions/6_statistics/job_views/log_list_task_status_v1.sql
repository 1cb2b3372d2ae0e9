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
    SELECT t.queue, CASE WHEN n.is_counted OR t.paused THEN (t.health).state END,
        (SELECT count(*) FROM queen.log_timers x WHERE x.tenant_id = v_tenant AND x.queue = t.queue),
        (t.counts).pending, (t.counts).running, (t.counts).retrying, (t.counts).postponed, CASE WHEN n.is_counted THEN t.dead_letters END,
        (t.counts).canceled, (t.counts).completed, t.workers, (t.health).reason, CASE WHEN n.is_counted THEN (t.health).delay_seconds::bigint END,
        c.max_concurrency, c.rate_messages, c.rate_seconds, l.concurrency, l.rate_messages, l.rate_seconds,
        (SELECT min(s.next_at) FROM queen.schedules s WHERE s.tenant_id = v_tenant AND s.queue = t.queue AND s.fire_at IS NOT NULL),
        (t.counts).approximate IS TRUE, CASE WHEN n.is_counted THEN t.counted_at END
    FROM queen._judged_tasks(v_tenant) t
    CROSS JOIN LATERAL (SELECT (t.counts).queue_id IS NOT NULL) n (is_counted)
    CROSS JOIN LATERAL queen._controls(t.queue_id, t.consumer_group) c
    CROSS JOIN LATERAL queen._partition_controls(t.queue_id, t.consumer_group) l
    ORDER BY t.queue COLLATE "C";
END $$;
COMMENT ON FUNCTION queen.log_list_task_status_v1() IS 'Returns the rows of the view task_status.';
