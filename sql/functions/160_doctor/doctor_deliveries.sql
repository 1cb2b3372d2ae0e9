/*
 * Reports partitions on which a group keeps receiving the same message: the 100 with the most deliveries.
 *
 * Isolation: any; one statement.
 * Bounds:    one scan of the cursors.
 */
CREATE OR REPLACE FUNCTION queen._doctor_deliveries(p_tenant_id uuid) RETURNS SETOF queen.doctor_row
LANGUAGE sql VOLATILE AS $$
    SELECT
        'stuck partition', 'warning', format('group %s on partition %s of queue %s', c.consumer_group, p.name, q.name),
        format('the message at offset %s was delivered %s times and blocks the messages after it. Fix the consumer, or '
            'acknowledge the message with status dlq. If its leases expire, maxDeliveries dead-letters it',
            c.attempt_offset, c.attempt_count),
        CASE WHEN q.max_deliveries = 0
            THEN format('SELECT queen.configure_queue_v1(%L, ''{"maxDeliveries": 3}'', ''merge'');', q.name) END
    FROM queen.log_consumers c
    JOIN queen.log_partitions p ON p.id = c.partition_id
    JOIN queen.queues q ON q.id = p.queue_id
    WHERE q.deleted_at IS NULL AND (p_tenant_id IS NULL OR q.tenant_id = p_tenant_id)
      AND queen._is_stuck(c.attempt_count, c.attempt_offset, greatest(c.committed, p.log_start - 1))
    ORDER BY c.attempt_count DESC, c.partition_id, c.consumer_group
    LIMIT 100
$$;
REVOKE ALL ON FUNCTION queen._doctor_deliveries(uuid) FROM PUBLIC;
