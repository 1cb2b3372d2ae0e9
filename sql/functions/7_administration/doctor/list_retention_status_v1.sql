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
        queue.name,
        applied.rules OR queue.max_wait_time_seconds > 0 AS active,
        CASE
            WHEN applied.rules OR queue.max_wait_time_seconds > 0 THEN NULL
            WHEN queue.cleanup_policy = 'compact' OR (queue.cleanup_policy <> 'delete' AND NOT configured.windows)
                THEN 'cleanupPolicy ' || queue.cleanup_policy || ' keeps the newest value of each key whatever its age'
            WHEN configured.windows THEN 'retentionEnabled is false'
            WHEN queue.retention_enabled THEN 'no window and no limit is set'
            ELSE 'nothing is set'
        END AS inactive_because,
        queue.cleanup_policy, queue.retention_enabled, queue.retention_seconds::bigint, queue.completed_retention_seconds::bigint,
        queue.max_wait_time_seconds::bigint, queue.retention_bytes, queue.retention_messages,
        queue.dead_letter_retention_seconds::bigint, totals.total AS messages, totals.size_bytes,
        totals.oldest_at AS oldest_message_at, queen._age_seconds(totals.oldest_at) AS oldest_age_seconds,
        -- Only retentionSeconds sets a deadline; the completed rule also depends on consumers.
        CASE WHEN applied.rules AND queue.retention_seconds > 0
            THEN greatest(queen._age_seconds(totals.oldest_at) - queue.retention_seconds, 0) ELSE 0 END AS overdue_seconds,
        coalesce(unreclaimed.partitions, 0) AS unreclaimed_partitions, coalesce(deleted.messages, 0) AS deleted_last_day,
        coalesce(deleted.bytes, 0) AS deleted_bytes_last_day, deleted.last_at AS last_deleted_at, queue.id,
        queue.id IN (SELECT t.id FROM queen._too_large_to_scan() t (id)) AS approximate
    FROM queen.queues queue
    CROSS JOIN LATERAL (
        -- windows: an age or size limit is set. rules, below: it is also in effect.
        SELECT queue.retention_seconds > 0 OR queue.completed_retention_seconds > 0 OR queue.retention_bytes > 0
            OR queue.retention_messages > 0 AS windows
    ) configured
    CROSS JOIN LATERAL (
        SELECT queue.retention_enabled AND configured.windows AND queue.cleanup_policy <> 'compact' AS rules
    ) applied
    CROSS JOIN LATERAL (
        SELECT t.*, (
            SELECT p.oldest_live_at FROM queen.log_partitions p WHERE p.queue_id = queue.id AND p.oldest_live_at IS NOT NULL
            ORDER BY p.oldest_live_at LIMIT 1) AS oldest_at
        FROM queen._queue_totals(queue.id, p_with_size => true) t OFFSET 0
    ) totals
    LEFT JOIN (
        SELECT p.queue_id, count(*) AS partitions FROM queen.log_partitions p WHERE p.reclaimed_to < p.log_start
        GROUP BY p.queue_id
    ) unreclaimed ON unreclaimed.queue_id = queue.id
    LEFT JOIN (
        SELECT h.queue_id, sum(h.messages_deleted)::bigint AS messages, sum(h.bytes_deleted)::bigint AS bytes,
            max(h.executed_at) AS last_at
        FROM queen.retention_history h
        WHERE h.executed_at > statement_timestamp() - interval '1 day' AND h.retention_type <> 'dead_letter_retention'
        GROUP BY h.queue_id
    ) deleted ON deleted.queue_id = queue.id
    WHERE queue.tenant_id = (SELECT queen._tenant(p_tenant_id)) AND queue.deleted_at IS NULL
      AND (p_queue IS NULL OR queue.name = p_queue COLLATE "C")
    ORDER BY queue.name
$$;
COMMENT ON FUNCTION queen.list_retention_status_v1(text, uuid) IS
'Returns each queue''s retention rules and the last day''s deletions, as in retention_status. p_queue selects one '
'queue.';
