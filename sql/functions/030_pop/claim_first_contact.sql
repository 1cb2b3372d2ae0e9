/*
 * Creates and locks a group's cursor in a partition that has none. Returns no row if the cursor exists or a lock is
 * unavailable. With the internal mode 'registered', only a registered group gets a cursor.
 *
 * Locks:     three advisory locks, the partition row FOR KEY SHARE, then the cursor. Never waits.
 */
CREATE OR REPLACE FUNCTION queen._claim_first_contact(
    p_partition_id uuid,
    p_queue_id uuid,
    p_group text,
    p_mode text,
    p_from text
) RETURNS SETOF queen.log_consumers
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_mode text := 'all';
    v_since timestamptz := 'epoch'::timestamptz;
BEGIN
    PERFORM FROM queen.log_consumers c WHERE c.partition_id = p_partition_id AND c.consumer_group = p_group;
    IF FOUND OR NOT pg_try_advisory_xact_lock_shared(queen._group_lock(p_queue_id, p_group))
       OR NOT pg_try_advisory_xact_lock_shared(queen._cursors_lock(p_queue_id, p_group))
       OR NOT pg_try_advisory_xact_lock(queen._first_contact_lock(p_partition_id, p_group)) THEN
        RETURN; -- the cursor is in use, or another session is creating, moving or deleting it
    END IF;
    -- Do not wait for a partition's deletion, which may need cursors that this call holds.
    PERFORM FROM queen.log_partitions p WHERE p.id = p_partition_id FOR KEY SHARE SKIP LOCKED;
    IF NOT FOUND THEN
        RETURN;
    END IF;

    IF p_group COLLATE "C" <> '__QUEUE_MODE__' THEN
        -- Registration created a cursor in every partition. One without a cursor was committed later, whatever its
        -- timestamps say, so all its messages are new to the group.
        SELECT CASE m.subscription_mode WHEN 'timestamp' THEN 'timestamp' ELSE 'all' END, m.subscription_timestamp
        INTO v_mode, v_since
        FROM queen.consumer_groups_metadata m
        WHERE m.queue_id = p_queue_id AND m.consumer_group = p_group AND m.partition_name = '';
        IF NOT FOUND THEN
            IF p_mode = 'registered' THEN
                RETURN; -- the group has been deleted
            END IF;
            SELECT s.mode, s.since INTO v_mode, v_since FROM queen._subscription(p_group, p_mode, p_from) s;
        END IF;
    END IF;
    INSERT INTO queen.log_consumers (partition_id, consumer_group, committed)
    SELECT p.id, p_group, queen._seed_cursor(p.id, v_mode, v_since)
    FROM queen.log_partitions p
    WHERE p.id = p_partition_id
    ON CONFLICT (partition_id, consumer_group) DO NOTHING;
    RETURN QUERY
    SELECT * FROM queen.log_consumers c
    WHERE c.partition_id = p_partition_id AND c.consumer_group = p_group
      AND queen._is_free(c.worker_id, c.lease_expires_at, c.retry_at, clock_timestamp())
    FOR UPDATE SKIP LOCKED;
END $$;
REVOKE ALL ON FUNCTION queen._claim_first_contact(uuid, uuid, text, text, text) FROM PUBLIC;
