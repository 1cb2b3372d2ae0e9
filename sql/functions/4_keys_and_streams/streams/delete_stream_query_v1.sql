/*
 * Deletes a stream query; the foreign key deletes its state.
 *
 * Locks:     the query row, which waits for cycles.
 * Bounds:    one scan of the state table.
 */
CREATE OR REPLACE FUNCTION queen.delete_stream_query_v1(p_name text, p_tenant_id uuid DEFAULT NULL) RETURNS boolean
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp AS $$
DECLARE
    v_tenant uuid := queen._tenant(p_tenant_id);
BEGIN
    DELETE FROM queen_streams.queries q WHERE q.tenant_id = v_tenant AND q.name = p_name;
    RETURN FOUND;
END $$;
COMMENT ON FUNCTION queen.delete_stream_query_v1(text, uuid) IS
'Deletes a stream query and its state, but not its consumer group. Returns false if it does not exist.';
