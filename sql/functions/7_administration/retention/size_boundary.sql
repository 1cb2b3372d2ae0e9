/*
 * Returns the base of the first segment from which the log fits the size limits, and the limit that determined it.
 * The newest segment counts toward the size but is always kept. p_frames is the partition's message count; p_cum is
 * its cumulative byte count minus the bytes removed by compaction.
 *
 * Bounds:    p_max_rows segments from the log start.
 */
CREATE OR REPLACE FUNCTION queen._size_boundary(
    p_partition_id uuid,
    p_log_start bigint,
    p_frames bigint,
    p_cum bigint,
    p_max_bytes bigint,
    p_max_messages bigint,
    p_max_rows integer,
    OUT boundary bigint,
    OUT rule text
)
LANGUAGE sql STABLE AS $$
    WITH seg AS (
        SELECT s.base_offset, s.end_offset, s.frames, s.bytes, s.cum_bytes - s.orig_bytes AS before,
               row_number() OVER (ORDER BY s.base_offset) AS n
        FROM queen.log_segments s
        WHERE s.partition_id = p_partition_id AND s.base_offset >= p_log_start
        ORDER BY s.base_offset LIMIT p_max_rows + 1
    ), whole AS (
        -- The current size of the log. The bytes before its first segment have been deleted.
        SELECT p_frames AS frames, p_cum - (SELECT f.before FROM seg f WHERE f.n = 1) AS bytes
    ), rest AS (
        -- The size that remains if all earlier segments are deleted.
        SELECT s.base_offset, s.end_offset, s.n,
               w.frames - coalesce(sum(s.frames) OVER b, 0) AS frames,
               w.bytes - coalesce(sum(s.bytes) OVER b, 0) AS bytes
        FROM seg s CROSS JOIN whole w
        WINDOW b AS (ORDER BY s.base_offset ROWS BETWEEN UNBOUNDED PRECEDING AND 1 PRECEDING)
    ), last AS (
        SELECT max(r.base_offset) AS base_offset FROM rest r
    ), each AS (
        -- For each limit, the first segment from which the rest fits, or else the last that was read.
        SELECT coalesce(min(r.base_offset) FILTER (WHERE r.bytes <= p_max_bytes), max(l.base_offset)) AS by_bytes,
               coalesce(min(r.base_offset) FILTER (WHERE r.frames <= p_max_messages), max(l.base_offset)) AS by_messages
        FROM rest r CROSS JOIN last l
    )
    SELECT greatest(CASE WHEN p_max_bytes > 0 THEN e.by_bytes END, CASE WHEN p_max_messages > 0 THEN e.by_messages END),
           CASE WHEN p_max_bytes > 0 AND (coalesce(p_max_messages, 0) <= 0 OR e.by_bytes >= e.by_messages)
                THEN 'retention_bytes' ELSE 'retention_messages' END
    FROM each e
$$;
