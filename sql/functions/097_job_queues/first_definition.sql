-- A task fills the options of its queue that nobody has set, so that the result does not depend on whether a push, a
-- schedule, an operator or the task itself has created the queue. It never starts to delete or reorder the messages of
-- another program.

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
            - CASE WHEN r_queue.dead_letter_queue OR r_queue.dlq_after_max_retries THEN '' ELSE 'maxDeliveries' END
        END
$$;

-- Reports whether a queue has a limit on age or size that retentionEnabled turns on.
CREATE OR REPLACE FUNCTION queen._has_own_limits(r_queue queen.queues) RETURNS boolean
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    SELECT greatest(r_queue.retention_seconds, r_queue.retention_bytes, r_queue.retention_messages) > 0
$$;

/*
 * Records that a queue is meant for a task, if jobs are about to become its first messages. Creates a missing queue.
 *
 * Locks:     none if the queue has a task, the record or a partition. Otherwise as _ensure_queue, and the queue row FOR NO KEY
 *            UPDATE SKIP LOCKED, so that two first jobs do not wait for each other.
 */
CREATE OR REPLACE FUNCTION queen._await_task(p_tenant_id uuid, p_queue text) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_id uuid;
BEGIN
    PERFORM FROM queen.queues q
    WHERE q.tenant_id = p_tenant_id AND q.name = p_queue COLLATE "C" AND q.deleted_at IS NULL
      AND (q.records_completions OR q.awaits_task OR q.set_options IS NULL OR queen._has_partitions(q.id));
    IF NOT FOUND THEN
        v_id := queen._ensure_queue(p_queue, p_tenant_id);
        UPDATE queen.queues q SET awaits_task = true
        WHERE q.id = (SELECT x.id FROM queen.queues x WHERE x.id = v_id AND NOT queen._has_partitions(x.id) FOR NO KEY UPDATE SKIP LOCKED);
    END IF;
END $$;

CREATE OR REPLACE FUNCTION queen._has_partitions(p_queue_id uuid) RETURNS boolean
LANGUAGE plpgsql STABLE AS $$
BEGIN
    PERFORM FROM queen.log_partitions p WHERE p.queue_id = p_queue_id ORDER BY p.name LIMIT 1; -- the order forces the name index
    RETURN FOUND;
END $$;

/*
 * Reports whether a task may take over a queue that no task has defined yet. Options and stream queries that need order rule
 * that out. Otherwise, a queue that _await_task has recorded is the task's unless a consumer has popped from it. A feed or
 * an archive only copies it.
 *
 * Without that record, it must show no sign of another program: no consumer, no limit on age or size, no feed of its messages,
 * and no message with a key or partition. The messages of its own schedules do not count, nor does the subscription of _share_queue.
 *
 * Bounds:    without the record, 10,000 segments; a queue with more counts as used.
 */
CREATE OR REPLACE FUNCTION queen._is_unclaimed(r_queue queen.queues) RETURNS boolean
LANGUAGE plpgsql STABLE AS $$
DECLARE
    v_feed text := queen._feed_group(r_queue.feed_queue);
BEGIN
    IF r_queue.set_options IS NULL OR r_queue.numbered_partitions > 0 OR r_queue.cleanup_policy <> 'delete' OR EXISTS (
        SELECT FROM queen.group_activity a
        WHERE a.queue_id = r_queue.id AND a.consumer_group <> v_feed AND (a.popped_at IS NOT NULL OR NOT r_queue.awaits_task)) THEN
        RETURN false;
    END IF;
    IF to_regnamespace('queen_streams') IS NOT NULL THEN
        IF EXISTS (SELECT FROM queen_streams.queries s WHERE s.tenant_id = r_queue.tenant_id AND s.source_queue = r_queue.name) THEN
            RETURN false;
        END IF;
    END IF;
    IF r_queue.awaits_task THEN
        RETURN true;
    ELSIF queen._has_own_limits(r_queue) OR r_queue.feed_queue <> '' AND queen._has_partitions(r_queue.id) OR EXISTS (
        SELECT FROM queen.consumer_groups_metadata m
        WHERE m.queue_id = r_queue.id AND m.consumer_group <> v_feed AND m.consumer_group IS DISTINCT FROM queen._task_group(r_queue.id)) THEN
        RETURN false;
    END IF;
    RETURN (
        SELECT count(*) <= 10000 AND bool_or(m.is_foreign) IS NOT TRUE
        FROM (
            SELECT p.name !~ '^Default(-[0-9]+)?$' OR g.keys IS NOT NULL AS is_foreign
            FROM queen.log_partitions p
            LEFT JOIN LATERAL (SELECT x.keys FROM queen.log_segments x WHERE x.partition_id = p.id OFFSET 0) g ON true
            WHERE p.queue_id = r_queue.id AND (p.name = 'Default' OR NOT EXISTS (
                SELECT FROM queen.schedules s WHERE s.tenant_id = r_queue.tenant_id AND s.queue = r_queue.name AND s.partition = p.name))
            LIMIT 10001
        ) m);
END $$;

/*
 * Subscribes the group of a task to all messages, so that retention keeps its jobs until a worker has run them. Unlike a
 * first pop, it creates no cursors, and so needs none of the group's locks. It records no activity either, because
 * groupIdleSeconds must not apply before the first worker.
 *
 * Locks:     the caller holds the queue row. Then the new subscription.
 */
