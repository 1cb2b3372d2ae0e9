-- Checks the array lengths, sizes and hashes of the frames in a range of offsets. Reads payloads one segment at a
-- time.
CREATE OR REPLACE FUNCTION queen._verify_frames(
    p_partition_ids uuid[],
    p_from bigint,
    p_to bigint
) RETURNS SETOF queen.verify_row
LANGUAGE sql STABLE AS $$
    SELECT b.check_name, q.name, p.name, p.id, coalesce(b.at, s.base_offset), b.finding
    FROM queen.log_partitions p
    JOIN queen.queues q ON q.id = p.queue_id AND q.deleted_at IS NULL
    JOIN queen.log_segments s ON s.partition_id = p.id AND s.base_offset >= greatest(p.log_start, p_from)
        AND s.base_offset < p_to
    LEFT JOIN queen.log_txns t ON t.partition_id = s.partition_id AND t.base_offset = s.base_offset
        AND t.base_offset >= p.txns_start
    -- After compaction, the hash row still has an entry for every offset.
    CROSS JOIN LATERAL (
        SELECT CASE WHEN s.offsets IS NULL THEN t.hashes ELSE ARRAY(
            SELECT h.hash
            FROM unnest(t.hashes) WITH ORDINALITY h (hash, slot)
            JOIN unnest(s.offsets) o ("offset") ON o."offset" = s.base_offset + h.slot - 1
            ORDER BY h.slot) END AS hashes
    ) k
    CROSS JOIN LATERAL (
        SELECT
            coalesce(sum(octet_length(g.payload) + coalesce(octet_length(g.txn), 0) + coalesce(octet_length(g.key), 0)
                + coalesce(octet_length(g.headers), 0)), 0) AS bytes,
            min(left(g.id, 64)) AS lo, max(left(g.id, 64)) AS hi, max(g.ord) AS frames,
            min(g.at) FILTER (WHERE g.hash IS DISTINCT FROM hashtextextended(g.id, v.seed)) AS bad_hash,
            bool_or(g.at NOT BETWEEN s.base_offset AND s.end_offset OR g.at <= g.before_at) AS bad_offsets
        FROM (SELECT ('x' || left(p.id::text, 8) || right(p.id::text, 8))::bit(64)::bigint AS seed) v
        CROSS JOIN LATERAL (
            SELECT f.payload, f.txn, f.key, f.headers, f.hash, f.ord, x.at,
                lag(x.at) OVER (ORDER BY f.ord) AS before_at,
                coalesce(f.txn,
                    left(s.id_base::text, 31) || lpad(to_hex(x.at - s.base_offset), 5, '0')) COLLATE "C" AS id
            FROM unnest(s.payloads, s.transaction_ids, s.keys, s.headers, s.offsets, k.hashes)
                WITH ORDINALITY f (payload, txn, key, headers, "offset", hash, ord)
            CROSS JOIN LATERAL (SELECT coalesce(f."offset", s.base_offset + f.ord - 1) AS at) x
        ) g
    ) f
    CROSS JOIN LATERAL (
        SELECT 'T-1 frames' AS check_name, NULL::bigint AS at,
            format('%s frames, but %s payloads, %s ids, %s keys, %s trace ids, %s subjects, %s offsets', s.frames,
                cardinality(s.payloads), coalesce(cardinality(s.transaction_ids), 0), coalesce(cardinality(s.keys), 0),
                coalesce(cardinality(s.trace_ids), 0), coalesce(cardinality(s.producer_subs), 0),
                coalesce(cardinality(s.offsets), 0)) AS finding
        WHERE cardinality(s.payloads) <> s.frames OR cardinality(s.transaction_ids) <> s.frames
            OR cardinality(s.keys) <> s.frames
           OR cardinality(s.trace_ids) <> s.frames OR cardinality(s.producer_subs) <> s.frames
           OR cardinality(s.offsets) <> s.frames
           OR f.bad_offsets
        UNION ALL
        SELECT 'T-1 frames', NULL, format('%s frames, but %s headers', s.frames, cardinality(s.headers))
        WHERE cardinality(s.headers) <> s.frames
        UNION ALL
        SELECT 'bytes', NULL, format('%s bytes, but its frames have %s', s.bytes, f.bytes)
        WHERE s.bytes <> f.bytes
        UNION ALL
        SELECT 'hash', f.bad_hash, 'the hash is not that of the id'
        WHERE t.base_offset IS NOT NULL AND f.bad_hash IS NOT NULL
        UNION ALL
        SELECT 'id range', NULL, format('lo %s and hi %s, but its ids are %s to %s', t.lo, t.hi, f.lo, f.hi)
        WHERE (t.lo > f.lo OR t.hi < f.hi) OR (s.offsets IS NULL AND (t.lo, t.hi) <> (f.lo, f.hi))
    ) b
    WHERE p.id = ANY (p_partition_ids)
$$;
