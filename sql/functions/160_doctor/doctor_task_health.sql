/*
 * Reports the 100 tasks whose problems affect the most jobs. A missing worker is only a note for three minutes, which a
 * deployment may take.
 *
 * Bounds:    as _task_states and _task_health.
 */
CREATE OR REPLACE FUNCTION queen._doctor_task_health(p_tenant_id uuid) RETURNS SETOF queen.doctor_row
LANGUAGE sql VOLATILE AS $$
    SELECT 'task health', CASE WHEN (t.health).state = 'no_worker' AND (t.health).delay_seconds < 180 THEN 'note' ELSE 'warning' END,
        (SELECT queen._queue_label(q) FROM queen.queues q WHERE q.id = t.queue_id),
        format('%s: %s. %s', replace((t.health).state, '_', ' '), (t.health).reason, CASE (t.health).state
            WHEN 'no_worker' THEN 'Start one, or pause the task'
            WHEN 'failing' THEN 'regent task errors and regent dlq summary show the causes'
            WHEN 'stuck' THEN 'regent job list --state running,retrying shows the jobs'
            ELSE 'Add workers, or raise their concurrency' END),
        NULL::text
    FROM queen._judged_tasks(p_tenant_id) t
    WHERE (t.health).affected > 0
    ORDER BY (t.health).affected DESC, t.queue
    LIMIT 100
$$;
