/*
 * Counts the segments, frames, bytes and unread frames in a range of whole segments. A frame is unread if it is so
 * for any group, idle or not, or if no group reads the partition.
 *
 * Bounds:    the segments and open messages in the range.
 */
CREATE OR REPLACE FUNCTION queen._measure_cut(
    p_partition_id uuid,
    p_rule text,
    p_from bigint,
    p_to bigint
) RETURNS queen.retention_cut_row
LANGUAGE sql STABLE AS $$
    WITH counted AS (
        SELECT coalesce(min(g.committed), -1) AS slowest,
            array_agg(g.consumer_group) FILTER (WHERE g.next_due IS NOT NULL) AS open_groups
        FROM queen._owner(p_partition_id) o
        CROSS JOIN LATERAL queen._read_positions(p_partition_id, o.queue_id) g
    )
    SELECT ROW(
        p_rule, p_from, p_to, count(*)::integer, coalesce(sum(s.frames), 0)::bigint, coalesce(sum(s.bytes), 0)::bigint,
        coalesce(sum(CASE
            WHEN s.base_offset > c.slowest THEN s.frames
            WHEN s.end_offset <= c.slowest THEN 0
            WHEN s.offsets IS NULL THEN s.end_offset - c.slowest
            ELSE (SELECT count(*) FROM unnest(s.offsets) o WHERE o > c.slowest) END), 0)::bigint + (
                SELECT count(DISTINCT m."offset")
                FROM counted k
                CROSS JOIN LATERAL unnest(k.open_groups) g (name)
                CROSS JOIN LATERAL (
                    SELECT x."offset" FROM queen.log_open_messages x
                    WHERE x.partition_id = p_partition_id AND x.consumer_group = g.name
                      AND x."offset" BETWEEN p_from AND least(p_to - 1, k.slowest)
                    OFFSET 0
                ) m),
        false)::queen.retention_cut_row
    FROM queen.log_segments s
    CROSS JOIN counted c
    WHERE s.partition_id = p_partition_id AND s.base_offset >= p_from AND s.base_offset < p_to
$$;
