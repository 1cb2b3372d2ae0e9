-- A job stays retrying until its next attempt begins. Only its back-off keeps it from being ready: if a job whose back-off
-- or lease has ended were not ready, an autoscaler that has stopped the last worker would never start one for it.

-- Counts the messages between two offsets that are retrying for any of the groups of _counted_positions, and those of
-- them that are in a back-off.
CREATE OR REPLACE FUNCTION queen._count_retrying(p_partition_id uuid, p_queue_id uuid, p_group text, p_from bigint, p_to bigint)
RETURNS TABLE (retrying bigint, backing_off bigint)
LANGUAGE plpgsql STABLE ROWS 1 AS $$
BEGIN
    RETURN QUERY
    SELECT (SELECT sum(upper(u) - lower(u)) FROM unnest(x.offsets) u)::bigint,
        (SELECT sum(upper(u) - lower(u)) FROM unnest(x.waiting) u)::bigint
    FROM (
        -- offsets are the retrying messages. waiting is their intersection (*) with those whose time has not come: all above a
        -- cursor that is in a back-off, and the open messages that are not due.
        SELECT range_agg(s.offsets) AS offsets, range_agg(s.offsets * (
            SELECT coalesce(range_agg(w.offsets), '{}')
            FROM (
                SELECT queen._offsets(k.committed + 1, p_to) FROM queen.log_consumers k
                WHERE k.partition_id = p_partition_id AND k.consumer_group = g.consumer_group AND k.retry_at > statement_timestamp()
                UNION ALL
                SELECT queen._offsets(m."offset", m."offset") FROM queen.log_open_messages m
                WHERE m.partition_id = p_partition_id AND m.consumer_group = g.consumer_group AND m.due_at > statement_timestamp()
            ) w (offsets))) AS waiting
        FROM queen._counted_positions(p_partition_id, p_queue_id, p_group) g,
            queen._states(p_partition_id, g.consumer_group, p_from, p_to, statement_timestamp()) s
        WHERE s.state = 'retrying'
    ) x;
END $$;

/*
 * Estimates the sums of _count_retrying for a group in a queue with ranges. They cannot be stored, because a back-off ends
 * without a write.
 *
 * It takes evenly spaced points in the stored pending messages, and counts the ranges in which they lie. Each then stands
 * for the pending messages between two points. A range with more than that always has a point, and stands for itself.
 *
 * Bounds:    the queue's ranges, and the cursors and open messages in a range for each 1,000 of _max_counted_partitions.
 */
CREATE OR REPLACE FUNCTION queen._estimate_retrying(p_queue_id uuid, p_group text, OUT retrying bigint, OUT backing_off bigint)
LANGUAGE plpgsql STABLE AS $$
BEGIN
    SELECT coalesce(sum(c.retrying * r.weight), 0), coalesce(sum(c.backing_off * r.weight), 0) INTO retrying, backing_off
    FROM (
        SELECT x.first_id, x.next_id, greatest(x.spacing / x.pending, 1) AS weight
        FROM (
            SELECT y.first_id, y.next_id, y.pending, sum(y.pending) OVER (ORDER BY y.first_id) AS up_to_here,
                sum(y.pending) OVER () / ceil(queen._max_counted_partitions() / 1000.0) AS spacing
            FROM queen._ranked_ranges(p_queue_id, p_group, '{}') y WHERE p_group IS NOT NULL AND y.pending > 0
        ) x
        -- A point lies in the range if the running sum, in units of the spacing, rounds to another number after it than before it.
        WHERE round(x.up_to_here / x.spacing) > round((x.up_to_here - x.pending) / x.spacing)
    ) r
    CROSS JOIN LATERAL (
        SELECT f.partition_id, count(*) AS retrying, count(*) FILTER (WHERE f.due_at > statement_timestamp()) AS backing_off
        FROM (
            -- Ordered: a cursor without a live lease whose next message has been tried, or that is in a back-off.
            SELECT k.partition_id, k.retry_at FROM queen.log_consumers k
            WHERE k.partition_id >= r.first_id AND k.partition_id < r.next_id AND k.consumer_group = p_group
              AND (k.lease_expires_at > statement_timestamp()) IS NOT TRUE
              AND (greatest(k.attempt_offset, k.attempt_end) > k.committed OR k.retry_at > statement_timestamp())
            UNION ALL
            -- Unordered: an open message in a back-off, or a due one that has been tried. While it is leased, due_at is the lease's
            -- end.
            SELECT m.partition_id, m.due_at FROM queen.log_open_messages m
            WHERE m.partition_id >= r.first_id AND m.partition_id < r.next_id AND m.consumer_group = p_group
              AND CASE WHEN m.due_at > statement_timestamp() THEN m.lease_id IS NULL ELSE m.attempts > 0 OR m.last_error IS NOT NULL END
        ) f (partition_id, due_at)
        GROUP BY f.partition_id
    ) c
    WHERE (SELECT p.queue_id FROM queen.log_partitions p WHERE p.id = c.partition_id) = p_queue_id;
END $$;
