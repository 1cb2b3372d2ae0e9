-- Seeks and deletions change cursors with these functions, either all at once or in the steps of a reset.

-- Takes a group's three advisory locks on a queue, which exclude registration, scan watermark updates and cursor
-- creation, and then the queue row FOR KEY SHARE.
CREATE OR REPLACE FUNCTION queen._lock_group_cursors(p_queue_id uuid, p_group text) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    PERFORM pg_advisory_xact_lock_shared(queen._group_lock(p_queue_id, p_group));
    PERFORM pg_advisory_xact_lock(queen._watermark_lock(p_queue_id, p_group));
    PERFORM pg_advisory_xact_lock(queen._cursors_lock(p_queue_id, p_group));
    PERFORM FROM queen.queues q WHERE q.id = p_queue_id FOR KEY SHARE;
END $$;

/*
 * Locks a group's cursors in the given partitions for a seek to _position_before, and creates those that are missing. A
 * group that did not read a partition starts at that position, so it skips nothing.
 *
 * Locks:     the caller has called _lock_group_cursors. Partitions without a cursor FOR KEY SHARE, so that the cursor
 *            cannot outlive them; then the cursors. Both in id order.
 */
CREATE OR REPLACE FUNCTION queen._lock_cursors(p_queue_id uuid, p_group text, p_ids uuid[], p_since timestamptz, p_offset bigint)
RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_subscription queen.consumer_groups_metadata := queen._stored_subscription(p_queue_id, p_group);
BEGIN
    -- A subscribed group and queue mode read every partition, so a new cursor begins where their first pop would.
    PERFORM queen._create_cursors(p_group, array_agg(l.id), array_agg(CASE
        WHEN r_subscription.id IS NOT NULL OR p_group = '__QUEUE_MODE__' THEN queen._unstarted_position(r_subscription, l.id)
        ELSE (SELECT t.committed FROM queen.partition_head h, queen._position_before(h.id, h.log_start, h.head_offset, p_since, p_offset) t
              WHERE h.id = l.id) END))
    FROM (
        SELECT p.id FROM queen.log_partitions p
        WHERE p.id = ANY (p_ids)
          AND NOT EXISTS (SELECT FROM queen.log_consumers c WHERE c.partition_id = p.id AND c.consumer_group = p_group)
        ORDER BY p.id
        FOR KEY SHARE
    ) l;

    PERFORM FROM queen.log_consumers c
    WHERE c.partition_id = ANY (p_ids) AND c.consumer_group = p_group
    ORDER BY c.partition_id
    FOR UPDATE;
END $$;

/*
 * Deletes what a group has on the given queues besides its cursors, subscription and controls, after the cursors are
 * gone. p_mark is a _quiet_mark from before that if the group stays subscribed, and otherwise NULL.
 *
 * Locks:     the caller holds the group's advisory locks. As _delete_activity.
 */
CREATE OR REPLACE FUNCTION queen._forget_cursors(p_queue_ids uuid[], p_group text, p_mark timestamptz) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    DELETE FROM queen.consumer_watermarks w WHERE w.queue_id = ANY (p_queue_ids) AND w.consumer_group = p_group;
    DELETE FROM queen.unreported_skips s WHERE s.queue_id = ANY (p_queue_ids) AND s.consumer_group = p_group;
    PERFORM queen._delete_activity(u.id, p_group) FROM unnest(p_queue_ids) u (id);
    -- A group that stays subscribed still holds messages, so groupIdleSeconds must be able to release them. In a wide queue, it
    -- also gets a new watermark for reading all messages.
    PERFORM queen._touch_group(u.id, p_group),
        CASE WHEN p_mark IS NOT NULL AND queen._is_wide(u.id) THEN queen._restart_search(u.id, p_group, 'epoch', p_mark) END
    FROM unnest(p_queue_ids) u (id)
    WHERE (SELECT true FROM queen.consumer_groups_metadata m WHERE m.queue_id = u.id AND m.consumer_group = p_group LIMIT 1);
    PERFORM queen._record_queue_changes(p_queue_ids);
END $$;

-- Replaces the scan watermark of a group that has exactly the messages from p_since on to read; see _watermark_since.
CREATE OR REPLACE FUNCTION queen._restart_search(p_queue_id uuid, p_group text, p_since timestamptz, p_mark timestamptz)
RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    DELETE FROM queen.consumer_watermarks w WHERE w.queue_id = p_queue_id AND w.consumer_group = p_group;
    PERFORM queen._start_watermark(p_queue_id, p_group, s.watermark, s.held)
    FROM queen._watermark_since(p_queue_id, p_since, p_mark) s
    WHERE p_mark IS NOT NULL;
END $$;
