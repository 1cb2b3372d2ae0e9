-- The deletion of a task's group loses no job. Only a group that has had no worker is unsubscribed, and enqueueing respects that.
BEGIN;
\ir ../lib/ack.sql
\ir ../lib/unordered.sql
\ir ../lib/enqueue.sql
DO $$
DECLARE
    q text;
BEGIN
    PERFORM queen.configure_queue_v1('unstarted'), queen.pop_v1('unstarted', 1, 'audit'), queen.ensure_job_queue_v1('unstarted');
    PERFORM queen.define_job_queue_v1('plain'), queen.define_job_queue_v1('conflating', '{"ordered": true, "conflation": true}');
    FOREACH q IN ARRAY '{plain,conflating,unstarted}'::text[] LOOP
        PERFORM pg_temp.take(q) WHERE q <> 'unstarted';
        PERFORM pg_temp.enqueue(q, 1, '[{"partition": "k"}]');
        PERFORM queen.delete_consumer_group_v1(coalesce(pg_temp.group_of(q), '__QUEUE_MODE__'), nullif(q, 'conflating'));
        PERFORM queen.ensure_job_queue_v1(q), queen.configure_queue_v1(q, '{"retentionEnabled": true, "completedRetentionSeconds": 60}');
        PERFORM queen.pop_v1(q, 1, 'audit', p_auto_ack => true, p_subscription_mode => 'all');
        PERFORM queen._retention_step(p.id, p_completed_before => now() + interval '2 days') FROM queen.log_partitions p;
        PERFORM pg_temp.is(pg_temp.run_all(q), CASE q WHEN 'unstarted' THEN '' ELSE '1' END, q);
    END LOOP;
END $$;

DO $$ -- the limits that a task declares still hold, but a pause ends
BEGIN
    PERFORM queen.define_job_queue_v1('limited', '{"ordered": true, "maxConcurrency": 1}');
    PERFORM pg_temp.enqueue('limited', 1, '[{"partition": "a"}, {"partition": "b"}]'), pg_temp.take('limited');
    PERFORM queen.set_group_controls_v1('limited', NULL, '{"paused": true}');
    PERFORM queen.delete_consumer_group_v1('__QUEUE_MODE__', 'limited');
    ASSERT pg_temp.run_all('limited') IN ('1|2', '2|1');
END $$;
ROLLBACK;
