-- A job waits until the children that a rewind has forgotten have ended, and checks do that work in bounded steps.
BEGIN;
\ir ../lib/ack.sql
\ir ../lib/unordered.sql
\ir ../lib/refusal.sql
\ir ../lib/enqueue.sql
\ir ../lib/journal.sql
\ir ../lib/rewind.sql
\ir ../lib/cancellation.sql

-- Takes a job and opens its journal. Reports whether that has postponed it.
CREATE FUNCTION pg_temp.resume(p_queue text) RETURNS boolean LANGUAGE plpgsql AS $$
DECLARE
    v_ms integer;
BEGIN
    PERFORM pg_temp.is(pg_temp.take(p_queue), '0', p_queue);
    v_ms := pg_temp.open(p_queue) ->> 'postponeMs';
    PERFORM FROM held h, queen.log_ack_v2(ARRAY[h.partition_id], '{__QUEUE_MODE__}', ARRAY[h.lease_id], '{1}', ARRAY[h.id], '{unstarted}',
        p_retry_after_ms => ARRAY[v_ms])
    WHERE h.queue = p_queue AND v_ms > 0;
    RETURN v_ms > 0;
END $$;
CREATE FUNCTION pg_temp.state_of(p_reference text) RETURNS text LANGUAGE sql AS $$ SELECT j.state FROM queen.get_job_v2(p_reference) j $$;

-- A running child holds the job up, also through a second rewind. A failed one does not run again.
DO $$
DECLARE
    v_ref text := pg_temp.start('fan');
    v_old text[];
BEGIN
    PERFORM pg_temp.step('fan', 'first'), pg_temp.spawn('fan', 'leaf', '{1,2}'), pg_temp.take('leaf'), pg_temp.end_job('leaf', 2, 'dlq'), pg_temp.run_checks();
    v_old := ARRAY[pg_temp.child(v_ref, 0), pg_temp.child(v_ref, 1)];
    PERFORM pg_temp.await('fan', 'child_wait', 'parts', 0), pg_temp.mark('fan', 'child_wait', 'parts'), pg_temp.end_job('fan', 0, 'dlq');
    PERFORM pg_temp.rewind(v_ref, 'parts'), pg_temp.is(queen.redrive_jobs_step_v1('{"task": "leaf"}') ->> 'kept', '1', 'caught at once');
    PERFORM pg_temp.take('fan'), pg_temp.end_job('fan', 0, 'dlq'), pg_temp.is(pg_temp.rewind(v_ref, 'first'), '|first', 'second rewind');
    PERFORM pg_temp.is(pg_temp.resume('fan'), true, 'postponed'), pg_temp.run_checks(), pg_temp.is(pg_temp.take('fan'), '', 'it waits');
    PERFORM pg_temp.is(pg_temp.state_of(v_old[1]), 'canceling', 'running'), pg_temp.is(pg_temp.state_of(v_old[2]), 'dead_letter', 'failed');
    PERFORM pg_temp.is(e.explanation, 'It waits until the children "parts", which a rewind has canceled, have ended.', 'why')
    FROM queen.explain_job_v1(v_ref) e;
    PERFORM pg_temp.is(pg_temp.journal(v_ref), '', 'journal');
    PERFORM pg_temp.end_job('leaf', 1, 'failed'), pg_temp.run_checks(), pg_temp.is(pg_temp.resume('fan'), false, 'woken');
    PERFORM pg_temp.is(pg_temp.spawn('fan', 'leaf', '{1,2}'), 2, 'new children'), pg_temp.is(pg_temp.run_all('leaf'), '1 2', 'they run'), pg_temp.run_checks();
    PERFORM pg_temp.is(pg_temp.await('fan', 'child_wait', 'parts'), 'completed {"completed" : 2, "failed" : 0}', 'counts');
    PERFORM pg_temp.is(queen.redrive_jobs_step_v1('{"task": "leaf"}') ->> 'kept', '1', 'still caught');
END $$;

-- The rewind itself cancels no child, and a signal for another job does not wait for them.
DO $$
DECLARE
    v_ref text := pg_temp.start('many');
    v_other text := pg_temp.start('other');
    v_rows bigint := (SELECT count(*) FROM queen.job_children) + (SELECT count(*) FROM queen.job_child_keys);
