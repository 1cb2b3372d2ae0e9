/*
 * Purpose:     how what a browse looks at is consumed: by consumers without a group, by how many named groups.
 * Locks:       none.  Isolation: any.
 * Volatility:  STABLE.
 * Bounds:      the consumers of at most 10000 partitions.
 * Idempotency: reads only.
 * Raises:      nothing.
 * Source:      spec 4.8 (mode).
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
    FROM queen._browsed(queen._tenant(p_tenant_id), p_queue, p_partition, p_namespace, p_task, '-infinity') l
    JOIN queen.log_consumers c ON c.partition_id = l.id
$$;
COMMENT ON FUNCTION queen.message_mode_v1(text, text, text, text, uuid) IS
'How queues are consumed: whether without a group, and by how many named groups.';
REVOKE ALL ON FUNCTION queen.message_mode_v1(text, text, text, text, uuid) FROM PUBLIC;
