/*
 * Stores a JSON value of up to 64 KiB under a namespace and key, replacing any existing value.
 *
 * Locks:     the key's row. It comes first in the lock order, so call this before other Regent functions in a
 *            transaction.
 * Raises:    QN400 for an invalid argument; QN413 for a larger value; QN403 if the session may not act for the given
 *            tenant; 55P03 if the row stays locked for 5 s.
 */
CREATE OR REPLACE FUNCTION queen.kv_put_v1(
    p_namespace text,
    p_key text,
    p_value jsonb,
    p_ttl_seconds integer DEFAULT NULL,
    p_tenant_id uuid DEFAULT NULL
) RETURNS SETOF queen.kv_row
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
AS $$
DECLARE
    v_timeout text := queen._limit_lock_wait();
    v_tenant uuid := queen._kv_tenant(p_tenant_id, p_namespace, p_key);
    v_now timestamptz := clock_timestamp();
    v_expires_at timestamptz := queen._kv_expiry(p_value, p_ttl_seconds);
    v_version bigint;
BEGIN
    v_version := (queen._kv_put(v_tenant, p_namespace, p_key, p_value, v_expires_at, p_expect => NULL, p_now => v_now)).version;
    RETURN NEXT ROW(p_namespace, p_key, p_value, v_version, v_expires_at, v_now)::queen.kv_row;
    v_timeout := set_config('lock_timeout', v_timeout, true);
END $$;
COMMENT ON FUNCTION queen.kv_put_v1(text, text, jsonb, integer, uuid) IS
'Stores a JSON value of up to 64 KiB under a namespace and key, replacing any existing value. It expires after '
'p_ttl_seconds, or by default never. Returns the value with its version, which only indicates whether it has changed.';
