-- A reference names one job for good, even if its id is used again.
BEGIN;
\ir ../lib/ack.sql
\ir ../lib/unordered.sql
CREATE FUNCTION pg_temp.jobs_of(VARIADIC p_references text[]) RETURNS text LANGUAGE sql AS $$
    SELECT string_agg(concat_ws(' ', j.state, j.output), ', ' ORDER BY u.n)
    FROM unnest(p_references) WITH ORDINALITY u (reference, n), queen.get_job_v1(u.reference) j
$$;
-- Completes the next job, with its payload as the output.
CREATE FUNCTION pg_temp.run(p_queue text) RETURNS void LANGUAGE plpgsql AS $$
DECLARE
    m record;
BEGIN
    SELECT * INTO STRICT m FROM queen.pop_v1(p_queue, 1);
    PERFORM queen.set_output_v1(m.partition_id, m."offset", m.lease_id, m.payload::json);
    PERFORM queen.ack_lease_v1(m.lease_id);
END $$;
-- Unlike a delayed job, a timer for a queue without a definition can use an id again.
CREATE FUNCTION pg_temp.enqueue(p_queue text, p_payload json, p_delay interval) RETURNS text LANGUAGE sql AS $$
    SELECT CASE WHEN p_delay IS NULL THEN queen.enqueue_v1(p_queue, p_payload, p_transaction_id => 'report') ELSE (
        SELECT queen.reference_v1(p_queue, 'Default', t.transaction_id, p_deliver_at => t.deliver_at)
        FROM queen.schedule_v2(p_queue, p_payload, clock_timestamp() + p_delay, p_transaction_id => 'report') t) END
$$;
DO $$
DECLARE
    v_first text;
    v_second text;
    v_third text;
BEGIN
    PERFORM queen.configure_queue_v1(q, '{"ordered": false, "dedupWindowSeconds": 0}') FROM unnest('{again,tomorrow,spooled}'::text[]) q;

    v_first := pg_temp.enqueue('again', '1', '-2 s');
    PERFORM queen.log_fire_timers_step_v1();
    PERFORM pg_temp.run('again');
    v_second := pg_temp.enqueue('again', '2', '-1 s');
    PERFORM pg_temp.is(pg_temp.jobs_of(v_first, v_second), 'completed 1, scheduled', 'before the second fires');
    PERFORM queen.log_fire_timers_step_v1();
    v_third := pg_temp.enqueue('again', '3', '1 day');
    PERFORM pg_temp.is(j.state, 'canceled', 'the third') FROM queen.cancel_job_v1(v_third) j;
    PERFORM pg_temp.is(pg_temp.jobs_of(v_first, v_second, v_third), 'completed 1, pending, canceled', 'before the second runs');
    PERFORM pg_temp.run('again');
    PERFORM pg_temp.is(pg_temp.jobs_of(v_first, v_second, v_third), 'completed 1, completed 2, canceled', 'at the end');

    v_first := pg_temp.enqueue('tomorrow', '1', NULL);
    v_second := pg_temp.enqueue('tomorrow', '2', '1 day');
    PERFORM queen.cancel_job_v1(v_second), queen.cancel_job_v1(v_second);
    v_third := pg_temp.enqueue('tomorrow', '3', '2 days');
    PERFORM queen.cancel_job_v1(v_second);
    PERFORM pg_temp.is(pg_temp.jobs_of(v_first, v_second, v_third), 'pending, canceled, scheduled', 'only that one is canceled');

    -- A server that spools a push answers with the time instead of an offset.
    v_first := queen.reference_v1('spooled', NULL, 'report', p_deliver_at => now());
    PERFORM queen.log_replay_spool_v1(gen_random_uuid(), 1, 0, 10, '{spooled}', '{Default}', '{1}', '{1}', '{report}',
        p_reference_times => ARRAY[date_trunc('milliseconds', now())]);
    PERFORM pg_temp.run('spooled');
    v_second := pg_temp.enqueue('spooled', '2', NULL);
    PERFORM pg_temp.is(pg_temp.jobs_of(v_first, v_second), 'completed 1, pending', 'after a spool');

    -- Each priority has partitions of its own, so both jobs can have the offset 0.
    PERFORM queen.configure_queue_v1('ranked', '{"ordered": false, "dedupWindowSeconds": 0}');
    v_first := queen.enqueue_v1('ranked', '1', p_transaction_id => 'report', p_priority => 'low');
    PERFORM pg_temp.run('ranked');
    v_second := queen.enqueue_v1('ranked', '2', p_transaction_id => 'report', p_priority => 'high');
    PERFORM pg_temp.is(pg_temp.jobs_of(v_first, v_second), 'completed 1, pending', 'priorities');
