/*
 * Returns a tenant's API keys, including revoked ones, without their secrets.
 *
 * Bounds:    the keys of the tenant.
 * Raises:    QN403 if the session may not act for the given tenant.
 */
CREATE OR REPLACE FUNCTION queen.list_api_keys_v1(p_tenant_id uuid DEFAULT NULL) RETURNS SETOF queen.api_key_row
LANGUAGE plpgsql STABLE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
AS $$
DECLARE
    v_tenant uuid := queen._tenant(p_tenant_id);
BEGIN
    RETURN QUERY
    SELECT k.id, k.tenant_id, k.name, k.role, k.created_at, k.last_used_at, k.revoked_at
    FROM queen.api_keys k
    WHERE k.tenant_id = v_tenant
    ORDER BY k.name, k.created_at, k.id;
END $$;
COMMENT ON FUNCTION queen.list_api_keys_v1(uuid) IS
'Returns a tenant''s API keys, including revoked ones, without their secrets.';
