/*
 * Answers OffsetCommit, with a row for each element. The cursor becomes the offset minus one, and may move backward. A
 * commit without a generation comes from a consumer that assigns itself partitions, or from an administrator.
 * With a transactional id, it answers TxnOffsetCommit, and the cursors move only when that transaction commits.
 *
 * A negative p_generation means none. p_producer_id and p_epoch identify the producer of the transaction. In a result, item is the
 * element's position from 0, and error is empty if it was committed.
 *
 * Locks:     the row of the transactional id, if there is one; the group's row; the queues that it claims, FOR NO KEY
 *            UPDATE in id order; the (tenant, group) advisory lock; partitions without a cursor FOR KEY SHARE; the
 *            cursors in id order; one of the group's activity rows.
 * Bounds:    a few index lookups per element. For a topic that the group has not claimed, also a search for its live
 *            leases and recent pops.
 * Isolation: READ COMMITTED only.
 * Raises:    QN400 for mismatched arrays; 55P03 if a lock is unavailable for 5 s; QN403 if the session may not act for
 *            the given tenant.
 */
CREATE OR REPLACE FUNCTION queen.log_kafka_commit_offsets_v1(
    p_group text,
    p_member_id text,
    p_instance_id text,
    p_generation integer,
    p_topics text[],
    p_partitions integer[],
    p_offsets bigint[],
    p_metadata bytea[] DEFAULT NULL,
    p_transactional_id text DEFAULT NULL,
    p_producer_id bigint DEFAULT NULL,
    p_epoch integer DEFAULT NULL,
    p_tenant_id uuid DEFAULT NULL,
    p_leader_epochs integer[] DEFAULT NULL
) RETURNS SETOF queen.kafka_outcome_row
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp AS $$
DECLARE
    v_timeout text := queen._limit_lock_wait();
    v_tenant uuid := queen._tenant(p_tenant_id);
    r_txn queen.kafka_transactions;
    r_group queen.kafka_groups;
    r_refusal queen.kafka_outcome_row := coalesce(queen._kafka_check_name(p_group),
        queen._kafka_over_limit('partitions', cardinality(p_topics), 'the partitions of a commit', 'INVALID_REQUEST'));
    v_in_native_use uuid[]; -- the topics on which Regent's own consumers are using the group
    v_controlled uuid[]; -- those on which the group is paused or limited, or runs a task
    v_deleted text[]; -- those that were deleted while the member owned partitions of them
    v_outcomes queen.kafka_outcome_row[]; -- one for each element
    r_valid record; -- arrays of the accepted elements
