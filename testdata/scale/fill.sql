-- Creates the queues q1, q2, ... with two messages in each partition. Group g has consumed the first message of every
-- partition, and one partition in 20 has a dead letter. Rows are inserted directly, which is much faster than pushing.
CREATE FUNCTION pg_temp.fill(p_queues integer, p_partitions_per_queue integer) RETURNS void
LANGUAGE sql AS $$
    INSERT INTO queen.queues (name, namespace, task, retention_enabled, completed_retention_seconds)
    SELECT 'q' || i, 'n' || i % 100, 't' || i % 10, true, 60 FROM generate_series(1, p_queues) i;

    INSERT INTO queen.log_partitions (queue_id, name, last_offset, last_stamp, last_cum, oldest_live_at, txns_start,
        txns_reclaimed_to)
    SELECT q.id, 'p' || i, 1, t.at, 2, t.at, 2, 2
    FROM queen.queues q
    CROSS JOIN generate_series(1, p_partitions_per_queue) i
    CROSS JOIN LATERAL (
        -- Many partitions are closer together, so that none is in the future.
        SELECT now() - interval '10 minutes' + i * least(interval '1 ms', interval '8 minutes' / p_partitions_per_queue) AS at
    ) t;

    INSERT INTO queen.log_segments (partition_id, base_offset, end_offset, created_at, id_base, frames, bytes,
        orig_bytes, cum_bytes, payloads)
    SELECT p.id, 0, 1, p.last_stamp, queen._draw_id_base(p.last_stamp), 2, 2, 2, 2, '{1,2}' FROM queen.log_partitions p;

    INSERT INTO queen.consumer_groups_metadata (consumer_group, queue_id, subscription_mode, subscription_timestamp)
    SELECT 'g', q.id, 'all', 'epoch' FROM queen.queues q;

    INSERT INTO queen.log_consumers (partition_id, consumer_group, committed, total_consumed)
    SELECT p.id, 'g', 0, 1 FROM queen.log_partitions p;

    INSERT INTO queen.group_activity (queue_id, consumer_group, slot, last_active_at, leased_until)
    SELECT q.id, 'g', 1, now(), now() FROM queen.queues q;

    INSERT INTO queen.log_dlq (queue_id, partition_id, consumer_group, "offset", message_id, transaction_id, payload, error)
    SELECT (SELECT p.queue_id FROM queen.log_partitions p WHERE p.id = s.partition_id), s.partition_id, 'g', 0, s.id_base, s.id_base,
        '1', 'failed'
    FROM queen.log_segments s
    LIMIT p_queues * p_partitions_per_queue / 20;

    INSERT INTO queen.queue_lag_metrics (bucket_time, queue_id, push_message_count, pop_count)
    SELECT date_trunc('minute', now()) - i * interval '1 minute', q.id, 2, 1
    FROM queen.queues q CROSS JOIN generate_series(1, 3) i;

    INSERT INTO queen.retention_history (tenant_id, queue_id, partition_id, retention_type, messages_deleted)
    SELECT q.tenant_id, q.id, gen_random_uuid(), 'retention', 1 FROM queen.queues q;
$$;
