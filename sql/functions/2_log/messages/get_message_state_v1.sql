/*
 * Returns a message and its state in each group, including registered groups that have not read the partition yet.
 *
 * Isolation: any; all reads use one snapshot.
 * Bounds:    a few index lookups per group.
 * Raises:    QN404 if the tenant has no message at that offset.
 */
CREATE OR REPLACE FUNCTION queen.get_message_state_v1(
    p_partition_id uuid,
    p_offset bigint,
    p_tenant_id uuid DEFAULT NULL
) RETURNS json
LANGUAGE plpgsql STABLE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp AS $$
DECLARE
    v_tenant uuid := queen._tenant(p_tenant_id);
    r_head queen.partition_head;
    v_message json;
    v_only_group text COLLATE "C";
BEGIN
    SELECT h.* INTO r_head FROM queen.partition_head h WHERE h.id = p_partition_id AND p_offset >= h.log_start;
    SELECT m INTO v_message
    FROM queen.queues q
    CROSS JOIN LATERAL queen._stored_message(q.name, r_head.name, r_head.id, p_offset) m
    WHERE q.id = r_head.queue_id AND q.tenant_id = v_tenant AND q.deleted_at IS NULL;
    IF NOT FOUND THEN
        PERFORM queen._raise('QN404', 'Message not found');
    END IF;
    SELECT s.only_group INTO v_only_group
    FROM queen.log_segments s
    WHERE s.partition_id = r_head.id AND s.base_offset <= p_offset
    ORDER BY s.base_offset DESC
    LIMIT 1;
    RETURN (
        SELECT json_build_object('message', v_message, 'groups', coalesce(json_agg(json_build_object(
            'consumerGroup', groups.consumer_group,
            'status', replace(shown.state, 'canceled', 'completed'),
            'state', shown.state,
            'nextOffset', next_message.at,
            -- A cursor counts attempts only for its next message. An open message is the next one of its own cursor (see below).
            'deliveries', CASE WHEN p_offset IN (next_message.at, (delivery.cursor).committed + 1)
                THEN queen._deliveries(delivery.cursor, p_offset) ELSE 0 END,
            'leaseExpiresAt', CASE WHEN shown.state = 'processing' THEN queen._utc_ms((delivery.cursor).lease_expires_at) END,
            'deadLetterId', dead_letter.id,
            'errorMessage', dead_letter.error,
            'lastError', CASE WHEN (delivery.cursor).last_error_offset = p_offset
                THEN queen._last_error(delivery.cursor, (delivery.cursor).committed) END,
            'skipped', exact.state IN ('skipped', 'canceled'),
            'forOtherGroup', coalesce(v_only_group <> groups.consumer_group, false),
            'retryAt', CASE WHEN p_offset IN (next_message.at, (delivery.cursor).committed + 1)
                    AND (delivery.cursor).retry_at > statement_timestamp()
                THEN queen._utc_ms((delivery.cursor).retry_at) END,
            'unordered', queen._is_unordered(r_head.id, groups.consumer_group)
                OR ((delivery.cursor).committed < cursors.committed) IS TRUE) -- the message is open
            ORDER BY groups.consumer_group), '[]'))
        FROM queen._read_positions(r_head.id, r_head.queue_id) groups
        LEFT JOIN queen.log_consumers cursors ON cursors.partition_id = r_head.id AND cursors.consumer_group = groups.consumer_group
        CROSS JOIN LATERAL queen._next_offset(r_head.id, r_head.log_start, r_head.head_offset, groups.finished_to) next_message
        -- What has the message's lease, attempts and last error: its open row in the form of a cursor, or else the group's cursor.
        CROSS JOIN LATERAL (SELECT queen._cursor_at(cursors, p_offset) OFFSET 0) delivery (cursor)
        -- The exact state is one of state.sql, and the API shows a coarser one.
        CROSS JOIN LATERAL queen._states(r_head.id, groups.consumer_group, p_offset, p_offset, statement_timestamp()) exact
        CROSS JOIN LATERAL queen._message_word(exact.state) shown (state)
        LEFT JOIN LATERAL (
            SELECT d.id, d.error FROM queen.log_dlq d
            WHERE d.partition_id = r_head.id AND d."offset" = p_offset AND d.consumer_group = groups.consumer_group
            ORDER BY d.failed_at DESC
            LIMIT 1
        ) dead_letter ON true);
END $$;
COMMENT ON FUNCTION queen.get_message_state_v1(uuid, bigint, uuid) IS
'Returns the message at an offset with its state in every consumer group: pending, processing, completed, canceled or '
'dead_letter. It also tells the last error, and whether a seek or a cancellation skipped the message.';
