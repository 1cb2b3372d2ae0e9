/*
 * Suggests an unordered queue where a group's further consumers can only wait: the queue has just the default
 * partition, and at least ten messages are pending behind a lease or a retry back-off. Compacted queues are left out,
 * because they cannot be unordered.
 *
 * Bounds:    a few index lookups per queue.
 */
CREATE OR REPLACE FUNCTION queen._doctor_spread(p_tenant_id uuid) RETURNS SETOF queen.doctor_row
LANGUAGE sql VOLATILE AS $$
    SELECT
        'single partition', 'note', queen._queue_label(q),
        format('%s wait behind one consumer of group %s. The queue has only the default partition, so other consumers '
            'cannot take them. If their order does not matter, the statement lets all consumers share them',
            queen._pluralize(w.messages, 'message'), w.consumer_group),
        queen._configure_statement(q, '{"ordered": false}')
    FROM queen.queues q
    CROSS JOIN LATERAL (
        SELECT c.consumer_group, h.head_offset - greatest(c.committed, c.batch_end, h.log_start - 1) AS messages
        -- OFFSET 0 keeps these as key lookups when the statistics are out of date.
        FROM (SELECT * FROM queen.partition_head x WHERE x.queue_id = q.id AND x.name = 'Default' OFFSET 0) h
        CROSS JOIN LATERAL (SELECT * FROM queen.log_consumers x WHERE x.partition_id = h.id OFFSET 0) c
        WHERE NOT queen._is_free(c.worker_id, c.lease_expires_at, c.retry_at, clock_timestamp())
          AND NOT c.lease_conflated AND queen._restriction(q.id, c.consumer_group) IS NULL
        ORDER BY 2 DESC, 1
        LIMIT 1
    ) w
    WHERE q.deleted_at IS NULL AND (p_tenant_id IS NULL OR q.tenant_id = p_tenant_id) AND q.spread_partitions = 0
      AND q.numbered_partitions = 0 AND q.ordered AND q.cleanup_policy = 'delete'
      -- The queue has no second partition. CASE spares the other queues that lookup.
      AND CASE WHEN w.messages >= 10 THEN
          (SELECT true FROM queen.log_partitions p WHERE p.queue_id = q.id OFFSET 1 LIMIT 1) IS NULL END
    LIMIT 100
$$;
