/*
 * Returns the offset of the first stored message after a cursor, or the head + 1. A NULL cursor has read nothing.
 *
 * Bounds:    two index lookups, plus segments that compaction has emptied.
 */
CREATE OR REPLACE FUNCTION queen._next_offset(
    p_partition_id uuid,
    p_log_start bigint,
    p_head bigint,
    p_committed bigint
) RETURNS TABLE (at bigint)
LANGUAGE sql STABLE AS $$
    -- f.at is the first offset that could follow. Find the first segment with a frame at or after it, beginning with the one that
    -- covers it. Its column offsets is NULL unless frames have been removed.
    SELECT coalesce((
        SELECT coalesce((SELECT min(o) FROM unnest(s.offsets) o WHERE o >= f.at), greatest(s.base_offset, f.at))
        FROM queen.log_segments s
        WHERE s.partition_id = p_partition_id AND queen._last_offset(s) >= f.at AND s.base_offset >= (
            SELECT max(x.base_offset) FROM queen.log_segments x
            WHERE x.partition_id = p_partition_id AND x.base_offset <= f.at)
        ORDER BY s.base_offset
        LIMIT 1), p_head + 1)
    FROM (SELECT greatest(p_committed + 1, p_log_start) AS at) f
    OFFSET 0 -- compute it once
$$;
