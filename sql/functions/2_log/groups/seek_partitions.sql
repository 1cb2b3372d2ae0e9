/*
 * Returns the partitions whose cursors a seek must set, or NULL if none matches. In a wide queue these are only the ones
 * in which the group has pending messages or no position at all, and those with messages from p_since on. watermark and
 * held are the group's scan watermark after a seek of the whole queue, provided that p_mark comes from _quiet_mark.
 *
 * Bounds:    all partitions, unless the queue is wide. Then those that the group's pops would search, 1,001 to find the new
 *            watermark, and those written since that.
 */
CREATE OR REPLACE FUNCTION queen._seek_partitions(
    p_queue_id uuid,
    p_group text,
    p_since timestamptz,
    p_partition text,
    p_mark timestamptz,
    OUT ids uuid[],
    OUT watermark timestamptz,
    OUT held uuid[]
)
LANGUAGE plpgsql STABLE AS $$
BEGIN
    watermark := CASE WHEN p_since IS NULL THEN p_mark END;
    held := '{}';
    IF p_partition IS NOT NULL THEN
        ids := (SELECT array_agg(p.id) FROM queen._named_partition(p_queue_id, p_partition) p);
        RETURN;
    END IF;
    ids := queen._searched_partitions(p_queue_id, p_group);
    IF NOT queen._is_wide(p_queue_id) THEN
        ids := nullif(ids, '{}');
        RETURN;
    END IF;
    ids := queen._unfinished_among(p_queue_id, p_group, ids);
    IF p_since IS NOT NULL THEN
        SELECT s.watermark, s.held INTO watermark, held FROM queen._watermark_since(p_queue_id, p_since, p_mark) s;
        ids := ARRAY(
            SELECT unnest(ids || held)
            UNION
            (SELECT p.id FROM queen.log_partitions p
             WHERE p.queue_id = p_queue_id AND p.last_write_at >= queen._watermark_bound(watermark)
               AND num_nulls(p.oldest_live_at) = 0 -- it has messages; num_nulls rules out the partial index
             ORDER BY p.last_write_at));
    END IF;
    -- A program may take partitionsUpdated = 0 to mean that no partition matches, so a seek sets at least one cursor.
    IF ids = '{}' THEN
        ids := ARRAY(SELECT p.id FROM queen.log_partitions p WHERE p.queue_id = p_queue_id ORDER BY p.last_write_at DESC LIMIT 1);
    END IF;
END $$;

-- Returns those of the given partitions in which a group has a lease, pending messages or no position at all.
CREATE OR REPLACE FUNCTION queen._unfinished_among(p_queue_id uuid, p_group text, p_ids uuid[]) RETURNS uuid[]
LANGUAGE plpgsql STABLE AS $$
DECLARE
    v_is_subscribed boolean := (queen._stored_subscription(p_queue_id, p_group)).id IS NOT NULL;
BEGIN
    RETURN ARRAY(
        SELECT u.id FROM unnest(p_ids) u (id)
        WHERE (SELECT s.leased OR (s.committed IS NULL AND NOT v_is_subscribed)
                   OR queen._is_pending(s.id, p_group, s.log_start, s.head_offset, s.committed, s.next_due)
               FROM queen._partition_states(p_group) s WHERE s.id = u.id));
END $$;
