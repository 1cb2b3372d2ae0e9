/*
 * Stores the record batches of Kafka producers, and returns one row for each, in order. Batch b is p_counts[b]
 * consecutive messages, and had p_sizes[b] bytes on the wire. The batches of a partition must be adjacent. A negative
 * producer id means that the producer is not idempotent. The server has validated the messages.
 *
 * Locks:     the partitions in id order, FOR NO KEY UPDATE; then as _check_sequence.
 * Isolation: READ COMMITTED only.
 * Raises:    QN400 for mismatched arrays or at another isolation level; 40001 if a topic changes meanwhile.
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
    p_tenant_id uuid DEFAULT NULL
) RETURNS SETOF queen.produce_row
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
SET plan_cache_mode = force_generic_plan
SET enable_seqscan = off
SET enable_bitmapscan = off
SET jit = off
AS $$
DECLARE
    v_tenant uuid := queen._tenant(p_tenant_id);
    v_locked uuid[];
    r_batch record;
    r_out queen.produce_row;
    v_previous uuid;
    v_next bigint;
    v_stored boolean[] := '{}';
BEGIN
    PERFORM queen._require_read_committed(), queen._check_lengths('p_topics', queen._list_length(p_topics),
        queen._list_length(p_partitions), queen._list_length(p_counts), queen._list_length(p_sizes),
        queen._list_length(p_producer_ids), queen._list_length(p_epochs), queen._list_length(p_sequences),
        queen._list_length(p_sealed)),
        queen._check_lengths('p_payloads', queen._list_length(p_payloads), queen._list_length(p_keys),
            queen._list_length(p_headers), queen._list_length(p_producer_subs));
    v_locked := queen._lock_topic_partitions(v_tenant, p_topics, p_partitions, p_skip_locked);
    -- A loop, because each batch depends on the one before it.
    FOR r_batch IN
        SELECT u.b::integer, t.*, h.log_start, h.head_offset
        FROM unnest(p_topics, p_partitions) WITH ORDINALITY u (topic, partition, b)
        CROSS JOIN LATERAL queen._find_topic_partition(v_tenant, u.topic, u.partition) t
        LEFT JOIN LATERAL (SELECT * FROM queen.partition_head x WHERE x.id = t.partition_id OFFSET 0) h ON true
        ORDER BY u.b
    LOOP
        IF r_batch.partition_id IS DISTINCT FROM v_previous THEN
            v_previous := r_batch.partition_id;
            v_next := r_batch.head_offset + 1;
        END IF;
        r_out := ROW('stored', r_batch.partition_id, v_next, r_batch.log_start, NULL, NULL);
        IF r_batch.error IS NOT NULL THEN
            r_out := ROW('refused', NULL, -1, -1, r_batch.error, r_batch.message);
        ELSIF NOT r_batch.partition_id = ANY (v_locked) THEN
            r_out.status := 'busy';
        ELSIF r_batch.encrypted <> p_sealed[r_batch.b] THEN
            r_out.status := 'encryption';
        ELSIF p_sizes[r_batch.b] > r_batch.max_batch_bytes THEN
            r_out := ROW('refused', NULL, -1, -1, 'MESSAGE_TOO_LARGE', format('a batch exceeds %s bytes; raise the '
                'topic''s max.message.bytes or lower batch.size', r_batch.max_batch_bytes));
        ELSIF p_producer_ids[r_batch.b] >= 0 THEN
            r_out := queen._check_sequence(r_out, p_producer_ids[r_batch.b], p_epochs[r_batch.b],
                p_sequences[r_batch.b], p_counts[r_batch.b]);
        END IF;
        v_stored := array_append(v_stored, r_out.status = 'stored');
        IF r_out.status = 'stored' THEN
            v_next := v_next + p_counts[r_batch.b];
        END IF;
        RETURN NEXT r_out;
    END LOOP;
    PERFORM queen._store_batches(v_tenant, v_locked, v_stored, p_topics, p_partitions, p_counts, p_sealed, p_payloads,
        p_keys, p_headers, p_producer_subs)
    WHERE true = ANY (v_stored);
END $$;
COMMENT ON FUNCTION queen.log_produce_v1(text[], integer[], integer[], integer[], bigint[], integer[], integer[],
    boolean[], text[], text[], text[], text[], boolean, uuid) IS
'Stores the record batches of Kafka producers, each once and in the order of their sequence numbers.';
REVOKE ALL ON FUNCTION queen.log_produce_v1(text[], integer[], integer[], integer[], bigint[], integer[], integer[],
    boolean[], text[], text[], text[], text[], boolean, uuid) FROM PUBLIC;

-- Locks partitions in id order, and returns the ids of those that it got.
CREATE OR REPLACE FUNCTION queen._lock_topic_partitions(
    p_tenant_id uuid,
    p_topics text[],
    p_partitions integer[],
    p_skip_locked boolean
) RETURNS uuid[]
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_groups queen._push_group[] := ARRAY(
        SELECT ROW(NULL, d.partition_id, NULL, NULL, NULL, NULL, NULL)::queen._push_group
        FROM (
            SELECT DISTINCT t.partition_id FROM unnest(p_topics, p_partitions) u (topic, partition)
            CROSS JOIN LATERAL queen._find_topic_partition(p_tenant_id, u.topic, u.partition) t
            WHERE t.error IS NULL
        ) d
        ORDER BY d.partition_id);
    v_tids tid[] := queen._lock_partitions(v_groups, p_skip_locked);
BEGIN
    RETURN ARRAY(
        SELECT v_groups[i].partition_id FROM generate_subscripts(v_tids, 1) i WHERE v_tids[i] IS NOT NULL);
END $$;
REVOKE ALL ON FUNCTION queen._lock_topic_partitions(uuid, text[], integer[], boolean) FROM PUBLIC;

-- Pushes the batches that p_stored marks, as one group for each partition. The push looks the queues up again, so its
-- result shows whether one has been replaced or encrypted since the offsets were assigned.
CREATE OR REPLACE FUNCTION queen._store_batches(
    p_tenant_id uuid,
    p_locked uuid[],
    p_stored boolean[],
    p_topics text[],
    p_partitions integer[],
    p_counts integer[],
    p_sealed boolean[],
    p_payloads text[],
    p_keys text[],
    p_headers text[],
    p_producer_subs text[]
) RETURNS void
LANGUAGE plpgsql VOLATILE
SET enable_sort = off
AS $$
DECLARE
    r_groups record;
    v_ends integer[];
    v_items integer[];
    r_row queen.push_row;
BEGIN
    IF false = ANY (p_stored) THEN
        v_ends := queen._running_sums(p_counts);
        v_items := ARRAY(
            SELECT generate_series(v_ends[b] - p_counts[b], v_ends[b] - 1)
            FROM generate_subscripts(p_stored, 1) b WHERE p_stored[b]);
        p_payloads := queen._pick(p_payloads, v_items);
        p_keys := queen._pick(p_keys, v_items);
        p_headers := queen._pick(p_headers, v_items);
        p_producer_subs := queen._pick(p_producer_subs, v_items);
    END IF;
    SELECT array_agg(g.topic) AS topics, array_agg(queen._spread_name(g.partition)) AS partitions,
           array_agg(g.size) AS counts, array_agg(g.sealed) AS sealed
    INTO r_groups
    FROM (
        SELECT u.topic, u.partition, sum(u.size)::integer AS size, bool_or(u.sealed) AS sealed
        FROM unnest(p_topics, p_partitions, p_counts, p_sealed, p_stored)
            WITH ORDINALITY u (topic, partition, size, sealed, stored, b)
        WHERE u.stored
        GROUP BY u.topic, u.partition
        ORDER BY min(u.b)
    ) g;
    FOREACH r_row IN ARRAY queen._push(r_groups.topics, r_groups.partitions, r_groups.counts, p_payloads, NULL, p_keys,
        NULL, false, p_tenant_id, NULL, p_producer_subs, r_groups.sealed, p_headers, p_spread => false)
    LOOP
        IF (r_row.status = 'queued' AND r_row.partition_id = ANY (p_locked)) IS NOT TRUE THEN
            PERFORM queen._raise('40001', 'a topic was changed meanwhile; retry the call');
        END IF;
    END LOOP;
END $$;
REVOKE ALL ON FUNCTION queen._store_batches(uuid, uuid[], boolean[], text[], integer[], integer[], boolean[], text[],
    text[], text[], text[]) FROM PUBLIC;
