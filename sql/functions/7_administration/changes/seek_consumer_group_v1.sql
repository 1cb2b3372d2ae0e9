/*
 * Moves a group's cursors, creating missing ones. Only this and a Kafka commit move a cursor backward. Ends active
 * leases, so a late ack is rejected, resets the retry and attempt counters, and removes the group's Kafka members.
 *
 * Locks:     the Kafka group's row, if the queue is a topic; the group's three advisory locks; the queue row FOR KEY
 *            SHARE. Then partitions without a cursor FOR KEY SHARE, the cursors in id order and their open messages;
 *            or, to begin a reset, the queue row FOR NO KEY UPDATE.
 * Isolation: READ COMMITTED only: heads are read after the cursors are locked.
 * Bounds:    one row for each partition, and for a timestamp a binary search. In a wide queue, only the partitions in
 *            which the group has pending messages or no position, and those written since the target or its watermark.
 * Raises:    QN400 for an invalid name, timestamp or offset, or if no target is given; QN404 for an unknown queue or
 *            partition, or a queue without partitions; QN409 for the group of a task, if the group is not at
 *            p_expected_offset, or during a reset; 55P03 if a cursor stays locked for 5 s.
 */
CREATE OR REPLACE FUNCTION queen.seek_consumer_group_v1(
    p_queue text,
    p_group text,
    p_to_end boolean DEFAULT false,
    p_timestamp text DEFAULT NULL,
    p_partition text DEFAULT NULL,
    p_tenant_id uuid DEFAULT NULL,
    p_offset bigint DEFAULT NULL,
    p_expected_offset bigint DEFAULT NULL,
    p_dry_run boolean DEFAULT false,
    p_in_steps boolean DEFAULT false
) RETURNS json
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
SET timezone = 'UTC' AS $$
DECLARE
    v_timeout text := queen._limit_lock_wait();
    v_tenant uuid := queen._tenant(p_tenant_id);
    v_to_end boolean := coalesce(p_to_end, false);
    v_queue_id uuid;
    v_since timestamptz; -- the target time; NULL for a seek to the end or to an offset
    v_count integer; -- the partitions moved; NULL in a dry run, or if the queue or partition was not found
    v_skipped bigint;
    v_preview json; -- the result of a dry run; NULL if the queue or partition was not found
BEGIN
    PERFORM queen._require_read_committed();
    PERFORM queen._check_name(p_queue, 'queue');
    PERFORM queen._check_name(p_group, 'consumerGroup');
    IF p_partition IS NOT NULL THEN
        PERFORM queen._check_name(p_partition, 'partition');
    ELSIF num_nonnulls(p_offset, p_expected_offset) > 0 THEN
        PERFORM queen._raise('QN400', 'offset and expectedOffset require a partition', 'offset');
    END IF;
    IF p_offset IS NOT NULL AND (v_to_end OR p_timestamp <> '') THEN
        PERFORM queen._raise('QN400', 'offset cannot be combined with toEnd or timestamp', 'offset');
    ELSIF p_offset IS NULL AND NOT v_to_end THEN
        IF coalesce(p_timestamp, '') = '' THEN
            PERFORM queen._raise('QN400', 'Must specify toEnd=true or a timestamp', 'timestamp');
        END IF;
        v_since := queen._parse_time(p_timestamp, 'timestamp');
    END IF;
    SELECT q.id INTO v_queue_id FROM queen.queues q
    WHERE q.tenant_id = v_tenant AND q.name = p_queue AND q.deleted_at IS NULL;
    PERFORM queen._refuse_in_task_group(v_queue_id, p_group, 'seek');
    PERFORM queen._move_all_arrivals(v_queue_id);
    IF p_dry_run THEN
        PERFORM queen._require_no_reset(v_queue_id, p_group);
        PERFORM queen._check_seek_offsets(v_queue_id, p_group, p_partition, p_offset, p_expected_offset);
        v_preview := queen._preview_seek(v_queue_id, p_group, v_since, p_partition, p_offset);
    ELSE
        PERFORM queen._kafka_evict(v_tenant, p_group, p_queue);
        SELECT * INTO v_count, v_skipped
        FROM queen._seek_group(v_queue_id, p_group, v_since, p_partition, p_offset, p_expected_offset, p_in_steps);
        PERFORM queen._refuse_in_task_group(v_queue_id, p_group, 'seek'); -- the first job may have arrived meanwhile
    END IF;
    IF v_count IS NOT NULL THEN
        PERFORM queen._touch_group(v_queue_id, p_group);
    ELSIF v_preview IS NULL THEN
        PERFORM queen._raise('QN404',
            CASE WHEN p_partition IS NULL THEN 'Queue not found or has no partitions' ELSE 'Partition not found' END);
    END IF;
    v_timeout := set_config('lock_timeout', v_timeout, true);
    RETURN (
        -- A member whose value is SQL NULL is left out.
        SELECT json_object_agg(m.key, m.value)
        FROM (VALUES
            ('success', to_json(true)),
            ('consumerGroup', to_json(p_group)),
            ('queueName', to_json(p_queue)),
            ('partitionName', to_json(p_partition)),
            ('seekToEnd', to_json(v_to_end)),
            ('targetTimestamp', coalesce(to_json(queen._utc_ms(v_since)), 'null')),
            ('updated', CASE WHEN p_partition IS NOT NULL THEN to_json(coalesce(v_count, 0) > 0) END),
            ('partitionsUpdated', CASE WHEN p_partition IS NULL THEN to_json(coalesce(v_count, 0)) END),
            ('skipped', to_json(v_skipped)),
            ('inProgress', CASE WHEN queen._has_reset(v_queue_id, p_group) THEN to_json(true) END),
            ('preview', v_preview)
        ) m (key, value)
        WHERE m.value IS NOT NULL);
END $$;
COMMENT ON FUNCTION queen.seek_consumer_group_v1(text, text, boolean, text, text, uuid, bigint, bigint, boolean, boolean) IS
'Moves a consumer group to the end of a queue or partition, to the first message stored at or after a timestamp, or '
'to p_offset in one partition. Active leases end, so messages in flight may be delivered again. The result has '
'the number of skipped messages. The group of a task cannot be moved. With '
'p_expected_offset, fails unless that is the offset of the group''s next message. p_dry_run only counts the messages '
'that would be skipped or repeated. On an unordered queue, the next message is the oldest that is not finished. '
'With p_in_steps, a seek among over 10,000 partitions returns inProgress; see continue_group_reset_v1.';