BEGIN
    PERFORM queen._check_lengths('p_topics', queen._list_length(p_topics), queen._list_length(p_partitions),
        queen._list_length(p_offsets), queen._list_length(p_metadata), queen._list_length(p_leader_epochs));
    -- 1. Check the producer and the member. A refusal applies to every element.
    IF r_refusal.error IS NULL AND p_transactional_id IS NOT NULL THEN
        r_txn := queen._kafka_lock_producer(v_tenant, p_transactional_id, p_producer_id, p_epoch);
        r_refusal := coalesce(queen._kafka_check_producer(r_txn, p_producer_id, p_epoch), CASE
            WHEN NOT r_txn.has_offsets THEN coalesce(queen._kafka_check_failover(r_txn, p_producer_id),
                queen._kafka_outcome('INVALID_TXN_STATE', 'no open transaction has announced offsets')) END);
    END IF;
    IF r_refusal.error IS NULL THEN
        r_group := queen._kafka_lock_group(v_tenant, p_group);
        r_refusal := queen._kafka_outcome(queen._kafka_commit_error(r_group, p_member_id, p_instance_id, p_generation,
            r_txn.id IS NOT NULL, p_topics, p_partitions));
    END IF;
    IF r_refusal.error <> '' THEN
        RETURN QUERY SELECT i, r_refusal.error, r_refusal.reason FROM generate_series(0, cardinality(p_topics) - 1) i;
        v_timeout := set_config('lock_timeout', v_timeout, true);
        RETURN;
    END IF;

    -- 2. Find the topics that refuse the commit, and lock the cursors. Those that the group has claimed (queue_ids) were checked
    -- then.
    v_in_native_use := ARRAY(
        SELECT t.id FROM queen._kafka_named_topics(v_tenant, p_topics) t
        WHERE (t.id = ANY (r_group.queue_ids)) IS NOT TRUE AND queen._has_native_consumers(t.id, p_group));
    v_controlled := ARRAY(
        SELECT t.id FROM queen._kafka_named_topics(v_tenant, p_topics) t
        WHERE ((t.id = ANY (r_group.queue_ids)) IS NOT TRUE OR queen._is_task_group(t.id, p_group))
          AND (queen._kafka_check_controls(t.id, p_group, p_waits => false)).error IS NOT NULL);
    v_deleted := queen._kafka_deleted_topics(r_group, p_member_id);
    -- A topic that was created after the member had joined has not been claimed yet.
    PERFORM queen._kafka_claim_queues(r_group, ARRAY(
        SELECT t.id FROM queen._kafka_named_topics(v_tenant, p_topics) t
        WHERE t.id <> ALL (v_in_native_use || v_controlled) AND t.name = ANY (m.topics)))
    FROM queen.kafka_members m WHERE m.group_id = r_group.id AND m.member_id = p_member_id;
    PERFORM queen._kafka_lock_cursors(v_tenant, p_group,
        ARRAY(SELECT r.partition_id FROM queen._kafka_requested_partitions(v_tenant, p_topics, p_partitions) r));

    -- 3. Decide on each element.
    v_outcomes := ARRAY(
        SELECT CASE
            WHEN r.error IS NOT NULL THEN queen._kafka_outcome(r.error)
            -- After the more exact errors, clients would repeat the commit instead of giving the partition up.
            WHEN r.topic = ANY (v_deleted) THEN queen._kafka_outcome('UNKNOWN_MEMBER_ID',
                format('the member has read an earlier topic of the name %s', to_json(r.topic)))
            WHEN length(u.metadata) > queen._kafka_limit('offset_metadata_bytes') THEN queen._kafka_over_limit(
                'offset_metadata_bytes', length(u.metadata), 'the bytes of metadata', 'OFFSET_METADATA_TOO_LARGE')
            WHEN u.next_offset IS NULL THEN queen._kafka_outcome('OFFSET_OUT_OF_RANGE', 'the offset must not be null')
            WHEN r.queue_id = ANY (v_controlled) THEN queen._kafka_check_controls(r.queue_id, p_group, p_waits => false)
            WHEN r.queue_id = ANY (v_in_native_use)
                OR (c.worker_id IS NOT NULL AND c.lease_expires_at > clock_timestamp()) -- the cursor has a live lease
                THEN queen._kafka_in_native_use(r.topic)
            ELSE queen._kafka_outcome() END
        FROM queen._kafka_requested_partitions(v_tenant, p_topics, p_partitions) r
        JOIN unnest(p_offsets, p_metadata) WITH ORDINALITY u (next_offset, metadata, ord) ON u.ord = r.item + 1
        LEFT JOIN LATERAL (
            SELECT x.worker_id, x.lease_expires_at FROM queen.log_consumers x
            WHERE x.partition_id = r.partition_id AND x.consumer_group = p_group OFFSET 0
        ) c ON true
        ORDER BY r.item);
    -- 4. Store the accepted offsets. If a partition is repeated, its last offset applies. The leader epoch -1 means none.
    SELECT array_agg(a.partition_id) AS ids, array_agg(a.next_offset) AS offsets, array_agg(a.metadata) AS metadata,
        array_agg(a.epoch) AS epochs
    INTO r_valid
    FROM (
        SELECT DISTINCT ON (r.partition_id) r.partition_id, u.next_offset, u.metadata, nullif(p_leader_epochs[u.ord], -1) AS epoch
        FROM queen._kafka_requested_partitions(v_tenant, p_topics, p_partitions) r
        JOIN unnest(p_offsets, p_metadata) WITH ORDINALITY u (next_offset, metadata, ord) ON u.ord = r.item + 1
        JOIN unnest(v_outcomes) WITH ORDINALITY o (item, error, reason, ord) ON o.ord = u.ord AND o.error = ''
        ORDER BY r.partition_id, r.item DESC
    ) a;
    IF r_txn.id IS NOT NULL THEN
        PERFORM queen._kafka_stage_offsets(r_txn.id, p_group, p_member_id, r_valid.ids, r_valid.offsets,
            r_valid.metadata, r_valid.epochs);
    ELSIF r_valid.ids IS NOT NULL THEN
        PERFORM queen._kafka_store_cursors(p_group, r_valid.ids, r_valid.offsets, r_valid.metadata, p_staged_at => NULL,
            p_leader_epochs => r_valid.epochs);
    END IF;
    -- A consumer that is no member is known only by its commits.
    PERFORM queen._kafka_record_commit(p.queue_id, p_group) FROM queen.log_partitions p
    WHERE p_generation < 0 AND p.id = ANY (r_valid.ids) GROUP BY p.queue_id;
    RETURN QUERY
    SELECT (o.ord - 1)::integer, o.error, o.reason FROM unnest(v_outcomes) WITH ORDINALITY o (item, error, reason, ord);
    v_timeout := set_config('lock_timeout', v_timeout, true);
