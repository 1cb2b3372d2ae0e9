/*
 * Marks consumer groups as active on queues, selected by name, or by namespace and task if the name is null. Activity
 * recorded within the last second is not updated.
 *
 * Locks:     unlocked rows of group_activity. Never waits.
 * Isolation: READ COMMITTED.
 * Bounds:    a few index lookups per element and matching queue.
 * Raises:    QN400 for malformed arrays or arrays of unequal length; QN403 if the session may not act for the given
 *            tenant.
 */
CREATE OR REPLACE FUNCTION queen.log_touch_groups_v1(
    p_queues text[],
    p_namespaces text[],
    p_tasks text[],
    p_consumer_groups text[],
    p_tenant_ids uuid[]
) RETURNS void
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
AS $$
BEGIN
    PERFORM queen._check_lengths('p_queues', queen._list_length(p_queues), queen._list_length(p_namespaces),
        queen._list_length(p_tasks), queen._list_length(p_consumer_groups), queen._list_length(p_tenant_ids));
    PERFORM queen._touch_group(x.id, x.grp, 0, p_waits => true)
    FROM (
        SELECT q.id, w.grp
        FROM unnest(p_queues, p_consumer_groups, p_tenant_ids) w (queue, grp, tenant)
        JOIN queen.queues q ON q.tenant_id = queen._tenant(w.tenant) AND q.name = w.queue AND q.deleted_at IS NULL
        UNION
        SELECT l.id, w.grp
        FROM unnest(p_queues, p_namespaces, p_tasks, p_consumer_groups, p_tenant_ids) w (queue, namespace,
            task, grp, tenant)
        CROSS JOIN LATERAL queen._labelled(queen._tenant(w.tenant), w.namespace, w.task) l
        WHERE w.queue IS NULL
    ) x;
END $$;
COMMENT ON FUNCTION queen.log_touch_groups_v1(text[], text[], text[], text[], uuid[]) IS
'Marks consumer groups as active on queues, selected by name, or by namespace and task if the name is null. A server '
'calls it every minute for its waiting pops.';
