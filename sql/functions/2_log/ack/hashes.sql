-- Returns the hashes of transaction ids in a partition, in input order: of all, or of elements p_from to p_to.
CREATE OR REPLACE FUNCTION queen._id_hashes(
    p_partition_id uuid,
    p_ids text[],
    p_from integer DEFAULT 1,
    p_to integer DEFAULT NULL
) RETURNS bigint[]
LANGUAGE plpgsql IMMUTABLE AS $$
DECLARE
    v_seed bigint := queen._id_seed(p_partition_id);
    v_hashes bigint[];
BEGIN
    FOR i IN p_from..coalesce(p_to, cardinality(p_ids)) LOOP
        v_hashes := array_append(v_hashes, hashtextextended(p_ids[i] COLLATE "C", v_seed));
    END LOOP;
    RETURN v_hashes;
END $$;

-- Returns the hashes of offsets p_from to p_to in order, or fewer if sidecar rows have been purged. The function is
-- inlined.
CREATE OR REPLACE FUNCTION queen._span_hashes(
    p_partition_id uuid,
    p_from bigint,
    p_to bigint
) RETURNS TABLE (hash bigint)
LANGUAGE sql STABLE AS $$
    SELECT unnest(x.hashes[p_from - x.base_offset + 1 : p_to - x.base_offset + 1])
    FROM queen.log_txns x
    WHERE x.partition_id = p_partition_id AND x.base_offset <= p_to AND x.base_offset >= (
        SELECT y.base_offset FROM queen.log_txns y
        WHERE y.partition_id = p_partition_id AND y.base_offset BETWEEN p_from - 999 AND p_from -- a row has at most 1,000 hashes
        ORDER BY y.base_offset DESC LIMIT 1)
    ORDER BY x.base_offset
$$;

-- Returns every hash and offset of a leased batch, from the sidecar or, where that is purged, from the segments.
-- Without a lease, p_batch_end is NULL, and it covers 1000 sidecar rows above the cursor. gone marks frames removed by compaction,
-- and those that p_group does not receive.
CREATE OR REPLACE FUNCTION queen._span_occurrences(
    p_partition_id uuid,
    p_committed bigint,
    p_batch_end bigint,
    p_group text DEFAULT NULL
) RETURNS TABLE (hash bigint, at bigint, gone boolean)
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_seed bigint := queen._id_seed(p_partition_id);
    v_first_base bigint;
    v_has_gaps boolean := (
        SELECT p.removed_frames > 0 OR p.restricted_to > p_committed FROM queen.log_partitions p
        WHERE p.id = p_partition_id);
BEGIN
    -- The sidecar row that has the first offset after the cursor.
    v_first_base := (
        SELECT c.base_offset FROM queen.log_txns c
        WHERE c.partition_id = p_partition_id AND c.base_offset <= p_committed + 1
        ORDER BY c.base_offset DESC LIMIT 1);
    RETURN QUERY
    SELECT frame.hash, sidecar.base_offset + frame.ord - 1 AS at,
        coalesce(sidecar.base_offset + frame.ord - 1 <> ALL (sidecar.kept), false) AS gone
    FROM (
        -- kept has the offsets that the segment still has for the group, or is NULL if it has all.
        SELECT x.base_offset, x.hashes, CASE WHEN v_has_gaps THEN (
                   SELECT CASE WHEN s.only_group <> p_group THEN '{}' ELSE s.offsets END FROM queen.log_segments s
                   WHERE s.partition_id = x.partition_id AND s.base_offset = x.base_offset) END AS kept
        FROM queen.log_txns x
        WHERE x.partition_id = p_partition_id
          AND x.base_offset >= coalesce(v_first_base, p_committed + 1)
          AND x.base_offset <= coalesce(p_batch_end, queen._max_offset())
        ORDER BY x.base_offset
        LIMIT CASE WHEN p_batch_end IS NULL THEN 1000 END
    ) sidecar
    CROSS JOIN LATERAL unnest(sidecar.hashes) WITH ORDINALITY frame (hash, ord)
    WHERE sidecar.base_offset + frame.ord - 1 > p_committed
      AND (p_batch_end IS NULL OR sidecar.base_offset + frame.ord - 1 <= p_batch_end);
    IF p_batch_end IS NULL THEN
        RETURN;
    END IF;
    -- The segments whose sidecar rows have been purged. A message without a stored transaction id has its generated id as one.
    RETURN QUERY
    SELECT hashtextextended(coalesce(frame.txn, queen._frame_id(s.id_base, frame.at - s.base_offset)::text) COLLATE "C",
        v_seed) AS hash, frame.at, (s.only_group <> p_group) IS TRUE AS gone
    FROM queen.log_segments s
    CROSS JOIN LATERAL (
        SELECT u.txn, coalesce(u.at, s.base_offset + u.ord - 1) AS at
        FROM unnest(s.payloads, s.transaction_ids, s.offsets) WITH ORDINALITY u (payload, txn, at, ord)
    ) frame
    WHERE s.partition_id = p_partition_id
      AND s.base_offset >= coalesce((
            SELECT c.base_offset FROM queen.log_segments c
            WHERE c.partition_id = p_partition_id AND c.base_offset <= p_committed + 1
            ORDER BY c.base_offset DESC LIMIT 1), p_committed + 1)
      AND s.base_offset <= p_batch_end
      AND frame.at > p_committed AND frame.at <= p_batch_end
      AND NOT EXISTS (
          SELECT FROM queen.log_txns t WHERE t.partition_id = s.partition_id AND t.base_offset = s.base_offset OFFSET 0);
END $$;
