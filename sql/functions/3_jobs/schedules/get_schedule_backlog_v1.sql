/*
 * Counts the schedules of all tenants.
 *
 * Bounds:    all schedules, without their payloads.
 * Raises:    QN403 unless the session may act for the default tenant.
 */
CREATE OR REPLACE FUNCTION queen.get_schedule_backlog_v1() RETURNS SETOF queen.schedule_backlog_row
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
AS $$
BEGIN
    PERFORM queen._require_whole_server();
    RETURN QUERY
    SELECT count(*) FILTER (WHERE s.fire_at IS NOT NULL AND s.last_error IS NULL)::integer, -- active
           count(*) FILTER (WHERE s.fire_at IS NULL)::integer, -- paused
           count(s.last_error)::integer, -- failing
           greatest(date_part('epoch', clock_timestamp() - min(s.fire_at) FILTER (WHERE s.last_error IS NULL)), 0)
    FROM queen.schedules s;
END $$;
COMMENT ON FUNCTION queen.get_schedule_backlog_v1() IS
'Returns how many schedules are active, paused and failing, and how late the most overdue active one is.';
