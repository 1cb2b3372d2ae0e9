/*
 * Reserves an output for a handler that is about to complete its job in a transaction of the server.
 *
 * Locks:     the key-value row; waits at most 5 s.
 * Raises:    QN403 for another tenant; 55P03.
 */
CREATE OR REPLACE FUNCTION queen.log_reserve_output_v1(
    p_partition_id uuid,
    p_offset bigint,
    p_lease_id text,
    p_group text DEFAULT NULL,
    p_tenant_id uuid DEFAULT NULL
) RETURNS void
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp AS $$
DECLARE
    v_timeout text := queen._limit_lock_wait();
BEGIN
    PERFORM queen._reserve_output(queen._tenant(p_tenant_id), p_partition_id, coalesce(p_group, '__QUEUE_MODE__'), p_offset, p_lease_id);
    v_timeout := set_config('lock_timeout', v_timeout, true);
END $$;
COMMENT ON FUNCTION queen.log_reserve_output_v1(uuid, bigint, text, text, uuid) IS
'Lets the holder of a lease call set_output_v1 after it has completed the job of a task. Until then, the job has output_pending.';
