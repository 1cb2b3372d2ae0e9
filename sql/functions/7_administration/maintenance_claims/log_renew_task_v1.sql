/*
 * Extends a task claim, or returns false if the claim was lost or the task was paused. The caller must then stop. See
 * log_claim_task_v1 for p_renews.
 *
 * Locks:     the task's row.
 * Isolation: READ COMMITTED.
 * Bounds:    one row.
 * Raises:    QN403 unless the session may act for the default tenant.
 */
CREATE OR REPLACE FUNCTION queen.log_renew_task_v1(
    p_task text,
    p_fence bigint,
    p_renews boolean DEFAULT false
) RETURNS boolean
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp AS $$
BEGIN
    PERFORM queen._require_whole_server();
    UPDATE queen.maintenance_leases l
    SET lease_until = clock_timestamp() + queen._maintenance_lease_ms(l.period_ms, coalesce(p_renews, false)) * interval '1 ms'
    WHERE l.task = p_task COLLATE "C" AND l.fence = p_fence AND l.lease_until IS NOT NULL AND l.enabled;
    RETURN FOUND;
END $$;
COMMENT ON FUNCTION queen.log_renew_task_v1(text, bigint, boolean) IS
'Extends a task claim, or returns false if the claim was lost or the task was paused.';
