-- A dead letter that may hold something for a hook to undo is canceled by a redrive whose new message is canceled from the start.
-- The job is then unfinished like any other that is canceling, so it has its ordered key again, and its unique key if that is free.

-- Reports whether a cancellation ends a dead letter. That is so if its task has the hook, if it has children for which an ancestor's
-- hook must wait, or if it is itself the job of a hook.
CREATE OR REPLACE FUNCTION queen._cancels_dead_letter(r_letter queen.log_dlq) RETURNS boolean
LANGUAGE plpgsql STABLE AS $$
BEGIN
    -- It must come from a message and not a timer, have its payload, and belong to the group of a task that can have steps.
    IF (r_letter."offset" >= 0 AND r_letter.payload IS NOT NULL AND r_letter.consumer_group = '__QUEUE_MODE__') IS NOT TRUE THEN
        RETURN false;
    END IF;
    RETURN queen._awaits_cancel_hook(r_letter.queue_id)
        OR (SELECT q.records_completions AND q.name LIKE '%.on#_cancel' ESCAPE '#' FROM queen.queues q WHERE q.id = r_letter.queue_id)
        OR (queen._has_spawns(queen._journal_of(r_letter.partition_id, r_letter."offset"))
            AND queen._is_under_hook(r_letter.partition_id, r_letter."offset"));
END $$;

/*
 * Cancels a dead letter if _cancels_dead_letter says so, and reports whether it has. The journal stays as it is.
 *
 * Locks:     the unique key, the partition and the dead letter, as replay_dead_letter_v1; _cancellation_lock in shared mode.
 * Isolation: READ COMMITTED.
 * Raises:    QN409 if the dead letter cannot be stored again; QN503 while pushes are paused; 55P03.
 */
CREATE OR REPLACE FUNCTION queen._cancel_dead_letter(p_dead_letter_id uuid) RETURNS boolean
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_letter queen.log_dlq := (SELECT d FROM queen.log_dlq d WHERE d.id = p_dead_letter_id);
    r_queue queen.queues := (SELECT q FROM queen.queues q WHERE q.id = r_letter.queue_id);
    r_replay queen._replay;
BEGIN
    IF NOT queen._cancels_dead_letter(r_letter) THEN
        RETURN false;
    END IF;
    PERFORM queen._require_push_unpaused();
    r_replay := queen._store_letter_again(r_queue, r_letter);
    IF r_replay.result = 'gone' THEN -- another transaction has redriven or deleted it
        RETURN false;
    END IF;
    -- No pop can see the message before its cancellation, but one that is running must look for cancellations again.
    -- Advancing the sequence tells it so.
    PERFORM pg_advisory_xact_lock_shared(queen._cancellation_lock(r_queue.id)), nextval('queen.cancellation_count');
    INSERT INTO queen.log_cancellations (partition_id, "offset", queue_id, consumer_group, mode)
    VALUES (r_replay.partition_id, r_replay."offset", r_queue.id, r_letter.consumer_group, 'deferred');
    PERFORM queen._record_redrives(ARRAY[r_letter.id], ARRAY[r_replay.partition_id], ARRAY[r_replay."offset"]),
        queen._record_task_event(r_queue.id, 'changed');
    INSERT INTO queen.job_checks (partition_id, "offset", name, watched_id, watched_offset)
    SELECT k.partition_id, k."offset", 'on_cancel', r_replay.partition_id, r_replay."offset"
    FROM queen._journal_of(r_replay.partition_id, r_replay."offset") k;
    RETURN true;
END $$;

-- Appends a dead letter to its partition, and returns the replay, whose result is moved or gone. Unlike a redrive, it goes without
-- its unique key if another job has that. Locks and raises as _cancel_dead_letter.
CREATE OR REPLACE FUNCTION queen._store_letter_again(r_queue queen.queues, r_letter queen.log_dlq) RETURNS queen._replay
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_partition_id uuid := queen._same_or_pooled(r_letter.partition_id);
    r_replay queen._replay;
BEGIN
    -- Lock the unique key, the partition and the dead letter, in the lock order.
    PERFORM FROM queen._reserve_keys(r_queue.tenant_id, r_queue.name, array_remove(ARRAY[queen._unique_key(r_letter.headers)], NULL));
    PERFORM FROM queen.log_partitions p WHERE p.id = v_partition_id FOR NO KEY UPDATE;
    PERFORM FROM queen.log_dlq d WHERE d.id = r_letter.id FOR UPDATE;
    r_replay := (queen._reserve_replay_keys(r_queue,
        queen._lock_replays(ARRAY[r_letter.id], ARRAY[v_partition_id], p_only_group => true, p_needs_envelope => false)))[1];
    IF r_replay.result = 'gone' THEN
        RETURN r_replay;
    ELSIF r_replay.result = 'busy' THEN
        PERFORM queen._raise('55P03', 'another transaction is enqueuing a job with the unique key of the dead letter; try again');
    -- NULL means that it can be pushed, and duplicate that another job has its unique key, which it then gives up.
    ELSIF r_replay.result IS NULL OR r_replay.result = 'duplicate' THEN
        r_replay.unique_key := CASE WHEN r_replay.result IS NULL THEN r_replay.unique_key END;
        r_replay := (queen._push_replays(ARRAY[r_replay], r_queue.dedup_window_seconds, p_sealed_payload => NULL))[1];
    END IF;
    IF r_replay.result <> 'moved' THEN
        PERFORM queen._raise('QN409', format('the dead letter cannot be canceled: %s', r_replay.error), 'reference');
    END IF;
    PERFORM queen._assign_keys(r_queue.tenant_id, r_queue.name, ARRAY[r_replay.unique_key],
        ARRAY[queen._encode_reference(r_queue.name, r_replay.partition, 'dlq:' || r_replay.dlq_id,
            r_replay."offset", p_deliver_at => NULL)])
    WHERE r_replay.unique_key IS NOT NULL;
    RETURN r_replay;
END $$;
