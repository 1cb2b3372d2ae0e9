-- A *hold* keeps a group from receiving messages until a given time; 2_log/limits/holds.sql enforces it. A group with any hold has a
-- row in held_groups, whose held_until applies to all partitions and is NULL if only single ones have been held. Each of those has a
-- row in held_partitions, and its cursor is *marked* with may_be_held, which tells a pop to look for that row.
--
-- Whoever changes holds has locked the queue row FOR NO KEY UPDATE, unless noted otherwise.

-- Extends the hold on all partitions of a group to p_until, and returns its end. With NULL, it only records that a hold was set.
CREATE OR REPLACE FUNCTION queen._hold_group(p_queue_id uuid, p_group text, p_until timestamptz) RETURNS timestamptz
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_until timestamptz;
BEGIN
    -- Workers notice a hold by a change of last_set_at, which they receive in milliseconds.
    UPDATE queen.held_groups h
    SET held_until = greatest(h.held_until, p_until), last_set_at = greatest(clock_timestamp(), h.last_set_at + interval '1 ms')
    WHERE h.queue_id = p_queue_id AND h.consumer_group = p_group
    RETURNING h.held_until INTO v_until;
    IF FOUND THEN
        RETURN v_until; -- servers learn of it when a claim comes back empty
    END IF;
    INSERT INTO queen.held_groups (queue_id, consumer_group, held_until, last_set_at)
    VALUES (p_queue_id, p_group, p_until, clock_timestamp());
    PERFORM queen._controls_changed(p_queue_id, p_group);
    RETURN p_until;
END $$;

/*
 * Extends the hold on one partition to p_until, and returns its end.
 *
 * Locks:     the cursor, unless it is already marked.
 */
CREATE OR REPLACE FUNCTION queen._hold_partition(p_queue_id uuid, p_group text, p_partition_id uuid, p_until timestamptz)
RETURNS timestamptz
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_until timestamptz;
BEGIN
    UPDATE queen.log_consumers c SET may_be_held = true
    WHERE c.partition_id = p_partition_id AND c.consumer_group = p_group AND c.may_be_held IS NOT TRUE;
    PERFORM queen._hold_group(p_queue_id, p_group, p_until => NULL);
    INSERT INTO queen.held_partitions AS h (queue_id, consumer_group, partition_id, held_until)
    VALUES (p_queue_id, p_group, p_partition_id, p_until)
    ON CONFLICT ON CONSTRAINT held_partitions_pkey DO UPDATE SET held_until = greatest(h.held_until, excluded.held_until)
    RETURNING h.held_until INTO v_until;
    RETURN v_until;
END $$;

/*
 * Ends the holds of a group now, or those of all groups of the queue if p_group is NULL. A caller that has not locked the
 * queue row can miss a concurrent hold.
 *
 * Locks:     the rows of the holds, and no cursor.
 * Bounds:    the partitions that are held.
 */
CREATE OR REPLACE FUNCTION queen._lift_holds(p_queue_id uuid, p_group text) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_now timestamptz := clock_timestamp();
    v_group text;
    v_was_held boolean;
BEGIN
    FOR v_group, v_was_held IN
        UPDATE queen.held_groups h
        SET held_until = CASE WHEN h.held_until > v_now THEN v_now ELSE h.held_until END, last_set_at = least(h.last_set_at, v_now)
        WHERE h.queue_id = p_queue_id AND queen._matches_group(h.consumer_group, p_group)
        RETURNING h.consumer_group, v_now IN (h.held_until, h.last_set_at) -- true if this statement has lowered either time
    LOOP
        UPDATE queen.held_partitions h SET held_until = v_now
        WHERE h.queue_id = p_queue_id AND h.consumer_group = v_group AND h.held_until > v_now;
        IF FOUND OR v_was_held THEN
            PERFORM queen._record_queue_changes(ARRAY[p_queue_id]);
        END IF;
    END LOOP;
END $$;

