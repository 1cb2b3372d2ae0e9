-- Returns the partitions for which batches are staged. As in Kafka, the batches of a topic that has been deleted
-- meanwhile are gone with it. The function is inlined.
CREATE OR REPLACE FUNCTION queen._kafka_staged_partitions(r_txn queen.kafka_transactions)
RETURNS TABLE (partition_id uuid, topic text, partition integer, messages integer, encryption_changed boolean)
LANGUAGE sql STABLE AS $$
    SELECT b.partition_id, b.topic, b.partition, b.messages,
           CASE WHEN t.encrypted THEN NOT b.all_sealed ELSE b.any_sealed END -- sealed means encrypted by the server
    FROM (
        SELECT x.partition_id, x.topic, x.partition, sum(x.messages)::integer AS messages,
               bool_and(x.sealed) AS all_sealed, bool_or(x.sealed) AS any_sealed
        FROM queen.kafka_staged_batches x WHERE x.transaction_id = r_txn.id GROUP BY 1, 2, 3
    ) b
    CROSS JOIN LATERAL queen._find_topic_partition(r_txn.tenant_id, b.topic, b.partition) t
    WHERE t.partition_id = b.partition_id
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
        SELECT queen._kafka_lock_group(r_txn.tenant_id, g.name, p_create => true)
        FROM (
            SELECT DISTINCT o.consumer_group AS name FROM queen.kafka_staged_offsets o
            WHERE o.transaction_id = r_txn.id ORDER BY 1
        ) g);
BEGIN
    PERFORM pg_advisory_xact_lock(queen._tenant_group_lock(r_txn.tenant_id, g.name)) FROM unnest(v_groups) g;
    PERFORM queen._lock_topic_partitions(r_txn.tenant_id, array_agg(b.topic), array_agg(b.partition), p_skip_locked => false)
    FROM queen._kafka_staged_partitions(r_txn) b HAVING count(*) > 0;
    PERFORM queen._kafka_lock_cursors(r_txn.tenant_id, g.name, ARRAY(
        SELECT o.partition_id FROM queen.kafka_staged_offsets o
        WHERE o.transaction_id = r_txn.id AND o.consumer_group = g.name))
    FROM unnest(v_groups) g;
    RETURN coalesce((
        SELECT format('group %s was moved by a seek, deleted or taken over by other workers', to_json(g.name))
        FROM unnest(v_groups) g
        CROSS JOIN LATERAL (
            SELECT p.queue_id, bool_or(o.overridden -- by a seek or a deletion of the group
                OR (c.worker_id IS NOT NULL AND c.lease_expires_at > clock_timestamp())) AS lost -- or a pop holds a lease
            FROM queen.kafka_staged_offsets o
            JOIN queen.log_partitions p ON p.id = o.partition_id
            LEFT JOIN queen.log_consumers c ON c.partition_id = p.id AND c.consumer_group = g.name
            WHERE o.transaction_id = r_txn.id AND o.consumer_group = g.name
            GROUP BY p.queue_id
        ) q
        -- On a topic that the group has not claimed (queue_ids), a recent pop is enough.
        WHERE q.lost OR (q.queue_id <> ALL (g.queue_ids) AND queen._has_native_consumers(q.queue_id, g.name)) LIMIT 1
    ), (
        SELECT format('its consumer is no longer a member of group %s', to_json(g.name))
        FROM unnest(v_groups) g
        JOIN queen.kafka_staged_offsets o ON o.transaction_id = r_txn.id AND o.consumer_group = g.name
        WHERE g.state <> 'Empty' AND o.member_id <> '' -- an empty id means that no member was named
          AND NOT EXISTS (
            -- With group.protocol=consumer, a member that was removed returns under the same id.
            SELECT FROM queen.kafka_members m
            WHERE m.group_id = g.id AND m.member_id = o.member_id
              AND (g.type = 'classic' OR m.created_at <= o.staged_at))
        LIMIT 1));
END $$;

-- Returns the refusal for batches whose encryption no longer fits their topic, or NULL. The partitions must be locked.
CREATE OR REPLACE FUNCTION queen._kafka_check_encryption(r_txn queen.kafka_transactions) RETURNS queen.kafka_outcome_row
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    RETURN (
        SELECT queen._kafka_outcome('TRANSACTION_ABORTABLE',
            format('the encryption of topic %s was changed', to_json(b.topic)))
        FROM queen._kafka_staged_partitions(r_txn) b WHERE b.encryption_changed LIMIT 1);
END $$;

-- Pushes the staged batches after _kafka_prepare_commit, and returns a row for each partition.
CREATE OR REPLACE FUNCTION queen._kafka_commit_batches(r_txn queen.kafka_transactions)
RETURNS SETOF queen.kafka_commit_row
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    c_part_bytes CONSTANT integer := 4194304; -- 4 MiB
    v_partition_ids uuid[] := ARRAY(SELECT p.partition_id FROM queen._kafka_staged_partitions(r_txn) p);
    v_stored bigint := 0;
BEGIN
    -- A loop, because a push holds several copies of its messages in memory.
    WHILE v_stored < r_txn.bytes LOOP
        PERFORM queen._store_batches(b.ids, b.counts, m.payloads, m.keys, m.headers, m.producer_subs)
        FROM (
            SELECT array_agg(x.partition_id) AS ids, array_agg(x.messages) AS counts
            FROM queen._kafka_staged_part(r_txn.id, v_partition_ids, v_stored, c_part_bytes) x
        ) b, (
            SELECT array_agg(u.payload) AS payloads, array_agg(u.key) AS keys, array_agg(u.headers) AS headers,
                   array_agg(u.sub) AS producer_subs
            FROM queen._kafka_staged_part(r_txn.id, v_partition_ids, v_stored, c_part_bytes) x
            CROSS JOIN LATERAL unnest(x.payloads, x.keys, x.headers, x.producer_subs) u (payload, key, headers, sub)
        ) m
        WHERE b.ids IS NOT NULL;
        v_stored := v_stored + c_part_bytes;
    END LOOP;
    RETURN QUERY
    SELECT ''::text AS error, ''::text AS reason, p.topic, p.partition, p.partition_id, p.messages,
           (SELECT h.head_offset FROM queen.partition_head h WHERE h.id = p.partition_id) AS last_offset
    FROM queen._kafka_staged_partitions(r_txn) p;
END $$;

-- Returns the staged batches that end within the p_bytes after the position p_after, in the order in which they are
-- stored. A batch's position is the size of the transaction in bytes up to its end. The function is inlined.
CREATE OR REPLACE FUNCTION queen._kafka_staged_part(p_id uuid, p_partition_ids uuid[], p_after bigint, p_bytes integer)
RETURNS SETOF queen.kafka_staged_batches
LANGUAGE sql STABLE AS $$
    SELECT b.* FROM queen.kafka_staged_batches b
    WHERE b.transaction_id = p_id AND b.position > p_after AND b.position <= p_after + p_bytes
      AND b.partition_id = ANY (p_partition_ids)
    ORDER BY b.partition_id, b.position
$$;
