/*
 * Adds counters to their queues' rows for p_bucket_time, whatever their own times are. A NULL counts as 0.
 *
 * Locks:     those rows, by queue id; their queues FOR KEY SHARE.
 * Bounds:    one row per queue.
 */
CREATE OR REPLACE FUNCTION queen._add_queue_counters(p_bucket_time timestamptz, r_counters queen.queue_lag_metrics[])
RETURNS void
LANGUAGE sql VOLATILE AS $$
    INSERT INTO queen.queue_lag_metrics AS m (bucket_time, queue_id, push_request_count, push_message_count, pop_count,
        pop_empty_count, transaction_count, ack_request_count, ack_success_count, ack_failed_count, conflated_count,
        avg_lag_ms, lag_count, max_lag_ms, parked_count, partitions_created, partitions_deleted, partition_count)
    SELECT p_bucket_time, x.queue_id, coalesce(sum(x.push_request_count), 0), coalesce(sum(x.push_message_count), 0),
        coalesce(sum(x.pop_count), 0), coalesce(sum(x.pop_empty_count), 0), coalesce(sum(x.transaction_count), 0),
        coalesce(sum(x.ack_request_count), 0), coalesce(sum(x.ack_success_count), 0), coalesce(sum(x.ack_failed_count), 0),
        coalesce(sum(x.conflated_count), 0), coalesce(sum(x.avg_lag_ms * x.lag_count) / nullif(sum(x.lag_count), 0), 0),
        coalesce(sum(x.lag_count), 0), coalesce(max(x.max_lag_ms), 0), coalesce(sum(x.parked_count), 0),
        sum(x.partitions_created), sum(x.partitions_deleted), max(x.partition_count)
    FROM unnest(r_counters) x
    GROUP BY x.queue_id
    ORDER BY x.queue_id
    ON CONFLICT (bucket_time, queue_id) DO UPDATE SET
        push_request_count = m.push_request_count + excluded.push_request_count,
        push_message_count = m.push_message_count + excluded.push_message_count,
        pop_count = m.pop_count + excluded.pop_count,
        pop_empty_count = m.pop_empty_count + excluded.pop_empty_count,
        transaction_count = m.transaction_count + excluded.transaction_count,
        ack_request_count = m.ack_request_count + excluded.ack_request_count,
        ack_success_count = m.ack_success_count + excluded.ack_success_count,
        ack_failed_count = m.ack_failed_count + excluded.ack_failed_count,
        conflated_count = m.conflated_count + excluded.conflated_count,
        avg_lag_ms = coalesce((m.avg_lag_ms * m.lag_count + excluded.avg_lag_ms * excluded.lag_count)
            / nullif(m.lag_count + excluded.lag_count, 0), 0),
        lag_count = m.lag_count + excluded.lag_count,
        max_lag_ms = greatest(m.max_lag_ms, excluded.max_lag_ms),
        parked_count = m.parked_count + excluded.parked_count,
        partitions_created = m.partitions_created + excluded.partitions_created,
        partitions_deleted = m.partitions_deleted + excluded.partitions_deleted,
        partition_count = greatest(m.partition_count, excluded.partition_count)
$$;
