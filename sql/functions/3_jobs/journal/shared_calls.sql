-- The parts of log_call_journals_v1.

-- Reports whether the journal of a message has at most 100 entries and 64 KiB of values, and cannot include outputs of children.
CREATE OR REPLACE FUNCTION queen._has_small_journal(p_partition_id uuid, p_offset bigint) RETURNS boolean
LANGUAGE plpgsql STABLE AS $$
DECLARE
    r_journal queen._journal_key := queen._journal_of(p_partition_id, p_offset);
BEGIN
    RETURN (
        SELECT true FROM queen.job_journal e
        WHERE e.partition_id = r_journal.partition_id AND e."offset" = r_journal."offset" AND e.position > 0
          AND (e.position > 100 OR e.total_bytes > 65536 OR e.kind = 'child_wait')
        ORDER BY e.position DESC LIMIT 1) IS NULL;
END $$;

-- Makes one call and returns its answer. Returns NULL, and has no effect, if the call must be made alone.
CREATE OR REPLACE FUNCTION queen._try_journal_call(p_tenant_id uuid, r_call queen._journal_call) RETURNS json
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    IF r_call.action = 'record' THEN
        RETURN json_build_object('record', queen.log_record_result_v1(
            r_call.partition_id, r_call."offset", r_call.lease_id, r_call.name, r_call.value::json, r_call.error, r_call.consumer_group,
            p_tenant_id, r_call.error_type, r_call.may_retry, r_call.retry_limit, r_call.call_number));
    ELSIF r_call.action = 'open' AND (r_call.name IS NOT NULL OR queen._has_small_journal(r_call.partition_id, r_call."offset")) THEN
        RETURN json_build_object('open', queen.log_open_journal_v1(
            r_call.partition_id, r_call."offset", r_call.lease_id, r_call.consumer_group, r_call.name, p_tenant_id));
    END IF;
    RETURN NULL;
EXCEPTION WHEN OTHERS THEN -- the error is raised again when the call is made alone
    RETURN NULL;
END $$;

/*
 * The short path of log_call_journals_v1. It stores the usual results with one statement: small and new ones, of jobs in an
 * unordered, unencrypted queue that have no failed attempt, redrive or cancellation, and no other call in p_calls.
 *
 * Returns the answers in the order of p_calls. It has written nothing for a call whose answer is NULL.
 *
 * Locks:     each job's _journal_lock in shared mode, then the new entries.
 */
CREATE OR REPLACE FUNCTION queen._store_usual_results(p_tenant_id uuid, p_calls queen._journal_call[]) RETURNS json[]
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_answers json[];
BEGIN
    -- The next statement looks for cancellations, which must follow this lock; see _leased_job.
    PERFORM pg_advisory_xact_lock_shared(queen._journal_lock(c.partition_id, c."offset")) FROM unnest(p_calls) c WHERE c.action = 'record';
    IF NOT FOUND THEN
        RETURN NULL;
    END IF;
    WITH calls AS (
        SELECT c.*, count(*) OVER (PARTITION BY c.partition_id, c."offset") AS calls_of_job FROM unnest(p_calls) WITH ORDINALITY c
    ), usual AS (
        SELECT calls.*, job.is_last_attempt, coalesce(latest.position, 0) + 1 AS position,
               coalesce(latest.total_bytes, 0) + octet_length(calls.value) AS total_bytes
        FROM calls
        CROSS JOIN LATERAL (
            SELECT NOT queen._has_retries(q, 0) AS is_last_attempt -- the job has had no failure
            FROM queen.log_open_messages delivery, queen.queues q
            WHERE delivery.partition_id = calls.partition_id
              AND delivery.consumer_group = coalesce(calls.consumer_group, '__QUEUE_MODE__')
              AND delivery."offset" = calls."offset"
              AND q.id = (SELECT p.queue_id FROM queen.log_partitions p WHERE p.id = calls.partition_id)
              -- The job has this lease, and no attempts to reset.
              AND (delivery.lease_id = calls.lease_id COLLATE "C" AND delivery.attempts = 1
                  AND delivery.expiries = 0 AND delivery.last_error IS NULL) IS TRUE
              -- The queue needs no flag to be set, and no envelope.
              AND (q.tenant_id = p_tenant_id AND q.deleted_at IS NULL AND q.has_journals AND q.encryption_enabled IS NOT TRUE) IS TRUE
              -- Without a redrive, the journal's key is the message's own place.
              AND NOT EXISTS (SELECT FROM queen.log_redrives r WHERE r.partition_id = calls.partition_id AND r."offset" = calls."offset")
              AND NOT EXISTS (SELECT FROM queen.log_cancellations x WHERE x.partition_id = calls.partition_id AND x."offset" = calls."offset")
            OFFSET 0) job
        LEFT JOIN LATERAL (
            SELECT e.position, e.total_bytes FROM queen.job_journal e
            WHERE e.partition_id = calls.partition_id AND e."offset" = calls."offset" AND e.position > 0
            ORDER BY e.position DESC LIMIT 1) latest ON true
        -- The call is a valid result, and the only one of its job, so that no two entries get the same position.
        WHERE calls.action = 'record' AND calls.error IS NULL AND calls.calls_of_job = 1 AND calls.call_number BETWEEN 1 AND 1000000
          AND calls.name <> '' AND NOT queen._is_bad_name(calls.name)
          -- A larger value needs a count of the journal, and an escape needs the test for unpaired surrogates.
          AND octet_length(calls.value) <= 16384 AND strpos(calls.value, E'\\u') = 0
          -- _next_entry counts the journal at every hundredth entry, and the general code enforces its limits.
          AND (latest.position IS NULL OR (latest.position % 100 <> 0 AND latest.position < 10000 AND latest.total_bytes < 16000000))
    ), stored AS (
        INSERT INTO queen.job_journal (partition_id, "offset", created_at, number, position, total_bytes, encrypted, reopened,
            kind, name, state, value, call_number)
        SELECT u.partition_id, u."offset", clock_timestamp(), 0 AS number, u.position, u.total_bytes, false AS encrypted, false AS reopened,
            'step' AS kind, u.name, 'completed' AS state, u.value::json, u.call_number
        FROM usual u
        ON CONFLICT DO NOTHING
        RETURNING partition_id, "offset"
    )
    -- Each stored call gets the answer that log_record_result_v1 would give.
    SELECT ARRAY(
        SELECT (
            SELECT json_build_object('record', json_build_object('earlier', NULL, 'canceled', false, 'lastAttempt', u.is_last_attempt,
                'failure', NULL, 'retry', false, 'retryAfterMs', NULL))
            FROM usual u JOIN stored USING (partition_id, "offset") WHERE u.ordinality = i)
        FROM generate_subscripts(p_calls, 1) i) INTO v_answers;
    RETURN v_answers;
EXCEPTION WHEN lock_not_available OR data_exception THEN -- an insert cannot skip an entry that another transaction is writing
    RETURN NULL;
END $$;
