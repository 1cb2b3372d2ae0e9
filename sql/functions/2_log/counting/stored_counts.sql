-- Counting a queue reads each of its unfinished partitions. After an outage there can be millions, just when operators
-- need the counts. The routes then return those of the last statistics refresh, and say that they are approximate.

-- Counts a queue's partitions that were written since a time, up to one more than _max_counted_partitions.
CREATE OR REPLACE FUNCTION queen._count_written(p_queue_id uuid, p_since timestamptz) RETURNS bigint
LANGUAGE plpgsql STABLE STRICT AS $$
BEGIN
    RETURN (
        SELECT count(*) FROM (
            SELECT FROM queen.log_partitions p
            WHERE p.queue_id = p_queue_id AND p.last_write_at >= queen._watermark_bound(p_since)
            ORDER BY p.last_write_at LIMIT queen._max_counted_partitions()::bigint + 1) x);
END $$;

/*
 * Returns those of the given queues whose stored counts a reader should use, so that the others together have at most
 * _max_counted_partitions to read. It chooses the largest, and none that has never been counted. Nor does it choose one
 * that had nothing pending, because a program that has pushed since then would conclude that its messages are finished.
 *
 * Bounds:    for each queue as _count_written, and as _ranges.
 */
CREATE OR REPLACE FUNCTION queen._too_large_to_count(p_queue_ids uuid[]) RETURNS SETOF uuid
LANGUAGE plpgsql STABLE ROWS 10 AS $$
DECLARE
    v_max integer := queen._max_counted_partitions();
BEGIN
    RETURN QUERY
    WITH counted AS MATERIALIZED (
        -- The queues that had pending messages. child_count is their number of partitions at the last refresh.
        SELECT s.queue_id, s.child_count, queen._count_written(s.queue_id, s.last_computed_at) AS written
        FROM unnest(p_queue_ids) q (id)
        CROSS JOIN LATERAL (SELECT * FROM queen.stats x WHERE x.stat_type = 'queue' AND x.stat_key = q.id::text OFFSET 0) s
        WHERE s.pending_messages > 0
    ), sized AS MATERIALIZED (
        -- The partitions that an exact count of each would read: those of the ranges that are not current. All partitions are assumed
        -- if it has no ranges, or is over the limit anyway. The WHERE clause skips this if all queues fit together.
        SELECT c.queue_id, greatest(c.written, CASE
            WHEN NOT queen._has_ranges(c.queue_id) OR c.written > v_max OR v_max < (
                SELECT sum((x.counts -> 'partitions')::bigint) FROM queen.counted_ranges x WHERE x.queue_id = c.queue_id AND NOT x.finished)
            THEN c.child_count
            ELSE (SELECT sum(coalesce(((r.stored).counts -> 'partitions')::bigint, (r.stored).size))
                  FROM queen._ranges(c.queue_id) r WHERE NOT r.is_current) END) AS partitions
        FROM counted c
        WHERE (SELECT sum(x.child_count + x.written) FROM counted x) > v_max
    )
    -- Add up the queues from the smallest, and return those beyond the limit.
    SELECT x.queue_id
    FROM (SELECT z.queue_id, sum(z.partitions) OVER (ORDER BY z.partitions, z.queue_id) AS up_to_here FROM sized z) x
    WHERE x.up_to_here > v_max;
END $$;

/*
 * Returns the stored counts of a queue's groups, without those that have been deleted since the refresh. A group that has
 * subscribed since then has all messages pending, unless it reads only new ones.
 *
 * Bounds:    the groups of the queue.
 */
CREATE OR REPLACE FUNCTION queen._stored_groups(p_queue_id uuid) RETURNS SETOF queen.group_stats
LANGUAGE plpgsql STABLE ROWS 2 AS $$
BEGIN
    RETURN QUERY
    SELECT g.* FROM queen.group_stats g
    WHERE g.queue_id = p_queue_id AND (NOT g.registered OR queen._subscribed_groups(p_queue_id, g.consumer_group) <> '{}')
    UNION ALL
    -- The subscriptions to the whole queue that have no stored counts yet.
    SELECT p_queue_id, m.consumer_group, true AS registered, 0::bigint AS partitions,
        coalesce(least(s.child_count, s.total_messages), 0)::bigint AS lagging_partitions,
        coalesce(s.total_messages, 0)::bigint AS lag, NULL::timestamptz AS oldest_pending_at, 0::bigint AS stuck_partitions,
        0::bigint AS leases, 0::bigint AS consumed, 0::double precision AS consumed_per_second
    FROM queen.consumer_groups_metadata m
    LEFT JOIN queen.stats s ON s.queue_id = p_queue_id AND m.subscription_mode <> 'new'
    WHERE m.queue_id = p_queue_id AND m.partition_name = '' AND m.namespace = '' AND m.task = ''
      AND NOT EXISTS (SELECT FROM queen.group_stats g WHERE g.queue_id = p_queue_id AND g.consumer_group = m.consumer_group);
END $$;

-- Returns the totals of log_queue_depth_v1 from the stored counts, and the group, which by default is the slowest. The
-- counts of a group have leases instead of leased messages.
CREATE OR REPLACE FUNCTION queen._stored_depth(
    p_queue_id uuid,
    p_group text,
    OUT pending bigint,
    OUT processing bigint,
    OUT partitions_pending bigint,
    OUT consumer_group text
)
LANGUAGE plpgsql STABLE AS $$
DECLARE
    r_queue queen.stats := (SELECT s FROM queen.stats s WHERE s.queue_id = p_queue_id);
    r_group queen.group_stats := (
        SELECT g FROM queen._stored_groups(p_queue_id) g WHERE queen._matches_group(g.consumer_group, p_group)
        ORDER BY g.consumer_group = '__QUEUE_MODE__', g.lagging_partitions DESC LIMIT 1); -- named groups before queue mode
BEGIN
    -- A group without stored counts has all messages pending. Only the queue has a count of leased messages, which a group with any
    -- lease reports as its own.
    pending := CASE WHEN p_group IS NULL THEN r_queue.pending_messages ELSE coalesce(r_group.lag, r_queue.total_messages) END;
    processing := CASE WHEN p_group IS NULL OR r_group.leases > 0 THEN least(r_queue.processing_messages, pending) ELSE 0 END;
    partitions_pending := least(coalesce(r_group.lagging_partitions, r_queue.child_count), pending);
    consumer_group := r_group.consumer_group;
END $$;
