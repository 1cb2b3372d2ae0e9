/*
 * Reports the 100 tasks whose problems affect the most jobs. This is the only warning about such a problem: other checks leave
 * out a missing worker, and add their details as notes.
 *
 * A missing worker is only a note for three minutes, which a deployment may take. That does not apply to a task that has never had
 * one while other groups read its queue, which then grows although all of its consumers keep up.
 *
 * Bounds:    the stored counts, recent history and workers of each task.
 */
CREATE OR REPLACE FUNCTION queen._doctor_task_health(p_tenant_id uuid) RETURNS SETOF queen.doctor_row
LANGUAGE sql VOLATILE AS $$
    SELECT 'task health',
        CASE WHEN (t.health).state = 'no_worker' AND (t.health).delay_seconds < 180 AND NOT (w.is_new AND w.is_shared) THEN 'note'
            ELSE 'warning' END,
        (SELECT queen._queue_label(q) FROM queen.queues q WHERE q.id = t.queue_id),
        format('%s: %s. %s', replace((t.health).state, '_', ' '), (t.health).reason, CASE (t.health).state
            WHEN 'no_worker' THEN CASE
                WHEN w.is_new AND w.is_shared
                    THEN 'It has never had one. Start one, or use regent task detach if only other groups are meant '
                    'to read the queue'
                WHEN w.is_new THEN 'It has never had one. Start one, or check the name of the task'
                ELSE 'Start one, or pause the task. If the task has been removed, delete its queue' END
            WHEN 'failing' THEN 'regent task errors and regent dlq summary show the causes'
            WHEN 'stuck' THEN 'regent job list --state running,retrying shows the jobs'
            WHEN 'expiring' THEN 'Add workers, raise their concurrency or the task''s limits, or give the jobs more time'
            ELSE 'Add workers, or raise their concurrency' END),
        NULL::text
    FROM queen._judged_tasks(p_tenant_id) t
    CROSS JOIN LATERAL (
        -- is_new: no worker has ever popped. is_shared: another group is subscribed to the queue.
        SELECT (SELECT true FROM queen.group_activity a
                WHERE a.queue_id = t.queue_id AND a.consumer_group = t.consumer_group AND a.popped_at IS NOT NULL LIMIT 1) IS NULL,
            (SELECT true FROM queen.consumer_groups_metadata m
                WHERE m.queue_id = t.queue_id AND m.consumer_group <> t.consumer_group LIMIT 1) IS NOT NULL
    ) w (is_new, is_shared)
    WHERE (t.health).affected > 0
    ORDER BY (t.health).affected DESC, t.queue
    LIMIT 100
$$;

-- Returns the severity of a finding about a group's messages: note if _doctor_task_health warns of its task, or else warning.
CREATE OR REPLACE FUNCTION queen._detail_severity(r_queue queen.queues, p_group text) RETURNS text
LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN CASE WHEN r_queue.kind = 'task' AND queen._affected_jobs(r_queue.id, p_group) > 0
        AND queen._restriction(r_queue.id, p_group) IS DISTINCT FROM 'paused' THEN 'note' ELSE 'warning' END;
END $$;
