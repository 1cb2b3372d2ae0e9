/*
 * Lists quotas and usage.
 *
 * Bounds:    one row per tenant.
 * Raises:    QN403 if the session may not act for the given tenant.
 */
CREATE OR REPLACE FUNCTION queen.list_kv_quotas_v1(p_tenant_id uuid DEFAULT NULL) RETURNS SETOF queen.kv_quota_row
LANGUAGE plpgsql STABLE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
AS $$
DECLARE
    v_only uuid := p_tenant_id;
BEGIN
    IF NOT queen._sees_all_tenants() THEN
        v_only := queen._tenant(p_tenant_id);
    END IF;
    RETURN QUERY
    SELECT tenant_id, q.enabled, q.max_rows, q.max_bytes, q.max_timers, q.max_timer_horizon_s, q.max_reads_per_sec,
        q.max_writes_per_sec, u.computed_at, coalesce(u.kv_rows, 0), coalesce(u.kv_bytes, 0), coalesce(u.timer_rows, 0),
        coalesce(u.timer_bytes, 0), u.timer_oldest
    FROM queen.kv_quota q
    FULL JOIN queen.kv_usage u USING (tenant_id)
    WHERE v_only IS NULL OR tenant_id = v_only
    ORDER BY tenant_id;
END $$;
COMMENT ON FUNCTION queen.list_kv_quotas_v1(uuid) IS
'Lists the limits and the measured usage of keys and timers. queen_server and the schema owner see all tenants, other '
'roles their own.';
