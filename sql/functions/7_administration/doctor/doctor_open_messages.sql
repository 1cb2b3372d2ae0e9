/*
 * Reports the 100 oldest leases on open messages that are stuck (reason is set), or last over six more hours.
 * Such a lease blocks no other message, but it occupies a handler or delays its own.
 *
 * Isolation: any; one statement.
 * Bounds:    one scan of the open messages.
 */
CREATE OR REPLACE FUNCTION queen._doctor_open_leases(p_tenant_id uuid) RETURNS SETOF queen.doctor_row
LANGUAGE sql VOLATILE AS $$
    SELECT
        CASE WHEN s.reason IS NOT NULL THEN 'stuck message' ELSE 'long lease' END,
        CASE WHEN s.reason IS NOT NULL THEN queen._detail_severity(s.queue, s.consumer_group) ELSE 'warning' END,
        format('group %s on partition %s of %s', s.consumer_group, s.partition, queen._queue_label(s.queue)),
        queen._describe_lease(s.worker_name, s.leased_at, s.due_at, s.reason, s.offsets[1]),
        CASE WHEN s.reason IS NOT NULL
            THEN queen._dead_letter_statement(s.queue, s.consumer_group, s.partition, s.offsets[1])
        -- A seek would also repeat the later messages that are finished. nack_v1 acts only for the session's tenant.
        WHEN (s.queue).tenant_id = queen._current_tenant()
            THEN format('SELECT * FROM queen.nack_v1(%L, %L, %L, %L, ''retry'');', s.partition_id, ARRAY(
                SELECT (SELECT m.transaction_id FROM queen._message_at(s.queue, s.partition_id, s.partition, o, p_group => NULL) m)
                FROM unnest(s.offsets) o), s.lease_id, s.consumer_group)
        ELSE format('SELECT * FROM queen.log_ack_upto_v1(%L, %L, %L, ''{%s}'', p_ok => false);', ARRAY[s.partition_id],
            ARRAY[s.consumer_group], ARRAY[s.lease_id], s.offsets[cardinality(s.offsets)]) END
    FROM (
        SELECT l.*, q AS queue, p.name AS partition
        FROM (
            SELECT m.partition_id, m.consumer_group, m.lease_id, min(m.worker_name) AS worker_name,
                min(m.leased_at) AS leased_at, min(m.due_at) AS due_at, min(r.reason) AS reason,
                array_agg(m."offset" ORDER BY m."offset") AS offsets
            FROM queen.log_open_messages m
            -- The reason deliveries is left to _doctor_open_deliveries.
            CROSS JOIN LATERAL (SELECT nullif(queen._open_stuck_reason(m, statement_timestamp()), 'deliveries')) r (reason)
            WHERE m.lease_id IS NOT NULL AND (r.reason IS NOT NULL OR m.due_at > statement_timestamp() + interval '6 hours')
            GROUP BY m.partition_id, m.consumer_group, m.lease_id
        ) l
        JOIN queen.log_partitions p ON p.id = l.partition_id
        JOIN queen.queues q ON q.id = p.queue_id
        WHERE q.deleted_at IS NULL AND (p_tenant_id IS NULL OR q.tenant_id = p_tenant_id)
        ORDER BY l.leased_at, l.partition_id, l.consumer_group, l.offsets
        LIMIT 100
    ) s
$$;

/*
 * Reports open messages that have been delivered five times or more. An outage fails many of them at once, so there is
 * one finding for each group, which names the message with the most deliveries.
 *
 * Isolation: any; one statement.
 * Bounds:    one scan of the open messages.
 */
CREATE OR REPLACE FUNCTION queen._doctor_open_deliveries(p_tenant_id uuid) RETURNS SETOF queen.doctor_row
LANGUAGE sql VOLATILE AS $$
    SELECT
        'stuck message', queen._detail_severity(s.queue, s.consumer_group),
            format('group %s on %s', s.consumer_group, queen._queue_label(s.queue)),
        format('%s been delivered five times or more. %s The message at offset %s of partition %s was delivered %s times. '
            '%s%sFix the consumer, or run %s',
            queen._pluralize(s.messages, 'message') || CASE WHEN s.messages = 1 THEN ' has' ELSE ' have' END,
            CASE WHEN (s.queue).ordered AND NOT queen._is_unordered(s.partition_id, s.consumer_group)
                THEN 'The queue is ordered again, so the new messages of such a partition wait.'
                ELSE 'Other messages are not held up.' END,
            m."offset", s.partition, m.attempts, 'It last went to worker ' || to_json(m.worker_name) || '. ',
            'Its last error was ' || to_json(queen._readable_error(m.last_error)) || '. ',
            CASE WHEN c.may_crash THEN 'the statements: the first dead-letters a message after three expired leases, and '
                'the second dead-letters this one now' ELSE 'the statement, which makes it a dead letter' END),
        concat_ws(E'\n', CASE WHEN c.may_crash THEN queen._configure_statement(s.queue, '{"maxDeliveries": 3}') END,
            queen._dead_letter_statement(s.queue, s.consumer_group, s.partition, m."offset"))
    FROM (
        SELECT f.*, q AS queue, p.name AS partition, sum(f.failing) OVER (PARTITION BY q.id, f.consumer_group) AS messages,
            row_number() OVER (PARTITION BY q.id, f.consumer_group ORDER BY f.worst[1], p.name) AS place
        FROM (
            -- Arrays compare element by element, so worst is {-attempts, offset} of the message with the most deliveries.
            SELECT x.partition_id, x.consumer_group, count(*) AS failing, min(ARRAY[-x.attempts, x."offset"]) AS worst
            FROM queen.log_open_messages x
            JOIN queen.log_partitions y ON y.id = x.partition_id
            WHERE queen._open_stuck_reason(x, statement_timestamp()) = 'deliveries' AND x."offset" >= y.log_start
            GROUP BY x.partition_id, x.consumer_group
        ) f
        JOIN queen.log_partitions p ON p.id = f.partition_id
        JOIN queen.queues q ON q.id = p.queue_id
        WHERE q.deleted_at IS NULL AND (p_tenant_id IS NULL OR q.tenant_id = p_tenant_id)
    ) s
    CROSS JOIN LATERAL (
        SELECT * FROM queen.log_open_messages x
        WHERE x.partition_id = s.partition_id AND x.consumer_group = s.consumer_group AND x."offset" = s.worst[2]
        OFFSET 0
    ) m
    CROSS JOIN LATERAL (
        -- Deliveries without a reported failure suggest that the message crashes its consumer, and no maxDeliveries ends that.
        SELECT m.lease_id IS NOT NULL AND m.failures = 0 AND (queen._group_policy(s.queue, s.consumer_group)).max_deliveries = 0
    ) c (may_crash)
    WHERE s.place = 1 AND queen._restriction((s.queue).id, s.consumer_group) IS DISTINCT FROM 'paused'
      AND NOT queen._is_healthy_task((s.queue).id, s.consumer_group)
    ORDER BY s.messages DESC, s.partition_id, s.consumer_group
    LIMIT 100
$$;
