/*
 * Keeps a batch until its transaction ends. r_out is the batch's result if it is accepted.
 *
 * The batch's position is the size of the transaction in bytes up to its end. Each record counts with 64 bytes more than its
 * contents. A refusal has the fields status, partition_id, base_offset, log_start, error, message and append_time.
 *
 * Locks:     the transactional id's row, which replaces the partition's lock that _check_sequence requires; then the
 *            producer's row.
 */
CREATE OR REPLACE FUNCTION queen._kafka_stage_batch(
    r_out queen.produce_row,
    r_batch queen.kafka_staged_batches,
    p_tenant_id uuid,
    p_transactional_id text,
    p_producer_id bigint,
    p_epoch integer,
    p_sequence integer,
    p_max_bytes bigint
) RETURNS queen.produce_row
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    c_record_bytes CONSTANT integer := 64; -- bounds the number of records
    r_txn queen.kafka_transactions := queen._kafka_lock_producer(p_tenant_id, p_transactional_id, p_producer_id,
        p_epoch);
    r_refusal queen.kafka_outcome_row := coalesce(queen._kafka_check_producer(r_txn, p_producer_id, p_epoch),
        CASE WHEN NOT r_out.partition_id = ANY (r_txn.partition_ids)
            THEN queen._kafka_outcome('INVALID_TXN_STATE', 'the partition is not part of an open transaction') END);
BEGIN
    IF r_refusal.error IS NULL THEN
        r_out := queen._check_sequence(r_out, p_producer_id, p_epoch, p_sequence, r_batch.messages);
        IF r_out.status <> 'staged' THEN -- a duplicate, or out of sequence
            RETURN r_out;
        END IF;
        r_batch.transaction_id := r_txn.id;
        r_batch.position := r_txn.bytes + (
            SELECT sum(c_record_bytes + octet_length(m.payload) + coalesce(octet_length(m.key), 0)
                + coalesce(octet_length(m.headers), 0))
            FROM unnest(r_batch.payloads, r_batch.keys, r_batch.headers) m (payload, key, headers));
        IF r_batch.position > p_max_bytes THEN
            r_refusal := queen._kafka_outcome('RECORD_LIST_TOO_LARGE', format('the transaction exceeds %s bytes; '
                'commit more often, or raise the server''s REGENT_KAFKA_TRANSACTION_MAX_BYTES', p_max_bytes));
        END IF;
        -- The sequence of a refused batch counts as used, so the transaction must not commit after a repetition of it.
        UPDATE queen.kafka_transactions t SET bytes = r_batch.position, failure = coalesce(t.failure, r_refusal.reason)
        WHERE t.id = r_txn.id;
    END IF;
    IF r_refusal.error IS NOT NULL THEN
        RETURN ROW('refused'::text, r_out.partition_id, -1::bigint, -1::bigint, r_refusal.error, r_refusal.reason,
            NULL::bigint);
    END IF;
    INSERT INTO queen.kafka_staged_batches SELECT r_batch.*;
    RETURN r_out;
END $$;

-- Reports whether a producer's open transaction has its partition. It is called only for a batch outside a transaction
-- that follows one inside, which clients do not send.
CREATE OR REPLACE FUNCTION queen._kafka_is_staging(r_producer queen.kafka_producers) RETURNS boolean
LANGUAGE sql STABLE AS $$
    SELECT EXISTS (
        SELECT FROM queen.kafka_transactions t
        WHERE t.producer_id = r_producer.producer_id AND r_producer.partition_id = ANY (t.partition_ids))
$$;

-- Keeps the offsets of distinct partitions until a locked transaction ends.
CREATE OR REPLACE FUNCTION queen._kafka_stage_offsets(
    p_transaction_id uuid,
    p_group text,
    p_member_id text,
    p_partition_ids uuid[],
    p_offsets bigint[],
    p_metadata bytea[],
    p_leader_epochs integer[] DEFAULT NULL
) RETURNS void
LANGUAGE sql VOLATILE AS $$
    INSERT INTO queen.kafka_staged_offsets
        (transaction_id, consumer_group, member_id, partition_id, next_offset, metadata, leader_epoch)
    SELECT p_transaction_id, p_group, coalesce(p_member_id, ''), u.*
    FROM unnest(p_partition_ids, p_offsets, p_metadata, p_leader_epochs) u
    ON CONFLICT (transaction_id, consumer_group, partition_id) DO UPDATE
    SET next_offset = excluded.next_offset, metadata = excluded.metadata, staged_at = excluded.staged_at,
        member_id = excluded.member_id, leader_epoch = excluded.leader_epoch
$$;

-- Drops the offsets that were staged for a group before p_staged_at, or all. The caller has locked the cursors.
CREATE OR REPLACE FUNCTION queen._kafka_drop_staged_offsets(
    p_group text,
    p_partition_ids uuid[],
    p_staged_at timestamptz[] DEFAULT NULL
) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    DELETE FROM queen.kafka_staged_offsets o
    WHERE o.ctid = ANY (ARRAY(
        SELECT x.ctid FROM unnest(p_partition_ids, p_staged_at) u (id, staged_at)
        JOIN queen.kafka_staged_offsets x ON x.consumer_group = p_group COLLATE "C" AND x.partition_id = u.id
        WHERE x.staged_at < coalesce(u.staged_at, 'infinity')
        FOR UPDATE OF x SKIP LOCKED));
END $$;

/*
 * Aborts the transactions that have staged offsets for a group and have timed out. Their offsets cannot simply be
 * ignored, because a commit that began in time may still be running.
 *
 * Locks:     those transactions, SKIP LOCKED.
 */
CREATE OR REPLACE FUNCTION queen._kafka_expire_staged_offsets(p_tenant_id uuid, p_group text) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_names text[] := ARRAY(
        SELECT t.name FROM queen.kafka_transactions t
        WHERE t.id = ANY (ARRAY(
            SELECT o.transaction_id FROM queen.kafka_staged_offsets o WHERE o.consumer_group = p_group COLLATE "C"))
          AND t.tenant_id = p_tenant_id AND queen._kafka_has_timed_out(t)
        FOR UPDATE SKIP LOCKED);
BEGIN
    PERFORM queen._kafka_lock_transaction(p_tenant_id, n) FROM unnest(v_names) n;
END $$;
