/*
 * Returns the stored size and the segment count of the given queues, including empty ones. With p_scan it
 * reads the segments of all queues in sequence, which is faster if the given queues hold a large share of them.
 *
 * Bounds:    the visible segment rows, without reading payloads.
 */
CREATE OR REPLACE FUNCTION queen._measure_queues(p_queue_ids uuid[], p_scan boolean)
RETURNS TABLE (queue_id uuid, bytes bigint, segments bigint)
LANGUAGE sql STABLE AS $$
    SELECT q.id, coalesce(sum(g.size), 0)::bigint, count(g.size)
    FROM unnest(p_queue_ids) q (id)
    LEFT JOIN (
        -- OFFSET 0 measures the size at the scan, because a join may rewrite the array and change its size.
        SELECT p.queue_id, s.size
        FROM queen.log_partitions p
        JOIN (
            SELECT x.partition_id, x.base_offset,
                   pg_column_size(x.payloads) + coalesce(pg_column_size(x.headers), 0) AS size
            FROM queen.log_segments x OFFSET 0
        ) s ON s.partition_id = p.id AND s.base_offset >= p.log_start
        WHERE p_scan AND p.queue_id = ANY (p_queue_ids)
        UNION ALL
        SELECT p.queue_id, s.size
        FROM queen.log_partitions p
        CROSS JOIN LATERAL (
            SELECT pg_column_size(x.payloads) + coalesce(pg_column_size(x.headers), 0) AS size
            FROM queen.log_segments x
            WHERE x.partition_id = p.id AND x.base_offset >= p.log_start
            OFFSET 0
        ) s
        WHERE NOT p_scan AND p.queue_id = ANY (p_queue_ids)
    ) g ON g.queue_id = q.id
    GROUP BY q.id
$$;

/*
 * Returns the same as _measure_queues for queues with ranges. A range to which nothing was written keeps its
 * measurement until it is counted again, which replaces its row.
 *
 * Locks:     the measured ranges, SKIP LOCKED, after all are measured.
 * Bounds:    the queues' ranges, and the visible segment rows of those that have changed or have no measurement.
 */
CREATE OR REPLACE FUNCTION queen._measure_ranges(p_queue_ids uuid[])
RETURNS TABLE (queue_id uuid, bytes bigint, segments bigint)
LANGUAGE sql VOLATILE AS $$
    -- is_unwritten: nothing has been written to the range since its count. is_known: it also has a measurement, which still holds.
    -- is_new: it has none, so the fresh one is stored.
    WITH measured AS MATERIALIZED (
        SELECT queue.id, (ranges.stored).first_id, (ranges.stored).counted_at,
            writes.is_unwritten AND NOT earlier.is_known AS is_new,
            CASE WHEN earlier.is_known THEN (ranges.stored).retained_bytes ELSE fresh.bytes END AS bytes,
            CASE WHEN earlier.is_known THEN (ranges.stored).segments ELSE fresh.segments END AS segments
        FROM unnest(p_queue_ids) queue (id)
        CROSS JOIN LATERAL queen._ranges(queue.id) ranges
        CROSS JOIN LATERAL (SELECT ranges.is_current OR (ranges.stored).row_versions IS NOT NULL AS is_unwritten) writes
        CROSS JOIN LATERAL (SELECT writes.is_unwritten AND (ranges.stored).segments IS NOT NULL AS is_known) earlier
        CROSS JOIN LATERAL (
            SELECT coalesce(sum(s.bytes), 0) AS bytes, coalesce(sum(s.segments), 0) AS segments
            FROM queen._range_partitions(queue.id, (ranges.stored).first_id, ranges.next_id) p
            CROSS JOIN LATERAL queen._stored(p.id, p.log_start) s
            WHERE NOT earlier.is_known
        ) fresh
    ), kept AS (
        UPDATE queen.counted_ranges r SET retained_bytes = m.bytes, segments = m.segments
        FROM measured m
        WHERE m.is_new AND r.queue_id = m.id AND r.first_id = m.first_id AND r.ctid = (
            SELECT x.ctid FROM queen.counted_ranges x
            WHERE x.queue_id = m.id AND x.first_id = m.first_id AND x.counted_at = m.counted_at FOR UPDATE SKIP LOCKED)
    )
    SELECT m.id, sum(m.bytes)::bigint, sum(m.segments)::bigint FROM measured m GROUP BY m.id
$$;
