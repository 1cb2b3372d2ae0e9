/*
 * Builds the response of GET /api/v1/status/queues/:queue.
 *
 * Isolation: any; all reads use one snapshot.
 * Bounds:    partitions x groups rows of the queue and its dead letters; segment lookups. Beyond
 *            p_max_partitions, that many index entries.
 * Raises:    QN404 if there is no such queue.
 */
CREATE OR REPLACE FUNCTION queen.get_queue_status_v1(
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
        WITH part AS (
            SELECT b.*, c.consumed, c.active_at
            FROM queen._partition_details(r_queue.id) b
            CROSS JOIN LATERAL (
                SELECT coalesce(sum(queen._consumed(k)), 0) AS consumed, max(k.lease_acquired_at) AS active_at
                FROM queen.log_consumers k WHERE k.partition_id = b.id
            ) c
            WHERE r_stored.queue_id IS NULL
        )
        SELECT queen._with_flag(json_build_object(
            'queue', json_build_object(
                'id', r_queue.id,
                'name', r_queue.name,
                'namespace', coalesce(r_queue.namespace, ''),
                'task', coalesce(r_queue.task, ''),
                'priority', r_queue.priority,
                'createdAt', queen._utc_ms(r_queue.created_at),
                'config', json_build_object(
                    'leaseTime', r_queue.lease_time,
                    'retryLimit', coalesce(r_queue.retry_limit, 3),
                    'retryDelay', r_queue.retry_delay,
                    'ttl', r_queue.ttl,
                    'maxQueueSize', r_queue.max_queue_size,
                    'deadLetterQueue', coalesce(r_queue.dead_letter_queue, true))),
            'partitions', coalesce(json_agg(json_build_object(
                'id', p.id,
                'name', p.name,
                'createdAt', p.created_at,
                'messages', p.stats,
                'stats', p.stats,
                'cursor', json_build_object('totalConsumed', p.consumed, 'batchesConsumed', 0),
                'lastActivity', queen._utc_ms(p.active_at),
                'oldestMessage', p.oldest_message,
                'newestMessage', p.newest_message) ORDER BY p.name COLLATE "C"), '[]'),
            'totals', json_build_object('messages', json_build_object(
                'total', coalesce(r_stored.total_messages, sum(p.total), 0),
                'pending', coalesce(r_stored.pending_messages, sum(p.pending), 0),
                'processing', coalesce(r_stored.processing_messages, sum(p.processing), 0),
                'completed', coalesce(r_stored.completed_messages, sum(greatest(p.total - p.pending - p.dead, 0)), 0),
                'failed', NULL,
                'deadLetter', coalesce(r_stored.dead_letter_messages, sum(p.dead), 0))),
            'partitionCount', coalesce(r_stored.child_count, count(*))), 'approximate', r_stored.queue_id IS NOT NULL)
        FROM part p);
END $$;
COMMENT ON FUNCTION queen.get_queue_status_v1(text, uuid, integer) IS
'Returns a queue''s current counts, with the consumed total and last lease time of each partition. If the statistics '
'refresh has counted the queue and it has more than p_max_partitions, by default 500,000, the list is empty, the '
'totals are the stored ones, and approximate is true.';
