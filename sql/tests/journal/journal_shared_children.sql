-- An enqueue that is a duplicate of a child runs once, even if the child's parent is canceled or rewound.
BEGIN;
\ir ../lib/ack.sql
\ir ../lib/unordered.sql
\ir ../lib/refusal.sql
\ir ../lib/enqueue.sql
\ir ../lib/journal.sql
\ir ../lib/rewind.sql
\ir ../lib/cancellation.sql

CREATE FUNCTION pg_temp.state_of(p_reference text) RETURNS text LANGUAGE sql AS $$ SELECT j.state FROM queen.get_job_v2(p_reference) j $$;
-- Returns the jobs of a task that run within a day.
CREATE FUNCTION pg_temp.run_day(p_queue text) RETURNS text LANGUAGE plpgsql AS $$
DECLARE
    v_runs text;
BEGIN
    FOR i IN 1..3 LOOP
        PERFORM pg_temp.pass('8 hours');
        v_runs := concat_ws(' ', v_runs, nullif(pg_temp.run_all(p_queue), ''));
    END LOOP;
    RETURN v_runs;
END $$;

DO $$
DECLARE
    r record;
    q text;
    v_task text;
    v_ref text;
    v_handle queen.enqueued_job_v2;
BEGIN
    FOR r IN
        SELECT * FROM unnest('{waiting,running,delayed}'::text[]) c (child), unnest('{canceled,rewound}'::text[]) p (parent),
            unnest('{checked,unchecked}'::text[]) t (request)
    LOOP
        q := concat_ws(' ', r.child, r.parent, r.request);
        v_task := q || ' child';
        v_ref := pg_temp.start(q);
        PERFORM pg_temp.spawn(q, v_task, '{1}', CASE WHEN r.child = 'delayed' THEN '{"uniqueKey": "k", "delayMs": 3600000}' ELSE '{"uniqueKey": "k"}' END::jsonb);
        PERFORM pg_temp.take(v_task) WHERE r.child = 'running';
        -- As over HTTP, where no run needs to follow a commit.
        SELECT * INTO v_handle FROM queen._store_jobs(queen._tenant(NULL), v_task, queen._parse_jobs('{2}', '{"uniqueKey": "k"}', NULL, 1),
            p_in_transaction => false, p_sealed => false, p_producer_sub => NULL, p_finds_canceling => true, p_awaits_keys => false);
        PERFORM pg_temp.is(v_handle.duplicate, true, q);
        PERFORM pg_temp.run_checks() WHERE r.request = 'checked';
        IF r.parent = 'canceled' THEN
            PERFORM pg_temp.cancel_job(v_ref), pg_temp.end_job(q, 0, 'failed'), pg_temp.run_checks(), pg_temp.is(pg_temp.children(v_ref), 'canceled', q);
        ELSE
            PERFORM pg_temp.end_job(q, 0, 'dlq'), pg_temp.rewind(v_ref, 'parts'), pg_temp.run_checks(), pg_temp.take(q);
            PERFORM pg_temp.is(pg_temp.open(q) ->> 'postponeMs', '0', q);
        END IF;
        PERFORM pg_temp.is(pg_temp.state_of(v_handle.reference), CASE r.child WHEN 'waiting' THEN 'pending' WHEN 'delayed' THEN 'scheduled' ELSE r.child END, q);
        PERFORM pg_temp.end_job(v_task, 1) WHERE r.child = 'running';
        PERFORM pg_temp.is(pg_temp.run_day(v_task), CASE WHEN r.child = 'running' THEN '' ELSE '1' END, q), pg_temp.run_checks();
        PERFORM pg_temp.is(pg_temp.state_of(v_handle.reference), 'completed', q);
        PERFORM pg_temp.is(pg_temp.children(v_ref), 'canceled', q) WHERE r.parent = 'canceled';
    END LOOP;
END $$;

-- Without a cancellation of the parent, both get the one result. The caller's own cancellation applies, as for any duplicate.
DO $$
DECLARE
    q text;
    v_ref text;
