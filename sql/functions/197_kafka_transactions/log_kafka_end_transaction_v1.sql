/*
 * Answers EndTxn. It returns a row for each partition to which a commit has added messages, or one with the error.
 *
 * A transaction that cannot commit is aborted, with UNKNOWN_PRODUCER_ID. After that error, the Java client, librdkafka
 * and franz-go abort and go on with a new epoch. kafkajs needs a new producer after any commit that has failed.
 *
 * But Flink's sink logs that error and goes on without the records, as after INVALID_TXN_STATE and PRODUCER_FENCED. The
 * failures that a sink can meet, a failover and a change of encryption, are therefore TRANSACTION_ABORTABLE. That fails
 * Flink's job. Java clients that know the code abort, and older ones stop. The listener changes it for other clients.
 *
 * Locks:     as _kafka_lock_transaction and _kafka_prepare_commit, then as _kafka_store_cursors.
 * Bounds:    the limit on the size of a transaction.
 * Isolation: READ COMMITTED only.
 * Raises:    55P03 if a lock is unavailable for 5 s; 40001 as _lock_partitions; QN403 as _tenant.
 */
CREATE OR REPLACE FUNCTION queen.log_kafka_end_transaction_v1(
    p_transactional_id text,
    p_producer_id bigint,
    p_epoch integer,
    p_commit boolean,
    p_tenant_id uuid DEFAULT NULL
) RETURNS SETOF queen.kafka_commit_row
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
SET plan_cache_mode = force_generic_plan
SET enable_seqscan = off
SET enable_bitmapscan = off
SET jit = off
AS $$
DECLARE
    v_timeout text := queen._limit_lock_wait();
    r_txn queen.kafka_transactions := queen._kafka_lock_producer(queen._tenant(p_tenant_id), p_transactional_id,
        p_producer_id, p_epoch);
    -- The failover comes first, so that a sink which keeps restarting does not get another error after the timeout.
    r_refusal queen.kafka_outcome_row := coalesce(
        CASE WHEN p_commit THEN queen._kafka_check_failover(r_txn, p_producer_id) END,
        queen._kafka_check_producer(r_txn, p_producer_id, p_epoch));
BEGIN
    IF r_refusal.error IS NOT NULL OR p_commit AND r_txn.state = 'committed' THEN
        NULL;
    ELSIF NOT p_commit AND (r_txn.state IN ('open', 'aborted') OR r_txn.failed_over) THEN
        r_txn := queen._kafka_close_transaction(r_txn.id, 'aborted');
        UPDATE queen.kafka_transactions t SET failed_over = false WHERE t.id = r_txn.id AND t.failed_over;
    ELSIF r_txn.state = 'aborted' AND r_txn.failure IS NOT NULL THEN
        r_refusal := queen._kafka_outcome(coalesce(r_txn.failure_error, 'UNKNOWN_PRODUCER_ID'),
            'the transaction was aborted: ' || r_txn.failure);
    ELSIF r_txn.state <> 'open' OR p_commit IS NULL THEN
        r_refusal := queen._kafka_outcome('INVALID_TXN_STATE', 'no transaction is open');
    ELSE
        r_refusal.reason := coalesce(r_txn.failure, queen._kafka_prepare_commit(r_txn));
        r_refusal := CASE WHEN r_refusal.reason IS NULL THEN queen._kafka_check_encryption(r_txn)
            ELSE queen._kafka_outcome('UNKNOWN_PRODUCER_ID', r_refusal.reason) END;
        IF r_refusal.reason IS NULL THEN
            RETURN QUERY SELECT * FROM queen._kafka_commit_batches(r_txn);
            PERFORM queen._kafka_store_cursors(o.consumer_group, array_agg(o.partition_id), array_agg(o.next_offset),
                array_agg(o.metadata), array_agg(o.staged_at))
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
        RETURN NEXT ROW(r_refusal.error, r_refusal.reason, ''::text, 0, NULL::uuid, 0, 0::bigint);
    END IF;
    v_timeout := set_config('lock_timeout', v_timeout, true);
END $$;
COMMENT ON FUNCTION queen.log_kafka_end_transaction_v1(text, bigint, integer, boolean, uuid) IS
'Aborts a Kafka transaction, or pushes its records and moves its cursors in one commit.';

-- Returns the staged batches in the order in which they are stored. As in Kafka, those of a topic that has been deleted
-- meanwhile are gone with it. The function is inlined.
CREATE OR REPLACE FUNCTION queen._kafka_live_batches(r_txn queen.kafka_transactions)
RETURNS SETOF queen.kafka_staged_batches
LANGUAGE sql STABLE AS $$
    SELECT b.* FROM queen.kafka_staged_batches b
    CROSS JOIN LATERAL queen._find_topic_partition(r_txn.tenant_id, b.topic, b.partition) t
    WHERE b.transaction_id = r_txn.id AND t.partition_id = b.partition_id
    ORDER BY b.partition_id, b.position
$$;

