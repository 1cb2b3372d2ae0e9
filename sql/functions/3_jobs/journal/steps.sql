/*
 * The entry of a step has one of these states:
 *
 *   retrying    It has failed, and will run again. The row counts its errors.
 *   started     Its function is running in the transaction begun_xid. Other sessions see this state only if the function has
 *               committed by itself. The step may then have had its effects, so it never runs again unless the job is rewound.
 *   completed   It has a result.
 *   failed      It has failed for good.
 */

/*
 * Stores the result or error of a step, and returns the stored entry. Returns NULL fields if the step has ended, or has
 * been started by another transaction. p_call is as in _call_number.
 *
 * Unlike an UPDATE, the upsert takes no predicate lock, with which unrelated SERIALIZABLE steps would conflict.
 *
 * Locks:     the entry. It waits for a transaction that has begun or recorded the step.
 * Raises:    QN400 for an invalid p_call; QN413 if the journal is full.
 */
CREATE OR REPLACE FUNCTION queen._store_step(r_job queen._held_job, r_entry queen.job_journal, p_call integer)
RETURNS queen.job_journal
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_bytes integer := queen._value_bytes(r_entry.value, r_entry.encrypted);
BEGIN
    r_entry := queen._next_entry(r_job.journal_id, r_job.journal_offset, r_entry, v_bytes);
    INSERT INTO queen.job_journal AS e (partition_id, "offset", created_at, number, position, total_bytes, encrypted, reopened,
        kind, name, state, error, value, errors, error_type, failed_lease_id, call_number)
    VALUES (r_entry.partition_id, r_entry."offset", r_entry.created_at, 0, -- number
        r_entry.position, r_entry.total_bytes, r_entry.encrypted, false, -- reopened
        'step', r_entry.name, r_entry.state, r_entry.error, r_entry.value, r_entry.errors, r_entry.error_type, r_entry.failed_lease_id,
        queen._call_number(r_entry.partition_id, r_entry."offset", 'step', p_call))
    ON CONFLICT ON CONSTRAINT job_journal_pkey DO UPDATE
    SET created_at = r_entry.created_at, encrypted = r_entry.encrypted, state = r_entry.state,
        error = r_entry.error, value = r_entry.value, errors = r_entry.errors,
        error_type = r_entry.error_type, failed_lease_id = r_entry.failed_lease_id,
        call_number = coalesce(e.call_number, excluded.call_number),
        -- A step takes its position when it ends, so that its errors use up none.
        position = CASE WHEN r_entry.state = 'retrying' THEN e.position ELSE r_entry.position END,
        total_bytes = CASE WHEN r_entry.state = 'retrying' THEN e.total_bytes ELSE r_entry.total_bytes END
    WHERE e.state = 'retrying' OR (e.state = 'started' AND e.begun_xid = pg_current_xact_id()::text::bigint)
    RETURNING e.* INTO r_entry;
    PERFORM queen._check_journal_size(r_entry, v_bytes);
    RETURN r_entry;
END $$;

-- Raises QN400 for a step whose function has ended the transaction that it was given.
CREATE OR REPLACE FUNCTION queen._refuse_own_commit(p_name text) RETURNS void
LANGUAGE plpgsql STABLE AS $$
BEGIN
    PERFORM queen._raise('QN400', format('step %s must not commit or roll back its transaction; check what it has written, '
        'and then redrive the job from this step', to_json(p_name)), 'transaction');
END $$;

-- Returns the entry that has kept a step from being stored. Raises as _refuse_own_commit if that has no result.
CREATE OR REPLACE FUNCTION queen._ended_step(r_job queen._held_job, p_name text) RETURNS queen.job_journal
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_entry queen.job_journal := (SELECT e FROM queen._entry(r_job.journal_id, r_job.journal_offset, 'step', p_name, 0) e);
BEGIN
    IF r_entry.state = 'started' THEN
        PERFORM queen._refuse_own_commit(p_name);
    END IF;
    RETURN r_entry;
END $$;

