/*
 * Lists the trace names of a tenant.
 *
 * Bounds:    reads all of the tenant's trace name rows; returns p_limit names (at most 1000).
 * Raises:    QN400 for a negative limit or offset.
 */
CREATE OR REPLACE FUNCTION queen.list_trace_names_v1(
    p_limit integer DEFAULT 50,
    p_offset integer DEFAULT 0,
    p_tenant_id uuid DEFAULT NULL
) RETURNS json
LANGUAGE plpgsql STABLE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp AS $$
DECLARE
    v_tenant uuid := queen._tenant(p_tenant_id);
    v_limit integer := least(p_limit, 1000);
BEGIN
    PERFORM queen._check_page(p_limit, p_offset);
    RETURN (
        WITH page AS (
            SELECT n.trace_name, count(*) AS traces, max(n.created_at) AS last_seen, count(*) OVER () AS total
            FROM queen.message_trace_names n
            WHERE n.tenant_id = v_tenant
            GROUP BY n.trace_name
            ORDER BY max(n.created_at) DESC, n.trace_name
            LIMIT v_limit
            OFFSET p_offset
        )
        SELECT json_build_object(
            'trace_names', coalesce(json_agg(json_build_object(
                'trace_name', p.trace_name,
                'trace_count', p.traces,
                'message_count', (SELECT count(DISTINCT (t.partition_id, t.transaction_id))
                                  FROM queen.message_trace_names n JOIN queen.message_traces t ON t.id = n.trace_id
                                  WHERE n.tenant_id = v_tenant AND n.trace_name = p.trace_name),
                'last_seen', queen._utc_ms(p.last_seen)) ORDER BY p.last_seen DESC, p.trace_name), '[]'),
            'total', coalesce(max(p.total), -- an empty page has no total, so it is counted separately
                (SELECT count(DISTINCT n.trace_name) FROM queen.message_trace_names n WHERE n.tenant_id = v_tenant)),
            'pagination', json_build_object('limit', v_limit, 'offset', p_offset))
        FROM page p);
END $$;
COMMENT ON FUNCTION queen.list_trace_names_v1(integer, integer, uuid) IS
'Returns trace names with their trace and message counts, most recently used first.';
