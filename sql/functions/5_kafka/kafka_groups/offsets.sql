/*
 * Resolves the partitions of a request. item counts from 0, and error is set for one that does not exist. The function is inlined.
 *
 * Bounds:    two index lookups per element.
 */
CREATE OR REPLACE FUNCTION queen._kafka_requested_partitions(p_tenant_id uuid, p_topics text[], p_partitions integer[])
RETURNS TABLE (item integer, topic text, number integer, queue_id uuid, partition_id uuid, error text)
LANGUAGE sql STABLE AS $$
    SELECT (u.ord - 1)::integer, u.topic, u.number, q.id, p.id, CASE
        WHEN q.numbered_partitions = 0 AND NOT queen._is_unused_queue(q.id) THEN 'INVALID_TOPIC_EXCEPTION'
        WHEN p.id IS NULL THEN 'UNKNOWN_TOPIC_OR_PARTITION' END
    FROM unnest(p_topics, p_partitions) WITH ORDINALITY u (topic, number, ord)
    LEFT JOIN LATERAL queen._named_queue(p_tenant_id, u.topic) q ON true
    LEFT JOIN LATERAL queen._named_partition(q.id, queen._spread_name(u.number)) p ON q.numbered_partitions > 0
$$;

/*
 * Returns a group's position in a partition: that of its cursor, or else where its subscription to the whole queue begins, or no
 * row. committed is the last finished offset, which is one less than Kafka's committed offset. kafka_only is set if the
 * group has no cursor, and a subscription that does not decide where it starts. outside is the offset of the last
 * commit if that was outside the log and nobody has moved the cursor since. The function is inlined.
 *
 * Bounds:    two index lookups, and as _unstarted_position.
 */
CREATE OR REPLACE FUNCTION queen._kafka_cursor(p_partition_id uuid, p_group text)
RETURNS TABLE (committed bigint, metadata bytea, kafka_only boolean, outside bigint)
LANGUAGE sql STABLE AS $$
    SELECT c.committed, c.kafka_metadata, false AS kafka_only,
        CASE WHEN c.committed = c.kafka_offset_at THEN c.kafka_offset END AS outside
    FROM queen.log_consumers c
    WHERE c.partition_id = p_partition_id AND c.consumer_group = p_group
    UNION ALL
    SELECT queen._unstarted_position(m, p_partition_id) AS committed, NULL AS metadata, m.kafka_only, NULL AS outside
    FROM queen.consumer_groups_metadata m
    WHERE m.queue_id = (SELECT p.queue_id FROM queen.log_partitions p WHERE p.id = p_partition_id)
      AND m.consumer_group = p_group AND m.partition_name = '' AND m.namespace = '' AND m.task = '' AND NOT EXISTS (
        SELECT FROM queen.log_consumers c WHERE c.partition_id = p_partition_id AND c.consumer_group = p_group)
$$;

-- Returns a row if a group has a cursor on a topic and is not that of a feed. The function is inlined.
CREATE OR REPLACE FUNCTION queen._kafka_any_cursor(p_queue_id uuid, p_group text) RETURNS TABLE (partition_id uuid)
LANGUAGE sql STABLE AS $$
    SELECT p.id FROM queen.log_partitions p
    WHERE p.queue_id = p_queue_id AND NOT starts_with(p_group, queen._feed_group(''))
      AND (SELECT true FROM queen.log_consumers c WHERE c.partition_id = p.id AND c.consumer_group = p_group)
    ORDER BY p.name -- forces the name index
    LIMIT 1
$$;

-- Returns the topics on which a group has cursors. It has an activity row on each. The function is inlined.
CREATE OR REPLACE FUNCTION queen._kafka_group_topics(p_tenant_id uuid, p_group text)
RETURNS TABLE (queue_id uuid, topic text)
LANGUAGE sql STABLE AS $$
    SELECT q.id, q.name
    FROM (SELECT DISTINCT x.queue_id FROM queen.group_activity x WHERE x.consumer_group = p_group) a
    CROSS JOIN LATERAL (
        SELECT x.id, x.name FROM queen.queues x
        WHERE x.id = a.queue_id AND (x.tenant_id = p_tenant_id AND x.deleted_at IS NULL
            AND x.numbered_partitions > 0) IS TRUE -- IS TRUE rules out the other indexes
        OFFSET 0
    ) q
    CROSS JOIN LATERAL queen._kafka_any_cursor(q.id, p_group) c
$$;

-- Reports whether a group exists for Kafka clients: a member has joined it, or it has a cursor on a topic.
CREATE OR REPLACE FUNCTION queen._kafka_group_exists(p_tenant_id uuid, p_group text, r_group queen.kafka_groups)
RETURNS boolean
LANGUAGE sql STABLE AS $$
    SELECT r_group.protocol_type IS NOT NULL
        OR EXISTS (SELECT FROM queen._kafka_group_topics(p_tenant_id, p_group))
$$;

/*
 * Locks a group's cursors in the given partitions, and the right to create the missing ones.
 *
 * Locks:     the (tenant, group) advisory lock, exclusively, because locks for each queue could exhaust the lock table;
 *            partitions without a cursor FOR KEY SHARE; then the cursors in id order.
 */
