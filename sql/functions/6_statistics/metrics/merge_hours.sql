/*
 * Merges an hour of the queues' metrics and of retention_history. Returns the most rows that it took from one table. A
 * deletion of unread messages keeps its row, because it may be the only record of a loss.
 *
 * Locks:     those rows, SKIP LOCKED; the rows of the hour; their queues FOR KEY SHARE.
 * Bounds:    p_max_rows rows of each table.
 */
CREATE OR REPLACE FUNCTION queen._merge_queue_hour(p_hour timestamptz, p_max_rows integer) RETURNS integer
LANGUAGE sql VOLATILE AS $$
    -- For each of three tables, delete the rows after the start of the hour, and store their sums at its start. The final SELECT
    -- does that for the queues' counters. In retention_history, the zero partition id marks a sum.
    WITH minutes AS (
        DELETE FROM queen.queue_lag_metrics m WHERE m.ctid = ANY (ARRAY(
            SELECT x.ctid FROM queen.queue_lag_metrics x
            WHERE x.bucket_time > p_hour AND x.bucket_time < p_hour + interval '1 hour'
            LIMIT p_max_rows FOR UPDATE SKIP LOCKED))
        RETURNING m AS counters
    ), waiting AS (
        DELETE FROM queen.queue_parked_replica m WHERE m.ctid = ANY (ARRAY(
            SELECT x.ctid FROM queen.queue_parked_replica x
            WHERE x.bucket_time > p_hour AND x.bucket_time < p_hour + interval '1 hour'
            LIMIT p_max_rows FOR UPDATE SKIP LOCKED))
        RETURNING m.*
    ), merged_waiting AS (
        INSERT INTO queen.queue_parked_replica AS m (bucket_time, queue_id, hostname, worker_id, parked_count)
        SELECT p_hour, x.queue_id, x.hostname, x.worker_id, sum(x.parked_count) FROM waiting x GROUP BY 2, 3, 4
        ON CONFLICT (bucket_time, queue_id, hostname, worker_id) DO UPDATE
        SET parked_count = m.parked_count + excluded.parked_count
    ), deletions AS (
        DELETE FROM queen.retention_history h WHERE h.ctid = ANY (ARRAY(
            SELECT x.ctid FROM queen.retention_history x
            WHERE x.executed_at > p_hour AND x.executed_at < p_hour + interval '1 hour' AND x.unread_deleted = 0
            LIMIT p_max_rows FOR UPDATE SKIP LOCKED))
        RETURNING h.*
    ), merged_deletions AS (
        INSERT INTO queen.retention_history (tenant_id, queue_id, retention_type, partition_id, executed_at,
            messages_deleted, bytes_deleted, rows_deleted, events)
        SELECT x.tenant_id, x.queue_id, x.retention_type, '00000000-0000-0000-0000-000000000000', p_hour,
            sum(x.messages_deleted), sum(x.bytes_deleted), sum(x.rows_deleted), sum(x.events)
        FROM deletions x GROUP BY 1, 2, 3
    )
    SELECT greatest((SELECT count(*) FROM minutes), (SELECT count(*) FROM waiting), (SELECT count(*) FROM deletions))::integer
    FROM queen._add_queue_counters(p_hour, ARRAY(SELECT x.counters FROM minutes x))
$$;

/*
 * Merges an hour of the servers' metrics, and returns the number of flushes.
 *
 * Locks:     those rows.
 * Bounds:    the flushes of the hour.
 */
