/*
 * Sets the pause flags. They apply only to servers, so that an operator can still push and pop in psql.
 *
 * Locks:     the rows of the changed flags.
 * Isolation: READ COMMITTED.
 * Bounds:    two rows.
 * Raises:    QN400 at another isolation level; QN403 unless the session may act for the default tenant.
 */
CREATE OR REPLACE FUNCTION queen.set_maintenance_v1(
    p_push_paused boolean DEFAULT NULL,
    p_pop_paused boolean DEFAULT NULL
) RETURNS SETOF queen.maintenance_row
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
AS $$
BEGIN
    PERFORM queen._require_read_committed();
    PERFORM queen._require_whole_server();
    INSERT INTO queen.system_state (key, value)
    SELECT s.key, jsonb_build_object('enabled', s.enabled)
    FROM (VALUES ('maintenance_mode', p_push_paused), ('pop_maintenance_mode', p_pop_paused)) s (key, enabled)
    WHERE s.enabled IS NOT NULL
    ON CONFLICT (key) DO UPDATE SET value = excluded.value, updated_at = clock_timestamp();
    RETURN QUERY SELECT * FROM queen.get_maintenance_v1();
END $$;
COMMENT ON FUNCTION queen.set_maintenance_v1(boolean, boolean) IS
'Pauses or resumes pushes and pops on all servers; a null argument leaves its flag unchanged. Returns both flags. '
'Servers spool pushes to disk while paused. Pushes and pops made directly in SQL are not affected.';
