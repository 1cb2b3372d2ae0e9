/*
 * Deletes expired keys, oldest first.
 *
 * Locks:     the keys SKIP LOCKED. Locking rechecks the expiry, so a renewed key is kept.
 * Isolation: READ COMMITTED only.
 * Bounds:    p_max_rows keys.
 * Raises:    QN403 unless the session may act for the default tenant; QN400 for p_max_rows below 1.
 */
CREATE OR REPLACE FUNCTION queen.log_expire_kv_step_v1(p_max_rows integer DEFAULT 1000) RETURNS SETOF queen.step_row
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
AS $$
DECLARE
    v_now timestamptz := clock_timestamp();
    v_rows tid[];
BEGIN
    PERFORM queen._require_whole_server();
    PERFORM queen._require_read_committed();
    IF coalesce(p_max_rows, 0) < 1 THEN
        PERFORM queen._raise('QN400', 'p_max_rows must be at least 1', 'p_max_rows');
    END IF;
    v_rows := ARRAY(
        SELECT k.ctid FROM queen.kv k WHERE k.expires_at <= v_now
        ORDER BY k.expires_at
        LIMIT p_max_rows
        FOR UPDATE SKIP LOCKED);
    DELETE FROM queen.kv k WHERE k.ctid = ANY (v_rows);
    RETURN QUERY SELECT cardinality(v_rows), cardinality(v_rows) < p_max_rows;
END $$;
COMMENT ON FUNCTION queen.log_expire_kv_step_v1(integer) IS
'Deletes one batch of expired keys and returns its size; repeat until done is true.';
