/*
 * Returns the most recent minute of metrics for each recently active queue.
 *
 * Bounds:    the rows of the last p_within_seconds (300; at most an hour), one per queue and minute.
 */
CREATE OR REPLACE FUNCTION queen.list_queue_metrics_v1(p_within_seconds integer DEFAULT 300)
RETURNS SETOF queen.queue_metrics_row
LANGUAGE sql STABLE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
SET work_mem = '32MB'
AS $$
    SELECT q.name, greatest(extract(epoch FROM now() - r.bucket_time), 0)::double precision AS age_seconds,
        sum(r.push_request_count)::bigint, sum(r.push_message_count)::bigint, sum(r.pop_count)::bigint,
        sum(r.pop_empty_count)::bigint, sum(r.transaction_count)::bigint, sum(r.conflated_count)::bigint,
        sum(r.ack_success_count)::bigint, sum(r.ack_failed_count)::bigint, sum(r.avg_lag_ms * r.lag_count) AS lag_ms,
        sum(r.lag_count)::bigint, max(r.max_lag_ms), sum(r.parked_count)
    FROM (
        SELECT m.*, rank() OVER (PARTITION BY m.queue_id ORDER BY m.bucket_time DESC) AS recency
        FROM queen._queue_minutes(now() - make_interval(secs => least(greatest(p_within_seconds, 0), 3600))
            + interval '1 microsecond', 'infinity') m -- excludes a minute that is exactly that old
    ) r
    JOIN queen.queues q ON q.id = r.queue_id AND q.deleted_at IS NULL AND r.recency = 1
    WHERE q.tenant_id = (SELECT queen._current_tenant())
        OR (SELECT queen._sees_all_tenants() OR queen._current_tenant() = '00000000-0000-0000-0000-000000000001')
    GROUP BY q.id, r.bucket_time
$$;
COMMENT ON FUNCTION queen.list_queue_metrics_v1(integer) IS
'Returns the most recent minute of metrics for each recently active queue. The default window is five minutes.';
