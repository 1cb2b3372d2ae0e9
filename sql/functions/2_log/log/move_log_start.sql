/*
 * Advances the log start of each partition, which hides everything below it. The start never moves back, past the head
 * or into a segment. If no segment remains, the head is saved in the partition row. removed_frames and removed_bytes
 * decrease by what compaction had removed from the hidden segments. With p_reclaimed the caller deletes their rows, and
 * otherwise _reclaim_prefix does so later, outside the lock.
 *
 * Locks:     the caller must have locked the partition rows in an earlier statement.
 * Isolation: READ COMMITTED.
 * Bounds:    for each partition, three index lookups and one update; after compaction, also a scan of the hidden segments.
 */
CREATE OR REPLACE FUNCTION queen._move_log_starts(p_partition_ids uuid[], p_new_starts bigint[], p_reclaimed boolean) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    -- first_kept is the segment at the new start. Its columns are NULL if the partition becomes empty.
    UPDATE queen.log_partitions p
    SET log_start = moved.log_start,
        reclaimed_to = CASE WHEN p_reclaimed THEN moved.log_start ELSE p.reclaimed_to END,
        oldest_live_at = first_kept.created_at,
        removed_frames = CASE WHEN first_kept.base_offset IS NULL THEN 0 ELSE p.removed_frames - coalesce(removed.frames, 0) END,
        removed_bytes = CASE WHEN first_kept.base_offset IS NULL THEN 0 ELSE p.removed_bytes - coalesce(removed.bytes, 0) END,
        last_offset = CASE WHEN first_kept.base_offset IS NULL THEN head.head_offset ELSE p.last_offset END,
        last_stamp = CASE WHEN first_kept.base_offset IS NULL THEN head.head_stamp ELSE p.last_stamp END,
        last_cum = CASE WHEN first_kept.base_offset IS NULL THEN head.head_cum ELSE p.last_cum END,
        settled = p.settled OR first_kept.base_offset IS NULL
    FROM unnest(p_partition_ids, p_new_starts) request (id, new_start)
    CROSS JOIN LATERAL (SELECT * FROM queen.partition_head x WHERE x.id = request.id AND x.log_start < request.new_start OFFSET 0) head
    LEFT JOIN LATERAL (
        SELECT s.base_offset, s.created_at FROM queen.log_segments s
        WHERE request.new_start <= head.head_offset AND s.partition_id = head.id
          AND s.base_offset BETWEEN head.log_start AND request.new_start
        ORDER BY s.base_offset DESC LIMIT 1
    ) first_kept ON true
    -- What compaction had removed from the segments that become hidden.
    CROSS JOIN LATERAL (
        SELECT sum(s.end_offset - s.base_offset + 1 - s.frames) AS frames, sum(s.orig_bytes - s.bytes) AS bytes FROM queen.log_segments s
        WHERE head.removed_frames > 0 AND s.partition_id = head.id AND s.base_offset >= head.log_start
          AND s.base_offset < first_kept.base_offset
    ) removed
    CROSS JOIN LATERAL (
        SELECT greatest(head.log_start, coalesce(first_kept.base_offset, head.head_offset + 1)) AS log_start,
            (SELECT x.ctid FROM queen.log_partitions x WHERE x.id = head.id) AS row -- the row to update
        OFFSET 0
    ) moved
    WHERE p.ctid = moved.row;
END $$;

-- Advances the log start of one partition as _move_log_starts does, and returns it.
CREATE OR REPLACE FUNCTION queen._move_log_start(p_partition_id uuid, p_new_start bigint) RETURNS bigint
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    PERFORM queen._move_log_starts(ARRAY[p_partition_id], ARRAY[p_new_start], p_reclaimed => false);
    RETURN (SELECT p.log_start FROM queen.log_partitions p WHERE p.id = p_partition_id);
END $$;
