/*
 * Returns the uncompressed size of a partition, computed from its cumulative byte counts.
 *
 * Bounds:    one segment lookup if retention has deleted from the partition.
 */
CREATE OR REPLACE FUNCTION queen._partition_size(
    p_partition_id uuid,
    p_log_start bigint,
    p_head_cum bigint,
    p_removed_bytes bigint
) RETURNS TABLE (bytes bigint)
LANGUAGE sql STABLE AS $$
    -- All bytes ever pushed, less those that compaction has removed and those before the first retained segment. If retention has
    -- left no segment, the subquery is NULL and the size is 0.
    SELECT coalesce(p_head_cum - p_removed_bytes - CASE WHEN p_log_start = 0 THEN 0 ELSE (
        SELECT s.cum_bytes - s.orig_bytes
        FROM queen.log_segments s
        WHERE s.partition_id = p_partition_id AND s.base_offset >= p_log_start
        ORDER BY s.base_offset
        LIMIT 1) END, 0)
$$;
