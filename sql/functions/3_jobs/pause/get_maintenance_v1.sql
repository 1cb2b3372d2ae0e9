/*
 * Returns the pause flags. Servers poll them twice a second, unless changes are announced.
 *
 * Bounds:    two index lookups.
 * Raises:    QN403 unless the session may act for the default tenant.
 */
CREATE OR REPLACE FUNCTION queen.get_maintenance_v1() RETURNS SETOF queen.maintenance_row
LANGUAGE plpgsql STABLE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
AS $$
BEGIN
    PERFORM queen._require_whole_server();
    RETURN QUERY SELECT queen._is_paused('maintenance_mode'), queen._is_paused('pop_maintenance_mode');
END $$;
COMMENT ON FUNCTION queen.get_maintenance_v1() IS
'Reports whether pushes and pops are paused. While paused, servers spool pushes to disk and return no messages for '
'pops.';
