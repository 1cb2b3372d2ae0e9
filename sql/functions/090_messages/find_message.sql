/*
 * Returns the offset of the newest message with a transaction id in a partition, or NULL. Uses the deduplication
 * index, then searches the newest 5000 segments whose hash rows have been purged.
 *
 * Bounds:    two index lookups; on a miss, the ids of 5000 segments, without payloads.
 */
CREATE OR REPLACE FUNCTION queen._find_message(
    p_partition_id uuid,
    p_log_start bigint,
    p_transaction_id text
) RETURNS bigint
LANGUAGE plpgsql STABLE
SET gin_fuzzy_search_limit = 0 AS $$
DECLARE
    v_hash bigint := hashtextextended(p_transaction_id COLLATE "C", queen._id_seed(p_partition_id));
    v_at bigint;
BEGIN
    SELECT max(h.base_offset + array_position(h.hashes, v_hash) - 1) INTO v_at
    FROM queen._hashed_segments(p_partition_id, p_transaction_id, v_hash) h
    JOIN queen.log_segments s ON s.partition_id = p_partition_id AND s.base_offset = h.base_offset
    WHERE h.base_offset >= p_log_start
      AND array_position(h.hashes, v_hash) IS NOT NULL
      AND queen._stored_id(s.transaction_ids, s.offsets, s.id_base, s.base_offset, array_position(h.hashes, v_hash) - 1)
          = p_transaction_id COLLATE "C";
    IF v_at IS NOT NULL THEN
        RETURN v_at;
    END IF;
    RETURN (
        SELECT max(f.at)
        FROM (
            SELECT s.base_offset, s.end_offset, s.id_base, s.transaction_ids, s.offsets
            FROM queen.log_segments s
            WHERE s.partition_id = p_partition_id AND s.base_offset >= p_log_start
              AND NOT EXISTS (SELECT FROM queen.log_txns t
                  WHERE t.partition_id = s.partition_id AND t.base_offset = s.base_offset)
            ORDER BY s.base_offset DESC
            LIMIT 5000
        ) s
        CROSS JOIN LATERAL (
            SELECT coalesce(s.offsets[u.ord], s.base_offset + u.ord - 1) AS at
            FROM unnest(s.transaction_ids) WITH ORDINALITY u (txn, ord)
            WHERE u.txn = p_transaction_id COLLATE "C"
            UNION ALL
            -- A generated id encodes its segment and its position in it.
            SELECT s.base_offset + k.n
            FROM (SELECT CASE WHEN p_transaction_id COLLATE "C" ~ '^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$'
                                   AND left(p_transaction_id, 31) = left(s.id_base::text, 31) COLLATE "C"
                              THEN ('x' || lpad(right(p_transaction_id, 5), 8, '0'))::bit(32)::integer END AS n) k
            WHERE k.n <= s.end_offset - s.base_offset
              AND s.transaction_ids[CASE WHEN s.offsets IS NULL THEN k.n + 1
                  ELSE array_position(s.offsets, s.base_offset + k.n) END] IS NULL
        ) f);
END $$;

-- Returns the array position of an offset in a segment, or NULL if the segment does not hold it.
CREATE OR REPLACE FUNCTION queen._frame_position(
    r_seg queen.log_segments,
    p_offset bigint
) RETURNS integer
LANGUAGE sql IMMUTABLE AS $$
    SELECT CASE WHEN p_offset NOT BETWEEN r_seg.base_offset AND r_seg.end_offset THEN NULL
                WHEN r_seg.offsets IS NULL THEN (p_offset - r_seg.base_offset + 1)::integer
                ELSE array_position(r_seg.offsets, p_offset) END
$$;
