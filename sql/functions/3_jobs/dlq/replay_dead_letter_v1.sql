/*
 * Atomically moves a dead letter to the end of its partition, or to another queue or partition. A named destination
 * is created if it is missing; a deleted source queue is never recreated. When a plaintext dead letter moves to an
 * encrypted queue, the server passes its encrypted form as p_sealed_payload, which is otherwise ignored.
 *
 * Locks:     a missing queue and partition by name, the unique key, the destination partition FOR NO KEY UPDATE, the dead
 *            letter FOR UPDATE; waits at most 5 s, or the caller's lock_timeout if that is shorter.
 * Isolation: READ COMMITTED only: the dead letter is read after the wait.
 * Bounds:    one message.
 * Raises:    QN503 while pushes are paused; QN400 for an invalid name or if p_sealed_payload is not an envelope;
 *            as _check_replay_rules; 40001 if a queue or partition is deleted concurrently; 55P03. failed and duplicate
 *            are returned as results and keep the dead letter.
 */
CREATE OR REPLACE FUNCTION queen.replay_dead_letter_v1(
    p_id uuid,
    p_queue text DEFAULT NULL,
    p_partition text DEFAULT NULL,
    p_tenant_id uuid DEFAULT NULL,
    p_sealed_payload text DEFAULT NULL,
    p_only_group boolean DEFAULT NULL
) RETURNS SETOF queen.replay_row
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
AS $$
DECLARE
    v_timeout text := queen._limit_lock_wait();
    v_tenant uuid := queen._tenant(p_tenant_id);
    r_from queen.dead_letter_row;
    r_to record;
    r_part queen.log_partitions;
    r_out queen.replay_row;
BEGIN
    PERFORM queen._require_read_committed();
    PERFORM queen._require_push_unpaused();
    IF p_sealed_payload IS NOT NULL AND queen._replay_error(p_sealed_payload, p_encrypted => true) IS NOT NULL THEN
        PERFORM queen._raise('QN400', 'p_sealed_payload must be an envelope', 'p_sealed_payload');
    END IF;
    SELECT d.* INTO r_from FROM queen._dead_letter(v_tenant, p_id) d;
    IF r_from.id IS NOT NULL THEN
        r_to := queen._replay_target(p_id, r_from.partition_id, p_queue, p_partition, v_tenant);
        PERFORM queen._check_replay_rules(p_id, v_tenant, r_to.queue, r_to.partition_id) WHERE r_to.queue <> r_from.queue;
        PERFORM FROM queen.log_dlq d, queen._unique_key(d.headers) k (key),
            queen._reserve_keys(v_tenant, r_to.queue, array_remove(ARRAY[k.key], NULL))
        WHERE d.id = p_id AND r_to.queue IS NOT NULL;
        SELECT p.* INTO r_part FROM queen.log_partitions p WHERE p.id = r_to.partition_id FOR NO KEY UPDATE;
    END IF;
    IF r_part.id IS NOT NULL THEN
        PERFORM FROM queen.log_dlq d WHERE d.id = p_id FOR UPDATE;
        SELECT * INTO r_out FROM queen._move_dead_letters((SELECT q FROM queen.queues q WHERE q.id = r_part.queue_id),
            ARRAY[p_id], ARRAY[r_part.id], coalesce(p_only_group, r_to.queue = r_from.queue),
            p_sealed_payload, p_by_id => true);
        IF r_out.result = 'busy' THEN
            PERFORM queen._raise('55P03', 'another transaction is enqueuing a job with the unique key of the dead letter; try again');
        END IF;
        RETURN NEXT r_out;
        v_timeout := set_config('lock_timeout', v_timeout, true);
        RETURN;
    ELSIF r_from.id IS NOT NULL AND (p_queue IS NOT NULL OR p_partition IS NOT NULL) THEN
        PERFORM queen._raise('40001', 'the destination was removed meanwhile; retry the call');
    END IF;
    -- The dead letter does not exist or was deleted with its queue.
    r_out.dlq_id := p_id;
    r_out.result := 'gone';
    r_out.queue := coalesce(r_from.queue, '');
    r_out.partition := coalesce(r_from.partition, '');
    r_out.consumer_group := coalesce(r_from.consumer_group, '');
    r_out.transaction_id := coalesce(r_from.transaction_id, '');
    r_out.failed_at := coalesce(r_from.failed_at, 'epoch');
    RETURN NEXT r_out;
    v_timeout := set_config('lock_timeout', v_timeout, true);
END $$;
COMMENT ON FUNCTION queen.replay_dead_letter_v1(uuid, text, text, uuid, text, boolean) IS
'Atomically moves a dead letter to the end of its partition, or to another queue or partition. It becomes a new '
'message with transaction id dlq:<id> and the header regent-original-transaction-id. In its own queue, only the group that '
'failed receives it, unless p_only_group is false. In another queue, every group does, unless p_only_group is true. '
'If it cannot be stored, or an unfinished job has its unique key, the dead letter is kept. '
'Repeating a successful call returns the result gone.';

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

/*
 * Rejects a replay while pushes are paused; the dead letters remain stored.
 *
 * Bounds:    one index lookup.
 * Raises:    QN503.
 */
CREATE OR REPLACE FUNCTION queen._require_push_unpaused() RETURNS void
LANGUAGE plpgsql STABLE AS $$
BEGIN
    IF queen._is_paused('maintenance_mode') THEN
        PERFORM queen._raise('QN503', 'push maintenance is on: dead letters stay where they are');
    END IF;
END $$;
