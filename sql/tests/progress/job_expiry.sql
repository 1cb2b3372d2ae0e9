-- A job that has not started by its time never starts. job_late_attempts.sql tests those that have started.
BEGIN;
\ir ../lib/ack.sql
\ir ../lib/unordered.sql
\ir ../lib/refusal.sql
\ir ../lib/enqueue.sql
DO $$
DECLARE
    q text;
    j jsonb := '{"partition": "p"}';
    e jsonb := '{"partition": "p", "expiresMs": 60000}';
    r queen.job_row_v2;
BEGIN
    FOREACH q IN ARRAY ARRAY['{}', '{"ordered": true}'] LOOP
        PERFORM queen.define_job_queue_v1(q, q::jsonb), pg_temp.enqueue(q, 0, jsonb_build_array(e, j, e, e, j, e || '{"expiresMs": 9000000}', j));
        PERFORM pg_temp.pass('2 minutes');
        PERFORM pg_temp.is(pg_temp.job_states(q), 'expired pending expired expired pending pending pending', q || ' before any pop');
        PERFORM pg_temp.is(queen.count_jobs_v1(q) ->> 'canceled', '3', q), pg_temp.is(queen.list_jobs_v1(q, 'canceled') #>> '{jobs,0,expired}', 'true', q);
        PERFORM pg_temp.is(pg_temp.run_all(q), CASE WHEN q = '{}' THEN '1|4 5 6' ELSE '1|4|5 6' END, q);
        PERFORM pg_temp.pass('1 day');
        PERFORM pg_temp.is(pg_temp.job_states(q), 'expired completed expired expired completed completed completed', q);
        r := pg_temp.job(q, 0);
        ASSERT r.last_error = 'the job expired before it started' AND r.finished_at = r.expires_at AND r.attempts = 0, r;

        PERFORM pg_temp.enqueue(q, 7, jsonb_build_array(e)), pg_temp.take(q), pg_temp.pass('2 minutes');
        PERFORM pg_temp.is((pg_temp.job(q, 7)).state, 'running', q), pg_temp.end_job(q, 7, 'failed');
        PERFORM pg_temp.is((pg_temp.job(q, 7)).state, 'dead_letter', q);

        PERFORM pg_temp.enqueue(q, 8, jsonb_build_array(e)), pg_temp.take(q), pg_temp.pass('2 minutes'), pg_temp.end_job(q, 8, 'unstarted');
        PERFORM pg_temp.is((pg_temp.job(q, 8)).expired, true, q || ' released by a worker'), pg_temp.is(pg_temp.run_all(q), '', q);
        PERFORM pg_temp.is((pg_temp.job(q, 8)).expired, true, q || ' passed');

        -- The time of a delayed job counts from when it is due, and a job that was canceled earlier has not expired.
        PERFORM pg_temp.enqueue(q, 9, jsonb_build_array(e || '{"delayMs": 3600000}', e || '{"delayMs": 600000}', e,
            j || '{"delayMs": 9000000, "expiresAt": "2020-01-01T00:00:00Z"}'));
        PERFORM queen.cancel_job_v1((pg_temp.job(q, 11)).reference);
        PERFORM pg_temp.is((pg_temp.job(q, 12)).expired, true, q || ' timer');
        PERFORM pg_temp.pass('60 minutes 1 second');
        UPDATE queen.log_cancellations SET canceled_at = canceled_at - interval '1 hour';
        PERFORM pg_temp.is(pg_temp.run_all(q), '9', q);
        PERFORM pg_temp.is(right(pg_temp.job_states(q), 34), 'completed expired canceled expired', q);
    END LOOP;

    -- An expired job neither replaces another nor shares the result of a later one.
    PERFORM queen.define_job_queue_v1('latest', '{"ordered": true, "conflation": true}');
    PERFORM pg_temp.enqueue('latest', 0, jsonb_build_array(e, j, j, e, j, j, e)), pg_temp.pass('2 minutes');
    PERFORM pg_temp.is(pg_temp.run_all('latest'), '2|5', 'conflation');
    PERFORM pg_temp.enqueue('latest', 7, jsonb_build_array(e, j)), pg_temp.take('latest'), pg_temp.end_job('latest', 8, 'failed'), pg_temp.pass('2 minutes');
    PERFORM pg_temp.take('latest'), pg_temp.end_job('latest', 8, 'retry');
    PERFORM pg_temp.is(pg_temp.run_all('latest'), '8', 'a conflated retry');
    PERFORM pg_temp.is(pg_temp.job_states('latest'), 'expired completed completed expired completed completed expired completed completed', 'conflation');

    -- All the jobs that a failed run has covered have started, even if the oldest is then canceled or the retry is postponed.
    FOREACH q IN ARRAY '{canceled,postponed}'::text[] LOOP
        PERFORM queen.define_job_queue_v1(q, '{"ordered": true, "conflation": true}'), pg_temp.enqueue(q, 0, jsonb_build_array(e, e, j));
        PERFORM pg_temp.take(q), pg_temp.end_job(q, 2, 'failed'), pg_temp.pass('2 minutes'), pg_temp.enqueue(q, 3, jsonb_build_array(e));
        IF q = 'canceled' THEN
            PERFORM queen.cancel_job_v1((pg_temp.job(q, 0)).reference);
        ELSE
            PERFORM pg_temp.is(pg_temp.take(q), '3', q), pg_temp.end_job(q, 3, 'unstarted');
        END IF;
        PERFORM pg_temp.pass('2 minutes'), pg_temp.is(pg_temp.run_all(q), '2', q);
        PERFORM pg_temp.is(right(pg_temp.job_states(q), 27), 'completed completed expired', q);
    END LOOP;

    -- An expired job stays so when an operator dead-letters a later one that replaces the others.
    PERFORM queen.define_job_queue_v1('given up', '{"ordered": true, "conflation": true}');
    PERFORM pg_temp.enqueue('given up', 0, jsonb_build_array(j, e, j)), pg_temp.pass('2 minutes'), pg_temp.take('given up');
    PERFORM queen.dead_letter_message_v1('given up', 'tasks', 'p', 2);
    PERFORM pg_temp.is(pg_temp.job_states('given up'), 'dead_letter expired dead_letter', 'given up');

    -- A job that is postponed past its expiry holds up nothing from then on.
    FOREACH q IN ARRAY ARRAY['{"retryLimit": 7}', '{"retryLimit": 7, "ordered": true}', '{"retryLimit": 7, "ordered": true, "conflation": true}'] LOOP
        PERFORM queen.define_job_queue_v1(q, q::jsonb), pg_temp.enqueue(q, 0, jsonb_build_array(e)), pg_temp.take(q);
        PERFORM pg_temp.postpone(q);
        PERFORM pg_temp.enqueue(q, 1, jsonb_build_array(j)), pg_temp.pass('2 minutes'), pg_temp.is(pg_temp.run_all(q), '1', q);
        PERFORM pg_temp.is(pg_temp.job_states(q), 'expired completed', q);
        ASSERT NOT EXISTS (SELECT FROM held h JOIN queen.log_open_messages m USING (partition_id) WHERE h.queue = q), q;
    END LOOP;

    -- The short paths of a pop of one message, and a pop with autoAck.
    PERFORM pg_temp.enqueue('plain', 0, jsonb_build_array(j, e, j, e, j)), pg_temp.pass('2 minutes');
    PERFORM pg_temp.is(pg_temp.take('plain', 1), '0', 'plain'), pg_temp.end_job('plain', 0), pg_temp.is(pg_temp.take('plain', 1), '2', 'plain');
    PERFORM pg_temp.end_job('plain', 2), pg_temp.is(pg_temp.take('plain'), '4', 'a batch');
END $$;

-- Only the task's group obeys an expiry. On a log, every group does.
DO $$
DECLARE
    q text;
    e jsonb := '{"partition": "p", "expiresMs": 60000}';
    r queen.job_row_v2;
    m record;
BEGIN
    FOREACH q IN ARRAY ARRAY['{"retryLimit": 5}', '{"retryLimit": 5, "ordered": true}', '{"retryLimit": 5, "ordered": true, "conflation": true}'] LOOP
        PERFORM queen.define_job_queue_v1(q, q::jsonb), pg_temp.enqueue(q, 0, jsonb_build_array(e)), pg_temp.run_all(q);
        PERFORM pg_temp.enqueue(q, 1, jsonb_build_array(e, e)), pg_temp.pass('2 minutes');
        PERFORM pg_temp.is(pg_temp.job_states(q), 'completed expired expired', q);

        SELECT * INTO m FROM queen.pop_v2(q, 1, 'audit', p_subscription_mode => 'all');
        PERFORM pg_temp.is(m.payload::text, '0', 'another group receives the completed job of ' || q);
        PERFORM queen.nack_v1(m.partition_id, ARRAY[m.transaction_id], m.lease_id, 'audit', p_retry_after_ms => 60000);
        r := queen.get_job_v2((pg_temp.job(q, 0)).reference, 'audit');
        ASSERT r.state = 'retrying' AND r.expires_at IS NULL, r;
        PERFORM pg_temp.is((queen.get_job_v2((pg_temp.job(q, 1)).reference, 'audit')).state, 'pending', q);
        PERFORM queen.cancel_job_v1((pg_temp.job(q, 1)).reference, 'audit');
        PERFORM pg_temp.is((queen.get_job_v2((pg_temp.job(q, 1)).reference, 'audit')).expired, false, 'canceled in another group of ' || q);
        PERFORM pg_temp.is(queen.list_jobs_v1(q, 'canceled', 'audit') #>> '{jobs,0,expired}', 'false', 'its list in ' || q);

        PERFORM pg_temp.is((SELECT count(*) FROM queen.pop_v2(q, 9, 'batch', p_subscription_mode => 'all')), 3::bigint, 'one batch of ' || q);
        PERFORM queen.detach_task_v1(q);
        PERFORM pg_temp.is((SELECT count(*) FROM queen.pop_v2(q, 9, 'late', p_subscription_mode => 'all')), 3::bigint, 'detached ' || q);

        PERFORM pg_temp.enqueue(q, 3, jsonb_build_array(e)), pg_temp.pass('2 minutes');
        PERFORM pg_temp.is((queen.get_job_v2((pg_temp.job(q, 3)).reference, 'late')).expired, true, 'a log');
    END LOOP;
END $$;
ROLLBACK;
