/*
 * Runs all maintenance steps, committing after each. A procedure that commits cannot have SECURITY DEFINER or a SET
 * clause. This one and its phases therefore run with the caller's privileges and search_path: they call only granted
 * routines, and qualify every function.
 *
 * Locks:     those of each step, one step per transaction.
 * Isolation: READ COMMITTED; call it outside of a transaction block.
 * Bounds:    each step is bounded; at most p_max_steps of each kind. The daily check of the watermarks reads all
 *            partitions whatever p_max_steps is, because it stores no position to continue from.
 * Raises:    QN403 unless the session may act for the default tenant; 2D000 inside a transaction block. Most failures
 *            of a step are only warnings.
 */
CREATE OR REPLACE PROCEDURE queen.run_maintenance_v1(p_max_steps integer DEFAULT 1000, p_trace_days integer DEFAULT 0)
LANGUAGE plpgsql AS $$
DECLARE
    -- Use a qualified function instead of ||, which the caller's search_path could resolve to another user's
    -- operator.
    v_holder text := pg_catalog.concat('run_maintenance_v1/', pg_catalog.pg_backend_pid());
BEGIN
    CALL queen.log_maintain_deliveries_v1(p_max_steps);
    CALL queen.log_maintain_tables_v1(p_max_steps);
    CALL queen.log_maintain_statistics_v1(v_holder);
    CALL queen.log_maintain_compaction_v1(p_max_steps);
    -- Retention finds due partitions by their watermarks, so these are repaired first.
    CALL queen.log_maintain_watermarks_v1(v_holder);
    CALL queen.log_maintain_retention_v1(p_max_steps, p_trace_days, v_holder);
END $$;
COMMENT ON PROCEDURE queen.run_maintenance_v1(integer, integer) IS
'Runs all maintenance in short transactions. If no Regent server is running, call it every few seconds, outside a '
'transaction block. Traces are deleted after p_trace_days, or never if that is 0.';
