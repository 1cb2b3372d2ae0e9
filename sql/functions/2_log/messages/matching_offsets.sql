/*
 * Returns the newest offsets of a partition that match a time range, a status, and a state for p_group. A NULL status or state
 * matches all. The status is dead_letter if the message has one, and otherwise follows its state in queue mode.
 *
 * Bounds:    p_max_rows offsets and their segments; a binary search for each end of the range. With a status or
 *            state, also as _message_states.
 */
CREATE OR REPLACE FUNCTION queen._matching_offsets(
    p_partition_id uuid,
    p_status text,
    p_group text,
    p_state text,
    p_from timestamptz,
    p_to timestamptz,
    p_max_rows bigint
) RETURNS TABLE (at bigint, created_at timestamptz)
LANGUAGE plpgsql STABLE AS $$
DECLARE
    r_head queen.partition_head;
    v_low bigint;
    v_high bigint;
    v_offsets int8multirange; -- those that can match
BEGIN
    SELECT * INTO r_head FROM queen.partition_head h WHERE h.id = p_partition_id;
    IF p_group IS NOT NULL THEN -- nothing matches if the group does not read the partition
        PERFORM FROM queen._counted_positions(p_partition_id, r_head.queue_id, p_group);
        IF NOT FOUND THEN
            RETURN;
        END IF;
    END IF;
    -- 1. Convert the times to offsets.
    v_low := CASE WHEN r_head.oldest_live_at >= p_from THEN r_head.log_start
                  ELSE queen._first_base_since(p_partition_id, r_head.log_start, r_head.head_offset, p_from) END;
    v_high := CASE WHEN r_head.head_stamp < p_to THEN r_head.head_offset
                   ELSE coalesce(queen._first_base_since(p_partition_id, r_head.log_start, r_head.head_offset, p_to)
                       - 1, r_head.head_offset) END;
    IF (v_low <= v_high) IS NOT TRUE THEN
        RETURN; -- v_low is NULL if no message is recent enough
    END IF;
    -- 2. Keep the offsets that have the status and the state.
    v_offsets := int8multirange(int8range(v_low, v_high, '[]'));
    IF p_status IN ('pending', 'processing', 'completed') THEN
        SELECT coalesce(range_agg(s.offsets), '{}') INTO v_offsets
        FROM queen._message_states(p_partition_id, r_head.queue_id, '__QUEUE_MODE__', v_low, v_high) s
        WHERE queen._queue_status(s.state) = p_status;
    END IF;
    IF p_state IS NOT NULL THEN
        SELECT v_offsets * coalesce(range_agg(s.offsets), '{}') INTO v_offsets
        FROM queen._message_states(p_partition_id, r_head.queue_id, p_group, v_low, v_high) s WHERE s.state = p_state;
    END IF;
    -- 3. List them, newest first, with the times of their segments.
    IF isempty(v_offsets) THEN
        RETURN;
    ELSIF p_status = 'dead_letter' THEN
        RETURN QUERY
        SELECT o.at, s.created_at
        FROM (SELECT DISTINCT d."offset" AS at FROM queen.log_dlq d
              WHERE d.partition_id = p_partition_id AND d."offset" BETWEEN v_low AND v_high
                AND d."offset" <@ v_offsets
              ORDER BY 1 DESC LIMIT p_max_rows) o
        CROSS JOIN LATERAL (
            SELECT l.created_at FROM queen.log_segments l
            WHERE l.partition_id = p_partition_id AND l.base_offset BETWEEN r_head.log_start AND o.at
            ORDER BY l.base_offset DESC LIMIT 1) s;
        RETURN;
    END IF;
    RETURN QUERY
    SELECT o.at, s.created_at
    FROM (SELECT lower(u) AS low, upper(u) - 1 AS high FROM unnest(v_offsets) u ORDER BY 1 DESC) r
    CROSS JOIN LATERAL (
        SELECT l.base_offset, l.end_offset, l.created_at, l.offsets FROM queen.log_segments l
        WHERE l.partition_id = p_partition_id AND l.base_offset <= r.high
          AND l.base_offset >= greatest(r_head.log_start, (
              SELECT x.base_offset FROM queen.log_segments x
              WHERE x.partition_id = p_partition_id AND x.base_offset <= r.low
              ORDER BY x.base_offset DESC LIMIT 1))
        ORDER BY l.base_offset DESC
    ) s
    CROSS JOIN LATERAL (
        -- A segment has consecutive offsets, unless frames have been removed and it lists them.
        SELECT g AS at FROM generate_series(least(s.end_offset, r.high), greatest(s.base_offset, r.low), -1) g
        WHERE s.offsets IS NULL
        UNION ALL
        SELECT u FROM unnest(s.offsets) u WHERE u BETWEEN r.low AND r.high
    ) o
    WHERE p_status IS NULL OR NOT EXISTS (SELECT FROM queen.log_dlq d WHERE d.partition_id = p_partition_id AND d."offset" = o.at)
    LIMIT p_max_rows;
END $$;
