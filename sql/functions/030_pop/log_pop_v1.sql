/*
 * Leases the next messages of a queue for a server: from one named partition, or from up to p_max_partitions that share
 * p_batch (see _partition_cap; 0 or less: no limit). A group's first pop decides whether it conflates. A first row
 * without payloads reports that it does, or that p_conflation disagrees.
 *
 * p_waited_ms marks a repeated call of a waiting pop: it does not recreate a deleted queue, and new messages count from
 * the start of the wait. With p_hold, a queue with minPopWaitTime returns only a row without payloads or conflation;
 * the caller then consults log_pop_fill_v1. With p_apart, the call stands for several identical pops: each partition
 * gets its own lease and p_batch messages.
 *
 * Locks:     as _register_unless_busy on a group's first pop, then as _pop_queue.
 * Isolation: READ COMMITTED only.
 * Bounds:    p_batch frames (at least 1); 16 MiB per partition, or one larger message.
 * Raises:    QN400 for invalid names, and as _check_pop.
 */
CREATE OR REPLACE FUNCTION queen.log_pop_v1(
    p_queue text,
    p_partition text DEFAULT NULL,
    p_consumer_group text DEFAULT NULL,
    p_batch integer DEFAULT 200,
    p_max_partitions integer DEFAULT NULL,
    p_lease_seconds integer DEFAULT NULL,
    p_auto_ack boolean DEFAULT false,
    p_subscription_mode text DEFAULT NULL,
    p_subscription_from text DEFAULT NULL,
    p_tenant_id uuid DEFAULT NULL,
    p_conflation boolean DEFAULT false,
    p_waited_ms integer DEFAULT NULL,
    p_hold boolean DEFAULT false,
    p_apart boolean DEFAULT false
) RETURNS SETOF queen.pop_row
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
SET plan_cache_mode = force_generic_plan
SET enable_seqscan = off
SET enable_bitmapscan = off
SET enable_sort = off
SET jit = off
AS $$
DECLARE
    r_queue queen.queues;
    v_conflates boolean; -- NULL if the group is not registered
    v_active boolean;
    v_shuffle boolean;
    v_seconds integer;
    v_tenant uuid := queen._tenant(p_tenant_id);
    v_group text := coalesce(p_consumer_group, '__QUEUE_MODE__');
    v_recent timestamptz := clock_timestamp() - interval '1 second';
BEGIN
    p_conflation := coalesce(p_conflation, false);
    p_auto_ack := coalesce(p_auto_ack, false);
    p_batch := greatest(p_batch, 1);
    SELECT * INTO r_queue FROM queen.queues q WHERE q.tenant_id = v_tenant AND q.name = p_queue
        AND q.deleted_at IS NULL;
    v_seconds := queen._lease_seconds(p_lease_seconds, r_queue.lease_time);
    SELECT m.conflation, EXISTS (
               SELECT FROM queen.group_activity a
               WHERE a.queue_id = m.queue_id AND a.consumer_group = v_group AND a.last_active_at > v_recent
                 AND (p_auto_ack OR a.leased_until > v_recent + make_interval(secs => v_seconds)))
    INTO v_conflates, v_active
    FROM queen.consumer_groups_metadata m
    WHERE m.tenant_id = v_tenant AND m.consumer_group = v_group AND m.queue_id = r_queue.id
      AND m.partition_name = '' AND m.namespace = '' AND m.task = '';
    -- The names of a registered group have already been checked.
    IF v_conflates IS NULL OR p_conflation OR current_setting('transaction_isolation') <> 'read committed' THEN
        PERFORM queen._check_name(p_queue, 'queue'), queen._check_pop(v_group, p_auto_ack, p_conflation);
    END IF;
    IF p_waited_ms > 0 THEN
        p_subscription_from := queen._since_wait(p_subscription_mode, p_subscription_from, p_waited_ms);
    END IF;
    IF v_conflates IS NULL AND (r_queue.id IS NOT NULL AND (p_partition IS NULL OR p_conflation)
                                OR r_queue.id IS NULL AND p_partition IS NULL AND p_waited_ms IS NULL) THEN
        -- A first pop that rolled back left no cursor, but its registration locked the queue row.
        v_shuffle := (SELECT queen._rolled_back(q.xmax) FROM queen.queues q WHERE q.id = r_queue.id);
        v_conflates := queen._register_unless_busy(p_queue, v_tenant, v_group, p_subscription_mode,
            p_subscription_from, p_conflation, r_queue.id);
    END IF;
    -- Only a registered group may wait: otherwise messages pushed meanwhile would not count as new.
    IF p_hold AND r_queue.min_pop_wait_time > 0 AND v_conflates IS NOT NULL THEN
        RETURN NEXT queen._pop_policy(v_group, NULL, NULL);
        RETURN;
    END IF;
    IF r_queue.id IS NOT NULL AND v_active IS NOT TRUE THEN
        PERFORM queen._touch_group(r_queue.id, v_group, CASE WHEN NOT p_auto_ack THEN v_seconds END);
    END IF;
    IF v_conflates OR p_conflation THEN
        RETURN NEXT queen._pop_policy(v_group, coalesce(v_conflates, p_conflation), p_conflation);
    END IF;

    IF r_queue.id IS NULL THEN
        RETURN;
    ELSIF p_partition IS NOT NULL THEN
        PERFORM queen._check_name(p_partition, 'partition');
        RETURN QUERY
        SELECT r.* FROM (
            SELECT x.id, x.log_start, (
                SELECT c FROM queen.log_consumers c
                WHERE c.partition_id = x.id AND c.consumer_group = v_group
                  AND queen._is_free(c.worker_id, c.lease_expires_at, c.retry_at, clock_timestamp())
                FOR UPDATE SKIP LOCKED) AS cur
            FROM queen.log_partitions x
            WHERE x.queue_id = r_queue.id AND x.name BETWEEN p_partition AND p_partition
            ORDER BY x.name -- an ordered range forces the name index
        ) p
        CROSS JOIN LATERAL unnest((queen._pop_partition(p.id, p_partition, p.log_start, p.cur, r_queue, v_group,
            p_batch, NULL, v_seconds, p_auto_ack, p_subscription_mode, p_subscription_from,
            coalesce(v_conflates, false))).slices) r;
    ELSIF v_conflates IS NOT NULL THEN
        RETURN QUERY SELECT * FROM queen._pop_queue(r_queue, v_group, p_batch,
            queen._partition_cap(p_max_partitions, v_conflates, p_batch), v_seconds, p_auto_ack,
            p_subscription_mode, p_subscription_from, v_conflates, p_apart,
            CASE WHEN v_shuffle THEN queen._shuffled_partitions(r_queue, v_group, NULL) END);
    END IF;
END $$;
COMMENT ON FUNCTION queen.log_pop_v1(text, text, text, integer, integer, integer, boolean, text, text, uuid, boolean,
    integer, boolean, boolean) IS
'Leases the next messages of a queue for a consumer group, or commits them at once with p_auto_ack. Returns slices of '
'segments in offset order.';
REVOKE ALL ON FUNCTION queen.log_pop_v1(text, text, text, integer, integer, integer, boolean, text, text, uuid, boolean,
    integer, boolean, boolean) FROM PUBLIC;
