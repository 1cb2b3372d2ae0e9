/*
 * Returns the progress of each sink on each queue, as in sink_status. Only the default tenant has any.
 *
 * Bounds:    the archived queues and their uncommitted losses.
 * Raises:    QN403 if the session may not act for the given tenant.
 */
CREATE OR REPLACE FUNCTION queen.list_sink_status_v1(p_tenant_id uuid DEFAULT NULL) RETURNS SETOF queen.sink_status_row
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
AS $$
DECLARE
    -- While this is in the future, so are the timestamps of new messages, and no window reaches them.
    v_latest timestamptz := queen._clamp_time(queen._latest_clock());
    v_soon timestamptz := clock_timestamp() + interval '1 minute';
    v_stalled_at timestamptz := CASE WHEN v_latest > v_soon THEN queen._clock_stepped_back_at() END;
BEGIN
    IF queen._tenant(p_tenant_id) <> queen._sink_tenant() THEN
        RETURN;
    END IF;
    RETURN QUERY
    SELECT a.sink::text, a.queue::text,
        CASE
            WHEN w.missing THEN 'missing'
            WHEN NOT l.enabled THEN 'paused'
            WHEN c.ahead THEN 'failing'
            WHEN greatest(l.next_due_at, l.lease_until, q.created_at) < clock_timestamp() - interval '5 minutes'
                THEN 'stopped'
            ELSE coalesce(a.failure, 'ok')
        END,
        a.destination, a.owner, queen._clamp_time(nullif(a.archived_until, 'epoch')),
        CASE WHEN w.missing THEN 0
            ELSE queen._age_seconds(least(coalesce(nullif(a.archived_until, 'epoch'), q.created_at), v_stalled_at))
        END::bigint,
        a.windows, a.records, a.bytes,
        a.records_lost + (
            SELECT coalesce(sum(x.records), 0)::bigint FROM queen.sink_losses x
            WHERE x.queue = a.queue AND x.sink = a.sink),
        q.created_at IS NOT NULL AND (q.retention_sink_hold = a.sink
            OR a.sink IN (SELECT h.sink FROM queen._holding_archives(q.whole, clock_timestamp()) h)),
        a.last_commit_at,
        CASE WHEN c.ahead THEN format('the database clock stepped back, and the sink waits until %s; if the clock is '
            'right now, call queen.repair_clock_v1()', queen._utc(c.until)) ELSE a.last_error END,
        CASE WHEN c.ahead THEN coalesce(v_stalled_at, clock_timestamp()) ELSE a.last_error_at END,
        a.safe_time_held_by
    FROM queen.sink_queues a
    CROSS JOIN LATERAL (
        SELECT * FROM queen.maintenance_leases t WHERE t.task = queen._sink_lease_name(a.sink, a.queue) OFFSET 0
    ) l
    LEFT JOIN LATERAL (
        SELECT u.created_at, u.retention_sink_hold, u AS whole FROM queen.queues u
        WHERE u.tenant_id = queen._sink_tenant() AND u.name = a.queue AND u.deleted_at IS NULL
        OFFSET 0
    ) q ON true
    CROSS JOIN LATERAL (SELECT q.created_at IS NULL AND NOT queen._sink_is_active(a) AS missing) w
    CROSS JOIN LATERAL (
        SELECT t.until, t.until > v_soon AS ahead FROM greatest(v_latest, queen._clamp_time(a.archived_until)) t (until)
    ) c
    ORDER BY a.sink, a.queue;
END $$;
COMMENT ON FUNCTION queen.list_sink_status_v1(uuid) IS
'Returns the progress of each sink on each queue, as in sink_status.';
