/*
 * Reports partitions on which a group keeps receiving the same message: the 100 with the most deliveries.
 *
 * An ack names the message that failed, but an expired lease can be the fault of any message in its batch. Only
 * maxDeliveries finds that one. While a lease is active and no ack has failed, the cursor does not show whether the
 * earlier leases expired or ended with the status retry, so both remedies are given.
 *
 * Isolation: any; one statement.
 * Bounds:    the cursors of all queues, except in finished ranges.
 */
CREATE OR REPLACE FUNCTION queen._doctor_deliveries(p_tenant_id uuid) RETURNS SETOF queen.doctor_row
LANGUAGE sql VOLATILE AS $$
    SELECT
        'stuck partition', queen._detail_severity(s.queue, s.consumer_group),
        format('group %s on partition %s of %s', s.consumer_group, s.partition, queen._queue_label(s.queue)),
        format('the group is stuck: the message at offset %s was delivered %s times and blocks the messages after it. '
            '%s%sFix the consumer, or run %s', o.at, s.attempt_count,
            'It last went to worker ' || to_json(s.worker_name) || '. ',
            CASE WHEN s.last_error_offset > s.committed
                THEN 'Its last error was ' || to_json(queen._readable_error(s.last_error)) || '. ' END,
            CASE
                WHEN NOT s.may_crash THEN 'the statement, which makes it a dead letter'
                WHEN s.batch_expired THEN 'the statement, which dead-letters a message after three expired leases'
                ELSE 'the statements: the first dead-letters a message after three expired leases, and the second '
                    'dead-letters this one now' END),
        concat_ws(E'\n',
            CASE WHEN s.may_crash THEN queen._configure_statement(s.queue, '{"maxDeliveries": 3}') END,
            CASE WHEN NOT (s.may_crash AND s.batch_expired) THEN
                queen._dead_letter_statement(s.queue, s.consumer_group, s.partition, o.at) END)
    FROM (
        -- may_crash: the deliveries have ended without a reported failure, and no maxDeliveries stops them. batch_expired: the lease has
        -- expired on several messages, so it is not known which is at fault.
        SELECT c.*, q AS queue, p.name AS partition,
            c.worker_id IS NOT NULL AND c.batch_retry_count = 0
                AND (queen._group_policy(q, c.consumer_group)).max_deliveries = 0 AS may_crash,
            c.lease_expires_at <= clock_timestamp() AND c.batch_end > c.attempt_offset AS batch_expired
        FROM queen._failing_cursors() c
        CROSS JOIN LATERAL (SELECT * FROM queen.log_partitions x WHERE x.id = c.partition_id OFFSET 0) p
        JOIN queen.queues q ON q.id = p.queue_id
        WHERE q.deleted_at IS NULL AND (p_tenant_id IS NULL OR q.tenant_id = p_tenant_id)
          AND queen._stuck_reason(c, greatest(c.committed, p.log_start - 1), statement_timestamp()) = 'deliveries'
          AND (SELECT k.paused_at FROM queen._controls(q.id, c.consumer_group) k) IS NULL
          AND NOT (q.kind = 'task' AND queen._is_healthy_task(q.id, c.consumer_group))
        ORDER BY c.attempt_count DESC, c.partition_id, c.consumer_group
        LIMIT 100
    ) s
    CROSS JOIN LATERAL (
        -- The offset of the message: the last of a conflated batch, and otherwise the group's next.
        SELECT CASE WHEN queen._conflates((s.queue).id, s.consumer_group) THEN s.attempt_end ELSE (
            SELECT n.at FROM queen.log_partitions p
            CROSS JOIN LATERAL queen._message_offsets(p.id, s.consumer_group,
                greatest(s.committed + 1, p.log_start), 1) n
            WHERE p.id = s.partition_id) END AS at
    ) o
$$;
