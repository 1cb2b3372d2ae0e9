/*
 * Answers AddPartitionsToTxn, or if p_topics is NULL AddOffsetsToTxn, and so opens a transaction if none is open. It
 * returns a row for each unknown partition, or one with the item -1 if the request is refused. Either changes nothing.
 *
 * Locks:     the transactional id's row.
 * Isolation: READ COMMITTED only.
 * Raises:    QN400 for mismatched arrays; 55P03 if a lock is unavailable for 5 s; QN403 if the session may not act for
 *            the given tenant.
 */
CREATE OR REPLACE FUNCTION queen.log_kafka_add_to_transaction_v1(
    p_transactional_id text,
    p_producer_id bigint,
    p_epoch integer,
    p_topics text[] DEFAULT NULL,
    p_partitions integer[] DEFAULT NULL,
    p_tenant_id uuid DEFAULT NULL
) RETURNS SETOF queen.kafka_outcome_row
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp AS $$
DECLARE
    v_timeout text := queen._limit_lock_wait();
    v_tenant uuid := queen._tenant(p_tenant_id);
    r_txn queen.kafka_transactions;
    r_refusal queen.kafka_outcome_row;
    v_ids uuid[];
BEGIN
    PERFORM queen._check_lengths('p_topics', queen._list_length(p_topics), queen._list_length(p_partitions));
    RETURN QUERY
    SELECT r.item, r.error, '' FROM queen._kafka_requested_partitions(v_tenant, p_topics, p_partitions) r
    WHERE r.error IS NOT NULL ORDER BY r.item;
    IF NOT FOUND THEN -- all partitions exist
        r_txn := queen._kafka_lock_producer(v_tenant, p_transactional_id, p_producer_id, p_epoch);
        v_ids := ARRAY(
            SELECT r.partition_id FROM queen._kafka_requested_partitions(v_tenant, p_topics, p_partitions) r
            UNION SELECT unnest(r_txn.partition_ids));
        r_refusal := coalesce(queen._kafka_check_producer(r_txn, p_producer_id, p_epoch), queen._kafka_over_limit(
            'partitions', cardinality(v_ids), 'the partitions of the transaction', 'INVALID_REQUEST'));
        IF r_refusal.error IS NOT NULL THEN
            RETURN QUERY SELECT -1, r_refusal.error, r_refusal.reason;
        ELSE
            UPDATE queen.kafka_transactions t
            SET state = 'open', partition_ids = v_ids,
                has_offsets = t.has_offsets OR p_topics IS NULL,
                changed_at = CASE WHEN t.state = 'open' THEN t.changed_at ELSE clock_timestamp() END
            WHERE t.id = r_txn.id;
        END IF;
    END IF;
    v_timeout := set_config('lock_timeout', v_timeout, true);
END $$;
COMMENT ON FUNCTION queen.log_kafka_add_to_transaction_v1(text, bigint, integer, text[], integer[], uuid) IS
'Opens a Kafka transaction, or adds partitions to the open one.';
