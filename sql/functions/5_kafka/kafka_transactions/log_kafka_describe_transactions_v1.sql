/*
 * Answers DescribeTransactions, with a row for each id in order. The partitions of a deleted topic are left out.
 *
 * Bounds:    an index lookup for each id, and two for each partition of its open transaction.
 * Raises:    QN400 for an array with several dimensions; QN403 if the session may not act for the given tenant.
 */
CREATE OR REPLACE FUNCTION queen.log_kafka_describe_transactions_v1(
    p_transactional_ids text[],
    p_tenant_id uuid DEFAULT NULL
) RETURNS SETOF queen.kafka_transaction_description_row
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp AS $$
DECLARE
    v_tenant uuid := queen._tenant(p_tenant_id);
BEGIN
    PERFORM queen._check_lengths('p_transactional_ids', queen._list_length(p_transactional_ids));
    RETURN QUERY
    SELECT CASE WHEN txn.id IS NULL THEN 'TRANSACTIONAL_ID_NOT_FOUND' ELSE '' END AS error, '' AS reason, coalesce(reported.state, ''),
           coalesce(txn.producer_id, 0),
           -- A timeout that has not been applied yet will raise the epoch.
           coalesce(txn.epoch + (txn.state = 'open' AND reported.state <> 'Ongoing')::integer, 0) AS epoch,
           coalesce((extract(epoch FROM txn.timeout) * 1000)::integer, 0) AS timeout_ms,
           CASE WHEN reported.state = 'Ongoing' THEN floor(extract(epoch FROM txn.changed_at) * 1000)::bigint ELSE -1 END AS started_ms,
           coalesce(added.topics, '{}') COLLATE "default", coalesce(added.partitions, '{}')
    FROM unnest(p_transactional_ids) WITH ORDINALITY asked (name, ord)
    LEFT JOIN queen.kafka_transactions txn ON txn.tenant_id = v_tenant AND txn.name = asked.name COLLATE "C"
    CROSS JOIN LATERAL (SELECT queen._kafka_reported_state(txn) AS state OFFSET 0) reported
    CROSS JOIN LATERAL (
        SELECT array_agg(x.topic) AS topics, array_agg(x.number) AS partitions
        FROM (
            SELECT q.name AS topic, queen._partition_number(p.name) AS number
            FROM queen.log_partitions p
            JOIN queen.queues q ON q.id = p.queue_id AND q.deleted_at IS NULL
            WHERE p.id = ANY (txn.partition_ids) AND reported.state = 'Ongoing'
            ORDER BY 1, 2
        ) x
    ) added
    ORDER BY asked.ord;
END $$;
COMMENT ON FUNCTION queen.log_kafka_describe_transactions_v1(text[], uuid) IS
'Returns the producer and the latest transaction of each of the given Kafka transactional ids.';
