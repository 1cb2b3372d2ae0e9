/*
 * Replaces a tenant's quota. A tenant's own roles cannot change it.
 *
 * Locks:     the tenant's quota, then the row of system_state that tells servers to reload.
 * Raises:    QN403 unless the session may act for the default tenant and the given one; QN400 for an invalid limit.
 */
CREATE OR REPLACE FUNCTION queen.set_kv_quota_v1(
    p_tenant_id uuid DEFAULT NULL,
    p_max_rows bigint DEFAULT NULL,
    p_max_bytes bigint DEFAULT NULL,
    p_max_timers bigint DEFAULT NULL,
    p_max_timer_horizon_s integer DEFAULT NULL,
    p_max_reads_per_sec integer DEFAULT NULL,
    p_max_writes_per_sec integer DEFAULT NULL,
    p_enabled boolean DEFAULT true
) RETURNS SETOF queen.kv_quota_row
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
AS $$
DECLARE
    v_tenant uuid := queen._tenant(p_tenant_id);
BEGIN
    PERFORM queen._require_whole_server();
    PERFORM queen._raise('QN400', format('%s must be at least %s', l.name, l.minimum), l.name)
    FROM (VALUES ('p_max_rows', p_max_rows, 0), ('p_max_bytes', p_max_bytes, 0), ('p_max_timers', p_max_timers, 0),
        ('p_max_timer_horizon_s', p_max_timer_horizon_s, 1), ('p_max_reads_per_sec', p_max_reads_per_sec, 1),
        ('p_max_writes_per_sec', p_max_writes_per_sec, 1)) l (name, value, minimum)
    WHERE l.value < l.minimum;
    INSERT INTO queen.kv_quota (tenant_id) VALUES (v_tenant) ON CONFLICT DO NOTHING;
    UPDATE queen.kv_quota q
    SET enabled = p_enabled IS NOT FALSE, max_rows = p_max_rows, max_bytes = p_max_bytes, max_timers = p_max_timers,
        max_timer_horizon_s = p_max_timer_horizon_s, max_reads_per_sec = p_max_reads_per_sec,
        max_writes_per_sec = p_max_writes_per_sec
    WHERE q.tenant_id = v_tenant;
    RETURN QUERY SELECT * FROM queen.measure_kv_usage_v1(v_tenant);
    INSERT INTO queen.system_state (key, value) VALUES ('kv_quotas_changed', '{}')
    ON CONFLICT (key) DO UPDATE SET updated_at = clock_timestamp();
END $$;
COMMENT ON FUNCTION queen.set_kv_quota_v1(uuid, bigint, bigint, bigint, integer, integer, integer, boolean) IS
'Replaces all limits that servers apply to a tenant''s keys and timers, and returns them with the current usage. NULL '
'means no limit, or the server''s rate and horizon.';
