/*
 * Reports the queues that are tasks, but may be meant as logs: those on which a task of release 8 or earlier runs beside
 * another program, and those that an enqueue has made a task although only other groups read them.
 *
 * Bounds:    the queues, and three lookups for each task.
 */
CREATE OR REPLACE FUNCTION queen._doctor_kinds(p_tenant_id uuid) RETURNS SETOF queen.doctor_row
LANGUAGE sql VOLATILE AS $$
    SELECT 'task or log', 'warning', queen._queue_label(q),
        format('%s. If the queue should be a log, run: regent task detach %s', CASE WHEN k.shares
            THEN format('its task runs on the log of another program, whose messages are jobs too, and leaves order and retention as they '
                'are. To give the queue to the task, run: regent task adopt %s', q.name)
            ELSE 'an enqueue has made it a task, but only other groups read it, so its jobs are kept until a worker starts' END, q.name),
        NULL::text
    FROM queen.queues q
    CROSS JOIN LATERAL (SELECT queen._shares_log(q) AS shares OFFSET 0) k
    WHERE q.kind = 'task' AND q.deleted_at IS NULL AND (p_tenant_id IS NULL OR q.tenant_id = p_tenant_id)
      -- It shares a log. Or no task has defined it (records_completions), and none of the groups that have popped, apart
      -- from feeds, is one that workers use.
      AND (k.shares OR (NOT q.records_completions AND (
        SELECT bool_and(a.consumer_group NOT IN ('__QUEUE_MODE__', 'tasks')) FROM queen.group_activity a
        WHERE a.queue_id = q.id AND a.popped_at IS NOT NULL AND NOT starts_with(a.consumer_group, queen._feed_group('')))))
$$;
