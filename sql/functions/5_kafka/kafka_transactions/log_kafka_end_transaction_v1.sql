/*
 * Answers EndTxn. It returns a row for each partition to which a commit has added messages, or one with the error.
 *
 * A transaction that cannot commit is aborted, with UNKNOWN_PRODUCER_ID. After that error, the Java client, librdkafka
 * and franz-go abort and go on with a new epoch. kafkajs needs a new producer after any commit that has failed.
 *
 * But Flink's sink logs that error and goes on without the records, as after INVALID_TXN_STATE and PRODUCER_FENCED. The
 * failures that a sink can meet, a failover and a change of encryption, are therefore TRANSACTION_ABORTABLE. That fails
 * Flink's job. Java clients that know the code abort, and older ones stop. The listener changes it for other clients.
 * p_lossless_failover declares that no failover has lost anything.
 *
 * Locks:     the transactional id's row. For a commit, then the groups in name order, their advisory locks, the
 *            partitions in id order and the cursors.
 * Bounds:    time in proportion to the size of the transaction; memory for 4 MiB of it and one batch.
 * Isolation: READ COMMITTED only.
 * Raises:    55P03 if a lock is unavailable for 5 s; 40001 if a partition is deleted concurrently; QN403 if the session
 *            may not act for the given tenant.
 */
CREATE OR REPLACE FUNCTION queen.log_kafka_end_transaction_v1(
    p_transactional_id text,
    p_producer_id bigint,
    p_epoch integer,
    p_commit boolean,
    p_tenant_id uuid DEFAULT NULL,
    p_lossless_failover boolean DEFAULT false
) RETURNS SETOF queen.kafka_commit_row
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
AS $$
DECLARE
    v_timeout text := queen._limit_lock_wait();
    r_txn queen.kafka_transactions;
    r_refusal queen.kafka_outcome_row;
BEGIN
    PERFORM set_config('regent.lossless_failover', 'on', true) WHERE p_lossless_failover;
    r_txn := queen._kafka_lock_producer(queen._tenant(p_tenant_id), p_transactional_id, p_producer_id, p_epoch);
    -- The failover comes first, so that a sink which keeps restarting does not get another error after the timeout.
    r_refusal := coalesce(CASE WHEN p_commit THEN queen._kafka_check_failover(r_txn, p_producer_id) END,
        queen._kafka_check_producer(r_txn, p_producer_id, p_epoch));
    IF r_refusal.error IS NOT NULL OR (p_commit AND r_txn.state = 'committed') THEN
        NULL; -- refused, or the repetition of a commit
    ELSIF NOT p_commit AND (r_txn.state IN ('open', 'aborted') OR r_txn.failed_over) THEN
        r_txn := queen._kafka_close_transaction(r_txn.id, 'aborted');
        UPDATE queen.kafka_transactions t SET failed_over = false WHERE t.id = r_txn.id AND t.failed_over;
    ELSIF r_txn.state = 'aborted' AND r_txn.failure IS NOT NULL THEN -- the repetition of a commit that failed
        r_refusal := queen._kafka_outcome(coalesce(r_txn.failure_error, 'UNKNOWN_PRODUCER_ID'),
            'the transaction was aborted: ' || r_txn.failure);
    ELSIF r_txn.state <> 'open' OR p_commit IS NULL THEN
        r_refusal := queen._kafka_outcome('INVALID_TXN_STATE', 'no transaction is open');
    ELSE
        -- Commit, unless a batch was refused earlier, the offsets are no longer valid, or the encryption of a topic has changed.
        r_refusal.reason := coalesce(r_txn.failure, queen._kafka_prepare_commit(r_txn));
        r_refusal := CASE WHEN r_refusal.reason IS NULL THEN queen._kafka_check_encryption(r_txn)
            ELSE queen._kafka_outcome('UNKNOWN_PRODUCER_ID', r_refusal.reason) END;
        IF r_refusal.reason IS NULL THEN
            RETURN QUERY SELECT * FROM queen._kafka_commit_batches(r_txn);
            PERFORM queen._kafka_store_cursors(o.consumer_group, array_agg(o.partition_id), array_agg(o.next_offset),
                array_agg(o.metadata), array_agg(o.staged_at), array_agg(o.leader_epoch))
            FROM queen.kafka_staged_offsets o WHERE o.transaction_id = r_txn.id GROUP BY o.consumer_group;
            r_txn := queen._kafka_close_transaction(r_txn.id, 'committed');
        ELSE
            -- The failure stays, so that a repeated commit gets the same answer. An abort removes it.
            r_txn := queen._kafka_close_transaction(r_txn.id, 'aborted');
            UPDATE queen.kafka_transactions t SET failure = r_refusal.reason, failure_error = r_refusal.error
            WHERE t.id = r_txn.id;
            r_refusal.reason := 'the transaction was aborted: ' || r_refusal.reason;
        END IF;
    END IF;
    IF r_refusal.error IS NOT NULL THEN
        -- The other fields, which describe a partition, are empty.
        RETURN NEXT ROW(r_refusal.error, r_refusal.reason, ''::text, 0, NULL::uuid, 0, 0::bigint);
    END IF;
    v_timeout := set_config('lock_timeout', v_timeout, true);
END $$;
COMMENT ON FUNCTION queen.log_kafka_end_transaction_v1(text, bigint, integer, boolean, uuid, boolean) IS
'Aborts a Kafka transaction, or pushes its records and moves its cursors in one commit.';
