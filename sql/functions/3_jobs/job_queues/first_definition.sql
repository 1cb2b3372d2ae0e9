-- A task fills the options of its queue that nobody has set, so that the result does not depend on whether an enqueue, a
-- schedule, an operator or the task itself has created the queue. Up to release 8, a task could also share another program's
-- log. Its definition then lacks created_queue, which is passed as p_owns, and it leaves order and retention as they are.
--
-- queues.set_options lists the options that somebody has set. It is NULL in a queue of release 5 or earlier, where all count as set.

-- Returns the options of a queue that a definition creates. An outage fails many independent jobs at once, so their
-- retries last for more than three hours.
CREATE OR REPLACE FUNCTION queen._job_defaults() RETURNS jsonb
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    SELECT '{"retryLimit": 12, "retryBackoffMs": 5000, "retryBackoffMaxMs": 3600000, "maxDeliveries": 3,
        "retentionEnabled": true, "completedRetentionSeconds": 86400, "leaseTime": 60}'::jsonb
$$;

-- Returns those of _job_defaults that a task may give a queue. Without dead letters, a limit on deliveries would
-- delete messages.
CREATE OR REPLACE FUNCTION queen._task_defaults(r_queue queen.queues, p_owns boolean) RETURNS jsonb
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    SELECT CASE
        WHEN p_owns THEN queen._job_defaults()
        WHEN r_queue.set_options IS NULL THEN '{}'
        ELSE queen._job_defaults() - '{completedRetentionSeconds,leaseTime,retentionEnabled}'::text[]
            - CASE WHEN r_queue.dead_letter_queue OR r_queue.dlq_after_max_retries THEN '' ELSE 'maxDeliveries' END -- '' removes nothing
        END
$$;

-- Reports whether a queue has a limit on age or size that retentionEnabled turns on.
CREATE OR REPLACE FUNCTION queen._has_own_limits(r_queue queen.queues) RETURNS boolean
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    SELECT greatest(r_queue.retention_seconds, r_queue.retention_bytes, r_queue.retention_messages) > 0
$$;

-- Reports whether the options of a queue, or a stream query that reads it, need it to stay ordered.
CREATE OR REPLACE FUNCTION queen._needs_order(r_queue queen.queues) RETURNS boolean
LANGUAGE plpgsql STABLE AS $$
BEGIN
    IF r_queue.numbered_partitions > 0 OR r_queue.cleanup_policy <> 'delete' THEN
        RETURN true;
    ELSIF to_regnamespace('queen_streams') IS NULL THEN
        RETURN false;
    END IF;
    RETURN EXISTS (SELECT FROM queen_streams.queries s WHERE s.tenant_id = r_queue.tenant_id AND s.source_queue = r_queue.name);
END $$;

/*
 * Records the options that differ from their defaults as set, which release 5 and earlier did not do. Returns the queue.
 *
 * Locks:     the caller holds the queue row.
 */
CREATE OR REPLACE FUNCTION queen._infer_set_options(p_queue_id uuid) RETURNS queen.queues
LANGUAGE sql VOLATILE AS $$
    UPDATE queen.queues q
    SET set_options = ARRAY(SELECT o.key FROM queen._option_catalog() o
        WHERE to_jsonb(q) -> o.column_name NOT IN (o.default_value, 'null'))
    WHERE q.id = p_queue_id
    RETURNING q.*
$$;

/*
 * Gives a queue its first definition, except for the options and limits that somebody has set. With p_owns, the task
 * also decides about order and retention, but it does not turn on a limit that would delete jobs which have not run.
 *
 * Locks:     the caller holds the queue row. Then as _apply_definition, _inherit_encryption and _subscribe_task.
 */
CREATE OR REPLACE FUNCTION queen._first_definition(r_queue queen.queues, p_definition jsonb, p_owns boolean)
RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_group text := queen._definition_group(p_definition);
    v_set text[];
