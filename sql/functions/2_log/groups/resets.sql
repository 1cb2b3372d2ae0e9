-- A seek or a deletion can affect a million cursors. With p_in_steps it only records a reset, whose steps then pass
-- through the partitions in id order. The caller runs them, and maintenance takes over if it stops. Until the last step,
-- the group counts as paused and cannot register or create cursors, so its consumers never see a partial result. A lease
-- in a partition that the reset has not reached can still be acknowledged, as if that had happened before the call.
--
-- A reset is a row of group_resets:
--
--   since       the time to which a seek moves the group, or NULL for a deletion. A seek to the end has since = started_at.
--   mark        a time before which every push had committed when the reset began; the last step derives the new watermark from it
--   last_id     the last partition that the steps have dealt with; it begins as the lowest uuid
--   skipped     the unfinished messages that a seek has passed so far

-- Returns the number of partitions that a step examines, and of open messages that it ends. A change that concerns no
-- more partitions than that is made at once.
CREATE OR REPLACE FUNCTION queen._reset_batch_size() RETURNS integer
LANGUAGE sql IMMUTABLE AS $$
    SELECT 10000
$$;

-- Reports whether the partitions of a queue that were written since p_since, or with NULL all of them, are too many for one step.
CREATE OR REPLACE FUNCTION queen._needs_steps(p_queue_id uuid, p_since timestamptz) RETURNS boolean
LANGUAGE plpgsql STABLE AS $$
BEGIN
    PERFORM FROM queen.log_partitions p WHERE p.queue_id = p_queue_id AND p.last_write_at >= queen._watermark_bound(p_since)
    ORDER BY p.last_write_at OFFSET queen._reset_batch_size() LIMIT 1;
    RETURN FOUND;
END $$;

/*
 * Begins a reset: a seek to p_since, or a deletion if that is NULL. It replaces one that is in progress. A later
 * time than the present means the end, which is stored as since = started_at.
 *
 * Locks:     the caller holds the group's advisory locks, and took p_mark from _quiet_mark. The queue row FOR NO KEY UPDATE.
 */
CREATE OR REPLACE FUNCTION queen._begin_reset(p_queue_id uuid, p_group text, p_since timestamptz, p_mark timestamptz) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    PERFORM FROM queen.queues q WHERE q.id = p_queue_id FOR NO KEY UPDATE;
    DELETE FROM queen.group_resets r WHERE r.queue_id = p_queue_id AND r.consumer_group = p_group;
    INSERT INTO queen.group_resets (queue_id, consumer_group, since, mark, started_at)
    SELECT p_queue_id, p_group, CASE WHEN p_since > t.at THEN t.at ELSE p_since END, p_mark, t.at
    FROM clock_timestamp() t (at);
    PERFORM queen._controls_changed(p_queue_id, p_group);
END $$;

/*
 * Removes a group's reset, if it has one, so that deliveries continue.
 *
 * Locks:     the caller holds the group's advisory locks. The queue row FOR NO KEY UPDATE.
 */
CREATE OR REPLACE FUNCTION queen._end_reset(p_queue_id uuid, p_group text) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    DELETE FROM queen.group_resets r WHERE r.queue_id = p_queue_id AND r.consumer_group = p_group;
    IF FOUND THEN
        PERFORM FROM queen.queues q WHERE q.id = p_queue_id FOR NO KEY UPDATE;
        PERFORM queen._controls_changed(p_queue_id, p_group);
    END IF;
END $$;

/*
 * Runs the next step of a reset, and returns the number of cursors that it has moved or deleted. A step is one of three kinds:
 *
 * - Usually it takes the next p_partitions partitions, and moves or deletes the group's cursors in those that belong to the queue.
 * - If the first of them alone has too many open messages, it only removes some of those. The next step begins there again.
 * - The last step ends the reset. It has no partitions, because it locks the queue.
 *
 * Locks:     the group's advisory locks; the queue row FOR KEY SHARE; partitions that lack a cursor FOR KEY SHARE; the cursors
 *            in partition id order; their open messages and outcomes. The last step locks the queue row FOR NO KEY UPDATE.
 * Isolation: READ COMMITTED.
 * Bounds:    p_partitions partitions of any queue, with the group's cursors; _reset_batch_size open messages.
 */