END $$;
COMMENT ON FUNCTION queen.log_kafka_commit_offsets_v1(text, text, text, integer, text[], integer[], bigint[], bytea[],
    text, bigint, integer, uuid, integer[]) IS
'Moves the cursors of a consumer group to the offsets that a Kafka client has committed.';

-- Returns the error for a commit to a locked group, whose fields are NULL if it has no row, or an empty string.
CREATE OR REPLACE FUNCTION queen._kafka_commit_error(
    r_group queen.kafka_groups,
    p_member_id text,
    p_instance_id text,
    p_generation integer,
    p_transactional boolean,
    p_topics text[],
    p_partitions integer[]
) RETURNS text
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_error text;
BEGIN
    -- A commit without a generation is accepted if the group has no members, or from an older transactional producer, which does
    -- not know its consumer's member id.
    IF p_generation < 0 AND (coalesce(r_group.state, 'Empty') = 'Empty'
        OR (p_transactional AND p_member_id = '' AND p_instance_id IS NULL)) THEN
        RETURN '';
    ELSIF r_group.id IS NULL THEN
        RETURN 'ILLEGAL_GENERATION';
    ELSIF r_group.type = 'consumer' THEN
        v_error := queen._kafka_epoch_error(r_group, p_member_id, p_generation, p_topics, p_partitions);
        -- Producers do not know the newer error.
        RETURN CASE WHEN p_transactional AND v_error = 'STALE_MEMBER_EPOCH' THEN 'ILLEGAL_GENERATION' ELSE v_error END;
    END IF;
    -- Both check the member. _kafka_admit also renews its session.
    v_error := CASE WHEN queen._kafka_sends_heartbeats(r_group.id, p_member_id)
        THEN queen._kafka_generation_error(r_group, p_member_id, p_instance_id, p_generation)
        ELSE queen._kafka_admit(r_group, p_member_id, p_instance_id, p_generation) END;
    -- Members commit while a rebalance is being prepared, before they give up their partitions. Once the next
    -- generation has begun, nobody owns a partition until it has assignments.
    RETURN CASE WHEN v_error = '' AND r_group.state = 'CompletingRebalance' AND NOT p_transactional
        THEN 'REBALANCE_IN_PROGRESS' ELSE v_error END;
END $$;
