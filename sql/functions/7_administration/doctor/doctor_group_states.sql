/*
 * Reports the groups whose state needed attention at the last statistics refresh: the 100 with the oldest pending
 * messages. Other checks report tasks, and stuck groups with the message concerned.
 *
 * Isolation: any; one statement.
 * Bounds:    one row per group and queue.
 */
CREATE OR REPLACE FUNCTION queen._doctor_group_states(p_tenant_id uuid) RETURNS SETOF queen.doctor_row
LANGUAGE sql VOLATILE AS $$
    SELECT
        'group state', 'note', format('group %s on %s', g.consumer_group, queen._queue_label(q)),
        format('the group is %s: %s pending in %s, with a lag of %s s', s.state, queen._pluralize(g.lag, 'message'),
            queen._pluralize(g.lagging_partitions, 'partition'),
            queen._lag_seconds(g.oldest_pending_at, c.last_computed_at)),
        NULL::text
    FROM queen.group_stats g
    JOIN queen.queues q ON q.id = g.queue_id
    JOIN queen.stats c ON c.queue_id = g.queue_id
    CROSS JOIN LATERAL queen._group_state(g, c.last_computed_at) s
    WHERE q.deleted_at IS NULL AND (p_tenant_id IS NULL OR q.tenant_id = p_tenant_id)
      AND s.needs_attention AND s.state <> 'stuck'
      AND NOT EXISTS (SELECT FROM queen.task_counts t WHERE t.queue_id = g.queue_id AND t.consumer_group = g.consumer_group)
    ORDER BY g.oldest_pending_at, g.queue_id, g.consumer_group
    LIMIT 100
$$;