-- Raises QN409 for a step that could not be stored, or as _ended_step.
CREATE OR REPLACE FUNCTION queen._refuse_recorded(r_job queen._held_job, p_name text) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    PERFORM queen._ended_step(r_job, p_name);
    PERFORM queen._raise('QN409', format('step %s has already been recorded', to_json(p_name)), 'name');
END $$;

/*
 * Stores the result of a step in an application's transaction, and returns as _store_step.
 *
 * Locks:     the entry; above READ COMMITTED, briefly also the segment and the entry that would close the journal.
 * Raises:    QN400 for a value on an encrypted queue; as _value_entry, _store_step and _require_open_journal.
 */
CREATE OR REPLACE FUNCTION queen._store_own_result(r_job queen._held_job, p_name text, p_value json, p_call integer)
RETURNS queen.job_journal
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_entry queen.job_journal;
BEGIN
    IF r_job.encrypted AND json_typeof(p_value) <> 'null' THEN
        PERFORM queen._raise('QN400', 'the queue is encrypted, so a step in a transaction must have the value null', 'value');
    END IF;
    r_entry := queen._store_step(r_job, queen._value_entry('step', p_name, p_value, r_job.encrypted), p_call);
    IF r_entry.name IS NOT NULL AND current_setting('transaction_isolation') <> 'read committed' THEN
        PERFORM queen._require_open_journal(r_job);
    END IF;
    RETURN r_entry;
END $$;

/*
 * Raises 40001 if a job has been deleted since the transaction's snapshot, or a cancellation has closed its journal. The snapshot
 * still shows the lease. But the entry with which a repeated step would conflict has gone with the job, and a hook may have read
 * the journal already.
 *
 * Locks:     the segment FOR SHARE and the entry of _close_journal, which it releases.
 */
CREATE OR REPLACE FUNCTION queen._require_open_journal(r_job queen._held_job) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    PERFORM FROM queen.log_segments s
    WHERE s.partition_id = r_job.partition_id AND s.base_offset = (
        SELECT x.base_offset FROM queen._segment_at(r_job.partition_id, r_job."offset") x)
    FOR SHARE;
    PERFORM queen._close_journal(r_job.journal_id, r_job.journal_offset);
    PERFORM queen._raise('QN001', 'the journal is still open'); -- undoes both
EXCEPTION WHEN SQLSTATE 'QN001' THEN
    NULL;
END $$;

/*
 * Returns the entry for an error of a step, which is retrying or failed. Without a limit of its own, the step also has no
 * more retries than its job, so the ack of an error that is not final cannot make a dead letter.
 *
 * p_may_retry is false if the worker knows that the error is final. p_retry_limit is the step's own limit, or NULL.
 */
CREATE OR REPLACE FUNCTION queen._error_entry(
    r_job queen._held_job, p_name text, p_error text, p_may_retry boolean, p_retry_limit integer
)
RETURNS queen.job_journal
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_entry queen.job_journal := (SELECT e FROM queen._entry(r_job.journal_id, r_job.journal_offset, 'step', p_name, 0) e);
BEGIN
    PERFORM queen._check_entry_name(p_name);
    IF p_retry_limit < 0 THEN
        PERFORM queen._raise('QN400', 'retryLimit must not be negative', 'retryLimit');
    END IF;
    -- Count one error for each lease, so that a repeated request adds none.
    r_entry.errors := coalesce(r_entry.errors, 0) + (r_entry.failed_lease_id IS DISTINCT FROM r_job.lease_id COLLATE "C")::integer;
    r_entry.failed_lease_id := r_job.lease_id;
    r_entry.created_at := NULL; -- _next_entry then sets the present time
    r_entry.name := p_name;
    r_entry.error := queen._clip_error(p_error, 1000);
    r_entry.encrypted := r_job.encrypted AND strpos(r_entry.error, '[encrypted:') > 0;
    -- Without p_retry_limit, the job's limit applies to the step's earlier errors or the job's failures, whichever are more.
    r_entry.state := CASE WHEN p_may_retry AND coalesce(r_entry.errors <= p_retry_limit,
        queen._has_retries(queen._held_queue(r_job), greatest(r_entry.errors - 1, queen._own_failures(r_job))))
            THEN 'retrying' ELSE 'failed' END;
    RETURN r_entry;
END $$;
