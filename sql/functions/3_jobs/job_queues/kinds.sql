-- A queue is undecided until a definition or an enqueue makes it a task, or a push, numbering or compaction makes it a log
-- (_decide_logs). After that, only adopt_task_v1 and detach_task_v1 change its kind.

-- Returns the tasks of all tenants, including those that no definition has reached yet. The function is inlined.
CREATE OR REPLACE FUNCTION queen._tasks() RETURNS TABLE (queue_id uuid, tenant_id uuid, queue text, consumer_group text)
LANGUAGE sql STABLE AS $$
    SELECT q.id, q.tenant_id, q.name, queen._definition_group(d.definition)
    FROM queen.queues q
    LEFT JOIN queen.queue_definitions d ON d.tenant_id = q.tenant_id AND d.queue = q.name AND d.queue_id = q.id
    WHERE q.kind = 'task' AND q.deleted_at IS NULL
$$;

/*
 * Makes a queue a task if it is undecided, as an enqueue does. Creates a missing queue, and leaves a log as it is.
 *
 * Locks:     none if the kind is decided. Otherwise as _ensure_queue, and the queue row FOR NO KEY UPDATE.
 */
CREATE OR REPLACE FUNCTION queen._decide_task(p_tenant_id uuid, p_queue text) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_id uuid;
    r_queue queen.queues;
BEGIN
    PERFORM FROM queen.queues q
    WHERE q.tenant_id = p_tenant_id AND q.name = p_queue COLLATE "C" AND q.deleted_at IS NULL AND q.kind <> 'undecided';
    IF FOUND THEN
        RETURN;
    END IF;
    v_id := queen._ensure_queue(p_queue, p_tenant_id);
    SELECT q.* INTO r_queue FROM queen.queues q WHERE q.id = v_id AND q.kind = 'undecided' FOR NO KEY UPDATE;
    IF FOUND THEN
        PERFORM queen._make_task(r_queue);
    END IF;
END $$;

/*
 * Makes a queue a task that has no definition yet. Its jobs are those of queue mode.
 *
 * Locks:     the caller holds the queue row. Then as _subscribe_task.
 */
CREATE OR REPLACE FUNCTION queen._make_task(r_queue queen.queues) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    UPDATE queen.queues q SET kind = 'task' WHERE q.id = r_queue.id;
    PERFORM queen._subscribe_task(r_queue, '__QUEUE_MODE__');
END $$;

/*
 * Subscribes the group of a task to all messages, so that retention keeps its jobs until a worker has run them. Unlike a
 * first pop, it creates no cursors, and so needs none of the group's locks. It records no activity either, because
 * groupIdleSeconds must not apply before the first worker.
 *
 * Locks:     the caller holds the queue row. Then the new subscription.
 */
CREATE OR REPLACE FUNCTION queen._subscribe_task(r_queue queen.queues, p_group text) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    INSERT INTO queen.consumer_groups_metadata (tenant_id, consumer_group, queue_id, subscription_mode,
        subscription_timestamp, conflation, cursors_deleted_at)
    SELECT r_queue.tenant_id, p_group, r_queue.id, 'all', 'epoch', p_group <> '__QUEUE_MODE__', -- only the group tasks conflates
        -- Messages that retention has deleted until now must not be reported as skipped.
        (SELECT clock_timestamp() FROM queen.log_partitions p WHERE p.queue_id = r_queue.id LIMIT 1)
    -- A reset is a seek or deletion of the group that has not finished.
    WHERE (queen._stored_subscription(r_queue.id, p_group)).id IS NULL AND NOT queen._has_reset(r_queue.id, p_group)
    ON CONFLICT DO NOTHING;
END $$;

-- Raises QN409 if a task is about to be defined on a log.
CREATE OR REPLACE FUNCTION queen._require_no_log(r_queue queen.queues) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    IF r_queue.kind = 'log' THEN
        PERFORM queen._raise('QN409', format('queue %s is a log of messages, so a task cannot have this name; give the task another '
            'name, or turn the messages into its jobs with: regent task adopt %s', to_json(r_queue.name), r_queue.name), 'kind');
    END IF;
END $$;

-- Reports whether a task runs on another program's log, as releases up to 8 allowed.
CREATE OR REPLACE FUNCTION queen._shares_log(r_queue queen.queues) RETURNS boolean
LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN EXISTS (
        SELECT FROM queen.queue_definitions d
        WHERE d.tenant_id = r_queue.tenant_id AND d.queue = r_queue.name AND d.queue_id = r_queue.id AND NOT d.created_queue);
END $$;

-- Adds the member asTask to the JSON object of a queue that is a task.
CREATE OR REPLACE FUNCTION queen._with_task(p_object json, r_queue queen.queues) RETURNS json
LANGUAGE plpgsql STABLE AS $$
BEGIN
    IF r_queue.kind <> 'task' THEN
        RETURN p_object;
    END IF;
    -- The closing brace is replaced as text, because jsonb would reorder the members.
    RETURN (left(p_object::text, -1) || ', "asTask" : '
        || json_build_object('consumerGroup', queen._task_group(r_queue.id))::text || '}')::json;
END $$;
