-- Raises QN400 for a queue name or timer key that is empty, too long or contains a control character.
CREATE OR REPLACE FUNCTION queen._check_timer_key(p_queue text, p_timer_key text) RETURNS void
LANGUAGE plpgsql STABLE AS $$
BEGIN
    IF queen._is_bad_name(p_queue) THEN
        PERFORM queen._check_name(p_queue, 'queue');
    ELSIF p_queue = '' THEN
        PERFORM queen._raise('QN400', 'queue must not be empty', 'queue');
    ELSIF coalesce(octet_length(p_timer_key), 0) NOT BETWEEN 1 AND 1024 THEN
        PERFORM queen._raise('QN400', 'timer_key must have 1 to 1024 bytes', 'timer_key');
    ELSIF p_timer_key COLLATE "C" ~ E'[\\x01-\\x1f\\x7f]' THEN
        PERFORM queen._raise('QN400', 'timer_key holds a control character', 'timer_key');
    END IF;
END $$;

-- Raises QN400 for a timer whose message a push would reject, or whose time is out of range.
CREATE OR REPLACE FUNCTION queen._check_timer(r_timer queen.log_timers) RETURNS void
LANGUAGE plpgsql STABLE AS $$
DECLARE
    v_names text COLLATE "C" := concat(r_timer.queue, r_timer.timer_key, r_timer.partition, r_timer.transaction_id);
BEGIN
    -- Skip the full checks when they cannot fail.
    IF (r_timer.queue <> '' AND r_timer.timer_key <> '' AND r_timer.partition IS NOT NULL AND octet_length(v_names) <= 255
        AND v_names !~ E'[\\x01-\\x1f\\x7f]') IS NOT TRUE THEN
        PERFORM queen._check_timer_key(r_timer.queue, r_timer.timer_key), queen._check_name(r_timer.partition, 'partition'),
            queen._check_items(ARRAY[r_timer.transaction_id], p_keys => NULL);
    END IF;
    IF r_timer.partition = '' THEN
        PERFORM queen._raise('QN400', 'partition must not be empty', 'partition');
    ELSIF r_timer.transaction_id = '' THEN
        PERFORM queen._raise('QN400', 'transaction_id must not be empty', 'transaction_id');
    ELSIF r_timer.payload IS NULL THEN
        PERFORM queen._raise('QN400', 'payload must not be null; write the JSON null', 'payload');
    ELSIF (r_timer.deliver_at >= 'epoch' AND r_timer.deliver_at < '2200-01-01Z') IS NOT TRUE THEN
        PERFORM queen._raise('QN400', 'deliver_at must be a time in the years 1970 to 2199', 'deliver_at');
    END IF;
    IF r_timer.partition <> 'Default' THEN
        PERFORM queen._check_numbered(r_timer.queue, q.numbered_partitions, r_timer.partition)
        FROM queen._named_queue(r_timer.tenant_id, r_timer.queue) q WHERE q.numbered_partitions > 0;
    END IF;
    IF r_timer.headers LIKE ANY (ARRAY['%"regent-priority"%', '%"regent-message-key"%']) THEN
        PERFORM queen._check_priorities(r_timer.tenant_id, ARRAY[r_timer.queue],
            ARRAY[r_timer.partition], '{1}', ARRAY[r_timer.headers]);
        IF queen._message_key(r_timer.headers) COLLATE "C" !~ E'^[^\\x01-\\x1f\\x7f]+$'
           OR octet_length(queen._message_key(r_timer.headers)) > 1024 THEN
            PERFORM queen._raise('QN400', 'message_key must have 1 to 1024 bytes and no control character',
                'message_key');
        END IF;
    END IF;
    IF strpos(r_timer.payload, E'\\u') > 0 THEN
        PERFORM queen._check_surrogates(ARRAY[r_timer.payload::json]);
    END IF;
END $$;

-- Returns what precedes a debounce key in the key of its timer, after the job's partition; see _parse_job.
CREATE OR REPLACE FUNCTION queen._debounce_prefix() RETURNS text
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    SELECT '%debounce/'
$$;

/*
 * Creates or replaces a timer. Its message id is a UUIDv7 of deliver_at and p_sequence, so ids sort in firing order.
 * If an earlier job with its id had the same time, it is due a millisecond later, so that their references differ.
 * A debounced job keeps its first id, so that all of its references lead to the one that runs. A timer that repeats a
 * job is examined at once, whatever its time; see 3_jobs/jobs/held_keys.sql.
 *
 * Locks:     the timer row. If it is being fired, the call waits and then creates a new timer.
 * Raises:    QN400 for a message that a push would reject, or a time that is out of range.
 */