END $$;

DO $$ -- enqueueing twice with one id and time stores two timers, which have the same reference
DECLARE
    v_job text;
    v_again text;
BEGIN
    FOR i IN 1..2 LOOP
        v_job := queen.enqueue_v1('twice', '1', p_transaction_id => 'report', p_deliver_at => now() - interval '1 s');
    END LOOP;
    PERFORM pg_temp.is(j.state, 'canceled', 'the answer') FROM queen.cancel_job_v1(v_job) j;
    PERFORM queen.log_fire_timers_step_v1();
    PERFORM pg_temp.is(count(*), 0, 'deliveries') FROM queen.pop_v1('twice');
    v_again := queen.enqueue_v1('twice', '2', p_transaction_id => 'report', p_deliver_at => now() - interval '1 s');
    PERFORM queen.log_fire_timers_step_v1();
    PERFORM pg_temp.is(pg_temp.jobs_of(v_job, v_again), 'canceled, pending', 'a new job with the id and time of a canceled one');
END $$;

DO $$ -- compaction deletes the message of a timer before the group has received it
DECLARE
    v_job text;
BEGIN
    PERFORM queen.configure_queue_v1('compacted', '{"cleanupPolicy": "compact"}');
    v_job := queen.reference_v1('compacted', 'p', t.transaction_id, p_deliver_at => t.deliver_at)
    FROM queen.schedule_v2('compacted', '1', now() - interval '1 s', NULL, 'p', 'report', p_message_key => 'k') t;
    PERFORM queen.log_fire_timers_step_v1(), queen.push_v1('compacted', '2', 'p', p_key => 'k');
    PERFORM queen.log_compact_step_v1(pg_temp.partition_id('compacted'), 1000, now() + interval '1 day') FROM generate_series(1, 5);
    PERFORM pg_temp.run('compacted');
    PERFORM pg_temp.is(pg_temp.jobs_of(v_job, queen.reference_v1('compacted', 'p', 'report', 0)), 'unknown, unknown', 'it never ran');
END $$;

DO $$ -- what is recorded about a job goes when compaction deletes it, although an old key holds the log start
DECLARE
    v_id uuid;
    r record;
BEGIN
    PERFORM queen.configure_queue_v1('prices', '{"cleanupPolicy": "compact"}');
    PERFORM queen.adopt_task_v1('prices'), queen.define_job_queue_v1('prices', '{"ordered": true}');
    FOR i IN 0..9 LOOP
        PERFORM queen.schedule_v2('prices', '1', now() - interval '1 s', NULL, 'p', 'job-' || i, p_message_key => least(i, 1)::text);
        PERFORM queen.log_fire_timers_step_v1();
        PERFORM queen.cancel_job_v1(queen.reference_v1('prices', 'p', 'job-' || i, i)) WHERE i = 5;
        FOR r IN SELECT * FROM queen.pop_v1('prices') LOOP
            PERFORM queen.set_output_v1(r.partition_id, i, r.lease_id, to_json(i));
            PERFORM queen.ack_lease_v1(r.lease_id);
        END LOOP;
    END LOOP;
    v_id := pg_temp.partition_id('prices');
    PERFORM queen.log_compact_step_v1(v_id, 1000, now() + interval '1 day') FROM generate_series(1, 5);
    PERFORM pg_temp.is(concat_ws(' ',
        (SELECT count(*) FROM queen.log_outcomes WHERE partition_id = v_id),
        (SELECT count(*) FROM queen.log_timer_outcomes WHERE partition_id = v_id),
        (SELECT count(*) FROM queen.log_cancellations WHERE partition_id = v_id),
        (SELECT count(*) FROM queen.kv WHERE key LIKE 'output/' || v_id || '%')), '2 2 0 2', 'outcomes, timers, cancellations and outputs');
    PERFORM pg_temp.is(string_agg(concat_ws(' ', j.state, j.output), ', ' ORDER BY i), 'completed 0, unknown, unknown, completed 9', 'the jobs')
    FROM unnest('{0,4,5,9}'::int[]) i, queen.get_job_v2(queen.reference_v1('prices', 'p', 'job-' || i, i)) j;
