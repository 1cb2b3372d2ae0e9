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
CREATE OR REPLACE FUNCTION queen._store_step(j queen._held_job, r queen.job_journal, p_call integer) RETURNS queen.job_journal
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_bytes integer := queen._value_bytes(r.value, r.encrypted);
BEGIN
    r := queen._next_entry(j.journal_id, j.journal_offset, r, v_bytes);
    INSERT INTO queen.job_journal AS e (partition_id, "offset", created_at, number, position, total_bytes, encrypted, reopened,
        kind, name, state, error, value, errors, error_type, failed_lease_id, call_number)
    VALUES (r.partition_id, r."offset", r.created_at, 0, r.position, r.total_bytes, r.encrypted, false,
        'step', r.name, r.state, r.error, r.value, r.errors, r.error_type, r.failed_lease_id,
        queen._call_number(r.partition_id, r."offset", 'step', p_call))
    ON CONFLICT ON CONSTRAINT job_journal_pkey DO UPDATE
    SET created_at = r.created_at, encrypted = r.encrypted, state = r.state, error = r.error, value = r.value, errors = r.errors,
        error_type = r.error_type, failed_lease_id = r.failed_lease_id, call_number = coalesce(e.call_number, excluded.call_number),
        -- A step takes its position when it ends, so that its errors use up none.
        position = CASE WHEN r.state = 'retrying' THEN e.position ELSE r.position END,
        total_bytes = CASE WHEN r.state = 'retrying' THEN e.total_bytes ELSE r.total_bytes END
    WHERE e.state = 'retrying' OR e.state = 'started' AND e.begun_xid = pg_current_xact_id()::text::bigint
    RETURNING e.* INTO r;
    PERFORM queen._check_journal_size(r, v_bytes);
    RETURN r;
END $$;

-- Raises QN400 for a step whose function has ended the transaction that it was given.
CREATE OR REPLACE FUNCTION queen._refuse_own_commit(p_name text) RETURNS void
LANGUAGE plpgsql STABLE AS $$
BEGIN
    PERFORM queen._raise('QN400', format('step %s must not commit or roll back its transaction; check what it has written, '
        'and then redrive the job from this step', to_json(p_name)), 'transaction');
END $$;

-- Returns the entry that has kept a step from being stored. Raises as _refuse_own_commit if that has no result.
CREATE OR REPLACE FUNCTION queen._ended_step(j queen._held_job, p_name text) RETURNS queen.job_journal
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r queen.job_journal := (SELECT e FROM queen._entry(j.journal_id, j.journal_offset, 'step', p_name, 0) e);
BEGIN
    IF r.state = 'started' THEN
        PERFORM queen._refuse_own_commit(p_name);
    END IF;
    RETURN r;
END $$;

-- Raises QN409 for a step that could not be stored, or as _ended_step.
CREATE OR REPLACE FUNCTION queen._refuse_recorded(j queen._held_job, p_name text) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    PERFORM queen._ended_step(j, p_name);
    PERFORM queen._raise('QN409', format('step %s has already been recorded', to_json(p_name)), 'name');
END $$;

/*
 * Stores the result of a step in an application's transaction, and returns as _store_step.
 *
 * Locks:     the entry; above READ COMMITTED, briefly also the segment and the entry that would close the journal.
 * Raises:    QN400 for a value on an encrypted queue; as _value_entry, _store_step and _require_open_journal.
 */
CREATE OR REPLACE FUNCTION queen._store_own_result(j queen._held_job, p_name text, p_value json, p_call integer) RETURNS queen.job_journal
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r queen.job_journal;
BEGIN
    IF j.encrypted AND json_typeof(p_value) <> 'null' THEN
        PERFORM queen._raise('QN400', 'the queue is encrypted, so a step in a transaction must have the value null', 'value');
    END IF;
    r := queen._store_step(j, queen._value_entry('step', p_name, p_value, j.encrypted), p_call);
    IF r.name IS NOT NULL AND current_setting('transaction_isolation') <> 'read committed' THEN
        PERFORM queen._require_open_journal(j);
    END IF;
    RETURN r;
END $$;

/*
 * Raises 40001 if a job has been deleted since the transaction's snapshot, or a cancellation has closed its journal. The snapshot
 * still shows the lease. But the entry with which a repeated step would conflict has gone with the job, and a hook may have read
 * the journal already.
 *
 * Locks:     the segment FOR SHARE and the entry of _close_journal, which it releases.
 */
CREATE OR REPLACE FUNCTION queen._require_open_journal(j queen._held_job) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    PERFORM FROM queen.log_segments s
    WHERE s.partition_id = j.partition_id AND s.base_offset = (SELECT x.base_offset FROM queen._segment_at(j.partition_id, j."offset") x)
    FOR SHARE;
    PERFORM queen._close_journal(j.journal_id, j.journal_offset);
    PERFORM queen._raise('QN001', 'the journal is still open'); -- undoes both
EXCEPTION WHEN SQLSTATE 'QN001' THEN
    NULL;
END $$;

-- Returns how often a leased job has failed since it last made progress. In an ordered batch, the count can be another job's.
CREATE OR REPLACE FUNCTION queen._own_failures(j queen._held_job) RETURNS integer
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    RETURN coalesce((
        SELECT c.batch_retry_count FROM queen.log_consumers x, queen._cursor_at(x, j."offset") c
        WHERE x.partition_id = j.partition_id AND x.consumer_group = j.consumer_group AND c.failed_offset = j."offset"), 0);
END $$;

-- Returns the queue of a leased job.
CREATE OR REPLACE FUNCTION queen._held_queue(j queen._held_job) RETURNS queen.queues
LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN (SELECT q FROM queen.queues q WHERE q.id = (SELECT p.queue_id FROM queen.log_partitions p WHERE p.id = j.partition_id));
END $$;

/*
 * Returns the entry for an error of a step, which is retrying or failed. Without a limit of its own, the step also has no
 * more retries than its job, so the ack of an error that is not final cannot make a dead letter.
 */
CREATE OR REPLACE FUNCTION queen._error_entry(j queen._held_job, p_name text, p_error text, p_may_retry boolean, p_retry_limit integer)
RETURNS queen.job_journal
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r queen.job_journal := (SELECT e FROM queen._entry(j.journal_id, j.journal_offset, 'step', p_name, 0) e);
BEGIN
    PERFORM queen._check_entry_name(p_name);
    IF p_retry_limit < 0 THEN
        PERFORM queen._raise('QN400', 'retryLimit must not be negative', 'retryLimit');
    END IF;
    r.errors := coalesce(r.errors, 0) + (r.failed_lease_id IS DISTINCT FROM j.lease_id COLLATE "C")::integer;
    r.failed_lease_id := j.lease_id;
    r.created_at := NULL;
    r.name := p_name;
    r.error := queen._clip_error(p_error, 1000);
    r.encrypted := j.encrypted AND strpos(r.error, '[encrypted:') > 0;
    r.state := CASE WHEN p_may_retry AND coalesce(r.errors <= p_retry_limit,
        queen._has_retries(queen._held_queue(j), greatest(r.errors - 1, queen._own_failures(j)))) THEN 'retrying' ELSE 'failed' END;
    RETURN r;
END $$;

-- Reports whether an error outside a step would make a dead letter of a leased job.
CREATE OR REPLACE FUNCTION queen._is_last_attempt(j queen._held_job) RETURNS boolean
LANGUAGE sql VOLATILE AS $$
    SELECT NOT queen._has_retries(queen._held_queue(j), queen._own_failures(j))
$$;
