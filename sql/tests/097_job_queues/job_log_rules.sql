-- Rules that suit a log do not end the jobs of a task. Other groups and queues keep them.
BEGIN;
\ir ../lib/ack.sql
\ir ../lib/unordered.sql
\ir ../lib/enqueue.sql
CREATE FUNCTION pg_temp.retain(p_queue text) RETURNS void LANGUAGE sql AS $$
    SELECT count(*) FROM queen.log_retention_due_v1(p_now => now() + interval '2 days') d,
        queen.log_retention_step_v1(d.partition_id, d.age_before, d.completed_before, NULL, NULL, d.idle_groups, d.idle_before)
    WHERE d.phase = 1 AND d.queue = p_queue
$$;

DO $$ -- groupIdleSeconds
DECLARE
    v_queue text;
    v_workers text;
BEGIN
    PERFORM queen.define_job_queue_v1('plain'), queen.define_job_queue_v1(q, '{"ordered": true, "conflation": true}')
    FROM unnest('{latest,foreign}'::text[]) q;
    -- The workers of the last task are written in another language, and name no group.
    FOR v_queue, v_workers IN VALUES ('plain', NULL), ('latest', 'tasks'), ('foreign', NULL) LOOP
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
ROLLBACK;
