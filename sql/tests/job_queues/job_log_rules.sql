-- Rules that suit a log do not end the jobs of a task. Other groups and queues keep them.
BEGIN;
\ir ../lib/ack.sql
\ir ../lib/unordered.sql
\ir ../lib/enqueue.sql
CREATE FUNCTION pg_temp.retain(p_queue text) RETURNS void LANGUAGE sql AS $$
    SELECT count(*) FROM queen.log_retention_due_v1(p_now => now() + interval '2 days') d,
        queen._retention_step(d.partition_id, queen._retention_rules(d.age_before, d.completed_before, NULL, NULL, d.idle_groups, d.idle_before))
    WHERE d.phase = 1 AND d.queue = p_queue
$$;

DO $$ -- groupIdleSeconds
DECLARE
    v_queue text;
    v_workers text;
BEGIN
    PERFORM queen.define_job_queue_v1('plain'), queen.define_job_queue_v1('latest', '{"ordered": true, "conflation": true}');
    FOR v_queue, v_workers IN VALUES ('plain', NULL), ('latest', 'tasks') LOOP
        PERFORM queen.configure_queue_v1(v_queue, '{"groupIdleSeconds": 300}');
        PERFORM queen.pop_v1(v_queue, 1, g, p_conflation => g = 'tasks') FROM unnest(ARRAY[v_workers, 'forgotten']) g;
        PERFORM pg_temp.enqueue(v_queue, 1, '[{"partition": "k"}]');
        PERFORM queen.pop_v1(v_queue, 1, 'audit', p_auto_ack => true, p_subscription_mode => 'all');
        UPDATE queen.group_activity SET last_active_at = now() + interval '2 days' WHERE consumer_group = 'audit';
        PERFORM pg_temp.retain(v_queue);
        PERFORM pg_temp.is((SELECT count(*) FROM queen.pop_v1(v_queue, 1, v_workers) m, queen.ack_lease_v1(m.lease_id, p_group => v_workers)), 1,
            'the job of ' || v_queue || ' has waited for the workers');
        PERFORM pg_temp.retain(v_queue);
        PERFORM pg_temp.is(pg_temp.job_states(v_queue), 'unknown', 'another idle group holds nothing in ' || v_queue);
    END LOOP;
END $$;

DO $$ -- the cleanup of partitions
BEGIN
    PERFORM queen.define_job_queue_v1('ids', '{"ordered": true}'), queen.configure_queue_v1('ids', '{"dedupWindowSeconds": 7776000}');
    PERFORM pg_temp.enqueue('ids', 1, '[{"partition": "k", "transactionId": "x"}]'), pg_temp.run_all('ids');
    PERFORM pg_temp.retain('ids'), pg_temp.retain('ids');
    PERFORM queen.log_cleanup_partitions_step_v1(p_now => now() + interval '89 days');
    PERFORM pg_temp.is(pg_temp.enqueue('ids', 2, '[{"partition": "k", "transactionId": "x"}]'), '2=1', 'an id within its window');
    PERFORM queen.log_cleanup_partitions_step_v1(p_now => now() + interval '91 days');
    PERFORM pg_temp.is((SELECT count(*) FROM queen.log_partitions p JOIN queen.queues q ON q.id = p.queue_id WHERE q.name = 'ids'), 0, 'after the window');
END $$;

DO $$ -- the queue of the first jobs becomes the task's
DECLARE
    v_first text;
    v_queue text;
