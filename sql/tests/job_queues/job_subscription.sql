-- A job waits for the first worker of its task, whoever else reads the queue and however the queue came to be.
BEGIN;
\ir ../lib/ack.sql
\ir ../lib/unordered.sql
\ir ../lib/enqueue.sql
CREATE FUNCTION pg_temp.warning(p_queue text) RETURNS text LANGUAGE sql AS $$
    UPDATE queen.group_activity SET last_active_at = last_active_at - interval '3 min' WHERE popped_at IS NULL;
    SELECT queen.log_refresh_all_stats_v1(true);
    SELECT d.finding FROM queen._doctor_task_health(NULL) d WHERE d.severity = 'warning' AND d.object = 'queue ' || p_queue
$$;

DO $$
DECLARE
    v_queue text;
BEGIN
    PERFORM queen.configure_queue_v1(q, '{}') FROM unnest('{configured,shared,read,old}'::text[]) q;
    PERFORM queen.pop_v1(q, 1, 'audit') FROM unnest('{shared,read}'::text[]) q;
    UPDATE queen.queues SET set_options = NULL WHERE name = 'old'; -- as release 5 has created it
    PERFORM queen.ensure_job_queue_v1(q) FROM unnest('{new,configured,deleted,read,old}'::text[]) q;
    PERFORM queen.ensure_job_queue_v1('conflating', '{"ordered": true, "conflation": true}'), queen.define_job_queue_v1('shared');
    PERFORM queen.delete_queue_v1('deleted');
    FOREACH v_queue IN ARRAY '{new,configured,deleted,conflating,shared,read,old}'::text[] LOOP
        PERFORM pg_temp.enqueue(v_queue, 1, '[{"partition": "k"}]');
        ASSERT pg_temp.warning(v_queue) IS NULL OR v_queue IN ('shared', 'read'), 'a worker has time to start';
        PERFORM queen.configure_queue_v1(v_queue, '{"retentionEnabled": true, "completedRetentionSeconds": 60, "groupIdleSeconds": 300}');
        PERFORM pg_temp.is((SELECT count(*) FROM queen.pop_v1(v_queue, 1, 'audit', p_auto_ack => true, p_subscription_mode => 'all')), 1, v_queue);
        PERFORM queen._retention_step(p.id, queen._retention_rules(p_completed_before => now() + interval '2 days')) FROM queen.log_partitions p;
        PERFORM pg_temp.is(pg_temp.job_states(v_queue), 'pending', v_queue);
        ASSERT pg_temp.warning(v_queue) LIKE '%It has never had one. Start one, or use regent task detach %', v_queue;
        PERFORM pg_temp.is(pg_temp.run_all(v_queue), '1', v_queue);
        PERFORM queen._retention_step(p.id, queen._retention_rules(p_completed_before => now() + interval '2 days')) FROM queen.log_partitions p;
        PERFORM pg_temp.is(pg_temp.job_states(v_queue), 'unknown', v_queue);
    END LOOP;
END $$;
ROLLBACK;

-- Above READ COMMITTED, a producer only subscribes the task's group. The worker applies the definition.
BEGIN;
SELECT FROM unnest('{unused,audited}'::text[]) q, queen.configure_queue_v1(q, '{"retentionEnabled": true, "completedRetentionSeconds": 60}');
COMMIT;
BEGIN ISOLATION LEVEL SERIALIZABLE;
SELECT FROM unnest('{unused,audited}'::text[]) q, queen.enqueue_v2(q, '1', p_definition => '{}');
COMMIT;
BEGIN;
DO $$
BEGIN
    PERFORM queen.pop_v1('audited', 1, 'audit', p_auto_ack => true, p_subscription_mode => 'all');
    PERFORM queen._retention_step(p.id, queen._retention_rules(p_completed_before => now() + interval '2 days')) FROM queen.log_partitions p;
    PERFORM queen.define_job_queue_v1('unused'), queen.define_job_queue_v1('audited');
    ASSERT NOT EXISTS (SELECT FROM queen.queues WHERE ordered);
    ASSERT (SELECT count(*) FROM unnest('{unused,audited}'::text[]) q, queen.pop_v1(q)) = 2, 'both jobs have waited';
END $$;
ROLLBACK;
