/*
 * Records a step for a server, which encrypts the value or error if necessary. A step that has ended gives the job all of
 * its attempts again.
 *
 * p_error is NULL for a result. p_may_retry and p_retry_limit decide whether an error is final (_error_entry). p_call is the step's place
 * among the calls of the job's function, from 1, or 0 if that is unknown.
 *
 * Locks:     _journal_lock in shared mode (see _leased_job), the entry, and after an earlier attempt the job's cursor or
 *            open message; waits at most 5 s for each.
 * Isolation: READ COMMITTED.
 * Raises:    QN400 for an invalid argument, or a step that has committed by itself; QN409 without the lease, or for
 *            plaintext on an encrypted queue; QN413 for a large value or a full journal; QN403 for another tenant; 55P03.
 */
CREATE OR REPLACE FUNCTION queen.log_record_result_v1(
    p_partition_id uuid,
    p_offset bigint,
    p_lease_id text,
    p_name text,
    p_value json,
    p_error text DEFAULT NULL,
    p_group text DEFAULT NULL,
    p_tenant_id uuid DEFAULT NULL,
    p_error_type text DEFAULT NULL,
    p_may_retry boolean DEFAULT false,
    p_retry_limit integer DEFAULT NULL,
    p_call integer DEFAULT 0
) RETURNS json
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp AS $$
DECLARE
    v_timeout text := queen._limit_lock_wait();
    r_job queen._held_job := queen._leased_job(p_partition_id, p_offset, p_lease_id, p_group, p_tenant_id);
    r_entry queen.job_journal;
    v_earlier json;
BEGIN
    IF p_error IS NULL THEN
        r_entry := queen._value_entry('step', p_name, p_value, r_job.encrypted);
    ELSE
        r_entry := queen._error_entry(r_job, p_name, p_error, p_may_retry, p_retry_limit);
        r_entry.error_type := nullif(left(p_error_type, 255), '');
    END IF;
    r_entry := queen._store_step(r_job, r_entry, p_call);
    IF r_entry.name IS NULL THEN -- nothing was stored, because the step has ended before
        v_earlier := queen._entry_document(queen._ended_step(r_job, p_name));
    END IF;
    IF r_entry.state IS DISTINCT FROM 'retrying' THEN
        PERFORM queen._reset_attempts(r_job);
    END IF;
    v_timeout := set_config('lock_timeout', v_timeout, true);
    RETURN json_build_object('earlier', v_earlier, 'canceled', r_job.canceled,
        'lastAttempt', CASE WHEN r_entry.state = 'retrying' THEN queen._is_last_attempt(r_job)
            ELSE NOT queen._has_retries(queen._held_queue(r_job), 0) END,
        'failure', CASE WHEN r_entry.state = 'failed' THEN queen._entry_document(r_entry) END, 'retry', r_entry.state = 'retrying',
        'retryAfterMs', CASE WHEN r_entry.state = 'retrying' AND p_retry_limit IS NOT NULL
            THEN queen._backoff_ms(queen._held_queue(r_job), r_entry.errors - 1) END);
END $$;
COMMENT ON FUNCTION queen.log_record_result_v1(uuid, bigint, text, text, json, text, text, uuid, text, boolean, integer, integer) IS
'Records the result or an error of a step of a leased job, and tells whether the error is final. If the step has already ended, '
'that entry counts and is returned.';
