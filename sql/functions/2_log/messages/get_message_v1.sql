/*
 * Returns a message with its payload, its state for each consumer group and its dead letter error, if any.
 *
 * Isolation: any; all reads use one snapshot.
 * Bounds:    a few index lookups, or the ids of 5000 segments if the deduplication index lacks the message; the consumers of one
 *            partition.
 */
CREATE OR REPLACE FUNCTION queen.get_message_v1(
    p_partition_id uuid,
    p_transaction_id text,
    p_tenant_id uuid DEFAULT NULL
) RETURNS SETOF queen.message_row
LANGUAGE plpgsql STABLE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
AS $$
DECLARE
    v_tenant uuid := queen._tenant(p_tenant_id);
    r_part queen.log_partitions;
    r_queue queen.queues;
    r_out queen.message_row;
    v_at bigint;
BEGIN
    SELECT p.* INTO r_part FROM queen.log_partitions p WHERE p.id = p_partition_id;
    SELECT q.* INTO r_queue FROM queen.queues q
    WHERE q.id = r_part.queue_id AND q.tenant_id = v_tenant AND q.deleted_at IS NULL;
    IF r_queue.id IS NULL THEN
        RETURN;
    END IF;
    v_at := queen._find_message(r_part.id, r_part.log_start, p_transaction_id);
    SELECT m.* INTO r_out FROM queen._message_at(r_queue, r_part.id, r_part.name, v_at, p_group => NULL) m;
    IF r_out.id IS NULL THEN -- the message is not in the log, but its dead letter may remain
        SELECT d.message_id, d.transaction_id, 0 AS txn_hash, r_part.id, r_queue.name, r_part.name, coalesce(r_queue.namespace, ''),
               coalesce(r_queue.task, ''), 'dead_letter' AS status, 'completed' AS queue_status, 0 AS consumed_by, 0 AS total_groups,
               d.trace_id::text, d.producer_sub, d."offset" AS segment_base, d."offset", d.failed_at AS created_at,
               NULL AS lease_expires_at, d.payload, d.error, d.retry_count, false AS has_queue_mode, 'null' AS groups,
               'null' AS options, 'dead_letter' AS state
        INTO r_out
        FROM queen.log_dlq d
        WHERE d.id = (SELECT u.x FROM queen._dead_letter_ids(p_partition_id, p_transaction_id, v_tenant)
            WITH ORDINALITY u (x, ord) ORDER BY u.ord LIMIT 1);
        IF NOT FOUND THEN
            RETURN;
        END IF;
    END IF;
    r_out.options := queen._options_document(r_queue);
    SELECT coalesce(bool_or(c.consumer_group = '__QUEUE_MODE__'), false),
           (count(*) FILTER (WHERE c.consumer_group <> '__QUEUE_MODE__'))::integer,
           coalesce(json_agg(json_build_object(
               'name', c.consumer_group,
               'group', c.consumer_group,
               'consumed', s.state NOT IN ('pending', 'processing'),
               'leaseExpiresAt', queen._utc_ms(CASE WHEN s.state = 'processing' THEN coalesce(
                   (queen._open_cursor(r_part.id, c.consumer_group, c.next_due, r_out."offset")).lease_expires_at,
                   c.lease_expires_at) END),
               'state', s.state)
               ORDER BY c.consumer_group), '[]')
    INTO r_out.has_queue_mode, r_out.total_groups, r_out.groups
    FROM queen._read_positions(r_part.id, r_queue.id) c
    CROSS JOIN LATERAL queen._state_at(r_part.id, r_queue.id, r_out."offset", c.consumer_group) s;
    RETURN NEXT r_out;
END $$;
COMMENT ON FUNCTION queen.get_message_v1(uuid, text, uuid) IS
'Returns a message with its payload, its state for each consumer group and its dead letter error, if any. If several '
'messages have the transaction id, returns the newest. If the message is no longer in the log, returns its dead '
'letter. Returns no row if the tenant has neither.';
