/*
 * Answers OffsetFetch, with a row for each element in order, or if p_topics is NULL for each position of the group. As
 * in Kafka, an unknown topic has no offset. A request that is refused has a single row with the error. With
 * p_require_stable, a partition whose offset an open transaction is about to change has UNSTABLE_OFFSET_COMMIT.
 * If the metadata has more than p_max_bytes, the error is MESSAGE_TOO_LARGE, and the server asks again with more.
 *
 * Native consumers continue at the log start if retention has passed their cursor. Their position is therefore reported
 * as the log start, because a Kafka client would otherwise apply auto.offset.reset and might skip stored messages.
 *
 * The columns are error, topic, partition, next_offset, metadata and leader_epoch. The offset -1 means none.
 *
 * Locks:     with p_require_stable, the timed-out transactions that have staged offsets of the group, SKIP LOCKED.
 * Isolation: any; one statement reads the cursors and the staged offsets.
 * Bounds:    a few index lookups per partition.
 * Raises:    QN400 for mismatched arrays; QN403 if the session may not act for the given tenant.
 */
CREATE OR REPLACE FUNCTION queen.log_kafka_fetch_offsets_v1(
    p_group text,
    p_topics text[] DEFAULT NULL,
    p_partitions integer[] DEFAULT NULL,
    p_require_stable boolean DEFAULT false,
    p_tenant_id uuid DEFAULT NULL,
    p_max_bytes integer DEFAULT NULL
) RETURNS SETOF queen.kafka_offset_row
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp AS $$
DECLARE
    v_tenant uuid := queen._tenant(p_tenant_id);
    v_all boolean := p_topics IS NULL;
BEGIN
    PERFORM queen._check_lengths('p_topics', queen._list_length(p_topics), queen._list_length(p_partitions));
    IF cardinality(p_topics) > queen._kafka_limit('partitions') THEN
        RETURN QUERY SELECT 'INVALID_REQUEST', '', 0, -1::bigint, ''::bytea, NULL::integer;
        RETURN;
    ELSIF v_all THEN
        SELECT array_agg(t.topic ORDER BY t.topic, p.number), array_agg(p.number ORDER BY t.topic, p.number)
        INTO p_topics, p_partitions
        FROM queen._kafka_group_topics(v_tenant, p_group) t
        CROSS JOIN LATERAL (SELECT * FROM queen._spread_partitions(t.queue_id) OFFSET 0) p;
    END IF;
    -- Add up the metadata only if it could exceed the limit.
    IF cardinality(p_topics)::bigint * queen._kafka_limit('offset_metadata_bytes') > p_max_bytes AND p_max_bytes < (
        SELECT sum((
            SELECT octet_length(c.kafka_metadata) FROM queen.log_consumers c
            WHERE c.partition_id = r.partition_id AND c.consumer_group = p_group))
        FROM queen._kafka_requested_partitions(v_tenant, p_topics, p_partitions) r
    ) THEN
        RETURN QUERY SELECT 'MESSAGE_TOO_LARGE', '', 0, -1::bigint, ''::bytea, NULL::integer;
        RETURN;
    END IF;
    PERFORM queen._kafka_expire_staged_offsets(v_tenant, p_group) WHERE p_require_stable;
    RETURN QUERY
    SELECT coalesce(s.error, ''), r.topic, r.number, coalesce(CASE WHEN s.error IS NULL THEN o.next_offset END, -1),
           coalesce(CASE WHEN s.error IS NULL THEN o.metadata END, ''), CASE WHEN s.error IS NULL AND o.metadata IS NOT NULL THEN (
               SELECT c.kafka_leader_epoch FROM queen.log_consumers c WHERE c.partition_id = r.partition_id AND c.consumer_group = p_group) END
    FROM queen._kafka_requested_partitions(v_tenant, p_topics, p_partitions) r
    LEFT JOIN LATERAL (
        SELECT 'UNSTABLE_OFFSET_COMMIT' AS error FROM queen.kafka_staged_offsets x
        WHERE p_require_stable AND x.consumer_group = p_group COLLATE "C" AND x.partition_id = r.partition_id
        LIMIT 1
    ) s ON true
    LEFT JOIN LATERAL (
        -- outside is a committed offset that lay outside the log. A cursor without metadata was not set by a Kafka commit.
        -- kafka_only is a subscription that has had no commit here, and so has no offset.
        SELECT coalesce(g.outside, greatest(g.committed + 1, CASE WHEN g.metadata IS NULL THEN p.log_start END))
            AS next_offset, g.metadata
        FROM queen.log_partitions p
        CROSS JOIN LATERAL queen._kafka_cursor(p.id, p_group) g
        WHERE p.id = r.partition_id AND NOT g.kafka_only
        OFFSET 0
    ) o ON true
    WHERE NOT v_all OR o.next_offset IS NOT NULL
    ORDER BY r.item;
END $$;
COMMENT ON FUNCTION queen.log_kafka_fetch_offsets_v1(text, text[], integer[], boolean, uuid, integer) IS
'Returns the cursors of a consumer group as the committed offsets of a Kafka client.';
