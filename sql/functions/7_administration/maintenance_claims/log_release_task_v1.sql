/*
 * Releases a task claim, or returns false if the claim is no longer held. The next run is scheduled from the previous
 * due time, but never in the past.
 *
 * Locks:     the task's row.
 * Isolation: READ COMMITTED.
 * Bounds:    one row.
 * Raises:    QN403 unless the session may act for the default tenant.
 */
CREATE OR REPLACE FUNCTION queen.log_release_task_v1(
    p_task text,
    p_fence bigint,
    p_succeeded boolean
) RETURNS boolean
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp AS $$
BEGIN
    PERFORM queen._require_whole_server();
    UPDATE queen.maintenance_leases l
    SET lease_until = NULL,
        holder = NULL,
        next_due_at = CASE WHEN p_succeeded
            THEN greatest(l.next_due_at + queen._maintenance_period(l.period_ms), clock_timestamp()) ELSE l.next_due_at END,
        last_end_at = CASE WHEN p_succeeded THEN clock_timestamp() ELSE l.last_end_at END,
        last_duration_ms = CASE WHEN p_succeeded
            THEN greatest(extract(epoch FROM clock_timestamp() - queen._clamp_time(l.last_start_at)) * 1000, 0)::bigint
                ELSE l.last_duration_ms END,
        runs = l.runs + CASE WHEN p_succeeded THEN 1 ELSE 0 END
    WHERE l.task = p_task COLLATE "C" AND l.fence = p_fence AND l.lease_until IS NOT NULL;
    RETURN FOUND;
END $$;
COMMENT ON FUNCTION queen.log_release_task_v1(text, bigint, boolean) IS
'Releases a task claim, or returns false if the claim is no longer held. After a success the task is due one period '
'later; after a failure it remains due.';
