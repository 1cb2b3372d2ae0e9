/*
 * Returns each queue's retention rules and the last day's deletions, as in retention_status.
 *
 * Isolation: any; one statement.
 * Bounds:    the unfinished partitions of each queue that is not too large to scan; the unreclaimed partitions, and the
 *            history of one day.
 * Raises:    QN403 if the session may not act for the given tenant.
 */
CREATE OR REPLACE FUNCTION queen.list_retention_status_v1(
    p_queue text DEFAULT NULL,
    p_tenant_id uuid DEFAULT NULL
) RETURNS SETOF queen.retention_status_row
LANGUAGE sql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp AS $$
    SELECT
        q.name,
        r.rules OR q.max_wait_time_seconds > 0,
        CASE
            WHEN r.rules OR q.max_wait_time_seconds > 0 THEN NULL
            WHEN q.cleanup_policy = 'compact' OR q.cleanup_policy <> 'delete' AND NOT w.windows
                THEN 'cleanupPolicy ' || q.cleanup_policy || ' keeps the newest value of each key whatever its age'
            WHEN w.windows THEN 'retentionEnabled is false'
            WHEN q.retention_enabled THEN 'no window and no limit is set'
            ELSE 'nothing is set'
        END,
        q.cleanup_policy, q.retention_enabled, q.retention_seconds::bigint, q.completed_retention_seconds::bigint,
        q.max_wait_time_seconds::bigint, q.retention_bytes, q.retention_messages,
        q.dead_letter_retention_seconds::bigint, s.total, s.size_bytes,
        s.oldest_at, queen._age_seconds(s.oldest_at),
        -- Only retentionSeconds sets a deadline; the completed rule also depends on consumers.
        CASE WHEN r.rules AND q.retention_seconds > 0
            THEN greatest(queen._age_seconds(s.oldest_at) - q.retention_seconds, 0) ELSE 0 END,
        coalesce(u.partitions, 0), coalesce(d.messages, 0), coalesce(d.bytes, 0), d.last_at, q.id,
        q.id IN (SELECT t.id FROM queen._too_large_to_scan() t (id))
    FROM queen.queues q
    CROSS JOIN LATERAL (
        SELECT q.retention_seconds > 0 OR q.completed_retention_seconds > 0 OR q.retention_bytes > 0
            OR q.retention_messages > 0 AS windows
    ) w
    CROSS JOIN LATERAL (SELECT q.retention_enabled AND w.windows AND q.cleanup_policy <> 'compact' AS rules) r
    CROSS JOIN LATERAL (
        SELECT t.*, (
            SELECT p.oldest_live_at FROM queen.log_partitions p WHERE p.queue_id = q.id AND p.oldest_live_at IS NOT NULL
            ORDER BY p.oldest_live_at LIMIT 1) AS oldest_at
        FROM queen._queue_totals(q.id, p_with_size => true) t OFFSET 0
    ) s
    LEFT JOIN (
        SELECT p.queue_id, count(*) AS partitions FROM queen.log_partitions p WHERE p.reclaimed_to < p.log_start
        GROUP BY p.queue_id
    ) u ON u.queue_id = q.id
    LEFT JOIN (
        SELECT h.queue_id, sum(h.messages_deleted)::bigint AS messages, sum(h.bytes_deleted)::bigint AS bytes,
            max(h.executed_at) AS last_at
        FROM queen.retention_history h
        WHERE h.executed_at > statement_timestamp() - interval '1 day' AND h.retention_type <> 'dead_letter_retention'
        GROUP BY h.queue_id
    ) d ON d.queue_id = q.id
    WHERE q.tenant_id = (SELECT queen._tenant(p_tenant_id)) AND q.deleted_at IS NULL
      AND (p_queue IS NULL OR q.name = p_queue COLLATE "C")
    ORDER BY q.name
$$;
COMMENT ON FUNCTION queen.list_retention_status_v1(text, uuid) IS
'Returns each queue''s retention rules and the last day''s deletions, as in retention_status. p_queue selects one '
'queue.';
