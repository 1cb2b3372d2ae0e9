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
    -- Each segment with the values of its predecessor (before_*). span is its number of offsets, rewritten means that frames have been
    -- removed from it, and id_at is the time that its ids encode.
    WITH seg AS (
        SELECT live.name AS queue, part.name AS partition, part.log_start, part.txns_start, head.head_offset, segment.*
        FROM queen.log_partitions part
        JOIN queen.queues live ON live.id = part.queue_id AND live.deleted_at IS NULL
        JOIN queen.partition_head head ON head.id = part.id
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
            WHERE x.partition_id = part.id AND x.base_offset < p_to
              -- Include the segment before the range, to compare the first one with it.
              AND x.base_offset >= greatest(part.log_start, coalesce((
                  SELECT b.base_offset FROM queen.log_segments b
                  WHERE b.partition_id = part.id AND b.base_offset < p_from AND b.base_offset >= part.log_start
                  ORDER BY b.base_offset DESC LIMIT 1), p_from))
            WINDOW w AS (ORDER BY x.base_offset)
        ) segment
        WHERE part.id = ANY (p_partition_ids) AND segment.base_offset >= p_from
    )
    SELECT violation.check_name, seg.queue, seg.partition, seg.partition_id, seg.base_offset, violation.finding
    FROM seg
    CROSS JOIN LATERAL (
        SELECT 'segment range' AS check_name, format('%s..%s behind a segment that ends at %s, head %s', seg.base_offset,
            seg.end_offset, coalesce(seg.before_end::text, 'none'), seg.head_offset) AS finding
        WHERE seg.end_offset < seg.base_offset OR seg.before_end >= seg.base_offset OR seg.end_offset > seg.head_offset
        UNION ALL
        SELECT 'segment contents',
            format('%s frames for %s offsets%s', seg.frames, seg.span, CASE WHEN seg.rewritten THEN ', rewritten' END)
        WHERE seg.frames > seg.span OR seg.frames < 0 OR (NOT seg.rewritten AND seg.frames <> seg.span) OR seg.frames > 1000
            -- Only a segment with one frame may exceed 1 MiB.
            -- At the log start, _split_segment may have added an id of 36 bytes to each frame.
            OR (seg.frames > 1 AND seg.bytes > 1048576 + 36 * seg.frames * (seg.base_offset = seg.log_start)::integer)
        UNION ALL
        SELECT 'hole', format('begins at %s, but the segment before it ends at %s', seg.base_offset, seg.before_end)
        WHERE seg.before_end < seg.base_offset - 1
        UNION ALL
        SELECT 'timestamps',
            format('stamp %s is not above %s, that of the segment before it', seg.created_at, seg.before_at)
        WHERE seg.before_at >= seg.created_at
        UNION ALL
        SELECT 'running sum', format('sum %s, but it is %s before it and the segment had %s bytes when pushed (now %s)',
            seg.cum_bytes, coalesce(seg.before_cum::text, 'unknown'), seg.orig_bytes, seg.bytes)
        -- cum_bytes is the running sum of orig_bytes, from offset 0. Only a rewrite changes bytes, and only downward.
        WHERE seg.cum_bytes <> coalesce(seg.before_cum, seg.cum_bytes - seg.orig_bytes) + seg.orig_bytes
            OR (seg.base_offset = 0 AND seg.cum_bytes <> seg.orig_bytes)
           OR seg.bytes > seg.orig_bytes OR (NOT seg.rewritten AND seg.bytes <> seg.orig_bytes)
        UNION ALL
        SELECT 'ids', format('id base %s is no UUIDv7 of the stamp %s, or not above %s before it', seg.id_base,
            seg.id_at, seg.before_id)
        -- The id base has the form mmmmmmmm-mmmm-7uuu-Vxxx-xxxxxxx00000: m is the time in milliseconds, 7 the version, u the microseconds
        -- within that millisecond, and V the variant. The last five digits are left for a message's position.
        WHERE ('x' || left(replace(seg.id_base::text, '-', ''), 12))::bit(48)::bigint
            <> floor(extract(epoch FROM seg.id_at) * 1000)
           OR ('x' || substr(seg.id_base::text, 16, 3))::bit(12)::integer
               <> extract(microseconds FROM seg.id_at)::bigint % 1000
           OR substr(seg.id_base::text, 15, 1) <> '7' OR substr(seg.id_base::text, 20, 1) NOT IN ('8', '9', 'a', 'b')
           OR right(seg.id_base::text, 5) <> '00000' OR seg.before_id >= seg.id_base
        UNION ALL
        SELECT 'hash row',
            CASE WHEN hash_row.base_offset IS NULL THEN 'no hash row'
                ELSE format('hash row %s..%s at %s for a segment %s..%s at %s', hash_row.base_offset, hash_row.end_offset,
                    hash_row.created_at, seg.base_offset, seg.end_offset, seg.created_at) END
        FROM (VALUES (1)) one (n) -- yields a row even if the hash row is missing
        LEFT JOIN queen.log_txns hash_row ON hash_row.partition_id = seg.partition_id AND hash_row.base_offset = seg.base_offset
        WHERE seg.base_offset >= seg.txns_start
          AND (hash_row.end_offset, hash_row.created_at) IS DISTINCT FROM (seg.end_offset, seg.created_at)
    ) violation
