-- A job that meets the unique key of a running one which cannot do its work starts when that has ended.
BEGIN;
\ir ../lib/ack.sql
\ir ../lib/unordered.sql
\ir ../lib/enqueue.sql
DO $$
DECLARE
    q text;
    v_ending text;
    v_ran text;
    k jsonb := '[{"uniqueKey": "k"}]';
BEGIN
    FOREACH v_ending IN ARRAY '{failed,completed}'::text[] LOOP
        q := v_ending;
        PERFORM queen.define_job_queue_v1(q, '{}'), pg_temp.enqueue(q, 0, k), pg_temp.take(q);
        PERFORM queen.cancel_job_v1((pg_temp.job(q, 0)).reference);
        PERFORM pg_temp.is(pg_temp.enqueue(q, 1, k || k), '1 2=1', 'a job follows the canceled one');
        PERFORM pg_temp.pass('1 minute'), pg_temp.is(pg_temp.enqueue(q, 3, k), '3=1', 'it has the key');
        PERFORM pg_temp.is(pg_temp.take(q), '', 'the old handler is still running');
        PERFORM queen.cancel_job_v1((pg_temp.job(q, 1)).reference);
        PERFORM pg_temp.is(pg_temp.enqueue(q, 4, '[{"uniqueKey": "k", "transactionId": "x"}]'), '4', 'a second cancellation');
        PERFORM pg_temp.is(pg_temp.enqueue(q, 5, '[{"uniqueKey": "k", "transactionId": "x"}]'), '5=4', 'a repeated request');
        PERFORM pg_temp.pass('1 minute'), pg_temp.is(pg_temp.take(q), '', 'it still waits for the first');
        PERFORM pg_temp.end_job(q, 0, v_ending), pg_temp.pass('1 minute'), pg_temp.is(pg_temp.run_all(q), '4', q);
        PERFORM pg_temp.is((pg_temp.job(q, 4)).state, 'completed', 'its reference');
        PERFORM pg_temp.is(pg_temp.enqueue(q, 6, '[{"transactionId": "x"}]'), '6=?', 'its id');
    END LOOP;

    -- A job that has failed keeps its key until its expiry. After that it has yet to end, but cannot do the work of a duplicate.
    FOREACH q IN ARRAY ARRAY['{}', '{"ordered": true}'] LOOP
        PERFORM queen.define_job_queue_v1(q, q::jsonb), pg_temp.enqueue(q, 0, '[{"uniqueKey": "k", "expiresMs": 600000}]');
        PERFORM pg_temp.take(q), pg_temp.end_job(q, 0, 'failed');
        PERFORM pg_temp.is(pg_temp.enqueue(q, 1, k), '1=0', 'before the expiry'), pg_temp.pass('1 hour');
        PERFORM pg_temp.is(pg_temp.enqueue(q, 2, k), '2', 'after the expiry'), pg_temp.is(pg_temp.enqueue(q, 3, k), '3=2', q);
        PERFORM pg_temp.is(pg_temp.run_all(q), '', q), pg_temp.pass('1 minute'), pg_temp.is(pg_temp.run_all(q), '2', q);
        PERFORM pg_temp.is(pg_temp.job_states(q), 'dead_letter dead_letter completed completed', q);
    END LOOP;

    -- However its first attempt has ended, a job past its expiry does not take the place of a later request.
    FOR q, v_ending IN
        SELECT o || e, e FROM unnest(ARRAY['ordered ', 'unordered ']) o, unnest('{lost,retry,unstarted,postponed}'::text[]) e
    LOOP
        PERFORM queen.define_job_queue_v1(q, jsonb_build_object('ordered', q LIKE 'ordered%'));
        PERFORM pg_temp.enqueue(q, 0, '[{"partition": "p", "uniqueKey": "k", "expiresMs": 600000}]'), pg_temp.take(q);
        CASE v_ending
            WHEN 'lost' THEN NULL;
            WHEN 'postponed' THEN PERFORM pg_temp.postpone(q);
            ELSE PERFORM pg_temp.end_job(q, 0, v_ending);
        END CASE;
        PERFORM pg_temp.elapse(q, '1 hour'), pg_temp.pass('1 hour'), pg_temp.is(pg_temp.enqueue(q, 1, k), '1', q);
        v_ran := pg_temp.run_all(q);
        PERFORM pg_temp.pass('1 minute'), pg_temp.is(v_ran || pg_temp.run_all(q), '1', q);
    END LOOP;

    -- The same holds if it expires before the transaction of a duplicate commits.
    q := 'expires meanwhile';
    PERFORM queen.define_job_queue_v1(q, '{}'), pg_temp.enqueue(q, 0, '[{"uniqueKey": "k", "expiresMs": 600000}]');
    PERFORM pg_temp.take(q), pg_temp.end_job(q, 0, 'failed');
    UPDATE queen.unique_keys SET taken_by = NULL; -- as if another transaction had enqueued it
    PERFORM pg_temp.is(pg_temp.enqueue(q, 1, k), '1=0', q), pg_temp.pass('1 hour');
    PERFORM pg_temp.is(pg_temp.run_all(q), '', q), pg_temp.pass('1 minute'), pg_temp.is(pg_temp.run_all(q), '1', q);

    -- A delayed job waits for both its time and the old handler, even after it has been moved. Other jobs of the call do not wait.
    q := 'delayed';
    PERFORM queen.define_job_queue_v1(q, '{}'), pg_temp.enqueue(q, 0, k), pg_temp.take(q);
    PERFORM queen.cancel_job_v1((pg_temp.job(q, 0)).reference);
    PERFORM pg_temp.is(pg_temp.enqueue(q, 1, '[{"uniqueKey": "k", "transactionId": "x", "delayMs": 60000}, {"uniqueKey": "l"}, {}]'), '1 2 3', q);
    PERFORM pg_temp.pass('2 minutes'), pg_temp.is(pg_temp.run_all(q), '2 3', q);
    PERFORM pg_temp.enqueue(q, 4, '[{"uniqueKey": "k", "transactionId": "x"}]'), pg_temp.pass('2 minutes'), pg_temp.is(pg_temp.take(q), '', 'moved');
    PERFORM pg_temp.end_job(q, 0, 'failed'), pg_temp.pass('2 minutes'), pg_temp.is(pg_temp.run_all(q), '4', q);
    PERFORM pg_temp.is(pg_temp.job_states(q), 'canceled completed completed completed completed', q);

    -- With one_run_per, a run follows each request, even if the running job has another partition key. A later request replaces it.
    q := 'two keys';
    PERFORM queen.define_job_queue_v1(q, '{"ordered": true, "conflation": true}');
    PERFORM pg_temp.enqueue(q, 0, '[{"uniqueKey": "k", "partition": "a"}]'), pg_temp.take(q);
    PERFORM pg_temp.is(pg_temp.enqueue(q, 1, '[{"uniqueKey": "k", "partition": "b"}]'), '1', q), pg_temp.pass('1 minute');
    PERFORM pg_temp.is(pg_temp.take(q), '', q), pg_temp.end_job(q, 0), pg_temp.pass('1 minute'), pg_temp.is(pg_temp.take(q), '1', q);
    PERFORM pg_temp.is(pg_temp.enqueue(q, 2, '[{"uniqueKey": "k", "partition": "a"}]'), '2', q);
    PERFORM pg_temp.is(pg_temp.enqueue(q, 3, '[{"uniqueKey": "l", "partition": "a"}]'), '3', q), pg_temp.is(pg_temp.run_all(q), '3', q);
    PERFORM pg_temp.end_job(q, 1), pg_temp.pass('1 minute'), pg_temp.is(pg_temp.run_all(q), '', 'the last request has run last');
    PERFORM pg_temp.is(pg_temp.job_states(q), 'completed completed completed completed', q);

    -- So does a time of a schedule, which is skipped only while a job waits.
    PERFORM queen.set_schedule_v1(q, 's', '@yearly', '4', p_partition => 'a', p_unique_key => 'k');
    PERFORM queen.fire_schedule_v1(q, 's');
    PERFORM pg_temp.pass('1 minute'), pg_temp.is(pg_temp.take(q), '4', 'a schedule');
    UPDATE queen.schedules SET next_at = date_trunc('second', now()), fire_at = now();
    PERFORM pg_temp.pass('1 minute'), pg_temp.end_job(q, 4), pg_temp.pass('1 minute');
    PERFORM pg_temp.is(pg_temp.run_all(q), '4', 'a time during a run');
END $$;
ROLLBACK;
