/*
 * Reports the tasks whose group holds messages and has never had a worker. If only other groups read such a queue, it
 * grows although all its consumers keep up. Without other groups, the first worker is given five minutes to start.
 *
 * Bounds:    the tasks, and as _group_holds for those that have had no worker.
 */
CREATE OR REPLACE FUNCTION queen._doctor_unstarted_tasks(p_tenant_id uuid) RETURNS SETOF queen.doctor_row
LANGUAGE sql VOLATILE AS $$
    WITH unstarted AS MATERIALIZED (
        SELECT q AS queue, g.name AS consumer_group
        FROM queen.queue_definitions d
        JOIN queen.queues q ON q.id = d.queue_id AND q.deleted_at IS NULL
        CROSS JOIN LATERAL queen._definition_group(d.definition) g (name)
        WHERE (p_tenant_id IS NULL OR d.tenant_id = p_tenant_id) AND NOT EXISTS (
            SELECT FROM queen.group_activity a WHERE a.queue_id = q.id AND a.consumer_group = g.name AND a.popped_at IS NOT NULL)
    )
    SELECT 'unstarted tasks', 'warning', queen._queue_label(u.queue),
        format('group %s of its task has never had a worker, and holds %s since %s. Start a worker, or delete that group '
            'if only other groups are meant to read the queue', to_json(u.consumer_group),
            queen._pluralize(h.messages, 'job'), queen._utc(h.since)),
        NULL::text
    FROM queen._group_holds(ARRAY(SELECT x.queue FROM unstarted x), true) h
    JOIN unstarted u ON (u.queue).id = h.queue_id AND u.consumer_group = h.consumer_group
    WHERE h.since < now() - queen._lapse_period() OR EXISTS (
        SELECT FROM queen.consumer_groups_metadata m WHERE m.queue_id = h.queue_id AND m.consumer_group <> u.consumer_group)
$$;
