/*
 * Answers DescribeProducers with up to p_max_rows rows, in the order of the elements. An element has a row for each
 * producer that has used its partition in the last day, or one with an error.
 *
 * Tools tell by the first offset of a transaction that it is open. Staged records have none, so the end of the log
 * stands for it. They cannot get a lower one.
 *
 * Bounds:    up to p_max_rows producers of each partition, and the staged batches of those that are returned.
 * Raises:    QN400 for mismatched arrays; QN403 if the session may not act for the given tenant.
 */
CREATE OR REPLACE FUNCTION queen.log_kafka_describe_producers_v1(
    p_topics text[],
    p_partitions integer[],
    p_max_rows integer DEFAULT 1000,
    p_tenant_id uuid DEFAULT NULL
) RETURNS SETOF queen.kafka_producer_state_row
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp AS $$
DECLARE
    v_tenant uuid := queen._tenant(p_tenant_id);
BEGIN
    PERFORM queen._check_lengths('p_topics', queen._list_length(p_topics), queen._list_length(p_partitions));
    RETURN QUERY
    SELECT k.item, coalesce(k.error, ''), '' AS reason, coalesce(k.producer_id, -1), coalesce(k.epoch, -1),
           coalesce((k.next_sequence - 1) & 2147483647, -1) AS last_sequence, -- sequences have 31 bits and wrap around
           coalesce(floor(extract(epoch FROM k.used_at) * 1000)::bigint, -1) AS used_ms,
           coalesce((
               SELECT h.head_offset + 1 FROM queen.partition_head h
               WHERE h.id = k.partition_id  AND EXISTS (
                   SELECT FROM queen.kafka_transactions t
                   JOIN queen.kafka_staged_batches b ON b.transaction_id = t.id AND b.partition_id = k.partition_id
                   WHERE t.producer_id = k.producer_id AND t.tenant_id = v_tenant AND t.state = 'open'
                     AND NOT queen._kafka_has_timed_out(t))), -1) AS transaction_offset -- -1 without an open transaction
    FROM (
        SELECT r.item, r.error, x.*
        FROM queen._kafka_requested_partitions(v_tenant, p_topics, p_partitions) r
        LEFT JOIN LATERAL (
            SELECT * FROM queen.kafka_producers y WHERE y.partition_id = r.partition_id
            ORDER BY y.producer_id LIMIT greatest(p_max_rows, 0)
        ) x ON true
        WHERE r.error IS NOT NULL OR x.producer_id IS NOT NULL
        ORDER BY r.item, x.producer_id
        LIMIT greatest(p_max_rows, 0)
    ) k
    ORDER BY k.item, k.producer_id;
END $$;
COMMENT ON FUNCTION queen.log_kafka_describe_producers_v1(text[], integer[], integer, uuid) IS
'Returns the idempotent and transactional Kafka producers that have recently sent to the given partitions.';