BEGIN
    FOREACH v_first IN ARRAY ARRAY[
        'SELECT queen.enqueue_v2($1, ''1'', ''{"partition": "k"}'')',
        'SELECT queen.enqueue_v1($1, ''1'', ''k'')',
        'SELECT queen.enqueue_many_v1($1, ''{1}'', ''{"partition": "k", "delayMs": 0}''), queen.log_fire_timers_step_v1()',
        'SELECT queen.log_enqueue_v2($1, ''{1}'', ''{"partition": "k"}'', false, NULL, NULL, NULL, true)',
        'SELECT queen.configure_queue_v1($1), queen.enqueue_v2($1, ''1'', ''{"partition": "k"}'')',
        'SELECT queen.enqueue_v2($1, ''1''), queen.push_v1($1, ''2'', ''k''), queen.pop_v1($1, 1, ''audit'')',
        'SELECT queen.set_schedule_v1($1, ''s'', ''@yearly'', ''1'', p_apply_definition => true)',
        'SELECT queen.log_restore_v1($1, ''file'', 0, 1, ''{Default-1024}'', ''{1}'', ''{1}'', NULL, ''{k}'', NULL, NULL)',
        'SELECT queen.log_sink_due_v1(''default'', ''server'', ARRAY[$1]), queen.enqueue_v2($1, ''1'')'
    ] LOOP
        v_queue := md5(v_first);
        EXECUTE v_first USING v_queue;
        PERFORM pg_temp.is(queen.define_job_queue_v1(v_queue) ->> 'warnings', '[]', v_first);
        ASSERT (SELECT NOT q.ordered AND q.retention_enabled FROM queen.queues q WHERE q.name = v_queue), v_first;
    END LOOP;

    PERFORM queen.enqueue_v2('limited', '1'), queen.configure_queue_v1('limited', '{"retentionSeconds": 60}');
    ASSERT queen.define_job_queue_v1('limited') ->> 'warnings' LIKE '%would also delete others%';
    ASSERT (SELECT NOT q.ordered AND NOT q.retention_enabled FROM queen.queues q WHERE q.name = 'limited'), 'a task turns on no limit on age';
END $$;

DO $$ -- where the group of a task starts
BEGIN
    PERFORM queen.define_job_queue_v1('keys', '{"ordered": true, "conflation": true}'), pg_temp.enqueue('keys', 1, '[{"partition": "k"}]');
    PERFORM queen.pop_v1('news', 1, 'tasks'), queen.push_v1('news', '1', 'k');
    PERFORM queen.update_subscription_v1('tasks', (now() + interval '1 hour')::text);
    PERFORM pg_temp.is(pg_temp.job_states('keys'), 'pending', 'a subscription time');
    PERFORM pg_temp.is((SELECT count(*) FROM queen.pop_v1('news', 1, 'tasks')), 0, 'a group of that name on another queue');
    PERFORM pg_temp.is((SELECT count(*) FROM queen.pop_v1('keys', 1, 'tasks', p_subscription_mode => 'new')), 1, 'a worker that asks for new messages');
END $$;

DO $$ -- a feed copies a job whatever its expiry
BEGIN
    PERFORM queen.define_job_queue_v1('codes'), queen.configure_queue_v1('copies', '{"numberedPartitions": 1}');
    PERFORM queen.configure_queue_v1('codes', '{"feedQueue": "copies"}'), pg_temp.enqueue('codes', 1, '[{"expiresMs": 60000}]'), pg_temp.run_all('codes');
    PERFORM pg_temp.enqueue('codes', 2, '[{"expiresMs": 60000}]'), pg_temp.pass('2 minutes');
    PERFORM pg_temp.is((SELECT j.state FROM queen.get_job_v2((pg_temp.job('codes', 1)).reference, 'feed:copies') j), 'pending', 'for the feed');
    PERFORM pg_temp.is((SELECT s.copied FROM queen.queues q, queen.log_feed_step_v1(q.id) s WHERE q.name = 'codes'), 2, 'the copies');
    PERFORM pg_temp.is(pg_temp.job_states('codes'), 'completed expired', 'for the workers');
END $$;

DO $$ -- the schedules of users stay independent when order is added
BEGIN
    PERFORM queen.define_job_queue_v1('reports');
    PERFORM queen.set_schedule_v1('reports', 'user-' || n, '@yearly', to_json(n)) FROM generate_series(1, 2) n;
    PERFORM queen.define_job_queue_v1('reports', '{"ordered": true}'), queen.set_schedule_v1('reports', 'user-2', '@monthly', '2');
    PERFORM queen.fire_schedule_v1('reports', 'user-' || n) FROM generate_series(1, 2) n;
    PERFORM pg_temp.pass('0'), pg_temp.is(pg_temp.take('reports', 1), '1', 'the first user'), pg_temp.end_job('reports', 1, 'failed');
    PERFORM pg_temp.is(pg_temp.take('reports', 1), '2', 'the second user');
END $$;
ROLLBACK;