BEGIN
    FOREACH q IN ARRAY '{completed,canceled}'::text[] LOOP
        v_ref := pg_temp.start(q);
        PERFORM pg_temp.spawn(q, q || ' child', '{1}', '{"uniqueKey": "k"}'), pg_temp.enqueue(q || ' child', 2, '[{"uniqueKey": "k"}]');
        PERFORM pg_temp.cancel_job((pg_temp.job(q || ' child', 2)).reference) WHERE q = 'canceled';
        PERFORM pg_temp.run_checks(), pg_temp.is(pg_temp.run_day(q || ' child'), CASE WHEN q = 'canceled' THEN '' ELSE '1' END, q), pg_temp.run_checks();
        PERFORM pg_temp.is(split_part(pg_temp.children(v_ref), '=', 1), q, q);
    END LOOP;
END $$;

-- Items with the same id are released together.
DO $$
DECLARE
    v_ref text := pg_temp.start('twins');
BEGIN
    PERFORM pg_temp.spawn('twins', 'twin', '{1,2}', '{"uniqueKey": "k", "transactionId": "x"}'), pg_temp.enqueue('twin', 3, '[{"uniqueKey": "k"}]');
    PERFORM pg_temp.run_checks();
    PERFORM pg_temp.is(queen.log_preview_cancellation_v1(v_ref) ->> 'children', '0', 'preview');
    PERFORM pg_temp.cancel_job(v_ref), pg_temp.run_checks(), pg_temp.is(pg_temp.children(v_ref), 'canceled canceled', 'children');
    PERFORM pg_temp.is(pg_temp.run_day('twin'), '1', 'runs');
END $$;

-- The timer of a duplicate is not dropped for a child that has taken the key meanwhile.
DO $$
DECLARE
    v_ref text := pg_temp.start('later');
BEGIN
    PERFORM queen.ensure_job_queue_v1('sole'), pg_temp.enqueue('sole', 1, '[{"uniqueKey": "k"}]');
    UPDATE queen.unique_keys SET taken_by = NULL WHERE queue = 'sole'; -- another transaction has stored the job
    PERFORM pg_temp.enqueue('sole', 2, '[{"uniqueKey": "k"}]'), pg_temp.run_all('sole'), pg_temp.spawn('later', 'sole', '{3}', '{"uniqueKey": "k"}');
    PERFORM pg_temp.pass('1 second'), pg_temp.cancel_job(v_ref), pg_temp.run_checks(), pg_temp.is(pg_temp.run_day('sole'), '2', 'runs');
END $$;

-- The parent's hook does not wait for a shared child, and never sees its output. Force does not reach it either.
DO $$
DECLARE
    q text;
    v_task text;
    v_ref text;
BEGIN
    FOREACH q IN ARRAY '{hooked,forced}'::text[] LOOP
        v_task := q || ' report';
        v_ref := pg_temp.start(q, pg_temp.with_hook(q));
        PERFORM pg_temp.with_hook(v_task), pg_temp.spawn(q, v_task, '{1}', '{"uniqueKey": "k"}'), pg_temp.await(q, 'child_wait', 'parts');
        PERFORM pg_temp.take(v_task), pg_temp.enqueue(v_task, 2, '[{"uniqueKey": "k"}]');
        PERFORM CASE q WHEN 'forced' THEN pg_temp.force(v_ref) ELSE pg_temp.cancel_job(v_ref) END;
        PERFORM pg_temp.is(pg_temp.hooks(q), CASE q WHEN 'forced' THEN '' ELSE '0' END, q), pg_temp.is(pg_temp.told(v_task, 1), 'nothing', q);
        PERFORM pg_temp.return(v_task, 1, '1'), pg_temp.settle(), pg_temp.is(pg_temp.children(v_ref), 'canceled', q);
        PERFORM pg_temp.is(pg_temp.hooks(v_task), '', q), pg_temp.is(pg_temp.run_day(v_task), '', q);
    END LOOP;
END $$;
ROLLBACK;
