/*
 * Tells a server which of a worker's tasks should get a slot first. Each queue has one result, in order: high, normal or low,
 * or an empty text if its jobs have no priorities of their own.
 *
 * Bounds:    for each queue, its spread partitions and its oldest 1,000 arrivals.
 * Raises:    QN400 for mismatched arrays; QN403 for a tenant that the role may not use.
 */
CREATE OR REPLACE FUNCTION queen.log_list_priorities_v1(
    p_queues text[],
    p_consumer_groups text[],
    p_tenant_ids uuid[]
) RETURNS SETOF text
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
AS $$
BEGIN
    PERFORM queen._check_lengths('p_queues', queen._list_length(p_queues), queen._list_length(p_consumer_groups),
        queen._list_length(p_tenant_ids));
    RETURN QUERY
    SELECT coalesce((
        SELECT queen._ready_priority(q.id, task.consumer_group)
        FROM queen._named_queue(queen._tenant(task.tenant_id), task.queue) q WHERE NOT q.ordered), '')
    FROM unnest(p_queues, p_consumer_groups, p_tenant_ids) WITH ORDINALITY task (queue, consumer_group, tenant_id, position)
    ORDER BY task.position;
END $$;
COMMENT ON FUNCTION queen.log_list_priorities_v1(text[], text[], uuid[]) IS
'Returns, for each queue and group, the highest priority among the jobs that are ready. Takes no lease.';
