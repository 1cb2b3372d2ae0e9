/*
 * Returns one queue in detail.
 *
 * Isolation: any; all reads use one snapshot.
 * Bounds:    partitions x groups rows, the queue's visible segment rows (without payloads) and its dead letters;
 *            beyond p_max_partitions, that many index entries.
 * Raises:    QN404 if there is no such queue.
 */
CREATE OR REPLACE FUNCTION queen.get_queue_v1(
    p_queue text,
    p_tenant_id uuid DEFAULT NULL,
    p_max_partitions integer DEFAULT NULL
) RETURNS json
LANGUAGE plpgsql STABLE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp AS $$
DECLARE
    r_queue queen.queues := queen._find_queue(p_queue, queen._tenant(p_tenant_id));
    -- The stored counts if the queue has too many partitions to list, and otherwise NULL.
    r_stored queen.stats := (
        SELECT s FROM queen.stats s
        WHERE s.queue_id = r_queue.id AND CASE WHEN p_max_partitions IS NULL THEN s.child_count > queen._max_listed_partitions()
            ELSE queen._is_wide(r_queue.id, p_max_partitions) END);
BEGIN
    RETURN (
        -- One row, from either branch. HAVING removes the row that the aggregates would return for no input.
        WITH whole AS (
            SELECT
                count(*) AS partition_count,
                coalesce(sum(p.total), 0) AS total,
                coalesce(sum(p.pending), 0) AS pending,
                coalesce(sum(p.processing), 0) AS processing,
                coalesce(sum(greatest(p.total - p.pending - p.dead, 0)), 0) AS completed,
                coalesce(sum(p.dead), 0) AS dead,
                coalesce(sum(s.segments), 0) AS segments,
                coalesce(sum(s.bytes), 0) AS bytes,
                coalesce(sum(s.size_bytes), 0) AS size_bytes,
                min(p.oldest_message COLLATE "C")::timestamptz AS oldest_pending_at,
                coalesce(json_agg(json_build_object(
                    'id', p.id,
                    'name', p.name,
                    'createdAt', p.created_at,
                    'stats', p.stats,
                    'oldestMessage', p.oldest_message,
                    'newestMessage', p.newest_message) ORDER BY p.name COLLATE "C"), '[]') AS partitions
            FROM queen._partition_details(r_queue.id) p
            CROSS JOIN LATERAL queen._stored(p.id, p.log_start) s
            WHERE r_stored.queue_id IS NULL
            HAVING r_stored.queue_id IS NULL
            UNION ALL
            SELECT r_stored.child_count, r_stored.total_messages, r_stored.pending_messages, r_stored.processing_messages,
                r_stored.completed_messages, r_stored.dead_letter_messages, coalesce(r_stored.segment_count, 0),
                coalesce(r_stored.retained_bytes, 0), coalesce(r_stored.size_bytes, 0), r_stored.oldest_pending_at,
                '[]' AS partitions
            WHERE r_stored.queue_id IS NOT NULL
        )
        SELECT queen._with_flag(queen._with_task(json_build_object(
            'id', r_queue.id,
            'name', r_queue.name,
            'namespace', coalesce(r_queue.namespace, ''),
            'task', coalesce(r_queue.task, ''),
            'kind', r_queue.kind,
            'createdAt', queen._utc_ms(r_queue.created_at),
            'options', queen._options_document(r_queue),
            'partitions', w.partitions,
            'totals', json_build_object(
                'total', w.total,
                'pending', w.pending,
                'processing', w.processing,
                'completed', w.completed,
                'failed', NULL,
                'deadLetter', w.dead),
            'retainedBytes', w.bytes,
            'segments', json_build_object('segments', w.segments, 'messages', w.total),
            'sizeBytes', w.size_bytes,
            'lagSeconds', queen._lag_seconds(w.oldest_pending_at, statement_timestamp()),
            'pausedAt', queen._utc_ms(r_queue.paused_at),
            'heldBy', h.consumer_group,
            'heldMessages', coalesce(h.messages, 0),
            'partitionCount', w.partition_count), r_queue), 'approximate', r_stored.queue_id IS NOT NULL)
        FROM whole w
        LEFT JOIN queen._held_by(ARRAY[r_queue], r_stored.queue_id IS NULL) h ON true);
END $$;
COMMENT ON FUNCTION queen.get_queue_v1(text, uuid, integer) IS
'Returns a queue''s kind, options, totals and partitions as JSON. Each partition has its counts and the times of its oldest '
'pending and newest message. If the statistics refresh has counted the queue and it has more than p_max_partitions, by '
'default 500,000, the list is empty, the totals are the stored ones, and approximate is true.';
