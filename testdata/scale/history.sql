-- Creates what months of use leave behind, and the same small amount of current work whatever the arguments are.
-- The history is inserted directly, which is much faster than pushing. In it, every group has consumed everything.
--
-- orders       has the partitions p1, p2, ..., written during the last 20 days, and group g.
-- events       has the groups g, g1, g2, ...
-- q1, q2, ...  have one partition, p1, and group g.
--
-- The current work is ten unread messages in each of the partitions live1 to live16 of orders, events and the unordered
-- queue jobs.
CREATE FUNCTION pg_temp.history(p_partitions integer, p_groups integer, p_queues integer) RETURNS void
LANGUAGE sql AS $$
    INSERT INTO queen.queues (name, namespace, task, created_at)
    SELECT 'q' || i, 'n' || i % 100, 't' || i % 10, now() - interval '30 days' FROM generate_series(1, p_queues) i;
    SELECT queen.configure_queue_v1('orders'), queen.configure_queue_v1('events'),
        queen.configure_queue_v1('jobs', '{"ordered": false}');

    INSERT INTO queen.log_partitions (queue_id, name, last_offset, last_stamp, last_write_at, created_at, oldest_live_at,
        last_cum, txns_start, txns_reclaimed_to)
    SELECT q.id, CASE WHEN q.name IN ('events', 'jobs') THEN 'live' ELSE 'p' END || i, 0, t.at,
           date_trunc('second', t.at), t.at, t.at, 1, 1, 1
    FROM queen.queues q
    CROSS JOIN LATERAL (SELECT CASE q.name WHEN 'orders' THEN p_partitions WHEN 'events' THEN 16 WHEN 'jobs' THEN 16 ELSE 1 END) s (n)
    CROSS JOIN LATERAL generate_series(1, s.n) i
    CROSS JOIN LATERAL (SELECT now() - interval '2 hours' - interval '20 days' * (s.n - i + 1) / s.n AS at) t;

    INSERT INTO queen.log_segments (partition_id, base_offset, end_offset, created_at, id_base, frames, bytes,
        orig_bytes, cum_bytes, payloads)
    SELECT p.id, 0, 0, p.last_stamp, queen._draw_id_base(p.last_stamp), 1, 1, 1, 1, '{1}' FROM queen.log_partitions p;

    INSERT INTO queen.consumer_groups_metadata (consumer_group, queue_id, subscription_mode, subscription_timestamp)
    SELECT 'g', q.id, 'all', 'epoch'::timestamptz FROM queen.queues q
    UNION ALL
    SELECT 'g' || i, q.id, 'all', 'epoch' FROM queen.queues q, generate_series(1, p_groups) i WHERE q.name = 'events';

    INSERT INTO queen.log_consumers (partition_id, consumer_group, committed, total_consumed, created_at, claimed_at)
    SELECT p.id, m.consumer_group, 0, 1, p.created_at, p.created_at
    FROM queen.log_partitions p JOIN queen.consumer_groups_metadata m USING (queue_id) ORDER BY 1, 2;

    INSERT INTO queen.group_activity (queue_id, consumer_group, slot, last_active_at, leased_until)
    SELECT m.queue_id, m.consumer_group, 1, now() - interval '2 hours', now() - interval '2 hours'
    FROM queen.consumer_groups_metadata m;

    INSERT INTO queen.consumer_watermarks (queue_id, consumer_group, last_empty_scan_at)
    SELECT q.id, 'g', now() - interval '1 hour' FROM queen.queues q WHERE q.name = 'orders';

    SELECT count(*) FROM unnest('{orders,events,jobs}'::text[]) q, generate_series(1, 16) i,
        queen.push_many_v1(q, array_fill('1'::json, '{10}'), array_fill('live' || i, '{10}'));
$$;
