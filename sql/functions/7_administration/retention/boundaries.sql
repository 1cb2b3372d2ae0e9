-- These functions find where each rule stops in one partition. They are inlined, so that one statement can examine many
-- partitions without starting a function for each.

/*
 * Returns the offset where an age rule stops: the base of the first segment from p_from that is not older than
 * p_before. If the first p_max_rows segments are all older, returns the base of the next one, or head + 1. Stopping
 * at the first recent segment ensures that deletion never leaves a gap.
 *
 * Bounds:    p_max_rows + 1 index entries.
 */
CREATE OR REPLACE FUNCTION queen._boundary_by_age(p_partition_id uuid, p_from bigint, p_head bigint, p_before timestamptz, p_max_rows integer)
RETURNS TABLE (boundary bigint)
LANGUAGE sql STABLE AS $$
    SELECT coalesce((
        SELECT x.base_offset
        FROM (
            SELECT s.base_offset, s.created_at, row_number() OVER (ORDER BY s.base_offset ROWS UNBOUNDED PRECEDING) AS n
            FROM queen.log_segments s
            WHERE s.partition_id = p_partition_id AND s.base_offset >= p_from
            ORDER BY s.base_offset LIMIT p_max_rows + 1
        ) x
        WHERE x.created_at >= p_before OR x.n > p_max_rows
        ORDER BY x.base_offset LIMIT 1), p_head + 1)
    OFFSET 0 -- compute it once
$$;

-- Returns the base of the segment that contains an offset, or the offset itself if it is past the head.
CREATE OR REPLACE FUNCTION queen._boundary_at(p_partition_id uuid, p_log_start bigint, p_offset bigint) RETURNS TABLE (boundary bigint)
LANGUAGE sql STABLE AS $$
    SELECT coalesce((
        SELECT CASE WHEN s.end_offset >= p_offset THEN s.base_offset END FROM queen.log_segments s
        WHERE s.partition_id = p_partition_id AND s.base_offset >= p_log_start AND s.base_offset <= p_offset
        ORDER BY s.base_offset DESC LIMIT 1), p_offset)
$$;

/*
 * Returns the lowest offset from p_from to p_to that a group has finished since p_before, or whose result a check has yet to
 * read, or NULL. Only the queue of a task keeps its jobs for a time after their end; the others count from the push.
 *
 * Bounds:    the outcomes in the range.
 */
CREATE OR REPLACE FUNCTION queen._first_recently_ended(p_partition_id uuid, p_from bigint, p_to bigint, p_before timestamptz)
RETURNS TABLE (at bigint)
LANGUAGE sql STABLE AS $$
    -- A check is a request to read the result of a child job. One that is never due watches a dead letter, and does not count.
    SELECT least(min(greatest(o.first_offset, p_from)), (
        SELECT w.watched_offset FROM queen.job_checks w
        WHERE w.watched_id = p_partition_id AND w.watched_offset BETWEEN p_from AND p_to AND isfinite(w.due_at) ORDER BY w.watched_offset LIMIT 1))
    FROM queen.log_consumers c
    CROSS JOIN LATERAL (
        -- Each group's first recent outcome. One covers the run from first_offset to offset. The search also stops at the run that
        -- reaches p_to, which WHERE then drops if it is old.
        SELECT coalesce(x.first_offset, x."offset") AS first_offset, x.finished_at FROM queen.log_outcomes x
        WHERE x.partition_id = p_partition_id AND x.consumer_group = c.consumer_group AND x."offset" >= p_from
          AND (x.finished_at >= p_before OR x."offset" >= p_to)
        ORDER BY x."offset" LIMIT 1
    ) o
    WHERE c.partition_id = p_partition_id AND o.finished_at >= p_before AND o.first_offset <= p_to
$$;

/*
 * Counts the segments, frames, bytes and unread frames in a range of whole segments. A frame is unread if it is so
 * for any group, idle or not, or if no group reads the partition.
 *
 * Bounds:    the segments and open messages in the range.
 */
CREATE OR REPLACE FUNCTION queen._count_cut(p_partition_id uuid, p_queue_id uuid, p_rule text, p_from bigint, p_to bigint)
RETURNS SETOF queen.retention_cut_row
LANGUAGE sql STABLE AS $$
    -- The unread frames are those after the slowest cursor (t.unread), and the open messages at or below it.
    SELECT p_rule, p_from, p_to, t.segments, t.frames, t.bytes, t.unread + CASE WHEN c.open_groups IS NULL THEN 0 ELSE (
        SELECT count(DISTINCT m."offset")
        FROM unnest(c.open_groups) g (name)
        CROSS JOIN LATERAL (
            SELECT x."offset" FROM queen.log_open_messages x
            WHERE x.partition_id = p_partition_id AND x.consumer_group = g.name AND x."offset" BETWEEN p_from AND least(p_to - 1, c.slowest)
            OFFSET 0
        ) m) END AS unread, false AS clipped
    FROM (
        -- slowest is -1 without a group. A cursor has open messages only if its next_due is set.
        SELECT coalesce(min(g.committed), -1) AS slowest, array_agg(g.consumer_group) FILTER (WHERE g.next_due IS NOT NULL) AS open_groups
        FROM queen._read_positions(p_partition_id, p_queue_id) g
    ) c
    CROSS JOIN LATERAL (
        SELECT count(*)::integer AS segments, coalesce(sum(s.frames), 0) AS frames, coalesce(sum(s.bytes), 0)::bigint AS bytes,
            coalesce(sum(CASE
                WHEN s.base_offset > c.slowest THEN s.frames
                WHEN s.end_offset <= c.slowest THEN 0
                WHEN s.offsets IS NULL THEN s.end_offset - c.slowest -- the cursor is inside a segment that has all its frames
                ELSE (SELECT count(*) FROM unnest(s.offsets) o WHERE o > c.slowest) END), 0)::bigint AS unread
        FROM queen.log_segments s
        WHERE s.partition_id = p_partition_id AND s.base_offset >= p_from AND s.base_offset < p_to
    ) t
$$;
