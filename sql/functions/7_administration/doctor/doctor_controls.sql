-- Reports the 100 queues and groups that have been paused the longest, because a forgotten pause looks like an outage.
CREATE OR REPLACE FUNCTION queen._doctor_controls(p_tenant_id uuid) RETURNS SETOF queen.doctor_row
LANGUAGE sql VOLATILE AS $$
    SELECT
        'paused', 'note', concat('group ' || g.name || ' on ', queen._queue_label(q)),
        format('paused since %s; %s', queen._utc(p.paused_at), CASE WHEN p.is_reset
            THEN 'a seek or deletion is in progress, which waits for open transactions of the group'
            ELSE 'the statement resumes it' END),
        CASE WHEN p.is_reset THEN 'CALL queen.run_maintenance_v1();'
            WHEN p.consumer_group IS NULL
            THEN format('SELECT queen.resume_queue_v1(%L%s);', q.name, queen._tenant_argument(q))
            ELSE format('SELECT queen.set_group_controls_v1(%L, %L, ''{"paused": false}''%s);', q.name,
                g.name, queen._tenant_argument(q)) END
    FROM queen.queues q
    CROSS JOIN LATERAL (
        -- The pause of the whole queue, those of its groups, and the resets, which pause a group while they last.
        SELECT NULL AS consumer_group, q.paused_at, false AS is_reset
        UNION ALL
        SELECT c.consumer_group, c.paused_at, false FROM queen.group_controls c WHERE c.queue_id = q.id
        UNION ALL
        SELECT r.consumer_group, r.started_at, true FROM queen.group_resets r WHERE r.queue_id = q.id
    ) p
    CROSS JOIN LATERAL (SELECT nullif(p.consumer_group, queen._task_group(q.id))) g (name) -- a task's users know no group
    WHERE q.has_controls AND q.deleted_at IS NULL AND (p_tenant_id IS NULL OR q.tenant_id = p_tenant_id)
      AND p.paused_at IS NOT NULL
    ORDER BY p.paused_at
    LIMIT 100
$$;
