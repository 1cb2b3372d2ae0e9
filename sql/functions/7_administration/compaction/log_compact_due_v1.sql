/*
 * Lists the partitions for which _compaction_due holds.
 *
 * Bounds:    returns p_max_rows rows (at most 10000); reads the partitions of compacted queues that were written since
 *            the position stored by log_advance_compaction_step_v1, and those whose due_at has passed.
 */
CREATE OR REPLACE FUNCTION queen.log_compact_due_v1(
    p_max_rows integer DEFAULT 1000,
    p_after uuid DEFAULT NULL,
    p_now timestamptz DEFAULT NULL
) RETURNS SETOF queen.compact_due_row
LANGUAGE sql STABLE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
AS $$
    WITH compacted AS MATERIALIZED (
        SELECT q.* FROM queen._compacted_queues() q
        -- A session of the default tenant (the id that ends in 1) maintains the queues of all tenants.
        WHERE q.tenant_id = (SELECT queen._current_tenant())
           OR (SELECT queen._sees_all_tenants() OR queen._current_tenant() = '00000000-0000-0000-0000-000000000001')
    )
    SELECT c.id
    FROM (
        -- The partitions that were written since their queue's position.
        -- OFFSET 0 keeps each lookup on its index; a join could read the partitions of all queues.
        SELECT p.id, q.lag, q.grace
        FROM compacted q
        CROSS JOIN LATERAL (
            SELECT x.id FROM queen.log_partitions x WHERE x.queue_id = q.id AND x.last_write_at >= q.scanned_to
            ORDER BY x.last_write_at
            OFFSET 0
        ) p
        WHERE p.id > coalesce(p_after, '00000000-0000-0000-0000-000000000000')
        UNION
        -- Those that have become due by the passing of time.
        SELECT d.partition_id, q.lag, q.grace
        FROM queen.log_compaction d
        CROSS JOIN LATERAL (
            SELECT u.id, l.lag, l.grace FROM queen.queues u CROSS JOIN LATERAL queen._spared_limits(u) l
            WHERE u.id = (SELECT x.queue_id FROM queen.log_partitions x WHERE x.id = d.partition_id)
            OFFSET 0
        ) q
        WHERE d.due_at <= coalesce(p_now, statement_timestamp())
          AND (d.partition_id > coalesce(p_after, '00000000-0000-0000-0000-000000000000')) IS TRUE
          AND (q.id IN (SELECT v.id FROM compacted v)) IS TRUE
        ORDER BY 1
        OFFSET 0
    ) c
    WHERE (SELECT d.due FROM queen._compaction_due(c.id, c.lag, c.grace, coalesce(p_now, statement_timestamp())) d)
    ORDER BY c.id
    LIMIT least(greatest(p_max_rows, 1), 10000)
$$;
COMMENT ON FUNCTION queen.log_compact_due_v1(integer, uuid, timestamptz) IS
'Returns the partitions that are due for compaction, in id order. After a full page, pass its last id as p_after.';
