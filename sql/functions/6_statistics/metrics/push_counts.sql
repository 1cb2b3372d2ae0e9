-- Servers report the messages that they store, but not those that are pushed through SQL, as in an application's
-- transaction. The statistics refresh sees all of them in the offsets, but misses some when partitions are deleted. Neither
-- total is ever too high, so the metrics follow the higher one, and no message counts twice whichever sees it first.
--
-- In push_counts, stored is the total of the refresh, and reported that of the servers. counted is what the metrics have so far,
-- and added what the latest flush has added to that.

/*
 * Adds the messages that were stored since the previous count. Call it before the new counts are stored.
 *
 * Locks:     the caller holds the task's advisory lock; push_counts by queue id.
 * Bounds:    one row per queue.
 */
CREATE OR REPLACE FUNCTION queen._add_stored_pushes(r_counts queen.queue_count_row[]) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    INSERT INTO queen.push_counts AS p (queue_id, stored)
    SELECT c.queue_id, c.pushed - s.pushed_total
    FROM unnest(r_counts) c JOIN queen.stats s ON s.queue_id = c.queue_id
    WHERE c.pushed > s.pushed_total
    ORDER BY c.queue_id
    ON CONFLICT (queue_id) DO UPDATE SET stored = p.stored + excluded.stored;
    DELETE FROM queen.push_counts p WHERE p.ctid = ANY (ARRAY(
        SELECT x.ctid FROM queen.push_counts x WHERE NOT EXISTS (SELECT FROM queen.queues q WHERE q.id = x.queue_id)
        FOR UPDATE SKIP LOCKED));
END $$;

/*
 * Adds the pushes in a server's counters. Returns further counters with the difference between those and what the metrics
 * must gain, also for the queues in p_uncounted.
 *
 * Locks:     the caller holds the queues. Then push_counts by queue id.
 * Bounds:    one row per queue.
 */
CREATE OR REPLACE FUNCTION queen._add_reported_pushes(r_counters queen.queue_lag_metrics[], p_uncounted uuid[])
RETURNS queen.queue_lag_metrics[]
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_differences queen.queue_lag_metrics[];
BEGIN
    WITH flushed AS MATERIALIZED (
        SELECT u.queue_id, sum(u.messages)::bigint AS messages
        FROM (
            SELECT c.queue_id, c.push_message_count AS messages FROM unnest(r_counters) c WHERE c.push_message_count > 0
            UNION ALL
            SELECT x.id, 0 FROM unnest(p_uncounted) x (id) WHERE (SELECT true FROM queen.queues q WHERE q.id = x.id)
        ) u
        GROUP BY u.queue_id
    ), counted AS (
        INSERT INTO queen.push_counts AS p (queue_id, reported, counted, added)
        SELECT f.queue_id, f.messages, f.messages, f.messages FROM flushed f ORDER BY f.queue_id
        ON CONFLICT (queue_id) DO UPDATE
        SET reported = p.reported + excluded.reported, counted = greatest(p.stored, p.reported + excluded.reported),
            added = greatest(p.stored, p.reported + excluded.reported) - p.counted
        RETURNING p.queue_id, p.added
    )
    -- Only queue_id, push_message_count (the difference) and partition_count (the last field) have a value.
    SELECT array_agg(ROW(NULL, c.queue_id, 0, 0, c.added - f.messages, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0,
        (SELECT s.child_count FROM queen.stats s WHERE s.queue_id = c.queue_id))::queen.queue_lag_metrics)
    INTO r_differences
    FROM counted c JOIN flushed f USING (queue_id)
    WHERE c.added <> f.messages;
    RETURN r_differences;
END $$;
