/*
 * Builds the response of GET /api/v1/status/analytics.
 *
 * Isolation: any; one statement.
 * Bounds:    at most 100,000 points; the visible segment rows of the matching queues (no payload is read).
 *            Of a queue with more than _max_scanned_partitions, only those of _newest_partitions.
 * Raises:    QN400 if the range has more points; QN403 if the session may not act for the given tenant.
 */
CREATE OR REPLACE FUNCTION queen.get_message_series_v1(
    p_from timestamptz DEFAULT NULL,
    p_to timestamptz DEFAULT NULL,
    p_interval text DEFAULT 'hour',
    p_queue text DEFAULT NULL,
    p_namespace text DEFAULT NULL,
    p_task text DEFAULT NULL,
    p_tenant_id uuid DEFAULT NULL
) RETURNS json
LANGUAGE plpgsql STABLE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
-- With many partitions the planner prefers a merge join, which reads a page for each of those with random ids.
SET enable_mergejoin = off AS $$
DECLARE
    v_tenant uuid := queen._tenant(p_tenant_id);
    v_from timestamptz := coalesce(p_from, statement_timestamp() - interval '24 hours');
    v_to timestamptz := coalesce(p_to, statement_timestamp());
    v_interval text := CASE WHEN p_interval IN ('minute', 'day') THEN p_interval ELSE 'hour' END;
    v_seconds bigint := CASE v_interval WHEN 'minute' THEN 60 WHEN 'day' THEN 86400 ELSE 3600 END;
    v_large uuid[] := queen._queues_beyond_scan();
BEGIN
    IF extract(epoch FROM v_to - v_from) / v_seconds > 100000 THEN
        PERFORM queen._raise('QN400', format('from and to are more than 100000 %ss apart', v_interval), 'interval');
    END IF;
    RETURN (
        WITH matching AS NOT MATERIALIZED (
            SELECT q.id FROM queen.queues q
            WHERE q.tenant_id = v_tenant AND q.deleted_at IS NULL
              AND (p_queue IS NULL OR q.name = p_queue)
              AND (p_namespace IS NULL OR q.namespace = p_namespace)
              AND (p_task IS NULL OR q.task = p_task)
        ),
        stored AS (
            SELECT date_trunc(v_interval, x.created_at, 'UTC') AS at, sum(x.frames) AS messages
            FROM (
                -- The queues that can be scanned, and then those that cannot (v_large). EXISTS skips the first join if there are
                -- none.
                SELECT s.created_at, s.frames FROM matching q
                JOIN queen.log_partitions p ON p.queue_id = q.id
                JOIN queen.log_segments s ON s.partition_id = p.id AND s.base_offset >= p.log_start
                WHERE q.id <> ALL (v_large) AND EXISTS (SELECT FROM matching m WHERE m.id <> ALL (v_large))
                UNION ALL
                SELECT s.created_at, s.frames FROM matching q
                CROSS JOIN LATERAL queen._newest_partitions(q.id) p
                CROSS JOIN LATERAL (
                    SELECT y.created_at, y.frames FROM queen.log_segments y WHERE y.partition_id = p.id AND y.base_offset >= p.log_start
                    OFFSET 0
                ) s
                WHERE q.id = ANY (v_large)
            ) x
            WHERE x.created_at >= v_from AND x.created_at <= v_to
            GROUP BY 1
        ),
        point AS (
            -- Every interval of the range, including the empty ones.
            SELECT to_timestamp(g.second) AS at
            FROM generate_series(
                extract(epoch FROM date_trunc(v_interval, v_from, 'UTC'))::bigint,
                floor(extract(epoch FROM v_to))::bigint, v_seconds) g (second)
            WHERE v_from <= v_to
        )
        SELECT queen._with_flag(json_build_object(
            'dataPoints', coalesce(json_agg(json_build_object(
                'timestamp', queen._utc_ms(p.at),
                'messages', coalesce(s.messages, 0)) ORDER BY p.at), '[]'),
            'interval', v_interval,
            'from', queen._utc_ms(v_from),
            'to', queen._utc_ms(v_to)), 'partial', EXISTS (SELECT FROM matching q WHERE q.id = ANY (v_large)))
        FROM point p
        LEFT JOIN stored s ON s.at = p.at);
END $$;
COMMENT ON FUNCTION queen.get_message_series_v1(timestamptz, timestamptz, text, text, text, text, uuid) IS
'Counts retained messages by the UTC minute, hour or day in which they were stored. The default range is the last 24 '
'hours. Empty intervals have a count of 0. If partial is true, a queue is too large to scan, and the counts are lower bounds.';