/*
 * Locks all that a commit changes. Returns the reason why the transaction's offsets must not be committed, or NULL.
 *
 * Kafka lets a member commit after it has lost its partitions, because there the end of the log includes open
 * transactions, so that a successor which restores its state waits for them. Here it would miss their records.
 *
 * Locks:     the groups in name order, their advisory locks, the partitions as a push does, and then the cursors.
 */
CREATE OR REPLACE FUNCTION queen._kafka_prepare_commit(r_txn queen.kafka_transactions) RETURNS text
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_groups queen.kafka_groups[] := ARRAY(
        SELECT queen._kafka_lock_group(r_txn.tenant_id, g.name, true)
        FROM (
            SELECT DISTINCT o.consumer_group AS name FROM queen.kafka_staged_offsets o
            WHERE o.transaction_id = r_txn.id ORDER BY 1
        ) g);
BEGIN
    PERFORM pg_advisory_xact_lock(queen._tenant_group_lock(r_txn.tenant_id, g.name)) FROM unnest(v_groups) g;
    PERFORM queen._lock_topic_partitions(r_txn.tenant_id, array_agg(b.topic), array_agg(b.partition), false)
    FROM queen._kafka_live_batches(r_txn) b HAVING count(*) > 0;
    PERFORM queen._kafka_lock_cursors(r_txn.tenant_id, g.name, ARRAY(
        SELECT o.partition_id FROM queen.kafka_staged_offsets o
        WHERE o.transaction_id = r_txn.id AND o.consumer_group = g.name))
    FROM unnest(v_groups) g;
    RETURN coalesce((
        SELECT format('group %s was moved by a seek, deleted or taken over by other workers', to_json(g.name))
        FROM unnest(v_groups) g
        CROSS JOIN LATERAL (
            SELECT p.queue_id, bool_or(o.overridden OR c.worker_id IS NOT NULL
                AND c.lease_expires_at > clock_timestamp()) AS lost
            FROM queen.kafka_staged_offsets o
            JOIN queen.log_partitions p ON p.id = o.partition_id
            LEFT JOIN queen.log_consumers c ON c.partition_id = p.id AND c.consumer_group = g.name
            WHERE o.transaction_id = r_txn.id AND o.consumer_group = g.name
            GROUP BY p.queue_id
        ) q
        WHERE q.lost OR q.queue_id <> ALL (g.queue_ids) AND queen._has_native_consumers(q.queue_id, g.name) LIMIT 1
    ), (
        SELECT format('its consumer is no longer a member of group %s', to_json(g.name))
        FROM unnest(v_groups) g
        JOIN queen.kafka_staged_offsets o ON o.transaction_id = r_txn.id AND o.consumer_group = g.name
        WHERE g.state <> 'Empty' AND o.member_id <> ''
          AND NOT EXISTS (SELECT FROM queen.kafka_members m WHERE m.group_id = g.id AND m.member_id = o.member_id)
        LIMIT 1));
END $$;

-- Returns the refusal for batches whose encryption no longer fits their topic, or NULL. The partitions must be locked.
CREATE OR REPLACE FUNCTION queen._kafka_check_encryption(r_txn queen.kafka_transactions) RETURNS queen.kafka_outcome_row
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    RETURN (
        SELECT queen._kafka_outcome('TRANSACTION_ABORTABLE',
            format('the encryption of topic %s was changed', to_json(b.topic)))
        FROM queen._kafka_live_batches(r_txn) b CROSS JOIN LATERAL queen._find_topic(r_txn.tenant_id, b.topic) t
        WHERE t.encrypted <> b.sealed LIMIT 1);
END $$;

-- Pushes the staged batches after _kafka_prepare_commit, and returns a row for each partition.
CREATE OR REPLACE FUNCTION queen._kafka_commit_batches(r_txn queen.kafka_transactions)
RETURNS SETOF queen.kafka_commit_row
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    PERFORM queen._store_batches(b.ids, b.counts, m.payloads, m.keys, m.headers, m.producer_subs)
    FROM (
        SELECT array_agg(x.partition_id) AS ids, array_agg(x.messages) AS counts FROM queen._kafka_live_batches(r_txn) x
    ) b, (
        SELECT array_agg(u.payload) AS payloads, array_agg(u.key) AS keys, array_agg(u.headers) AS headers,
               array_agg(u.sub) AS producer_subs
        FROM queen._kafka_live_batches(r_txn) x
        CROSS JOIN LATERAL unnest(x.payloads, x.keys, x.headers, x.producer_subs) u (payload, key, headers, sub)
    ) m
    WHERE b.ids IS NOT NULL;
    RETURN QUERY
    SELECT ''::text, ''::text, b.topic, b.partition, b.partition_id, sum(b.messages)::integer,
           (SELECT h.head_offset FROM queen.partition_head h WHERE h.id = b.partition_id)
    FROM queen._kafka_live_batches(r_txn) b
    GROUP BY b.topic, b.partition, b.partition_id;
END $$;
