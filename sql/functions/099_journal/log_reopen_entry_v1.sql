/*
 * Marks a wait whose failure the job's function has not handled, so that a redrive waits again.
 *
 * Locks:     as _leased_job, then the entry; waits at most 5 s for each.
 * Raises:    as _leased_job; 55P03.
 */
CREATE OR REPLACE FUNCTION queen.log_reopen_entry_v1(
    p_partition_id uuid,
    p_offset bigint,
    p_lease_id text,
    p_kind text,
    p_name text,
    p_number integer DEFAULT 0,
    p_group text DEFAULT NULL,
    p_tenant_id uuid DEFAULT NULL
) RETURNS void
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp AS $$
DECLARE
    v_timeout text := queen._limit_lock_wait();
    j queen._held_job := queen._leased_job(p_partition_id, p_offset, p_lease_id, p_group, p_tenant_id);
BEGIN
    UPDATE queen.job_journal e SET reopened = true
    WHERE e.partition_id = j.journal_id AND e."offset" = j.journal_offset AND e.kind = p_kind COLLATE "C" AND e.name = p_name COLLATE "C"
      AND e.number = p_number AND (e.state = 'timed_out' OR CASE WHEN e.kind = 'child_wait' THEN (e.value::json ->> 'failed')::integer > 0 END);
    v_timeout := set_config('lock_timeout', v_timeout, true);
END $$;
COMMENT ON FUNCTION queen.log_reopen_entry_v1(uuid, bigint, text, text, text, integer, text, uuid) IS
'Lets a leased job repeat a wait that has timed out or has found failed children. Any other entry is left as it is.';
