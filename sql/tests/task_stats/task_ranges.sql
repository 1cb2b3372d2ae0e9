-- A task with many keys, of which a tenth wait for a retry: a refresh reads what has changed, and its counts stay exact.
BEGIN;

CREATE FUNCTION pg_temp.rows_read(p_table regclass) RETURNS bigint LANGUAGE sql AS $$
    SELECT pg_stat_get_xact_tuples_returned(p_table) + (
        SELECT sum(pg_stat_get_xact_tuples_returned(i.indexrelid))::bigint FROM pg_index i WHERE i.indrelid = p_table)
$$;

-- Runs a periodic refresh after all earlier changes have become old, and returns the number of ranges that it has counted.
CREATE FUNCTION pg_temp.refresh() RETURNS bigint LANGUAGE plpgsql AS $$
DECLARE
    v_began timestamptz := clock_timestamp();
BEGIN
    PERFORM queen.log_refresh_all_stats_v1(p_due_only => true);
    UPDATE queen.log_partitions SET last_write_at = now() - interval '30 minutes' WHERE last_write_at > now() - interval '1 minute';
    UPDATE queen.group_activity SET last_active_at = now() - interval '30 minutes';
    UPDATE queen.log_dlq SET failed_at = now() - interval '30 minutes' WHERE failed_at > now() - interval '1 minute';
    UPDATE queen.retention_history SET executed_at = now() - interval '30 minutes';
    DELETE FROM queen.queue_changes;
    UPDATE queen.stats SET pushed_per_second = 0, ingested_per_second = 0, processed_per_second = 0;
    UPDATE queen.group_stats SET consumed_per_second = 0;
    RETURN (SELECT count(*) FROM queen.counted_ranges WHERE counted_at >= v_began);
END $$;

-- Asserts the task's stored counts of pending, running, retrying, canceled and completed jobs, and that they are exact.
CREATE FUNCTION pg_temp.check(p_after text, p_counts text) RETURNS void LANGUAGE plpgsql AS $$
DECLARE
    v_stored text := (
        SELECT concat_ws(' ', c.pending, c.running, c.retrying + c.postponed, c.canceled, c.completed, CASE WHEN c.approximate THEN 'approximate' END)
        FROM queen.task_counts c JOIN queen.queues q ON q.id = c.queue_id WHERE q.name = 'sync');
BEGIN
    ASSERT v_stored = p_counts, format('after %s: %s instead of %s', p_after, v_stored, p_counts);
END $$;

CREATE FUNCTION pg_temp.fail(p_key text, p_status text, p_retry_ms integer DEFAULT NULL) RETURNS void LANGUAGE sql AS $$
    SELECT queen.nack_v1(m.partition_id, ARRAY[m.transaction_id], m.lease_id, NULL, p_status, p_retry_after_ms => p_retry_ms)
    FROM queen.pop_v1('sync', 1, NULL, p_key) m
$$;

DO $$
DECLARE
    v_read bigint;
    r record;
