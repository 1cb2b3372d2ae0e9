/*
 * Stores a JSON value of up to 64 KiB under a namespace and key, replacing any existing value.
 *
 * Locks:     the value's row. It comes first in the lock order, so call this before other Regent functions in a
 *            transaction.
 * Isolation: READ COMMITTED.
 * Bounds:    one row; a value of at most 64 KiB as text.
 * Raises:    QN400 for an invalid namespace, key or p_ttl_seconds, or a NULL value; QN413 for a larger value; QN403
 *            if the session may not act for the given tenant; 55P03 if the row stays locked for 5 s.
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
SET lock_timeout = '5s'
AS $$
BEGIN
    PERFORM queen._check_kv_name(p_namespace, p_key);
    IF p_value IS NULL THEN
        PERFORM queen._raise('QN400', 'value must not be null (the JSON null is a value)', 'value');
    ELSIF octet_length(p_value::text) > 65536 THEN
        PERFORM queen._raise('QN413', 'value is larger than 64 KiB', 'value');
    ELSIF p_ttl_seconds < 1 THEN
        PERFORM queen._raise('QN400', 'ttlSeconds must be at least 1', 'ttlSeconds');
    END IF;
    RETURN QUERY
    INSERT INTO queen.kv AS k (tenant_id, namespace, key, value, expires_at)
    VALUES (queen._tenant(p_tenant_id), p_namespace, p_key, p_value,
        clock_timestamp() + make_interval(secs => p_ttl_seconds))
    ON CONFLICT (tenant_id, namespace, key) DO UPDATE
    SET value = EXCLUDED.value, version = EXCLUDED.version, expires_at = EXCLUDED.expires_at,
        updated_at = EXCLUDED.updated_at
    RETURNING k.namespace, k.key, k.value, k.version, k.expires_at, k.updated_at;
END $$;
COMMENT ON FUNCTION queen.kv_put_v1(text, text, jsonb, integer, uuid) IS
'Stores a JSON value of up to 64 KiB under a namespace and key, replacing any existing value. It expires after '
'p_ttl_seconds, or by default never. Returns the value with its version, which only indicates whether it has changed.';
REVOKE ALL ON FUNCTION queen.kv_put_v1(text, text, jsonb, integer, uuid) FROM PUBLIC;
