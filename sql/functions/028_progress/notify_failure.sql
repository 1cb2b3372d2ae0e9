/*
 * Enqueues a job for the failure hook of a task, if the task has one: a task whose name is its own followed by
 * .on_failure. The job commits with the dead letter and has a copy of its payload and headers, so it runs whatever has
 * ended the failed job, and whatever becomes of the dead letter.
 *
 * It starts as a timer that is due, because the caller holds a cursor and may not wait for a partition any more.
 *
 * Locks:     none but the new row.
 */
CREATE OR REPLACE FUNCTION queen._notify_failure(r_letter queen.log_dlq) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_queue queen.queues := (SELECT q FROM queen.queues q WHERE q.id = r_letter.queue_id);
    r queen.log_timers;
BEGIN
    IF r_queue.records_completions IS NOT TRUE OR NOT EXISTS (
        SELECT FROM queen._named_queue(r_queue.tenant_id, r_queue.name || '.on_failure') h WHERE queen._records_completions(h.id)
    ) THEN
        RETURN;
    ELSIF r_letter.consumer_group NOT IN ('__timer__', (
        SELECT queen._definition_group(d.definition) FROM queen.queue_definitions d
        WHERE d.tenant_id = r_queue.tenant_id AND d.queue = r_queue.name)) THEN
        RETURN; -- another consumer of the queue has failed
    END IF;
    r.payload := coalesce(r_letter.payload, 'null');
    r.deliver_at := clock_timestamp();
    -- Regent's own headers, such as an expiry or a unique key, apply only to the failed job.
    r.headers := ((
        SELECT coalesce(jsonb_object_agg(h.key, h.value), '{}') FROM jsonb_each(r_letter.headers::jsonb) h
        WHERE NOT starts_with(h.key, 'regent-')
    ) || jsonb_strip_nulls(jsonb_build_object(
        'regent-failure-error', queen._clip_error(r_letter.error, 2000),
        'regent-failure-dead-letter', r_letter.id,
        'regent-failure-arguments', r_letter.headers::json ->> 'regent-arguments', -- tells Python how to read the payload
        -- Only an id of many kilobytes makes it too long for a header.
        'regent-failure-reference', (
            SELECT x.reference FROM queen.reference_v1(r_queue.name, queen._partition_name(r_letter.partition_id),
                r_letter.transaction_id, nullif(r_letter."offset", -1)) x (reference)
            WHERE length(x.reference) <= 8000))))::text;
    -- _store_timer would check the payload again, and an error here must not keep the job from ending.
    r.message_id := queen._id_base(r.deliver_at, nextval('queen.log_timers_id_seq'));
    INSERT INTO queen.log_timers (tenant_id, queue, timer_key, partition, message_id, transaction_id, payload, headers, encrypted,
        deliver_at, fire_at, created_at, updated_at)
    VALUES (r_queue.tenant_id, r_queue.name || '.on_failure', r_letter.id::text, 'Default', r.message_id, r.message_id::text, r.payload,
        r.headers, queen._are_envelopes(ARRAY[r.payload]), r.deliver_at, r.deliver_at, r.deliver_at, r.deliver_at);
END $$;
