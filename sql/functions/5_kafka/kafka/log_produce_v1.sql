/*
 * Stores the record batches of Kafka producers, and returns one row for each, in order. Batch b is p_counts[b]
 * consecutive messages, and had p_sizes[b] bytes on the wire. The batches of a partition must be adjacent. A negative
 * producer id means that the producer is not idempotent. The server has validated the messages. With a transactional
 * id, all batches belong to that transaction, and have no offset yet. p_min_times and p_max_times have the range
 * of each batch's timestamps. A negative sequence continues the batch that the caller has just stored in the same
 * database transaction, which must roll back unless all parts are stored.
 *
 * The arrays p_payloads to p_producer_subs have an element for each message, and the others one for each batch. p_sealed says
 * whether the server has encrypted the batch. The status of a result is one of these:
 *
 *   stored      appended at base_offset
 *   staged      kept until its transaction commits
 *   duplicate   stored before, at base_offset
 *   busy        not stored, because its partition is locked and p_skip_locked is set
 *   encryption  not stored, because it is encrypted and its topic is not, or the reverse
 *   refused     not stored, for the reason in error and message
 *
 * The fields of a result are status, partition_id, base_offset, log_start, error, message and append_time. An offset of -1 means
 * none.
 *
 * Locks:     the partitions in id order, FOR NO KEY UPDATE, or for a batch of a transaction the transactional id's row;
 *            then the producer's row.
 * Isolation: READ COMMITTED only.
 * Raises:    QN400 for mismatched arrays or at another isolation level; 40001 if a partition is deleted concurrently.
 */
CREATE OR REPLACE FUNCTION queen.log_produce_v1(
    p_topics text[],
    p_partitions integer[],
    p_counts integer[],
    p_sizes integer[],
    p_producer_ids bigint[],
    p_epochs integer[],
    p_sequences integer[],
    p_sealed boolean[],
    p_payloads text[],
    p_keys text[],
    p_headers text[],
    p_producer_subs text[],
    p_skip_locked boolean DEFAULT false,
    p_transactional_id text DEFAULT NULL,
    p_tenant_id uuid DEFAULT NULL,
    p_min_times bigint[] DEFAULT NULL,
    p_max_times bigint[] DEFAULT NULL,
    p_max_transaction_bytes bigint DEFAULT 67108864 -- 64 MiB
) RETURNS SETOF queen.produce_row
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
SET enable_memoize = off
AS $$
DECLARE
    v_tenant uuid := queen._tenant(p_tenant_id);
    v_locked uuid[];
    v_refusal text;
    r_batch record;
    r_out queen.produce_row;
    v_previous uuid; -- the partition of the previous batch
    v_next bigint; -- the next free offset in that partition
    v_first integer; -- with v_last, the positions of the batch's messages in p_payloads
    v_last integer := 0;
    v_stored uuid[] := '{}'; -- the partition of each batch, or NULL if it is not stored
    v_held queen.produce_row[]; -- the results from the first that may need the time of storage
