-- A hook is a task whose name is that of another followed by .on_failure or .on_cancel. See also 3_jobs/journal/cancel_hook.sql.

-- Reports whether a queue is that of a task which has the hook with the given suffix.
CREATE OR REPLACE FUNCTION queen._has_hook(r_queue queen.queues, p_suffix text) RETURNS boolean
LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN r_queue.records_completions IS TRUE AND EXISTS (
        SELECT FROM queen._named_queue(r_queue.tenant_id, r_queue.name || p_suffix) h WHERE queen._records_completions(h.id));
END $$;

-- Enqueues a job for the failure hook of a task, if the task has one. The job commits with the dead letter, so it runs whatever
-- has ended the failed job, and whatever becomes of the dead letter.
CREATE OR REPLACE FUNCTION queen._notify_failure(r_letter queen.log_dlq) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_queue queen.queues := (SELECT q FROM queen.queues q WHERE q.id = r_letter.queue_id);
BEGIN
    IF NOT queen._has_hook(r_queue, '.on_failure') THEN
        RETURN;
    -- The dead letter of a timer has the group __timer__ and the offset -1.
    ELSIF r_letter.consumer_group NOT IN ('__timer__', (
        SELECT queen._definition_group(d.definition) FROM queen.queue_definitions d
        WHERE d.tenant_id = r_queue.tenant_id AND d.queue = r_queue.name)) THEN
        RETURN; -- another consumer of the queue has failed
    END IF;
    PERFORM queen._enqueue_hook(r_queue, '.on_failure', r_letter.id,
        queen.reference_v1(r_queue.name, queen._partition_name(r_letter.partition_id), r_letter.transaction_id,
            nullif(r_letter."offset", -1)),
        r_letter.payload, r_letter.headers,
        jsonb_build_object('regent-failure-error', queen._clip_error(r_letter.error, 2000), 'regent-failure-dead-letter', r_letter.id));
END $$;

/*
 * Enqueues a job for a hook with a copy of another job's payload and headers, and returns its reference. It starts as a timer
 * that is due, because the caller may hold a cursor, and then may not wait for a partition any more.
 *
 * p_key becomes the key of the timer, and p_reference is the reference of the other job.
 *
 * Locks:     none but the new row.
 */
CREATE OR REPLACE FUNCTION queen._enqueue_hook(r_queue queen.queues, p_suffix text, p_key uuid, p_reference text, p_payload text,
    p_headers text, p_further_headers jsonb) RETURNS text
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_timer queen.log_timers;
BEGIN
    r_timer.payload := coalesce(p_payload, 'null');
    r_timer.deliver_at := clock_timestamp();
    -- Regent's own headers, such as an expiry or a unique key, apply only to the other job.
    r_timer.headers := ((
        SELECT coalesce(jsonb_object_agg(h.key, h.value), '{}') FROM jsonb_each(p_headers::jsonb) h WHERE NOT starts_with(h.key, 'regent-')
    ) || jsonb_strip_nulls(p_further_headers || jsonb_build_object(
        'regent-failure-arguments', p_headers::json ->> 'regent-arguments', -- tells Python how to read the payload
        'regent-failure-infer-arguments', p_headers::json ->> 'regent-infer-arguments',
        -- Only an id of many kilobytes makes it too long for a header.
        'regent-failure-reference', CASE WHEN length(p_reference) <= 8000 THEN p_reference END)))::text;
    -- _store_timer would check the payload again, and an error here must not keep the job from ending.
    r_timer.message_id := queen._id_base(r_timer.deliver_at, nextval('queen.log_timers_id_seq'));
    INSERT INTO queen.log_timers (tenant_id, queue, timer_key, partition, message_id, transaction_id, payload, headers, encrypted,
        deliver_at, fire_at, created_at, updated_at)
    VALUES (r_queue.tenant_id, r_queue.name || p_suffix, p_key::text, 'Default', r_timer.message_id, r_timer.message_id::text,
        r_timer.payload, r_timer.headers, queen._are_envelopes(ARRAY[r_timer.payload]),
        r_timer.deliver_at, r_timer.deliver_at, r_timer.deliver_at, r_timer.deliver_at);
    RETURN queen.reference_v1(r_queue.name || p_suffix, 'Default', r_timer.message_id::text, p_deliver_at => r_timer.deliver_at);
END $$;
