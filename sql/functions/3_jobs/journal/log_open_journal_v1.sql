/*
 * Returns the entries that a run of a job replays, and removes the marks that log_reopen_entry_v1 has set in the previous
 * run. With p_step, it returns only that step, and leaves the marks. From now on the job cannot expire, whatever postpones
 * it.
 *
 * In the result, entries has those that have ended, and retrying all others, including waits and spawns. emitted names the steps whose
 * values must be retracted. journalId is the same in every run, until the job is rewound.
 *
 * Locks:     _journal_lock in shared mode (see _leased_job), the job's expiry and the marked entries; then the entries of
 *            forgotten spawns, or with p_step the job's cursor or open message. Waits at most 5 s for each.
 * Bounds:    the journal, and 8 MiB of the outputs of children.
 * Raises:    QN409 without the lease, or if a cancellation has closed the journal; QN403 for another tenant; 55P03.
 */
CREATE OR REPLACE FUNCTION queen.log_open_journal_v1(
    p_partition_id uuid,
    p_offset bigint,
    p_lease_id text,
    p_group text DEFAULT NULL,
    p_step text DEFAULT NULL,
    p_tenant_id uuid DEFAULT NULL
) RETURNS json
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp AS $$
DECLARE
    v_timeout text := queen._limit_lock_wait();
    r_job queen._held_job := queen._leased_job(p_partition_id, p_offset, p_lease_id, p_group, p_tenant_id);
    v_id_hash bigint;
    r_entry queen.job_journal;
    v_bytes bigint;
    v_free_bytes bigint := 8388608; -- for the outputs of children
    v_ended json[] := '{}';
    v_unfinished json[];
    v_emitted text[];
    v_postpone_ms integer := 0;
BEGIN
    -- Remove the job's expiry, and the marks.
    DELETE FROM queen.log_cancellations x
    WHERE x.partition_id = p_partition_id AND x."offset" = p_offset AND x.consumer_group = queen._expiry_group();
    UPDATE queen.job_journal e SET reopened = false
    WHERE p_step IS NULL AND e.partition_id = r_job.journal_id AND e."offset" = r_job.journal_offset AND e.reopened;
    -- After a failover that has lost commits, another job can get the same place. The id of the first message tells them apart.
    IF (r_job.journal_id, r_job.journal_offset) = (p_partition_id, p_offset) THEN
        v_id_hash := hashtextextended(queen._id_at(p_partition_id, 0, p_offset) COLLATE "C", 0);
    ELSE
        v_id_hash := (SELECT x.origin_hash FROM queen.log_redrives x
            WHERE x.origin_partition_id = r_job.journal_id AND x.origin_offset = r_job.journal_offset LIMIT 1);
    END IF;
    IF p_step IS NULL THEN
        v_postpone_ms := queen._await_forgotten(r_job);
        IF r_job.may_have_emitted THEN
            v_emitted := queen._unfinished_emitters(ROW(r_job.journal_id, r_job.journal_offset));
        END IF;
        -- A loop, because the outputs of children have a limit for the whole response.
        FOR r_entry IN
            SELECT * FROM queen.job_journal e
            WHERE e.partition_id = r_job.journal_id AND e."offset" = r_job.journal_offset AND NOT queen._is_sent(e.kind)
              -- Leave out the markers, and the steps that have committed by themselves.
              AND NOT (e.state IN ('waiting', 'started') AND e.kind IN ('step', 'hook', 'rewind', 'mailbox_end'))
        LOOP
            v_bytes := CASE WHEN r_entry.kind = 'child_wait' THEN queen._inline_bytes(r_entry) END;
            IF r_entry.state IN ('retrying', 'waiting', 'started') THEN -- the run needs their numbers
                v_unfinished := array_append(v_unfinished, queen._entry_document(r_entry));
            ELSIF r_entry.kind = 'mailbox_close' THEN
                v_ended := array_append(v_ended, queen._document_with_values(r_entry));
            ELSIF v_bytes <= v_free_bytes THEN -- a wait for children whose outputs still fit
                v_free_bytes := v_free_bytes - v_bytes;
                v_ended := array_append(v_ended, queen._document_with_outputs(r_entry));
            ELSE
                v_ended := array_append(v_ended, queen._entry_document(r_entry));
            END IF;
        END LOOP;
    ELSE
        v_ended := ARRAY(
            SELECT queen._entry_document(e) FROM queen._entry(r_job.journal_id, r_job.journal_offset, 'step', p_step, 0) e
            WHERE e.state IN ('completed', 'failed'));
        -- The step's own transaction must not do this: it would conflict with the renewals of the lease.
        PERFORM queen._reset_attempts(r_job) WHERE cardinality(v_ended) > 0;
    END IF;
    v_timeout := set_config('lock_timeout', v_timeout, true);
    RETURN json_build_object('journalId', queen._hash_uuid(concat_ws('/', r_job.journal_id, r_job.journal_offset, v_id_hash,
            queen._latest_rewind(p_partition_id, p_offset))),
        'entries', v_ended, 'retrying', v_unfinished, 'emitted', v_emitted, 'postponeMs', v_postpone_ms,
        'canceled', r_job.canceled, 'lastAttempt', queen._is_last_attempt(r_job));
END $$;
COMMENT ON FUNCTION queen.log_open_journal_v1(uuid, bigint, text, text, text, uuid) IS
'Returns the steps, waits, spawns and patches of a leased job that have ended, and those that it will repeat. With p_step, it '
'returns only that step; if that has ended, the job gets all of its attempts again.';
