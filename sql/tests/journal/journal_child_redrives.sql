-- Which children run again with their parent, and which a bulk redrive leaves out.
BEGIN;
\ir ../lib/ack.sql
\ir ../lib/unordered.sql
\ir ../lib/refusal.sql
\ir ../lib/enqueue.sql
\ir ../lib/journal.sql
\ir ../lib/rewind.sql
-- Makes dead letters of job 0 of a task, its child and its grandchild. Only the first can catch the failure.
CREATE FUNCTION pg_temp.fail_family(q text, p_catches boolean) RETURNS text LANGUAGE plpgsql AS $$
DECLARE
    v_ref text := pg_temp.start(q);
BEGIN
    PERFORM pg_temp.spawn(q, q || ' child', '{1}'), pg_temp.take(q || ' child'), pg_temp.spawn(q || ' child', q || ' grandchild', '{2}', p_n => 1);
    PERFORM pg_temp.take(q || ' grandchild'), pg_temp.end_job(q || ' grandchild', 2, 'dlq');
    PERFORM pg_temp.fail_parent(q || ' child', p_n => 1), pg_temp.fail_parent(q, p_catches);
    RETURN v_ref;
END $$;

-- The redrive of a wait reaches every depth, and each parent waits for its child even before any check.
DO $$
DECLARE
    v_ref text := pg_temp.fail_family('deep', false);
BEGIN
    PERFORM pg_temp.redrive(v_ref), pg_temp.take('deep'), pg_temp.is(pg_temp.await('deep', 'child_wait', 'parts'), 'waiting', 'parent');
    PERFORM pg_temp.run_checks(), pg_temp.is(pg_temp.take('deep'), '', 'not woken'), pg_temp.is(pg_temp.take('deep child'), '1', 'child');
    PERFORM pg_temp.is(pg_temp.await('deep child', 'child_wait', 'parts', p_n => 1), 'waiting', 'child');
    PERFORM pg_temp.is(pg_temp.run_all('deep grandchild'), '2', 'grandchild'), pg_temp.run_checks(), pg_temp.is(pg_temp.run_all('deep child'), '1', 'child');
    PERFORM pg_temp.run_checks(), pg_temp.is(pg_temp.take('deep'), '0', 'woken');
    PERFORM pg_temp.is(pg_temp.await('deep', 'child_wait', 'parts'), 'completed {"completed" : 1, "failed" : 0}', 'result');
END $$;

-- An expired child is enqueued again, even after the time of retention. A canceled one is not.
DO $$
DECLARE
    v_ref text := pg_temp.start('mixed');
BEGIN
    PERFORM pg_temp.spawn('mixed', 'brief', '{1}', '{"expiresMs": 60000}', p_last => false);
    PERFORM pg_temp.spawn('mixed', 'brief', '{2}', '{"expiresMs": 60000, "delayMs": 120000}', 1, false), pg_temp.spawn('mixed', 'brief', '{3}', '{}', 2);
    PERFORM pg_temp.cancel_job(pg_temp.child(v_ref, 2)), pg_temp.pass('1 hour'), pg_temp.run_all('brief'), pg_temp.fail_parent('mixed');
    PERFORM pg_temp.is(pg_temp.children(v_ref), 'canceled canceled canceled', 'failed'), pg_temp.retain('brief'), pg_temp.run_checks();
    PERFORM pg_temp.redrive(v_ref), pg_temp.take('mixed'), pg_temp.is(pg_temp.await('mixed', 'child_wait', 'parts'), 'waiting', 'parent');
    PERFORM pg_temp.run_checks(), pg_temp.is(pg_temp.children(v_ref), 'unfinished unfinished canceled', 'enqueued');
    PERFORM pg_temp.pass('1 hour'), pg_temp.is(pg_temp.take('brief'), '1 2', 'they do not expire again');
    PERFORM pg_temp.return('brief', 1, '10'), pg_temp.return('brief', 2, '20'), pg_temp.run_checks(), pg_temp.take('mixed');
    PERFORM pg_temp.is(pg_temp.await('mixed', 'child_wait', 'parts'), 'completed {"completed" : 2, "failed" : 1}', 'counts');
    PERFORM pg_temp.is(pg_temp.children(v_ref), 'completed=10 completed=20 canceled', 'outputs');
    PERFORM pg_temp.is((SELECT count(*) FROM queen.list_dead_letters_v1('brief')), 0::bigint, 'dead letters');
END $$;

-- Items with the same id go on sharing their child when that is enqueued again.
DO $$
DECLARE
    v_ref text := pg_temp.start('twins');
BEGIN
    PERFORM pg_temp.spawn('twins', 'twin', '{1,1}', '{"expiresMs": 60000, "transactionId": "a"}'), pg_temp.pass('1 hour'), pg_temp.run_all('twin');
    PERFORM pg_temp.fail_parent('twins'), pg_temp.redrive(v_ref), pg_temp.run_checks();
    PERFORM pg_temp.is((SELECT count(*) FROM queen.jobs j WHERE j.task = 'twin' AND j.state = 'pending'), 1::bigint, 'jobs');
    PERFORM pg_temp.take('twin'), pg_temp.return('twin', 1, '10'), pg_temp.run_checks(), pg_temp.take('twins');
    PERFORM pg_temp.is(pg_temp.await('twins', 'child_wait', 'parts'), 'completed {"completed" : 2, "failed" : 0}', 'counts');
END $$;

-- A child whose unique key is taken runs when that is free, and none runs for a parent that has been canceled meanwhile.
DO $$
DECLARE
    q text;
    v_ref text;
