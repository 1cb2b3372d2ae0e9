-- A push or a timer for a task is a job like any other. If a rule of the task changes it, these functions turn it into the
-- options of an enqueue, and store it with _store_jobs. Every other message takes the usual path of a push.

/*
 * Returns the options of enqueue_many_v2 for a message. p_accepted_at is set if the message has been accepted earlier, as
 * into a spool. Its expiry then counts from that time, and the rules that it cannot meet are left out.
 *
 * Raises:    QN400 if the message lacks a key that the task's code computes, or is encrypted and must be unique.
 */
CREATE OR REPLACE FUNCTION queen._message_options(
    r_queue queen.queues, p_rules jsonb, p_partition text, p_headers text, p_encrypted boolean, p_accepted_at timestamptz
) RETURNS jsonb
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_headers jsonb := p_headers;
    v_unmet text[] := '{}'; -- the rules that the message cannot meet; the first one selects the error
    v_options jsonb;
BEGIN
    -- Only the jobs without a key in an unordered queue can have a priority.
    IF r_queue.ordered OR p_rules ? 'needsPartition' THEN
        p_rules := p_rules - 'priority';
    END IF;
    IF r_queue.numbered_partitions > 0 THEN
        p_rules := p_rules - 'needsPartition'; -- the key of the message selects its partition
    ELSIF p_rules ? 'needsPartition' AND p_partition = 'Default' THEN
        v_unmet := '{needsPartition}';
    END IF;
    IF p_encrypted AND p_rules ?| '{unique,needsUniqueKey}' THEN
        v_unmet := v_unmet || '{unique,needsUniqueKey}'::text[];
    ELSIF p_rules ? 'needsUniqueKey' AND v_headers -> 'regent-unique-key' IS NULL THEN
        v_unmet := v_unmet || '{needsUniqueKey}'::text[];
    END IF;
    -- An accepted message loses what it cannot meet, and any other is refused. Removing the header '' changes nothing.
    IF p_accepted_at IS NOT NULL THEN
        p_rules := p_rules - v_unmet;
        v_headers := v_headers - CASE WHEN r_queue.ordered THEN 'regent-priority' ELSE '' END;
    ELSIF v_unmet[1] = 'needsPartition' THEN
        PERFORM queen._raise('QN400', format('partition is required: give the key that the code of task %s computes for this job',
            to_json(r_queue.name)), 'partition');
    ELSIF v_unmet[1] = 'unique' THEN
        PERFORM queen._raise('QN400', format('task %s is unique, and an encrypted message cannot be compared with its jobs; use the '
            'task''s own calls, regent job enqueue or POST /api/v1/jobs', to_json(r_queue.name)), 'queue');
    ELSIF v_unmet[1] = 'needsUniqueKey' THEN
        PERFORM queen._raise('QN400', format('the header regent-unique-key is required: give the unique key that the code of task %s '
            'computes for this job', to_json(r_queue.name)), 'headers');
    END IF;
    v_options := queen._apply_job_rules(jsonb_strip_nulls(jsonb_build_object('partition', nullif(p_partition, 'Default'),
        'headers', v_headers, 'uniqueKey', CASE WHEN p_rules ? 'needsUniqueKey' THEN v_headers -> 'regent-unique-key' END)), p_rules);
    IF p_accepted_at IS NOT NULL AND v_options ? 'expiresMs' THEN
        RETURN v_options - 'expiresMs'
            || jsonb_build_object('expiresAt', queen._job_time(v_options, 'expiresMs', 'expiresAt', p_accepted_at));
    END IF;
    RETURN v_options;
END $$;

-- Returns the row of a task's queue. If the queue has been deleted, the row has only its name.
CREATE OR REPLACE FUNCTION queen._queue_of_task(p_tenant_id uuid, p_queue text) RETURNS queen.queues
LANGUAGE plpgsql STABLE AS $$
DECLARE
    r queen.queues;
BEGIN
    SELECT q.* INTO r FROM queen.queues q WHERE q.tenant_id = p_tenant_id AND q.name = p_queue COLLATE "C" AND q.deleted_at IS NULL;
    r.tenant_id := p_tenant_id;
    r.name := p_queue;
    IF NOT FOUND THEN
        r.encryption_enabled := queen._is_encrypted(p_tenant_id, p_queue);
    END IF;
    RETURN r;
END $$;

/*
 * Returns the jobs for messages of one task. The arrays have an element for each message, and all but the first two can
 * be NULL. p_own_options marks the messages of the task's own calls.
 *
 * Raises:    QN400 for an invalid or ambiguous message, or one that cannot meet the task's rules; QN413.
 */
