/*
 * Returns the time when the first message at or after an offset was stored. The offset may be below the log start.
 *
 * Bounds:    two index lookups; never scans removed rows.
 */
CREATE OR REPLACE FUNCTION queen.log_oldest_pending_at_v1(
    p_partition_id uuid,
    p_offset bigint
) RETURNS timestamptz
LANGUAGE sql STABLE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp AS $$
    SELECT (SELECT o.at FROM queen._oldest_pending_at(p.id, p.log_start, p_offset) o)
    FROM queen.log_partitions p
    JOIN queen.queues q ON q.id = p.queue_id
    WHERE p.id = p_partition_id AND (q.tenant_id = queen._current_tenant() OR queen._sees_all_tenants())
$$;
COMMENT ON FUNCTION queen.log_oldest_pending_at_v1(uuid, bigint) IS
'Returns the time when the first message at or after an offset was stored. Returns null if there is no such message '
'or the session may not see the partition.';