CREATE OR REPLACE FUNCTION queen._continue_reset(p_queue_id uuid, p_group text, p_partitions integer) RETURNS integer
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    c_end CONSTANT uuid := 'ffffffff-ffff-ffff-ffff-ffffffffffff'; -- last_id when only the last step remains
    r_reset queen.group_resets;
    v_is_deletion boolean;
    v_last_id uuid; -- the step's last partition, or NULL if it reaches the end
    v_ids uuid[]; -- the step's partitions of this queue
    v_written uuid[]; -- those of them that may have messages from the time of the seek on
    r_excess record; -- the first open message that is too many for the step
    v_target bigint;
    v_skipped bigint;
    r_seek record;
BEGIN
    PERFORM queen._lock_group_cursors(p_queue_id, p_group);
    SELECT * INTO r_reset FROM queen.group_resets x WHERE x.queue_id = p_queue_id AND x.consumer_group = p_group;
    IF NOT FOUND THEN
        RETURN 0;
    END IF;
    v_is_deletion := r_reset.since IS NULL;
    -- 1. The last step lets deliveries continue, and replaces the group's watermark, which described the old positions.
    IF r_reset.last_id = c_end THEN
        PERFORM queen._end_reset(p_queue_id, p_group);
        IF v_is_deletion THEN
            PERFORM queen._forget_cursors(ARRAY[p_queue_id], p_group, r_reset.mark);
        ELSE
            PERFORM queen._restart_search(p_queue_id, p_group, r_reset.since, r_reset.mark);
        END IF;
        RETURN 0;
    END IF;

    -- 2. Choose the partitions. The scan covers those of all queues, so v_ids can be NULL. If it finds fewer than p_partitions, the
    -- subscript is beyond the array, and v_last_id is NULL. oldest_live_at is NULL in an empty partition.
    SELECT (array_agg(p.id))[p_partitions], array_agg(p.id) FILTER (WHERE p.queue_id = p_queue_id),
        array_agg(p.id) FILTER (WHERE p.queue_id = p_queue_id AND p.oldest_live_at IS NOT NULL
            AND p.last_write_at >= queen._watermark_bound(date_trunc('second', r_reset.since)))
    INTO v_last_id, v_ids, v_written
    FROM (SELECT * FROM queen.log_partitions x WHERE x.id > r_reset.last_id ORDER BY x.id LIMIT p_partitions) p;
    -- 3. Limit the open messages. OFFSET passes over as many as a step may end, and r_excess is the next one. Its place is the position
    -- of its partition in v_ids. If there is no such message, place is NULL, and neither branch below is taken.
    SELECT chosen.id AS partition_id, chosen.place, opened."offset" INTO r_excess
    FROM unnest(v_ids) WITH ORDINALITY chosen (id, place)
    CROSS JOIN LATERAL (
        SELECT x."offset" FROM queen.log_open_messages x WHERE x.partition_id = chosen.id AND x.consumer_group = p_group
        ORDER BY x."offset" LIMIT queen._reset_batch_size() + 1
    ) opened
    OFFSET queen._reset_batch_size() LIMIT 1;
    IF r_excess.place = 1 THEN
        -- Remove the open messages before r_excess. Those up to the seek's target end as skipped. The later ones get no outcome,
        -- because the cursor will move back before them. For a deletion, the target is the head.
        PERFORM queen._lock_cursors(p_queue_id, p_group, ARRAY[r_excess.partition_id], r_reset.since, p_offset => NULL);
        v_target := least(queen._reset_target(r_excess.partition_id, r_reset.since), r_excess."offset" - 1);
        v_skipped := queen._skip_open(r_excess.partition_id, p_group, -1, v_target, v_target);
        PERFORM queen._skip_open(r_excess.partition_id, p_group, v_target + 1, r_excess."offset" - 1, v_target);
        UPDATE queen.group_resets x SET skipped = x.skipped + v_skipped WHERE x.queue_id = p_queue_id AND x.consumer_group = p_group;
        RETURN 0;
    ELSIF r_excess.place > 1 THEN
        -- End the step before that partition.
        v_ids := v_ids[: r_excess.place - 1];
        v_last_id := v_ids[r_excess.place - 1];
        v_written := ARRAY(SELECT w.id FROM unnest(v_written) w (id) WHERE w.id <= v_last_id);
    END IF;
    UPDATE queen.group_resets x SET last_id = coalesce(v_last_id, c_end)
    WHERE x.queue_id = p_queue_id AND x.consumer_group = p_group;

    -- 4. Delete or move their cursors.
    IF v_is_deletion THEN
        RETURN queen._delete_cursors(v_ids, p_group);
    END IF;
    -- In a partition that is not in v_written, the target is the head, where a cursor that has finished it already is. From here on,
    -- v_ids has only the unfinished ones among those partitions, and so no longer overlaps v_written.
    v_ids := queen._unfinished_among(p_queue_id, p_group, ARRAY(SELECT unnest(v_ids) EXCEPT SELECT unnest(v_written)));
    PERFORM queen._lock_cursors(p_queue_id, p_group, v_ids || v_written, r_reset.since, p_offset => NULL);
    -- A seek to the end aims at the time started_at, but consumers went on until _begin_reset had committed. They may have completed
    -- messages from after that time, which moving back would repeat. So leave out each partition whose cursor has delivered
    -- (claimed_at), has no open messages (next_due), and is already beyond the target.
    IF r_reset.since = r_reset.started_at THEN
        v_written := ARRAY(
            SELECT head.id FROM queen.partition_head head
            WHERE head.id = ANY (v_written) AND (
                SELECT cursors.claimed_at IS NOT NULL AND cursors.next_due IS NULL AND cursors.committed > target.committed
                FROM queen.log_consumers cursors,
                    queen._position_before(head.id, head.log_start, head.head_offset, r_reset.since, p_offset => NULL) target
                WHERE cursors.partition_id = head.id AND cursors.consumer_group = p_group) IS NOT TRUE);
    END IF;
    r_seek := queen._apply_seek(p_queue_id, p_group, v_ids || v_written, r_reset.since, p_offset => NULL);
    UPDATE queen.group_resets x SET skipped = x.skipped + r_seek.skipped WHERE x.queue_id = p_queue_id AND x.consumer_group = p_group;
    RETURN r_seek.cursors;