END $$;

DO $$ -- a deleted job is listed with its dead letter, although a later run that replaced it has failed too
BEGIN
    PERFORM queen.configure_queue_v1('replaced', '{"retryLimit": 0}');
    FOR i IN 0..1 LOOP
        PERFORM queen.push_v1('replaced', '1', 'p');
        PERFORM queen.seek_consumer_group_v1('replaced', 'g', p_partition => 'p', p_offset => 0) WHERE i = 1;
        PERFORM queen.ack_v1(m.partition_id, ARRAY[m.transaction_id], m.lease_id, 'g', 'dlq')
        FROM queen.pop_v1('replaced', 1, 'g', p_conflation => true) m;
    END LOOP;
    UPDATE queen.log_partitions SET log_start = 1 WHERE id = pg_temp.partition_id('replaced');
    PERFORM pg_temp.is(json_array_length(queen.list_jobs_v1('replaced', 'dead_letter', 'g') -> 'jobs'), 2, 'listed jobs');
END $$;

DO $$ -- after a redrive a job has two messages, and neither runs once it is canceled
DECLARE
    v_job text;
    v_queue text;
BEGIN
    FOREACH v_queue IN ARRAY '{seek after,seek before}'::text[] LOOP
        v_job := queen.enqueue_v1(v_queue, '1', 'p');
        PERFORM queen.ack_v1(m.partition_id, ARRAY[m.transaction_id], m.lease_id, NULL, 'dlq') FROM queen.pop_v1(v_queue) m;
        PERFORM queen.replay_dead_letter_v1(j.dead_letter_id) FROM queen.get_job_v2(v_job) j;
        PERFORM pg_temp.old_seek(v_queue, NULL, 'p', 0) WHERE v_queue = 'seek before';
        PERFORM pg_temp.is(j.state, 'canceled', v_queue) FROM queen.cancel_job_v1(v_job) j;
        PERFORM pg_temp.old_seek(v_queue, NULL, 'p', 0);
        PERFORM pg_temp.is(count(*), 0, v_queue || ': deliveries') FROM queen.pop_v1(v_queue);
        PERFORM pg_temp.is(pg_temp.jobs_of(v_job), 'canceled', v_queue || ': the status');
    END LOOP;
END $$;

DO $$ -- the dead letter of another group does not decide the status of a task's job, even after retention
DECLARE
    v_job text;
BEGIN
    PERFORM queen.ensure_job_queue_v1('audited', '{}');
    v_job := queen.enqueue_v1('audited', '1', 'p');
    PERFORM pg_temp.run('audited');
    PERFORM queen.ack_v1(m.partition_id, ARRAY[m.transaction_id], m.lease_id, 'audit', 'dlq')
    FROM queen.pop_v1('audited', 1, 'audit', p_subscription_mode => 'all') m;
    PERFORM queen._retention_step(pg_temp.partition_id('audited'), queen._retention_rules('infinity')) FROM generate_series(1, 2);
    PERFORM pg_temp.is(j.state, 'dead_letter', 'for the other group') FROM queen.get_job_v2(v_job, 'audit') j;
    PERFORM pg_temp.is(pg_temp.jobs_of(v_job), 'unknown', 'for the task');
END $$;

DO $$ -- the reference of a deleted timer does not turn to another job with its id, or to that job's dead letter or redrive
DECLARE
    v_job text;
    v_other text;
    v_queue text;
    v_at timestamptz := date_trunc('milliseconds', now());
