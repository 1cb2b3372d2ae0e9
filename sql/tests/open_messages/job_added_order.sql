-- Jobs from before a task got its order stay independent.
BEGIN;

\ir ../lib/ack.sql
\ir ../lib/unordered.sql
\ir ../lib/enqueue.sql

DO $$
BEGIN
    PERFORM queen.define_job_queue_v1('q', '{}');
    PERFORM pg_temp.enqueue('q', 1, '[{}, {}, {}, {}, {"delayMs": 60000}, {"delayMs": 60000}]');
    PERFORM pg_temp.is(pg_temp.take('q', 1), '1', 'before the order');
    PERFORM queen.define_job_queue_v1('q', '{"ordered": true}');
    PERFORM pg_temp.is(pg_temp.take('q', 1), '2', 'beside a running job');
    PERFORM pg_temp.end_job('q', 1, 'failed'), pg_temp.end_job('q', 2, 'failed');
    PERFORM pg_temp.is((SELECT w.cause FROM queen.explain_job_v1((pg_temp.job('q', 4)).reference) w), 'ready', 'why one waits');
    PERFORM pg_temp.is(pg_temp.run_all('q'), '3 4', 'behind jobs that wait for a retry');
    PERFORM queen.cancel_job_v1(e.reference) FROM enqueued e WHERE e.n <= 2;

    PERFORM pg_temp.pass('2 minutes');
    PERFORM pg_temp.is(pg_temp.take('q', 1) || pg_temp.take('q', 1), '56', 'jobs that were delayed');

    PERFORM pg_temp.enqueue('q', 7, '[{"partition": "a"}, {"partition": "a"}]');
    PERFORM pg_temp.is(pg_temp.take('q', 1) || pg_temp.take('q', 1), '7', 'new jobs with a key');
    PERFORM pg_temp.enqueue('q', 9, '[{}, {}]');
    PERFORM pg_temp.is(pg_temp.take('q', 1) || pg_temp.take('q', 1), '9', 'new jobs without one');
END $$;

-- A server's claim of one partition has a short path.
DO $$
DECLARE
    v_id uuid;
BEGIN
    PERFORM queen.define_job_queue_v1('one', '{}');
    PERFORM pg_temp.enqueue('one', 1, '[{}]'), pg_temp.run_all('one'), pg_temp.enqueue('one', 2, '[{}, {}]');
    v_id := (pg_temp.job('one', 2)).partition_id;
    PERFORM queen.define_job_queue_v1('one', '{"ordered": true}'), queen._update_next_due(v_id, '__QUEUE_MODE__', 'epoch');
    FOR i IN 2..3 LOOP
        PERFORM pg_temp.is((SELECT s.payloads FROM queen.log_claim_v1('one', '__QUEUE_MODE__', ARRAY[v_id], p_max_partitions => 1,
            p_lease_mode => 'separate', p_unordered_batch => 1) s), ARRAY[i::text], 'a claim');
    END LOOP;
END $$;

ROLLBACK;
