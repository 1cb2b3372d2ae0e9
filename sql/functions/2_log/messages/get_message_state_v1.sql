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
    r_part queen.partition_head;
    v_message json;
    v_only_group text COLLATE "C";
BEGIN
    SELECT h.* INTO r_part FROM queen.partition_head h WHERE h.id = p_partition_id AND p_offset >= h.log_start;
    SELECT m INTO v_message
    FROM queen.queues q
    CROSS JOIN LATERAL queen._stored_message(q.name, r_part.name, r_part.id, p_offset) m
    WHERE q.id = r_part.queue_id AND q.tenant_id = v_tenant AND q.deleted_at IS NULL;
    IF NOT FOUND THEN
        PERFORM queen._raise('QN404', 'Message not found');
    END IF;
    SELECT s.only_group INTO v_only_group
    FROM queen.log_segments s
    WHERE s.partition_id = r_part.id AND s.base_offset <= p_offset
    ORDER BY s.base_offset DESC
    LIMIT 1;
    RETURN (
        SELECT json_build_object('message', v_message, 'groups', coalesce(json_agg(json_build_object(
            'consumerGroup', g.consumer_group,
            'status', replace(s.state, 'canceled', 'completed'),
            'state', s.state,
            'nextOffset', n.at,
            'deliveries', CASE WHEN p_offset IN (n.at, (m.c).committed + 1) THEN queen._deliveries(m.c, p_offset)
                ELSE 0 END,
            'leaseExpiresAt', CASE WHEN s.state = 'processing' THEN queen._utc_ms((m.c).lease_expires_at) END,
            'deadLetterId', d.id,
            'errorMessage', d.error,
            'lastError', CASE WHEN (m.c).last_error_offset = p_offset THEN queen._last_error(m.c, (m.c).committed) END,
            'skipped', x.state IN ('skipped', 'canceled'),
            'forOtherGroup', coalesce(v_only_group <> g.consumer_group, false),
            'retryAt', CASE WHEN p_offset IN (n.at, (m.c).committed + 1) AND (m.c).retry_at > statement_timestamp()
                THEN queen._utc_ms((m.c).retry_at) END,
            'unordered', queen._is_unordered(r_part.id, g.consumer_group) OR ((m.c).committed < c.committed) IS TRUE)
            ORDER BY g.consumer_group), '[]'))
        FROM queen._read_positions(r_part.id, r_part.queue_id) g
        LEFT JOIN queen.log_consumers c ON c.partition_id = r_part.id AND c.consumer_group = g.consumer_group
        CROSS JOIN LATERAL queen._next_offset(r_part.id, r_part.log_start, r_part.head_offset, g.finished_to) n
        CROSS JOIN LATERAL (SELECT queen._cursor_at(c, p_offset) OFFSET 0) m (c)
        CROSS JOIN LATERAL queen._states(r_part.id, g.consumer_group, p_offset, p_offset, statement_timestamp()) x
        CROSS JOIN LATERAL queen._message_word(x.state) s (state)
        LEFT JOIN LATERAL (
            SELECT l.id, l.error FROM queen.log_dlq l
            WHERE l.partition_id = r_part.id AND l."offset" = p_offset AND l.consumer_group = g.consumer_group
            ORDER BY l.failed_at DESC
            LIMIT 1
        ) d ON true);
END $$;
COMMENT ON FUNCTION queen.get_message_state_v1(uuid, bigint, uuid) IS
'Returns the message at an offset with its state in every consumer group: pending, processing, completed, canceled or '
'dead_letter. It also tells the last error, and whether a seek or a cancellation skipped the message.';
