/*
 * Returns each queue's retention rules and the last day's deletions, as in retention_status.
 *
 * Isolation: any; one statement.
 * Bounds:    the partitions, with up to two segment lookups each, and the history of one day.
 * Raises:    QN403 if the session may not act for the given tenant.
 */
CREATE OR REPLACE FUNCTION queen.list_retention_status_v1(
    p_queue text DEFAULT NULL,
    p_tenant_id uuid DEFAULT NULL
) RETURNS SETOF queen.retention_status_row
LANGUAGE sql VOLATILE SECURITY DEFINER
-- With missing or stale statistics, a nested loop join would be quadratic in the number of queues.
SET enable_nestloop = off
-- With many partitions the planner prefers a merge join, which reads a page for each of those with random ids.
SET enable_mergejoin = off
SET search_path = queen, pg_catalog, pg_temp
SET jit = off AS $$
    SELECT
        q.name,
        r.rules OR q.max_wait_time_seconds > 0,
        CASE
            WHEN r.rules OR q.max_wait_time_seconds > 0 THEN NULL
            WHEN q.cleanup_policy = 'compact' AND q.retention_enabled
                AND w.windows THEN 'cleanupPolicy compact keeps the newest value of each key whatever its age'
            WHEN w.windows THEN 'retentionEnabled is false'
            WHEN q.retention_enabled THEN 'no window and no limit is set'
            ELSE 'nothing is set'
        END,
        q.cleanup_policy, q.retention_enabled, q.retention_seconds::bigint, q.completed_retention_seconds::bigint,
        q.max_wait_time_seconds::bigint, q.retention_bytes, q.retention_messages,
        q.dead_letter_retention_seconds::bigint, coalesce(s.messages, 0), coalesce(s.size_bytes, 0),
        s.oldest_at, queen._age_seconds(s.oldest_at),
        -- Only retentionSeconds sets a deadline; the completed rule also depends on consumers.
        CASE WHEN r.rules AND q.retention_seconds > 0
            THEN greatest(queen._age_seconds(s.oldest_at) - q.retention_seconds, 0) ELSE 0 END,
        coalesce(s.unreclaimed, 0), coalesce(d.messages, 0), coalesce(d.bytes, 0), d.last_at, q.id
    FROM queen.queues q
    CROSS JOIN LATERAL (
        SELECT q.retention_seconds > 0 OR q.completed_retention_seconds > 0 OR q.retention_bytes > 0
            OR q.retention_messages > 0 AS windows
    ) w
    CROSS JOIN LATERAL (SELECT q.retention_enabled AND w.windows AND q.cleanup_policy <> 'compact' AS rules) r
    LEFT JOIN (
        SELECT
            p.queue_id, sum(h.head_offset - h.log_start + 1 - h.removed_frames)::bigint AS messages,
            sum(z.bytes)::bigint AS size_bytes, min(p.oldest_live_at) AS oldest_at,
            count(*) FILTER (WHERE p.reclaimed_to < p.log_start) AS unreclaimed
        FROM queen.queues x
        JOIN queen.log_partitions p ON p.queue_id = x.id
        JOIN queen.partition_head h ON h.id = p.id
        CROSS JOIN LATERAL queen._partition_size(h.id, h.log_start, h.head_cum, h.removed_bytes) z
        WHERE x.tenant_id = (SELECT queen._tenant(p_tenant_id)) AND (p_queue IS NULL OR x.name = p_queue COLLATE "C")
        GROUP BY p.queue_id
    ) s ON s.queue_id = q.id
    LEFT JOIN (
        SELECT h.queue_id, sum(h.messages_deleted)::bigint AS messages, sum(h.bytes_deleted)::bigint AS bytes,
            max(h.executed_at) AS last_at
        FROM queen.retention_history h
        WHERE h.executed_at > statement_timestamp() - interval '1 day'
        GROUP BY h.queue_id
    ) d ON d.queue_id = q.id
    WHERE q.tenant_id = (SELECT queen._tenant(p_tenant_id)) AND q.deleted_at IS NULL
      AND (p_queue IS NULL OR q.name = p_queue COLLATE "C")
    ORDER BY q.name
$$;
COMMENT ON FUNCTION queen.list_retention_status_v1(text, uuid) IS
'Returns each queue''s retention rules and the last day''s deletions, as in retention_status. p_queue selects one '
'queue.';
