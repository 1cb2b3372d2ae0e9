/*
 * Runs one step of a seek or deletion; see resets.sql. p_result is the JSON result of the previous call, whose count it increases.
 *
 * Locks:     the group's advisory locks on the queue, and the queue row; then the step's cursors and their open messages. Waits
 *            up to 5 s for each.
 * Isolation: READ COMMITTED only.
 * Bounds:    _reset_batch_size partitions with the group's cursors, and as many open messages.
 * Raises:    QN400 if p_result is not such a result, or at another isolation level; 55P03.
 */
CREATE OR REPLACE FUNCTION queen.continue_group_reset_v1(p_result json, p_tenant_id uuid DEFAULT NULL) RETURNS json
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp AS $$
DECLARE
    v_timeout text := queen._limit_lock_wait();
    v_tenant uuid := queen._tenant(p_tenant_id);
    v_group text := p_result ->> 'consumerGroup';
    -- The member that has the count. Only the result of a seek has seekToEnd.
    v_member text := CASE WHEN p_result -> 'seekToEnd' IS NULL THEN 'deletedPartitions' ELSE 'partitionsUpdated' END;
    v_queue_id uuid;
    v_count bigint;
    v_skipped bigint;
BEGIN
    PERFORM queen._require_read_committed();
    IF (v_group IS NOT NULL AND p_result ->> v_member ~ '^[0-9]{1,15}$') IS NOT TRUE THEN
        PERFORM queen._raise('QN400', 'p_result must be the result of a seek of a queue or of a deletion', 'p_result');
    END IF;
    v_count := p_result ->> v_member;
    -- since is NULL for a deletion. The last step of a seek skips nothing, so the number from before it is complete.
    SELECT r.queue_id, CASE WHEN r.since IS NOT NULL THEN r.skipped END INTO v_queue_id, v_skipped FROM queen.group_resets r
    WHERE r.consumer_group = v_group AND (
        SELECT q.tenant_id = v_tenant AND q.deleted_at IS NULL AND q.name = coalesce(p_result ->> 'queueName', q.name)
        FROM queen.queues q WHERE q.id = r.queue_id)
    LIMIT 1;
    IF FOUND THEN
        v_count := v_count + queen._continue_reset(v_queue_id, v_group, queen._reset_batch_size());
        UPDATE queen.group_resets r SET continued_at = clock_timestamp()
        WHERE r.queue_id = v_queue_id AND r.consumer_group = v_group;
    ELSIF v_member = 'partitionsUpdated' THEN
        v_count := greatest(v_count, 1); -- a program may take 0 to mean that no partition matches
    END IF;
    v_timeout := set_config('lock_timeout', v_timeout, true);
    RETURN p_result::jsonb - 'inProgress' || jsonb_strip_nulls(jsonb_build_object(
        v_member, v_count, 'skipped', v_skipped, 'inProgress', nullif(v_queue_id IS NOT NULL, false)));
END $$;
COMMENT ON FUNCTION queen.continue_group_reset_v1(json, uuid) IS
'Takes a result of seek_consumer_group_v1 or delete_consumer_group_v1 that has inProgress, runs the next step, and '
'returns the updated result. Repeat it in separate transactions until inProgress is absent, or leave that to maintenance.';
