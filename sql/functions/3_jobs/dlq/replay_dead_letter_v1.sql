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
        -- Reserve the unique key now, while waiting is safe, because it precedes the partition in the lock order.
        PERFORM FROM queen.log_dlq d, queen._unique_key(d.headers) k (key),
            queen._reserve_keys(v_tenant, r_to.queue, array_remove(ARRAY[k.key], NULL))
        WHERE d.id = p_id AND r_to.queue IS NOT NULL;
        SELECT p.* INTO r_part FROM queen.log_partitions p WHERE p.id = r_to.partition_id FOR NO KEY UPDATE;
    END IF;
    IF r_part.id IS NOT NULL THEN
        PERFORM FROM queen.log_dlq d WHERE d.id = p_id FOR UPDATE;
        -- By default, only the group that failed receives the message if it stays in its queue.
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
