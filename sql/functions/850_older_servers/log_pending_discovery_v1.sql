-- Calls log_pending_v1 for all queues with the given labels. A queue on which a named group is not registered counts as
-- pending even when empty, so that the group subscribes before messages arrive.
CREATE OR REPLACE FUNCTION queen.log_pending_discovery_v1(
    p_namespaces text[],
    p_tasks text[],
    p_consumer_groups text[],
    p_tenant_ids uuid[]
) RETURNS SETOF integer
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
AS $$
BEGIN
    PERFORM queen._check_lengths('p_namespaces', queen._list_length(p_namespaces), queen._list_length(p_tasks),
        queen._list_length(p_consumer_groups), queen._list_length(p_tenant_ids));
    RETURN QUERY
    SELECT (w.ord - 1)::integer
    FROM unnest(p_namespaces, p_tasks, p_consumer_groups, p_tenant_ids)
        WITH ORDINALITY w (namespace, task, consumer_group, tenant, ord)
    CROSS JOIN LATERAL (
        SELECT array_agg(q.name) AS names, ARRAY[count(*)::integer] AS size, bool_or(NOT EXISTS (
            SELECT FROM queen.consumer_groups_metadata m
            WHERE m.tenant_id = q.tenant_id AND m.consumer_group = w.consumer_group AND m.queue_id = q.id
              AND m.partition_name = '' AND m.namespace = '' AND m.task = '')) AS is_unregistered
        FROM queen._labelled(queen._tenant(w.tenant), w.namespace, w.task) q
    ) l
    WHERE l.is_unregistered AND w.consumer_group COLLATE "C" <> '__QUEUE_MODE__' OR EXISTS (
        SELECT FROM queen.log_pending_v1(l.names, array_fill(NULL::text, l.size), array_fill(w.consumer_group, l.size),
            array_fill(w.tenant, l.size)))
    ORDER BY w.ord;
END $$;
COMMENT ON FUNCTION queen.log_pending_discovery_v1(text[], text[], text[], uuid[]) IS
'Returns the positions of the (namespace, task, group) entries that may have messages to deliver. Takes no lease.';