CREATE OR REPLACE FUNCTION queen._jobs_of_messages(
    r_queue queen.queues,
    p_rules jsonb,
    p_payloads text[],
    p_partitions text[],
    p_ids text[],
    p_keys text[],
    p_headers text[],
    p_own_options boolean[] DEFAULT NULL,
    p_accepted_at timestamptz DEFAULT NULL
) RETURNS queen._new_job[]
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_options jsonb[];
    v_jobs queen._new_job[] := '{}';
    r_call record;
    r_job queen._new_job;
BEGIN
    FOR i IN 1..cardinality(p_payloads) LOOP
        IF queen._is_bad_name(p_partitions[i]) THEN
            PERFORM queen._check_name(p_partitions[i], 'partition');
        END IF;
        v_options[i] := queen._message_options(r_queue, CASE WHEN p_own_options[i] THEN '{}' ELSE p_rules END, p_partitions[i],
            p_headers[i], r_queue.encryption_enabled, p_accepted_at);
        -- Convert the payload of a Python task. With accepted, an ambiguous one is not refused.
        IF p_rules ? 'parameters' AND p_own_options[i] IS NOT TRUE THEN
            r_call := queen._apply_parameters(CASE WHEN p_accepted_at IS NULL THEN p_rules ELSE p_rules || '{"accepted": true}' END,
                p_payloads[i], v_options[i]);
            p_payloads[i] := r_call.payload;
            v_options[i] := r_call.options;
        END IF;
    END LOOP;
    FOREACH r_job IN ARRAY queen._parse_jobs(p_payloads, to_jsonb(v_options), p_rules => NULL, p_max_jobs => cardinality(p_payloads)) LOOP
        r_job.id := p_ids[r_job.item];
        r_job.message_key := p_keys[r_job.item];
        v_jobs := array_append(v_jobs, r_job);
    END LOOP;
    RETURN v_jobs;
END $$;

-- Returns where a job is that _store_jobs has reported. A job that is still a timer has neither a partition id nor an offset.
CREATE OR REPLACE FUNCTION queen._message_of_job(
    p_tenant_id uuid, p_reference text, OUT partition text, OUT partition_id uuid, OUT at bigint, OUT message_id uuid
)
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_ref queen._reference := queen._parse_reference(p_reference);
    r_place queen._job_place := queen._find_job(p_tenant_id, r_ref);
BEGIN
    partition_id := r_place.partition_id;
    at := coalesce(r_place."offset", r_ref."offset");
    partition := coalesce(queen._partition_name(partition_id), r_ref.partition);
    message_id := coalesce((r_place.timer).message_id, queen._message_id_at(partition_id, at));
END $$;

/*
 * Does the rest of push_v2 and push_many_v2 for messages that need the rules of their task.
 *
 * Locks:     unique keys, timers in key order, partitions in id order, then the ids of jobs.
 * Raises:    QN400 for an invalid or ambiguous message, or one that cannot meet the task's rules; QN413; QN409 for an encrypted queue.
 */
CREATE OR REPLACE FUNCTION queen._push_as_jobs(
    p_tenant_id uuid, p_queue text, p_rules jsonb, p_payloads text[], p_partitions text[], p_ids text[], p_keys text[], p_headers text[]
) RETURNS SETOF queen.pushed_message
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_queue queen.queues := queen._queue_of_task(p_tenant_id, p_queue);
BEGIN
    IF r_queue.encryption_enabled THEN
        PERFORM queen._raise('QN409', (queen._unstored_row(0, 'failed', p_encrypted => true)).error);
    END IF;
    RETURN QUERY
    SELECT j.item, CASE WHEN j.duplicate THEN 'duplicate' ELSE 'queued' END, m.message_id, j.transaction_id, m.at, m.partition
    FROM queen._store_jobs(p_tenant_id, p_queue,
        queen._jobs_of_messages(r_queue, p_rules, p_payloads, p_partitions, p_ids, p_keys, p_headers),
        p_in_transaction => true, p_sealed => false, p_producer_sub => NULL, p_finds_canceling => false, p_awaits_keys => false) j
    CROSS JOIN LATERAL queen._message_of_job(p_tenant_id, j.reference) m;
END $$;

/*
 * Creates or replaces a timer, as _store_timer does. On a task, the timer is a delayed job: it gets the task's rules, and
 * its id is not used twice. If it repeats another job, the status is duplicate and the ids are those of that job.
 * p_in_transaction means that an application is calling, and p_sealed that a server has encrypted the payload.
 *
 * p_sequence orders the timers that have the same time.
 *
 * Locks:     the timer row, and on a task first the job's unique key and id.
 * Raises:    QN400 for an invalid or ambiguous timer, or one that cannot meet the task's rules; QN409 for an encryption mismatch;
 *            QN413.
 */
