/*
 * Measures one tenant. See _measure_kv_usage for locks and bounds.
 *
 * Raises:    QN403 if the session may not act for the given tenant.
 */
CREATE OR REPLACE FUNCTION queen.measure_kv_usage_v1(p_tenant_id uuid DEFAULT NULL) RETURNS SETOF queen.kv_quota_row
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
AS $$
DECLARE
    v_tenant uuid := queen._tenant(p_tenant_id);
BEGIN
    PERFORM queen._measure_kv_usage(v_tenant);
    RETURN QUERY SELECT * FROM queen.list_kv_quotas_v1(v_tenant);
END $$;
COMMENT ON FUNCTION queen.measure_kv_usage_v1(uuid) IS
'Measures a tenant''s keys and timers now, and returns the result with its limits.';
