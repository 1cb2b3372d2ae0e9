/*
 * Deletes a consumer group from one queue or from all queues.
 *
 * With p_delete_metadata false, the group keeps its subscriptions and controls, and loses only its cursors. With p_in_steps, a queue
 * with too many partitions gets a reset: a row of group_resets, which pauses the group while later calls delete its cursors.
 *
 * Locks:     the Kafka group's row, if a topic is affected; the group's subscriptions to future queues; the (tenant,
 *            group) advisory lock: exclusive, or with p_queue shared and followed by the (queue, group) locks; the
 *            queue row, if a reset begins or ends; the registrations; then the cursors in partition id order. Waits up
 *            to 5 s for each.
 * Isolation: READ COMMITTED only.
 * Bounds:    one index lookup per partition of p_queue, or of the queues that the group has used. With
 *            p_in_steps, _reset_batch_size for each queue.
 * Raises:    QN400 for an invalid name or another isolation level; QN409 for the group of a feed or a task; 55P03 if a
 *            cursor stays locked for 5 s.
 */
CREATE OR REPLACE FUNCTION queen.delete_consumer_group_v1(
    p_group text,
    p_queue text DEFAULT NULL,
    p_delete_metadata boolean DEFAULT true,
    p_tenant_id uuid DEFAULT NULL,
    p_in_steps boolean DEFAULT false
) RETURNS json
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp AS $$
DECLARE
    v_timeout text := queen._limit_lock_wait();
    v_tenant uuid := queen._tenant(p_tenant_id);
    v_queue_ids uuid[];
    v_large_ids uuid[]; -- those of the queues that need a reset
    v_subscription_ids uuid[];
    v_delete_metadata boolean := coalesce(p_delete_metadata, true);
    v_mark timestamptz; -- if the group stays subscribed, a time before every running transaction
    v_count bigint;