BEGIN
    FOREACH v_queue IN ARRAY '{then pushed,then spooled}'::text[] LOOP
        PERFORM queen.configure_queue_v1(v_queue, '{"dedupWindowSeconds": 0}');
        v_job := pg_temp.enqueue(v_queue, '1', '-2 minutes');
        PERFORM queen.log_fire_timers_step_v1();
        PERFORM pg_temp.run(v_queue);
        PERFORM queen._retention_step(pg_temp.partition_id(v_queue, 'Default'), queen._retention_rules('infinity')) FROM generate_series(1, 2);
        IF v_queue = 'then pushed' THEN
            v_other := pg_temp.enqueue(v_queue, '2', NULL);
        ELSE
            v_other := queen.reference_v1(v_queue, NULL, 'report', p_deliver_at => v_at);
            PERFORM queen.log_replay_spool_v1(gen_random_uuid(), 1, 0, 9, ARRAY[v_queue], '{Default}', '{1}', '{2}', '{report}',
                p_reference_times => ARRAY[v_at]);
        END IF;
        PERFORM queen.cancel_job_v1(v_job);
        PERFORM pg_temp.is(pg_temp.jobs_of(v_job, v_other), 'unknown, pending', v_queue || ': after canceling the deleted job');
        PERFORM queen.ack_v1(m.partition_id, ARRAY[m.transaction_id], m.lease_id, NULL, 'dlq') FROM queen.pop_v1(v_queue) m;
        PERFORM queen._retention_step(pg_temp.partition_id(v_queue, 'Default'), queen._retention_rules('infinity')) FROM generate_series(1, 2);
        PERFORM pg_temp.is(pg_temp.jobs_of(v_job, v_other), 'unknown, dead_letter', v_queue || ': after the other has failed');
        PERFORM queen.replay_dead_letter_v1(j.dead_letter_id) FROM queen.get_job_v2(v_other) j;
        PERFORM pg_temp.is(pg_temp.jobs_of(v_job, v_other), 'unknown, pending', v_queue || ': after its redrive');
    END LOOP;
END $$;

DO $$ -- a timer that is postponed and then cannot fire
DECLARE
    v_job text := queen.reference_v1('unfired', 'p', 'report', p_deliver_at => t.deliver_at)
        FROM queen.schedule_v2('unfired', '1', now() - interval '10 minutes', 'k', 'p', 'report') t;
BEGIN
    PERFORM queen.schedule_v2('unfired', '1', now(), 'k', 'p', 'report');
    PERFORM queen.configure_queue_v1('unfired');
    UPDATE queen.queues SET encryption_enabled = true WHERE name = 'unfired'; -- as if the timer had committed during the change
    PERFORM queen.log_fire_timers_step_v1(p_max_attempts => 1);
    PERFORM pg_temp.is(pg_temp.jobs_of(v_job), 'dead_letter', 'its first reference');
END $$;

DO $$ -- an older server that has lost the response to a push answers with the time of its own clock, which may be off
BEGIN
    PERFORM queen.enqueue_v1('skewed', '0', p_transaction_id => 'old');
    PERFORM queen.log_push_v1('{skewed}', '{Default}', '{3}', '{0,1,2}', '{old,NULL,report}', p_nonces => '{7}');
    PERFORM queen.log_find_pushes_v2('{skewed}', '{Default}', '{7}', 60);
    PERFORM pg_temp.is(string_agg(j."offset"::text, ' ' ORDER BY m."offset"), '0 0 1 1 2 2', 'a duplicate, a generated id and another')
    FROM queen.read_v1('skewed', 'Default', 0) m, unnest('{-50 minutes,4 minutes}'::interval[]) skew,
        queen.get_job_v2(queen.reference_v1('skewed', NULL, m.transaction_id, p_deliver_at => now() + skew)) j;
    UPDATE queen.system_state SET updated_at = now() - interval '1 hour';

    PERFORM queen.log_replay_spool_v1(gen_random_uuid(), 1, 0, 9, '{skewed}', '{Default}', '{1}', '{3}', '{spooled}');
    PERFORM pg_temp.is(pg_temp.jobs_of(queen.reference_v1('skewed', NULL, 'spooled', p_deliver_at => now() + skew)), 'pending', 'spooled: ' || skew)
    FROM unnest('{-1 day,4 minutes}'::interval[]) skew;
    DELETE FROM queen.system_state;
