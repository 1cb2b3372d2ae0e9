/*
 * Records the result of a step that begin_step_v1 has begun.
 *
 * Locks:     _journal_lock in shared mode (see _leased_job), then the entry, and above READ COMMITTED briefly the segment;
 *            waits at most 5 s for each.
 * Isolation: any; above READ COMMITTED, a deleted job causes 40001.
 * Raises:    QN400 in another transaction than that of begin_step_v1; as _leased_job and _store_own_result; 55P03.
 */
CREATE OR REPLACE FUNCTION queen.finish_step_v2(
    p_partition_id uuid,
    p_offset bigint,
    p_lease_id text,
    p_name text,
    p_value json,
    p_call integer,
    p_group text DEFAULT NULL
) RETURNS boolean
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp AS $$
DECLARE
    v_timeout text := queen._limit_lock_wait();
    r_job queen._held_job := queen._leased_job(p_partition_id, p_offset, p_lease_id, p_group, p_tenant_id => NULL);
BEGIN
    IF (queen._store_own_result(r_job, p_name, p_value, p_call)).begun_xid IS DISTINCT FROM pg_current_xact_id()::text::bigint THEN
        PERFORM queen._refuse_own_commit(p_name);
    END IF;
    v_timeout := set_config('lock_timeout', v_timeout, true);
    RETURN r_job.canceled;
END $$;
COMMENT ON FUNCTION queen.finish_step_v2(uuid, bigint, text, text, json, integer, text) IS
'Like record_result_v1, for a step that begin_step_v1 has begun. It raises QN400 if the transaction has ended in between. '
'p_call numbers the step among the calls of the job''s function, from 1; lists and rewinds use that order. '
'With 0, the step follows all other entries.';
