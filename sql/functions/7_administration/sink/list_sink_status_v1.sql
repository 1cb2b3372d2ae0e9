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
    SELECT archive.sink::text, archive.queue::text,
        CASE
            WHEN presence.missing THEN 'missing'
            WHEN NOT lease.enabled THEN 'paused'
            WHEN clock.ahead THEN 'failing'
            WHEN greatest(lease.next_due_at, lease.lease_until, live.created_at) < clock_timestamp() - interval '5 minutes'
                THEN 'stopped'
            ELSE coalesce(archive.failure, 'ok')
        END AS state,
        archive.destination, archive.owner, queen._clamp_time(nullif(archive.archived_until, 'epoch')) AS archived_until,
        CASE WHEN presence.missing THEN 0
            ELSE queen._age_seconds(least(coalesce(nullif(archive.archived_until, 'epoch'), live.created_at), v_stalled_at))
        END::bigint AS lag_seconds,
        archive.windows, archive.records, archive.bytes,
        archive.records_lost + (
            SELECT coalesce(sum(x.records), 0)::bigint FROM queen.sink_losses x
            WHERE x.queue = archive.queue AND x.sink = archive.sink) AS records_lost,
        live.created_at IS NOT NULL AND (live.retention_sink_hold = archive.sink
            OR archive.sink IN (SELECT h.sink FROM queen._holding_archives(live.whole, clock_timestamp()) h)) AS hold,
        archive.last_commit_at,
        CASE WHEN clock.ahead THEN format('the database clock stepped back, and the sink waits until %s; if the clock is '
            'right now, call queen.repair_clock_v1()', queen._utc(clock.until)) ELSE archive.last_error END AS last_error,
        CASE WHEN clock.ahead THEN coalesce(v_stalled_at, clock_timestamp()) ELSE archive.last_error_at END AS last_error_at,
        archive.safe_time_held_by
    FROM queen.sink_queues archive
    CROSS JOIN LATERAL (
        SELECT * FROM queen.maintenance_leases t WHERE t.task = queen._sink_lease_name(archive.sink, archive.queue) OFFSET 0
    ) lease
    LEFT JOIN LATERAL (
        SELECT u.created_at, u.retention_sink_hold, u AS whole FROM queen.queues u
        WHERE u.tenant_id = queen._sink_tenant() AND u.name = archive.queue AND u.deleted_at IS NULL
        OFFSET 0
    ) live ON true
    CROSS JOIN LATERAL (SELECT live.created_at IS NULL AND NOT queen._sink_is_active(archive) AS missing) presence
    CROSS JOIN LATERAL (
        -- ahead means that the stored times or the pointer are over a minute in the future, because the clock has stepped back.
        SELECT t.until, t.until > v_soon AS ahead FROM greatest(v_latest, queen._clamp_time(archive.archived_until)) t (until)
    ) clock
    ORDER BY archive.sink, archive.queue;
END $$;
COMMENT ON FUNCTION queen.list_sink_status_v1(uuid) IS
'Returns the progress of each sink on each queue, as in sink_status.';
