-- A group that skips the existing messages starts with a cursor at every head. In a queue with a partition per order,
-- that could be millions of cursors that are never used, and each would postpone the cleanup of its partition. The
-- subscription then stores a time instead, passed_before, which lies before every push that it could not see. A partition
-- that has not been written since is dormant and gets no cursor. The group's scan watermark starts at that time, so its
-- pops do not visit such a partition until a push does.

-- Reports whether a partition is dormant for a subscription. The function is inlined.
CREATE OR REPLACE FUNCTION queen._is_dormant(p_last_write_at timestamptz, p_passed_before timestamptz) RETURNS boolean
LANGUAGE sql STABLE PARALLEL SAFE AS $$
    SELECT (p_last_write_at < p_passed_before - interval '1 second') IS TRUE
$$;

-- Returns the passed_before of a group's subscription to a queue, or NULL.
CREATE OR REPLACE FUNCTION queen._passed_before(p_queue_id uuid, p_group text) RETURNS timestamptz
LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN (
        SELECT m.passed_before FROM queen.consumer_groups_metadata m
        WHERE m.queue_id = p_queue_id AND m.passed_before IS NOT NULL AND m.consumer_group = p_group);
END $$;

/*
 * Returns passed_before for a new subscription, or NULL if every partition is to get a cursor. p_before must not be after
 * _quiet_mark. Up to 1,024 cursors are cheap, so Kafka topics always get theirs. So does a group that has popped single
 * partitions before, because the watermark would hide what is pending there.
 *
 * Locks:     the group's lock on the queue's cursors, if there are enough dormant partitions.
 * Isolation: READ COMMITTED.
 * Bounds:    1,025 partitions; all of them, without writing, if the group has been active on the queue.
 */
CREATE OR REPLACE FUNCTION queen._choose_passed_before(p_queue_id uuid, p_group text, p_before timestamptz)
RETURNS timestamptz
LANGUAGE plpgsql VOLATILE STRICT AS $$
DECLARE
    v_before timestamptz := date_trunc('second', least(p_before, clock_timestamp()));
BEGIN
    PERFORM FROM queen.log_partitions p
    WHERE p.queue_id = p_queue_id AND p.last_write_at < queen._watermark_bound(v_before)
    ORDER BY p.last_write_at OFFSET 1024 LIMIT 1;
    IF NOT FOUND THEN
        RETURN NULL;
    END IF;
    PERFORM pg_advisory_xact_lock(queen._cursors_lock(p_queue_id, p_group));
    IF EXISTS (SELECT FROM queen.group_activity a WHERE a.queue_id = p_queue_id AND a.consumer_group = p_group) THEN
        PERFORM FROM queen._partition_states(p_group) s WHERE s.queue_id = p_queue_id AND s.committed IS NOT NULL LIMIT 1;
        RETURN CASE WHEN NOT FOUND THEN v_before END;
    END IF;
    RETURN v_before;
END $$;

/*
 * Returns the position of a subscription in a partition that was created before its passed_before, and otherwise NULL.
 *
 * Bounds:    one index lookup for a dormant partition; otherwise as _position_since.
 */
CREATE OR REPLACE FUNCTION queen._passed_position(p_partition_id uuid, p_passed_before timestamptz) RETURNS bigint
LANGUAGE plpgsql STABLE STRICT AS $$
BEGIN
    RETURN (
        SELECT CASE WHEN queen._is_dormant(h.last_write_at, p_passed_before) THEN h.head_offset
            ELSE queen._position_since(h.id, p_passed_before, NULL) END
        FROM queen.partition_head h WHERE h.id = p_partition_id AND h.created_at < p_passed_before);
END $$;

/*
 * Creates the cursors of the groups that have not returned to a once dormant partition and are about to lose messages
 * below p_new_start. Afterwards nothing would tell how many. A group whose cursors are in use is left out; most likely a
 * pop is creating this very one.
 *
 * Locks:     the caller holds the partition row. Then as _create_cursor, without waiting.
 * Isolation: READ COMMITTED.
 * Bounds:    the subscriptions of the queue that have passed_before.
 */
CREATE OR REPLACE FUNCTION queen._keep_passed_positions(p_partition_id uuid, p_queue_id uuid, p_new_start bigint)
RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r record;
BEGIN
    -- A loop, because each subscription must be read again after its locks.
    FOR r IN
        SELECT m.id, m.tenant_id, m.consumer_group FROM queen.consumer_groups_metadata m
        WHERE m.queue_id = p_queue_id AND m.passed_before IS NOT NULL AND CASE WHEN (
            SELECT true FROM queen.log_consumers c
            WHERE c.partition_id = p_partition_id AND c.consumer_group = m.consumer_group) IS NULL
            THEN queen._passed_position(p_partition_id, m.passed_before) < p_new_start - 1 END
    LOOP
        CONTINUE WHEN (pg_try_advisory_xact_lock_shared(queen._tenant_group_lock(r.tenant_id, r.consumer_group))
            AND queen._try_lock_member(queen._cursors_lock(p_queue_id, r.consumer_group),
                queen._first_contact_lock(p_partition_id, r.consumer_group), 32)) IS NOT TRUE;
        INSERT INTO queen.log_consumers (partition_id, consumer_group, committed)
        SELECT p_partition_id, m.consumer_group, queen._unstarted_position(m, p_partition_id)
        FROM queen.consumer_groups_metadata m
        WHERE m.id = r.id AND m.passed_before IS NOT NULL AND (
            SELECT true FROM queen.log_consumers c
            WHERE c.partition_id = p_partition_id AND c.consumer_group = m.consumer_group) IS NULL
        ON CONFLICT (partition_id, consumer_group) DO NOTHING;
    END LOOP;
END $$;
