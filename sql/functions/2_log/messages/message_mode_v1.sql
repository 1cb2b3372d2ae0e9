/*
 * Reports whether the matching partitions have consumers without a group, and how many named groups consume them.
 *
 * Bounds:    the consumers of at most 10000 partitions, and the subscriptions of the matching queues.
 */
CREATE OR REPLACE FUNCTION queen.message_mode_v1(
    p_queue text DEFAULT NULL,
    p_partition text DEFAULT NULL,
    p_namespace text DEFAULT NULL,
    p_task text DEFAULT NULL,
    p_tenant_id uuid DEFAULT NULL
) RETURNS SETOF queen.message_mode_row
LANGUAGE sql STABLE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp AS $$
    SELECT coalesce(bool_or(c.consumer_group = '__QUEUE_MODE__'), false),
           count(DISTINCT c.consumer_group) FILTER (WHERE c.consumer_group <> '__QUEUE_MODE__')
    FROM (
        SELECT k.consumer_group
        FROM queen._matching_partitions(queen._tenant(p_tenant_id), p_queue, p_partition, p_namespace,
            p_task, '-infinity') l
        CROSS JOIN LATERAL (SELECT x.consumer_group FROM queen.log_consumers x WHERE x.partition_id = l.id OFFSET 0) k
        UNION ALL
        -- A subscribed group reads every partition, including those that it has not started.
        SELECT m.consumer_group
        FROM queen._labelled(queen._tenant(p_tenant_id), p_namespace, p_task) q
        JOIN queen.consumer_groups_metadata m ON m.queue_id = q.id
        WHERE (p_queue IS NULL OR q.name = p_queue COLLATE "C")
          AND m.partition_name = '' AND m.namespace = '' AND m.task = ''
    ) c
$$;
COMMENT ON FUNCTION queen.message_mode_v1(text, text, text, text, uuid) IS
'Reports whether the matching partitions have consumers without a group, and how many named groups consume them.';
