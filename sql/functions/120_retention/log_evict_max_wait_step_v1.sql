/*
 * Enforces maxWaitTimeSeconds on one partition by deleting a batch of segments older than the cutoff.
 *
 * Locks:     as _retention_step.
 * Isolation: READ COMMITTED only.
 * Bounds:    p_max_rows (1 to 10000) segments; one history row.
 * Raises:    QN403 unless the session may act for the default tenant; QN400 at another isolation level; 55P03 if the
 *            partition stays locked for 5 s.
 */
CREATE OR REPLACE FUNCTION queen.log_evict_max_wait_step_v1(
    p_partition_id uuid,
    p_before timestamptz,
    p_max_rows integer DEFAULT 1000
) RETURNS SETOF queen.retention_step_row
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
AS $$
DECLARE
    v_timeout text := queen._limit_lock_wait();
BEGIN
    PERFORM queen._require_whole_server();
    RETURN NEXT queen._retention_step(p_partition_id, p_before, p_max_rows => p_max_rows,
        p_age_rule => 'max_wait_time_eviction');
    v_timeout := set_config('lock_timeout', v_timeout, true);
END $$;
COMMENT ON FUNCTION queen.log_evict_max_wait_step_v1(uuid, timestamptz, integer) IS
'Enforces maxWaitTimeSeconds on one partition by deleting a batch of segments older than the cutoff. Unread and '
'leased messages are deleted too, for all groups, with no dead letter or notification. Returns what was removed; '
'repeat until done is true.';
