-- A minute in which a server had only empty and waiting pops on a queue gets no rows in queue_lag_metrics and
-- queue_parked_replica. Its two numbers become array elements in the hour's row of idle_minutes, and readers see the
-- same rows as if it had.

-- Returns the idle minutes from p_from to p_to. The function is inlined, as are the next two.
CREATE OR REPLACE FUNCTION queen._idle_minutes(p_from timestamptz, p_to timestamptz) RETURNS TABLE (
    bucket_time timestamptz, queue_id uuid, hostname text, worker_id integer, empty_pops bigint,
    parked double precision, partition_count bigint
)
LANGUAGE sql STABLE AS $$
    SELECT h.hour_at + m.minute * interval '1 minute', h.queue_id, h.hostname, h.worker_id, h.empty_pops[m.minute],
        h.parked[m.minute], h.partition_count
    FROM queen.idle_minutes h
    CROSS JOIN LATERAL (
        -- The minutes of the hour, from 0 to 59, that lie in the range. They are the subscripts of the arrays.
        SELECT generate_series(
            ceil(date_part('epoch', greatest(p_from, h.hour_at) - h.hour_at) / 60)::integer,
            -- An hour whose other rows are merged is read to its end, as they are.
            CASE WHEN h.hour_at < (SELECT queen._summarized_to()) THEN 59
                ELSE floor(date_part('epoch', least(p_to, h.hour_at + interval '59 minutes') - h.hour_at) / 60)::integer END)
    ) m (minute)
    WHERE h.hour_at >= queen._bucket(p_from, 60) AND h.hour_at <= p_to AND p_from <= p_to
      AND h.parked[m.minute] IS NOT NULL -- other minutes have no element
$$;

-- Returns the counters of the queues from p_from to p_to. A queue can have several rows for a minute.
CREATE OR REPLACE FUNCTION queen._queue_minutes(p_from timestamptz, p_to timestamptz)
RETURNS SETOF queen.queue_lag_metrics
LANGUAGE sql STABLE AS $$
    SELECT * FROM queen.queue_lag_metrics m WHERE m.bucket_time BETWEEN p_from AND p_to
    UNION ALL
    SELECT i.bucket_time, i.queue_id, 0 AS pop_count, 0 AS push_request_count, 0 AS push_message_count, i.empty_pops,
        0 AS transaction_count, 0 AS ack_request_count, 0 AS ack_success_count, 0 AS ack_failed_count,
        0 AS conflated_count, 0 AS avg_lag_ms, 0 AS max_lag_ms, 0 AS lag_count, i.parked, 0 AS partitions_created,
        0 AS partitions_deleted, i.partition_count
    FROM queen._idle_minutes(p_from, p_to) i
$$;

-- Returns the waiting pops of each server and queue from p_from to p_to.
CREATE OR REPLACE FUNCTION queen._parked_minutes(p_from timestamptz, p_to timestamptz)
RETURNS SETOF queen.queue_parked_replica
LANGUAGE sql STABLE AS $$
    SELECT * FROM queen.queue_parked_replica m WHERE m.bucket_time BETWEEN p_from AND p_to
    UNION ALL
    SELECT i.bucket_time, i.queue_id, i.hostname COLLATE "C", i.worker_id, i.parked
    FROM queen._idle_minutes(p_from, p_to) i WHERE i.parked > 0
$$;

/*
 * Deletes the rows of the queues that were idle for a whole hour, and returns their number.
 *
 * Locks:     those rows, SKIP LOCKED.
 * Bounds:    deletes p_max_rows rows, and reads the metrics of the hour.
 */
CREATE OR REPLACE FUNCTION queen._drop_idle_hour(p_hour timestamptz, p_max_rows integer) RETURNS integer
LANGUAGE sql VOLATILE AS $$
    WITH dropped AS (
        DELETE FROM queen.idle_minutes i WHERE i.ctid = ANY (ARRAY(
            SELECT x.ctid FROM queen.idle_minutes x
            WHERE x.hour_at = p_hour AND x.queue_id NOT IN (
                SELECT DISTINCT m.queue_id FROM queen.queue_lag_metrics m
                WHERE m.bucket_time >= p_hour AND m.bucket_time < p_hour + interval '1 hour')
            LIMIT p_max_rows FOR UPDATE SKIP LOCKED))
        RETURNING 1
    )
    SELECT count(*)::integer FROM dropped
$$;
