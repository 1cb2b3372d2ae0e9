/*
 * Returns the position of a subscribed group in a partition in which it has no cursor. Its first pop creates the cursor
 * there. The function is inlined.
 *
 * Registration creates a cursor in every partition. One without a cursor was therefore committed later, whatever its
 * timestamps say, and the group must receive all its messages. The exceptions are a subscription from a given time, and
 * one whose cursors were deleted.
 */
CREATE OR REPLACE FUNCTION queen._unstarted_position(
    r_subscription queen.consumer_groups_metadata,
    p_partition_id uuid
) RETURNS bigint
LANGUAGE sql STABLE AS $$
    SELECT CASE
        WHEN r_subscription.subscription_mode = 'timestamp' AND r_subscription.consumer_group <> '__QUEUE_MODE__'
            THEN queen._position_since(p_partition_id, r_subscription.subscription_timestamp,
                r_subscription.cursors_deleted_at)
        WHEN r_subscription.cursors_deleted_at IS NOT NULL
            THEN queen._position_since(p_partition_id, '-infinity', r_subscription.cursors_deleted_at)
        ELSE -1 END
$$;
REVOKE ALL ON FUNCTION queen._unstarted_position(queen.consumer_groups_metadata, uuid) FROM PUBLIC;

/*
 * Returns the position before the first stored message from p_since on, or the head if there is none. Deleted messages
 * count as missed only if the partition is newer than both times. In an older one, they may have preceded p_since, or
 * have been read before the group restarted.
 *
 * Bounds:    three index lookups, and a binary search if the oldest message is before p_since.
 */
CREATE OR REPLACE FUNCTION queen._position_since(
    p_partition_id uuid,
    p_since timestamptz,
    p_restarted_at timestamptz
) RETURNS bigint
LANGUAGE plpgsql STABLE AS $$
DECLARE
    r_head queen.partition_head;
BEGIN
    SELECT * INTO r_head FROM queen.partition_head h WHERE h.id = p_partition_id;
    IF (SELECT o.at FROM queen._oldest_pending_at(p_partition_id, r_head.log_start, r_head.log_start) o) < p_since THEN
        RETURN coalesce(queen._first_base_since(p_partition_id, r_head.log_start, r_head.head_offset, p_since) - 1,
            r_head.head_offset);
    END IF;
    RETURN CASE WHEN r_head.created_at >= greatest(p_since, p_restarted_at) THEN -1 ELSE r_head.log_start - 1 END;
END $$;
REVOKE ALL ON FUNCTION queen._position_since(uuid, timestamptz, timestamptz) FROM PUBLIC;

/*
 * Returns the base offset of the first segment created at or after p_since, or NULL. Timestamps increase with
 * offsets, which allows a binary search.
 *
 * Bounds:    a logarithmic number of index lookups in the length of the log.
 */
CREATE OR REPLACE FUNCTION queen._first_base_since(
    p_partition_id uuid,
    p_log_start bigint,
    p_head bigint,
    p_since timestamptz
) RETURNS bigint
LANGUAGE plpgsql STABLE AS $$
DECLARE
    v_low bigint := p_log_start;
    v_high bigint := p_head + 1;
    v_mid bigint;
    r_segment record;
BEGIN
    -- Invariant: segments that start below v_low are too old, and those at or above v_high are not.
    WHILE v_low < v_high LOOP
        v_mid := v_low + (v_high - v_low) / 2;
        SELECT s.base_offset, s.created_at INTO r_segment FROM queen.log_segments s
        WHERE s.partition_id = p_partition_id AND s.base_offset >= v_mid
        ORDER BY s.base_offset
        LIMIT 1;
        IF NOT FOUND OR r_segment.created_at >= p_since THEN
            v_high := v_mid;
        ELSE
            v_low := r_segment.base_offset + 1;
        END IF;
    END LOOP;
    RETURN (
        SELECT s.base_offset FROM queen.log_segments s
        WHERE s.partition_id = p_partition_id AND s.base_offset >= v_low
        ORDER BY s.base_offset
        LIMIT 1);
END $$;
REVOKE ALL ON FUNCTION queen._first_base_since(uuid, bigint, bigint, timestamptz) FROM PUBLIC;
