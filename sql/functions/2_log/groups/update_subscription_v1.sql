/*
 * Sets a group's subscription time on all its queues, and the mode to timestamp so that the time is used. Cursors and
 * scan watermarks are unchanged: a partition without a cursor counts as pending and is still scanned. The group of a
 * task keeps its subscription, because it would otherwise skip the jobs of every key that has not had one yet.
 *
 * Locks:     the group's subscriptions to labels, then its registration rows, both in id order.
 * Isolation: READ COMMITTED only.
 * Bounds:    one row per queue.
 * Raises:    QN400 for an invalid name or a missing or invalid timestamp; 55P03 if a row stays locked for 5 s.
 */
CREATE OR REPLACE FUNCTION queen.update_subscription_v1(
    p_group text,
    p_timestamp text,
    p_tenant_id uuid DEFAULT NULL
) RETURNS json
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
SET timezone = 'UTC' AS $$
DECLARE
    v_timeout text := queen._limit_lock_wait();
    v_tenant uuid := queen._tenant(p_tenant_id);
    v_since timestamptz;
    v_rows bigint;
    v_label_ids uuid[];
BEGIN
    PERFORM queen._require_read_committed();
    PERFORM queen._check_name(p_group, 'consumerGroup');
    v_since := queen._parse_time(p_timestamp, 'subscriptionTimestamp');
    v_label_ids := queen._lock_label_subscriptions(v_tenant, p_group);
    UPDATE queen.label_subscriptions l SET subscription_mode = 'timestamp', subscription_timestamp = v_since
    WHERE l.id = ANY (v_label_ids);
    PERFORM FROM queen.consumer_groups_metadata m
    WHERE m.tenant_id = v_tenant AND m.consumer_group = p_group
    ORDER BY m.id
    FOR NO KEY UPDATE;
    UPDATE queen.consumer_groups_metadata m
    SET subscription_mode = 'timestamp', subscription_timestamp = v_since, kafka_only = false
    WHERE m.tenant_id = v_tenant AND m.consumer_group = p_group
      AND NOT EXISTS (SELECT FROM queen.queues q WHERE q.id = m.queue_id AND q.deleted_at IS NOT NULL)
      AND NOT queen._is_task_group(m.queue_id, p_group);
    GET DIAGNOSTICS v_rows = ROW_COUNT;
    -- The time decides what is pending in the partitions without a cursor.
    PERFORM queen._record_queue_changes(ARRAY(
        SELECT m.queue_id FROM queen.consumer_groups_metadata m WHERE m.tenant_id = v_tenant AND m.consumer_group = p_group));
    v_timeout := set_config('lock_timeout', v_timeout, true);
    RETURN json_build_object(
        'success', true,
        'consumerGroup', p_group,
        'newTimestamp', queen._utc_ms(v_since),
        'rowsUpdated', v_rows);
END $$;
COMMENT ON FUNCTION queen.update_subscription_v1(text, text, uuid) IS
'Sets the time from which a consumer group starts in partitions that it has not read yet. Applies to every queue '
'where the group is registered, except where it runs the jobs of a task. Use seek_consumer_group_v1 to move existing cursors.';

/*
 * Parses a timestamp. Callers set the time zone to UTC, which applies to input without a zone.
 *
 * Raises:    QN400, naming the field, if the text is empty, invalid or infinite.
 */
CREATE OR REPLACE FUNCTION queen._parse_time(
    p_text text,
    p_field text
) RETURNS timestamptz
LANGUAGE plpgsql STABLE AS $$
DECLARE
    v_at timestamptz;
BEGIN
    IF coalesce(btrim(p_text), '') = '' THEN
        PERFORM queen._raise('QN400', format('%s is required', p_field), p_field);
    END IF;
    BEGIN
        v_at := p_text::timestamptz;
    EXCEPTION WHEN data_exception THEN
        v_at := NULL;
    END;
    IF NOT coalesce(isfinite(v_at), false) THEN
        PERFORM queen._raise('QN400', format('%s must be a time, such as 2025-01-31T12:00:00Z', p_field), p_field);
    END IF;
    RETURN v_at;
END $$;
