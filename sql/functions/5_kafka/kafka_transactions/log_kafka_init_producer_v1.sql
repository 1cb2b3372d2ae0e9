/*
 * Answers InitProducerId. Without a transactional id, every call gets a new producer id. With one, the call aborts the
 * open transaction and raises the epoch, which fences the earlier producer. A producer that is recovering from an error
 * passes its id and epoch, and is refused if it has been fenced itself.
 *
 * -1 stands for no producer id or epoch. The fields of the result are error, reason, producer_id and epoch.
 *
 * Locks:     the transactional id's row.
 * Isolation: READ COMMITTED only.
 * Raises:    55P03 if a lock is unavailable for 5 s; QN403 if the session may not act for the given tenant.
 */
CREATE OR REPLACE FUNCTION queen.log_kafka_init_producer_v1(
    p_transactional_id text DEFAULT NULL,
    p_timeout_ms integer DEFAULT 60000,
    p_producer_id bigint DEFAULT -1,
    p_epoch integer DEFAULT -1,
    p_tenant_id uuid DEFAULT NULL,
    p_max_timeout_ms integer DEFAULT 900000
) RETURNS SETOF queen.kafka_producer_row
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp AS $$
DECLARE
    c_last_epoch CONSTANT integer := 32766; -- the protocol has 15 bits, and a timeout needs one more epoch
    v_timeout text := queen._limit_lock_wait();
    v_tenant uuid := queen._tenant(p_tenant_id);
    r_txn queen.kafka_transactions;
    r_out queen.kafka_producer_row := ROW('', '', -1, -1);
BEGIN
    IF p_transactional_id = '' OR (p_transactional_id IS NOT NULL AND queen._is_bad_name(p_transactional_id)) THEN
        r_out.error := 'INVALID_REQUEST';
        r_out.reason := 'transactional.id must have 1 to 255 characters, and no control characters';
    ELSIF ((p_producer_id = -1) = (p_epoch = -1)) IS NOT TRUE THEN
        r_out.error := 'INVALID_REQUEST';
        r_out.reason := 'a producer id and its epoch must be given together';
    ELSIF p_transactional_id IS NULL THEN
        r_out := ROW('', '', queen._kafka_new_producer_id(), 0);
    ELSIF (p_timeout_ms BETWEEN 1 AND p_max_timeout_ms) IS NOT TRUE THEN
        r_out.error := 'INVALID_TRANSACTION_TIMEOUT';
        r_out.reason := format('transaction.timeout.ms must be from 1 to %s, which is the server''s '
            'REGENT_KAFKA_TRANSACTION_MAX_TIMEOUT_MS', p_max_timeout_ms);
    ELSE
        -- Lock the row, or create it with the epoch -1, which is raised to 0 below.
        LOOP
            r_txn := queen._kafka_lock_producer(v_tenant, p_transactional_id, p_producer_id, p_epoch);
            EXIT WHEN r_txn.id IS NOT NULL;
            INSERT INTO queen.kafka_transactions (tenant_id, name, producer_id, epoch, timeout, timeline)
            VALUES (v_tenant, p_transactional_id, queen._kafka_new_producer_id(), -1, '0', queen.get_timeline_v1())
            ON CONFLICT DO NOTHING;
        END LOOP;
        IF (p_producer_id, p_epoch) = (r_txn.previous_producer_id, r_txn.previous_epoch)
            AND r_txn.epoch <= c_last_epoch THEN
            -- The call is a repetition, or follows a timeout. Nobody else has been given the current epoch.
            r_out := ROW('', '', r_txn.producer_id, r_txn.epoch);
            UPDATE queen.kafka_transactions t SET failed_over = false
            WHERE t.id = r_txn.id AND t.failed_over AND t.state <> 'open';
        ELSIF p_epoch = -1 OR r_txn.epoch = -1 OR (p_producer_id, p_epoch) IN (
            (r_txn.producer_id, r_txn.epoch), (r_txn.previous_producer_id, r_txn.previous_epoch)) THEN
            -- The producer or the row is new, or the producer has the current or the previous epoch. Give it the next.
            r_txn := queen._kafka_close_transaction(r_txn.id, 'empty');
            r_out := ROW('', '', r_txn.producer_id, r_txn.epoch + 1);
            IF r_out.epoch > c_last_epoch THEN
                r_out := ROW('', '', queen._kafka_new_producer_id(), 0);
            END IF;
            UPDATE queen.kafka_transactions t
            SET producer_id = r_out.producer_id, epoch = r_out.epoch, timeout = p_timeout_ms * interval '1 ms',
                previous_producer_id = nullif(p_producer_id, -1), previous_epoch = nullif(p_epoch, -1),
                failed_over = false
            WHERE t.id = r_txn.id;
        ELSE
            r_out.error := 'INVALID_PRODUCER_EPOCH';
            r_out.reason := 'a newer producer has the same transactional.id';
        END IF;
    END IF;
    RETURN NEXT r_out;
    v_timeout := set_config('lock_timeout', v_timeout, true);
END $$;
COMMENT ON FUNCTION queen.log_kafka_init_producer_v1(text, integer, bigint, integer, uuid, integer) IS
'Returns the id and epoch of an idempotent or transactional Kafka producer.';
