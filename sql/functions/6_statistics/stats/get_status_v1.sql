/*
 * Builds the response of GET /api/v1/status. A queue, namespace or task filter restricts the queue list and the
 * throughput series.
 *
 * Isolation: any; each STABLE helper reads one snapshot.
 * Bounds:    the flushes in the range, all dead letters, one row per queue and group, and the cursors of all queues,
 *            except in finished ranges.
 * Raises:    QN403 unless the session may act for the default tenant.
 */
CREATE OR REPLACE FUNCTION queen.get_status_v1(
    p_from timestamptz DEFAULT NULL,
    p_to timestamptz DEFAULT NULL,
    p_queue text DEFAULT NULL,
    p_namespace text DEFAULT NULL,
    p_task text DEFAULT NULL
) RETURNS json
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp AS $$
DECLARE
    v_now timestamptz := clock_timestamp();
    v_to timestamptz := coalesce(p_to, v_now);
    v_from timestamptz := queen._series_start(coalesce(p_from, v_now - interval '1 hour'));
    v_ids uuid[]; -- NULL without a filter
    v_points json;
BEGIN
    PERFORM queen._require_whole_server();
    IF num_nonnulls(p_queue, p_namespace, p_task) > 0 THEN
        v_ids := ARRAY(
            SELECT q.id FROM queen.queues q
            WHERE q.deleted_at IS NULL
              AND (p_queue IS NULL OR q.name = p_queue)
              AND (p_namespace IS NULL OR q.namespace = p_namespace)
              AND (p_task IS NULL OR q.task = p_task));
    END IF;
    v_points := queen._status_points(v_from, v_to, v_ids);
    RETURN (
        SELECT queen._with_flag(json_build_object(
            'timeRange', json_build_object('from', queen._utc_ms(v_from), 'to', queen._utc_ms(v_to)),
            'bucketMinutes', queen._series_minutes(v_from, v_to),
            'pointCount', json_array_length(v_points),
            'throughput', v_points,
            'queues', queen._status_queues(v_ids),
            'messages', json_build_object(
                -- The counters of servers (m) miss calls through SQL, so the totals are at least the stored counts (s).
                'total', greatest(m.total_push_messages, s.total_messages),
                'pending', coalesce(s.pending_messages, 0),
                'processing', coalesce(s.processing_messages, 0),
                'completed', greatest(m.total_ack_success, s.completed_messages),
                'failed', m.total_ack_failed,
                'deadLetter', greatest(m.total_dlq, s.dead_letter_messages),
                'requests', json_build_object('push', m.total_push_requests, 'pop', m.total_pop_requests,
                    'ack', m.total_ack_requests),
                'batchEfficiency', json_build_object(
                    'push', round(m.total_push_messages::numeric / greatest(m.total_push_requests, 1), 2),
                    'pop', round(m.total_pop_messages::numeric / greatest(m.total_pop_requests, 1), 2),
                    'ack', round(m.total_ack_messages::numeric / greatest(m.total_ack_requests, 1), 2))),
            'leases', queen._status_leases(v_now),
            'deadLetterQueue', queen._status_dead_letters(),
            'workers', queen._status_workers(),
            'errors', (
                SELECT json_build_object(
                    'dbErrors', coalesce(sum(w.db_error_count), 0),
                    'ackFailed', coalesce(sum(w.ack_failed_count), 0),
                    'dlqMessages', coalesce(sum(w.dlq_count), 0))
                FROM queen.worker_metrics w
                WHERE w.bucket_time >= queen._bucket(v_from, 1) AND w.bucket_time <= v_to),
            'statsAge', queen._stats_age(s.last_computed_at)), 'partial', EXISTS (SELECT FROM queen._too_large_to_scan()))
        FROM queen._totals() m
        LEFT JOIN queen.stats s ON s.stat_type = 'system' AND s.stat_key = 'global');
END $$;
COMMENT ON FUNCTION queen.get_status_v1(timestamptz, timestamptz, text, text, text) IS
'Returns server throughput over a time range and the state of queues, leases and dead letters, for all tenants. The '
'default range is the last hour. If partial is true, a queue is too large to scan, and the leases are lower bounds.';

-- Returns the queues that were non-empty at the last refresh, with the total consumed by all groups until then.
CREATE OR REPLACE FUNCTION queen._status_queues(p_queue_ids uuid[]) RETURNS json
LANGUAGE sql STABLE AS $$
    SELECT coalesce(json_agg(json_build_object(
        'id', q.id,
        'name', q.name,
        'namespace', coalesce(q.namespace, ''),
        'task', coalesce(q.task, ''),
        'partitions', s.child_count,
        'totalConsumed', coalesce(c.consumed, 0)) ORDER BY q.created_at DESC, q.name), '[]')
    FROM queen.stats s
    JOIN queen.queues q ON q.id = s.queue_id AND q.deleted_at IS NULL
    LEFT JOIN (SELECT g.queue_id, sum(g.consumed) AS consumed FROM queen.group_stats g GROUP BY 1) c ON c.queue_id = q.id
    WHERE s.stat_type = 'queue' AND s.total_messages > 0 AND (p_queue_ids IS NULL OR q.id = ANY (p_queue_ids))
$$;

-- Counts the active leases on all queues.
CREATE OR REPLACE FUNCTION queen._status_leases(p_now timestamptz) RETURNS json
LANGUAGE sql STABLE AS $$
    SELECT json_build_object(
        'active', count(DISTINCT (c.partition_id, c.consumer_group, l.lease_id)),
        'partitionsWithLeases', count(DISTINCT c.partition_id),
        'totalBatchSize', coalesce(sum(greatest(l.last - greatest(l.done, p.log_start - 1), 0)), 0),
        'totalAcked', 0)
    FROM queen._busy_cursors(p_now) c
    CROSS JOIN LATERAL (SELECT x.log_start FROM queen.log_partitions x WHERE x.id = c.partition_id OFFSET 0) p
    CROSS JOIN LATERAL (
        -- A lease covers the offsets after done, up to last: a cursor's batch, or one open message. worker_id is a lease id.
        SELECT c.worker_id, c.committed, c.batch_end WHERE c.lease_expires_at > p_now
        UNION ALL
        SELECT o.lease_id, o."offset" - 1, o."offset" FROM queen.log_open_messages o
        WHERE o.partition_id = c.partition_id AND o.consumer_group = c.consumer_group AND o.lease_id IS NOT NULL
          AND o.due_at > p_now
    ) l (lease_id, done, last)
$$;
