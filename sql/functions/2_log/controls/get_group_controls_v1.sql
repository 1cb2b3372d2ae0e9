/*
 * Returns the controls of a group, which need not exist.
 *
 * Raises:    QN400 for an invalid name; QN404 for an unknown queue.
 */
CREATE OR REPLACE FUNCTION queen.get_group_controls_v1(
    p_queue text,
    p_group text DEFAULT NULL,
    p_tenant_id uuid DEFAULT NULL
) RETURNS json
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp AS $$
DECLARE
    v_group text := queen._group_or_default(p_group, p_queue, p_tenant_id);
BEGIN
    PERFORM queen._check_name(p_queue, 'queue'), queen._check_name(v_group, 'consumerGroup');
    RETURN queen._controls_document((queen._find_queue(p_queue, queen._tenant(p_tenant_id))).id, v_group);
END $$;
COMMENT ON FUNCTION queen.get_group_controls_v1(text, text, uuid) IS
'Returns whether a consumer group or its queue is paused, and the group''s limits and holds. A NULL p_group means the group of the '
'queue''s task, or else queue mode.';

-- Builds the result of get_group_controls_v1.
CREATE OR REPLACE FUNCTION queen._controls_document(p_queue_id uuid, p_group text) RETURNS json
LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN (
        SELECT json_build_object(
            'queue', q.name,
            'consumerGroup', p_group,
            'subscribed', EXISTS (
                SELECT FROM queen.group_activity a WHERE a.queue_id = q.id AND a.consumer_group = p_group),
            'paused', c.paused_at IS NOT NULL,
            'queuePaused', q.paused_at IS NOT NULL,
            'pausedAt', queen._utc_ms(least(q.paused_at, c.paused_at)),
            'maxConcurrency', c.max_concurrency,
            'rateLimit', CASE WHEN c.rate_messages IS NOT NULL
                THEN json_build_object('messages', c.rate_messages, 'perSeconds', c.rate_seconds) END,
            'partitionConcurrency', l.concurrency,
            'partitionRate', CASE WHEN l.rate_messages IS NOT NULL
                THEN json_build_object('messages', l.rate_messages, 'perSeconds', l.rate_seconds) END,
            'holds', queen._holds_document(q.id, p_group))
        FROM queen.queues q
        CROSS JOIN LATERAL queen._partition_controls(q.id, p_group) l
        LEFT JOIN queen.group_controls c ON c.queue_id = q.id AND c.consumer_group = p_group
        WHERE q.id = p_queue_id);
END $$;

-- Returns _controls_document if the group is paused or has a limit, and otherwise NULL. The function is inlined.
CREATE OR REPLACE FUNCTION queen._controls_if_any(p_queue_id uuid, p_group text) RETURNS json
LANGUAGE sql STABLE AS $$
    SELECT CASE WHEN queen._has_controls(p_queue_id, p_group) THEN queen._controls_document(p_queue_id, p_group) END
$$;
