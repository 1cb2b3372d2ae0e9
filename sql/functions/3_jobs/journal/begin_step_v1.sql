/*
 * Writes the entry of a step before its function runs, so that any commit of the function's writes includes it.
 *
 * It reads nothing of the journal, because under SERIALIZABLE that would conflict with every step that ends meanwhile. The
 * entry therefore has no position yet.
 *
 * Locks:     _journal_lock in shared mode (see _leased_job), then the entry; waits at most 5 s for each.
 * Isolation: any; above READ COMMITTED, a step that another run has recorded can cause 40001.
 * Raises:    QN400 for an invalid name; as _leased_job and _refuse_recorded; 55P03.
 */
CREATE OR REPLACE FUNCTION queen.begin_step_v1(
    p_partition_id uuid,
    p_offset bigint,
    p_lease_id text,
    p_name text,
    p_group text DEFAULT NULL
) RETURNS text
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp AS $$
DECLARE
    v_timeout text := queen._limit_lock_wait();
    r_job queen._held_job := queen._leased_job(p_partition_id, p_offset, p_lease_id, p_group, p_tenant_id => NULL);
BEGIN
    PERFORM queen._check_entry_name(p_name);
    INSERT INTO queen.job_journal AS e (partition_id, "offset", created_at, number, position, total_bytes, encrypted, reopened,
        kind, name, state, begun_xid)
    VALUES (r_job.journal_id, r_job.journal_offset, clock_timestamp(),
        0, 0, 0, false, false, -- number, position, total_bytes, encrypted, reopened
        'step', p_name, 'started', pg_current_xact_id()::text::bigint)
    ON CONFLICT ON CONSTRAINT job_journal_pkey DO UPDATE SET state = excluded.state, begun_xid = excluded.begun_xid
    WHERE e.state = 'retrying';
    IF NOT FOUND THEN
        PERFORM queen._refuse_recorded(r_job, p_name);
    END IF;
    v_timeout := set_config('lock_timeout', v_timeout, true);
    RETURN current_setting('role');
END $$;
COMMENT ON FUNCTION queen.begin_step_v1(uuid, bigint, text, text, text) IS
'Begins a step of a leased job in a transaction in which other code will run, and which finish_step_v2 must end. If that code '
'commits by itself, the step does not run again. It returns the setting role, to be restored before finish_step_v2.';
