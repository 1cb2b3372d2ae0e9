-- Counts that stop at p_max_partitions are lower bounds, also if it is the dead letters that are too many.
BEGIN;

DO $$
DECLARE
    v_counts jsonb;
BEGIN
    PERFORM queen.configure_queue_v1('q'), queen.pop_v1('q', 1, 'g', p_subscription_mode => 'all');
    INSERT INTO queen.log_partitions (queue_id, name) SELECT q.id, 'e' || i FROM queen.queues q, generate_series(1, 2100) i;
    PERFORM queen.push_v1('q', '1', 'p' || i) FROM generate_series(1, 6) i;
    PERFORM queen.pop_v1('q', 1, 'g', p_partition => 'p' || i, p_auto_ack => true) FROM generate_series(1, 6) i;
    INSERT INTO queen.log_dlq (queue_id, partition_id, consumer_group, "offset", message_id, transaction_id, failed_at)
    SELECT p.queue_id, p.id, 'g', 0, gen_random_uuid(), 't', now() - interval '1 day' FROM queen.log_partitions p WHERE p.name BETWEEN 'p1' AND 'p5';
    UPDATE queen.log_partitions SET last_write_at = now() - interval '1 day';
    DELETE FROM queen.queue_changes;
    PERFORM queen.log_refresh_all_stats_v1(), queen.log_refresh_all_stats_v1();
    ASSERT (SELECT bool_and(r.is_current) FROM queen.queues q, queen._ranges(q.id) r);

    v_counts := queen.count_jobs_v1('q', 'g');
    ASSERT v_counts = '{"scheduled": 0, "pending": 0, "running": 0, "retrying": 0, "dead_letter": 5, "canceled": 0, "completed": 1}', v_counts;
    ASSERT queen.count_jobs_v1('q', 'g', p_max_partitions => 5)::jsonb = v_counts, 'finished partitions need not be examined';
    ASSERT queen.count_jobs_v1('q', 'g', p_max_partitions => 2147483647)::jsonb = v_counts;
    v_counts := queen.count_jobs_v1('q', 'g', p_max_partitions => 2);
    ASSERT v_counts @> '{"partial": true, "dead_letter": 3}' AND v_counts -> 'completed' <= '1', v_counts;

    FOR i IN -1..0 LOOP
        BEGIN
            PERFORM queen.count_jobs_v1('q', 'g', p_max_partitions => i);
            ASSERT false, 'the limit must be positive';
        EXCEPTION WHEN SQLSTATE 'QN400' THEN
        END;
    END LOOP;
END $$;

ROLLBACK;
