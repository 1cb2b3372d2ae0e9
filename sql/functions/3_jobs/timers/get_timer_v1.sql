-- Returns one timer with its payload, using one index lookup.
CREATE OR REPLACE FUNCTION queen.get_timer_v1(
    p_queue text,
    p_timer_key text,
    p_tenant_id uuid DEFAULT NULL
) RETURNS SETOF queen.timer_row
LANGUAGE plpgsql STABLE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
AS $$
DECLARE
    v_tenant uuid := queen._tenant(p_tenant_id);
BEGIN
    PERFORM queen._check_timer_key(p_queue, p_timer_key);
    RETURN QUERY
    SELECT t.queue, t.timer_key, t.partition, t.deliver_at, t.transaction_id, t.message_id, queen._as_json(t.payload),
           t.encrypted, t.producer_sub, t.attempts, t.last_error, t.created_at, t.updated_at
    FROM queen.log_timers t
    WHERE t.tenant_id = v_tenant AND t.queue = p_queue AND t.timer_key = p_timer_key;
END $$;
COMMENT ON FUNCTION queen.get_timer_v1(text, text, uuid) IS
'Returns a pending timer, or no row. An encrypted payload is returned as stored.';
