/*
 * Returns the throughput series of get_status_v1, newest first, from the server counters or, with p_queue_ids, from
 * those queues' counters. Omits buckets without a flush.
 *
 * Isolation: any; one statement.
 * Bounds:    the server and queue metrics rows in the range.
 */
CREATE OR REPLACE FUNCTION queen._status_points(
    p_from timestamptz,
    p_to timestamptz,
    p_queue_ids uuid[]
) RETURNS json
LANGUAGE sql STABLE AS $$
    -- The width of a bucket.
    WITH wide AS (
        SELECT queen._series_minutes(p_from, p_to) AS minutes
    ),
    -- The counters of all servers in each bucket. push_difference adds the messages that were pushed through SQL.
    work AS (
        SELECT
            queen._bucket(w.bucket_time, b.minutes) AS at,
            greatest(sum(w.push_message_count + w.push_difference), 0) AS pushed,
            sum(w.ack_success_count) AS acked, sum(w.pop_message_count) AS popped,
            sum(w.avg_lag_ms * w.lag_count) / nullif(sum(w.lag_count), 0) AS lag,
            max(w.max_lag_ms) FILTER (WHERE w.lag_count > 0) AS max_lag,
            avg(w.avg_event_loop_lag_ms) AS loop_lag, max(w.max_event_loop_lag_ms) AS max_loop_lag,
            min(w.min_free_slots) AS free_slots, sum(w.db_error_count) AS db_errors,
            sum(w.ack_failed_count) AS ack_failed, sum(w.dlq_count) AS dead
        FROM wide b
        JOIN queen.worker_metrics w ON w.bucket_time >= queen._bucket(p_from, b.minutes) AND w.bucket_time <= p_to
        GROUP BY 1
    ),
    -- The samples of the server processes. Despite their names, user_us and system_us are hundredths of a percent.
    machine AS (
        SELECT
            queen._bucket(m."timestamp", b.minutes) AS at,
            avg((m.metrics #>> '{cpu,user_us,avg}')::double precision) / 100 AS cpu_user,
            avg((m.metrics #>> '{cpu,system_us,avg}')::double precision) / 100 AS cpu_sys,
            avg((m.metrics #>> '{memory,rss_bytes,avg}')::double precision) / 1048576 AS rss, -- in MiB
            avg((m.metrics #>> '{database,pool_active,avg}')::double precision) AS active,
            avg((m.metrics #>> '{database,pool_idle,avg}')::double precision) AS idle,
            avg((m.metrics #>> '{database,pool_size,avg}')::double precision) AS size
        FROM wide b
        JOIN queen.system_metrics m ON m."timestamp" >= queen._bucket(p_from, b.minutes) AND m."timestamp" <= p_to
        GROUP BY 1
    ),
    -- The counters of the chosen queues. It has no rows if p_queue_ids is NULL.
    picked AS (
        SELECT
            queen._bucket(m.bucket_time, b.minutes) AS at,
            sum(m.push_message_count) AS pushed, sum(m.ack_success_count) AS acked, sum(m.pop_count) AS popped,
            sum(m.avg_lag_ms * m.lag_count) / nullif(sum(m.lag_count), 0) AS lag,
            max(m.max_lag_ms) FILTER (WHERE m.lag_count > 0) AS max_lag,
            sum(m.ack_failed_count) AS ack_failed
        FROM wide b
        CROSS JOIN LATERAL queen._queue_minutes(queen._bucket(p_from, b.minutes), p_to) m
        WHERE m.queue_id = ANY (p_queue_ids)
        GROUP BY 1
    ),
    -- One row for each bucket, with the traffic of either all servers or the chosen queues.
    point AS (
        SELECT
            at, wide.minutes * 60.0 AS seconds, work.loop_lag, work.max_loop_lag, work.free_slots, work.db_errors,
            work.dead, machines.*,
            CASE WHEN p_queue_ids IS NULL THEN work.pushed ELSE picked.pushed END AS pushed,
            CASE WHEN p_queue_ids IS NULL THEN work.acked ELSE picked.acked END AS acked,
            CASE WHEN p_queue_ids IS NULL THEN work.popped ELSE picked.popped END AS popped,
            CASE WHEN p_queue_ids IS NULL THEN work.lag ELSE picked.lag END AS lag,
            CASE WHEN p_queue_ids IS NULL THEN work.max_lag ELSE picked.max_lag END AS max_lag,
            CASE WHEN p_queue_ids IS NULL THEN work.ack_failed ELSE picked.ack_failed END AS ack_failed
        FROM wide
        CROSS JOIN (SELECT at FROM work UNION SELECT at FROM picked) buckets (at)
        LEFT JOIN work USING (at)
        LEFT JOIN picked USING (at)
        LEFT JOIN (SELECT m.at AS machine_at, m.cpu_user, m.cpu_sys, m.rss, m.active, m.idle, m.size FROM machine m) machines
            ON machines.machine_at = at
    )
    SELECT coalesce(json_agg(json_build_object(
        'timestamp', queen._utc_ms(p.at),
        'ingested', coalesce(p.pushed, 0),
        'processed', coalesce(p.acked, 0),
        'popMessages', coalesce(p.popped, 0),
        'ingestedPerSecond', round(coalesce(p.pushed, 0) / p.seconds, 2),
        'processedPerSecond', round(coalesce(p.acked, 0) / p.seconds, 2),
        'popPerSecond', round(coalesce(p.popped, 0) / p.seconds, 2),
        'avgLagMs', round(p.lag::numeric, 2),
        'maxLagMs', p.max_lag,
        'avgEventLoopLagMs', round(coalesce(p.loop_lag, 0)::numeric, 2),
        'maxEventLoopLagMs', coalesce(p.max_loop_lag, 0),
        'minFreeSlots', coalesce(p.free_slots, 0),
        'dbErrors', coalesce(p.db_errors, 0),
        'ackFailed', coalesce(p.ack_failed, 0),
        'dlqCount', coalesce(p.dead, 0),
        'queenCpuUserPct', round(coalesce(p.cpu_user, 0)::numeric, 2),
        'queenCpuSysPct', round(coalesce(p.cpu_sys, 0)::numeric, 2),
        'queenRssMb', round(coalesce(p.rss, 0)::numeric, 2),
        'dbPoolActive', round(coalesce(p.active, 0)::numeric, 2),
        'dbPoolIdle', round(coalesce(p.idle, 0)::numeric, 2),
        'dbPoolSize', round(coalesce(p.size, 0)::numeric, 2)) ORDER BY p.at DESC), '[]')
    FROM point p
$$;

-- Returns the lifetime and current dead letter counts and the five most frequent errors.
CREATE OR REPLACE FUNCTION queen._status_dead_letters() RETURNS json
LANGUAGE sql STABLE AS $$
    WITH letter AS MATERIALIZED (
        SELECT d.partition_id, coalesce(queen._readable_error(d.error), '') AS error
        FROM queen.log_dlq d
        WHERE coalesce(d.queue_id, (SELECT p.queue_id FROM queen.log_partitions p WHERE p.id = d.partition_id))
            IN (SELECT q.id FROM queen.queues q WHERE q.deleted_at IS NULL)
    )
    SELECT json_build_object(
        'totalMessages', greatest((SELECT m.total_dlq FROM queen._totals() m), count(*)),
        'currentMessages', count(*),
        'affectedPartitions', count(DISTINCT d.partition_id),
        'topErrors', (
            SELECT coalesce(json_agg(json_build_object('error', e.error, 'count', e.letters)
                ORDER BY e.letters DESC, e.error), '[]')
            FROM (
                SELECT x.error, count(*) AS letters
                FROM letter x
                GROUP BY x.error
                ORDER BY letters DESC, x.error
                LIMIT 5
            ) e))
    FROM letter d
$$;

-- Returns the servers that flushed metrics in the last two minutes.
CREATE OR REPLACE FUNCTION queen._status_workers() RETURNS json
LANGUAGE sql VOLATILE AS $$
    SELECT coalesce(json_agg(json_build_object(
        'hostname', s.hostname,
        'workerId', s.worker_id,
        'avgEventLoopLagMs', round(s.loop_lag::numeric, 2),
        'maxEventLoopLagMs', s.max_loop_lag,
        'freeSlots', s.free_slots,
        'dbConnections', s.connections,
        'jobQueueSize', NULL,
        'messagesProcessed', s.messages) ORDER BY s.hostname, s.worker_id), '[]')
    FROM (
        SELECT
            w.hostname, w.worker_id, avg(w.avg_event_loop_lag_ms) AS loop_lag,
            max(w.max_event_loop_lag_ms) AS max_loop_lag, min(w.min_free_slots) AS free_slots,
            max(w.db_connections) AS connections,
            sum(w.push_message_count + w.pop_message_count + w.ack_message_count) AS messages
        FROM queen.worker_metrics w
        WHERE w.flushed_at > clock_timestamp() - interval '2 minutes'
          AND w.bucket_time > statement_timestamp() - interval '4 minutes' -- bounds the search by bucket
        GROUP BY w.hostname, w.worker_id
    ) s
$$;
