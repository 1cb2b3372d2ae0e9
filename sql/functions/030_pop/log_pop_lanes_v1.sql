/*
 * Works like log_pop_v1 with p_apart, on partitions that the caller expects to be ready. Returns nothing for a queue
 * with a delay, window or minPopWaitTime, or for a group that is unregistered or conflates. The caller then uses
 * log_pop_v1.
 *
 * Locks:     as _touch_group and _pop_queue. Never waits.
 * Isolation: READ COMMITTED only.
 * Bounds:    the first 1024 partitions given; 1 to 10,000 frames from each; stops after 16 MiB.
 * Raises:    QN400 for a malformed array or another isolation level; QN403 as _tenant.
 */
CREATE OR REPLACE FUNCTION queen.log_pop_lanes_v1(
    p_queue text,
    p_partition_ids uuid[],
    p_consumer_group text DEFAULT NULL,
    p_batch integer DEFAULT 200,
    p_max_partitions integer DEFAULT 1,
    p_lease_seconds integer DEFAULT NULL,
    p_tenant_id uuid DEFAULT NULL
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
    v_tenant uuid := queen._tenant(p_tenant_id);
    v_group text := coalesce(p_consumer_group, '__QUEUE_MODE__');
    v_budget integer := least(greatest(p_batch, 1), 10000);
BEGIN
    PERFORM queen._require_read_committed();
    IF NOT queen._is_list(p_partition_ids) THEN
        PERFORM queen._raise('QN400', 'every array must have one dimension and begin at 1', 'p_partition_ids');
    END IF;
    SELECT * INTO r_queue FROM queen.queues q
    WHERE q.tenant_id = v_tenant AND q.name = p_queue AND q.deleted_at IS NULL
      AND greatest(q.window_buffer, q.delayed_processing, q.min_pop_wait_time) <= 0
      AND NOT (SELECT m.conflation FROM queen.consumer_groups_metadata m
               WHERE m.tenant_id = v_tenant AND m.consumer_group = v_group AND m.queue_id = q.id
                 AND m.partition_name = '' AND m.namespace = '' AND m.task = '');
    IF FOUND AND p_partition_ids IS NOT NULL THEN
        p_lease_seconds := queen._lease_seconds(p_lease_seconds, r_queue.lease_time);
        PERFORM queen._touch_group(r_queue.id, v_group, p_lease_seconds);
        RETURN QUERY SELECT * FROM queen._pop_queue(r_queue, v_group, v_budget, greatest(p_max_partitions, 1),
            p_lease_seconds, false, 'registered', NULL, false, true, p_partition_ids[: 1024]);
    END IF;
END $$;
COMMENT ON FUNCTION queen.log_pop_lanes_v1(text, uuid[], text, integer, integer, integer, uuid) IS
'Leases the next messages of the given partitions for a consumer group, with a separate lease for each partition.';
REVOKE ALL ON FUNCTION queen.log_pop_lanes_v1(text, uuid[], text, integer, integer, integer, uuid) FROM PUBLIC;
