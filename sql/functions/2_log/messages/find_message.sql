/*
 * Returns the offset of the newest message with a transaction id that the deduplication index has, or NULL. The index
 * has every message from the partition's txns_start on.
 *
 * Bounds:    four index lookups, and one more for each message with the id.
 */
CREATE OR REPLACE FUNCTION queen._find_hashed(p_partition_id uuid, p_log_start bigint, p_transaction_id text) RETURNS bigint
LANGUAGE plpgsql STABLE AS $$
DECLARE
    v_hash bigint := hashtextextended(p_transaction_id COLLATE "C", queen._id_seed(p_partition_id));
    v_prefix text := queen._id_prefix(p_transaction_id);
    v_start bigint;
    v_offset bigint;
BEGIN
    SELECT p.txns_start INTO v_start FROM queen.log_partitions p WHERE p.id = p_partition_id;
    SELECT max(h.base_offset + h.k) INTO v_offset -- k is the distance from the segment's first offset
    FROM queen._hash_matches(p_partition_id, v_start, v_prefix, v_hash) h
    -- Different ids can have the same hash, so the stored id is compared too.
    WHERE h.base_offset + h.k >= p_log_start AND p_transaction_id COLLATE "C" = (
        SELECT queen._stored_id(s.transaction_ids, s.offsets, s.id_base, s.base_offset, h.k) FROM queen.log_segments s
        WHERE s.partition_id = p_partition_id AND s.base_offset = h.base_offset);
    RETURN v_offset;
END $$;

/*
 * Returns the offsets at which a segment with these columns has a transaction id. The function is inlined.
 *
 * p_offsets lists the offsets of the remaining frames, and is NULL unless some have been removed. A frame without an element in p_ids
 * has its message id as its transaction id. That has the first 31 characters of p_id_base, and the distance from p_base in its last
 * five hexadecimal digits: with the base ...c4a00000, the id ...c4a0002a is at p_base + 42.
 */
CREATE OR REPLACE FUNCTION queen._offsets_of_id(
    p_base bigint,
    p_end bigint,
    p_id_base uuid,
    p_ids text[],
    p_offsets bigint[],
    p_id text
) RETURNS TABLE (at bigint)
LANGUAGE sql STABLE AS $$
    SELECT coalesce(p_offsets[u.ord], p_base + u.ord - 1)
    FROM unnest(array_positions(p_ids COLLATE "C", p_id)) u (ord)
    UNION ALL
    -- If p_id is a message id of this segment, n is that distance. The cast to an integer needs eight digits.
    SELECT p_base + k.n
    FROM (SELECT CASE WHEN left(p_id, 31) = left(p_id_base::text, 31) COLLATE "C"
                           AND p_id COLLATE "C" ~ '^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$'
                      THEN ('x' || lpad(right(p_id, 5), 8, '0'))::bit(32)::integer END AS n) k
    WHERE k.n <= p_end - p_base
      AND p_ids[CASE WHEN p_offsets IS NULL THEN k.n + 1 ELSE array_position(p_offsets, p_base + k.n) END] IS NULL -- no id is stored
$$;

/*
 * Returns the offset of the newest message with a transaction id in a partition, or NULL. Uses the deduplication
 * index, then searches the newest 5000 segments whose hash rows have expired.
 *
 * Bounds:    four index lookups, and one more for each message with the id; on a miss, the ids of 5000 segments, without
 *            payloads.
 */
CREATE OR REPLACE FUNCTION queen._find_message(
    p_partition_id uuid,
    p_log_start bigint,
    p_transaction_id text
) RETURNS bigint
LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN coalesce(queen._find_hashed(p_partition_id, p_log_start, p_transaction_id), (
        SELECT max(f.at)
        FROM (
            SELECT s.base_offset, s.end_offset, s.id_base, s.transaction_ids, s.offsets
            FROM queen.log_segments s
            WHERE s.partition_id = p_partition_id AND s.base_offset >= p_log_start
              AND s.base_offset < (SELECT p.txns_start FROM queen.log_partitions p WHERE p.id = p_partition_id)
            ORDER BY s.base_offset DESC
            LIMIT 5000
        ) s
        CROSS JOIN LATERAL queen._offsets_of_id(s.base_offset, s.end_offset, s.id_base, s.transaction_ids, s.offsets,
            p_transaction_id) f));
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
