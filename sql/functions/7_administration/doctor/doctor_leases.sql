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
        CASE WHEN s.is_stuck THEN 'stuck partition' ELSE 'long lease' END,
        CASE WHEN s.is_stuck THEN queen._detail_severity(s.queue, s.consumer_group) ELSE 'warning' END,
        format('group %s on partition %s of %s', s.consumer_group, s.partition, queen._queue_label(s.queue)),
        queen._describe_lease(s.worker_name, s.lease_acquired_at, s.lease_expires_at, nullif(s.reason, 'deliveries'), o.at),
        CASE WHEN s.is_stuck THEN queen._dead_letter_statement(s.queue, s.consumer_group, s.partition, o.at)
        WHEN queen._is_task_group((s.queue).id, s.consumer_group)
            THEN format('SELECT * FROM queen.log_ack_upto_v1(%L, %L, %L, ''{%s}'', p_ok => false);', ARRAY[s.partition_id],
                ARRAY[s.consumer_group], ARRAY[s.worker_id], s.batch_end)
        ELSE format('SELECT queen.seek_consumer_group_v1(%L, %L, p_partition => %L, p_offset => %4$s, '
            'p_expected_offset => %4$s%s);', (s.queue).name, s.consumer_group, s.partition, s.next_offset,
            queen._tenant_argument(s.queue)) END
    FROM (
        SELECT c.*, q AS queue, p.name AS partition, greatest(c.committed + 1, p.log_start) AS next_offset, r.reason,
            (r.reason <> 'deliveries') IS TRUE AS is_stuck
        FROM queen._busy_cursors(statement_timestamp()) c
        CROSS JOIN LATERAL (SELECT * FROM queen.log_partitions x WHERE x.id = c.partition_id OFFSET 0) p
        JOIN queen.queues q ON q.id = p.queue_id
        CROSS JOIN LATERAL (SELECT queen._stuck_reason(c, c.committed, statement_timestamp()) AS reason) r
        WHERE q.deleted_at IS NULL AND (p_tenant_id IS NULL OR q.tenant_id = p_tenant_id)
          AND (r.reason <> 'deliveries' OR c.lease_expires_at > statement_timestamp() + interval '6 hours')
        ORDER BY c.lease_acquired_at, c.partition_id, c.consumer_group
        LIMIT 100
    ) s
    CROSS JOIN LATERAL (
        SELECT CASE WHEN s.lease_conflated THEN s.batch_end ELSE coalesce((
            SELECT n.at FROM queen._message_offsets(s.partition_id, s.consumer_group, s.next_offset, 1) n),
            s.next_offset) END AS at
    ) o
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
