/*
 * Decides on a batch of an idempotent producer. r_out is its result if it is stored, and is returned unchanged after
 * the batch has been recorded. A duplicate updates the row too, so that its commit waits for a synchronous standby,
 * which that of the original may still be doing.
 *
 * Kafka accepts any first sequence from an unknown producer, because it may have forgotten the producer. If a first
 * batch fails while the second is under way, the two then change places. That is ruled out here for every producer that
 * is too young to have been forgotten. One that is older than the partition may have counted in a deleted topic.
 *
 * A gap that a failover has left gets the same error as any other, which stops an idempotent librdkafka producer.
 * UNKNOWN_PRODUCER_ID would stop it too if the batch is a repetition, as is likely after an outage. Otherwise it would
 * raise its epoch and send the unconfirmed batches of all partitions again, including those that are stored.
 *
 * A producer numbers its records in each partition, from 0 in each epoch. The numbers have 31 bits and wrap around, hence the mask
 * 2147483647. Its row of kafka_producers has the first sequence, count and offset of its last five batches, newest first, as Kafka
 * does. A negative p_sequence continues the batch that was just stored. A refusal has the fields status, partition_id, base_offset
 * (-1), log_start, error, message and append_time.
 *
 * Locks:     the caller must have locked the partition in an earlier statement; then the producer's row.
 */
CREATE OR REPLACE FUNCTION queen._check_sequence(
    r_out queen.produce_row,
    p_producer_id bigint,
    p_epoch integer,
    p_sequence integer,
    p_count integer
) RETURNS queen.produce_row
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_last queen.kafka_producers;
    v_next integer := (p_sequence::bigint + p_count) & 2147483647;
    v_kept integer; -- how many earlier batches the row keeps
    v_repeated integer; -- the position of this batch among the last five, or NULL
    v_expected integer; -- the sequence that must come next; NULL accepts any
BEGIN
    IF p_sequence < 0 THEN
        -- The batch continues, and its first part is enough to recognize a repetition.
        UPDATE queen.kafka_producers k SET next_sequence = (k.next_sequence::bigint + p_count) & 2147483647
        WHERE k.partition_id = r_out.partition_id AND k.producer_id = p_producer_id;
        RETURN r_out;
    END IF;
    SELECT * INTO r_last FROM queen.kafka_producers k
    WHERE k.partition_id = r_out.partition_id AND k.producer_id = p_producer_id FOR NO KEY UPDATE;
    IF FOUND THEN
        v_expected := CASE WHEN p_epoch = r_last.epoch THEN r_last.next_sequence ELSE 0 END;
        v_repeated := CASE WHEN p_epoch = r_last.epoch THEN array_position(r_last.sequences, p_sequence) END;
    ELSIF p_sequence > 0 THEN
        -- Rows are kept for 24 hours, so a producer younger than 23 cannot have been forgotten.
        SELECT 0 INTO v_expected FROM queen.log_partitions p
        WHERE p.id = r_out.partition_id
          AND queen._kafka_producer_start(p_producer_id) > greatest(p.created_at, now() - interval '23 hours');
    END IF;
    IF r_last.counts[v_repeated] = p_count THEN
        r_out.status := 'duplicate';
        r_out.base_offset := r_last.base_offsets[v_repeated];
        UPDATE queen.kafka_producers k SET used_at = now()
        WHERE k.partition_id = r_out.partition_id AND k.producer_id = p_producer_id;
    ELSIF p_epoch < r_last.epoch THEN
        r_out := ROW('refused', r_out.partition_id, -1, r_out.log_start, 'INVALID_PRODUCER_EPOCH',
            format('the producer has already sent epoch %s', r_last.epoch), NULL);
    -- The offset -1 means that the previous batch was staged in a transaction.
    ELSIF r_out.status = 'stored' AND (r_last.base_offsets[1] = -1) IS TRUE AND queen._kafka_is_staging(r_last) THEN
        r_out := ROW('refused', r_out.partition_id, -1, r_out.log_start, 'INVALID_TXN_STATE',
            'the batch is not transactional, and would overtake those of the open transaction', NULL);
    ELSIF p_sequence <> v_expected THEN
        r_out := ROW('refused', r_out.partition_id, -1, r_out.log_start, 'OUT_OF_ORDER_SEQUENCE_NUMBER',
            'an earlier batch of the producer is missing; the client must send that first. If it was acknowledged, a '
            'failover or restore of the database has lost it, and a producer that has stopped must be restarted', NULL);
    ELSIF r_last.epoch IS NULL THEN -- the producer has no row yet
        INSERT INTO queen.kafka_producers
            (partition_id, producer_id, epoch, next_sequence, sequences, counts, base_offsets, used_at, check_at)
        VALUES (r_out.partition_id, p_producer_id, p_epoch, v_next, ARRAY[p_sequence], ARRAY[p_count],
            ARRAY[r_out.base_offset], now(), now() + interval '24 hours');
    ELSE
        v_kept := CASE WHEN p_epoch = r_last.epoch THEN 4 ELSE 0 END;
        UPDATE queen.kafka_producers k
        SET epoch = p_epoch, next_sequence = v_next, sequences = p_sequence || k.sequences[:v_kept],
            counts = p_count || k.counts[:v_kept], base_offsets = r_out.base_offset || k.base_offsets[:v_kept],
            used_at = now()
        WHERE k.partition_id = r_out.partition_id AND k.producer_id = p_producer_id;
    END IF;
    RETURN r_out;
END $$;

/*
 * Deletes the rows of producers that have not used a partition for a day, and returns how many rows it has looked at.
 *
 * Locks:     p_max_rows rows, SKIP LOCKED.
 */
CREATE OR REPLACE FUNCTION queen._forget_producers(p_max_rows integer) RETURNS integer
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_due tid[] := ARRAY(
        SELECT k.ctid FROM queen.kafka_producers k WHERE k.check_at < now()
        ORDER BY k.check_at LIMIT p_max_rows FOR UPDATE SKIP LOCKED);
BEGIN
    DELETE FROM queen.kafka_producers k WHERE k.ctid = ANY (v_due) AND k.used_at < now() - interval '24 hours';
    UPDATE queen.kafka_producers k SET check_at = k.used_at + interval '24 hours' WHERE k.ctid = ANY (v_due);
    RETURN cardinality(v_due);
END $$;
