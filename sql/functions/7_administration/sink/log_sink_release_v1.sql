/*
 * Releases a sink's task, schedules its next run and records the outcome. A stale owner changes nothing.
 *
 * Locks:     the task's row, then the row of sink_queues.
 * Raises:    QN403 unless the session may act for the default tenant.
 */
CREATE OR REPLACE FUNCTION queen.log_sink_release_v1(
    p_sink text,
    p_queue text,
    p_fence bigint,
    p_wait_ms bigint,
    p_error text DEFAULT NULL,
    p_conflict boolean DEFAULT false
) RETURNS boolean
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
AS $$
BEGIN
    IF NOT queen.log_release_task_v1(queen._sink_lease_name(p_sink, p_queue), p_fence, p_error IS NULL) THEN
        RETURN false;
    END IF;
    UPDATE queen.maintenance_leases l SET next_due_at = clock_timestamp() + queen._maintenance_period(greatest(p_wait_ms, 0))
    WHERE l.task = queen._sink_lease_name(p_sink, p_queue);
    UPDATE queen.sink_queues a
    SET failure = CASE WHEN p_error IS NULL THEN NULL WHEN p_conflict THEN 'conflict' ELSE 'failing' END,
        last_error = coalesce(left(p_error, 1000), a.last_error),
        last_error_at = CASE WHEN p_error IS NULL THEN a.last_error_at ELSE clock_timestamp() END
    WHERE a.queue = p_queue AND a.sink = p_sink AND (p_error IS NOT NULL OR a.failure IS NOT NULL);
    RETURN true;
END $$;
COMMENT ON FUNCTION queen.log_sink_release_v1(text, text, bigint, bigint, text, boolean) IS
'Releases a sink''s task until p_wait_ms have passed and records the error, if any. Returns false if the claim is no '
'longer held.';
