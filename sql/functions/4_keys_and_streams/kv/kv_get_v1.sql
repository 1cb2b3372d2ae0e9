/*
 * Returns the value stored under a namespace and key, or no row if it is missing or has expired.
 *
 * Bounds:    one index lookup.
 * Raises:    QN400 for an invalid namespace or key; QN403 if the session may not act for the given tenant.
 */
CREATE OR REPLACE FUNCTION queen.kv_get_v1(
    p_namespace text,
    p_key text,
    p_tenant_id uuid DEFAULT NULL
) RETURNS SETOF queen.kv_row
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
AS $$
DECLARE
    v_tenant uuid := CASE WHEN p_tenant_id IS NULL THEN queen._current_tenant() ELSE queen._tenant(p_tenant_id) END;
BEGIN
    RETURN QUERY
    SELECT k.namespace, k.key, k.value, k.version, k.expires_at, k.updated_at FROM queen.kv k
    WHERE k.tenant_id = v_tenant AND k.namespace = p_namespace AND k.key = p_key
      AND (k.expires_at IS NULL OR k.expires_at > clock_timestamp());
    -- A stored name is valid, so only a miss needs the checks.
    IF NOT FOUND THEN
        PERFORM queen._kv_tenant(p_tenant_id, p_namespace, p_key, p_writes => false);
    END IF;
END $$;
COMMENT ON FUNCTION queen.kv_get_v1(text, text, uuid) IS
'Returns the value stored under a namespace and key, or no row if it is missing or has expired.';
