/*
 * Reads messages of one partition without writing anything.
 *
 * Bounds:    p_max_rows messages, at most 10,000.
 * Raises:    QN404 for an unknown queue or partition, or QN503 if a standby cannot tell; QN400 if p_max_rows is
 *            below 1, or if p_partition is NULL and the queue is spread, numbered or unordered.
 */
CREATE OR REPLACE FUNCTION queen.read_v2(
    p_queue text,
    p_partition text DEFAULT NULL,
    p_from_offset bigint DEFAULT NULL,
    p_max_rows integer DEFAULT 100,
    p_since timestamptz DEFAULT NULL
) RETURNS SETOF queen.popped_message_v2
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
AS $$
DECLARE
    r_head queen.partition_head;
    v_partition text := coalesce(p_partition, 'Default');
    v_is_spread boolean;
    v_from bigint := p_from_offset;
    v_max integer := least(p_max_rows, 10000);
BEGIN
    IF coalesce(v_max, 0) < 1 THEN
        PERFORM queen._raise('QN400', 'p_max_rows must be at least 1', 'p_max_rows');
    END IF;
    IF v_partition = 'Default' THEN
        SELECT q.spread_partitions + q.numbered_partitions > 0 INTO v_is_spread
        FROM queen._named_queue(queen._current_tenant(), p_queue) q;
    END IF;
    IF v_is_spread AND p_partition IS NULL THEN
        PERFORM queen._raise_spread_read('QN400', queen._current_tenant(), p_queue);
    END IF;
    SELECT h.* INTO r_head
    FROM queen.queues q
    JOIN LATERAL queen._named_partition(q.id, v_partition) p ON true
    JOIN LATERAL (SELECT * FROM queen.partition_head x WHERE x.id = p.id OFFSET 0) h ON true
    WHERE q.tenant_id = queen._current_tenant() AND q.name = p_queue AND q.deleted_at IS NULL;
    IF r_head.id IS NULL THEN
        IF queen._may_exist_elsewhere(queen._current_tenant(), p_queue, v_partition) THEN
            PERFORM queen._raise('QN503', 'the partition has not reached this standby, or does not exist');
        ELSIF v_is_spread THEN
            PERFORM queen._raise_spread_read('QN404', queen._current_tenant(), p_queue);
        END IF;
        PERFORM queen._raise('QN404', 'Queue or partition not found', 'p_queue');
    END IF;
    -- Without an offset, start at p_since, or else at the last v_max messages.
    IF v_from IS NULL AND p_since IS NOT NULL THEN
        v_from := coalesce(queen._first_base_since(r_head.id, r_head.log_start, r_head.head_offset, p_since),
            r_head.head_offset + 1);
    ELSIF v_from IS NULL AND r_head.removed_frames = 0 THEN
        v_from := r_head.head_offset - v_max + 1;
    ELSIF v_from IS NULL THEN
        -- Messages have been removed, so count those of the segments backward from the head.
        SELECT coalesce(s.offsets[s.total - v_max + 1], s.base_offset + s.total - v_max) INTO v_from
        FROM (
            SELECT x.base_offset, x.offsets, sum(x.frames) OVER (ORDER BY x.base_offset DESC) AS total
            FROM queen.log_segments x WHERE x.partition_id = r_head.id AND x.base_offset >= r_head.log_start
        ) s
        WHERE s.total >= v_max
        LIMIT 1;
    END IF;
    v_from := greatest(v_from, r_head.log_start);
    RETURN QUERY
    SELECT m.id, m.transaction_id, r_head.name, r_head.id, m.at, m.payload, m.key, s.created_at,
           ''::text AS lease_id, NULL::timestamptz AS lease_expires_at, 0 AS delivery_attempt, m.headers
    FROM queen.log_segments s
    CROSS JOIN LATERAL queen._messages(s.id_base, s.message_ids, s.base_offset, s.base_offset, s.payloads,
        s.transaction_ids, s.keys, s.offsets, s.headers) m
    WHERE s.partition_id = r_head.id
      AND s.base_offset >= greatest(r_head.log_start, v_from - 1000) -- a segment with messages spans at most 1,000 offsets
      AND s.end_offset >= v_from
      AND m.at >= v_from
    ORDER BY s.base_offset, m.at
    LIMIT v_max;
END $$;
COMMENT ON FUNCTION queen.read_v2(text, text, bigint, integer, timestamptz) IS
'Reads messages of a partition from an offset or a time, or the last ones if neither is given. Takes no lease and '
'moves no cursor. p_partition is required if the queue is unordered or has spreadPartitions or numberedPartitions, '
'and is otherwise Default if omitted.';
