/*
 * Writes a server's counters, a process sample and its per-queue counters. A repeated p_flush_id is ignored.
 *
 * Here a worker is a server process. p_worker has its counters since its last flush, p_system the summaries of its CPU, memory and
 * connections, and p_queues an array of counters by queue. worked is the number of queues. v_push_difference corrects the server's
 * count by the messages that were pushed through SQL; see push_counts.sql.
 *
 * Locks:     the queues, their rows for the minute, then the lifetime totals row.
 * Isolation: READ COMMITTED only.
 * Bounds:    one row per queue given; a server sends at most 20,000.
 * Raises:    QN400 for JSON arguments of the wrong type; 22P02 for non-numeric values; 23505 if a concurrent call
 *            with the same p_flush_id commits first.
 */
CREATE OR REPLACE FUNCTION queen.log_flush_metrics_v1(
    p_flush_id uuid,
    p_hostname text,
    p_port integer,
    p_pid integer,
    p_worker jsonb,
    p_system jsonb,
    p_queues jsonb,
    p_worker_id integer DEFAULT 0
) RETURNS SETOF queen.step_row
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
AS $$
DECLARE
    r_out queen.step_row;
    r_row queen.worker_metrics;
    v_at timestamptz := clock_timestamp();
    v_push_difference bigint;
BEGIN
    PERFORM queen._require_read_committed();
    PERFORM queen._check_name(p_hostname, 'p_hostname');
    IF p_flush_id IS NULL OR p_port IS NULL OR p_pid IS NULL OR p_worker_id IS NULL THEN
        PERFORM queen._raise('QN400', 'p_flush_id, p_port, p_pid and p_worker_id must not be null', 'p_flush_id');
    ELSIF jsonb_typeof(p_worker) IS DISTINCT FROM 'object' OR jsonb_typeof(p_system) IS DISTINCT FROM 'object'
        OR jsonb_typeof(p_queues) IS DISTINCT FROM 'array' THEN
        PERFORM queen._raise('QN400', 'p_worker and p_system must be objects and p_queues an array', 'p_worker');
    END IF;
    r_out.worked := 0;
    r_out.done := true;
    IF EXISTS (SELECT FROM queen.worker_metrics w WHERE w.flush_id = p_flush_id) THEN
        RETURN NEXT r_out;
        RETURN;
    END IF;
    SELECT f.written, f.push_difference INTO r_out.worked, v_push_difference
    FROM queen._flush_queues(queen._bucket(v_at, 1), p_hostname, p_worker_id, p_queues) f;
    INSERT INTO queen.system_metrics ("timestamp", hostname, port, worker_id, pid, sample_count, metrics)
    VALUES (v_at, p_hostname, p_port, p_worker_id, p_pid, coalesce((p_system ->> 'samples')::bigint, 1),
        p_system - 'samples')
    ON CONFLICT DO NOTHING;
    INSERT INTO queen.worker_metrics (flush_id, bucket_time, hostname, worker_id, pid, port, flushed_at,
        push_request_count, pop_request_count, ack_request_count, push_message_count, pop_message_count,
        ack_message_count, ack_success_count, ack_failed_count, transaction_count, conflated_count, db_error_count,
        dlq_count, jobs_done, avg_lag_ms, max_lag_ms, lag_count, avg_event_loop_lag_ms, max_event_loop_lag_ms,
        avg_free_slots, min_free_slots, db_connections, push_difference)
    SELECT p_flush_id, queen._bucket(v_at, 1), p_hostname, p_worker_id, p_pid, p_port, v_at,
        coalesce(w.push_requests, 0), coalesce(w.pop_requests, 0), coalesce(w.ack_requests, 0),
        coalesce(w.push_messages, 0), coalesce(w.pop_messages, 0), coalesce(w.ack_messages, 0),
        coalesce(w.ack_success, 0), coalesce(w.ack_failed, 0), coalesce(w.transactions, 0), coalesce(w.conflated, 0),
        coalesce(w.db_errors, 0), coalesce(w.dlq, 0), coalesce(w.jobs, 0),
        coalesce(w.lag_ms / nullif(w.lag_count, 0), 0), coalesce(w.max_lag_ms, 0), coalesce(w.lag_count, 0),
        coalesce(w.avg_event_loop_lag_ms, 0), coalesce(w.max_event_loop_lag_ms, 0), coalesce(w.avg_free_slots, 0),
        coalesce(w.min_free_slots, 0), coalesce(w.db_connections, 0), v_push_difference
    FROM jsonb_to_record(p_worker) w (push_requests bigint, pop_requests bigint, ack_requests bigint,
        push_messages bigint, pop_messages bigint, ack_messages bigint, ack_success bigint, ack_failed bigint,
        transactions bigint, conflated bigint, db_errors bigint, dlq bigint, jobs bigint, lag_ms double precision,
        max_lag_ms bigint, lag_count bigint, avg_event_loop_lag_ms double precision, max_event_loop_lag_ms bigint,
        avg_free_slots double precision, min_free_slots bigint, db_connections bigint)
    RETURNING * INTO r_row;
    r_row.push_message_count := greatest(r_row.push_message_count + v_push_difference, 0);
    -- Do this last, because it locks a row shared by all servers.
    PERFORM queen._add_totals(r_row);
    RETURN NEXT r_out;
END $$;
COMMENT ON FUNCTION queen.log_flush_metrics_v1(uuid, text, integer, integer, jsonb, jsonb, jsonb, integer) IS
'Stores the metrics that a server has collected since its last flush, once per flush id. Each server calls it every '
'METRICS_FLUSH_MS and at shutdown.';

/*
 * Adds a flush to the lifetime totals. A trigger would count the rows again when a dump is restored.
 *
 * Locks:     the totals row, shared by all servers.
 * Isolation: READ COMMITTED.
 * Bounds:    one row.
 */
CREATE OR REPLACE FUNCTION queen._add_totals(r_row queen.worker_metrics) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    INSERT INTO queen.worker_metrics_summary AS s (total_push_requests, total_pop_requests, total_ack_requests,
        total_push_messages, total_pop_messages, total_ack_messages, total_ack_success, total_ack_failed,
        total_transactions, total_conflated, total_db_errors, total_dlq, updated_at)
    VALUES (r_row.push_request_count, r_row.pop_request_count, r_row.ack_request_count, r_row.push_message_count,
        r_row.pop_message_count, r_row.ack_message_count, r_row.ack_success_count, r_row.ack_failed_count,
        r_row.transaction_count, r_row.conflated_count, r_row.db_error_count, r_row.dlq_count, r_row.flushed_at)
    ON CONFLICT (singleton) DO UPDATE
    SET total_push_requests = s.total_push_requests + excluded.total_push_requests,
        total_pop_requests = s.total_pop_requests + excluded.total_pop_requests,
        total_ack_requests = s.total_ack_requests + excluded.total_ack_requests,
        total_push_messages = s.total_push_messages + excluded.total_push_messages,
        total_pop_messages = s.total_pop_messages + excluded.total_pop_messages,
        total_ack_messages = s.total_ack_messages + excluded.total_ack_messages,
        total_ack_success = s.total_ack_success + excluded.total_ack_success,
        total_ack_failed = s.total_ack_failed + excluded.total_ack_failed,
        total_transactions = s.total_transactions + excluded.total_transactions,
        total_conflated = s.total_conflated + excluded.total_conflated,
        total_db_errors = s.total_db_errors + excluded.total_db_errors,
        total_dlq = s.total_dlq + excluded.total_dlq,
        updated_at = greatest(s.updated_at, excluded.updated_at);
END $$;
