/*
 * Adds to a counter in exact decimal arithmetic.
 *
 * Locks:     the key's row. It comes first in the lock order, so call this before other Regent functions in a
 *            transaction.
 * Raises:    QN400 for an invalid argument; QN403 if the session may not act for the given tenant; 55P03 if the row
 *            stays locked for 5 s.
 */
CREATE OR REPLACE FUNCTION queen.kv_incr_v1(
    p_namespace text,
    p_key text,
    p_delta numeric DEFAULT 1,
    p_ttl_seconds integer DEFAULT NULL,
    p_min numeric DEFAULT NULL,
    p_max numeric DEFAULT NULL,
    p_tenant_id uuid DEFAULT NULL
) RETURNS SETOF queen.kv_result_row
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
AS $$
DECLARE
    v_timeout text := queen._limit_lock_wait();
    v_tenant uuid := queen._kv_tenant(p_tenant_id, p_namespace, p_key);
BEGIN
    IF jsonb_typeof(to_jsonb(p_delta)) IS DISTINCT FROM 'number' OR length(p_delta::text) > 1000 THEN
        PERFORM queen._raise('QN400', 'delta must be a number of at most 1000 digits', 'delta');
    ELSIF p_min > p_max THEN
        PERFORM queen._raise('QN400', 'min must not be greater than max', 'min');
    END IF;
    RETURN NEXT queen._kv_incr(v_tenant, p_namespace, p_key, p_delta, p_min, p_max,
        queen._kv_expiry(to_jsonb(p_delta), p_ttl_seconds), clock_timestamp());
    v_timeout := set_config('lock_timeout', v_timeout, true);
END $$;
COMMENT ON FUNCTION queen.kv_incr_v1(text, text, numeric, integer, numeric, numeric, uuid) IS
'Adds p_delta to a number and returns the sum. An absent key starts at 0 and expires after p_ttl_seconds; an existing '
'key keeps its expiry. applied is false if the sum would be outside p_min to p_max or the value is not a number.';
