/*
 * Stores a value of up to 64 KiB if the key is absent or has the expected version.
 *
 * Locks:     the key's row. It comes first in the lock order, so call this before other Regent functions in a
 *            transaction.
 * Raises:    QN400 for an invalid argument; QN413 for a larger value; QN403 if the session may not act for the given
 *            tenant; 55P03 if the row stays locked for 5 s.
 */
CREATE OR REPLACE FUNCTION queen.kv_put_if_v1(
    p_namespace text,
    p_key text,
    p_value jsonb,
    p_expect bigint,
    p_ttl_seconds integer DEFAULT NULL,
    p_tenant_id uuid DEFAULT NULL
) RETURNS SETOF queen.kv_result_row
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
AS $$
DECLARE
    v_timeout text := queen._limit_lock_wait();
    v_tenant uuid := queen._kv_tenant(p_tenant_id, p_namespace, p_key);
BEGIN
    IF p_expect IS NULL OR p_expect < 0 THEN
        PERFORM queen._raise('QN400', 'expect must be a version, or 0 for absent', 'expect');
    ELSIF p_expect > 0 AND p_ttl_seconds IS NULL THEN
        PERFORM queen._kv_require_permanent(v_tenant, p_namespace, p_key, p_expect, clock_timestamp());
    END IF;
    RETURN NEXT queen._kv_put(v_tenant, p_namespace, p_key, p_value, queen._kv_expiry(p_value, p_ttl_seconds), p_expect,
        clock_timestamp());
    v_timeout := set_config('lock_timeout', v_timeout, true);
END $$;
COMMENT ON FUNCTION queen.kv_put_if_v1(text, text, jsonb, bigint, integer, uuid) IS
'Stores a value if the key has the version p_expect, or is absent and p_expect is 0. Otherwise applied is false, and '
'the row has the current value and version. If the expected version has a time to live, p_ttl_seconds is required.';