BEGIN
    PERFORM queen._require_read_committed();
    PERFORM queen._check_name(p_group, 'consumerGroup');
    v_mark := CASE WHEN NOT v_delete_metadata THEN queen._quiet_mark() END;
    -- 1. Remove its Kafka members and its subscriptions to future queues, and lock the group.
    PERFORM queen._kafka_evict(v_tenant, p_group, p_queue);
    IF v_delete_metadata THEN
        PERFORM queen._forget_later_queues(v_tenant, p_group, p_queue);
    END IF;
    IF p_queue IS NOT NULL THEN
        PERFORM queen._check_name(p_queue, 'queue');
        PERFORM pg_advisory_xact_lock_shared(queen._tenant_group_lock(v_tenant, p_group));
    ELSE
        PERFORM pg_advisory_xact_lock(queen._tenant_group_lock(v_tenant, p_group));
    END IF;
    -- 2. Find the queues that it has used. Whatever creates a cursor also records activity.
    -- A named queue is searched anyway, in case that row is lost.
    v_queue_ids := ARRAY(
        SELECT q.id
        FROM (
            SELECT m.queue_id FROM queen.consumer_groups_metadata m WHERE m.tenant_id = v_tenant AND m.consumer_group = p_group
            UNION
            SELECT a.queue_id FROM queen.group_activity a WHERE a.consumer_group = p_group
            UNION
            SELECT r.queue_id FROM queen.group_resets r WHERE r.consumer_group = p_group
        ) u
        CROSS JOIN LATERAL (SELECT * FROM queen.queues x WHERE x.id = u.queue_id OFFSET 0) q
        WHERE p_queue IS NULL AND q.tenant_id = v_tenant AND q.deleted_at IS NULL
        UNION ALL
        SELECT q.id FROM queen._named_queue(v_tenant, p_queue) q
        WHERE (queen._stored_subscription(q.id, p_group)).id IS NOT NULL
           OR EXISTS (SELECT FROM queen.group_activity a WHERE a.queue_id = q.id AND a.consumer_group = p_group)
           OR (p_in_steps AND queen._needs_steps(q.id, p_since => NULL)) -- too many partitions to search for a cursor
           OR queen._has_reset(q.id, p_group)
           OR (SELECT true FROM queen._partition_states(p_group) s WHERE s.queue_id = q.id AND s.committed IS NOT NULL LIMIT 1)
        ORDER BY 1);
    PERFORM queen._require_no_feed(v_queue_ids, p_group);
    PERFORM queen._refuse_in_task_group(u.id, p_group, 'delete') FROM unnest(v_queue_ids) u (id);
    PERFORM pg_advisory_xact_lock(queen._watermark_lock(u.id, p_group)),
        pg_advisory_xact_lock(queen._cursors_lock(u.id, p_group))
    FROM unnest(v_queue_ids) u (id)
    WHERE p_queue IS NOT NULL;
    -- 3. Begin a reset in the large queues. In the others, this deletion ends any that is in progress.
    v_large_ids := ARRAY(SELECT u.id FROM unnest(v_queue_ids) u (id) WHERE p_in_steps AND queen._needs_steps(u.id, p_since => NULL));
    PERFORM CASE WHEN u.id = ANY (v_large_ids) THEN queen._begin_reset(u.id, p_group, p_since => NULL, p_mark => v_mark)
        ELSE queen._end_reset(u.id, p_group) END
    FROM unnest(v_queue_ids) u (id);
    -- 4. Delete the subscriptions and controls, or prepare the subscriptions that stay.
    v_subscription_ids := ARRAY(
        SELECT m.id FROM unnest(v_queue_ids) u (id), LATERAL (
            SELECT x.id FROM queen.consumer_groups_metadata x WHERE x.queue_id = u.id AND x.consumer_group = p_group OFFSET 0
        ) m);
    IF v_delete_metadata THEN
        DELETE FROM queen.consumer_groups_metadata m WHERE m.id = ANY (v_subscription_ids);
        DELETE FROM queen.consumer_groups_metadata m
        WHERE m.tenant_id = v_tenant AND m.consumer_group = p_group AND m.queue_id IS NULL AND p_queue IS NULL;
        PERFORM queen._delete_controls(ARRAY(
            SELECT c.queue_id FROM queen.group_controls c
            WHERE c.consumer_group = p_group AND (
                SELECT q.tenant_id = v_tenant AND (p_queue IS NULL OR q.name = p_queue) FROM queen.queues q
                WHERE q.id = c.queue_id)), p_group);
    END IF;
    -- Mode new relies on the cursors created at registration. Without them, only the registration time separates
    -- old messages from new ones.
    UPDATE queen.consumer_groups_metadata m
    SET subscription_mode = CASE m.subscription_mode WHEN 'new' THEN 'timestamp' ELSE m.subscription_mode END,
        cursors_deleted_at = clock_timestamp(), passed_before = NULL, replay_from = NULL
    WHERE m.id = ANY (v_subscription_ids);
    -- 5. Delete the cursors in the queues without a reset, and record the deletion.
    v_queue_ids := ARRAY(SELECT u.id FROM unnest(v_queue_ids) u (id) WHERE u.id <> ALL (v_large_ids));
    v_count := queen._delete_cursors(ARRAY(SELECT p.id FROM queen.log_partitions p WHERE p.queue_id = ANY (v_queue_ids)), p_group);
    PERFORM queen._lift_holds(u.id, p_group) FROM unnest(v_queue_ids || v_large_ids) u (id); -- their rows follow the cursors in the lock order
    -- The time is read after the cursors are gone or the group is paused, so it is later than every message that the group
    -- has completed.
    INSERT INTO queen.deleted_groups (queue_id, consumer_group, deleted_at)
    SELECT unnest(v_queue_ids || v_large_ids), p_group, clock_timestamp()
    ON CONFLICT (queue_id, consumer_group) DO UPDATE SET deleted_at = excluded.deleted_at, returned_at = NULL;
    PERFORM queen._forget_cursors(v_queue_ids, p_group, v_mark);
    v_timeout := set_config('lock_timeout', v_timeout, true);
    RETURN json_strip_nulls(json_build_object(
        'success', true, 'consumerGroup', p_group, 'queueName', p_queue, 'deletedPartitions', v_count,
        'metadataDeleted', v_delete_metadata, 'inProgress', nullif(v_large_ids <> '{}', false)));
END $$;
COMMENT ON FUNCTION queen.delete_consumer_group_v1(text, text, boolean, uuid, boolean) IS
'Deletes a consumer group from one queue or from all queues. Its next pop starts as a new group, without a '
'pause or limits. If p_delete_metadata is false, only the cursors are deleted and the group restarts from its stored '
'subscription. Deleting an unknown group is not an error. With p_in_steps, a deletion from a queue of over 10,000 '
'partitions returns inProgress; see continue_group_reset_v1. The group of a task cannot be deleted; see detach_task_v1.';

/*
 * Ends a group's subscriptions to future queues, or only to those named p_queue. Deleted from one queue, the group stays
 * subscribed to its labels, but its next pop by labels must not return to the messages from before the deletion.
 *
 * Locks:     the subscriptions; waits for transactions that are creating a queue with their labels.
 */
CREATE OR REPLACE FUNCTION queen._forget_later_queues(p_tenant_id uuid, p_group text, p_queue text) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_label_ids uuid[] := queen._lock_label_subscriptions(p_tenant_id, p_group);
BEGIN
    DELETE FROM queen.former_subscriptions f
    WHERE f.tenant_id = p_tenant_id AND f.consumer_group = p_group AND (p_queue IS NULL OR f.queue = p_queue);
    IF p_queue IS NULL THEN
        DELETE FROM queen.label_subscriptions l WHERE l.id = ANY (v_label_ids);
    ELSE
        UPDATE queen.label_subscriptions l SET subscribed_at = clock_timestamp() WHERE l.id = ANY (v_label_ids);
    END IF;
END $$;