END $$;

DO $$ -- a spooled push had committed, and the search for its duplicates gives up before the statement timeout
DECLARE
    v_at timestamptz := date_trunc('milliseconds', now());
    v_jobs text[] := ARRAY(SELECT queen.reference_v1('late', NULL, id, p_deliver_at => v_at) FROM unnest('{generated,old}'::text[]) id);
BEGIN
    PERFORM queen.enqueue_v1('late', '0', p_transaction_id => 'old');
    PERFORM queen.log_push_v1('{late}', '{Default}', '{2}', '{0,1}', '{old,NULL}', p_nonces => '{7}');
    SET LOCAL statement_timeout = 1; -- does not cancel the statement that is running
    PERFORM pg_sleep(0.001), queen.log_find_pushes_v2('{late}', '{Default}', '{7}', 600, NULL, v_at, '{generated,old}');
    PERFORM pg_temp.is(pg_temp.jobs_of(VARIADIC v_jobs), 'pending, unknown', 'out of time');
    SET LOCAL statement_timeout = 0;
    PERFORM queen.log_find_pushes_v2('{late}', '{Default}', '{7}', 600, NULL, v_at, '{generated,old}');
    PERFORM pg_temp.is(pg_temp.jobs_of(VARIADIC v_jobs), 'pending, pending', 'in time');
END $$;

DO $$ -- earlier releases recorded nothing about such a push
DECLARE
    v_job text := queen.reference_v1('upgraded', NULL, 'report', p_deliver_at => now() - interval '1 minute');
BEGIN
    PERFORM pg_temp.enqueue('upgraded', '1', NULL);
    UPDATE queen.queues SET created_at = now() - interval '1 day' WHERE name = 'upgraded';
    UPDATE queen.schema_functions SET applied_at = clock_timestamp();
    PERFORM pg_temp.is(pg_temp.jobs_of(v_job), 'pending', 'a reference from before the upgrade');
    UPDATE queen.schema_functions SET applied_at = now() - interval '10 minutes';
    PERFORM pg_temp.is(pg_temp.jobs_of(v_job), 'unknown', 'a later one');
END $$;

DO $$ -- a conflating group gets the newest message that is not canceled, however many are, and whichever push stored them
BEGIN
    PERFORM queen.log_subscribe_v1('newest', 'g', 'all', p_conflation => true) FROM queen.configure_queue_v1('newest', '{}');
    PERFORM queen.push_many_v1('newest', array_agg(to_json(i)), array_agg('p'::text)) FROM generate_series(0, 1500) i;
    PERFORM queen.cancel_job_v1(queen.reference_v1('newest', 'p', m.transaction_id, m."offset")) FROM queen.read_v1('newest', 'p', 1500) m;
    INSERT INTO queen.log_cancellations (partition_id, "offset", queue_id, consumer_group, canceled_at)
    SELECT x.partition_id, i, x.queue_id, x.consumer_group, x.canceled_at FROM queen.log_cancellations x, generate_series(2, 1499) i
    WHERE x."offset" = 1500;
    PERFORM pg_temp.is(string_agg(m.payload::text, ' '), '1', 'the delivery') FROM queen.pop_v1('newest', 1, 'g', p_conflation => true) m;
END $$;

DO $$ -- a job keeps its attempts and its back-off when one that it has replaced is dead-lettered
DECLARE
    v_job text;
