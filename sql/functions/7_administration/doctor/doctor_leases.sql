/*
 * Reports the 100 oldest leases that block their partition: those whose handler is stuck, and those that would outlast
 * their consumer by more than six hours. The latter usually come from milliseconds that were given as seconds.
 *
 * Isolation: any; one statement.
 * Bounds:    the cursors and open messages of all queues, except in finished ranges.
 */
CREATE OR REPLACE FUNCTION queen._doctor_leases(p_tenant_id uuid) RETURNS SETOF queen.doctor_row
LANGUAGE sql VOLATILE AS $$
    SELECT
        CASE WHEN lease.is_stuck THEN 'stuck partition' ELSE 'long lease' END,
        CASE WHEN lease.is_stuck THEN queen._detail_severity(lease.queue, lease.consumer_group) ELSE 'warning' END,
        format('group %s on partition %s of %s', lease.consumer_group, lease.partition, queen._queue_label(lease.queue)),
        queen._describe_lease(lease.worker_name, lease.lease_acquired_at, lease.lease_expires_at,
            nullif(lease.reason, 'deliveries'), blocked.at),
        CASE WHEN lease.is_stuck THEN queen._dead_letter_statement(lease.queue, lease.consumer_group, lease.partition, blocked.at)
        -- A seek to the group's own position ends the lease. The group of a task cannot be moved, so its lease is released by an ack.
        WHEN queen._is_task_group((lease.queue).id, lease.consumer_group)
            THEN format('SELECT * FROM queen.log_ack_upto_v1(%L, %L, %L, ''{%s}'', p_ok => false);', ARRAY[lease.partition_id],
                ARRAY[lease.consumer_group], ARRAY[lease.worker_id], lease.batch_end)
        ELSE format('SELECT queen.seek_consumer_group_v1(%L, %L, p_partition => %L, p_offset => %4$s, '
            'p_expected_offset => %4$s%s);', (lease.queue).name, lease.consumer_group, lease.partition, lease.next_offset,
            queen._tenant_argument(lease.queue)) END
    FROM (
        SELECT busy.*, live AS queue, part.name AS partition,
            greatest(busy.committed + 1, part.log_start) AS next_offset, stuck.reason,
            -- The reason deliveries is left to _doctor_deliveries.
            (stuck.reason <> 'deliveries') IS TRUE AS is_stuck
        FROM queen._busy_cursors(statement_timestamp()) busy
        CROSS JOIN LATERAL (SELECT * FROM queen.log_partitions x WHERE x.id = busy.partition_id OFFSET 0) part
        JOIN queen.queues live ON live.id = part.queue_id
        CROSS JOIN LATERAL (SELECT queen._stuck_reason(busy, busy.committed, statement_timestamp()) AS reason) stuck
        WHERE live.deleted_at IS NULL AND (p_tenant_id IS NULL OR live.tenant_id = p_tenant_id)
          AND (stuck.reason <> 'deliveries' OR busy.lease_expires_at > statement_timestamp() + interval '6 hours')
        ORDER BY busy.lease_acquired_at, busy.partition_id, busy.consumer_group
        LIMIT 100
    ) lease
    CROSS JOIN LATERAL (
        -- The message that the worker is handling: the last of a conflated batch, and otherwise the group's next.
        SELECT CASE WHEN lease.lease_conflated THEN lease.batch_end ELSE coalesce((
            SELECT n.at FROM queen._message_offsets(lease.partition_id, lease.consumer_group, lease.next_offset, 1) n),
            lease.next_offset) END AS at
    ) blocked
$$;

-- Returns the finding about a lease whose handler is stuck for p_reason, or that is too long if that is NULL.
CREATE OR REPLACE FUNCTION queen._describe_lease(
    p_worker text,
    p_acquired_at timestamptz,
    p_expires_at timestamptz,
    p_reason text,
    p_offset bigint
) RETURNS text
LANGUAGE sql STABLE AS $$
    SELECT format('%s has held the lease since %s, and %s',
        coalesce('worker ' || to_json(p_worker), 'a worker without a name'), queen._utc(p_acquired_at),
        CASE WHEN p_reason IS NOT NULL THEN format(
            '%s. Restart that worker, or run the statement, which makes the message a dead letter',
            format(CASE p_reason
                WHEN 'timeout' THEN 'its handler of the message at offset %s is still running after its timeout'
                ELSE 'has not completed the message at offset %s for five minutes or more' END, p_offset))
        ELSE format('it does not expire before %s. If that worker has ended, run the statement, which ends the lease',
            queen._utc(p_expires_at)) END)
$$;

-- Reports the queues of which _doctor_leases and _doctor_deliveries have examined only a part.
CREATE OR REPLACE FUNCTION queen._doctor_unscanned(p_tenant_id uuid) RETURNS SETOF queen.doctor_row
LANGUAGE sql STABLE AS $$
    SELECT 'large queue', 'note', queen._queue_label(q),
        format('it has too many unfinished partitions to examine, so stuck partitions and long leases were looked for in '
            'about %s', queen._pluralize(queen._max_listed_partitions(), 'partition')),
        NULL::text
    FROM queen._too_large_to_scan() t (id)
    JOIN queen.queues q ON q.id = t.id
    WHERE q.deleted_at IS NULL AND (p_tenant_id IS NULL OR q.tenant_id = p_tenant_id)
$$;
