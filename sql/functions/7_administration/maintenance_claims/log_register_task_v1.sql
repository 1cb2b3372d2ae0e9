/*
 * Registers a maintenance task or changes its period, in milliseconds. Never changes the enabled flag, the fencing
 * token or an active claim.
 *
 * Locks:     the task's row.
 * Isolation: READ COMMITTED.
 * Bounds:    one row.
 * Raises:    QN403 unless the session may act for the default tenant; QN400 for an invalid name, or a period below 1
 *            ms.
 */
CREATE OR REPLACE FUNCTION queen.log_register_task_v1(
    p_task text,
    p_period_ms bigint,
    p_keep boolean DEFAULT false
) RETURNS void
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp AS $$
BEGIN
    PERFORM queen._require_whole_server();
    PERFORM queen._check_name(p_task, 'p_task');
    IF coalesce(p_period_ms, 0) < 1 THEN
        PERFORM queen._raise('QN400', 'p_period_ms must be at least 1', 'p_period_ms');
    END IF;
    INSERT INTO queen.maintenance_leases AS l (task, period_ms)
    VALUES (p_task, p_period_ms)
    ON CONFLICT (task) DO UPDATE
    SET period_ms = EXCLUDED.period_ms,
        next_due_at = least(l.next_due_at, clock_timestamp() + queen._maintenance_period(p_period_ms))
    WHERE l.period_ms <> EXCLUDED.period_ms AND NOT coalesce(p_keep, false);
END $$;
COMMENT ON FUNCTION queen.log_register_task_v1(text, bigint, boolean) IS
'Registers a maintenance task or changes its period, in milliseconds. A shorter period also brings the next run '
'forward. With p_keep, an existing task is left unchanged.';
