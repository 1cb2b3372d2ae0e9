-- On a task with one_run_per, only a newer request with the same key replaces a job.
BEGIN;
\ir ../lib/ack.sql
\ir ../lib/unordered.sql
\ir ../lib/refusal.sql
\ir ../lib/enqueue.sql
SELECT FROM unnest('{keyless,redriven,unique,delayed,postponed,foreign}'::text[]) q, queen.define_job_queue_v1(q, '{"ordered": true, "conflation": true}');
CREATE FUNCTION pg_temp.redrive(p_n integer) RETURNS text LANGUAGE sql AS $$
    SELECT result FROM queen.replay_dead_letter_v1((pg_temp.job('redriven', p_n)).dead_letter_id)
$$;

DO $$
DECLARE
    q text := 'keyless';
BEGIN
    PERFORM pg_temp.enqueue(q, 0, '[{}, {}, {}, {}, {"delayMs": 60000}]');
    PERFORM queen.cancel_job_v1((pg_temp.job(q, 2)).reference);
    PERFORM pg_temp.is(pg_temp.take(q), '0', q), pg_temp.end_job(q, 0, 'failed'), pg_temp.pass('2 minutes');
    PERFORM pg_temp.is(pg_temp.job_states(q), 'retrying pending canceled pending pending', q);
    PERFORM pg_temp.is(pg_temp.run_all(q), '0|1|3|4', q);
    PERFORM pg_temp.is((SELECT payload::text FROM queen.pop_v1(q, 10, 'other', p_conflation => true)), '4', 'another conflating group');
    PERFORM queen.push_many_v1('plain', '{1,2}');
    PERFORM pg_temp.is((SELECT payload::text FROM queen.pop_v1('plain', 10, 'tasks', p_conflation => true)), '2', 'a queue without a task');
END $$;

DO $$
DECLARE
    q text := 'redriven';
    k jsonb := '[{"partition": "p"}]';
BEGIN
    PERFORM pg_temp.enqueue(q, 1, k), pg_temp.take(q), pg_temp.end_job(q, 1, 'dlq'), pg_temp.enqueue(q, 2, k);
    PERFORM pg_temp.is(pg_temp.redrive(1), 'duplicate', 'the newer job waits');
    PERFORM pg_temp.is(pg_temp.take(q), '2', q), pg_temp.end_job(q, 2, 'dlq');
    PERFORM pg_temp.is(pg_temp.redrive(1), 'moved', 'the newer job has failed'), pg_temp.take(q), pg_temp.end_job(q, 1, 'dlq');
    PERFORM pg_temp.is((SELECT string_agg(r.result, ' ') FROM queen.redrive_dead_letters_step_v1(q) r), 'moved duplicate', 'the older job has failed last');
    PERFORM pg_temp.is(pg_temp.run_all(q), '2', q);
    PERFORM pg_temp.is((SELECT r.result FROM queen.redrive_dead_letters_step_v1(q) r), 'duplicate', 'the newer job has completed');
    PERFORM pg_temp.is(pg_temp.redrive(1), 'moved', 'an operator asks for this very job');
END $$;

DO $$
DECLARE
    q text := 'unique';
    v_on jsonb := '{"partition": "a/b", "uniqueKey": "on"}';
    v_off jsonb := '{"partition": "a/b", "uniqueKey": "off"}';
    v_options jsonb;
    v_results text[] := '{}';
