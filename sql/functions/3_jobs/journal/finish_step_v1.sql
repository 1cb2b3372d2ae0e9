/*
 * Calls finish_step_v2 without the number of a call.
 *
 * Locks:     _journal_lock in shared mode (see _leased_job), then the entry; waits at most 5 s for each.
 * Isolation: any; above READ COMMITTED, a deleted job causes 40001.
 * Raises:    QN400 for an invalid value, or in another transaction than that of begin_step_v1; QN409 without the lease;
 *            QN413 for a large value or a full journal; 55P03.
 */
CREATE OR REPLACE FUNCTION queen.finish_step_v1(
    p_partition_id uuid,
    p_offset bigint,
    p_lease_id text,
    p_name text,
    p_value json,
    p_group text DEFAULT NULL
) RETURNS boolean
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp AS $$
BEGIN
    RETURN queen.finish_step_v2(p_partition_id, p_offset, p_lease_id, p_name, p_value, p_call => 0, p_group => p_group);
END $$;
COMMENT ON FUNCTION queen.finish_step_v1(uuid, bigint, text, text, json, text) IS
'Like finish_step_v2, without p_call, so the step follows all entries that exist.';
