-- Checks the array lengths, sizes and hashes of the frames in a range of offsets. Reads payloads one segment at a
-- time.
CREATE OR REPLACE FUNCTION queen._verify_frames(
    p_partition_ids uuid[],
    p_from bigint,
    p_to bigint
) RETURNS SETOF queen.verify_row
LANGUAGE sql STABLE AS $$
    SELECT violation.check_name, queue.name, part.name, part.id, coalesce(violation.at, segment.base_offset), violation.finding
    FROM queen.log_partitions part
    JOIN queen.queues queue ON queue.id = part.queue_id AND queue.deleted_at IS NULL
    JOIN queen.log_segments segment ON segment.partition_id = part.id AND segment.base_offset >= greatest(part.log_start, p_from)
        AND segment.base_offset < p_to
    LEFT JOIN queen.log_txns hash_row
        ON hash_row.partition_id = segment.partition_id AND hash_row.base_offset = segment.base_offset
        AND hash_row.base_offset >= part.txns_start
    -- After compaction, the hash row still has an entry for every offset.
    CROSS JOIN LATERAL (
        SELECT CASE WHEN segment.offsets IS NULL THEN hash_row.hashes ELSE ARRAY(
            SELECT h.hash
            FROM unnest(hash_row.hashes) WITH ORDINALITY h (hash, slot)
            JOIN unnest(segment.offsets) o ("offset") ON o."offset" = segment.base_offset + h.slot - 1
            ORDER BY h.slot) END AS hashes
    ) expected
    -- Compute from the frames what the segment and its hash row should record. The range lo to hi has the first 64 characters of ids.
    CROSS JOIN LATERAL (
        SELECT
            coalesce(sum(octet_length(frame.payload) + coalesce(octet_length(frame.txn), 0) + coalesce(octet_length(frame.key), 0)
                + coalesce(octet_length(frame.headers), 0)), 0) AS bytes,
            min(left(frame.id, 64)) AS lo, max(left(frame.id, 64)) AS hi, max(frame.ord) AS frames,
            min(frame.at) FILTER (WHERE frame.hash IS DISTINCT FROM hashtextextended(frame.id, hashing.seed)) AS bad_hash,
            bool_or(frame.at NOT BETWEEN segment.base_offset AND segment.end_offset OR frame.at <= frame.before_at) AS bad_offsets
        -- The seed of the hashes is the first and last 32 bits of the partition's id.
        FROM (SELECT ('x' || left(part.id::text, 8) || right(part.id::text, 8))::bit(64)::bigint AS seed) hashing
        CROSS JOIN LATERAL (
            SELECT f.payload, f.txn, f.key, f.headers, f.hash, f.ord, x.at,
                lag(x.at) OVER (ORDER BY f.ord) AS before_at,
                -- Without a transaction id, the message id counts: the id base, with the position in its last five hex digits.
                coalesce(f.txn,
                    left(segment.id_base::text, 31) || lpad(to_hex(x.at - segment.base_offset), 5, '0')) COLLATE "C" AS id
            FROM unnest(segment.payloads, segment.transaction_ids, segment.keys, segment.headers, segment.offsets,
                expected.hashes) WITH ORDINALITY f (payload, txn, key, headers, "offset", hash, ord)
            CROSS JOIN LATERAL (SELECT coalesce(f."offset", segment.base_offset + f.ord - 1) AS at) x
        ) frame
    ) actual
    CROSS JOIN LATERAL (
        SELECT 'segment contents' AS check_name, NULL::bigint AS at,
            format('%s frames, but %s payloads, %s ids, %s keys, %s trace ids, %s subjects, %s offsets', segment.frames,
                cardinality(segment.payloads), coalesce(cardinality(segment.transaction_ids), 0),
                coalesce(cardinality(segment.keys), 0), coalesce(cardinality(segment.trace_ids), 0),
                coalesce(cardinality(segment.producer_subs), 0), coalesce(cardinality(segment.offsets), 0)) AS finding
        WHERE cardinality(segment.payloads) <> segment.frames OR cardinality(segment.transaction_ids) <> segment.frames
            OR cardinality(segment.keys) <> segment.frames
           OR cardinality(segment.trace_ids) <> segment.frames OR cardinality(segment.producer_subs) <> segment.frames
           OR cardinality(segment.offsets) <> segment.frames
           OR actual.bad_offsets
        UNION ALL
        SELECT 'segment contents', NULL, format('%s frames, but %s headers', segment.frames, cardinality(segment.headers))
        WHERE cardinality(segment.headers) <> segment.frames
        UNION ALL
        SELECT 'bytes', NULL, format('%s bytes, but its frames have %s', segment.bytes, actual.bytes)
        WHERE segment.bytes <> actual.bytes
        UNION ALL
        SELECT 'hash', actual.bad_hash, 'the hash is not that of the id'
        WHERE hash_row.base_offset IS NOT NULL AND actual.bad_hash IS NOT NULL
        UNION ALL
        SELECT 'id range', NULL,
            format('lo %s and hi %s, but its ids are %s to %s', hash_row.lo, hash_row.hi, actual.lo, actual.hi)
        -- The range must contain all ids, and be exact unless frames have been removed.
        WHERE (hash_row.lo > actual.lo OR hash_row.hi < actual.hi)
           OR (segment.offsets IS NULL AND (hash_row.lo, hash_row.hi) <> (actual.lo, actual.hi))
    ) violation
    WHERE part.id = ANY (p_partition_ids)
$$;