BEGIN
    PERFORM pg_temp.is(pg_temp.enqueue(q, 0, jsonb_build_array(v_on, v_off, v_on, v_on)), '0 1 2 3=2', 'one call');
    PERFORM pg_temp.is(pg_temp.take(q), '2', q), pg_temp.is(pg_temp.enqueue(q, 4, jsonb_build_array(v_on)), '4', 'a request follows a running job');
    PERFORM pg_temp.is(pg_temp.enqueue(q, 5, jsonb_build_array(v_off, v_on)), '5 6', 'another job comes between');
    PERFORM pg_temp.end_job(q, 2), pg_temp.is(pg_temp.run_all(q), '6', q);
    FOREACH v_options IN ARRAY ARRAY[v_on, v_on, v_off, v_on, v_on] LOOP
        v_results := v_results || pg_temp.enqueue('delayed', cardinality(v_results), jsonb_build_array(v_options || '{"delayMs": 60000}'));
    END LOOP;
    PERFORM pg_temp.is(array_to_string(v_results, ' '), '0 1=0 2 3 4=3', 'delayed jobs');
    PERFORM pg_temp.pass('2 minutes'), pg_temp.is(pg_temp.run_all('delayed'), '3', 'delayed jobs');
    v_options := '{"delayMs": 60000, "transactionId": "draft"}';
    PERFORM pg_temp.enqueue('delayed', 5, jsonb_build_array(v_on, v_off || v_options));
    PERFORM pg_temp.is(pg_temp.enqueue('delayed', 7, jsonb_build_array(v_on || v_options)), '7=5', 'the job between them is replaced');
    PERFORM pg_temp.pass('2 minutes'), pg_temp.is(pg_temp.run_all('delayed'), '5', 'the job between them is replaced');
END $$;

DO $$
DECLARE
    q text := 'postponed';
BEGIN
    PERFORM pg_temp.enqueue(q, 1, '[{"partition": "p"}, {"partition": "p"}]'), pg_temp.take(q);
    PERFORM pg_temp.postpone(q);
    PERFORM pg_temp.is(pg_temp.job_states(q), 'retrying retrying', q);
    PERFORM queen.retry_job_v1((pg_temp.job(q, 2)).reference);
    PERFORM pg_temp.is(pg_temp.run_all(q), '2', q);
END $$;

-- A job that replaces a failing one has all of its own attempts. One that is canceled gives the failing job no more.
DO $$
DECLARE
    q text;
    k jsonb := '[{"partition": "p"}]';
    v_attempts text;
BEGIN
    FOREACH q IN ARRAY '{replaced,canceled}'::text[] LOOP
        PERFORM queen.define_job_queue_v1(q, '{"ordered": true, "conflation": true, "retryLimit": 2}'), pg_temp.enqueue(q, 1, k);
        PERFORM pg_temp.take(q), pg_temp.end_job(q, 1, 'failed'), pg_temp.pass('1 hour') FROM generate_series(1, 2);
        PERFORM pg_temp.enqueue(q, 2, k);
        PERFORM queen.cancel_job_v1((pg_temp.job(q, 2)).reference) WHERE q = 'canceled';
        v_attempts := NULL;
        FOR i IN 1..4 LOOP
            SELECT concat_ws(' ', v_attempts, max(n || ':' || (pg_temp.job(q, n::integer)).attempts || pg_temp.end_job(q, n::integer, 'failed')))
            INTO v_attempts FROM string_to_table(pg_temp.take(q), ' ') n;
            PERFORM pg_temp.pass('1 hour');
        END LOOP;
        PERFORM pg_temp.is(v_attempts, CASE q WHEN 'replaced' THEN '2:1 2:2 2:3' ELSE '1:3' END, q);
    END LOOP;
    q := 'started';
    PERFORM queen.define_job_queue_v1(q, '{"ordered": true, "conflation": true}'), pg_temp.enqueue(q, 1, '[{"partition": "p", "expiresMs": 7200000}]');
    PERFORM pg_temp.take(q), pg_temp.end_job(q, 1, 'failed'), pg_temp.pass('1 hour'), pg_temp.enqueue(q, 2, k), pg_temp.take(q);
    PERFORM pg_temp.postpone(q), pg_temp.pass('2 hours');
    PERFORM pg_temp.is((pg_temp.job(q, 1)).state, 'retrying', 'the replaced job has started, and does not expire');
END $$;

-- Canceling a failed job ends its back-off, unless it has replaced a job, which has failed with it.
DO $$
DECLARE
    q text := 'alone';
    k jsonb := '[{"partition": "p"}]';
