-- A cancellation reaches all descendants, whatever the parent is doing.
BEGIN;
\ir ../lib/ack.sql
\ir ../lib/unordered.sql
\ir ../lib/refusal.sql
\ir ../lib/enqueue.sql
\ir ../lib/journal.sql
DO $$
DECLARE
    q text;
    v_ref text;
    v_below text;
BEGIN
    FOREACH q IN ARRAY '{waits,runs,has failed}'::text[] LOOP
        v_ref := pg_temp.start(q);
        v_below := 'below ' || q;
        PERFORM pg_temp.spawn(q, v_below, '{1,2,3}', '{"partition": "p"}', p_last => false), pg_temp.take(v_below);
        PERFORM pg_temp.spawn(q, v_below, '{4}', '{"delayMs": 9000000}', 3, false), pg_temp.spawn(q, v_below, '{5,6}', '{}', 4);
        -- The second child has failed, and has left a child of its own. The third is running.
        PERFORM pg_temp.end_job(v_below, 1), pg_temp.spawn(v_below, 'deep ' || q, '{9}', p_n => 2), pg_temp.end_job(v_below, 2, 'dlq');
        PERFORM pg_temp.enqueue(v_below, 7, '[{}]'), pg_temp.await(q, 'child_wait', 'parts') WHERE q = 'waits';
        PERFORM pg_temp.end_job(q, 0, 'dlq') WHERE q = 'has failed';
        PERFORM pg_temp.run_checks(), pg_temp.cancel_job(v_ref), pg_temp.run_checks();
        PERFORM pg_temp.is(pg_temp.children(v_ref), 'completed=null dead_letter unfinished canceled canceled canceled', q);
        PERFORM pg_temp.is((SELECT j.state FROM queen.get_job_v2(pg_temp.child(v_ref, 2)) j), 'canceling', q);
        PERFORM pg_temp.is(pg_temp.children(pg_temp.child(v_ref, 1)), 'canceled', 'through a dead letter');
        PERFORM pg_temp.is(pg_temp.take(v_below), CASE WHEN q = 'waits' THEN '7' ELSE '' END, 'only a job that is no child is left');
        PERFORM pg_temp.end_job(v_below, 3, 'failed'), pg_temp.run_checks();
        PERFORM pg_temp.is((queen.get_journal_v1(v_ref) #> '{entries,0,children}')::jsonb - 'task',
            '{"total": 6, "completed": 1, "failed": 5, "unfinished": 0, "canceled": 4}', q);
    END LOOP;

    -- Children that have not started need no checks of their own.
    v_ref := pg_temp.start('large');
    PERFORM pg_temp.spawn('large', 'many', ARRAY(SELECT generate_series(i * 500, i * 500 + 499)), '{}', i * 500, i = 2) FROM generate_series(0, 2) i;
    PERFORM pg_temp.await('large', 'child_wait', 'parts'), pg_temp.run_checks(), pg_temp.cancel_job(v_ref);
    SET CONSTRAINTS ALL IMMEDIATE;
    FOR i IN 1..2 LOOP
        PERFORM queen.log_check_jobs_step_v1(10);
    END LOOP;
    PERFORM pg_temp.is(queen.get_journal_v1(v_ref) #>> '{entries,0,children,failed}', '1500', 'in two steps'), pg_temp.is(pg_temp.take('many'), '', 'many');
END $$;
ROLLBACK;
