-- Whatever finishes messages records their outcome here. The caller holds the cursor, or the row of an open message.
--
-- A _job_outcome has partition_id, consumer_group, first_offset, last_offset, state, replaced_by, attempts, last_error, worker_name and
-- started_at. replaced_by is the message that a conflating group has received in place of the others. The table ended_attempts
-- collects outcomes until _fold_attempts adds them to the statistics of their tasks.

-- Stores outcomes. One replaces another that ends at the same offset, so a cursor that was moved by hand blocks no ack.
-- All have the same state. They are also left for _fold_attempts to count.
CREATE OR REPLACE FUNCTION queen._record_outcomes(p_outcomes queen._job_outcome[]) RETURNS void
LANGUAGE plpgsql VOLATILE STRICT AS $$
DECLARE
    v_now timestamptz := clock_timestamp();
    r_outcome queen._job_outcome;
BEGIN
    INSERT INTO queen.log_outcomes (partition_id, consumer_group, "offset", first_offset, state, replaced_by, attempts,
        last_error, worker_name, started_at, finished_at)
    SELECT o.partition_id, o.consumer_group, o.last_offset, nullif(o.first_offset, o.last_offset), o.state, o.replaced_by,
        o.attempts, o.last_error, o.worker_name, o.started_at, v_now
    FROM unnest(p_outcomes) o
    ON CONFLICT (partition_id, consumer_group, "offset") DO UPDATE
    SET first_offset = excluded.first_offset, state = excluded.state, replaced_by = excluded.replaced_by,
        attempts = excluded.attempts, last_error = excluded.last_error, worker_name = excluded.worker_name,
        started_at = excluded.started_at, finished_at = excluded.finished_at;
    INSERT INTO queen.ended_attempts (ended_at, nonce, outcomes) VALUES (v_now, queen._draw_nonce(), p_outcomes);
    -- Most jobs are neither a child nor a parent. For a single one, this lookup costs less than the statement below.
    IF cardinality(p_outcomes) = 1 THEN
        r_outcome := p_outcomes[1];
        PERFORM FROM queen.job_checks k
        WHERE k.watched_id = r_outcome.partition_id AND k.watched_offset >= r_outcome.first_offset
          AND k.watched_offset <= r_outcome.last_offset;
        IF NOT FOUND THEN
            RETURN;
        END IF;
    END IF;
    PERFORM queen._alert_watchers(o.partition_id, o.first_offset, o.last_offset) FROM unnest(p_outcomes) o
    WHERE EXISTS (SELECT FROM queen._watchers(o.partition_id, o.first_offset, o.last_offset));
END $$;

-- Leaves attempts of a task that will be repeated for _fold_attempts. All have the state retrying, or all are a _postponement.
CREATE OR REPLACE FUNCTION queen._record_retries(p_outcomes queen._job_outcome[]) RETURNS void
LANGUAGE plpgsql VOLATILE STRICT AS $$
BEGIN
    INSERT INTO queen.ended_attempts (ended_at, nonce, outcomes) VALUES (clock_timestamp(), queen._draw_nonce(), p_outcomes);
END $$;

-- Returns the outcome of an open message. p_error takes the place of its last error. The function is inlined.
CREATE OR REPLACE FUNCTION queen._message_outcome(r_message queen.log_open_messages, p_state text, p_error text DEFAULT NULL)
RETURNS queen._job_outcome
LANGUAGE sql IMMUTABLE AS $$
    SELECT ROW(r_message.partition_id, r_message.consumer_group, r_message."offset", r_message."offset", p_state,
        NULL /* replaced_by */, r_message.attempts, coalesce(queen._clip_error(p_error, 1000), r_message.last_error),
        CASE WHEN r_message.attempts > 0 THEN r_message.worker_name END,
        CASE WHEN r_message.attempts > 0 THEN r_message.leased_at END /* started_at */)::queen._job_outcome
$$;

-- Returns the outcome of a run of messages after a cursor. With p_conflated, the last has replaced the others.
CREATE OR REPLACE FUNCTION queen._run_outcome(
    r_cursor queen.log_consumers,
    p_first bigint,
    p_last bigint,
    p_state text,
    p_conflated boolean DEFAULT false
) RETURNS queen._job_outcome
LANGUAGE plpgsql IMMUTABLE AS $$
DECLARE
    v_attempts integer := queen._deliveries(r_cursor, p_first);
BEGIN
    RETURN ROW(r_cursor.partition_id, r_cursor.consumer_group, p_first, p_last, p_state,
        CASE WHEN p_conflated AND p_first < p_last THEN p_last END /* replaced_by */, v_attempts,
        CASE WHEN r_cursor.last_error_offset BETWEEN p_first AND CASE WHEN p_conflated THEN p_last ELSE p_first END
            THEN r_cursor.last_error END,
        CASE WHEN v_attempts > 0 THEN r_cursor.worker_name END,
        CASE WHEN v_attempts > 0 THEN r_cursor.lease_acquired_at END /* started_at */)::queen._job_outcome;
END $$;

