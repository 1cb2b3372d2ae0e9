/*
 * Tells a consumer which of the messages that it holds have been canceled. It gives a range of offsets for each lease.
 *
 * Bounds:    one index lookup for each range, and 10,000 rows.
 * Raises:    QN400 for mismatched arrays; QN403 for another tenant.
 */
CREATE OR REPLACE FUNCTION queen.log_list_canceled_v1(
    p_group text,
    p_partition_ids uuid[],
    p_first_offsets bigint[],
    p_last_offsets bigint[],
    p_tenant_id uuid DEFAULT NULL
) RETURNS SETOF queen.canceled_message_row
LANGUAGE plpgsql STABLE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp AS $$
DECLARE
    v_tenant uuid := queen._tenant(p_tenant_id);
BEGIN
    PERFORM queen._check_lengths('p_partition_ids', queen._list_length(p_partition_ids),
        queen._list_length(p_first_offsets), queen._list_length(p_last_offsets));
    RETURN QUERY
    SELECT u.id, c.at, c.deferred
    FROM unnest(p_partition_ids, p_first_offsets, p_last_offsets) u (id, first_offset, last_offset)
    CROSS JOIN LATERAL (
        -- With one_run_per, whose group is tasks, a cancellation is never stored as deferred. But if the job is a descendant of one
        -- with the hook on_cancel, that hook waits for its lease all the same.
        SELECT x."offset" AS at, CASE WHEN p_group = 'tasks' AND bool_and(x.mode = 'final')
            THEN queen._is_under_hook(u.id, x."offset") ELSE bool_or(x.mode = 'deferred') END AS deferred
        FROM queen.log_cancellations x
        WHERE x.partition_id = u.id AND x."offset" BETWEEN u.first_offset AND u.last_offset
          AND x.consumer_group IN ('', coalesce(p_group, '__QUEUE_MODE__')) -- '' means all groups
          AND (SELECT q.tenant_id FROM queen.queues q WHERE q.id = x.queue_id) = v_tenant
        GROUP BY x."offset"
    ) c
    LIMIT 10000;
END $$;
COMMENT ON FUNCTION queen.log_list_canceled_v1(text, uuid[], bigint[], bigint[], uuid) IS
'Returns the messages in the given ranges of offsets that have been canceled for a group. A NULL p_group means queue mode. '
'If a cancellation is deferred, the consumer must not interrupt the handler.';