BEGIN
    FOREACH q IN ARRAY '{patient,canceled}'::text[] LOOP
        v_ref := pg_temp.start(q);
        PERFORM pg_temp.spawn(q, q || ' child', '{1}', '{"uniqueKey": "k"}'), pg_temp.pass('1 second'), pg_temp.take(q || ' child');
        PERFORM pg_temp.end_job(q || ' child', 1, 'dlq'), pg_temp.fail_parent(q), pg_temp.enqueue(q || ' child', 2, '[{"uniqueKey": "k"}]');
        PERFORM pg_temp.redrive(v_ref), pg_temp.run_checks(), pg_temp.take(q), pg_temp.is(pg_temp.await(q, 'child_wait', 'parts'), 'waiting', q);
        PERFORM pg_temp.cancel_job(v_ref) WHERE q = 'canceled';
        PERFORM pg_temp.is(pg_temp.run_all(q || ' child'), '2', q), pg_temp.run_checks();
        PERFORM pg_temp.is(pg_temp.run_all(q || ' child'), CASE q WHEN 'patient' THEN '1' ELSE '' END, q);
    END LOOP;
    PERFORM pg_temp.is(queen.redrive_jobs_step_v1('{"task": "canceled child"}') ->> 'kept', '1', 'the child of a canceled parent');
END $$;

-- A child that runs again follows its parent's cancellation, although an earlier one has passed it.
DO $$
DECLARE
    v_ref text := pg_temp.start('twice');
BEGIN
    PERFORM pg_temp.spawn('twice', 'again', '{1}'), pg_temp.take('again'), pg_temp.end_job('again', 1, 'dlq'), pg_temp.fail_parent('twice');
    PERFORM pg_temp.cancel_job(v_ref), pg_temp.run_checks(), pg_temp.redrive(v_ref), pg_temp.run_checks();
    PERFORM pg_temp.is(pg_temp.children(v_ref), 'unfinished', 'redriven'), pg_temp.cancel_job(v_ref), pg_temp.run_checks();
    PERFORM pg_temp.is(pg_temp.children(v_ref), 'canceled', 'canceled');
END $$;

-- A bulk redrive leaves out the descendants whose failure is caught, also when the parent has been deleted.
DO $$
DECLARE
    v_ref text := pg_temp.fail_family('refunded', true);
    q text;
    v_step json;
BEGIN
    FOR i IN 1..2 LOOP
        FOREACH q IN ARRAY '{refunded child,refunded grandchild}'::text[] LOOP
            v_step := queen.redrive_jobs_step_v1(jsonb_build_object('task', q));
            ASSERT v_step ->> 'changed' = '0' AND v_step ->> 'kept' = '1' AND v_step ->> 'reason' LIKE 'its parent has continued%', v_step;
            PERFORM pg_temp.is((SELECT r.result FROM queen.redrive_dead_letters_step_v1(q, p_dry_run => d) r), 'caught', q) FROM unnest('{t,f}'::boolean[]) d;
        END LOOP;
        EXIT WHEN i = 2;
        PERFORM pg_temp.redrive(v_ref), pg_temp.run_checks(), pg_temp.is(pg_temp.take('refunded child'), '', 'the redrive of the parent');
        PERFORM pg_temp.run_all('refunded'), pg_temp.run_checks(), pg_temp.retain('refunded'), pg_temp.run_checks();
        PERFORM pg_temp.is((SELECT j.state FROM queen.get_job_v2(v_ref) j), 'unknown', 'deleted');
    END LOOP;
    PERFORM pg_temp.is(queen.redrive_jobs_step_v1('{"task": "refunded child", "includeCaught": true}') ->> 'changed', '1', 'includeCaught');
    PERFORM pg_temp.is(pg_temp.refusal('SELECT queen.cancel_jobs_step_v1(''{"all": true, "includeCaught": true}'')'),
        'QN400 includeCaught includeCaught applies only to a redrive', 'cancel');
END $$;

-- It includes the children of a parent that has failed with them, or has never waited for them.
DO $$
BEGIN
    PERFORM pg_temp.fail_family('failed', false);
    PERFORM pg_temp.is(queen.redrive_jobs_step_v1('{"task": "failed grandchild"}') ->> 'changed', '1', 'uncaught');
    PERFORM pg_temp.start('careless'), pg_temp.spawn('careless', 'mail', '{1}'), pg_temp.end_job('careless', 0), pg_temp.take('mail');
    PERFORM pg_temp.end_job('mail', 1, 'dlq'), pg_temp.run_checks(), pg_temp.retain('careless'), pg_temp.run_checks();
    PERFORM pg_temp.is(queen.redrive_jobs_step_v1('{"task": "mail"}') ->> 'changed', '1', 'not awaited');
END $$;

-- A rewind to before a wait redrives the children whose failure was caught, and keeps the results of the others.
DO $$
DECLARE
    v_ref text := pg_temp.start('saga');
BEGIN
    PERFORM pg_temp.spawn('saga', 'car', '{1,2}'), pg_temp.step('saga', 'hotel'), pg_temp.take('car'), pg_temp.return('car', 1, '10');
    PERFORM pg_temp.end_job('car', 2, 'dlq'), pg_temp.fail_parent('saga', true), pg_temp.is(pg_temp.rewind(v_ref, 'hotel'), 'parts|hotel parts refund', 'saga');
    PERFORM pg_temp.run_checks(), pg_temp.is(pg_temp.run_all('car'), '2', 'car'), pg_temp.run_checks();
    PERFORM pg_temp.is(pg_temp.children(v_ref), 'completed=10 completed=null', 'children');
END $$;
ROLLBACK;