-- Returns the outcome of the leased messages up to an offset that an ack completes, or NULL if there are none.
CREATE OR REPLACE FUNCTION queen._completion_outcome(r_cursor queen.log_consumers, p_last bigint) RETURNS queen._job_outcome
LANGUAGE sql IMMUTABLE AS $$
    SELECT CASE WHEN p_last >= greatest(r_cursor.committed + 1, r_cursor.attempt_offset)
        THEN queen._run_outcome(r_cursor, greatest(r_cursor.committed + 1, r_cursor.attempt_offset), p_last, 'completed',
            r_cursor.lease_conflated AND p_last = r_cursor.batch_end) END
$$;

-- Reports whether a queue records an outcome for each completion, as that of a task does.
CREATE OR REPLACE FUNCTION queen._records_completions(p_queue_id uuid) RETURNS boolean
LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN (SELECT q.records_completions FROM queen.queues q WHERE q.id = p_queue_id);
END $$;

-- Records that an ack completes the messages after a cursor up to an offset, if their state would not follow without it.
-- An ack without a lease can pass canceled messages, which an outcome without a start leaves canceled.
CREATE OR REPLACE FUNCTION queen._record_completion(r_cursor queen.log_consumers, p_last bigint) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_outcome queen._job_outcome := queen._completion_outcome(r_cursor, p_last);
    v_queue_id uuid;
BEGIN
    IF r_outcome.state IS NULL THEN
        RETURN;
    END IF;
    v_queue_id := (SELECT o.queue_id FROM queen._owner(r_outcome.partition_id) o);
    r_outcome.started_at := CASE WHEN r_cursor.worker_id IS NOT NULL THEN r_outcome.started_at END;
    -- An outcome is needed for replaced messages, on a task, and for an ack without a lease that may pass canceled messages.
    IF r_outcome.replaced_by IS NOT NULL OR queen._records_completions(v_queue_id)
       OR (r_cursor.worker_id IS NULL AND queen._may_be_canceled(v_queue_id, r_outcome.partition_id, r_cursor.committed)) THEN
        PERFORM queen._record_outcomes(ARRAY[r_outcome]);
    END IF;
END $$;

/*
 * Records that the message at an offset has failed for good, and in a conflated lease also those before it. r_cursor is
 * the state before that. With p_keep it files the dead letter, which gets p_transaction_id if the message is deleted.
 */
CREATE OR REPLACE FUNCTION queen._record_failure(
    r_cursor queen.log_consumers,
    p_offset bigint,
    p_error text,
    p_stack text,
    p_keep boolean,
    p_transaction_id text DEFAULT ''
) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_outcome queen._job_outcome := queen._run_outcome(r_cursor,
        CASE WHEN r_cursor.lease_conflated THEN r_cursor.committed + 1 ELSE p_offset END, p_offset, 'dead_letter',
            r_cursor.lease_conflated);
BEGIN
    r_outcome.last_error := coalesce(queen._clip_error(p_error, 1000), r_outcome.last_error);
    PERFORM queen._record_outcomes(ARRAY[r_outcome]);
    IF p_keep THEN
        PERFORM queen._file_dead_letter(r_outcome.partition_id, r_outcome.consumer_group, p_offset, p_transaction_id, p_error,
            r_cursor.batch_retry_count, p_stack, p_has_outcome => true);
    END IF;
END $$;

-- Records what a pop with autoAck has completed. Each of p_batches was delivered up to its element of p_last_offsets, or
-- not at all if that is NULL.
CREATE OR REPLACE FUNCTION queen._record_auto_acks(r_pop queen._pop_request, p_batches queen._batch[], p_last_offsets bigint[])
RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    PERFORM queen._record_outcomes(array_agg(ROW(run.partition_id, r_pop.consumer_group, run.first_offset, run.last_offset, 'completed',
        CASE WHEN r_pop.conflates AND run.first_offset < run.last_offset THEN run.last_offset END /* replaced_by */,
        run.attempts + 1, run.last_error, nullif(r_pop.workers[1], ''), statement_timestamp() /* started_at */)::queen._job_outcome))
    FROM (
        -- The earlier attempts and the last error count only if they belong to the delivered message or one that it replaces.
        SELECT (delivered.batch).partition_id, covered.first_offset, delivered.last_offset,
            CASE WHEN (delivered.batch).attempt_offset BETWEEN covered.first_offset AND (delivered.batch).first_offset
                THEN (delivered.batch).attempt_count ELSE 0 END AS attempts,
            (SELECT CASE WHEN c.last_error_offset BETWEEN covered.first_offset AND (delivered.batch).first_offset THEN c.last_error END
             FROM queen.log_consumers x, queen._cursor_at(x, covered.first_offset) c
             WHERE x.partition_id = (delivered.batch).partition_id AND x.consumer_group = r_pop.consumer_group) AS last_error
        FROM (SELECT unnest(p_batches) AS batch, unnest(p_last_offsets) AS last_offset) delivered,
            -- A conflated delivery also covers the messages that it replaces.
            LATERAL (SELECT CASE WHEN r_pop.conflates THEN (delivered.batch).committed + 1
                ELSE (delivered.batch).first_offset END) covered (first_offset)
    ) run
    WHERE run.last_offset IS NOT NULL AND (r_pop.records_completions OR run.first_offset < run.last_offset);
END $$;
