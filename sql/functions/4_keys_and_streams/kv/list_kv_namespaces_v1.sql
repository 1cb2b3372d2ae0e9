/*
 * Counts the keys of each namespace.
 *
 * Bounds:    one index entry per key of the tenant.
 * Raises:    QN403 if the session may not act for the given tenant.
 */
CREATE OR REPLACE FUNCTION queen.list_kv_namespaces_v1(
    p_tenant_id uuid DEFAULT NULL
) RETURNS SETOF queen.kv_namespace_row
LANGUAGE plpgsql STABLE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
AS $$
DECLARE
    v_tenant uuid := queen._tenant(p_tenant_id);
BEGIN
    RETURN QUERY
    SELECT k.namespace, count(*) FROM queen.kv k WHERE k.tenant_id = v_tenant GROUP BY k.namespace ORDER BY k.namespace;
END $$;
COMMENT ON FUNCTION queen.list_kv_namespaces_v1(uuid) IS
'Lists the key-value namespaces with their number of keys.';
