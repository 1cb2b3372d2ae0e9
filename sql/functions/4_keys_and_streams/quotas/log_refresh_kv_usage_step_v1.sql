/*
 * Measures the tenants whose usage is out of date, including those that have nothing left.
 *
 * Locks:     rows of kv_usage, by tenant.
 * Isolation: READ COMMITTED only.
 * Bounds:    three index lookups per tenant; starts no measurement after one second.
 * Raises:    QN403 unless the session may act for the default tenant.
 */
CREATE OR REPLACE FUNCTION queen.log_refresh_kv_usage_step_v1(
    p_every_ms integer DEFAULT 300000,
    p_hot_every_ms integer DEFAULT 30000,
    p_hot_percent integer DEFAULT 80
) RETURNS SETOF queen.step_row
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
AS $$
DECLARE
    v_now timestamptz := clock_timestamp();
    v_tenant uuid;
    r_out queen.step_row := ROW(0, true);
BEGIN
    PERFORM queen._require_whole_server();
    PERFORM queen._require_read_committed();
    FOR v_tenant IN
        -- Each recursion lists the distinct tenants of a table, with one index lookup for each. Its last row is NULL.
        WITH RECURSIVE with_keys (id) AS (
            (SELECT k.tenant_id FROM queen.kv k ORDER BY 1 LIMIT 1)
            UNION ALL
            SELECT (SELECT k.tenant_id FROM queen.kv k WHERE k.tenant_id > w.id ORDER BY 1 LIMIT 1)
            FROM with_keys w WHERE w.id IS NOT NULL
        ), with_timers (id) AS (
            (SELECT t.tenant_id FROM queen.log_timers t ORDER BY 1 LIMIT 1)
            UNION ALL
            SELECT (SELECT t.tenant_id FROM queen.log_timers t WHERE t.tenant_id > w.id ORDER BY 1 LIMIT 1)
            FROM with_timers w WHERE w.id IS NOT NULL
        ), with_schedules (id) AS (
            (SELECT s.tenant_id FROM queen.schedules s ORDER BY 1 LIMIT 1)
            UNION ALL
            SELECT (SELECT s.tenant_id FROM queen.schedules s WHERE s.tenant_id > w.id ORDER BY 1 LIMIT 1)
            FROM with_schedules w WHERE w.id IS NOT NULL
        )
        SELECT tenant.id
        FROM (TABLE with_keys UNION TABLE with_timers UNION TABLE with_schedules
              UNION SELECT m.tenant_id FROM queen.kv_usage m) tenant
        LEFT JOIN queen.kv_usage used ON used.tenant_id = tenant.id
        LEFT JOIN queen.kv_quota quota ON quota.tenant_id = tenant.id
        CROSS JOIN LATERAL (
            -- A tenant that has reached p_hot_percent of a limit is measured more often.
            SELECT CASE WHEN 100.0 * used.kv_rows / p_hot_percent >= quota.max_rows
                OR 100.0 * used.kv_bytes / p_hot_percent >= quota.max_bytes
                OR 100.0 * used.timer_rows / p_hot_percent >= quota.max_timers
                THEN least(p_hot_every_ms, p_every_ms) ELSE p_every_ms END * interval '1 ms' AS max_age
        ) allowed
        -- The measurement is missing, too old, or from the future.
        WHERE tenant.id IS NOT NULL AND (used.computed_at BETWEEN v_now - allowed.max_age AND clock_timestamp()) IS NOT TRUE
        ORDER BY tenant.id
    LOOP
        r_out.done := r_out.worked = 0 OR clock_timestamp() < v_now + interval '1 second';
        EXIT WHEN NOT r_out.done;
        PERFORM queen._measure_kv_usage(v_tenant);
        r_out.worked := r_out.worked + 1;
    END LOOP;
    RETURN NEXT r_out;
END $$;
COMMENT ON FUNCTION queen.log_refresh_kv_usage_step_v1(integer, integer, integer) IS
'Measures the keys and timers of each tenant whose measurement is older than p_every_ms, or than p_hot_every_ms if it '
'has reached p_hot_percent of a limit. Returns the number of tenants; repeat until done is true.';