BEGIN
    PERFORM queen.define_job_queue_v1('sync', '{"ordered": true}'), queen.define_job_queue_v1('import', '{}'),
        queen.log_register_task_v1('stats_refresh', 3600000);
    PERFORM queen.push_many_v1('import', array_fill('1'::json, '{3200}'), '{p}');
    PERFORM queen.push_many_v1('sync', array_fill('1'::json, '{3000}'), ARRAY(SELECT 'k' || lpad(generate_series(1, 3000)::text, 4, '0')));
    -- The cursors are as 3,000 runs would leave them, which would take seconds.
    INSERT INTO queen.log_consumers (partition_id, committed, total_consumed, retry_at, attempt_offset, attempt_count)
    SELECT p.id, -w.waits::integer, 1 - w.waits::integer, CASE WHEN w.waits THEN now() + interval '1 day' END, CASE WHEN w.waits THEN 0 END, w.waits::integer
    FROM queen.log_partitions p, LATERAL (SELECT p.name LIKE '%0') w (waits) WHERE p.name LIKE 'k%';
    INSERT INTO queen.log_consumers (partition_id, committed) SELECT id, 3199 FROM queen.log_partitions WHERE name = 'p';
    INSERT INTO queen.log_outcomes (partition_id, consumer_group, "offset", state, attempts)
    SELECT id, '__QUEUE_MODE__', generate_series(0, 3199), 'dead_letter', 1 FROM queen.log_partitions WHERE name = 'p';
    INSERT INTO queen.log_dlq (partition_id, queue_id, consumer_group, "offset", message_id, transaction_id)
    SELECT id, queue_id, '__QUEUE_MODE__', i, id, i FROM queen.log_partitions, generate_series(0, 3199) i WHERE name = 'p';
    PERFORM queen.pop_v1('sync', 1, NULL, 'k0001');
    ANALYZE queen.log_partitions, queen.log_consumers;
    -- With this limit, the other task has too many failed jobs to count. That must not affect this one.
    SET LOCAL regent.max_counted_partitions = 3100;
    PERFORM pg_temp.refresh(), pg_temp.refresh(), pg_temp.refresh();
    ASSERT (SELECT count(*) = 3 AND NOT bool_or(finished) FROM queen.counted_ranges), 'setup';
    PERFORM pg_temp.check('the first count', '0 0 300 0 2700');

    v_read := pg_temp.rows_read('queen.log_consumers');
    PERFORM queen.log_touch_groups_v1('{sync}', '{""}', '{""}', '{__QUEUE_MODE__}', ARRAY[queen._current_tenant()]);
    ASSERT pg_temp.refresh() = 0 AND pg_temp.rows_read('queen.log_consumers') - v_read < 10, 'a waiting worker changes nothing';

    -- Each refresh also counts the range that has waited longest.
    v_read := pg_temp.rows_read('queen.log_outcomes');
    PERFORM queen.push_v1('sync', '2', 'k0001', 'second'), queen.push_v1('sync', '2', 'k0002'), queen.push_v1('sync', '2', 'k0003'),
        queen.push_v1('sync', '2', 'k0004'), queen.push_v1('sync', '2', 'k0005');
    ASSERT pg_temp.refresh() = 2 AND pg_temp.rows_read('queen.log_outcomes') - v_read < 100, 'a push';
    PERFORM pg_temp.check('a push', '5 0 300 0 2700');

    PERFORM queen.log_touch_groups_v1('{sync}', '{""}', '{""}', '{__QUEUE_MODE__}', ARRAY[queen._current_tenant()]);
    SELECT * INTO r FROM queen.pop_v1('sync', 1, NULL, 'k0002');
    ASSERT pg_temp.refresh() = 2, 'a pop just after a wait';
    PERFORM pg_temp.check('a pop', '4 1 300 0 2700');
    PERFORM queen.ack_lease_v1(r.lease_id);
    ASSERT pg_temp.refresh() = 2, 'an ack';
    PERFORM pg_temp.check('an ack', '4 0 300 0 2701');

    PERFORM queen.ack_lease_v1(m.lease_id) FROM queen.pop_v1('sync', 1, NULL, 'k0005') m;
    ASSERT pg_temp.refresh() = 2, 'a job that has started and ended between two refreshes';
    PERFORM pg_temp.check('a whole run', '3 0 300 0 2702');

    PERFORM pg_temp.fail('k0003', 'dlq'), pg_temp.refresh(), pg_temp.check('a dead letter', '2 0 300 0 2702');
    PERFORM queen.cancel_job_v1(queen.reference_v1('sync', 'k0001', 'second', 1));
    SET CONSTRAINTS ALL IMMEDIATE;
    PERFORM pg_temp.refresh(), pg_temp.check('a cancellation', '1 0 300 1 2702');

    PERFORM pg_temp.fail('k0004', 'retry', 1000), pg_temp.refresh();
    PERFORM pg_sleep_until(c.retry_at) FROM queen.log_consumers c JOIN queen.log_partitions p ON p.id = c.partition_id WHERE p.name = 'k0004';
    PERFORM pg_temp.refresh();
    ASSERT (SELECT sum(due) FROM queen.task_counts) = 1, 'a back-off ends without a write';

    PERFORM queen.log_sweep_many_step_v1(1, q.id, ARRAY(SELECT id FROM queen.log_partitions WHERE name IN ('k0003', 'k2001', 'k1001')),
        p_now => now() + interval '2 days') FROM queen.queues q WHERE q.name = 'sync';
    PERFORM pg_temp.refresh(), pg_temp.check('retention', '0 0 301 1 2699');
END $$;
ROLLBACK;
