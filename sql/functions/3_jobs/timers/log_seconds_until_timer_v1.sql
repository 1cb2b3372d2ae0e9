/*
 * Tells a server how long it can wait before it calls log_fire_timers_step_v1 and log_check_jobs_step_v1, unless a change is announced.
 *
 * Bounds:    five index lookups.
 * Raises:    QN403 unless the session may act for the default tenant.
 */
CREATE OR REPLACE FUNCTION queen.log_seconds_until_timer_v1() RETURNS double precision
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
AS $$
DECLARE
    v_first timestamptz;
BEGIN
    PERFORM queen._require_whole_server();
    IF queen._timers_fire() THEN
        v_first := least(
            (SELECT t.fire_at FROM queen.log_timers t ORDER BY t.fire_at LIMIT 1),
            (SELECT s.fire_at FROM queen.schedules s WHERE s.fire_at IS NOT NULL ORDER BY s.fire_at LIMIT 1));
    END IF;
    RETURN date_part('epoch', least(v_first, queen._next_check_at(), 'infinity')) - date_part('epoch', clock_timestamp());
END $$;
COMMENT ON FUNCTION queen.log_seconds_until_timer_v1() IS
'Returns the seconds until the first timer, schedule or check of a job of any tenant is due, or infinity if there is none.';