END $$;

-- Returns the position to which a seek in steps moves the cursor of a partition. With a NULL p_since, that is the head.
CREATE OR REPLACE FUNCTION queen._reset_target(p_partition_id uuid, p_since timestamptz) RETURNS bigint
LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN (
        SELECT target.committed
        FROM queen.partition_head head,
            queen._position_before(head.id, head.log_start, head.head_offset, p_since, p_offset => NULL) target
        WHERE head.id = p_partition_id);
END $$;

/*
 * Runs a step of one reset that its caller has not continued for ten seconds. ran is false if there is none, or if all
 * are blocked or fail. error then describes one of the failures.
 *
 * Locks:     the group's advisory locks, the queue row, then a step's partitions, cursors, open messages and outcomes.
 *            Waits up to 50 ms for each.
 */
CREATE OR REPLACE FUNCTION queen._continue_abandoned_reset(p_partitions integer, OUT ran boolean, OUT error text)
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_reset record;
    v_timeout text;
BEGIN
    ran := false;
    -- A loop, so that a blocked or failing reset does not delay the others.
    -- Only the caller's steps set continued_at. A time in the future, after the clock has stepped back, also counts as abandoned.
    FOR r_reset IN
        SELECT x.queue_id, x.consumer_group FROM queen.group_resets x
        WHERE x.continued_at NOT BETWEEN now() - interval '10 seconds' AND clock_timestamp()
          AND (SELECT q.deleted_at IS NULL FROM queen.queues q WHERE q.id = x.queue_id)
    LOOP
        BEGIN
            v_timeout := queen._limit_lock_wait('50ms');
            PERFORM queen._continue_reset(r_reset.queue_id, r_reset.consumer_group, p_partitions);
            v_timeout := set_config('lock_timeout', v_timeout, true);
            ran := true;
            RETURN;
        EXCEPTION WHEN lock_not_available THEN
            NULL; -- the rollback also restores lock_timeout
        WHEN OTHERS THEN
            error := format('the seek or deletion of group %s on %s failed: %s', r_reset.consumer_group,
                (SELECT queen._queue_label(q) FROM queen.queues q WHERE q.id = r_reset.queue_id), sqlerrm);
        END;
    END LOOP;
END $$;
