/*
 * Closes the mailbox of a job whose function has returned without doing so, and counts the unread values.
 *
 * Locks:     _journal_lock in shared mode (see _leased_job), and then exclusively; waits at most 5 s for each.
 * Isolation: READ COMMITTED.
 * Bounds:    the unread values.
 * Raises:    QN409 without the lease, or if a cancellation has closed the journal; QN403 for another tenant; 55P03.
 */
CREATE OR REPLACE FUNCTION queen.log_end_mailbox_v1(
    p_partition_id uuid,
    p_offset bigint,
    p_lease_id text,
    p_group text DEFAULT NULL,
    p_tenant_id uuid DEFAULT NULL
) RETURNS json
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp AS $$
DECLARE
    v_timeout text := queen._limit_lock_wait();
    r_job queen._held_job := queen._leased_job(p_partition_id, p_offset, p_lease_id, p_group, p_tenant_id);
BEGIN
    PERFORM pg_advisory_xact_lock(queen._journal_lock(r_job.journal_id, r_job.journal_offset));
    PERFORM queen._add_unlisted_entry(r_job.journal_id, r_job.journal_offset, 'mailbox_end', '');
    v_timeout := set_config('lock_timeout', v_timeout, true);
    RETURN json_build_object('unread', (SELECT count(*) FROM queen._unread_values(r_job.journal_id, r_job.journal_offset)));
END $$;
COMMENT ON FUNCTION queen.log_end_mailbox_v1(uuid, bigint, text, text, uuid) IS
'Closes the mailbox of a leased job whose function has returned without doing so, and returns the number of unread values. '
'If there are any, the worker must make the job a dead letter. A redrive opens the mailbox again.';
