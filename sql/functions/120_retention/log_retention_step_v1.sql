/*
 * Applies the caller's cutoffs and limits to one partition; see _retention_step. Each call deletes the rows that the
 * previous one hid.
 *
 * Locks:     tries advisory lock 737001 in shared mode (an exclusive holder stops this step); the hidden segment
 *            rows; then the partition row.
 * Isolation: READ COMMITTED only: the boundary is computed after the lock.
 * Bounds:    p_max_rows (1 to 10000) segments; history rows: one for the age rules, one for a size limit.
 * Raises:    QN403 unless the session may act for the default tenant; QN400 at another isolation level or if
 *            p_idle_groups is not a one-dimensional array starting at 1; 55P03 if the partition stays locked for 5 s.
 */
CREATE OR REPLACE FUNCTION queen.log_retention_step_v1(
    p_partition_id uuid,
    p_age_before timestamptz DEFAULT NULL,
    p_completed_before timestamptz DEFAULT NULL,
    p_max_bytes bigint DEFAULT NULL,
    p_max_messages bigint DEFAULT NULL,
    p_idle_groups text[] DEFAULT NULL,
    p_idle_before timestamptz DEFAULT NULL,
    p_max_rows integer DEFAULT 1000
) RETURNS SETOF queen.retention_step_row
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
AS $$
DECLARE
    v_timeout text := queen._limit_lock_wait();
BEGIN
    PERFORM queen._require_whole_server();
    IF NOT queen._is_list(p_idle_groups) THEN
        PERFORM queen._raise('QN400', 'every array must have one dimension and begin at 1', 'p_idle_groups');
    END IF;
    RETURN NEXT queen._retention_step(p_partition_id, p_age_before, p_completed_before, p_max_bytes, p_max_messages,
        p_idle_groups, p_idle_before, p_max_rows, 'retention');
    v_timeout := set_config('lock_timeout', v_timeout, true);
END $$;
COMMENT ON FUNCTION queen.log_retention_step_v1(uuid, timestamptz, timestamptz, bigint, bigint, text[], timestamptz,
    integer) IS
'Deletes a batch of a partition''s oldest segments by age and size; a null cutoff or limit disables its rule. '
'p_age_before applies to all messages. p_completed_before applies to messages consumed by every group, ignoring '
'groups in p_idle_groups that have been inactive since p_idle_before. p_max_bytes and p_max_messages delete segments '
'until the rest fits, but never the newest. Returns what was removed; repeat until done is true.';
