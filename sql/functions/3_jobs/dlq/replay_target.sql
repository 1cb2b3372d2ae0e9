-- Where replay_dead_letter_v1 stores a dead letter, and whether it may.

/*
 * Returns the destination partition of a replay and the name of its queue. The default is the source partition. A named
 * queue or partition is created if it is missing, and Default is spread as in a push. In another queue, a message that
 * was spread counts as one for Default.
 *
 * Locks:     a missing queue and partition by name, or as _same_or_pooled.
 * Isolation: READ COMMITTED.
 * Bounds:    one partition.
 * Raises:    QN400, 40001.
 */
CREATE OR REPLACE FUNCTION queen._replay_target(
    p_id uuid,
    p_from_partition_id uuid,
    p_queue text,
    p_partition text,
    p_tenant_id uuid,
    OUT partition_id uuid,
    OUT queue text
)
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_queue_id uuid;
    v_name text;
    r_from record;
BEGIN
    SELECT l.queue_id, l.name, q.ever_spread AND queen._is_default_or_spread(l.name) AS was_spread INTO r_from
    FROM queen.log_partitions l
    JOIN queen.queues q ON q.id = l.queue_id
    WHERE l.id = p_from_partition_id;
    v_queue_id := r_from.queue_id;
    IF p_queue IS NOT NULL THEN
        v_queue_id := queen._ensure_queue(p_queue, p_tenant_id);
    END IF;
    v_name := coalesce(p_partition,
        CASE WHEN r_from.was_spread AND v_queue_id <> r_from.queue_id THEN 'Default' ELSE r_from.name END);
    -- For a new destination, choose the partition as a push would. Otherwise stay, unless a pooled partition is locked.
    IF p_partition IS NOT NULL OR v_queue_id <> r_from.queue_id THEN
        v_name := coalesce((
            SELECT queen._spread_target(v_name, 'dlq:' || p_id, queen._spread_width(q.spread_partitions, q.ordered),
                q.numbered_partitions, d.key, d.headers, CASE WHEN NOT q.ordered THEN q.name END)
            FROM queen.queues q LEFT JOIN queen.log_dlq d ON d.id = p_id
            WHERE q.id = v_queue_id), v_name);
    ELSE
        v_name := queen._partition_name(queen._same_or_pooled(p_from_partition_id));
    END IF;
    IF p_queue IS NOT NULL OR p_partition IS NOT NULL THEN
        PERFORM queen._check_name(v_name, 'partition');
        PERFORM FROM queen._named_partition(v_queue_id, v_name);
        IF NOT FOUND THEN
            PERFORM queen._add_partition(v_queue_id, v_name);
        END IF;
    END IF;
    SELECT l.id, q.name INTO partition_id, queue
    FROM queen.queues q
    CROSS JOIN LATERAL queen._named_partition(q.id, v_name) l
    WHERE q.id = v_queue_id AND q.deleted_at IS NULL;
END $$;

/*
 * Adds a partition by queue id, so that a concurrently deleted queue is not recreated by name.
 *
 * Locks:     the new row's key; then as _new_partition_lock.
 * Isolation: READ COMMITTED.
 * Bounds:    one row.
 * Raises:    QN400 for a name that the queue does not allow; 40001 if the queue has been deleted or has changed meanwhile.
 */
CREATE OR REPLACE FUNCTION queen._add_partition(
    p_queue_id uuid,
    p_name text
) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_id uuid;
BEGIN
    INSERT INTO queen.log_partitions (queue_id, name) VALUES (p_queue_id, p_name)
    ON CONFLICT (queue_id, name) DO NOTHING RETURNING id INTO v_id;
    PERFORM queen._check_new_partition(p_queue_id, p_name), queen._skip_used_offsets(p_queue_id, ARRAY[v_id]);
END $$;

-- Raises QN409 if a dead letter of another queue lacks a key that the jobs of the destination's task must have.
CREATE OR REPLACE FUNCTION queen._check_replay_rules(p_id uuid, p_tenant_id uuid, p_queue text, p_partition_id uuid) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_rules jsonb := (SELECT m.rules FROM queen._message_rules(p_tenant_id, ARRAY[p_queue]) m);
BEGIN
    IF v_rules ?| '{unique,needsUniqueKey}'
       AND (SELECT queen._unique_key(d.headers) IS NULL FROM queen.log_dlq d WHERE d.id = p_id) THEN
        PERFORM queen._raise('QN409', format('task %s is unique, and the dead letter has no unique key; enqueue its payload instead',
            to_json(p_queue)), 'queue');
    ELSIF v_rules ? 'needsPartition' AND queen._is_default_or_spread(queen._partition_name(p_partition_id))
       AND (queen._queue_of_task(p_tenant_id, p_queue)).numbered_partitions = 0 THEN
        PERFORM queen._raise('QN409', format('partition is required: give the key that the code of task %s computes for this job',
            to_json(p_queue)), 'partition');
    END IF;
END $$;
