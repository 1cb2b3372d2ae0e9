-- With one_run_per or a debounce key, a run follows the last request, and an earlier request never displaces a later one.
BEGIN;
\ir ../lib/ack.sql
\ir ../lib/unordered.sql
\ir ../lib/enqueue.sql
DO $$ -- a request during the run of a unique job
DECLARE
    q text;
    k jsonb := '{"uniqueKey": "k", "partition": "p"}';
    v_debounced jsonb := jsonb_build_array(k || '{"debounceKey": "d", "delayMs": 60000}');
BEGIN
    PERFORM queen.define_job_queue_v1('latest', '{"ordered": true, "conflation": true}');
    PERFORM pg_temp.enqueue('latest', 1, jsonb_build_array(k)), pg_temp.take('latest');
    PERFORM pg_temp.is(pg_temp.enqueue('latest', 2, jsonb_build_array(k, k)), '2 3=2', 'one job waits');
    PERFORM pg_temp.is(pg_temp.take('latest'), '', 'not beside the running job'), pg_temp.end_job('latest', 1);
    PERFORM pg_temp.is(pg_temp.run_all('latest'), '2', 'it follows');

    FOREACH q IN ARRAY ARRAY['{}', '{"ordered": true}'] LOOP
        PERFORM queen.define_job_queue_v1(q, q::jsonb), pg_temp.enqueue(q, 1, jsonb_build_array(k || '{"partition": "other"}')), pg_temp.take(q);
        PERFORM pg_temp.is(pg_temp.enqueue(q, 2, v_debounced), '2', q), pg_temp.enqueue(q, 3, v_debounced), pg_temp.pass('2 minutes');
        PERFORM pg_temp.is(pg_temp.take(q), '', q || ': not beside the running job');
        PERFORM pg_temp.end_job(q, 1, 'failed'), pg_temp.pass('2 minutes'), pg_temp.is(pg_temp.take(q), '1', q || ': nor beside its retry');
        PERFORM queen.cancel_job_v1((pg_temp.job(q, 3)).reference);
        UPDATE queen.unique_keys SET check_at = now() - interval '1 second';
        PERFORM queen.log_forget_groups_step_v1();
        PERFORM pg_temp.is(pg_temp.enqueue(q, 4, jsonb_build_array(k)), '4=1', q || ': the running job still has the key');
        PERFORM pg_temp.is(pg_temp.enqueue(q, 5, v_debounced), '5', q), pg_temp.end_job(q, 1), pg_temp.pass('2 minutes');
        PERFORM pg_temp.is(pg_temp.run_all(q), '5', q || ': it follows');
    END LOOP;

    -- The dead letter of the earlier job has no part in the key any more.
    PERFORM queen.define_job_queue_v1('failed'), pg_temp.enqueue('failed', 1, jsonb_build_array(k)), pg_temp.take('failed');
    PERFORM pg_temp.enqueue('failed', 2, v_debounced), pg_temp.end_job('failed', 1, 'dlq'), queen.delete_dead_letters_v1('failed');
    PERFORM pg_temp.is(pg_temp.enqueue('failed', 3, jsonb_build_array(k)), '3=2', 'after the deletion of a dead letter');
    PERFORM pg_temp.pass('2 minutes'), pg_temp.is(pg_temp.run_all('failed'), '2', 'it follows a failure');

    -- The worker may have begun the second job of an ordered batch before it acknowledges the first.
    PERFORM pg_temp.enqueue(q, 6, jsonb_build_array('{"partition": "p"}'::jsonb, k)), pg_temp.is(pg_temp.take(q), '6 7', 'one batch');
    PERFORM pg_temp.is(pg_temp.enqueue(q, 8, v_debounced), '8', 'a job of a leased batch');
END $$;