BEGIN
    PERFORM pg_temp.spawn('many', 'late', ARRAY(SELECT generate_series(1, 30)), '{"delayMs": 3600000}', p_name => 'late');
    PERFORM pg_temp.await('other', 'signal_wait', 'go'), pg_temp.end_job('many', 0, 'dlq'), pg_temp.run_checks(), pg_temp.rewind(v_ref, 'late');
    PERFORM pg_temp.is((SELECT count(*) FROM queen.log_timers t WHERE t.queue = 'late'), 30, 'after the rewind');
    PERFORM pg_temp.is(pg_temp.resume('many'), true, 'postponed');
    PERFORM queen.log_check_jobs_step_v1(5);
    PERFORM queen.signal_job_v1(v_other, 'go');
    PERFORM queen.log_check_jobs_step_v1(5);
    PERFORM queen.log_check_jobs_step_v1(5); -- a step has a time limit
    ASSERT (SELECT count(*) FROM queen.log_timers t WHERE t.queue = 'late') >= 20, 'a step has canceled too many';
    ASSERT NOT EXISTS (SELECT FROM queen.get_job_v2(v_other) j WHERE j.run_at > clock_timestamp()), 'the signal has not woken its job';
    PERFORM pg_temp.run_checks(), pg_temp.run_checks(), pg_temp.is(pg_temp.resume('many'), false, 'woken');
    PERFORM pg_temp.is((SELECT count(*) FROM queen.log_timers t WHERE t.queue = 'late'), 0, 'timers');

    -- These need several steps to cancel, and to delete.
    PERFORM pg_temp.spawn('many', 'now', ARRAY(SELECT generate_series(1, 1000)), p_last => false), pg_temp.spawn('many', 'now', '{0}', p_position => 1000);
    PERFORM pg_temp.end_job('many', 0, 'dlq'), pg_temp.rewind(v_ref, 'parts'), pg_temp.is(pg_temp.resume('many'), true, 'postponed again');
    PERFORM pg_temp.run_checks(), pg_temp.run_checks(), pg_temp.is(pg_temp.resume('many'), false, 'woken again'), pg_temp.is(pg_temp.take('now'), '', 'canceled');
    PERFORM pg_temp.is((SELECT count(*) FROM queen.job_children) + (SELECT count(*) FROM queen.job_child_keys), v_rows, 'rows');
END $$;

-- A worker that ignores the postponement gets new children at once. The old ones are canceled even if the job ends first.
DO $$
DECLARE
    v_ref text := pg_temp.start('eager');
    v_old text;
BEGIN
    PERFORM pg_temp.spawn('eager', 'part', '{1}', '{"delayMs": 3600000}'), pg_temp.end_job('eager', 0, 'dlq');
    v_old := pg_temp.child(v_ref);
    PERFORM pg_temp.rewind(v_ref, 'parts'), pg_temp.take('eager'), pg_temp.is(pg_temp.spawn('eager', 'part', '{1}', '{"delayMs": 3600000}'), 1, 'spawn');
    PERFORM pg_temp.run_checks(), pg_temp.is(pg_temp.state_of(v_old), 'canceled', 'old');
    v_old := pg_temp.child(v_ref);
    PERFORM pg_temp.is(pg_temp.state_of(v_old), 'scheduled', 'new'), pg_temp.end_job('eager', 0, 'dlq');
    PERFORM pg_temp.rewind(v_ref, 'parts'), pg_temp.take('eager'), pg_temp.end_job('eager', 0), pg_temp.run_checks();
    PERFORM pg_temp.is(pg_temp.state_of(v_old), 'canceled', 'after the end');
END $$;

-- The children of an earlier spawn, which the rewind keeps, are not canceled.
DO $$
DECLARE
    v_ref text := pg_temp.start('twice');
    v_kept text;
    v_forgotten text;
BEGIN
    PERFORM pg_temp.spawn('twice', 'piece', '{1}', '{"delayMs": 3600000}');
    PERFORM pg_temp.spawn('twice', 'piece', '{2}', '{"delayMs": 3600000}', p_name => 'second'), pg_temp.end_job('twice', 0, 'dlq');
    v_kept := pg_temp.child(v_ref);
    v_forgotten := queen.list_children_v1(v_ref, 'second') #>> '{children,0,reference}';
    PERFORM pg_temp.rewind(v_ref, 'second'), pg_temp.run_checks();
    PERFORM pg_temp.is(pg_temp.state_of(v_forgotten), 'canceled', 'forgotten'), pg_temp.is(pg_temp.state_of(v_kept), 'scheduled', 'kept');
END $$;

-- The job waits for the hooks of its forgotten children, also that of a dead letter. If it is canceled meanwhile, so does its own hook.
DO $$
DECLARE
    q text;
    v_task text;
    v_ref text;
BEGIN
    FOREACH q IN ARRAY '{resumes,canceled}'::text[] LOOP
        v_task := q || ' booking';
        v_ref := pg_temp.start(q, pg_temp.with_hook(q));
        PERFORM pg_temp.with_hook(v_task), pg_temp.spawn(q, v_task, '{1,2}'), pg_temp.take(v_task), pg_temp.end_job(v_task, 2, 'dlq');
        PERFORM pg_temp.end_job(q, 0, 'dlq'), pg_temp.settle(), pg_temp.rewind(v_ref, 'parts'), pg_temp.is(pg_temp.resume(q), true, q);
        PERFORM pg_temp.is(pg_temp.hooks(v_task), '2', 'the dead letter'), pg_temp.is(pg_temp.told(v_task, 1), 'deferred', 'the running child');
        PERFORM pg_temp.cancel_job(v_ref) WHERE q = 'canceled';
        PERFORM pg_temp.end_hook(v_task, 2), pg_temp.end_job(v_task, 1, 'failed'), pg_temp.is(pg_temp.hooks(v_task), '1', 'the second hook');
        PERFORM pg_temp.run_checks(), pg_temp.is(pg_temp.take(q), '', 'the job'), pg_temp.is(pg_temp.hooks(q), '', 'its hook'), pg_temp.end_hook(v_task, 1);
        IF q = 'resumes' THEN
            PERFORM pg_temp.run_checks(), pg_temp.is(pg_temp.resume(q), false, 'woken');
        ELSE
            PERFORM pg_temp.is(pg_temp.hooks(q), '0', 'its hook at last'), pg_temp.end_hook(q), pg_temp.is(pg_temp.state_of(v_ref), 'canceled', q);
        END IF;
    END LOOP;
END $$;
ROLLBACK;
