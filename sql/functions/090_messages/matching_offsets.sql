/*
 * Returns the newest offsets of a partition that match a time range, a status, and a state for p_group.
 *
 * Bounds:    p_max_rows offsets and their segments; a binary search for each end of the range.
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
LANGUAGE plpgsql STABLE
-- Called for each partition, so reuse the plans.
SET plan_cache_mode = force_generic_plan
SET enable_seqscan = off AS $$
DECLARE
    r_head queen.partition_head;
    r_cur queen.log_consumers;
    v_low bigint;
    v_high bigint;
    v_leased bigint;
    v_committed bigint;
    v_leases int8multirange;
BEGIN
    SELECT * INTO r_head FROM queen.partition_head h WHERE h.id = p_partition_id;
    IF p_group IS NOT NULL THEN
        PERFORM FROM queen._slowest_group(p_partition_id, r_head.queue_id, p_group);
        IF NOT FOUND THEN
            RETURN;
        END IF;
    END IF;
    SELECT * INTO r_cur FROM queen.log_consumers c
    WHERE c.partition_id = p_partition_id AND c.consumer_group = '__QUEUE_MODE__';
    v_leased := CASE WHEN r_cur.lease_expires_at > statement_timestamp() THEN r_cur.batch_end END;
    v_low := CASE WHEN r_head.oldest_live_at >= p_from THEN r_head.log_start
                  ELSE queen._first_base_since(p_partition_id, r_head.log_start, r_head.head_offset, p_from) END;
    v_high := CASE WHEN r_head.head_stamp < p_to THEN r_head.head_offset
                   ELSE coalesce(queen._first_base_since(p_partition_id, r_head.log_start, r_head.head_offset, p_to)
                       - 1, r_head.head_offset) END;
    IF v_low IS NULL THEN
        RETURN; -- no message is recent enough, and greatest would ignore the NULL
    END IF;
    v_low := greatest(v_low, CASE p_status WHEN 'processing' THEN r_cur.committed + 1
                                           WHEN 'pending' THEN coalesce(v_leased, r_cur.committed) + 1 END);
    v_high := least(v_high, CASE p_status WHEN 'completed' THEN coalesce(r_cur.committed, -1)
                                          WHEN 'processing' THEN coalesce(v_leased, -1) END);
    IF p_state IS NOT NULL THEN
        SELECT p.committed, p.leased INTO v_committed, v_leases
        FROM queen._progress(p_partition_id, r_head.queue_id, p_group) p;
        v_low := greatest(v_low, CASE p_state WHEN 'pending' THEN v_committed + 1
                                              WHEN 'processing' THEN greatest(v_committed + 1, lower(v_leases)) END);
        v_high := least(v_high, CASE p_state WHEN 'pending' THEN NULL
                                             WHEN 'processing' THEN coalesce(upper(v_leases), 0) - 1
                                             ELSE v_committed END);
    END IF;
    IF v_low > v_high THEN
        RETURN;
    ELSIF p_status = 'dead_letter' OR p_state = 'dead_letter' AND p_status IS NULL THEN
        RETURN QUERY
        SELECT o.at, s.created_at
        FROM (SELECT DISTINCT d."offset" AS at FROM queen.log_dlq d
              WHERE d.partition_id = p_partition_id AND d."offset" BETWEEN v_low AND v_high
                AND (p_state IS NULL OR p_state = (
                    SELECT m.state
                    FROM queen._message_state(p_partition_id, d."offset", p_group, v_committed, v_leases) m))
              ORDER BY 1 DESC LIMIT p_max_rows) o
        CROSS JOIN LATERAL (
            SELECT l.created_at FROM queen.log_segments l
            WHERE l.partition_id = p_partition_id AND l.base_offset BETWEEN r_head.log_start AND o.at
            ORDER BY l.base_offset DESC LIMIT 1) s;
        RETURN;
    END IF;
    RETURN QUERY
    SELECT o.at, s.created_at
    FROM (
        SELECT l.base_offset, l.end_offset, l.created_at, l.offsets FROM queen.log_segments l
        WHERE l.partition_id = p_partition_id
          AND l.base_offset BETWEEN greatest(r_head.log_start, v_low - 1000) AND v_high
        ORDER BY l.base_offset DESC
    ) s
    CROSS JOIN LATERAL (
        SELECT g AS at FROM generate_series(least(s.end_offset, v_high), greatest(s.base_offset, v_low), -1) g
        WHERE s.offsets IS NULL
        UNION ALL
        SELECT u FROM unnest(s.offsets) u WHERE u BETWEEN v_low AND v_high
    ) o
    WHERE (p_status IS NULL
           OR NOT EXISTS (SELECT FROM queen.log_dlq d WHERE d.partition_id = p_partition_id AND d."offset" = o.at))
      AND (p_state IS NULL OR p_state = (
          SELECT m.state FROM queen._message_state(p_partition_id, o.at, p_group, v_committed, v_leases) m))
    LIMIT p_max_rows;
END $$;
