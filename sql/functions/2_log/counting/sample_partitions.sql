/*
 * Returns a queue's ranges except those that begin at p_skipped, with the stored counts of p_group, or of all groups.
 *
 * place is the order in which to examine them: those with stuck partitions, and then in turn the one with the oldest
 * pending message and the newest. The counts of a backlog can be minutes old, and consumers may have finished its oldest
 * ranges since.
 *
 * Bounds:    the queue's ranges.
 */
CREATE OR REPLACE FUNCTION queen._ranked_ranges(p_queue_id uuid, p_group text, p_skipped uuid[])
RETURNS TABLE (first_id uuid, next_id uuid, partitions bigint, pending bigint, leases bigint, place bigint)
LANGUAGE plpgsql STABLE ROWS 10 AS $$
BEGIN
    RETURN QUERY
    SELECT o.first_id, o.next_id, o.partitions, o.pending, o.leases, row_number() OVER (ORDER BY o.is_stuck DESC, o.turn, o.first_id)
    FROM (
        SELECT r.first_id, r.next_id, r.partitions, s.pending, s.leases, s.is_stuck,
            -- Each range is ranked both by its oldest pending message and by being new. Taking the lower rank alternates between the
            -- two.
            least(row_number() OVER (ORDER BY s.oldest_at, r.first_id), row_number() OVER (ORDER BY r.first_id DESC)) AS turn
        FROM (
            SELECT x.first_id, x.groups, coalesce((x.counts -> 'partitions')::bigint, x.size) AS partitions,
                lead(x.first_id, 1, 'ffffffff-ffff-ffff-ffff-ffffffffffff') OVER (ORDER BY x.first_id) AS next_id
            FROM queen.counted_ranges x WHERE x.queue_id = p_queue_id
        ) r
        CROSS JOIN LATERAL (
            SELECT count(*) FILTER (WHERE g.stuck_partitions > 0) > 0 AS is_stuck, min(g.oldest_pending_at) AS oldest_at,
                coalesce(sum(g.lag), 0)::bigint AS pending, coalesce(sum(g.leases), 0)::bigint AS leases
            FROM jsonb_populate_recordset(NULL::queen.group_stats, r.groups) g
            WHERE p_group IS NULL OR g.consumer_group = p_group
        ) s
        WHERE r.first_id <> ALL (p_skipped)
    ) o;
END $$;

/*
 * Returns the partitions of _ranked_ranges in their order, but at most one more than p_max_partitions. The additional
 * one tells the caller that the result is partial.
 *
 * Bounds:    the queue's ranges, and the partitions of all queues in those that it reaches.
 * Raises:    QN400 if p_max_partitions is not positive.
 */
CREATE OR REPLACE FUNCTION queen._sample_partitions(
    p_queue_id uuid,
    p_group text,
    p_skipped uuid[],
    p_max_partitions bigint
) RETURNS SETOF queen.partition_head
LANGUAGE plpgsql STABLE ROWS 100 AS $$
BEGIN
    IF p_max_partitions < 1 THEN
        PERFORM queen._raise('QN400', 'maxPartitions must be at least 1', 'maxPartitions');
    ELSIF NOT queen._has_ranges(p_queue_id) THEN
        RETURN QUERY
        SELECT h.* FROM queen.partition_head h WHERE h.queue_id = p_queue_id ORDER BY h.name LIMIT p_max_partitions + 1;
        RETURN;
    END IF;
    RETURN QUERY
    SELECT h.*
    FROM (SELECT * FROM queen._ranked_ranges(p_queue_id, p_group, p_skipped) r ORDER BY r.place OFFSET 0) o
    CROSS JOIN LATERAL queen._range_partitions(p_queue_id, o.first_id, o.next_id) h
    LIMIT p_max_partitions + 1;
END $$;