BEGIN
    PERFORM queen.define_job_queue_v1(name, '{"ordered": true, "conflation": true, "retryBackoffMs": 600000}')
    FROM unnest('{alone,retried,waited}'::text[]) name;
    PERFORM pg_temp.enqueue(q, 1, k), pg_temp.take(q), pg_temp.end_job(q, 1, 'failed'), pg_temp.enqueue(q, 2, k);
    PERFORM queen.cancel_job_v1((pg_temp.job(q, 1)).reference);
    SET CONSTRAINTS ALL IMMEDIATE;
    PERFORM pg_temp.is(pg_temp.take(q), '2', q);
    FOREACH q IN ARRAY '{retried,waited}'::text[] LOOP
        PERFORM pg_temp.enqueue(q, 1, k || k), pg_temp.take(q), pg_temp.end_job(q, 2, 'failed');
        PERFORM queen.cancel_job_v1((pg_temp.job(q, 2)).reference);
        PERFORM pg_temp.is(pg_temp.job_states(q), 'retrying canceled', q);
        ASSERT (pg_temp.job(q, 1)).run_at > clock_timestamp() AND coalesce(pg_temp.take(q), '') = '', q;
        PERFORM queen.retry_job_v1((pg_temp.job(q, 1)).reference) WHERE q = 'retried';
        PERFORM pg_temp.pass('1 hour') WHERE q = 'waited';
        PERFORM pg_temp.is(pg_temp.take(q), '1', q);
    END LOOP;
    SET CONSTRAINTS ALL DEFERRED;
END $$;

-- In other conflating groups, a newer message inherits the attempts.
DO $$
DECLARE
    r record;
BEGIN
    PERFORM queen.define_job_queue_v1('watched', '{"ordered": true, "conflation": true, "retryLimit": 1}');
    PERFORM queen.configure_queue_v1('events', '{"retryLimit": 1}');
    FOR r IN SELECT * FROM (VALUES ('watched', 'other'), ('events', 'tasks')) v (queue, consumers), generate_series(1, 2) n ORDER BY n LOOP
        PERFORM queen.push_v1(r.queue, to_json(r.n), 'p'), pg_temp.pass('1 hour');
        ASSERT (SELECT a.dlq FROM queen.pop_v2(r.queue, 1, r.consumers, p_conflation => true, p_subscription_mode => 'all') p,
            queen.ack_v1(p.partition_id, ARRAY[p.transaction_id], p.lease_id, r.consumers, 'failed') a) = (r.n = 2), r;
    END LOOP;
END $$;

-- A deployment cannot add or remove one_run_per. Its producers lose no job, and the remedy in the error runs each once.
DO $$
DECLARE
    c_definitions CONSTANT jsonb := '[{"jobs": {"unique": true}}, {"ordered": true, "conflation": true}]';
    q text;
BEGIN
    FOR i IN 0..1 LOOP
        q := 'changed-' || i;
        PERFORM queen.define_job_queue_v1(q, c_definitions -> i);
        ASSERT pg_temp.refusal(format('SELECT queen.define_job_queue_v1(%L, %L)', q, c_definitions -> (1 - i))) LIKE 'QN409 %one_run_per%new name%';
        PERFORM queen.define_job_queue_v1(q || '-new', c_definitions -> (1 - i)), queen.define_job_queue_v1(q, c_definitions -> i);
        PERFORM queen.enqueue_v2(u.name, to_json(u.n), '[{"partition": "p"}, {"unique": true}]'::jsonb -> i, c_definitions -> (1 - i))
        FROM unnest(ARRAY[q, q || '-new']) WITH ORDINALITY u (name, n);
        PERFORM pg_temp.is(pg_temp.run_all(q), '1', q), pg_temp.is(pg_temp.run_all(q || '-new'), '2', q);
    END LOOP;
END $$;

-- A worker in another language needs only the name of the group.
DO $$
BEGIN
    PERFORM pg_temp.enqueue('foreign', 1, '[{"partition": "p"}, {"partition": "p"}]');
    PERFORM pg_temp.is((SELECT payload::text FROM queen.pop_v1('foreign', 10, 'tasks')), '2', 'the definition decides about conflation');
END $$;
ROLLBACK;
