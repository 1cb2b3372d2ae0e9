/*
 * Builds the response of GET /api/v1/resources/queues.
 *
 * Isolation: any; one statement.
 * Bounds:    the unfinished partitions, up to _max_counted_partitions; the largest queues beyond that have their stored
 *            counts. With p_cached, one row per queue.
 * Raises:    QN403 if the session may not act for the given tenant.
 */
CREATE OR REPLACE FUNCTION queen.list_queues_v1(
    p_tenant_id uuid DEFAULT NULL,
    p_cached boolean DEFAULT false
) RETURNS json
LANGUAGE sql STABLE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp AS $$
    SELECT json_build_object('queues', coalesce(json_agg(
        json_build_object(
            'id', totals.id,
            'name', totals.name,
            'namespace', totals.namespace,
            'task', totals.task,
            'createdAt', queen._utc_ms(totals.created_at),
            'partitions', totals.partitions,
            'retainedBytes', totals.retained_bytes,
            'segments', json_build_object('segments', totals.segments, 'messages', totals.messages),
            'messages', json_build_object(
                'total', totals.total,
                'pending', totals.pending,
                'processing', totals.processing),
            'statsAge', queen._stats_age(stats.last_computed_at),
            'sizeBytes', stats.size_bytes,
            'pausedAt', queen._utc_ms(paused.paused_at),
            'heldBy', holder.consumer_group,
            'heldMessages', coalesce(holder.messages, 0),
            'approximate', coalesce(p_cached, false) OR too_large.id IS NOT NULL)
        ORDER BY totals.created_at DESC, totals.name), '[]'))
    FROM queen.log_queue_stats_all_v1(p_tenant_id, p_cached) totals
    LEFT JOIN queen.stats ON stats.stat_type = 'queue' AND stats.queue_id = totals.id
    LEFT JOIN queen.queues paused ON paused.id = totals.id AND paused.paused_at IS NOT NULL
    LEFT JOIN queen._too_large_to_count(ARRAY(
        SELECT q.id FROM queen.queues q
        WHERE q.tenant_id = (SELECT queen._tenant(p_tenant_id)) AND q.deleted_at IS NULL
          AND p_cached IS NOT TRUE)) too_large (id) ON too_large.id = totals.id
    LEFT JOIN queen._held_by(ARRAY(
        SELECT q FROM queen.queues q WHERE q.tenant_id = (SELECT queen._tenant(p_tenant_id)) AND q.deleted_at IS NULL),
        p_current => false) holder ON holder.queue_id = totals.id
$$;
COMMENT ON FUNCTION queen.list_queues_v1(uuid, boolean) IS
'Returns all queues with their counts as JSON, newest first. pending includes messages being processed. These '
'two, sizeBytes and heldMessages were counted statsAge seconds ago (-1: not counted yet). If approximate is '
'true, as with p_cached or in a queue that is too large to count, the totals are from that time too.';