CREATE OR REPLACE FUNCTION queen._store_timer(r_timer queen.log_timers, p_sequence bigint) RETURNS queen.timer_result_row
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_now timestamptz := coalesce(r_timer.updated_at, clock_timestamp());
    v_keeps_id boolean := queen._is_debounced(r_timer.timer_key);
    r_out queen.timer_result_row;
BEGIN
    PERFORM queen._check_timer(r_timer);
    -- Find a millisecond that no earlier job with this id has had.
    WHILE r_timer.transaction_id IS NOT NULL LOOP
        PERFORM FROM queen.log_timer_outcomes o
        WHERE o.job_hash = queen._job_hash(r_timer.tenant_id, r_timer.queue, r_timer.partition, r_timer.transaction_id)
          AND o.deliver_at = date_trunc('milliseconds', r_timer.deliver_at);
        EXIT WHEN NOT FOUND;
        r_timer.deliver_at := r_timer.deliver_at + interval '1 ms';
    END LOOP;
    r_timer.message_id := queen._id_base(r_timer.deliver_at, p_sequence);
    INSERT INTO queen.log_timers AS t (tenant_id, queue, timer_key, partition, message_id, transaction_id, payload,
        encrypted, producer_sub, deliver_at, fire_at, created_at, updated_at, headers, expires_at, from_definition, key_role, unique_key,
        repeated_job)
    VALUES (r_timer.tenant_id, r_timer.queue, r_timer.timer_key, r_timer.partition, r_timer.message_id,
        coalesce(r_timer.transaction_id, r_timer.message_id::text), r_timer.payload,
        r_timer.encrypted IS TRUE, r_timer.producer_sub, r_timer.deliver_at,
        CASE WHEN r_timer.repeated_job IS NULL THEN r_timer.deliver_at ELSE v_now END, -- fire_at
        v_now, v_now, -- created_at, updated_at
        r_timer.headers, r_timer.expires_at, r_timer.from_definition, r_timer.key_role, r_timer.unique_key, r_timer.repeated_job)
    -- If the new timer replaces one of the same job, earlier_times keeps the times of up to 1,000 earlier references, so that they still
    -- lead to it. updated_at then always exceeds created_at, by which RETURNING tells a replacement from an insert.
    ON CONFLICT (tenant_id, queue, timer_key) DO UPDATE
    SET partition = excluded.partition, message_id = excluded.message_id,
        transaction_id = CASE WHEN v_keeps_id THEN t.transaction_id ELSE excluded.transaction_id END,
        payload = excluded.payload, encrypted = excluded.encrypted, producer_sub = excluded.producer_sub,
        deliver_at = excluded.deliver_at, fire_at = excluded.fire_at, attempts = 0, last_error = NULL,
        earlier_times = CASE WHEN v_keeps_id OR (t.transaction_id, t.partition) = (excluded.transaction_id, excluded.partition)
            THEN (array_remove(queen._timer_times(t), date_trunc('milliseconds', excluded.deliver_at)))[: 1000] END,
        expires_at = excluded.expires_at, from_definition = excluded.from_definition,
        key_role = excluded.key_role, unique_key = excluded.unique_key, repeated_job = excluded.repeated_job,
        headers = excluded.headers, updated_at = greatest(v_now, t.created_at + interval '1 microsecond')
    RETURNING CASE WHEN t.updated_at = t.created_at THEN 'scheduled' ELSE 'rescheduled' END, t.queue, t.timer_key,
        t.transaction_id, t.message_id, t.deliver_at
    INTO r_out;
    RETURN r_out;
END $$;

/*
 * Deletes a timer. On the queue of a task, its job is then canceled.
 *
 * Locks:     the timer row. If it is being fired, the call waits and then returns absent.
 * Raises:    QN400 for an invalid queue name or timer key.
 */
CREATE OR REPLACE FUNCTION queen._delete_timer(p_tenant_id uuid, p_queue text, p_timer_key text)
RETURNS queen.timer_result_row
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_timer queen.log_timers;
BEGIN
    PERFORM queen._check_timer_key(p_queue, p_timer_key);
    DELETE FROM queen.log_timers t
    WHERE t.tenant_id = p_tenant_id AND t.queue = p_queue AND t.timer_key = p_timer_key
    RETURNING * INTO r_timer;
    PERFORM queen._record_canceled_timer(r_timer) FROM queen._named_queue(p_tenant_id, r_timer.queue) q
    WHERE queen._records_completions(q.id); -- a task has defined the queue
    RETURN ROW(CASE WHEN r_timer.queue IS NULL THEN 'absent' ELSE 'cancelled' END,
        p_queue, p_timer_key, r_timer.transaction_id, NULL, NULL -- no message_id or deliver_at
    )::queen.timer_result_row;
END $$;