$$;

-- Checks that the hash rows in a range of offsets are contiguous, have segments and have consistent id ranges.
CREATE OR REPLACE FUNCTION queen._verify_hash_rows(
    p_partition_ids uuid[],
    p_from bigint,
    p_to bigint
) RETURNS SETOF queen.verify_row
LANGUAGE sql STABLE AS $$
    -- Each hash row with the values of its predecessor (before_*). lo and hi are its lowest and highest id, and high is the highest of
    -- all rows up to it.
    WITH txn AS (
        SELECT live.name AS queue, part.name AS partition, part.log_start, part.txns_start, hash_row.*
        FROM queen.log_partitions part
        JOIN queen.queues live ON live.id = part.queue_id AND live.deleted_at IS NULL
        CROSS JOIN LATERAL (
            SELECT
                x.partition_id, x.base_offset, x.end_offset, cardinality(x.hashes) AS slots, x.lo, x.hi, x.high,
                x.hashes, x.out_of_order, lag(x.end_offset) OVER w AS before_end, lag(x.high) OVER w AS before_high
            FROM queen.log_txns x
            WHERE x.partition_id = part.id AND x.base_offset < p_to
              AND x.base_offset >= greatest(part.txns_start, coalesce((
                  SELECT b.base_offset FROM queen.log_txns b
                  WHERE b.partition_id = part.id AND b.base_offset < p_from AND b.base_offset >= part.txns_start
                  ORDER BY b.base_offset DESC LIMIT 1), p_from))
            WINDOW w AS (ORDER BY x.base_offset)
        ) hash_row
        WHERE part.id = ANY (p_partition_ids) AND hash_row.base_offset >= p_from
    )
    SELECT violation.check_name, txn.queue, txn.partition, txn.partition_id, txn.base_offset, violation.finding
    FROM txn
    CROSS JOIN LATERAL (
        SELECT 'hash row' AS check_name, format('%s..%s with %s hashes behind a row that ends at %s', txn.base_offset,
            txn.end_offset, txn.slots, coalesce(txn.before_end::text, 'none')) AS finding
        WHERE txn.base_offset <> txn.before_end + 1 OR txn.slots <> txn.end_offset - txn.base_offset + 1
        UNION ALL
        SELECT 'hash row', 'no segment for the hash row'
        WHERE txn.base_offset >= txn.log_start
          AND NOT EXISTS (SELECT FROM queen.log_segments s
              WHERE s.partition_id = txn.partition_id AND s.base_offset = txn.base_offset AND s.base_offset >= txn.log_start)
        UNION ALL
        SELECT 'id range', format('lo %s, hi %s, high %s behind %s, out of order: %s', txn.lo, txn.hi, txn.high,
            coalesce(txn.before_high, 'nothing'), txn.out_of_order)
        WHERE txn.high <> greatest(coalesce(txn.before_high, CASE WHEN txn.base_offset = 0 THEN '' ELSE txn.high END), txn.hi)
            OR txn.lo > txn.hi
            -- Unless its ids are in log_hashes (out_of_order), a search by range for its lowest id must find this row.
            OR (NOT txn.out_of_order AND txn.base_offset <> (
                SELECT n.base_offset FROM queen._next_range(txn.partition_id, txn.txns_start, txn.lo) n))
        UNION ALL
        SELECT 'id range', format('%s of %s hashes are missing from log_hashes', count(*), txn.slots)
        FROM (SELECT unnest(txn.hashes) AS hash, generate_subscripts(txn.hashes, 1) AS slot WHERE txn.out_of_order) u
        WHERE NOT EXISTS (
            SELECT FROM queen.log_hashes h
            WHERE h.partition_id = txn.partition_id AND h.hash = u.hash AND h."offset" = txn.base_offset + u.slot - 1
            OFFSET 0)
        HAVING count(*) > 0
    ) violation
$$;
