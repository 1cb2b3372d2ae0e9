/*
 * Returns one row of counts per queue, newest first.
 *
 * Isolation: any; one statement.
 * Bounds:    the unfinished partitions, up to _max_counted_partitions; the largest queues beyond that have their stored
 *            counts. With p_cached, one row per queue.
 * Raises:    QN403 if the session may not act for the given tenant.
 */
CREATE OR REPLACE FUNCTION queen.log_queue_stats_all_v1(
    p_tenant_id uuid DEFAULT NULL,
    p_cached boolean DEFAULT false
) RETURNS SETOF queen.queue_stats_row
LANGUAGE sql STABLE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp AS $$
    WITH live AS (
        SELECT q.id, q.name, coalesce(q.namespace, '') AS namespace, coalesce(q.task, '') AS task, q.created_at
        FROM queen.queues q
        WHERE q.tenant_id = (SELECT queen._tenant(p_tenant_id)) AND q.deleted_at IS NULL
    ),
    large AS MATERIALIZED (
        SELECT t.id FROM queen._too_large_to_count(ARRAY(SELECT l.id FROM live l)) t (id)
    ),
    -- The partitions and messages of each queue: counted now, or else as stored.
    kept AS (
        SELECT l.id AS queue_id, t.partitions, t.total
        FROM (SELECT x.id FROM live x EXCEPT SELECT x.id FROM large x) l
        CROSS JOIN LATERAL queen._queue_totals(l.id) t
        WHERE NOT coalesce(p_cached, false)
        UNION ALL
        SELECT s.queue_id, s.child_count, s.total_messages
        FROM queen.stats s
        WHERE s.stat_type = 'queue' AND (coalesce(p_cached, false) OR s.queue_id IN (SELECT x.id FROM large x))
    )
    SELECT
        l.id, l.name, l.namespace, l.task, l.created_at,
        coalesce(k.partitions, 0), coalesce(s.retained_bytes, 0), coalesce(s.segment_count, 0),
        coalesce(k.total, 0) AS messages, coalesce(k.total, 0) AS total,
        -- Retention may have deleted messages since they were counted.
        least(coalesce(s.pending_messages, 0), coalesce(k.total, 0)),
        least(coalesce(s.processing_messages, 0), coalesce(k.total, 0))
    FROM live l
    LEFT JOIN kept k ON k.queue_id = l.id
    LEFT JOIN queen.stats s ON s.stat_type = 'queue' AND s.queue_id = l.id
    ORDER BY l.created_at DESC, l.name
$$;
COMMENT ON FUNCTION queen.log_queue_stats_all_v1(uuid, boolean) IS
'Returns one row of counts per queue, newest first. Partition and message totals are current unless p_cached is set or '
'the queue is too large to count. '
'pending (for the slowest group) and processing come from the last statistics refresh, and retained_bytes and '
'segments from the last size measurement. No count exceeds total.';
