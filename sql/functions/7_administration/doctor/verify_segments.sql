/*
 * Checks each segment that starts in a range of offsets against its predecessor and its hash row: order, gaps,
 * timestamps, ids and cumulative byte counts.
 *
 * Isolation: any; one statement.
 * Bounds:    the segments that start in the range, in index order.
 */
CREATE OR REPLACE FUNCTION queen._verify_segments(
    p_partition_ids uuid[],
    p_from bigint,
    p_to bigint
) RETURNS SETOF queen.verify_row
LANGUAGE sql STABLE AS $$
    WITH seg AS (
        SELECT q.name AS queue, p.name AS partition, p.log_start, p.txns_start, h.head_offset, s.*
        FROM queen.log_partitions p
        JOIN queen.queues q ON q.id = p.queue_id AND q.deleted_at IS NULL
        JOIN queen.partition_head h ON h.id = p.id
        CROSS JOIN LATERAL (
            SELECT
                x.partition_id, x.base_offset, x.end_offset, x.created_at, x.id_base, x.frames, x.bytes,
                x.orig_bytes, x.cum_bytes, x.offsets IS NOT NULL AS rewritten, x.end_offset - x.base_offset + 1 AS span,
                lag(x.end_offset) OVER w AS before_end, lag(x.created_at) OVER w AS before_at,
                lag(x.cum_bytes) OVER w AS before_cum,
                coalesce(x.original_created_at, x.created_at) AS id_at,
                -- A segment whose timestamp was repaired keeps its ids, which are ahead of later ones.
                lag(CASE WHEN x.original_created_at IS NULL THEN x.id_base END) OVER w AS before_id
            FROM queen.log_segments x
            WHERE x.partition_id = p.id AND x.base_offset < p_to
              -- Include the segment before the range, to compare the first one with it.
              AND x.base_offset >= greatest(p.log_start, coalesce((
                  SELECT b.base_offset FROM queen.log_segments b
                  WHERE b.partition_id = p.id AND b.base_offset < p_from AND b.base_offset >= p.log_start
                  ORDER BY b.base_offset DESC LIMIT 1), p_from))
            WINDOW w AS (ORDER BY x.base_offset)
        ) s
        WHERE p.id = ANY (p_partition_ids) AND s.base_offset >= p_from
    )
    SELECT b.check_name, s.queue, s.partition, s.partition_id, s.base_offset, b.finding
    FROM seg s
    CROSS JOIN LATERAL (
        SELECT 'T-1 range' AS check_name, format('%s..%s behind a segment that ends at %s, head %s', s.base_offset,
            s.end_offset, coalesce(s.before_end::text, 'none'), s.head_offset) AS finding
        WHERE s.end_offset < s.base_offset OR s.before_end >= s.base_offset OR s.end_offset > s.head_offset
        UNION ALL
        SELECT 'T-1 frames',
            format('%s frames for %s offsets%s', s.frames, s.span, CASE WHEN s.rewritten THEN ', rewritten' END)
        WHERE s.frames > s.span OR s.frames < 0 OR (NOT s.rewritten AND s.frames <> s.span) OR s.frames > 1000
            -- _split_segment adds an id of 36 bytes to each frame.
            OR (s.frames > 1 AND s.bytes > 1048576 + 36 * s.frames * (s.base_offset = s.log_start)::integer)
        UNION ALL
        SELECT 'T-2 hole', format('begins at %s, but the segment before it ends at %s', s.base_offset, s.before_end)
        WHERE s.before_end < s.base_offset - 1
        UNION ALL
        SELECT 'T-4 stamps',
            format('stamp %s is not above %s, that of the segment before it', s.created_at, s.before_at)
        WHERE s.before_at >= s.created_at
        UNION ALL
        SELECT 'running sum', format('sum %s, but it is %s before it and the segment had %s bytes when pushed (now %s)',
            s.cum_bytes, coalesce(s.before_cum::text, 'unknown'), s.orig_bytes, s.bytes)
        WHERE s.cum_bytes <> coalesce(s.before_cum, s.cum_bytes - s.orig_bytes) + s.orig_bytes
            OR (s.base_offset = 0 AND s.cum_bytes <> s.orig_bytes)
           OR s.bytes > s.orig_bytes OR (NOT s.rewritten AND s.bytes <> s.orig_bytes)
        UNION ALL
        SELECT 'ids', format('id base %s is no UUIDv7 of the stamp %s, or not above %s before it', s.id_base,
            s.id_at, s.before_id)
        WHERE ('x' || left(replace(s.id_base::text, '-', ''), 12))::bit(48)::bigint
            <> floor(extract(epoch FROM s.id_at) * 1000)
           OR ('x' || substr(s.id_base::text, 16, 3))::bit(12)::integer
               <> extract(microseconds FROM s.id_at)::bigint % 1000
           OR substr(s.id_base::text, 15, 1) <> '7' OR substr(s.id_base::text, 20, 1) NOT IN ('8', '9', 'a', 'b')
           OR right(s.id_base::text, 5) <> '00000' OR s.before_id >= s.id_base
        UNION ALL
        SELECT 'T-3 hash row',
            coalesce(format('hash row %s..%s at %s for a segment %s..%s at %s', t.base_offset, t.end_offset,
                t.created_at, s.base_offset, s.end_offset, s.created_at), 'no hash row')
        FROM (VALUES (1)) one (n)
        LEFT JOIN queen.log_txns t ON t.partition_id = s.partition_id AND t.base_offset = s.base_offset
        WHERE s.base_offset >= s.txns_start
          AND (t.end_offset, t.created_at) IS DISTINCT FROM (s.end_offset, s.created_at)
    ) b
