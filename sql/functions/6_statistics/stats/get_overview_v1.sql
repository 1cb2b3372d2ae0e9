/*
 * Builds the response of GET /api/v1/resources/overview.
 *
 * Isolation: any; one statement.
 * Bounds:    the queues of the tenant, and their counters of the last five minutes.
 * Raises:    QN403 if the session may not act for the given tenant.
 */
CREATE OR REPLACE FUNCTION queen.get_overview_v1(
    p_tenant_id uuid DEFAULT NULL
) RETURNS json
LANGUAGE sql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp AS $$
    WITH who AS MATERIALIZED (
        SELECT t.id, t.id = '00000000-0000-0000-0000-000000000001' AS whole -- the default tenant sees all tenants
        FROM (SELECT queen._tenant(p_tenant_id) AS id) t
    ),
    live AS (
        SELECT q.id, q.namespace, q.task
        FROM queen.queues q
        CROSS JOIN who w
        WHERE q.deleted_at IS NULL AND (w.whole OR q.tenant_id = w.id)
    ),
    counted AS (
        SELECT count(*) AS queues, count(DISTINCT nullif(l.namespace, '')) AS namespaces,
            count(DISTINCT nullif(l.task, '')) AS tasks
        FROM live l
    ),
    stored AS (
        SELECT s.*
        FROM who w
        LEFT JOIN queen.stats s ON CASE WHEN w.whole
            THEN s.stat_type = 'system'
            ELSE s.stat_type = 'tenant' AND s.tenant_id = w.id END
    ),
    ever AS (
        -- Server counters miss direct SQL calls, so report at least the stored counts.
        SELECT
            greatest(m.total_push_messages, s.total_messages) AS total,
            greatest(m.total_ack_success, s.completed_messages) AS completed,
            coalesce(m.total_ack_failed, 0) AS failed,
            greatest(m.total_dlq, s.dead_letter_messages) AS dead
        FROM stored s
        CROSS JOIN who w
        LEFT JOIN queen._totals() m ON w.whole
    ),
    -- The last five minutes, which are the 300 seconds of the rates below. The ages are converted to seconds.
    recent AS (
        SELECT
            sum(m.push_message_count) AS pushed,
            sum(m.ack_success_count) AS acked,
            sum(m.avg_lag_ms * m.lag_count) / nullif(sum(m.lag_count), 0) / 1000 AS avg,
            percentile_cont(0.5) WITHIN GROUP (ORDER BY m.avg_lag_ms) FILTER (WHERE m.lag_count > 0) / 1000 AS median,
            max(m.max_lag_ms) FILTER (WHERE m.lag_count > 0) / 1000.0 AS max
        FROM queen.queue_lag_metrics m
        JOIN live l ON l.id = m.queue_id
        WHERE m.bucket_time > statement_timestamp() - interval '5 minutes'
    )
    SELECT json_build_object(
        'queues', counted.queues,
        'partitions', coalesce(stored.child_count, 0),
        'namespaces', counted.namespaces,
        'tasks', counted.tasks,
        'messages', json_build_object(
            'total', coalesce(ever.total, 0),
            'pending', coalesce(stored.pending_messages, 0),
            'processing', coalesce(stored.processing_messages, 0),
            'completed', coalesce(ever.completed, 0),
            'failed', ever.failed,
            'deadLetter', coalesce(ever.dead, 0)),
        'lag', json_build_object(
            'time', json_build_object(
                'avg', round(coalesce(recent.avg, stored.avg_lag_seconds, 0)::numeric, 3),
                'median', round(coalesce(recent.median, stored.median_lag_seconds, 0)::numeric, 3),
                'min', 0,
                'max', round(coalesce(recent.max, stored.max_lag_seconds, 0)::numeric, 3)),
            'offset', json_build_object(
                'avg', coalesce(stored.avg_offset_lag, 0),
                'median', 0,
                'min', 0,
                'max', coalesce(stored.max_offset_lag, 0))),
        'throughput', json_build_object(
            'ingestedPerSecond', round(coalesce(recent.pushed, 0) / 300.0, 2),
            'processedPerSecond', round(coalesce(recent.acked, 0) / 300.0, 2)),
        'timestamp', queen._utc_ms(clock_timestamp()),
        'statsAge', queen._stats_age(stored.last_computed_at))
    FROM counted
    CROSS JOIN stored
    CROSS JOIN ever
    CROSS JOIN recent
$$;
COMMENT ON FUNCTION queen.get_overview_v1(uuid) IS
'Returns a JSON summary of queues, messages, lag and throughput. The default tenant sees all tenants and lifetime '
'totals; other tenants see their own retained messages. pending includes messages being processed.';

-- Returns the whole seconds since the last statistics refresh, or -1 if there has been none.
CREATE OR REPLACE FUNCTION queen._stats_age(p_at timestamptz) RETURNS bigint
LANGUAGE sql VOLATILE AS $$
    SELECT CASE WHEN p_at IS NULL THEN -1
        ELSE floor(greatest(extract(epoch FROM clock_timestamp() - queen._clamp_time(p_at)), 0)) END::bigint
$$;
