-- Lists the resolutions of queen.stats_history and how long each is kept.
CREATE OR REPLACE FUNCTION queen._history_steps() RETURNS TABLE (step_seconds integer, kept_seconds integer)
LANGUAGE sql IMMUTABLE AS $$
    VALUES (10, 1200), (60, 7200), (900, 86400)
$$;
REVOKE ALL ON FUNCTION queen._history_steps() FROM PUBLIC;

/*
 * Adds the differences between r_counts and queen.stats to the history, and deletes expired steps. Traffic is the
 * increase of sums over partitions, so an interval in which partitions were deleted is undercounted.
 *
 * Locks:     the caller holds the task's advisory lock.
 * Bounds:    reads all queues; writes one row per resolution for each queue and tenant that changed.
 */
CREATE OR REPLACE FUNCTION queen._store_history(
    r_counts queen.queue_count_row[],
    p_at timestamptz,
    p_seconds double precision
) RETURNS void
LANGUAGE sql VOLATILE AS $$
    DELETE FROM queen.stats_history h WHERE h.expires_at < p_at;

    WITH queue AS (
        SELECT
            s.stat_key, s.tenant_id, s.pending_messages AS pending, s.dead_letter_messages AS dead,
            s.oldest_pending_at AS oldest,
            greatest(c.pushed - s.pushed_total, 0) AS pushed,
            coalesce(round(g.rate * p_seconds), 0)::bigint AS consumed,
            g.rate > 0 OR (s.pushed_total, s.pending_messages, s.dead_letter_messages, s.oldest_pending_at)
                IS DISTINCT FROM (c.pushed, c.pending, c.dead, c.oldest_pending_at) AS changed
        FROM queen.stats s
        LEFT JOIN unnest(r_counts) c ON c.queue_id = s.queue_id
        LEFT JOIN (
            SELECT x.queue_id, sum(x.consumed_per_second) AS rate FROM queen.group_stats x GROUP BY x.queue_id
        ) g ON g.queue_id = s.queue_id
        WHERE s.stat_type = 'queue'
    ),
    change AS (
        SELECT 'queue' AS stat_type, q.stat_key, q.pushed, q.consumed, q.pending, q.dead, q.oldest
        FROM queue q WHERE q.changed
        UNION ALL
        SELECT 'tenant', q.tenant_id::text, sum(q.pushed), sum(q.consumed), sum(q.pending), sum(q.dead), min(q.oldest)
        FROM queue q GROUP BY q.tenant_id HAVING bool_or(q.changed)
        UNION ALL
        SELECT 'system', 'global', 0, 0, 0, 0, NULL
    )
    INSERT INTO queen.stats_history AS h
    SELECT
        c.stat_type, c.stat_key, r.step_seconds, b.at, p_at, b.at + (r.kept_seconds + r.step_seconds) * interval '1 s',
        p_seconds, c.pushed, c.consumed, c.pending, c.dead, c.oldest
    FROM change c
    CROSS JOIN queen._history_steps() r
    CROSS JOIN LATERAL (SELECT date_bin(r.step_seconds * interval '1 s', p_at, 'epoch') AS at) b
    ON CONFLICT ON CONSTRAINT stats_history_pkey DO UPDATE
    SET counted_at = p_at, seconds = h.seconds + p_seconds, pushed = h.pushed + EXCLUDED.pushed,
        consumed = h.consumed + EXCLUDED.consumed
$$;
REVOKE ALL ON FUNCTION queen._store_history(queen.queue_count_row[], timestamptz, double precision) FROM PUBLIC;
