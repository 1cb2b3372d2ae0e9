/*
 * Returns the current number of partitions and messages of a queue, and with p_with_size their size. This is cheaper
 * than _current_counts, because it reads no cursors. A queue that is too large to scan has its stored counts instead.
 *
 * Bounds:    the queue's ranges, and the partitions of all queues in those that are not current.
 */
CREATE OR REPLACE FUNCTION queen._queue_totals(
    p_queue_id uuid,
    p_with_size boolean DEFAULT false,
    OUT partitions bigint,
    OUT total bigint,
    OUT size_bytes bigint
)
LANGUAGE plpgsql STABLE AS $$
DECLARE
    v_has_ranges boolean := queen._has_ranges(p_queue_id);
BEGIN
    IF v_has_ranges AND EXISTS (SELECT FROM queen._too_large_to_scan(p_queue_id)) THEN
        SELECT s.child_count, s.total_messages, coalesce(s.size_bytes, 0) INTO partitions, total, size_bytes
        FROM queen.stats s WHERE s.queue_id = p_queue_id;
        RETURN;
    END IF;
    SELECT count(*), coalesce(sum(greatest(h.head_offset - h.log_start + 1 - h.removed_frames, 0)), 0),
        coalesce(sum((SELECT z.bytes FROM queen._partition_size(h.id, h.log_start, h.head_cum, h.removed_bytes) z))
            FILTER (WHERE p_with_size AND h.head_offset >= h.log_start), 0)
    INTO partitions, total, size_bytes
    FROM queen._unfinished_partitions(p_queue_id) h;
    IF v_has_ranges THEN
        SELECT partitions + coalesce(sum(((r.stored).counts -> 'partitions')::bigint), 0),
            total + coalesce(sum(((r.stored).counts -> 'total')::bigint), 0),
            size_bytes + coalesce(sum(((r.stored).counts -> 'size_bytes')::bigint) FILTER (WHERE p_with_size), 0)
        INTO partitions, total, size_bytes
        FROM queen._ranges(p_queue_id) r WHERE r.is_current;
    END IF;
END $$;
