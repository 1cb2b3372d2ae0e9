/*
 * Returns the current counts of each queue, as in queue_status. Rates and retained bytes come from queen.stats.
 *
 * Isolation: any; one statement.
 * Bounds:    partitions x groups rows, the open messages and the dead letters, except in ranges that have not changed.
 * Raises:    QN403 if the session may not act for the given tenant.
 */
CREATE OR REPLACE FUNCTION queen.list_queue_status_v1(
    p_queue text DEFAULT NULL,
    p_tenant_id uuid DEFAULT NULL
) RETURNS SETOF queen.queue_status_row
LANGUAGE sql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp AS $$
    WITH chosen AS NOT MATERIALIZED (
        SELECT q.*, q AS queue FROM queen.queues q
        WHERE q.tenant_id = (SELECT queen._tenant(p_tenant_id)) AND q.deleted_at IS NULL
          AND (p_queue IS NULL OR q.name = p_queue COLLATE "C")
    )
    SELECT
        q.name, coalesce(q.namespace, ''), coalesce(q.task, ''),
        s.partitions, s.total + arrived.messages, s.pending + arrived.messages, s.processing, s.pending + arrived.messages - s.processing,
        s.completed, s.dead, least(s.oldest_pending_at, arrived.oldest), queen._age_seconds(least(s.oldest_pending_at, arrived.oldest)),
        greatest(s.newest_message_at, arrived.newest), s.size_bytes + arrived.bytes,
        coalesce(c.retained_bytes, 0), coalesce(c.ingested_per_second, 0), coalesce(c.processed_per_second, 0),
        c.last_computed_at, q.created_at, q.id, h.consumer_group, coalesce(h.messages, 0)
    FROM chosen q
    JOIN (
        SELECT u.* FROM queen._current_counts(ARRAY(SELECT x.id FROM chosen x), statement_timestamp()) n
        CROSS JOIN LATERAL unnest(n.queues) u
    ) s ON s.queue_id = q.id
    CROSS JOIN LATERAL queen._count_arrivals(q.id) arrived
    LEFT JOIN queen.stats c ON c.stat_type = 'queue' AND c.stat_key = q.id::text COLLATE "C"
    LEFT JOIN queen._held_by(ARRAY(SELECT x.queue FROM chosen x), p_current => true) h ON h.queue_id = q.id
    ORDER BY q.name
$$;
COMMENT ON FUNCTION queen.list_queue_status_v1(text, uuid) IS
'Returns the current counts of each queue, as in queue_status. p_queue selects one queue.';