DO $$ -- a delayed job that is due after a later request
DECLARE
    c_now CONSTANT jsonb := '[{"partition": "p"}]';
    c_debounced CONSTANT jsonb := '[{"partition": "p", "debounceKey": "d", "delayMs": 60000}]';
    c_delayed CONSTANT jsonb := '[{"partition": "p", "delayMs": 60000}]';
BEGIN
    PERFORM queen.define_job_queue_v1(q, '{"ordered": true, "conflation": true}') FROM unnest('{backlog,idle,canceled,together,delayed}'::text[]) q;
    PERFORM pg_temp.enqueue(q, 1, c_debounced), pg_temp.enqueue(q, 2, c_now) FROM unnest('{backlog,idle,canceled}'::text[]) q;
    PERFORM pg_temp.is(pg_temp.run_all('idle'), '2', 'idle');
    PERFORM queen.cancel_job_v1((pg_temp.job('canceled', 2)).reference);
    PERFORM pg_temp.enqueue('together', 1, c_debounced), pg_temp.enqueue('together', 2, '[{"partition": "p", "delayMs": 30000}]');
    PERFORM pg_temp.enqueue('delayed', 1, c_now), pg_temp.enqueue('delayed', 2, c_delayed || c_delayed), pg_temp.enqueue('delayed', 4, c_now);
    PERFORM pg_temp.pass('2 minutes'), pg_temp.pass('0');
    PERFORM pg_temp.is(pg_temp.run_all(q), runs, q), pg_temp.is(pg_temp.job_states(q), states, q)
    FROM (VALUES ('backlog', '2', 'completed completed'), ('idle', '', 'completed completed'), ('canceled', '1', 'completed canceled'),
        ('together', '2', 'completed completed'), ('delayed', '4|3', 'completed completed completed completed')) c (q, runs, states);

    -- Canceling a job that has been replaced leaves the later request alone.
    PERFORM queen.define_job_queue_v1('withdrawn', '{"ordered": true, "conflation": true}');
    PERFORM pg_temp.enqueue('withdrawn', 1, c_debounced), pg_temp.enqueue('withdrawn', 2, c_now), pg_temp.pass('2 minutes');
    PERFORM pg_temp.is(j.state, 'canceled', 'the replaced job') FROM queen.cancel_job_v1((pg_temp.job('withdrawn', 1)).reference) j;
    PERFORM pg_temp.is(pg_temp.run_all('withdrawn'), '2', 'the later request'), pg_temp.is(pg_temp.job_states('withdrawn'), 'canceled completed', 'both');
    PERFORM pg_temp.is(j.state, 'completed', 'after the run') FROM queen.cancel_job_v1((pg_temp.job('idle', 1)).reference) j;

    -- After the clock has stepped back, an earlier job has the later time.
    UPDATE queen.log_segments SET created_at = created_at + interval '1 minute';
    UPDATE queen.log_partitions SET last_stamp = last_stamp + interval '1 minute';
    PERFORM queen.log_enqueue_v2('idle', '{3}', c_debounced, false, NULL, NULL, NULL);
    PERFORM pg_temp.enqueue('backlog', 3, c_debounced), pg_temp.pass('2 minutes');
    PERFORM pg_temp.is(pg_temp.run_all(q), '3', q || ' after a step of the clock') FROM unnest('{idle,backlog}'::text[]) q;

    -- The unique key of a replaced job does not make a later request for its payload a duplicate of the other payload.
    PERFORM queen.define_job_queue_v1('unique', '{"ordered": true, "conflation": true}');
    PERFORM pg_temp.enqueue('unique', 1, jsonb_build_array(c_debounced -> 0 || '{"uniqueKey": "on"}'));
    PERFORM pg_temp.enqueue('unique', 2, '[{"partition": "p", "uniqueKey": "off"}]'), pg_temp.pass('2 minutes');
    PERFORM pg_temp.is(pg_temp.enqueue('unique', 3, '[{"partition": "p", "uniqueKey": "on"}]'), '3', 'on, off and on');
END $$;
ROLLBACK;
