/*
 * Claims a task that is enabled, unclaimed and due by the database clock (or forced). An operator can stop a task by
 * holding its advisory lock; the period is then skipped.
 *
 * With p_renews, the caller must renew every third of the lease. The lease is then short enough to detect a failed
 * holder within two periods (for periods of 3 s or more). Otherwise it lasts two periods, and at least a minute.
 *
 * A task is here a kind of maintenance, with a row in maintenance_leases. Each claim increments its fence, which the holder passes
 * to renew or release the claim, so that an earlier holder can do neither.
 *
 * Locks:     tries the task's advisory lock in shared mode (737001 retention, 737002 stats, 737003 retained bytes);
 *            then the task's row.
 * Isolation: READ COMMITTED only: a caller that waited for the row must see a concurrent claim.
 * Bounds:    one row.
 * Raises:    QN403 unless the session may act for the default tenant; QN400 at another isolation level.
 */
CREATE OR REPLACE FUNCTION queen.log_claim_task_v1(
    p_task text,
    p_holder text,
    p_force boolean DEFAULT false,
    p_renews boolean DEFAULT false
) RETURNS SETOF queen.task_claim_row
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp AS $$
BEGIN
    PERFORM queen._require_whole_server();
    PERFORM queen._require_read_committed();
    IF NOT queen._maintenance_is_free(p_task) THEN
        UPDATE queen.maintenance_leases l
        SET next_due_at = greatest(l.next_due_at + queen._maintenance_period(l.period_ms), clock_timestamp())
        WHERE l.task = p_task COLLATE "C" AND l.enabled AND l.next_due_at <= clock_timestamp()
          AND coalesce(l.lease_until <= clock_timestamp(), true);
        RETURN;
    END IF;
    RETURN QUERY
    UPDATE queen.maintenance_leases l
    SET lease_until = clock_timestamp()
        + queen._maintenance_lease_ms(l.period_ms, coalesce(p_renews, false)) * interval '1 ms',
        holder = p_holder,
        fence = l.fence + 1,
        last_start_at = clock_timestamp()
    WHERE l.task = p_task COLLATE "C" AND l.enabled
      AND (p_force OR l.next_due_at <= clock_timestamp())
      AND coalesce(l.lease_until <= clock_timestamp(), true)
    RETURNING l.fence, queen._maintenance_lease_ms(l.period_ms, coalesce(p_renews, false));
END $$;
COMMENT ON FUNCTION queen.log_claim_task_v1(text, text, boolean, boolean) IS
'Tries to claim a maintenance task. Returns a row with a fencing token to the one caller that may run it now, and no '
'row to others.';
