/*
 * Builds the response of GET /api/v1/analytics/partition-liveness.
 *
 * Isolation: any; one statement.
 * Bounds:    the partitions of the matching queues, or _newest_partitions of one with more than _max_scanned_partitions.
 * Raises:    QN403 if the session may not act for the given tenant.
 */
CREATE OR REPLACE FUNCTION queen.get_partition_liveness_v1(
    p_queue text DEFAULT NULL,
    p_namespace text DEFAULT NULL,
    p_task text DEFAULT NULL,
    p_limit integer DEFAULT 20,
    p_tenant_id uuid DEFAULT NULL
) RETURNS json
LANGUAGE plpgsql STABLE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp AS $$
DECLARE
    v_tenant uuid := queen._tenant(p_tenant_id);
    v_now timestamptz := statement_timestamp();
    v_large uuid[] := queen._queues_beyond_scan(); -- the queues with too many partitions to read
BEGIN
    RETURN (
        SELECT json_build_object(
            'capturedAt', queen._utc_ms(v_now),
            'rows', coalesce(json_agg(queen._with_flag(json_build_object(
                'queue', l.name,
                'namespace', l.namespace,
                'task', l.task,
                'partitions', l.partitions,
                'live1h', l.hour,
                'live24h', l.day,
                'live7d', l.week,
                'created24h', l.created,
                'oldestWriteAt', queen._utc_ms(l.oldest),
                'newestWriteAt', queen._utc_ms(l.newest),
                'pending', l.pending), 'partial', l.is_large) ORDER BY l.partitions DESC, l.name), '[]'))
        FROM (
            SELECT q.name, coalesce(q.namespace, '') AS namespace, coalesce(q.task, '') AS task,
                q.id = ANY (v_large) AS is_large,
                CASE WHEN q.id = ANY (v_large) THEN (SELECT s.child_count FROM queen.stats s WHERE s.queue_id = q.id)
                    ELSE count(p.id) END AS partitions,
                count(*) FILTER (WHERE w.at > v_now - interval '1 hour') AS hour,
                count(*) FILTER (WHERE w.at > v_now - interval '24 hours') AS day,
                count(*) FILTER (WHERE w.at > v_now - interval '7 days') AS week,
                count(*) FILTER (WHERE p.created_at > v_now - interval '24 hours') AS created,
                min(w.at) AS oldest,
                max(w.at) AS newest,
                coalesce((SELECT s.pending_messages FROM queen.stats s
                    WHERE s.stat_type = 'queue' AND s.stat_key = q.id::text), 0) AS pending
            FROM queen.queues q
            LEFT JOIN LATERAL (
                SELECT * FROM queen.log_partitions x WHERE x.queue_id = q.id AND q.id <> ALL (v_large)
                UNION ALL
                SELECT * FROM queen._newest_partitions(q.id) WHERE q.id = ANY (v_large)
                OFFSET 0
            ) p ON true
            CROSS JOIN LATERAL (
                -- The partition's row has the time of its newest message only while it is settled.
                SELECT queen._last_write(p.last_write_at, CASE WHEN p.settled THEN p.last_stamp
                    ELSE (SELECT h.head_stamp FROM queen.partition_head h WHERE h.id = p.id) END) AS at
            ) w
            WHERE q.tenant_id = v_tenant AND q.deleted_at IS NULL
              AND (p_queue IS NULL OR q.name = p_queue)
              AND (p_namespace IS NULL OR coalesce(q.namespace, '') = p_namespace)
              AND (p_task IS NULL OR q.task = p_task)
            GROUP BY q.id
            ORDER BY partitions DESC, q.name
            LIMIT least(greatest(p_limit, 1), 200)
        ) l);
END $$;
COMMENT ON FUNCTION queen.get_partition_liveness_v1(text, text, text, integer, uuid) IS
'Returns each queue''s partition count and how many were written in the last hour, day and week. Queues with the most '
'partitions come first. If partial is true, the queue is too large to scan, and only its newest partitions were examined.';
