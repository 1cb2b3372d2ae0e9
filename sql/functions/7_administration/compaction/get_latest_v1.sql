/*
 * Finds the newest message of a key in the segments that are not indexed yet, then in the key index.
 *
 * Isolation: any; all reads use one snapshot.
 * Bounds:    a backward scan of the keys pushed since the last compaction, then two index lookups.
 * Raises:    QN404 for an unknown queue; QN409 if its cleanupPolicy is delete, because it has no key index; QN400 for
 *            an invalid name or key.
 */
CREATE OR REPLACE FUNCTION queen.get_latest_v1(
    p_queue text,
    p_key text,
    p_partition text DEFAULT 'Default',
    p_tenant_id uuid DEFAULT NULL
) RETURNS SETOF queen.latest_row
LANGUAGE plpgsql STABLE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
AS $$
DECLARE
    r_queue queen.queues;
    r_seg queen.log_segments;
    v_pos integer;
BEGIN
    PERFORM queen._check_name(p_queue, 'queue');
    PERFORM queen._check_name(p_partition, 'partition');
    IF p_key IS NULL THEN
        PERFORM queen._raise('QN400', 'key must not be null', 'key');
    END IF;
    PERFORM queen._check_items(p_ids => NULL, p_keys => ARRAY[p_key]);
    r_queue := queen._find_queue(p_queue, queen._tenant(p_tenant_id));
    IF r_queue.cleanup_policy = 'delete' THEN
        PERFORM queen._raise('QN409', 'the queue keeps no latest value of a key: its cleanupPolicy is delete', 'queue');
    END IF;
    -- The key may have been written with another value of spreadPartitions, so all those partitions are searched.
    SELECT s.* INTO r_seg
    FROM (
        SELECT p.id FROM queen._named_partition(r_queue.id, p_partition) p
        UNION ALL
        SELECT p.id FROM queen._spread_partitions(r_queue.id) p
        WHERE p_partition = 'Default' AND r_queue.ever_spread
    ) p
    CROSS JOIN LATERAL queen._latest_segment(p.id, p_key) s
    ORDER BY s.created_at DESC NULLS LAST
    LIMIT 1;
    -- The last occurrence of the key in the segment is the newest.
    v_pos := (array_positions(r_seg.keys, p_key))[cardinality(array_positions(r_seg.keys, p_key))];
    IF v_pos IS NULL OR queen._is_tombstone(r_seg.payloads[v_pos]) IS NOT FALSE THEN
        RETURN;
    END IF;
    -- _messages unpacks a segment, and is given one that consists of only this frame.
    RETURN QUERY
    SELECT m.id, m.transaction_id, queen._partition_name(r_seg.partition_id), r_seg.partition_id, m.at, m.payload,
           m.key, r_seg.created_at
    FROM queen._messages(r_seg.id_base, r_seg.message_ids, r_seg.base_offset,
        r_seg.base_offset + v_pos - 1, r_seg.payloads[v_pos : v_pos], r_seg.transaction_ids[v_pos : v_pos],
        r_seg.keys[v_pos : v_pos], r_seg.offsets[v_pos : v_pos], p_headers => NULL) m;
END $$;
COMMENT ON FUNCTION queen.get_latest_v1(text, text, text, uuid) IS
'Returns the newest message of a key in a compacted queue, or no row if the key is missing or deleted. A message with '
'a JSON null payload deletes its key. Encrypted payloads are returned as stored.';

-- Returns the segment with the newest message of a key in one partition. Its columns are NULL if there is none.
CREATE OR REPLACE FUNCTION queen._latest_segment(p_partition_id uuid, p_key text) RETURNS queen.log_segments
LANGUAGE plpgsql STABLE AS $$
DECLARE
    r_part record;
    r_seg queen.log_segments;
BEGIN
    SELECT p.log_start, coalesce(c.keyed_to, 0) AS keyed_to INTO r_part
    FROM queen.log_partitions p
    LEFT JOIN queen.log_compaction c ON c.partition_id = p.id
    WHERE p.id = p_partition_id;
    SELECT s.* INTO r_seg FROM queen.log_segments s
    WHERE s.partition_id = p_partition_id AND s.base_offset >= greatest(r_part.keyed_to, r_part.log_start)
      AND s.only_group IS NULL AND array_position(s.keys, p_key) IS NOT NULL
    ORDER BY s.base_offset DESC
    LIMIT 1;
    IF NOT FOUND THEN
        SELECT s.* INTO r_seg
        FROM queen.log_keys k
        CROSS JOIN LATERAL (
            SELECT * FROM queen.log_segments x WHERE x.partition_id = k.partition_id AND x.base_offset = k.base_offset OFFSET 0
        ) s
        WHERE k.partition_id = p_partition_id AND k.key = p_key AND k.base_offset >= r_part.log_start;
    END IF;
    RETURN r_seg;
END $$;
