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
        'group state', 'note', format('group %s on %s', counts.consumer_group, queen._queue_label(queue)),
        format('the group is %s: %s pending in %s, with a lag of %s s', judged.state, queen._pluralize(counts.lag, 'message'),
            queen._pluralize(counts.lagging_partitions, 'partition'),
            queen._lag_seconds(counts.oldest_pending_at, refresh.last_computed_at)),
        NULL::text
    FROM queen.group_stats counts
    JOIN queen.queues queue ON queue.id = counts.queue_id
    JOIN queen.stats refresh ON refresh.queue_id = counts.queue_id
    CROSS JOIN LATERAL queen._group_state(counts, refresh.last_computed_at) judged
    WHERE queue.deleted_at IS NULL AND (p_tenant_id IS NULL OR queue.tenant_id = p_tenant_id)
      AND judged.needs_attention AND judged.state <> 'stuck'
      AND NOT EXISTS (SELECT FROM queen.task_counts t
          WHERE t.queue_id = counts.queue_id AND t.consumer_group = counts.consumer_group)
    ORDER BY counts.oldest_pending_at, counts.queue_id, counts.consumer_group
    LIMIT 100
$$;
