/*
 * Counts one range of a queue; see ranges.sql. Groups that have neither a cursor nor a lag in it are left out.
 *
 * Isolation: any; one snapshot.
 * Bounds:    the partitions of all queues in the range, with their cursors, open messages and dead letters.
 */
CREATE OR REPLACE FUNCTION queen._count_range(p_queue_id uuid, p_first_id uuid, p_next_id uuid, p_at timestamptz)
RETURNS queen.counted_ranges
LANGUAGE plpgsql STABLE
SET enable_mergejoin = off AS $$
DECLARE
    r_counted record;
    r_counts queen.queue_count_row;
    r_range queen.counted_ranges;
    v_leases bigint;
BEGIN
    SELECT * INTO r_counted FROM queen._count_queues(ARRAY[p_queue_id], p_scan => true, p_at => p_at, p_first_id => p_first_id,
        p_next_id => p_next_id);
    r_counts := r_counted.queues[1];
    r_range.queue_id := p_queue_id;
    r_range.first_id := p_first_id;
    r_range.counted_at := p_at;
    r_range.subscriptions := queen._hash_subscriptions(p_queue_id);
    r_range.counts := jsonb_strip_nulls(to_jsonb(r_counts) - 'queue_id');
    SELECT coalesce(jsonb_agg(jsonb_strip_nulls(to_jsonb(g) - '{queue_id,registered,consumed_per_second}'::text[])), '[]'),
        r_counts.pending + r_counts.open_messages + coalesce(sum(g.lag + g.leases + g.stuck_partitions), 0) = 0, -- finished
        -- The size is the number of rows that a count reads. An open message counts as a tenth, because it needs no join.
        r_counts.partitions + r_counts.dead + r_counts.open_messages / 10 + coalesce(sum(g.partitions), 0),
        coalesce(sum(g.leases), 0)
    INTO r_range.groups, r_range.finished, r_range.size, v_leases
    FROM unnest(r_counted.groups) g WHERE g.partitions + g.lag > 0;
    -- The hash lets a later count skip an unfinished range. That is impossible with a lease, which ends without a write.
    r_range.row_versions := CASE WHEN NOT r_range.finished AND v_leases = 0
        THEN queen._hash_row_versions(p_first_id, p_next_id) END;
    r_range.received_by := CASE WHEN r_range.finished
        THEN queen._received_by(p_queue_id, p_first_id, p_next_id, r_counts.total) END;
    RETURN r_range;
END $$;

-- Returns the groups that have received all p_total messages of a finished range, so that each without an outcome is
-- completed.
CREATE OR REPLACE FUNCTION queen._received_by(p_queue_id uuid, p_first_id uuid, p_next_id uuid, p_total bigint)
RETURNS text[]
LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN ARRAY(
        SELECT c.consumer_group
        FROM queen._range_partitions(p_queue_id, p_first_id, p_next_id) p
        JOIN queen.log_consumers c ON c.partition_id = p.id
        -- No seek has skipped messages, and none of the stored ones is older than the group.
        WHERE c.partition_id >= p_first_id AND c.partition_id < p_next_id AND c.sought_past IS NULL
          AND c.first_received <= p.log_start
        GROUP BY c.consumer_group
        HAVING sum(p.head_offset - p.log_start + 1 - p.removed_frames) = p_total);
END $$;

-- Adds up the counts of all ranges of a queue. The result is that of _count_queues.
CREATE OR REPLACE FUNCTION queen._sum_ranges(p_queue_id uuid, r_ranges queen.counted_ranges[])
RETURNS TABLE (queues queen.queue_count_row[], groups queen.group_stats[])
LANGUAGE sql STABLE AS $$
    SELECT
        ARRAY(
            SELECT ROW(p_queue_id, sum(c.partitions), sum(c.total), sum(c.pending), sum(c.processing), sum(c.completed),
                sum(c.dead), min(c.oldest_pending_at), sum(c.pushed), sum(c.size_bytes), sum(c.open_messages),
                max(c.newest_message_at))::queen.queue_count_row
            FROM unnest(r_ranges) r
            CROSS JOIN LATERAL jsonb_populate_record(NULL::queen.queue_count_row, r.counts) c),
        ARRAY(
            SELECT ROW(p_queue_id, g.consumer_group, bool_or(g.registered), sum(g.partitions), sum(g.lagging_partitions),
                sum(g.lag), min(g.oldest_pending_at), sum(g.stuck_partitions), sum(g.leases), sum(g.consumed),
                /* consumed_per_second */ 0)::queen.group_stats
            FROM (
                SELECT c.consumer_group, false AS registered, c.partitions, c.lagging_partitions, c.lag,
                    c.oldest_pending_at, c.stuck_partitions, c.leases, c.consumed
                FROM unnest(r_ranges) r
                CROSS JOIN LATERAL jsonb_populate_recordset(NULL::queen.group_stats, r.groups) c
                UNION ALL
                -- The groups that are subscribed to the whole queue.
                SELECT m.consumer_group, true AS registered, 0 AS partitions, 0 AS lagging_partitions, 0 AS lag,
                    NULL AS oldest_pending_at, 0 AS stuck_partitions, 0 AS leases, 0 AS consumed
                FROM queen.consumer_groups_metadata m
                WHERE m.queue_id = p_queue_id AND m.partition_name = '' AND m.namespace = '' AND m.task = ''
            ) g
            GROUP BY g.consumer_group)
$$;
