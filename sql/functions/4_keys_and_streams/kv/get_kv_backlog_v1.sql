/*
 * Measures how far the deletion of expired keys is behind.
 *
 * Bounds:    10000 index entries.
 * Raises:    QN403 unless the session may act for the default tenant.
 */
CREATE OR REPLACE FUNCTION queen.get_kv_backlog_v1() RETURNS SETOF queen.kv_backlog_row
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
AS $$
DECLARE
    v_now timestamptz := clock_timestamp();
BEGIN
    PERFORM queen._require_whole_server();
    RETURN QUERY
    SELECT count(*) AS expired, count(*) = 10000 AS capped,
        coalesce(date_part('epoch', v_now) - date_part('epoch', min(e.expires_at)), 0) AS lag_seconds
    FROM (SELECT k.expires_at FROM queen.kv k WHERE k.expires_at <= v_now ORDER BY k.expires_at LIMIT 10000) e;
END $$;
COMMENT ON FUNCTION queen.get_kv_backlog_v1() IS
'Counts the expired keys of all tenants that have not been deleted yet, up to 10000.';
