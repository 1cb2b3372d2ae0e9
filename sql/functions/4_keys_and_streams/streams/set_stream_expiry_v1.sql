/*
 * Sets the idle expiry of a stream query. It also applies to existing state.
 *
 * Locks:     the query row; does not wait for cycles.
 * Raises:    QN400 for a NULL or negative value; QN404 for an unknown query.
 */
CREATE OR REPLACE FUNCTION queen.set_stream_expiry_v1(
    p_name text,
    p_state_idle_seconds integer,
    p_tenant_id uuid DEFAULT NULL
) RETURNS void
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp AS $$
DECLARE
    v_tenant uuid := queen._tenant(p_tenant_id);
BEGIN
    IF (p_state_idle_seconds >= 0) IS NOT TRUE THEN
        PERFORM queen._raise('QN400', 'state_idle_seconds must be 0 or more', 'state_idle_seconds');
    END IF;
    UPDATE queen_streams.queries q SET state_idle_seconds = p_state_idle_seconds, updated_at = clock_timestamp()
    WHERE q.tenant_id = v_tenant AND q.name = p_name;
    IF NOT FOUND THEN
        PERFORM queen._raise('QN404', 'query not found');
    END IF;
END $$;
COMMENT ON FUNCTION queen.set_stream_expiry_v1(text, integer, uuid) IS
'Makes maintenance delete the keys of a stream query that have not been written for the given time. 0 keeps them.';
