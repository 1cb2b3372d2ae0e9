/*
 * Returns the tenant of the session's login role.
 *
 * Bounds:    two index lookups.
 * Raises:    QN403 if the role has lost its mapping.
 */
CREATE OR REPLACE FUNCTION queen.get_tenant_v1() RETURNS uuid
LANGUAGE plpgsql STABLE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
AS $$
BEGIN
    RETURN queen._current_tenant();
END $$;
COMMENT ON FUNCTION queen.get_tenant_v1() IS
'Returns the tenant that tenant_roles gives the session''s login role, or the default tenant.';
