/*
 * Returns the switches, and when a function last changed a quota. Busy servers poll this twice a second.
 *
 * Raises:    QN403 unless the session may act for the default tenant.
 */
CREATE OR REPLACE FUNCTION queen.get_kv_switches_v1() RETURNS SETOF queen.kv_switches_row
LANGUAGE plpgsql STABLE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
AS $$
DECLARE
    v_off text[] := ARRAY(SELECT s.key FROM queen.system_state s WHERE s.value -> 'enabled' = 'false');
BEGIN
    PERFORM queen._require_whole_server();
    RETURN QUERY
    -- A switch without a row is on.
    SELECT 'kv_enabled' <> ALL (v_off) AS kv, 'timers_schedule_enabled' <> ALL (v_off) AS timers_schedule,
        'timers_fire_enabled' <> ALL (v_off) AS timers_fire,
        coalesce((SELECT s.updated_at FROM queen.system_state s WHERE s.key = 'kv_quotas_changed'), 'epoch') AS quotas_changed_at;
END $$;
COMMENT ON FUNCTION queen.get_kv_switches_v1() IS
'Reports whether the key-value routes, timer scheduling and timer firing are enabled.';
