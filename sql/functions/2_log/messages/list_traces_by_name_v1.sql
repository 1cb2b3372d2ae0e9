/*
 * Lists the traces that share a name.
 *
 * Bounds:    reads the index rows of the name; returns p_limit traces (at most 1000).
 * Raises:    QN400 for a negative limit or offset.
 */
CREATE OR REPLACE FUNCTION queen.list_traces_by_name_v1(
    p_trace_name text,
    p_limit integer DEFAULT 100,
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
        SELECT json_build_object(
            'traces', coalesce(json_agg(queen._trace_document(x.t, jsonb_build_object(
                'transaction_id', (x.t).transaction_id,
                'partition_id', (x.t).partition_id,
                'queue_name', (x.t).queue_name,
                'partition_name', (x.t).partition_name,
                'message_payload', NULL)) ORDER BY x.created_at, (x.t).id), '[]'),
            'total', (SELECT count(*) FROM queen.message_trace_names n
                WHERE n.tenant_id = v_tenant AND n.trace_name = p_trace_name COLLATE "C"),
            'pagination', json_build_object('limit', v_limit, 'offset', p_offset))
        FROM (
            SELECT t, n.created_at
            FROM queen.message_trace_names n
            JOIN queen.message_traces t ON t.id = n.trace_id
            WHERE n.tenant_id = v_tenant AND n.trace_name = p_trace_name COLLATE "C"
            ORDER BY n.created_at, n.trace_id
            LIMIT v_limit
            OFFSET p_offset
        ) x);
END $$;
COMMENT ON FUNCTION queen.list_traces_by_name_v1(text, integer, integer, uuid) IS
'Returns the traces recorded under a name, oldest first.';
