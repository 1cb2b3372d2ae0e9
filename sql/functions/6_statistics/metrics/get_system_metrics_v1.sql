/*
 * Builds the response of GET /api/v1/analytics/system-metrics.
 *
 * Isolation: any; one statement.
 * Bounds:    the samples in the range, one per server and flush.
 * Raises:    QN403 unless the session may act for the default tenant.
 */
CREATE OR REPLACE FUNCTION queen.get_system_metrics_v1(
    p_from timestamptz DEFAULT NULL,
    p_to timestamptz DEFAULT NULL,
    p_hostname text DEFAULT NULL,
    p_worker_id integer DEFAULT NULL
) RETURNS json
LANGUAGE plpgsql STABLE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp AS $$
DECLARE
    v_to timestamptz := coalesce(p_to, statement_timestamp());
    v_from timestamptz := queen._series_start(coalesce(p_from, least(statement_timestamp(), v_to) - interval '1 hour'));
    v_minutes integer := queen._series_minutes(v_from, v_to);
BEGIN
    PERFORM queen._require_whole_server();
    RETURN (
        WITH bucket AS (
            SELECT m.hostname, m.port, m.worker_id, queen._bucket(m.timestamp, v_minutes) AS at,
                sum(m.sample_count) AS samples,
                queen._merge_samples(array_agg(m.metrics ORDER BY m.timestamp),
                    array_agg(m.sample_count ORDER BY m.timestamp)) AS metrics
            FROM queen.system_metrics m
            WHERE m.timestamp >= v_from AND m.timestamp <= v_to AND (p_hostname IS NULL OR m.hostname = p_hostname)
              AND (p_worker_id IS NULL OR m.worker_id = p_worker_id)
            GROUP BY 1, 2, 3, 4
        ), replica AS (
            SELECT b.hostname, b.port, b.worker_id, json_agg(json_build_object(
                'timestamp', queen._utc_ms(b.at), 'sampleCount', b.samples, 'metrics', b.metrics)
                    ORDER BY b.at) AS points
            FROM bucket b
            GROUP BY 1, 2, 3
        )
        SELECT json_build_object(
            'timeRange', json_build_object('from', queen._utc_ms(v_from), 'to', queen._utc_ms(v_to)),
            'bucketMinutes', v_minutes,
            'pointCount', (SELECT count(DISTINCT b.at) FROM bucket b),
            'replicaCount', count(*),
            'replicas', coalesce(json_agg(json_build_object(
                'hostname', r.hostname,
                'port', r.port,
                'workerId', r.worker_id,
                'timeSeries', r.points) ORDER BY r.hostname, r.port, r.worker_id), '[]'))
        FROM replica r);
END $$;
COMMENT ON FUNCTION queen.get_system_metrics_v1(timestamptz, timestamptz, text, integer) IS
'Returns the CPU, memory and connection pool usage of each server process by time bucket. Each value has the avg, '
'min, max and last of samples taken once a second.';
