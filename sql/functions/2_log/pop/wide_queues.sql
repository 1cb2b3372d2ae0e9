-- A wide queue, such as one with a partition per order, can have millions of finished partitions. Operations on a whole
-- group use the functions in this file to pass over them.

-- Reports whether a queue has more than p_partitions, where NULL is no limit. A Kafka topic never exceeds the default.
CREATE OR REPLACE FUNCTION queen._is_wide(p_queue_id uuid, p_partitions integer DEFAULT 1024) RETURNS boolean
LANGUAGE plpgsql STABLE AS $$
BEGIN
    PERFORM FROM queen.log_partitions p WHERE p.queue_id = p_queue_id AND p_partitions IS NOT NULL
    ORDER BY p.last_write_at OFFSET greatest(p_partitions, 0) LIMIT 1;
    RETURN FOUND;
END $$;

/*
 * Returns the partitions in which a group may have pending messages, and therefore a lease or a back-off. A NULL p_group
 * means any group. These are all partitions, unless the queue is wide and the group has a scan watermark.
 *
 * Isolation: READ COMMITTED. Only the group's watermark lock keeps a seek from adding to them.
 * Bounds:    1,025 partitions, and those of the result; without p_group, also the groups of the queue.
 */
CREATE OR REPLACE FUNCTION queen._searched_partitions(p_queue_id uuid, p_group text) RETURNS uuid[]
LANGUAGE plpgsql STABLE AS $$
DECLARE
    v_from timestamptz;
    v_held uuid[];
BEGIN
    IF queen._is_wide(p_queue_id) THEN
        -- Find the earliest watermark of the groups, and the pending partitions that they list below it. A group without a watermark
        -- gives -infinity.
        SELECT min(queen._watermark_bound(watermarks.last_empty_scan_at)), array_agg(listed.id) FILTER (WHERE listed.id IS NOT NULL)
        INTO v_from, v_held
        FROM (
            SELECT p_group WHERE p_group IS NOT NULL
            UNION ALL
            SELECT a.consumer_group FROM queen.group_activity a WHERE a.queue_id = p_queue_id AND p_group IS NULL
        ) groups (name)
        LEFT JOIN LATERAL (
            SELECT * FROM queen.consumer_watermarks x WHERE x.queue_id = p_queue_id AND x.consumer_group = groups.name OFFSET 0
        ) watermarks ON true
        LEFT JOIN LATERAL unnest(watermarks.held) listed (id) ON true;
    END IF;
    RETURN ARRAY(
        SELECT unnest(v_held)
        UNION
        (SELECT p.id FROM queen.log_partitions p
         WHERE p.queue_id = p_queue_id AND p.last_write_at >= coalesce(v_from, '-infinity') ORDER BY p.last_write_at));
END $$;

/*
 * Returns a scan watermark for a group that has exactly the messages from p_since on to read. It lies after the
 * partitions that retention has emptied, and held lists up to 1,000 that still have messages among them. p_mark comes
 * from _quiet_mark; if it is NULL, the result covers only the visible messages and must not be stored.
 *
 * Bounds:    1,001 partitions.
 */
CREATE OR REPLACE FUNCTION queen._watermark_since(
    p_queue_id uuid,
    p_since timestamptz,
    p_mark timestamptz,
    OUT watermark timestamptz,
    OUT held uuid[]
)
LANGUAGE plpgsql STABLE AS $$
DECLARE
    v_since timestamptz := date_trunc('second', greatest(p_since, 'epoch'));
    v_ids uuid[];
    v_oldest timestamptz[];
    v_written timestamptz[];
BEGIN
    SELECT array_agg(o.id), array_agg(o.oldest_live_at), array_agg(o.last_write_at) INTO v_ids, v_oldest, v_written
    FROM (
        SELECT p.id, p.oldest_live_at, p.last_write_at FROM queen.log_partitions p
        WHERE p.queue_id = p_queue_id AND p.oldest_live_at IS NOT NULL
          AND (v_since < date_trunc('second', p_mark)) IS NOT FALSE -- otherwise the mark decides
        ORDER BY p.oldest_live_at LIMIT 1001
    ) o;
    -- oldest_live_at is the time of a partition's oldest message, or NULL if it is empty. At most 1,000 partitions have a message from
    -- before the 1,001st of these times, so the list can hold all that the watermark passes.
    watermark := date_trunc('second', least(p_mark, greatest(v_since, coalesce(v_oldest[1001], 'infinity'))));
    held := ARRAY(
        SELECT u.id FROM unnest(v_ids, v_written) u (id, at)
        WHERE u.at >= queen._watermark_bound(v_since) AND u.at < queen._watermark_bound(watermark));
END $$;
