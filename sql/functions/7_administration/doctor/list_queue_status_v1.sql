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
        chosen.name, coalesce(chosen.namespace, '') AS namespace, coalesce(chosen.task, '') AS task, counts.partitions,
        -- Arrivals are in no partition yet, and count as pending messages.
        counts.total + arrived.messages AS messages, counts.pending + arrived.messages AS pending, counts.processing,
        counts.pending + arrived.messages - counts.processing AS ready, counts.completed, counts.dead AS dead_letters,
        least(counts.oldest_pending_at, arrived.oldest) AS oldest_pending_at,
        queen._age_seconds(least(counts.oldest_pending_at, arrived.oldest)) AS lag_seconds,
        greatest(counts.newest_message_at, arrived.newest) AS newest_message_at, counts.size_bytes + arrived.bytes AS size_bytes,
        coalesce(stats.retained_bytes, 0) AS retained_bytes, coalesce(stats.ingested_per_second, 0) AS ingested_per_second,
        coalesce(stats.processed_per_second, 0) AS processed_per_second, stats.last_computed_at AS rates_at,
        chosen.created_at, chosen.id, holder.consumer_group AS held_by, coalesce(holder.messages, 0) AS held_messages
    FROM chosen
    JOIN (
        SELECT u.* FROM queen._current_counts(ARRAY(SELECT x.id FROM chosen x), statement_timestamp()) n
        CROSS JOIN LATERAL unnest(n.queues) u
    ) counts ON counts.queue_id = chosen.id
    CROSS JOIN LATERAL queen._count_arrivals(chosen.id) arrived
    LEFT JOIN queen.stats ON stats.stat_type = 'queue' AND stats.stat_key = chosen.id::text COLLATE "C"
    LEFT JOIN queen._held_by(ARRAY(SELECT x.queue FROM chosen x), p_current => true) holder ON holder.queue_id = chosen.id
    ORDER BY chosen.name
$$;
COMMENT ON FUNCTION queen.list_queue_status_v1(text, uuid) IS
'Returns the current counts of each queue, as in queue_status. p_queue selects one queue.';
