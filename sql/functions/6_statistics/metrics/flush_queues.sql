/*
 * Adds one server's queue counters to the rows for a minute, or to idle_minutes, and returns the number of queues.
 * Counters of removed queues and partitions are discarded. Not idempotent.
 *
 * A server does not see the pushes that are made through SQL, as in an application's transaction. The statistics refresh finds them
 * in the offsets, and keeps its total in push_counts.stored. A flush adds what the metrics lack of that total, even for queues that
 * the server does not report. push_difference is how many more pushes it has counted than the server reported. It is negative if the
 * server reports pushes that an earlier flush has already taken from that total.
 *
 * Locks:     the queues, then push_counts, then the rows of the minute, all by queue id.
 * Isolation: READ COMMITTED.
 * Bounds:    one row per entry, and the rows of push_counts.
 * Raises:    22P02 for non-numeric values.
 */
CREATE OR REPLACE FUNCTION queen._flush_queues(
    p_bucket_time timestamptz,
    p_hostname text,
    p_worker_id integer,
    p_queues jsonb,
    OUT written integer,
    OUT push_difference bigint
)
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_ids uuid[];
    v_minute integer := date_part('epoch', p_bucket_time - queen._bucket(p_bucket_time, 60)) / 60; -- the minute of the hour, from 0 to 59
    -- The queues in which the statistics refresh has seen pushes that the metrics lack.
    v_uncounted uuid[] := ARRAY(SELECT c.queue_id FROM queen.push_counts c WHERE c.stored > c.counted);
    r_differences queen.queue_lag_metrics[]; -- the corrections to the numbers of pushed messages
    r_counters queen.queue_lag_metrics[]; -- the server's counters for the busy queues
BEGIN
    -- An entry identifies its queue by name or by a partition id.
    v_ids := ARRAY(
        SELECT coalesce(
            (SELECT p.queue_id FROM queen.log_partitions p WHERE p.id = e.partition_id),
            (SELECT q.id FROM queen.queues q
             WHERE e.partition_id IS NULL AND q.tenant_id = e.tenant_id AND q.name = e.queue AND q.deleted_at IS NULL))
        FROM ROWS FROM (jsonb_to_recordset(p_queues) AS (tenant_id uuid, queue text, partition_id uuid))
            WITH ORDINALITY e (tenant_id, queue, partition_id, ord)
        ORDER BY e.ord);
    PERFORM queen._lock_metrics_queues(v_ids || v_uncounted);
    WITH measured AS (
        -- The entries, summed for each queue. v_ids has the queue of each entry by position.
        SELECT i.queue_id,
            sum(e.push_requests) AS push_requests, sum(e.push_messages) AS push_messages,
            sum(e.pop_messages) AS pop_messages, sum(e.pop_empty) AS pop_empty, sum(e.transactions) AS transactions,
            sum(e.ack_requests) AS ack_requests, sum(e.ack_success) AS ack_success, sum(e.ack_failed) AS ack_failed,
            sum(e.conflated) AS conflated, sum(e.lag_ms) AS lag_ms, sum(e.lag_count) AS lag_count,
            max(e.max_lag_ms) AS max_lag_ms, sum(e.parked) AS parked
        -- The first list gives the JSON members their types. The second repeats them only to name the column after them, ord.
        FROM ROWS FROM (jsonb_to_recordset(p_queues) AS (push_requests bigint, push_messages bigint,
            pop_messages bigint, pop_empty bigint, transactions bigint, ack_requests bigint, ack_success bigint,
            ack_failed bigint, conflated bigint, lag_ms double precision, lag_count bigint, max_lag_ms bigint,
            parked double precision)) WITH ORDINALITY e (push_requests,
            push_messages, pop_messages, pop_empty, transactions, ack_requests, ack_success, ack_failed, conflated,
            lag_ms, lag_count, max_lag_ms, parked, ord)
        JOIN unnest(v_ids) WITH ORDINALITY i (queue_id, ord) USING (ord)
        GROUP BY i.queue_id
    ), living AS (
        -- The queues that still exist. One is idle if it had only empty pops and waiting (parked) ones.
        SELECT m.*, coalesce(s.child_count, 0) AS partitions,
            greatest(m.push_requests, m.push_messages, m.pop_messages, m.transactions, m.ack_requests, m.ack_success,
                m.ack_failed, m.conflated, m.lag_count, 0) = 0 AS is_idle
        FROM measured m
        JOIN queen.queues q ON q.id = m.queue_id
        LEFT JOIN queen.stats s ON s.stat_type = 'queue' AND s.stat_key = m.queue_id::text
    ), idle AS (
        -- Each array_fill makes an array with one element, whose subscript is the minute.
        INSERT INTO queen.idle_minutes AS i (hour_at, queue_id, hostname, worker_id, partition_count, empty_pops, parked)
        SELECT queen._bucket(p_bucket_time, 60), l.queue_id, p_hostname, p_worker_id, l.partitions,
            array_fill(coalesce(l.pop_empty, 0), '{1}', ARRAY[v_minute]),
            array_fill(coalesce(l.parked, 0), '{1}', ARRAY[v_minute])
        FROM living l WHERE l.is_idle
        ORDER BY l.queue_id
        ON CONFLICT ON CONSTRAINT idle_minutes_pkey DO UPDATE
        SET empty_pops[v_minute] = coalesce(i.empty_pops[v_minute], 0) + excluded.empty_pops[v_minute],
            parked[v_minute] = coalesce(i.parked[v_minute], 0) + excluded.parked[v_minute]
        -- partition_count is part of the key, so this always holds. A minute with another number of partitions gets another row.
        WHERE i.partition_count = excluded.partition_count
        RETURNING i.queue_id
    ), busy AS (
        -- The other queues, which get a row for the minute in queue_lag_metrics.
        SELECT * FROM living l WHERE l.queue_id NOT IN (SELECT i.queue_id FROM idle i)
    ), parked AS (
        -- Their waiting pops are also stored for each server.
        INSERT INTO queen.queue_parked_replica AS r (bucket_time, queue_id, hostname, worker_id, parked_count)
        SELECT p_bucket_time, b.queue_id, p_hostname, p_worker_id, b.parked
        FROM busy b WHERE b.parked > 0
        ORDER BY b.queue_id
        ON CONFLICT (bucket_time, queue_id, hostname, worker_id) DO UPDATE SET parked_count = r.parked_count
            + excluded.parked_count
    )
    SELECT count(*), ARRAY(
        -- The values are in the order of the columns of queue_lag_metrics, which the comments name.
        SELECT ROW(p_bucket_time, b.queue_id, -- bucket_time, queue_id
            b.pop_messages, b.push_requests, b.push_messages, -- pop_count, push_request_count, push_message_count
            b.pop_empty, b.transactions, -- pop_empty_count, transaction_count
            b.ack_requests, b.ack_success, b.ack_failed, -- ack_request_count, ack_success_count, ack_failed_count
            b.conflated, -- conflated_count
            b.lag_ms / nullif(b.lag_count, 0), b.max_lag_ms, b.lag_count, -- avg_lag_ms, max_lag_ms, lag_count
            b.parked, -- parked_count
            0, 0, b.partitions -- partitions_created, partitions_deleted, partition_count
        )::queen.queue_lag_metrics
        FROM busy b)
    INTO written, r_counters FROM living;
    r_differences := queen._add_reported_pushes(r_counters, v_uncounted);
    push_difference := (SELECT coalesce(sum(d.push_message_count), 0) FROM unnest(r_differences) d);
    PERFORM queen._add_queue_counters(p_bucket_time, r_counters || r_differences);
END $$;
