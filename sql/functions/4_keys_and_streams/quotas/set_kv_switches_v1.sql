/*
 * Sets the switches of the key-value store and of timers.
 *
 * Locks:     the rows of the changed switches.
 * Raises:    QN403 unless the session may act for the default tenant.
 */
CREATE OR REPLACE FUNCTION queen.set_kv_switches_v1(
    p_kv boolean DEFAULT NULL,
    p_timers_schedule boolean DEFAULT NULL,
    p_timers_fire boolean DEFAULT NULL
) RETURNS SETOF queen.kv_switches_row
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
AS $$
BEGIN
    PERFORM queen._require_whole_server();
    INSERT INTO queen.system_state (key, value)
    SELECT s.key, jsonb_build_object('enabled', s.enabled)
    FROM (VALUES ('kv_enabled', p_kv), ('timers_schedule_enabled', p_timers_schedule),
        ('timers_fire_enabled', p_timers_fire)) s (key, enabled)
    WHERE s.enabled IS NOT NULL
    ON CONFLICT (key) DO UPDATE SET value = excluded.value, updated_at = clock_timestamp();
    RETURN QUERY SELECT * FROM queen.get_kv_switches_v1();
END $$;
COMMENT ON FUNCTION queen.set_kv_switches_v1(boolean, boolean, boolean) IS
'Enables or disables the key-value routes, the scheduling routes and the firing of timers; a null argument leaves its '
'switch unchanged. Keys and schedules written directly in SQL are not affected.';
