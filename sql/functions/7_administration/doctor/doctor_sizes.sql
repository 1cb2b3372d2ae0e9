/*
 * Reports queues without a retention limit that are projected to reach p_size_bytes within p_days.
 *
 * Bounds:    one week of hourly sizes per queue.
 */
CREATE OR REPLACE FUNCTION queen._doctor_growth(
    p_tenant_id uuid,
    p_size_bytes bigint,
    p_days integer
) RETURNS SETOF queen.doctor_row
LANGUAGE sql VOLATILE AS $$
    SELECT
        'growth', 'warning', queen._queue_label(g.queue),
        format('its stored size is %s, grows by %s a day and has no limit: %s in %s. The statement sets a retention '
            'period%s', queen._format_bytes(g.bytes), queen._format_bytes((g.slope * 86400)::numeric),
            queen._format_bytes(p_size_bytes), queen._pluralize(g.days::numeric, 'day'),
            CASE WHEN g.policy <> 'delete' THEN ', which also deletes the newest message of a key' END),
        queen._configure_statement(g.queue, jsonb_strip_nulls(jsonb_build_object(
            'retentionEnabled', true,
            -- The period in which the queue grows by p_size_bytes, from an hour to the largest integer.
            'retentionSeconds', least(greatest(p_size_bytes / g.slope, 3600), 2147483647)::bigint,
            'cleanupPolicy', CASE WHEN g.policy = 'compact' THEN 'compact,delete' END)))
    FROM (
        SELECT
            q AS queue, q.cleanup_policy AS policy, w.bytes, w.slope,
            floor(greatest(p_size_bytes - w.bytes, 0) / w.slope / 86400) AS days
        FROM queen.queues q
        CROSS JOIN LATERAL (
            SELECT
                max(h.retained_bytes) FILTER (WHERE h.newest = 1) AS bytes,
                -- The growth in bytes per second.
                regr_slope(h.retained_bytes, extract(epoch FROM h.hour_at)) AS slope,
                max(h.hour_at) - min(h.hour_at) AS span
            FROM (
                SELECT x.hour_at, x.retained_bytes, row_number() OVER (ORDER BY x.hour_at DESC) AS newest
                FROM queen.queue_size_history x
                WHERE x.queue_id = q.id AND x.hour_at > clock_timestamp() - interval '7 days'
            ) h
        ) w
        WHERE q.deleted_at IS NULL AND (p_tenant_id IS NULL OR q.tenant_id = p_tenant_id)
          AND w.span >= interval '6 hours' AND w.slope > 0
          AND NOT (q.max_wait_time_seconds > 0 OR (q.cleanup_policy <> 'compact' AND q.retention_enabled
              AND (q.retention_seconds > 0 OR q.retention_bytes > 0 OR q.retention_messages > 0)))
    ) g
    WHERE g.days < p_days
$$;

/*
 * Reports queues in which compaction has left many empty segments that no retention rule will delete.
 *
 * Bounds:    the segment rows of compacted partitions.
 */
CREATE OR REPLACE FUNCTION queen._doctor_emptied(
    p_tenant_id uuid,
    p_rows bigint
) RETURNS SETOF queen.doctor_row
LANGUAGE sql VOLATILE AS $$
    SELECT
        'compaction', 'note', queen._queue_label(queue),
        format('%s of %s segments are empty after compaction; they use space and slow reads until they are merged, '
            'by the first compaction after their deduplication window. %s',
            sum(counts.emptied), sum(counts.segments), CASE WHEN retention.has_period
                THEN 'The statement applies the retention period, which also deletes the newest message of a key'
                ELSE 'To have that sooner, lower dedupWindowSeconds' END),
        CASE WHEN retention.has_period THEN queen._configure_statement(queue, '{"cleanupPolicy": "compact,delete"}') END
    FROM queen.queues queue
    -- An empty segment counts toward no size limit, so only an age rule deletes it.
    CROSS JOIN LATERAL (
        SELECT queue.retention_enabled AND greatest(queue.retention_seconds, queue.completed_retention_seconds) > 0 AS has_period
    ) retention
    JOIN queen.log_partitions part ON part.queue_id = queue.id
    CROSS JOIN LATERAL (
        SELECT count(*) AS segments, count(*) FILTER (WHERE s.frames = 0) AS emptied
        FROM queen.log_segments s
        WHERE s.partition_id = part.id AND s.base_offset >= part.log_start
    ) counts
    WHERE queue.deleted_at IS NULL AND (p_tenant_id IS NULL OR queue.tenant_id = p_tenant_id)
      AND part.removed_frames > 0 AND (queue.cleanup_policy = 'compact' OR NOT retention.has_period)
    GROUP BY queue.id, retention.has_period
    HAVING sum(counts.emptied) > greatest(p_rows, sum(counts.segments) / 2)
$$;