CREATE OR REPLACE FUNCTION queen._accept_timer(r_new queen.log_timers, p_sequence bigint, p_in_transaction boolean, p_sealed boolean)
RETURNS queen.timer_result_row
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_rules jsonb;
    v_options jsonb;
    r_job queen._new_job;
    r_stored queen.enqueued_job_v2;
    r_timer queen.log_timers;
    r_row queen.push_row;
BEGIN
    -- The timer is stored as it is if the queue has no task, or if it has no id and no rule changes it.
    SELECT m.rules INTO v_rules FROM queen._message_rules(r_new.tenant_id, ARRAY[r_new.queue]) m;
    IF NOT FOUND THEN
        RETURN queen._store_timer(r_new, p_sequence);
    ELSIF r_new.transaction_id IS NULL AND NOT queen._needs_rules(v_rules, r_new.partition, r_new.headers, r_new.payload) THEN
        RETURN queen._store_timer(r_new, p_sequence);
    END IF;
    -- Otherwise store it as a delayed job.
    PERFORM queen._check_timer(r_new);
    v_options := jsonb_build_object('deliverAt', r_new.deliver_at)
        || queen._message_options(queen._queue_of_task(r_new.tenant_id, r_new.queue), v_rules, r_new.partition, r_new.headers,
            r_new.encrypted, p_accepted_at => NULL);
    IF v_rules ? 'parameters' AND (p_sealed OR r_new.encrypted IS NOT TRUE) THEN -- else the caller has encrypted the payload itself
        SELECT c.payload, c.options INTO r_new.payload, v_options FROM queen._apply_parameters(v_rules, r_new.payload, v_options) c;
    END IF;
    r_job := queen._parse_job(r_new.payload, v_options, clock_timestamp());
    r_job.item := 1;
    r_job.id := r_new.transaction_id;
    r_job.timer_key := r_new.timer_key;
    SELECT * INTO r_stored FROM queen._store_jobs(r_new.tenant_id, r_new.queue, ARRAY[r_job], p_in_transaction, p_sealed,
        r_new.producer_sub, p_finds_canceling => false, p_awaits_keys => false);
    -- The result leads to a stored message (r_timer then has NULL fields), to another timer, or to this timer. Each case returns a
    -- timer_result_row: status, queue, timer_key, transaction_id, message_id, deliver_at.
    r_timer := (queen._find_job(r_new.tenant_id, queen._parse_reference(r_stored.reference))).timer;
    IF r_timer.timer_key IS NULL THEN
        -- The reference of this timer must lead to the message that it repeats. _record_places takes the result of a push, so
        -- this builds that of one group with one duplicate.
        SELECT 0, 'duplicate', '{0}', m.partition_id, ARRAY[m.at], ARRAY[m.message_id]
        INTO r_row.grp, r_row.status, r_row.items, r_row.partition_id, r_row.item_offsets, r_row.item_ids
        FROM queen._message_of_job(r_new.tenant_id, r_stored.reference) m;
        PERFORM queen._record_places(ARRAY[r_row], '{1}',
            ARRAY[ROW(1, -- item
                queen._job_hash(r_new.tenant_id, r_new.queue, r_new.partition, r_stored.transaction_id),
                date_trunc('milliseconds', r_new.deliver_at),
                NULL -- scheduled_at
            )::queen._timed_job], 'fired');
        RETURN ROW('duplicate', r_new.queue, r_new.timer_key, r_stored.transaction_id, r_row.item_ids[1],
            r_new.deliver_at)::queen.timer_result_row;
    ELSIF r_timer.timer_key <> r_new.timer_key THEN
        RETURN ROW('duplicate', r_new.queue, r_new.timer_key, r_timer.transaction_id, r_timer.message_id,
            r_timer.deliver_at)::queen.timer_result_row;
    ELSIF r_new.encrypted AND NOT r_timer.encrypted THEN -- the caller has encrypted the payload itself
        UPDATE queen.log_timers t SET encrypted = true
        WHERE t.tenant_id = r_new.tenant_id AND t.queue = r_new.queue AND t.timer_key = r_new.timer_key;
    END IF;
    RETURN ROW(CASE WHEN r_stored.duplicate THEN 'rescheduled' ELSE 'scheduled' END, r_new.queue, r_new.timer_key, r_timer.transaction_id,
        r_timer.message_id, r_timer.deliver_at)::queen.timer_result_row;
END $$;
