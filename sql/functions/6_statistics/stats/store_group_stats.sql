/*
 * Replaces the groups of the counted and the deleted queues in queen.group_stats, and adds to their totals. Call it
 * before the counts of the queues are stored, because rates cover the time since their last_computed_at.
 *
 * Locks:     the caller holds the task's advisory lock.
 * Bounds:    reads all groups; writes only those that changed.
 */
CREATE OR REPLACE FUNCTION queen._store_group_stats(
    p_counted uuid[],
    p_deleted uuid[],
    r_groups queen.group_stats[],
    p_at timestamptz
) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    -- group_totals adds up the increases of consumed, so it never falls. In the joins, c is the new row and g the stored one.
    WITH counted AS MATERIALIZED (
        SELECT * FROM unnest(r_groups) u WHERE u.queue_id <> ALL (p_deleted)
    ),
    removed AS (
        DELETE FROM queen.group_stats g
        WHERE g.queue_id = ANY (p_counted || p_deleted)
          AND NOT EXISTS (SELECT FROM counted c WHERE c.queue_id = g.queue_id AND c.consumer_group = g.consumer_group)
        RETURNING g.queue_id, g.consumer_group
    ),
    removed_totals AS (
        DELETE FROM queen.group_totals t USING removed r WHERE t.queue_id = r.queue_id AND t.consumer_group = r.consumer_group
    ),
    totals AS (
        INSERT INTO queen.group_totals AS t (queue_id, consumer_group, consumed)
        SELECT c.queue_id, c.consumer_group, c.consumed - coalesce(g.consumed, 0)
        FROM counted c LEFT JOIN queen.group_stats g ON g.queue_id = c.queue_id AND g.consumer_group = c.consumer_group
        WHERE c.consumed > coalesce(g.consumed, 0)
        ON CONFLICT ON CONSTRAINT group_totals_pkey DO UPDATE SET consumed = t.consumed + excluded.consumed
    )
    INSERT INTO queen.group_stats
    SELECT
        c.queue_id, c.consumer_group, c.registered, c.partitions, c.lagging_partitions, c.lag, c.oldest_pending_at,
        c.stuck_partitions, c.leases, c.consumed,
        -- The first count of an old queue is a baseline, not traffic.
        CASE WHEN s.pushed_total IS NULL THEN 0
            ELSE greatest(c.consumed - coalesce(g.consumed, 0), 0) / queen._seconds_between(s.last_computed_at, p_at)
        END AS consumed_per_second
    FROM counted c
    LEFT JOIN queen.stats s ON s.queue_id = c.queue_id
    LEFT JOIN queen.group_stats g ON g.queue_id = c.queue_id AND g.consumer_group = c.consumer_group
    WHERE ROW(c.*) IS DISTINCT FROM ROW(g.*)
    ON CONFLICT ON CONSTRAINT group_stats_pkey DO UPDATE
    SET registered = EXCLUDED.registered, partitions = EXCLUDED.partitions,
        lagging_partitions = EXCLUDED.lagging_partitions, lag = EXCLUDED.lag,
        oldest_pending_at = EXCLUDED.oldest_pending_at,
        stuck_partitions = EXCLUDED.stuck_partitions, leases = EXCLUDED.leases, consumed = EXCLUDED.consumed,
        consumed_per_second = EXCLUDED.consumed_per_second;
END $$;
