/*
 * Returns the position of a subscribed group in a partition in which it has no cursor. Its first pop creates the cursor
 * there. The function is inlined.
 *
 * Registration creates a cursor in every partition. One without a cursor was therefore committed later, whatever its
 * timestamps say, and the group must receive all its messages. The exceptions are a subscription from a given time,
 * one whose cursors were deleted, and the older partitions of a wide queue (see dormant_partitions.sql).
 */
CREATE OR REPLACE FUNCTION queen._unstarted_position(
    r_subscription queen.consumer_groups_metadata,
    p_partition_id uuid
) RETURNS bigint
LANGUAGE sql STABLE AS $$
    SELECT coalesce(queen._omitted_position(r_subscription, p_partition_id), CASE
        WHEN r_subscription.subscription_mode = 'timestamp' AND r_subscription.consumer_group <> '__QUEUE_MODE__'
            THEN queen._position_since(p_partition_id, r_subscription.subscription_timestamp,
                r_subscription.cursors_deleted_at)
        WHEN r_subscription.cursors_deleted_at IS NOT NULL
            THEN queen._position_since(p_partition_id, '-infinity', r_subscription.cursors_deleted_at)
        ELSE -1 END) -- before the first message
$$;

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
    -- From the position -1, the first delivery reports the offsets below the log start as missed.
    RETURN CASE WHEN r_head.created_at >= greatest(p_since, p_restarted_at) THEN -1 ELSE r_head.log_start - 1 END;
END $$;
