/*
 * Tells a server when to try again for waiting pops that have no list of partitions. An entry names a queue, and may
 * name a partition. If its queue is NULL, it stands for the queues with its labels. Each entry has one result, in order:
 * the seconds after which it may have messages although log_list_changes_v2 has reported nothing, or infinity.
 *
 * A queue on which a named group is not registered is ready for a pop by labels even when it is empty, so that the group
 * subscribes before messages arrive.
 *
 * Bounds:    per entry and queue, the partitions that a round of _search visits.
 * Raises:    QN400 for mismatched arrays; QN403 as _tenant.
 */
CREATE OR REPLACE FUNCTION queen.log_seconds_until_ready_v1(
    p_queues text[],
    p_partitions text[],
    p_namespaces text[],
    p_tasks text[],
    p_consumer_groups text[],
    p_tenant_ids uuid[]
) RETURNS SETOF double precision
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
AS $$
BEGIN
    PERFORM queen._check_lengths('p_queues', queen._list_length(p_queues), queen._list_length(p_partitions),
        queen._list_length(p_namespaces), queen._list_length(p_tasks), queen._list_length(p_consumer_groups),
        queen._list_length(p_tenant_ids));
    RETURN QUERY
    -- The first branch is for an entry that names its queue, and the second for one with labels (a namespace, a task or both).
    SELECT coalesce(CASE WHEN w.queue IS NOT NULL THEN (
        SELECT queen._seconds_until_ready(q.id,
            q.has_controls OR queen._may_have_kafka_members(q.kafka_group_hashes, w.consumer_group), w.partition,
            w.consumer_group)
        FROM queen._named_queue(queen._tenant(w.tenant), w.queue) q
    ) ELSE (
        SELECT min(CASE WHEN w.consumer_group COLLATE "C" <> '__QUEUE_MODE__' AND NOT EXISTS (
                SELECT FROM queen.consumer_groups_metadata m
                WHERE m.tenant_id = q.tenant_id AND m.consumer_group = w.consumer_group AND m.queue_id = q.id
                  AND m.partition_name = '' AND m.namespace = '' AND m.task = '')
            THEN 0 -- the group has no registration for the whole queue, which is the row with three empty strings
            ELSE queen._seconds_until_ready(q.id,
                q.has_controls OR queen._may_have_kafka_members(q.kafka_group_hashes, w.consumer_group), p_partition => NULL,
                p_group => w.consumer_group) END)
        FROM queen._labelled(queen._tenant(w.tenant), w.namespace, w.task) q
    ) END, 'infinity')
    FROM unnest(p_queues, p_partitions, p_namespaces, p_tasks, p_consumer_groups, p_tenant_ids)
        WITH ORDINALITY w (queue, partition, namespace, task, consumer_group, tenant, ord)
    ORDER BY w.ord;
END $$;
COMMENT ON FUNCTION queen.log_seconds_until_ready_v1(text[], text[], text[], text[], text[], uuid[]) IS
'Returns, for each group and queue, partition or labels, the seconds until it may have messages to deliver without a '
'further push. Takes no lease.';

-- Returns the result for one queue, or NULL if nothing is pending. A refund in another partition does not wake a pop of
-- one partition, so a group without tokens tries again after 0.75 s at most. maxConcurrency does not apply to pops with
-- autoAck, so it is not checked here.
CREATE OR REPLACE FUNCTION queen._seconds_until_ready(
    p_queue_id uuid,
    p_has_controls boolean,
    p_partition text,
    p_group text
) RETURNS double precision
LANGUAGE plpgsql VOLATILE COST 1000 AS $$
DECLARE
    v_now timestamptz := clock_timestamp();
    v_refused double precision := CASE WHEN p_has_controls
        THEN queen._seconds_until_allowed(p_queue_id, p_group, p_leases => false, p_lock => false) END;
    r_round queen._round;
BEGIN
    IF v_refused > 0 THEN
        -- Infinity means that the group is paused, and the end of a pause is reported as a change.
        RETURN CASE WHEN v_refused < 'infinity' THEN least(v_refused, 0.75) END;
    ELSIF p_partition IS NOT NULL THEN
        RETURN (
            SELECT s.due_in_seconds
            FROM queen.log_partitions p
            CROSS JOIN LATERAL queen._pending_row(p.id, p_group, v_now) s
            WHERE p.queue_id = p_queue_id AND p.name COLLATE "C" BETWEEN p_partition AND p_partition
              AND s.head_offset >= p.log_start
            ORDER BY p.name COLLATE "C");
    ELSIF EXISTS (SELECT FROM queen._arrivals(p_queue_id)) THEN
        RETURN 0;
    END IF;
    -- Look at the partitions that were written since the group's watermark (last_empty_scan_at), and at the older ones that it lists as
    -- still pending (held).
    SELECT w.last_empty_scan_at, w.held INTO r_round.write_at, r_round.still_pending
    FROM queen.consumer_watermarks w WHERE w.queue_id = p_queue_id AND w.consumer_group = p_group;
    r_round.write_at := queen._watermark_bound(r_round.write_at) - interval '1 microsecond';
    RETURN (SELECT min(s.due_in_seconds) FROM queen._pending_rows(p_queue_id, p_group, r_round, v_now) s);
END $$;