BEGIN
    PERFORM queen._require_read_committed();
    -- The arrays of each kind must have the same length, unless they are NULL.
    IF concat(array_dims(p_topics), array_dims(p_partitions), array_dims(p_counts), array_dims(p_sizes),
        array_dims(p_producer_ids), array_dims(p_epochs), array_dims(p_sequences), array_dims(p_sealed),
        array_dims(p_min_times), array_dims(p_max_times)) <> queen._list_dims(p_topics, num_nonnulls(p_topics,
            p_partitions, p_counts, p_sizes, p_producer_ids, p_epochs, p_sequences, p_sealed, p_min_times, p_max_times))
    OR concat(array_dims(p_payloads), array_dims(p_keys), array_dims(p_headers), array_dims(p_producer_subs))
        <> queen._list_dims(p_payloads, num_nonnulls(p_payloads, p_keys, p_headers, p_producer_subs)) THEN
        PERFORM queen._raise_unequal('p_topics');
    END IF;
    IF p_transactional_id IS NULL THEN
        v_locked := queen._lock_topic_partitions(v_tenant, p_topics, p_partitions, p_skip_locked);
    END IF;
    -- Decide on each batch. This is a loop, because each depends on the one before it. rules is NULL unless the topic is a task.
    FOR r_batch IN
        SELECT u.b::integer, t.*, h.log_start, h.head_offset,
            (SELECT m.rules FROM queen._message_rules(v_tenant, ARRAY[u.topic]) m) AS rules
        FROM unnest(p_topics) WITH ORDINALITY u (topic, b)
        CROSS JOIN LATERAL queen._topic_partition_details(v_tenant, u.topic, p_partitions[u.b]) t
        LEFT JOIN LATERAL (
            SELECT x.log_start, x.head_offset FROM queen.partition_head x WHERE x.id = t.partition_id OFFSET 0
        ) h ON true
        ORDER BY u.b
    LOOP
        IF r_batch.partition_id IS DISTINCT FROM v_previous THEN
            v_previous := r_batch.partition_id;
            v_next := r_batch.head_offset + 1;
        END IF;
        v_first := v_last + 1;
        v_last := v_last + p_counts[r_batch.b];
        r_out := ROW('stored', r_batch.partition_id, v_next, r_batch.log_start, NULL, NULL, NULL)::queen.produce_row;
        v_refusal := CASE WHEN r_batch.rules IS NOT NULL THEN
            queen._kafka_refusal(r_batch.rules, p_transactional_id IS NOT NULL, p_payloads[v_first:v_last], p_headers[v_first:v_last]) END;
        IF r_batch.error IS NOT NULL THEN
            r_out := ROW('refused', NULL, -1, -1, r_batch.error, r_batch.message, NULL);
        ELSIF p_transactional_id IS NULL AND NOT r_batch.partition_id = ANY (v_locked) THEN
            r_out.status := 'busy';
        ELSIF r_batch.encrypted IS DISTINCT FROM p_sealed[r_batch.b]
           OR (r_batch.encrypted AND NOT queen._are_envelopes(p_payloads[v_first:v_last])) THEN -- an envelope is an encrypted payload
            r_out.status := 'encryption';
        ELSIF p_sizes[r_batch.b] > r_batch.max_batch_bytes THEN
            r_out := ROW('refused', NULL, -1, -1, 'MESSAGE_TOO_LARGE', format('a batch exceeds %s bytes; raise the '
                'topic''s max.message.bytes or lower batch.size', r_batch.max_batch_bytes), NULL);
        ELSIF r_batch.settings IS NOT NULL
          AND queen._is_untimely(r_batch.settings, p_min_times[r_batch.b], p_max_times[r_batch.b]) THEN
            r_out := ROW('refused', NULL, -1, -1, 'INVALID_TIMESTAMP', 'the time of a record is further from now than '
                'the topic''s message.timestamp.before.max.ms or message.timestamp.after.max.ms allows', NULL);
        ELSIF v_refusal IS NOT NULL THEN
            r_out := ROW('refused', NULL, -1, -1, 'INVALID_RECORD', v_refusal, NULL);
        ELSIF p_transactional_id IS NOT NULL THEN
            r_out := queen._kafka_stage_batch(
                ROW('staged', r_batch.partition_id, -1, r_batch.log_start, NULL, NULL, NULL),
                -- A row of kafka_staged_batches. The function fills in its first two fields, transaction_id and position.
                ROW(NULL, NULL, r_batch.partition_id, p_topics[r_batch.b], p_partitions[r_batch.b], r_batch.encrypted,
                    p_counts[r_batch.b], p_payloads[v_first:v_last], p_keys[v_first:v_last], p_headers[v_first:v_last],
                    p_producer_subs[v_first:v_last]),
                v_tenant, p_transactional_id, p_producer_ids[r_batch.b], p_epochs[r_batch.b], p_sequences[r_batch.b],
                p_max_transaction_bytes);
        ELSIF p_producer_ids[r_batch.b] >= 0 THEN
            r_out := queen._check_sequence(r_out, p_producer_ids[r_batch.b], p_epochs[r_batch.b],
                p_sequences[r_batch.b], p_counts[r_batch.b]);
        END IF;
        v_stored := array_append(v_stored, CASE WHEN r_out.status = 'stored' THEN r_out.partition_id END);
        IF r_out.status = 'stored' THEN
            IF r_batch.rules ? 'expiresMs' THEN
                PERFORM queen._expire_records(r_out.partition_id, v_next, p_counts[r_batch.b], r_batch.rules);
            END IF;
            v_next := v_next + p_counts[r_batch.b];
        END IF;
        -- A topic that has ever had LogAppendTime may report the time of storage, which is known only after the loop. All later
        -- results wait too, so that they stay in order.
        IF v_held IS NULL AND isempty(r_batch.append_times) IS NOT FALSE THEN
            RETURN NEXT r_out;
        ELSE
            v_held := array_append(v_held, r_out);
        END IF;
    END LOOP;
    IF v_last IS DISTINCT FROM cardinality(p_payloads) OR 0 > ANY (p_counts)
       OR array_position(p_payloads, NULL) IS NOT NULL THEN
        PERFORM queen._raise('QN400', 'p_counts must add up to the number of payloads, and none may be null',
            'p_counts');
    END IF;
    -- Store the accepted batches together.
    PERFORM queen._store_batches(v_stored, p_counts, p_payloads, p_keys, p_headers, p_producer_subs, p_max_times);
    IF v_held IS NOT NULL THEN
        RETURN QUERY
        SELECT r.status, r.partition_id, r.base_offset, r.log_start, r.error, r.message,
               queen._append_time(r.partition_id, r.base_offset)
        FROM unnest(v_held) r;
    END IF;
END $$;
COMMENT ON FUNCTION queen.log_produce_v1(text[], integer[], integer[], integer[], bigint[], integer[], integer[],
    boolean[], text[], text[], text[], text[], boolean, text, uuid, bigint[], bigint[], bigint) IS
'Stores the record batches of Kafka producers, each once and in the order of their sequence numbers.';
