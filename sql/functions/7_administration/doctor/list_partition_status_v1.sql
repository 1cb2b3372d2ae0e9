/*
 * Returns the current counts of each partition, as in partition_status, optionally for one queue.
 *
 * Isolation: any; one statement.
 * Bounds:    partitions x groups; five segment lookups per partition; the dead letters.
 * Raises:    QN403 if the session may not act for the given tenant.
 */
CREATE OR REPLACE FUNCTION queen.list_partition_status_v1(
    p_queue text DEFAULT NULL,
    p_tenant_id uuid DEFAULT NULL
) RETURNS SETOF queen.partition_status_row
LANGUAGE sql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp AS $$
    SELECT p.* FROM queen._partition_counts(queen._tenant(p_tenant_id), p_queue) p ORDER BY p.queue, p.partition
$$;
COMMENT ON FUNCTION queen.list_partition_status_v1(text, uuid) IS
'Returns the current counts of each partition, as in partition_status, optionally for one queue.';
