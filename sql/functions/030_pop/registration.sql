/*
 * Registers a group on a queue and creates its cursor in every existing partition. The first caller's subscription and
 * conflation settings are kept. For p_new_since, see _pop_request.
 *
 * Locks:     the group's shared lock and watermark lock, the registration row, then the new cursors.
 * Bounds:    one row per partition, once per group.
 * Raises:    40001 if the queue is deleted concurrently.
 */
CREATE OR REPLACE FUNCTION queen._register_group(
    p_queue_id uuid,
    p_tenant_id uuid,
    p_group text,
    p_mode text,
    p_from text,
    p_conflation boolean DEFAULT false,
    p_new_since timestamptz DEFAULT NULL
) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_subscription record;
    v_id uuid;
    v_watermark timestamptz := queen._quiet_mark();
    v_seeded bigint;
    v_returning boolean;
    v_start text;
BEGIN
    PERFORM pg_advisory_xact_lock_shared(queen._tenant_group_lock(p_tenant_id, p_group));
    PERFORM pg_advisory_xact_lock(queen._floor_lock(p_queue_id, p_group));
    r_subscription := queen._subscription(p_group, p_mode, p_from);
    v_returning := queen._is_returning(p_queue_id, p_group, r_subscription.mode);
    v_start := r_subscription.mode;
    IF r_subscription.mode = 'new' AND p_new_since IS NOT NULL THEN
        v_start := 'timestamp';
        r_subscription.since := p_new_since;
    END IF;
    INSERT INTO queen.consumer_groups_metadata (tenant_id, consumer_group, queue_id, subscription_mode,
        subscription_timestamp, conflation)
    VALUES (p_tenant_id, p_group, p_queue_id, r_subscription.mode, r_subscription.since, p_conflation)
    ON CONFLICT (tenant_id, consumer_group, queue_id, partition_name, namespace, task) DO NOTHING
    RETURNING id INTO v_id;
    IF v_id IS NULL THEN
        RETURN;
    END IF;
    DELETE FROM queen.consumer_watermarks w WHERE w.queue_id = p_queue_id AND w.consumer_group = p_group;
    -- As _seed_cursor, for all partitions in one statement.
    INSERT INTO queen.log_consumers (partition_id, consumer_group, committed)
    SELECT h.id, p_group, CASE
        WHEN v_returning THEN -1
        WHEN v_start = 'all' THEN greatest(h.log_start - 1, -1)
        WHEN v_start = 'new' THEN h.head_offset
        ELSE coalesce((
            SELECT s.base_offset - 1
            FROM queen.log_segments s
            WHERE s.partition_id = h.id AND s.base_offset >= h.log_start AND s.created_at >= r_subscription.since
            ORDER BY s.base_offset
            LIMIT 1), h.head_offset)
        END
    FROM queen.partition_head h
    WHERE h.queue_id = p_queue_id
      -- ON CONFLICT alone would wait for a transaction that is updating an existing cursor.
      AND (SELECT true FROM queen.log_consumers c WHERE c.partition_id = h.id AND c.consumer_group = p_group) IS NULL
    ORDER BY h.id
    ON CONFLICT (partition_id, consumer_group) DO NOTHING;
    -- A group that starts at every head has nothing pending, so its scan can skip the existing partitions.
    GET DIAGNOSTICS v_seeded = ROW_COUNT;
    IF v_start = 'new' AND NOT v_returning
        AND v_seeded = (SELECT count(*) FROM queen.log_partitions p WHERE p.queue_id = p_queue_id) THEN
        PERFORM queen._start_watermark(p_queue_id, p_group, v_watermark);
    END IF;
EXCEPTION WHEN foreign_key_violation THEN
    PERFORM queen._raise('40001', 'the queue was deleted meanwhile; retry the call');
END $$;
REVOKE ALL ON FUNCTION queen._register_group(uuid, uuid, text, text, text, boolean, timestamptz) FROM PUBLIC;

-- Calls _register_group, first creating the queue if the request has no queue_id. If a lock is unavailable for 50 ms,
-- it changes nothing, and the next pop tries again.
CREATE OR REPLACE FUNCTION queen._register_unless_busy(r_pop queen._pop_request, p_queue text, p_conflation boolean)
RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_timeout text;
BEGIN
    IF r_pop.queue_id IS NOT NULL
        AND NOT EXISTS (SELECT FROM queen.queues q WHERE q.id = r_pop.queue_id AND q.deleted_at IS NULL) THEN
        RETURN; -- a waiting pop must not recreate a deleted queue
    END IF;
    v_timeout := queen._limit_lock_wait('50ms');
    PERFORM queen._register_group(coalesce(r_pop.queue_id, queen._ensure_queue(p_queue, r_pop.tenant_id)),
        r_pop.tenant_id, r_pop.consumer_group, r_pop.subscription_mode, r_pop.subscription_from, p_conflation,
        r_pop.new_since);
    v_timeout := set_config('lock_timeout', v_timeout, true);
EXCEPTION WHEN lock_not_available THEN
    RETURN; -- the rollback also restores lock_timeout
END $$;
REVOKE ALL ON FUNCTION queen._register_unless_busy(queen._pop_request, text, boolean) FROM PUBLIC;