CREATE OR REPLACE FUNCTION queen._merge_server_hour(p_hour timestamptz) RETURNS integer
LANGUAGE sql VOLATILE AS $$
    -- Replace the counters (worker_metrics) and the samples (system_metrics) with one row for each server.
    WITH flushes AS (
        DELETE FROM queen.worker_metrics m WHERE m.bucket_time >= p_hour AND m.bucket_time < p_hour + interval '1 hour'
        RETURNING m.*
    ), merged_flushes AS (
        INSERT INTO queen.worker_metrics (flush_id, bucket_time, hostname, worker_id, pid, port, flushed_at,
            push_request_count, pop_request_count, ack_request_count, push_message_count, pop_message_count,
            ack_message_count, ack_success_count, ack_failed_count, transaction_count, conflated_count, db_error_count,
            dlq_count, jobs_done, avg_lag_ms, max_lag_ms, lag_count, avg_event_loop_lag_ms, max_event_loop_lag_ms,
            avg_free_slots, min_free_slots, db_connections, push_difference)
        SELECT gen_random_uuid(), p_hour, x.hostname, x.worker_id, x.pid, x.port, max(x.flushed_at),
            sum(x.push_request_count), sum(x.pop_request_count), sum(x.ack_request_count), sum(x.push_message_count),
            sum(x.pop_message_count), sum(x.ack_message_count), sum(x.ack_success_count), sum(x.ack_failed_count),
            sum(x.transaction_count), sum(x.conflated_count), sum(x.db_error_count), sum(x.dlq_count), sum(x.jobs_done),
            coalesce(sum(x.avg_lag_ms * x.lag_count) / nullif(sum(x.lag_count), 0), 0), max(x.max_lag_ms),
            sum(x.lag_count), avg(x.avg_event_loop_lag_ms), max(x.max_event_loop_lag_ms), avg(x.avg_free_slots),
            min(x.min_free_slots), max(x.db_connections), sum(x.push_difference)
        FROM flushes x GROUP BY 3, 4, 5, 6
    ), samples AS (
        DELETE FROM queen.system_metrics m WHERE m."timestamp" >= p_hour AND m."timestamp" < p_hour + interval '1 hour'
        RETURNING m.*
    ), merged_samples AS (
        INSERT INTO queen.system_metrics ("timestamp", hostname, port, worker_id, pid, sample_count, metrics)
        SELECT p_hour, x.hostname, x.port, x.worker_id, max(x.pid), sum(x.sample_count), jsonb_strip_nulls(
            queen._merge_samples(array_agg(x.metrics ORDER BY x."timestamp"),
                array_agg(x.sample_count ORDER BY x."timestamp"))::jsonb - '{threadpool,shared_state}'::text[])
        FROM samples x GROUP BY 2, 3, 4
    )
    SELECT count(*)::integer FROM flushes
$$;

/*
 * Sums an hour of the history of completed messages by the minute, and returns the number of rows that it has taken. A task
 * adds such a row in every sweep, with its partitions, which the statistics refresh needs for only an hour.
 *
 * Locks:     those rows, SKIP LOCKED.
 * Bounds:    p_max_rows rows, and the other history of the hour.
 */
CREATE OR REPLACE FUNCTION queen._sum_deletions(p_hour timestamptz, p_max_rows integer) RETURNS integer
LANGUAGE sql VOLATILE AS $$
    WITH deletions AS (
        DELETE FROM queen.retention_history h WHERE h.ctid = ANY (ARRAY(
            SELECT x.ctid FROM queen.retention_history x
            WHERE x.executed_at >= p_hour AND x.executed_at < p_hour + interval '1 hour'
              AND x.retention_type = 'completed_retention' AND x.unread_deleted = 0
              -- A row with the zero id and no list of partitions is already a sum.
              AND (x.partition_id <> '00000000-0000-0000-0000-000000000000' OR x.partition_ids IS NOT NULL)
            ORDER BY x.executed_at LIMIT p_max_rows FOR UPDATE SKIP LOCKED))
        RETURNING h.tenant_id, h.queue_id, h.executed_at, h.messages_deleted, h.bytes_deleted, h.rows_deleted, h.events
    ), summed AS (
        INSERT INTO queen.retention_history (tenant_id, queue_id, retention_type, partition_id, executed_at,
            messages_deleted, bytes_deleted, rows_deleted, events)
        SELECT x.tenant_id, x.queue_id, 'completed_retention', '00000000-0000-0000-0000-000000000000', max(x.executed_at),
            sum(x.messages_deleted), sum(x.bytes_deleted), sum(x.rows_deleted), sum(x.events)
        FROM deletions x GROUP BY x.tenant_id, x.queue_id, queen._bucket(x.executed_at, 1)
    )
    SELECT count(*)::integer FROM deletions
$$;
