/*
 * Moves a group's cursors, creating missing ones. No other function moves a cursor backward. Ends active leases, so a
 * late ack is rejected, and resets the retry and attempt counters.
 *
 * Locks:     the group's three advisory locks, which exclude registration, scan watermark updates and cursor
 *            creation; the queue row FOR KEY SHARE; partitions without a cursor FOR KEY SHARE in id order; then the
 *            cursors in id order.
 * Isolation: READ COMMITTED only: heads are read after the cursors are locked.
 * Bounds:    one row per partition; for a timestamp, also an index scan from the log start to that time.
 * Raises:    QN400 for an invalid name or timestamp, or if no target is given; QN404 for an unknown queue or
 *            partition, or a queue without partitions; 55P03 if a cursor stays locked for 5 s.
 */
CREATE OR REPLACE FUNCTION queen.seek_consumer_group_v1(
    p_queue text,
    p_group text,
    p_to_end boolean DEFAULT false,
    p_timestamp text DEFAULT NULL,
    p_partition text DEFAULT NULL,
    p_tenant_id uuid DEFAULT NULL
) RETURNS json
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
SET timezone = 'UTC'
SET lock_timeout = '5s'
SET plan_cache_mode = force_generic_plan
SET enable_seqscan = off
SET enable_bitmapscan = off
SET jit = off AS $$
DECLARE
    v_tenant uuid := queen._tenant(p_tenant_id);
    v_queue_id uuid;
    v_since timestamptz;
    v_count integer;
BEGIN
    PERFORM queen._require_read_committed();
    PERFORM queen._check_name(p_queue, 'queue');
    PERFORM queen._check_name(p_group, 'consumerGroup');
    IF p_partition IS NOT NULL THEN
        PERFORM queen._check_name(p_partition, 'partition');
    END IF;
    IF NOT coalesce(p_to_end, false) THEN
        IF coalesce(p_timestamp, '') = '' THEN
            PERFORM queen._raise('QN400', 'Must specify toEnd=true or a timestamp', 'timestamp');
        END IF;
        v_since := queen._parse_time(p_timestamp, 'timestamp');
    END IF;
    SELECT q.id INTO v_queue_id FROM queen.queues q
    WHERE q.tenant_id = v_tenant AND q.name = p_queue AND q.deleted_at IS NULL;
    v_count := queen._seek(v_queue_id, p_group, v_since, p_partition);
    IF v_count > 0 THEN
        PERFORM queen._touch_group(v_queue_id, p_group);
    END IF;
    IF p_partition IS NOT NULL THEN
        IF v_count = 0 THEN
            PERFORM queen._raise('QN404', 'Partition not found');
        END IF;
        RETURN json_build_object(
            'success', true, 'consumerGroup', p_group, 'queueName', p_queue, 'partitionName', p_partition,
            'seekToEnd', v_since IS NULL, 'targetTimestamp', queen._utc_ms(v_since), 'updated', true);
    END IF;
    IF v_count = 0 THEN
        PERFORM queen._raise('QN404', 'Queue not found or has no partitions');
    END IF;
    RETURN json_build_object(
        'success', true, 'consumerGroup', p_group, 'queueName', p_queue,
        'seekToEnd', v_since IS NULL, 'targetTimestamp', queen._utc_ms(v_since), 'partitionsUpdated', v_count);
END $$;
COMMENT ON FUNCTION queen.seek_consumer_group_v1(text, text, boolean, text, text, uuid) IS
'Moves a consumer group to the end of a queue or partition, or to the first message stored at or after a timestamp. '
'Active leases end, so messages in flight may be delivered again.';
REVOKE ALL ON FUNCTION queen.seek_consumer_group_v1(text, text, boolean, text, text, uuid) FROM PUBLIC;

/*
 * Moves the cursors and returns their number. A NULL p_since means the end; a NULL p_partition means all partitions.
 *
 * Locks:     as seek_consumer_group_v1.
 * Isolation: READ COMMITTED.
 * Bounds:    as seek_consumer_group_v1.
 * Raises:    55P03.
 */
CREATE OR REPLACE FUNCTION queen._seek(
    p_queue_id uuid,
    p_group text,
    p_since timestamptz,
    p_partition text
) RETURNS integer
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_watermark timestamptz := queen._quiet_mark();
    v_ids uuid[];
    v_count integer;
BEGIN
    PERFORM pg_advisory_xact_lock_shared(queen._group_lock(p_queue_id, p_group));
    PERFORM pg_advisory_xact_lock(queen._floor_lock(p_queue_id, p_group));
    PERFORM pg_advisory_xact_lock(queen._cursors_lock(p_queue_id, p_group));
    PERFORM FROM queen.queues q WHERE q.id = p_queue_id FOR KEY SHARE;
    v_ids := ARRAY(
        SELECT p.id FROM queen.log_partitions p
        WHERE p.queue_id = p_queue_id AND (p_partition IS NULL OR p.name = p_partition)
        ORDER BY p.id);
    -- Create missing cursors under the partition lock, so that they cannot outlive the partition.
    INSERT INTO queen.log_consumers (partition_id, consumer_group)
    SELECT l.id, p_group
    FROM (
        SELECT p.id FROM queen.log_partitions p
        WHERE p.id = ANY (v_ids)
          AND NOT EXISTS (SELECT FROM queen.log_consumers c WHERE c.partition_id = p.id AND c.consumer_group = p_group)
        ORDER BY p.id
        FOR KEY SHARE
    ) l
    ON CONFLICT (partition_id, consumer_group) DO NOTHING;
    PERFORM FROM queen.log_consumers c
    WHERE c.partition_id = ANY (v_ids) AND c.consumer_group = p_group
    ORDER BY c.partition_id
    FOR UPDATE;
    UPDATE queen.log_consumers c
    SET committed = CASE WHEN p_since IS NULL THEN h.head_offset ELSE coalesce((
            SELECT s.base_offset - 1
            FROM queen.log_segments s
            WHERE s.partition_id = h.id AND s.base_offset >= h.log_start AND s.created_at >= p_since
            ORDER BY s.base_offset
            LIMIT 1), h.head_offset) END,
        batch_end = NULL, worker_id = NULL, lease_expires_at = NULL, lease_acquired_at = NULL, lease_conflated = false,
        batch_retry_count = 0, attempt_offset = NULL, attempt_count = 0, retry_at = NULL, completed_lease_id = NULL,
        isolated_to = NULL, expired_offset = NULL, skipped = NULL
    FROM queen.partition_head h
    WHERE h.id = ANY (v_ids) AND c.partition_id = h.id AND c.consumer_group = p_group;
    GET DIAGNOSTICS v_count = ROW_COUNT;
    -- Messages that are pending again may be below the scan watermark, so reset it, or add the single partition to
    -- its held list. After a seek to the end, only messages that were not visible when the heads were read are
    -- pending.
    IF p_partition IS NOT NULL THEN
        UPDATE queen.consumer_watermarks w SET held = ARRAY(SELECT DISTINCT x.id FROM unnest(w.held || v_ids) x (id))
        WHERE w.queue_id = p_queue_id AND w.consumer_group = p_group;
    ELSE
        DELETE FROM queen.consumer_watermarks w WHERE w.queue_id = p_queue_id AND w.consumer_group = p_group;
        IF p_since IS NULL AND v_count > 0 THEN
            PERFORM queen._start_watermark(p_queue_id, p_group, v_watermark);
        END IF;
    END IF;
    RETURN v_count;
END $$;
REVOKE ALL ON FUNCTION queen._seek(uuid, text, timestamptz, text) FROM PUBLIC;