CREATE OR REPLACE FUNCTION queen._kafka_lock_cursors(p_tenant_id uuid, p_group text, p_partition_ids uuid[])
RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    PERFORM pg_advisory_xact_lock(queen._tenant_group_lock(p_tenant_id, p_group));
    PERFORM FROM queen.log_partitions p
    WHERE p.id = ANY (p_partition_ids)
      AND (SELECT true FROM queen.log_consumers c WHERE c.partition_id = p.id AND c.consumer_group = p_group) IS NULL
    ORDER BY p.id
    FOR KEY SHARE;
    PERFORM FROM queen.log_consumers c
    WHERE c.partition_id = ANY (p_partition_ids) AND c.consumer_group = p_group
    ORDER BY c.partition_id
    FOR UPDATE;
END $$;

-- Tells searches and servers that messages in these partitions are pending again for a group, as a seek does.
CREATE OR REPLACE FUNCTION queen._kafka_moved_back(p_group text, p_partition_ids uuid[]) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_queue_ids uuid[] := ARRAY(
        SELECT DISTINCT p.queue_id FROM queen.log_partitions p WHERE p.id = ANY (p_partition_ids));
BEGIN
    DELETE FROM queen.consumer_watermarks w WHERE w.queue_id = ANY (v_queue_ids) AND w.consumer_group = p_group;
    PERFORM queen._record_queue_changes(v_queue_ids);
END $$;

/*
 * Sets the cursors of distinct partitions, which the caller has locked with _kafka_lock_cursors. As in Kafka, the offset
 * that was sent last applies, so those that open transactions have staged before p_staged_at, by default now, are dropped.
 *
 * Kafka accepts any offset and returns it. A cursor beyond the log would hide later messages from workers and expose
 * them to retention, so it stops at the head, and stays where it is for a negative offset. The offset is kept too.
 */
CREATE OR REPLACE FUNCTION queen._kafka_store_cursors(
    p_group text,
    p_partition_ids uuid[],
    p_offsets bigint[],
    p_metadata bytea[],
    p_staged_at timestamptz[] DEFAULT NULL,
    p_leader_epochs integer[] DEFAULT NULL
) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_changed record;
BEGIN
    -- Collect the cursors that change. sent is the request, stored the present position and target the new one. The position -1 is
    -- before the first offset. A cursor without Kafka metadata has had no commit, and so may not exist yet.
    SELECT array_agg(sent.id) AS ids, array_agg(target.committed) AS positions, array_agg(target.committed + 1) AS next_offsets,
        array_agg(nullif(sent.next_offset, target.committed + 1)) AS outside, array_agg(coalesce(sent.metadata, '')) AS metadata,
        array_agg(coalesce(stored.committed, -1)) AS earlier, bool_or(stored.metadata IS NULL) AS may_be_new,
        array_agg(sent.epoch) AS epochs, array_agg(sent.id) FILTER (WHERE target.committed < stored.committed) AS moved_back
    INTO r_changed
    FROM unnest(p_partition_ids, p_offsets, p_metadata, p_leader_epochs) sent (id, next_offset, metadata, epoch)
    LEFT JOIN LATERAL queen._kafka_cursor(sent.id, p_group) stored ON true
    CROSS JOIN LATERAL (
        SELECT CASE WHEN sent.next_offset < 0 THEN coalesce(stored.committed, -1)
            ELSE least(sent.next_offset - 1, h.head_offset) END AS committed
        FROM queen.partition_head h WHERE h.id = sent.id OFFSET 0
    ) target
    -- Some clients commit all their partitions every few seconds, whether they have moved or not.
    WHERE (coalesce(stored.outside, stored.committed + 1), stored.metadata)
            IS DISTINCT FROM (sent.next_offset, coalesce(sent.metadata, ''))
       OR sent.epoch IS DISTINCT FROM (
            SELECT c.kafka_leader_epoch FROM queen.log_consumers c WHERE c.partition_id = sent.id AND c.consumer_group = p_group)
       OR stored.outside = target.committed + 1; -- the log has reached it
    IF r_changed.ids IS NOT NULL THEN
        PERFORM queen._kafka_keep_redrives(p_group, r_changed.ids, r_changed.next_offsets);
        PERFORM queen._create_cursors(p_group, r_changed.ids, r_changed.earlier) WHERE r_changed.may_be_new;
        PERFORM queen._move_cursors(p_group, r_changed.ids, r_changed.positions, r_changed.metadata, r_changed.outside,
            r_changed.epochs);
    END IF;
    PERFORM queen._kafka_subscribe(p_group,
        ARRAY(SELECT p.queue_id FROM queen.log_partitions p WHERE p.id = ANY (p_partition_ids)));
    PERFORM queen._kafka_drop_staged_offsets(p_group, p_partition_ids, p_staged_at);
    IF r_changed.moved_back IS NOT NULL THEN
        PERFORM queen._kafka_moved_back(p_group, r_changed.moved_back);
    END IF;
END $$;