CREATE OR REPLACE FUNCTION queen._subscribe_definition(r_queue queen.queues, p_group text) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    INSERT INTO queen.consumer_groups_metadata (tenant_id, consumer_group, queue_id, subscription_mode,
        subscription_timestamp, conflation, cursors_deleted_at)
    SELECT r_queue.tenant_id, p_group, r_queue.id, 'all', 'epoch', p_group <> '__QUEUE_MODE__',
        -- Messages that retention has deleted until now must not be reported as skipped.
        (SELECT clock_timestamp() FROM queen.log_partitions p WHERE p.queue_id = r_queue.id LIMIT 1)
    WHERE (queen._stored_subscription(r_queue.id, p_group)).id IS NULL AND NOT queen._has_reset(r_queue.id, p_group)
    ON CONFLICT DO NOTHING;
END $$;

/*
 * Records a task's group on a queue that another program may use, and subscribes it, once. A producer may change nothing
 * else there, so records_completions stays off until the first worker calls _first_definition.
 *
 * Locks:     the first time, the queue row FOR NO KEY UPDATE; then the definition, and as _subscribe_definition.
 */
CREATE OR REPLACE FUNCTION queen._share_queue(p_tenant_id uuid, p_queue text, p_conflation boolean) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_definition jsonb := jsonb_build_object('conflation', p_conflation IS TRUE);
    r_queue queen.queues;
BEGIN
    SELECT q.* INTO r_queue FROM queen.queues q
    WHERE q.tenant_id = p_tenant_id AND q.name = p_queue COLLATE "C" AND q.deleted_at IS NULL
      AND q.id IS DISTINCT FROM (SELECT d.queue_id FROM queen.queue_definitions d WHERE d.tenant_id = q.tenant_id AND d.queue = q.name)
    FOR NO KEY UPDATE;
    IF NOT FOUND THEN
        RETURN;
    END IF;
    INSERT INTO queen.queue_definitions AS d (tenant_id, queue, queue_id, definition, created_queue)
    VALUES (r_queue.tenant_id, r_queue.name, r_queue.id, v_definition, false)
    ON CONFLICT (tenant_id, queue) DO UPDATE SET queue_id = r_queue.id, definition = v_definition, created_queue = false, expires_at = NULL
    WHERE d.queue_id <> r_queue.id;
    PERFORM queen._subscribe_definition(r_queue, queen._definition_group(v_definition)) WHERE FOUND;
END $$;

/*
 * Gives a queue its first definition, except for the options and limits that somebody has set. With p_owns, the task
 * also decides about order and retention, but it does not turn on a limit that would delete jobs which have not run.
 *
 * Locks:     the caller holds the queue row. Then as _apply_definition, _inherit_encryption and _subscribe_definition.
 */
CREATE OR REPLACE FUNCTION queen._first_definition(r_queue queen.queues, p_definition jsonb, p_owns boolean)
RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_group text := queen._definition_group(p_definition);
    v_set text[] := r_queue.set_options || CASE WHEN NOT p_owns THEN '{ordered}'::text[] END
        || CASE WHEN queen._has_own_limits(r_queue) THEN '{retentionEnabled}'::text[] END
        || ARRAY(SELECT json_object_keys(json_strip_nulls(queen._controls_if_any(r_queue.id, v_group))));
BEGIN
    PERFORM queen._apply_definition(r_queue, v_group, (queen._task_defaults(r_queue, p_owns) || p_definition) - v_set);
    PERFORM queen._store_definition(r_queue, p_definition, p_owns);
    PERFORM queen._inherit_encryption(r_queue);
    PERFORM queen._subscribe_definition(r_queue, v_group);
END $$;

/*
 * Records the options that a call of configure_queue_v1 sets or resets. Returns the column values that the queue's task
 * has for the latter.
 *
 * Locks:     the caller holds the queue row.
 */
CREATE OR REPLACE FUNCTION queen._note_set_options(r_queue queen.queues, p_columns jsonb, p_options jsonb) RETURNS jsonb
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_reset text[];
    v_set text[];
BEGIN
    SELECT array_agg(o.key) FILTER (WHERE p_columns ? o.column_name AND NOT v.is_given),
        array_agg(o.key ORDER BY o.pos) FILTER (WHERE v.is_given OR NOT p_columns ? o.column_name AND o.key = ANY (r_queue.set_options))
    INTO v_reset, v_set
    FROM queen._option_catalog() o, LATERAL (SELECT coalesce(p_options -> o.key <> 'null', false) AS is_given) v;
    UPDATE queen.queues q SET set_options = coalesce(v_set, '{}') WHERE q.id = r_queue.id AND q.set_options <> coalesce(v_set, '{}');
    RETURN queen._parse_options((
        SELECT jsonb_object_agg(m.key, m.value)
        FROM queen.queue_definitions d, jsonb_each(queen._task_defaults(r_queue, d.created_queue) || d.definition) m
        WHERE d.tenant_id = r_queue.tenant_id AND d.queue = r_queue.name AND d.queue_id = r_queue.id
          AND m.key = ANY (v_reset) AND (d.created_queue OR m.key <> 'ordered')), false);
END $$;
