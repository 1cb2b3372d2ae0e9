/*
 * Returns the largest queues by stored payload size as last measured, up to the given number. The limit bounds the
 * number of metric series; a limit below 1 returns no rows.
 *
 * Isolation: any; one statement.
 * Bounds:    one stats row per queue.
 */
CREATE OR REPLACE FUNCTION queen.list_retained_bytes_v1(p_max_rows integer DEFAULT 1000)
RETURNS SETOF queen.retained_bytes_row
LANGUAGE sql STABLE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
AS $$
    SELECT q.name, sum(s.retained_bytes)::bigint, sum(s.segment_count)::bigint, count(*) OVER () AS series -- before the limit
    FROM queen.stats s
    JOIN queen.queues q ON q.id = s.queue_id AND q.deleted_at IS NULL
    WHERE (q.tenant_id = (SELECT queen._current_tenant())
        OR (SELECT queen._sees_all_tenants() OR queen._current_tenant() = '00000000-0000-0000-0000-000000000001'))
      AND s.stat_type = 'queue' AND s.retained_bytes > 0
    GROUP BY q.name
    ORDER BY 2 DESC, 1
    LIMIT greatest(p_max_rows, 0)
$$;
COMMENT ON FUNCTION queen.list_retained_bytes_v1(integer) IS
'Returns the largest queues by stored payload size as last measured, up to the given number.';
