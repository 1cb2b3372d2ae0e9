/*
 * Returns a consumer group's lag, consumed count and lease state for each partition where it has a cursor, and for
 * all partitions of the Kafka topics to which it is subscribed.
 *
 * The result has a member for each queue in any of three sets: d has the group's partitions, n the topics that its Kafka members
 * have claimed, and w the queues whose list is abridged, and so may be empty. In s, done is the offset before the group's first
 * unfinished message.
 *
 * Isolation: any; one statement.
 * Bounds:    the partitions that the group reads or that are unfinished, with their cursors and open messages; of a
 *            wide queue, only as many as _lag_limit allows.
 * Raises:    QN400 for an invalid name.
 */
CREATE OR REPLACE FUNCTION queen.get_consumer_group_v1(
    p_group text,
    p_tenant_id uuid DEFAULT NULL,
    p_max_partitions integer DEFAULT NULL
) RETURNS json
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp AS $$
DECLARE
    v_tenant uuid := queen._tenant(p_tenant_id);
    -- The group's queues in which only partitions with pending messages are listed.
    v_abridged uuid[] := ARRAY(
        SELECT a.queue_id
        FROM (SELECT DISTINCT x.queue_id FROM queen.group_activity x WHERE x.consumer_group = p_group OFFSET 0) a
        WHERE queen._lag_limit(a.queue_id, p_group, p_max_partitions, p_pending_only => false) IS NOT NULL);
BEGIN
    PERFORM queen._check_name(p_group, 'consumerGroup');
    RETURN (
        SELECT coalesce(json_object_agg(queue, json_build_object(
            'conflation', queen._conflates(queue_id, p_group),
            'controls', queen._controls_if_any(queue_id, p_group),
            'kafka', n.kafka,
            'unordered', queen._is_unordered(d.any_partition, p_group),
            'partitions', coalesce(d.partitions, '[]'),
            'pendingOnly', queue_id = ANY (v_abridged)) ORDER BY queue COLLATE "C"), '{}')
        FROM (
            SELECT s.queue_id, s.queue, (array_agg(s.partition_id))[1] AS any_partition, json_agg(json_build_object(
                'partition', s.partition,
                'workerId', k.worker_id,
                'lastConsumedAt', NULL,
                'totalConsumed', s.total_consumed,
                'offsetLag', s.lag,
                'timeLagSeconds', queen._age_seconds(s.oldest_at),
                'leaseActive', coalesce(k.worker_id IS NOT NULL AND k.lease_expires_at > clock_timestamp(), false),
                'stuckOffset', CASE WHEN k.stuck_reason IS NOT NULL THEN k.next_offset END,
                'stuckDeliveries', CASE WHEN k.stuck_reason IS NOT NULL THEN k.deliveries END,
                'lastError', k.last_error,
                'stuckReason', k.stuck_reason,
                'worker', CASE WHEN k.lease_expires_at > clock_timestamp() THEN k.worker_name END)
                ORDER BY s.partition COLLATE "C") FILTER (WHERE s.has_cursor OR (
                    -- A Kafka group has no cursor in a partition until it commits there.
                    SELECT q.numbered_partitions > 0 FROM queen.queues q WHERE q.id = s.queue_id)) AS partitions
            FROM queen._partition_lags(v_tenant, p_group, p_max_partitions) s
            LEFT JOIN LATERAL (
                -- The lease and the last failure. In an unordered queue, _reported_cursor presents one open message as a cursor.
                SELECT greatest((r.c).attempt_offset, s.done + 1) AS next_offset, (r.c).worker_id, (r.c).worker_name,
                    (r.c).lease_expires_at,
                    CASE WHEN (r.c).attempt_offset > s.done THEN (r.c).attempt_count ELSE 1 END AS deliveries,
                    queen._last_error(r.c, s.done) AS last_error,
                    queen._stuck_reason(r.c, s.done, statement_timestamp()) AS stuck_reason
                FROM (
                    SELECT coalesce(queen._reported_cursor(x, s.open, statement_timestamp()), x) AS c
                    FROM queen.log_consumers x
                    WHERE (s.lag > 0 OR s.worker_id IS NOT NULL) AND x.partition_id = s.partition_id
                      AND x.consumer_group = p_group
                      -- Only a cursor with a retry, an error, a lease (worker_id) or open messages (next_due) has anything to
                      -- report.
                      AND (x.attempt_count > 1 OR x.last_error IS NOT NULL OR x.worker_id IS NOT NULL
                          OR x.next_due IS NOT NULL)
                    OFFSET 0 -- one key lookup per lagging partition
                ) r
            ) k ON true
            GROUP BY s.queue_id, s.queue
        ) d
        FULL JOIN (
            SELECT q.id AS queue_id, q.name AS queue, queen._kafka_document(q.id, p_group) AS kafka
            FROM queen.kafka_groups g
            JOIN queen.queues q ON q.id = ANY (g.queue_ids) AND q.deleted_at IS NULL
            WHERE g.tenant_id = v_tenant AND g.name = p_group
        ) n USING (queue_id, queue)
        FULL JOIN (
            SELECT q.id AS queue_id, q.name AS queue FROM queen.queues q
            WHERE q.id = ANY (v_abridged) AND q.tenant_id = v_tenant AND q.deleted_at IS NULL
        ) w USING (queue_id, queue)
        WHERE d.partitions IS NOT NULL OR n.kafka IS NOT NULL OR w.queue_id IS NOT NULL
           OR queen._passed_before(queue_id, p_group) IS NOT NULL);
END $$;
COMMENT ON FUNCTION queen.get_consumer_group_v1(text, uuid, integer) IS
'Returns a consumer group''s lag, consumed count and lease state for each partition where it has a cursor, and its '
'Kafka members. The result is a JSON object keyed by queue, and is empty for an unknown group. In a queue with more '
'than p_max_partitions, it lists only partitions with pending messages, and at most that many, and sets '
'pendingOnly. Where the group has more than 500,000 partitions, it does so with at most 10,000.';