BEGIN
    PERFORM queen.configure_queue_v1('waits', '{"retryBackoffMs": 60000}'), queen.enqueue_v1('waits', '1', 'p');
    v_job := queen.enqueue_v1('waits', '2', 'p');
    PERFORM queen.ack_v1(m.partition_id, ARRAY[m.transaction_id], m.lease_id, 'g', 'failed')
    FROM queen.pop_v1('waits', 1, 'g', p_subscription_mode => 'all', p_conflation => true) m;
    PERFORM queen.dead_letter_message_v1('waits', 'g', 'p', 0);
    PERFORM pg_temp.is(concat_ws(' ', j.state, j.attempts, j.run_at > now()), 'retrying 1 t', 'the later job') FROM queen.get_job_v2(v_job, 'g') j;
END $$;

DO $$ -- a replaced job does not get the output of a later run of the message that replaced it
DECLARE
    v_job text := queen.enqueue_v1('rerun', '1', 'p');
    m record;
BEGIN
    PERFORM queen.enqueue_v1('rerun', '2', 'p');
    FOR i IN 1..2 LOOP
        SELECT * INTO STRICT m FROM queen.pop_v2('rerun', 1, 'g', p_subscription_mode => 'all', p_conflation => true);
        PERFORM queen.set_output_v1(m.partition_id, m."offset", m.lease_id, to_json(i), 'g');
        PERFORM queen.ack_lease_v1(m.lease_id, 'g');
        PERFORM pg_temp.is(concat_ws(' ', j.state, j.output), CASE i WHEN 1 THEN 'completed 1' ELSE 'completed' END, 'run ' || i)
        FROM queen.get_job_v2(v_job, 'g') j;
        PERFORM queen.seek_consumer_group_v1('rerun', 'g', p_partition => 'p', p_offset => 1);
    END LOOP;
END $$;

DO $$ -- a task runs every few months with the same id, and cleanup deletes its partition in between
DECLARE
    v_jobs text[];
    v_queue text;
    m record;
BEGIN
    FOREACH v_queue IN ARRAY '{rare,rare in order}'::text[] LOOP
        PERFORM queen.define_job_queue_v1(v_queue, jsonb_build_object('ordered', v_queue <> 'rare'));
        PERFORM queen.log_subscribe_v1(v_queue, '__QUEUE_MODE__', 'all');
        FOR i IN 1..3 LOOP
            v_jobs[i] := queen.enqueue_v1(v_queue, to_json(i), CASE WHEN v_queue = 'rare' THEN 'Default' ELSE 'p' END, 'report');
            PERFORM pg_temp.is(pg_temp.jobs_of(VARIADIC v_jobs[1:i]), repeat('unknown, ', i - 1) || 'pending', v_queue);
            PERFORM pg_temp.is((queen.count_jobs_v1(v_queue) ->> 'pending') || (queen.count_jobs_v1(v_queue) ->> 'completed'), '10', 'the counts');
            SELECT * INTO STRICT m FROM queen.log_claim_v1(v_queue, '__QUEUE_MODE__');
            PERFORM pg_temp.is(m.skipped IS NULL, true, 'no message is reported as missed');
            PERFORM queen.ack_lease_v1(m.lease_id);
            PERFORM pg_temp.is(pg_temp.jobs_of(v_jobs[i]), 'completed', v_queue);
            PERFORM pg_temp.is(count(*), 0, 'violations') FROM queen.verify_v1(v_queue);
            PERFORM queen._retention_step(m.partition_id, queen._retention_rules('infinity')) FROM generate_series(1, 2);
            PERFORM queen.log_cleanup_partitions_step_v1(p_now => now() + interval '90 days');
            PERFORM pg_temp.is(count(*), 0, 'partitions') FROM queen.log_partitions WHERE id = m.partition_id;
        END LOOP;
    END LOOP;

    v_jobs[4] := queen.enqueue_v1('source', '4');
    PERFORM queen.ack_v1(p.partition_id, ARRAY[p.transaction_id], p.lease_id, NULL, 'dlq') FROM queen.pop_v1('source') p;
    PERFORM queen.replay_dead_letter_v1(j.dead_letter_id, 'rare in order', 'p') FROM queen.get_job_v2(v_jobs[4]) j;
    PERFORM pg_temp.is(j."offset", 3, 'a redrive creates the partition') FROM queen.get_job_v2(v_jobs[4]) j;
END $$;
ROLLBACK;
