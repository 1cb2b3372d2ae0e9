-- A redrive appends old messages. These rules keep it from reversing an order on which consumers rely.

-- Returns replays in which those that follow a busy one in an ordered partition are busy too.
CREATE OR REPLACE FUNCTION queen._wait_behind_busy(r_queue queen.queues, p_replays queen._replay[]) RETURNS queen._replay[]
LANGUAGE plpgsql IMMUTABLE AS $$
DECLARE
    r_replay queen._replay;
    v_blocked uuid[];
BEGIN
    FOREACH r_replay IN ARRAY CASE WHEN r_queue.ordered THEN p_replays ELSE '{}' END LOOP
        IF r_replay.result = 'busy' THEN
            v_blocked := array_append(v_blocked, r_replay.partition_id);
        ELSIF r_replay.result IS NULL AND r_replay.partition_id = ANY (v_blocked) THEN
            r_replay.result := 'busy';
            r_replay.error := 'an earlier dead letter of its partition is busy; try again';
            p_replays[r_replay.item] := r_replay;
        END IF;
    END LOOP;
    RETURN p_replays;
END $$;

/*
 * Returns the highest _requested_offset of a task's jobs after p_after that are unfinished, or with p_or_completed
 * completed, or NULL. One that retention has deleted counts as completed unless it has left a dead letter.
 *
 * A job's _requested_offset is the offset that it first had, which for a redriven message is below its own. tasks is the group of a task
 * with one_run_per.
 *
 * Bounds:    the open messages, cancellations, dead letters, redrives and outcomes of the partition after p_after.
 */
CREATE OR REPLACE FUNCTION queen._newest_request(p_partition_id uuid, p_after bigint, p_or_completed boolean) RETURNS bigint
LANGUAGE plpgsql STABLE AS $$
DECLARE
    v_offsets int8multirange;
    v_last bigint;
    v_newest bigint;
BEGIN
    -- Of the unknown offsets, only those below the log start count, which retention has deleted.
    SELECT range_agg(CASE WHEN s.state = 'unknown' THEN s.offsets * queen._offsets(0, h.log_start - 1) ELSE s.offsets END) INTO v_offsets
    FROM queen.partition_head h, queen._states(h.id, 'tasks', p_after + 1, h.head_offset, clock_timestamp()) s
    WHERE h.id = p_partition_id
      AND (s.state IN ('pending', 'running', 'retrying') OR (p_or_completed AND s.state IN ('canceling', 'completed', 'unknown')));
    -- Go backward from the highest offset. The loop ends at the last message that is not a redrive.
    WHILE upper(v_offsets) - 1 > coalesce(v_newest, -1) LOOP
        v_last := upper(v_offsets) - 1;
        v_newest := greatest(v_newest, queen._requested_offset(p_partition_id, v_last));
        v_offsets := v_offsets - queen._offsets(v_last, v_last);
    END LOOP;
    RETURN v_newest;
END $$;

/*
 * Returns replays in which those that would replace a newer job of a task with one_run_per, or run after it, are duplicates.
 * A dead letter that an operator has chosen by its id may run once the newer jobs have ended, and one that moves to another
 * partition is a new request there.
 *
 * Locks:     the caller holds the partitions, so no newer job can arrive.
 */
CREATE OR REPLACE FUNCTION queen._keep_outdated(r_queue queen.queues, p_replays queen._replay[], p_by_id boolean) RETURNS queen._replay[]
LANGUAGE plpgsql STABLE AS $$
DECLARE
    r_request record;
    v_partition_id uuid;
    v_newest bigint;
BEGIN
    IF NOT queen._has_one_run_per(r_queue.tenant_id, r_queue.name) THEN
        RETURN p_replays;
    END IF;
    FOR r_request IN
        SELECT replay.item, replay.partition_id, letter.requested,
            min(letter.requested) OVER (PARTITION BY replay.partition_id) AS oldest
        FROM unnest(p_replays) replay CROSS JOIN LATERAL (
            SELECT x.partition_id, queen._requested_offset(x.partition_id, x."offset") AS requested FROM queen.log_dlq x
            WHERE x.id = replay.dlq_id OFFSET 0) letter
        WHERE replay.result IS NULL AND letter.partition_id = replay.partition_id AND letter.requested >= 0
          AND coalesce(replay.only_group, 'tasks') = 'tasks'
          AND NOT queen._is_default_or_spread(replay.partition)
        ORDER BY replay.partition_id, replay.item
    LOOP
        IF r_request.partition_id IS DISTINCT FROM v_partition_id THEN
            v_partition_id := r_request.partition_id;
            v_newest := queen._newest_request(r_request.partition_id, r_request.oldest, p_or_completed => NOT p_by_id);
        END IF;
        IF r_request.requested < v_newest THEN
            p_replays[r_request.item].result := 'duplicate';
            p_replays[r_request.item].error :=
                'its task has one_run_per, and a newer job of its key has replaced it; the dead letter is kept. '
                'To run it anyway, redrive it by its id when that job has ended';
        END IF;
        v_newest := greatest(v_newest, r_request.requested);
    END LOOP;
    RETURN p_replays;
END $$;
