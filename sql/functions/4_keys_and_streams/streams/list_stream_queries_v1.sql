/*
 * Lists the stream queries of a tenant by name.
 *
 * Bounds:    the tenant's state rows; large values are not read.
 */
CREATE OR REPLACE FUNCTION queen.list_stream_queries_v1(p_tenant_id uuid DEFAULT NULL)
RETURNS SETOF queen.stream_query_row
LANGUAGE plpgsql STABLE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp AS $$
DECLARE
    v_tenant uuid := queen._tenant(p_tenant_id);
BEGIN
    RETURN QUERY
    SELECT q.id, q.name, q.source_queue, q.sink_queue, q.config_hash, q.state_idle_seconds, u.keys, u.bytes, u.oldest
    FROM queen_streams.queries q
    CROSS JOIN LATERAL (
        SELECT count(*) AS keys, coalesce(sum(pg_column_size(s.key) + pg_column_size(s.value)), 0) AS bytes,
            min(s.updated_at) AS oldest
        -- The condition on indexed_at is always true, and selects the index by query.
        FROM queen_streams.state s WHERE s.query_id = q.id AND s.indexed_at > '-infinity'
    ) u
    WHERE q.tenant_id = v_tenant
    ORDER BY q.name;
END $$;
COMMENT ON FUNCTION queen.list_stream_queries_v1(uuid) IS 'Lists stream queries with the size of their state.';