BEGIN
    IF p_owns AND r_queue.set_options IS NULL THEN
        r_queue := queen._infer_set_options(r_queue.id);
    END IF;
    -- Collect what the definition must not change: the options that are set, the order, retention, and the group's existing limits.
    v_set := r_queue.set_options || CASE WHEN NOT p_owns OR queen._needs_order(r_queue) THEN '{ordered}'::text[] END
        || CASE WHEN queen._has_own_limits(r_queue) THEN '{retentionEnabled}'::text[] END
        || ARRAY(SELECT json_object_keys(json_strip_nulls(queen._controls_if_any(r_queue.id, v_group))));
    -- An enqueue without a definition has subscribed queue mode. If the task's first definition needs another group, that replaces it.
    PERFORM queen._leave_queue_mode(r_queue)
    WHERE v_group <> '__QUEUE_MODE__' AND NOT r_queue.records_completions AND NOT queen._is_task_group(r_queue.id, v_group);
    PERFORM queen._apply_definition(r_queue, v_group, (queen._task_defaults(r_queue, p_owns) || p_definition) - v_set);
    PERFORM queen._store_definition(r_queue, p_definition, p_owns);
    PERFORM queen._inherit_encryption(r_queue);
    PERFORM queen._subscribe_task(r_queue, v_group);
END $$;

/*
 * Unsubscribes queue mode from a queue whose task turns out to have one_run_per, and so has a group of its own.
 *
 * Locks:     the caller holds the queue row. Then the subscription, and the cursors of queue mode.
 * Bounds:    the queue's partitions, if queue mode has popped.
 * Raises:    QN409 if queue mode has received messages.
 */
CREATE OR REPLACE FUNCTION queen._leave_queue_mode(r_queue queen.queues) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_ids uuid[];
BEGIN
    DELETE FROM queen.consumer_groups_metadata m WHERE m.queue_id = r_queue.id AND m.consumer_group = '__QUEUE_MODE__';
    DELETE FROM queen.group_activity a WHERE a.queue_id = r_queue.id AND a.consumer_group = '__QUEUE_MODE__';
    IF NOT FOUND THEN -- queue mode has never popped, so it has no cursors
        RETURN;
    END IF;
    v_ids := ARRAY(SELECT p.id FROM queen.log_partitions p WHERE p.queue_id = r_queue.id);
    IF EXISTS (
        SELECT FROM queen.log_consumers c
        WHERE c.partition_id = ANY (v_ids) AND c.consumer_group = '__QUEUE_MODE__'
          AND (c.committed >= coalesce(c.first_received, 0) OR c.worker_id IS NOT NULL)) THEN -- it has passed a message, or has a lease
        PERFORM queen._raise('QN409', format('task %s cannot have one_run_per, because a consumer without a group has already received '
            'its jobs, which would run twice; give the task another name', to_json(r_queue.name)), 'conflation');
    END IF;
    PERFORM queen._delete_cursors(v_ids, '__QUEUE_MODE__');
END $$;

/*
 * Records the options that a call of configure_queue_v1 sets or resets. Returns the column values that the queue's task
 * has for the latter.
 *
 * p_options are the options as the caller has given them, and p_columns the columns that the call changes. An option is reset if its column
 * changes although it has no value in p_options.
 *
 * Locks:     the caller holds the queue row.
 */
CREATE OR REPLACE FUNCTION queen._note_set_options(r_queue queen.queues, p_columns jsonb, p_options jsonb) RETURNS jsonb
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_reset text[];
    v_set text[];
BEGIN
    -- _group_policy must see that one of these has been set, even to its default.
    IF r_queue.set_options IS NULL AND NOT r_queue.records_completions AND p_options ?| '{maxDeliveries,retryBackoffMaxMs,retryLimit}' THEN
        r_queue := queen._infer_set_options(r_queue.id);
    END IF;
    SELECT array_agg(o.key) FILTER (WHERE p_columns ? o.column_name AND NOT v.is_given),
        array_agg(o.key ORDER BY o.pos) FILTER (WHERE v.is_given OR (NOT p_columns ? o.column_name AND o.key = ANY (r_queue.set_options)))
    INTO v_reset, v_set
    FROM queen._option_catalog() o, LATERAL (SELECT coalesce(p_options -> o.key <> 'null', false) AS is_given) v;
    UPDATE queen.queues q SET set_options = coalesce(v_set, '{}') WHERE q.id = r_queue.id AND q.set_options <> coalesce(v_set, '{}');
    RETURN queen._parse_options((
        SELECT jsonb_object_agg(m.key, m.value)
        FROM queen.queue_definitions d, jsonb_each(queen._task_defaults(r_queue, d.created_queue) || d.definition) m
        WHERE d.tenant_id = r_queue.tenant_id AND d.queue = r_queue.name AND d.queue_id = r_queue.id
          AND m.key = ANY (v_reset) AND (d.created_queue OR m.key <> 'ordered')), p_fill => false);
END $$;