$$;

-- Checks that the hash rows in a range of offsets are contiguous, have segments and have consistent id ranges.
CREATE OR REPLACE FUNCTION queen._verify_hash_rows(
    p_partition_ids uuid[],
    p_from bigint,
    p_to bigint
) RETURNS SETOF queen.verify_row
LANGUAGE sql STABLE AS $$
    WITH txn AS (
        SELECT q.name AS queue, p.name AS partition, p.log_start, p.txns_start, t.*
        FROM queen.log_partitions p
        JOIN queen.queues q ON q.id = p.queue_id AND q.deleted_at IS NULL
        CROSS JOIN LATERAL (
            SELECT
                x.partition_id, x.base_offset, x.end_offset, cardinality(x.hashes) AS slots, x.lo, x.hi, x.high,
                x.hashes, x.out_of_order, lag(x.end_offset) OVER w AS before_end, lag(x.high) OVER w AS before_high
            FROM queen.log_txns x
            WHERE x.partition_id = p.id AND x.base_offset < p_to
              AND x.base_offset >= greatest(p.txns_start, coalesce((
                  SELECT b.base_offset FROM queen.log_txns b
                  WHERE b.partition_id = p.id AND b.base_offset < p_from AND b.base_offset >= p.txns_start
                  ORDER BY b.base_offset DESC LIMIT 1), p_from))
            WINDOW w AS (ORDER BY x.base_offset)
        ) t
        WHERE p.id = ANY (p_partition_ids) AND t.base_offset >= p_from
    )
    SELECT b.check_name, t.queue, t.partition, t.partition_id, t.base_offset, b.finding
    FROM txn t
    CROSS JOIN LATERAL (
        SELECT 'T-3 hash row' AS check_name, format('%s..%s with %s hashes behind a row that ends at %s', t.base_offset,
            t.end_offset, t.slots, coalesce(t.before_end::text, 'none')) AS finding
        WHERE t.base_offset <> t.before_end + 1 OR t.slots <> t.end_offset - t.base_offset + 1
        UNION ALL
        SELECT 'T-3 hash row', 'no segment for the hash row'
        WHERE t.base_offset >= t.log_start
          AND NOT EXISTS (SELECT FROM queen.log_segments s
              WHERE s.partition_id = t.partition_id AND s.base_offset = t.base_offset AND s.base_offset >= t.log_start)
        UNION ALL
        SELECT 'id range', format('lo %s, hi %s, high %s behind %s, out of order: %s', t.lo, t.hi, t.high,
            coalesce(t.before_high, 'nothing'), t.out_of_order)
        WHERE t.high <> greatest(coalesce(t.before_high, CASE WHEN t.base_offset = 0 THEN '' ELSE t.high END), t.hi)
            OR t.lo > t.hi
            OR NOT t.out_of_order AND t.base_offset <> (
                SELECT n.base_offset FROM queen._next_range(t.partition_id, t.txns_start, t.lo) n)
        UNION ALL
        SELECT 'id range', format('%s of %s hashes are missing from log_hashes', count(*), t.slots)
        FROM (SELECT unnest(t.hashes) AS hash, generate_subscripts(t.hashes, 1) AS slot WHERE t.out_of_order) u
        WHERE NOT EXISTS (
            SELECT FROM queen.log_hashes h
            WHERE h.partition_id = t.partition_id AND h.hash = u.hash AND h."offset" = t.base_offset + u.slot - 1
            OFFSET 0)
        HAVING count(*) > 0
    ) b
$$;
