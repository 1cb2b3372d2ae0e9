/*
 * Answers ListTransactions with up to p_max_rows rows. An empty filter matches everything. If p_older_than_ms is not
 * negative, only the transactions that have been open for longer are listed.
 *
 * Bounds:    one scan of the tenant's transactional ids.
 * Raises:    QN400 for an array that is not a list; QN403 if the session may not act for the given tenant.
 */
CREATE OR REPLACE FUNCTION queen.log_kafka_list_transactions_v1(
    p_states text[] DEFAULT NULL,
    p_producer_ids bigint[] DEFAULT NULL,
    p_older_than_ms bigint DEFAULT -1,
    p_max_rows integer DEFAULT 1000,
    p_tenant_id uuid DEFAULT NULL
) RETURNS SETOF queen.kafka_transaction_row
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp AS $$
DECLARE
    v_tenant uuid := queen._tenant(p_tenant_id);
BEGIN
    PERFORM queen._check_lengths('p_states', queen._list_length(p_states)),
        queen._check_lengths('p_producer_ids', queen._list_length(p_producer_ids));
    RETURN QUERY
    SELECT t.name COLLATE "default", t.producer_id, s.state
    FROM queen.kafka_transactions t
    CROSS JOIN LATERAL (SELECT queen._kafka_reported_state(t) AS state) s
    WHERE t.tenant_id = v_tenant
      AND (coalesce(cardinality(p_states), 0) = 0 OR s.state IN (SELECT unnest(p_states)))
      AND (coalesce(cardinality(p_producer_ids), 0) = 0 OR t.producer_id IN (SELECT unnest(p_producer_ids)))
      AND ((p_older_than_ms >= 0) IS NOT TRUE
          OR (s.state = 'Ongoing' AND extract(epoch FROM clock_timestamp() - t.changed_at) * 1000 > p_older_than_ms))
    ORDER BY t.name
    LIMIT greatest(p_max_rows, 0);
END $$;
COMMENT ON FUNCTION queen.log_kafka_list_transactions_v1(text[], bigint[], bigint, integer, uuid) IS
'Returns the transactional ids of Kafka producers, each with the state of its latest transaction.';
