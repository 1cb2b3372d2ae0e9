-- Returns the headers of one timer, using one index lookup.
CREATE OR REPLACE FUNCTION queen.get_timer_headers_v1(
    p_queue text,
    p_timer_key text,
    p_tenant_id uuid DEFAULT NULL
) RETURNS jsonb
LANGUAGE plpgsql STABLE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
AS $$
DECLARE
    v_tenant uuid := queen._tenant(p_tenant_id);
BEGIN
    RETURN (
        SELECT t.headers::jsonb FROM queen.log_timers t
        WHERE t.tenant_id = v_tenant AND t.queue = p_queue AND t.timer_key = p_timer_key);
END $$;
COMMENT ON FUNCTION queen.get_timer_headers_v1(text, text, uuid) IS
'Returns the headers of a pending timer, or NULL if it has none or does not exist.';
