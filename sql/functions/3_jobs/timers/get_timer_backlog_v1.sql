/*
 * Measures the due timers of all tenants. A timer scheduled for a past time is late only from when it was scheduled.
 *
 * Bounds:    p_limit timers.
 * Raises:    QN400 for an invalid limit; QN403 unless the session may act for the default tenant.
 */
CREATE OR REPLACE FUNCTION queen.get_timer_backlog_v1(p_limit integer DEFAULT 2000)
RETURNS SETOF queen.timer_backlog_row
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
AS $$
DECLARE
    v_now timestamptz := clock_timestamp();
BEGIN
    PERFORM queen._require_whole_server();
    IF (p_limit > 0) IS NOT TRUE THEN
        PERFORM queen._raise('QN400', 'p_limit must be positive', 'p_limit');
    END IF;
    RETURN QUERY
    -- The number of due timers, whether it has reached p_limit, and the seconds by which the oldest is late.
    SELECT count(*)::integer, count(*) = p_limit, greatest(date_part('epoch', v_now - min(d.since)), 0)
    FROM (
        SELECT greatest(t.deliver_at, t.updated_at) AS since FROM queen.log_timers t
        WHERE t.fire_at <= v_now
        ORDER BY t.fire_at
        LIMIT p_limit
    ) d;
END $$;
COMMENT ON FUNCTION queen.get_timer_backlog_v1(integer) IS
'Returns how many timers are due, up to p_limit, and how late the oldest is.';
