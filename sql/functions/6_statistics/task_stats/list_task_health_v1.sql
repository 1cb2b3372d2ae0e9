/*
 * Returns the health of tasks for Prometheus. Of the tasks of different tenants that have the same name, it takes the worst,
 * and adds up their jobs.
 *
 * Bounds:    the stored counts, recent history and workers of each task; one row for each group, and the functions of
 *            p_max_rows tasks.
 */
CREATE OR REPLACE FUNCTION queen.list_task_health_v1(p_max_rows integer DEFAULT 1000) RETURNS json
LANGUAGE plpgsql STABLE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp AS $$
DECLARE
    -- NULL stands for all tenants. The default tenant, whose id ends in 1, sees them all.
    v_tenant uuid := CASE WHEN NOT queen._sees_all_tenants() THEN nullif(queen._current_tenant(), '00000000-0000-0000-0000-000000000001') END;
    v_lags jsonb := queen._other_groups_lags(v_tenant);
BEGIN
    RETURN to_json(ARRAY(
        SELECT json_build_object('queue', t.queue, 'consumerGroup', t.consumer_group, 'state', (t.health).state,
            'affectedJobs', (t.health).affected, 'delaySeconds', (t.health).delay_seconds, 'otherLagSeconds', coalesce(v_lags -> t.queue, '0'),
            'dueOrRunning', t.due_or_running, 'canceled', e.canceled, 'expired', e.expired, 'deleted', e.deleted,
            'functions', ARRAY(
                SELECT json_build_object('name', h.function_name, 'completed', sum(h.completed), 'retried', sum(h.retried),
                    'failed', sum(h.failed), 'runSeconds', sum(h.run_seconds))
                FROM queen.task_history h WHERE h.queue_id = ANY (t.queue_ids) AND h.function_name IS NOT NULL
                GROUP BY h.function_name ORDER BY h.function_name LIMIT 200))
        FROM (
            SELECT DISTINCT ON (x.queue) x.*, array_agg(x.queue_id) OVER (PARTITION BY x.queue) AS queue_ids,
                sum(queen._due_or_running(x.counts, x.paused)) OVER (PARTITION BY x.queue) AS due_or_running
            FROM queen._judged_tasks(v_tenant) x ORDER BY x.queue, (x.health).affected DESC, (x.health).delay_seconds DESC) t
        CROSS JOIN LATERAL (
            SELECT coalesce(sum(h.canceled), 0) AS canceled, coalesce(sum(h.expired), 0) AS expired, coalesce(sum(h.deleted), 0) AS deleted
            FROM queen.task_history h WHERE h.subject_id = ANY (t.queue_ids) AND h.step_seconds = queen._totals_step()) e
        ORDER BY (t.health).affected DESC, t.due_or_running > 0 DESC, t.lag_seconds DESC, t.queue
        LIMIT greatest(p_max_rows, 0)));
END $$;
COMMENT ON FUNCTION queen.list_task_health_v1(integer) IS
'Returns the health of up to p_max_rows tasks, the worst first, with their due or running jobs, the totals of those that have '
'ended without a run, and the totals of the Django tasks that share their queues.';

-- Returns an object with the highest lag of each queue among the groups that are neither paused nor the workers of a task.
CREATE OR REPLACE FUNCTION queen._other_groups_lags(p_tenant_id uuid) RETURNS jsonb
LANGUAGE sql STABLE AS $$
    SELECT jsonb_object_agg(l.name, l.seconds)
    FROM (
        SELECT q.name, queen._lag_seconds(min(g.oldest_pending_at), statement_timestamp()) AS seconds
        FROM queen.group_stats g JOIN queen.queues q ON q.id = g.queue_id
        WHERE g.lag > 0 AND q.deleted_at IS NULL AND (p_tenant_id IS NULL OR q.tenant_id = p_tenant_id)
          AND NOT EXISTS (SELECT FROM queen.task_counts c WHERE c.queue_id = g.queue_id AND c.consumer_group = g.consumer_group)
          AND CASE WHEN q.has_controls THEN (SELECT c.paused_at FROM queen._controls(q.id, g.consumer_group) c) END IS NULL
        GROUP BY q.name
    ) l
$$;
