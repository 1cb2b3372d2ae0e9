/*
 * Marks an entry whose failure ends a run of a job. The next run removes the mark, unless a redrive has forgotten the entry. A
 * completed wait for a signal has failed because of the value's type, so the signal is marked with it.
 *
 * Locks:     _journal_lock in shared mode (see _leased_job), then the entries; waits at most 5 s for each.
 * Raises:    QN409 without the lease, or if a cancellation has closed the journal; QN403 for another tenant; 55P03.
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
    r_job queen._held_job := queen._leased_job(p_partition_id, p_offset, p_lease_id, p_group, p_tenant_id);
    v_state text;
BEGIN
    UPDATE queen.job_journal e SET reopened = true
    WHERE e.partition_id = r_job.journal_id AND e."offset" = r_job.journal_offset
      AND e.kind = p_kind COLLATE "C" AND e.name = p_name COLLATE "C"
      AND e.number = p_number AND (e.state IN ('timed_out', 'failed') OR (e.state = 'completed' AND CASE e.kind
        WHEN 'signal_wait' THEN true WHEN 'child_wait' THEN (e.value::json ->> 'failed')::integer > 0 END))
    RETURNING e.state INTO v_state;
    IF p_kind = 'signal_wait' AND v_state = 'completed' THEN
        UPDATE queen.job_journal e SET reopened = true
        WHERE e.partition_id = r_job.journal_id AND e."offset" = r_job.journal_offset AND e.kind = 'signal'
          AND e.name = p_name COLLATE "C" AND e.number = 0;
    END IF;
    v_timeout := set_config('lock_timeout', v_timeout, true);
END $$;
COMMENT ON FUNCTION queen.log_reopen_entry_v1(uuid, bigint, text, text, text, integer, text, uuid) IS
'Lets a redrive of a leased job forget a failed step, a timeout, a signal of the wrong type or a wait that has found failed children. '
'Any other entry is left as it is.';
