-- Returns the interval of the periodic statistics refresh.
CREATE OR REPLACE FUNCTION queen._refresh_interval() RETURNS interval
LANGUAGE sql STABLE AS $$
    SELECT queen._maintenance_period(coalesce(
        (SELECT l.period_ms FROM queen.maintenance_leases l WHERE l.task = 'stats_refresh'), 10000))
$$;

-- Reports whether a periodic refresh should be left out. Each refresh examines and rewrites one row per queue, even if
-- nothing has changed, so it runs only once in as many intervals as there are thousands of queues.
CREATE OR REPLACE FUNCTION queen._refresh_is_early(p_at timestamptz) RETURNS boolean
LANGUAGE sql STABLE AS $$
    -- Subtracting 0.5 rounds to the nearest interval. A previous refresh in the future means that the clock has stepped back.
    SELECT (q.queues > 1000 AND p_at >= s.at
        AND p_at - s.at < queen._refresh_interval() * (q.queues / 1000.0 - 0.5)) IS TRUE
    FROM (SELECT count(*) AS queues FROM queen.queues x WHERE x.deleted_at IS NULL) q
    CROSS JOIN (
        SELECT max(x.prev_snapshot_at) AS at FROM queen.stats x WHERE x.stat_type = 'system' AND x.stat_key = 'global'
    ) s
$$;

/*
 * Decides which queues a refresh counts (all with p_all), and which of the others are outdated.
 *
 * Counting a queue reads its partitions, cursors, open messages and dead letters, except in finished ranges, so the
 * changed queues share an average of 100,000 such rows per refresh interval. An open message counts as a tenth, because
 * it needs no join.
 *
 * A queue waits as long as it would take to count it if all changed queues were counted side by side at that rate. A
 * small queue therefore does not wait for a large one, and none waits longer than it would take to count all. Unchanged
 * queues are counted a hundred times less often, and on average at most ten in a refresh. That corrects the counts after a
 * manual edit.
 *
 * Locks:     the caller holds the task's advisory lock.
 * Isolation: READ COMMITTED.
 * Bounds:    one row per queue, group and range; the changes since the previous call; 200,000 rows for each queue whose
 *            ranges it counts ahead.
 */
CREATE OR REPLACE FUNCTION queen._choose_due_queues(p_all boolean, p_at timestamptz, OUT due uuid[], OUT outdated uuid[])
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    -- A job falls due or expires without any write.
    v_changed uuid[] := ARRAY(
        SELECT unnest(queen._take_changed_queues()) UNION SELECT t.queue_id FROM queen.task_counts t WHERE t.changes_at <= p_at);
    v_period interval := queen._refresh_interval();
    -- The queues that cannot be due, because their ranges are being counted over several refreshes.
    v_waiting uuid[] := CASE WHEN NOT p_all THEN queen._count_ranges_ahead(p_at) END;
BEGIN
    -- size estimates the rows that a count of the queue reads. A queue with a rate counts as changed, so that the rate can fall to
    -- 0.
    WITH sized AS (
        SELECT queue.id, stats.counted_at,
            -- Storing the counts of a queue costs about as much as reading ten rows.
            (10 + coalesce(ranges.size, coalesce(stats.child_count + stats.dead_letter_messages + stats.open_messages / 10, 0)
                + coalesce(groups.cursors, 0)))::float8 AS size,
            -- Statistics that an earlier release has stored lack the size.
            (touched.id IS NOT NULL OR stats.outdated OR stats.size_bytes IS NULL OR ranges.is_new OR queue.id = ANY (v_waiting)
                OR stats.pushed_per_second + stats.ingested_per_second + stats.processed_per_second > 0) IS TRUE AS changed
        FROM queen.queues queue
        LEFT JOIN queen.stats ON stats.queue_id = queue.id
        LEFT JOIN (
            SELECT x.queue_id, sum(x.partitions::float8) AS cursors FROM queen.group_stats x GROUP BY x.queue_id
        ) groups ON groups.queue_id = queue.id
        LEFT JOIN (
            -- Each count includes one finished range.
            SELECT x.queue_id, sum(CASE WHEN x.finished THEN 0 ELSE x.size END)
                + coalesce(max(x.size) FILTER (WHERE x.finished), 0) AS size, bool_or(x.counts IS NULL) AS is_new
            FROM queen.counted_ranges x GROUP BY x.queue_id
        ) ranges ON ranges.queue_id = queue.id
        LEFT JOIN unnest(v_changed) touched (id) ON touched.id = queue.id
        WHERE queue.deleted_at IS NULL
    ),
    -- periods is the number of refresh intervals between two counts. While a queue is counted side by side with others, all smaller
    -- ones are read in full, and of each larger one as many rows as it has itself. For changed queues of 50,000, 200,000 and
    -- 900,000 rows, the second waits (50,000 + 200,000 + 200,000) / 100,000 = 4.5 intervals.
    waiting AS (
        SELECT z.*, greatest((sum(z.size) OVER smaller + z.size * (count(*) OVER alike - count(*) OVER smaller))
            / CASE WHEN z.changed THEN 100000 ELSE 1000 END, CASE WHEN NOT z.changed THEN count(*) OVER alike / 10.0 END) AS periods
        FROM sized z
        WINDOW alike AS (PARTITION BY z.changed), smaller AS (alike ORDER BY z.size)
    )
    SELECT array_agg(w.id) FILTER (WHERE d.due), array_agg(w.id) FILTER (WHERE w.changed AND NOT d.due)
    INTO due, outdated
    FROM waiting w
    CROSS JOIN LATERAL (
        -- A queue is due unless its last count is less than its periods ago; one that was never counted is due too.
        -- A count from the future means that the clock has stepped back.
        SELECT (w.id = ANY (v_waiting)) IS NOT TRUE AND (p_all OR w.periods <= 1 OR (p_at >= w.counted_at
            AND p_at - w.counted_at < v_period * least(w.periods, 100000)) IS NOT TRUE) AS due
    ) d;
END $$;
