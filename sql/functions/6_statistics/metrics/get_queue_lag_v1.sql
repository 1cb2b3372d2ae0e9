/*
 * Builds the response of GET /api/v1/analytics/queue-lag.
 *
 * Isolation: any; one statement.
 * Bounds:    the rows in the range, one per queue and minute.
 * Raises:    QN403 if the session may not act for the given tenant.
 */
CREATE OR REPLACE FUNCTION queen.get_queue_lag_v1(
    p_from timestamptz DEFAULT NULL,
    p_to timestamptz DEFAULT NULL,
    p_queue text DEFAULT NULL,
    p_tenant_id uuid DEFAULT NULL
) RETURNS json
LANGUAGE plpgsql STABLE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp AS $$
DECLARE
    v_tenant uuid := queen._tenant(p_tenant_id);
    v_to timestamptz := coalesce(p_to, statement_timestamp());
    v_from timestamptz := queen._series_start(coalesce(p_from, least(statement_timestamp(), v_to) - interval '1 hour'));
    v_minutes integer := queen._series_minutes(v_from, v_to);
BEGIN
    RETURN (
        SELECT coalesce(json_agg(json_build_object(
            'queueName', b.name,
            'popCount', b.pops,
            'avgLagMs', b.avg_lag,
            'maxLagMs', b.max_lag,
            'bucketMinutes', v_minutes,
            'bucketTime', queen._utc_ms(b.at)) ORDER BY b.at DESC, b.name), '[]')
        FROM (
            SELECT queen._bucket(m.bucket_time, v_minutes) AS at, q.name, sum(m.pop_count) AS pops,
                sum(m.avg_lag_ms * m.lag_count) / nullif(sum(m.lag_count), 0) AS avg_lag,
                max(m.max_lag_ms) FILTER (WHERE m.lag_count > 0) AS max_lag
            FROM queen._queue_minutes(queen._bucket(v_from, 1), v_to) m
            JOIN queen.queues q ON q.id = m.queue_id AND q.tenant_id = v_tenant AND q.deleted_at IS NULL
            WHERE p_queue IS NULL OR q.name = p_queue
            GROUP BY 1, 2
        ) b);
END $$;
COMMENT ON FUNCTION queen.get_queue_lag_v1(timestamptz, timestamptz, text, uuid) IS
'Returns the age of messages at delivery, by queue and time bucket. The age is null if nothing was delivered. The '
'default range is the last hour.';