/*
 * Deletes holds that ended over a minute ago, and returns their number. A group without any can use the short paths again.
 * The minute is the time for which _restriction counts a hold. It also keeps repeated holds from changing the queue row.
 *
 * Locks:     queue rows, the rows of held_groups and cursors, all SKIP LOCKED.
 * Bounds:    one lookup for each row of held_groups; p_max_rows holds, in up to 100 groups.
 */
CREATE OR REPLACE FUNCTION queen._forget_holds(p_max_rows integer) RETURNS integer
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_before timestamptz := clock_timestamp() - interval '1 minute';
    v_deleted integer := 0;
    r_group record;
BEGIN
    FOR r_group IN
        SELECT g.queue_id, g.consumer_group FROM queen.held_groups g
        -- Test the oldest hold on a partition, or else the hold on the whole group. A row with neither can always be deleted.
        WHERE coalesce((
            SELECT min(h.held_until) FROM queen.held_partitions h WHERE h.queue_id = g.queue_id AND h.consumer_group = g.consumer_group
        ), g.held_until, '-infinity') < v_before
        ORDER BY g.queue_id, g.consumer_group LIMIT 100
    LOOP
        EXIT WHEN v_deleted >= p_max_rows;
        PERFORM FROM queen.queues q WHERE q.id = r_group.queue_id FOR NO KEY UPDATE SKIP LOCKED;
        CONTINUE WHEN NOT FOUND;
        PERFORM FROM queen.held_groups g
        WHERE g.queue_id = r_group.queue_id AND g.consumer_group = r_group.consumer_group FOR UPDATE SKIP LOCKED;
        CONTINUE WHEN NOT FOUND;
        v_deleted := v_deleted + queen._forget_held_partitions(r_group.queue_id, r_group.consumer_group, v_before, p_max_rows - v_deleted);
        -- The group's row goes last, when no recent hold is left.
        DELETE FROM queen.held_groups g
        WHERE g.queue_id = r_group.queue_id AND g.consumer_group = r_group.consumer_group AND (g.held_until >= v_before) IS NOT TRUE
          AND NOT EXISTS (SELECT FROM queen.held_partitions h WHERE h.queue_id = g.queue_id AND h.consumer_group = g.consumer_group);
        IF FOUND THEN
            v_deleted := v_deleted + 1;
            PERFORM queen._controls_changed(r_group.queue_id, r_group.consumer_group);
        END IF;
    END LOOP;
    RETURN v_deleted;
END $$;

/*
 * Deletes up to p_max_rows holds on single partitions that ended before p_before, and returns their number. A hold stays
 * while its cursor is locked, so that no mark is left without a row.
 *
 * Locks:     the cursors, SKIP LOCKED.
 */
CREATE OR REPLACE FUNCTION queen._forget_held_partitions(p_queue_id uuid, p_group text, p_before timestamptz, p_max_rows integer)
RETURNS integer
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_ids uuid[] := ARRAY(
        SELECT h.partition_id FROM queen.held_partitions h
        WHERE h.queue_id = p_queue_id AND h.consumer_group = p_group AND h.held_until < p_before
        ORDER BY h.held_until LIMIT p_max_rows);
    v_deleted integer;
BEGIN
    -- Unmark the cursors that are not locked, and then delete the holds that have no marked cursor.
    UPDATE queen.log_consumers c SET may_be_held = NULL
    WHERE c.ctid = ANY (ARRAY(
        SELECT x.ctid FROM queen.log_consumers x WHERE x.partition_id = ANY (v_ids) AND x.consumer_group = p_group FOR UPDATE SKIP LOCKED));
    DELETE FROM queen.held_partitions h
    WHERE h.partition_id = ANY (v_ids) AND h.consumer_group = p_group
      AND (SELECT c.may_be_held FROM queen.log_consumers c WHERE c.partition_id = h.partition_id AND c.consumer_group = p_group) IS NOT TRUE;
    GET DIAGNOSTICS v_deleted = ROW_COUNT;
    RETURN v_deleted;
END $$;
