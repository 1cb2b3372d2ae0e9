/*
 * Records a step in the transaction that has its effects.
 *
 * Locks:     _journal_lock in shared mode (see _leased_job), then the entry, and above READ COMMITTED briefly the segment;
 *            waits at most 5 s for each.
 * Isolation: any; above READ COMMITTED, a step that another run has recorded can cause 40001, as does a deleted job.
 * Raises:    QN409 if the step has been recorded, or without the lease; as _store_own_result and _ended_step; 55P03.
 */
CREATE OR REPLACE FUNCTION queen.record_result_v1(
    p_partition_id uuid,
    p_offset bigint,
    p_lease_id text,
    p_name text,
    p_value json,
    p_group text DEFAULT NULL
) RETURNS boolean
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp AS $$
DECLARE
    v_timeout text := queen._limit_lock_wait();
    r_job queen._held_job := queen._leased_job(p_partition_id, p_offset, p_lease_id, p_group, p_tenant_id => NULL);
BEGIN
    IF (queen._store_own_result(r_job, p_name, p_value, p_call => 0)).name IS NULL THEN -- nothing was stored
        PERFORM queen._refuse_recorded(r_job, p_name);
    END IF;
    v_timeout := set_config('lock_timeout', v_timeout, true);
    RETURN r_job.canceled;
END $$;
COMMENT ON FUNCTION queen.record_result_v1(uuid, bigint, text, text, json, text) IS
'Records up to 1 MiB of JSON as the result of a step of a leased job, and returns whether the job has been canceled. If the step '
'already has a result, it raises QN409, so that the rest of the transaction does not commit twice. A NULL p_group means queue mode.';
