-- The batches and offsets of a Kafka transaction wait in staging tables, which no reader sees. Its commit pushes the
-- batches and moves the cursors in one PostgreSQL transaction, so the log has neither aborted records nor markers.
--
--   any state    -> empty      InitProducerId, which raises the epoch
--   all but open -> open       AddPartitionsToTxn or AddOffsetsToTxn
--   open         -> committed  EndTxn, unless the transaction has a failure
--   open         -> aborted    any other EndTxn; or the timeout, which raises the epoch so that a late commit fails
--   any state    -> aborted    an abort after a failover; see failovers.sql
--
-- The last two states remain until the next transaction, so that a repeated EndTxn gets the same answer.

/*
 * Locks the row of a transactional id, and applies a timeout or failover. Returns NULL fields if there is no row.
 *
 * Locks:     the row, which comes before Kafka groups.
 * Raises:    QN400 at an isolation level other than READ COMMITTED.
 */
CREATE OR REPLACE FUNCTION queen._kafka_lock_transaction(p_tenant_id uuid, p_name text)
RETURNS queen.kafka_transactions
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_txn queen.kafka_transactions;
BEGIN
    PERFORM queen._require_read_committed();
    SELECT * INTO r_txn FROM queen.kafka_transactions t
    WHERE t.tenant_id = p_tenant_id AND t.name = p_name COLLATE "C" FOR UPDATE;
    r_txn := queen._kafka_notice_failover(r_txn);
    IF queen._kafka_has_timed_out(r_txn) THEN
        UPDATE queen.kafka_transactions t
        SET previous_producer_id = t.producer_id, previous_epoch = t.epoch, epoch = t.epoch + 1
        WHERE t.id = r_txn.id;
        r_txn := queen._kafka_close_transaction(r_txn.id, 'aborted');
    END IF;
    RETURN r_txn;
END $$;

-- A transaction that began far in the future is left from before the clock was set back.
CREATE OR REPLACE FUNCTION queen._kafka_has_timed_out(r_txn queen.kafka_transactions) RETURNS boolean
LANGUAGE sql VOLATILE AS $$
    SELECT r_txn.state = 'open' AND clock_timestamp() - r_txn.changed_at NOT BETWEEN -r_txn.timeout AND r_txn.timeout
$$;

-- Returns Kafka's name for the state that the producer would find with its next request.
CREATE OR REPLACE FUNCTION queen._kafka_reported_state(r_txn queen.kafka_transactions) RETURNS text
LANGUAGE sql VOLATILE AS $$
    SELECT CASE r_txn.state
        WHEN 'empty' THEN 'Empty'
        WHEN 'open' THEN CASE WHEN queen._kafka_has_timed_out(r_txn) THEN 'CompleteAbort' ELSE 'Ongoing' END
        WHEN 'committed' THEN 'CompleteCommit'
        WHEN 'aborted' THEN 'CompleteAbort'
    END
$$;

-- Puts a locked transaction into a state other than open, and deletes what it has staged.
CREATE OR REPLACE FUNCTION queen._kafka_close_transaction(p_id uuid, p_state text) RETURNS queen.kafka_transactions
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_txn queen.kafka_transactions;
BEGIN
    DELETE FROM queen.kafka_staged_batches b WHERE b.transaction_id = p_id;
    DELETE FROM queen.kafka_staged_offsets o WHERE o.transaction_id = p_id;
    UPDATE queen.kafka_transactions t
    SET state = p_state, changed_at = clock_timestamp(), partition_ids = '{}', has_offsets = false, bytes = 0,
        failure = NULL, failure_error = NULL
    WHERE t.id = p_id RETURNING * INTO r_txn;
    RETURN r_txn;
END $$;

-- Returns the refusal for a request from anyone but the current producer of a locked transaction, or NULL.
CREATE OR REPLACE FUNCTION queen._kafka_check_producer(
    r_txn queen.kafka_transactions,
    p_producer_id bigint,
    p_epoch integer
) RETURNS queen.kafka_outcome_row
LANGUAGE sql STABLE AS $$
    SELECT CASE
        WHEN (r_txn.producer_id = p_producer_id) IS NOT TRUE THEN queen._kafka_outcome('INVALID_PRODUCER_ID_MAPPING',
            'the transactional id is unknown, has expired or has another producer id; create a new producer')
        WHEN r_txn.epoch IS DISTINCT FROM p_epoch THEN queen._kafka_outcome('INVALID_PRODUCER_EPOCH',
            'a newer producer has the same transactional.id, or the transaction exceeded transaction.timeout.ms')
    END
$$;

/*
 * Aborts the transactions that have timed out, and forgets the transactional ids that have not been used for a week.
 * Returns the number of rows visited.
 *
 * Locks:     up to p_max_rows transactions, SKIP LOCKED.
 * Bounds:    one scan of the transactional ids.
 */
CREATE OR REPLACE FUNCTION queen._kafka_sweep_transactions(p_max_rows integer) RETURNS integer
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_old timestamptz := clock_timestamp() - interval '168 hours';
    v_ids uuid[] := ARRAY(
        SELECT t.id FROM queen.kafka_transactions t
        WHERE queen._kafka_has_timed_out(t) OR (t.changed_at < v_old AND t.state <> 'open')
        LIMIT p_max_rows FOR UPDATE SKIP LOCKED);
BEGIN
    -- This aborts those that have timed out, which renews their changed_at, so the DELETE leaves them.
    PERFORM queen._kafka_lock_transaction(t.tenant_id, t.name) FROM queen.kafka_transactions t WHERE t.id = ANY (v_ids);
    DELETE FROM queen.kafka_transactions t WHERE t.id = ANY (v_ids) AND t.changed_at < v_old;
    RETURN cardinality(v_ids);
END $$;
