-- The children of a canceled job end after its handler and before its hook, each after its own hook.
BEGIN;
\ir ../lib/ack.sql
\ir ../lib/unordered.sql
\ir ../lib/refusal.sql
\ir ../lib/enqueue.sql
\ir ../lib/journal.sql
\ir ../lib/rewind.sql
\ir ../lib/cancellation.sql

DO $$
DECLARE
    v_ref text := pg_temp.start('trip', pg_temp.with_hook('trip'));
BEGIN
    PERFORM pg_temp.spawn('trip', 'charge', '{1}'), pg_temp.take('charge'), pg_temp.spawn('trip', 'mail', '{2}', p_name => 'mail');
    PERFORM pg_temp.cancel_job(v_ref), pg_temp.settle(), pg_temp.is(pg_temp.told('charge', 1), 'nothing', 'the parent may yet complete');
    PERFORM pg_temp.end_job('trip', 0, 'failed'), pg_temp.is(pg_temp.hooks('trip'), '', 'a child is running');
    PERFORM pg_temp.is(pg_temp.told('charge', 1), 'deferred', 'charge'), pg_temp.is(pg_temp.phase(v_ref), 'canceling children', 'trip');
    PERFORM pg_temp.is(pg_temp.take('mail'), '', 'a child that had not started');
    PERFORM pg_temp.return('charge', 1, '"paid"'), pg_temp.is(pg_temp.hooks('trip'), '0', 'the hook');
    PERFORM pg_temp.is(pg_temp.children(v_ref), 'completed="paid"', 'what the hook sees');
    PERFORM pg_temp.end_hook('trip'), pg_temp.is(pg_temp.phase(v_ref), 'canceled', 'trip');
END $$;

-- That includes the child of a task with one run for each key.
DO $$
DECLARE
    v_ref text := pg_temp.start('sync', pg_temp.with_hook('sync'));
BEGIN
    PERFORM queen.define_job_queue_v1('latest', '{"ordered": true, "conflation": true}');
    PERFORM pg_temp.spawn('sync', 'latest', '{1}', '{"partition": "p"}'), pg_temp.take('latest'), pg_temp.await('sync', 'child_wait', 'parts');
    PERFORM pg_temp.cancel_job(v_ref), pg_temp.is(pg_temp.hooks('sync'), '', 'sync'), pg_temp.is(pg_temp.told('latest', 1), 'deferred', 'latest');
    PERFORM pg_temp.force(v_ref), pg_temp.settle(), pg_temp.is(pg_temp.told('latest', 1), 'interrupt', 'forced');
    PERFORM pg_temp.end_job('latest', 1, 'failed');
END $$;

-- A job that completes all the same keeps its children.
DO $$
DECLARE
    v_ref text := pg_temp.start('late', pg_temp.with_hook('late'));
BEGIN
    PERFORM pg_temp.spawn('late', 'late child', '{1}'), pg_temp.cancel_job(v_ref), pg_temp.settle(), pg_temp.end_job('late', 0);
    PERFORM pg_temp.is(pg_temp.hooks('late'), '', 'late'), pg_temp.is(pg_temp.run_all('late child'), '1', 'its child');
END $$;

-- A running child is not interrupted if an ancestor has the hook, however it is canceled.
DO $$
DECLARE
    r record;
    q text;
    v_ref text;
BEGIN
    FOR r IN SELECT * FROM unnest('{alone,filter}'::text[]) way, unnest('{true,false}'::boolean[]) has_hook LOOP
        q := concat_ws(' ', r.way, r.has_hook);
        v_ref := pg_temp.start(q, CASE WHEN r.has_hook THEN pg_temp.with_hook(q) ELSE '{}' END);
        PERFORM pg_temp.spawn(q, q || ' 1', '{1}'), pg_temp.take(q || ' 1'), pg_temp.spawn(q || ' 1', q || ' 2', '{2}', p_n => 1), pg_temp.take(q || ' 2');
        v_ref := pg_temp.child(pg_temp.child(v_ref));
        PERFORM pg_temp.cancel_job(v_ref) WHERE r.way = 'alone';
        PERFORM queen.cancel_jobs_step_v1(jsonb_build_object('task', q || ' 2')) WHERE r.way = 'filter';
        PERFORM pg_temp.is(pg_temp.told(q || ' 2', 2), CASE WHEN r.has_hook THEN 'deferred' ELSE 'interrupt' END, q);
        PERFORM pg_temp.end_job(q || ' 2', 2, 'failed'), pg_temp.settle(), pg_temp.is(pg_temp.phase(v_ref), 'canceled', q);
    END LOOP;
END $$;

-- The job waits for a grandchild and its hook, through a child without a hook. Either may be a dead letter.
DO $$
DECLARE
    r record;
    q text;
    v_ref text;
BEGIN
    FOR r IN
        SELECT * FROM unnest('{waiting,dead}'::text[]) child, unnest('{running,sleeping,dead}'::text[]) grandchild,
            unnest('{never,first,later}'::text[]) forced
        WHERE forced = 'never' OR (child = 'waiting') = (grandchild = 'running') AND grandchild <> 'sleeping'
    LOOP
        q := concat_ws(' ', r.child, r.grandchild, r.forced);
        v_ref := pg_temp.start(q, pg_temp.with_hook(q));
        PERFORM pg_temp.with_hook(q || ' 2'), pg_temp.spawn(q, q || ' 1', '{1}'), pg_temp.await(q, 'child_wait', 'parts'), pg_temp.take(q || ' 1');
        PERFORM pg_temp.spawn(q || ' 1', q || ' 2', '{2}', p_n => 1), pg_temp.take(q || ' 2');
        PERFORM pg_temp.await(q || ' 1', 'sleep', 'nap', 3600000, p_n => 1) WHERE r.child = 'waiting';
        PERFORM pg_temp.end_job(q || ' 1', 1, 'dlq') WHERE r.child = 'dead';
        PERFORM pg_temp.await(q || ' 2', 'sleep', 'nap', 3600000, p_n => 2) WHERE r.grandchild = 'sleeping';
        PERFORM pg_temp.end_job(q || ' 2', 2, 'dlq') WHERE r.grandchild = 'dead';
        PERFORM pg_temp.settle(), CASE r.forced WHEN 'first' THEN pg_temp.force(v_ref) ELSE pg_temp.cancel_job(v_ref) END;
        PERFORM pg_temp.is(pg_temp.hooks(q), '', q);
        IF r.grandchild = 'running' THEN
            PERFORM pg_temp.is(pg_temp.hooks(q || ' 2'), '', q);
            PERFORM pg_temp.is(pg_temp.told(q || ' 2', 2), CASE r.forced WHEN 'first' THEN 'interrupt' ELSE 'deferred' END, q);
            PERFORM pg_temp.end_job(q || ' 2', 2, 'failed');
        END IF;
        PERFORM pg_temp.is(pg_temp.hooks(q || ' 2'), CASE r.forced WHEN 'first' THEN '' ELSE '2' END, q), pg_temp.is(pg_temp.hooks(q), '', q);
        IF r.forced = 'never' THEN
            PERFORM pg_temp.is(pg_temp.phase(v_ref), 'canceling children', q), pg_temp.end_hook(q || ' 2', 2);
            PERFORM pg_temp.is(pg_temp.hooks(q), '0', q), pg_temp.end_hook(q);
        ELSIF r.forced = 'later' THEN
            PERFORM pg_temp.force(v_ref), pg_temp.is(pg_temp.hooks(q), '', q), pg_temp.settle();
            PERFORM pg_temp.is(pg_temp.told(q || ' 2.on_cancel', 2), 'interrupt', q);
        END IF;
        PERFORM pg_temp.is(concat_ws(' ', pg_temp.phase(v_ref), pg_temp.phase(pg_temp.child(v_ref)), pg_temp.phase(pg_temp.child(pg_temp.child(v_ref)))),
            'canceled canceled canceled', q);
    END LOOP;
END $$;

-- A child of the hook could never get the key of the canceled job.
DO $$
DECLARE
    q text;
    v_job jsonb;
BEGIN
    FOREACH q IN ARRAY '{ordered,unique}'::text[] LOOP
        v_job := CASE q WHEN 'ordered' THEN '{"partition": "p"}' ELSE '{"uniqueKey": "seat"}' END;
        PERFORM pg_temp.cancel_job(pg_temp.start(q, pg_temp.with_hook(q, jsonb_build_object('ordered', q = 'ordered')), v_job));
        PERFORM pg_temp.end_job(q, 0, 'failed'), pg_temp.is(pg_temp.hooks(q), '0', q);
        PERFORM pg_temp.is(left(pg_temp.refusal(format('SELECT pg_temp.spawn(%L, %L, ''{1}'', %L)', q || '.on_cancel', q, v_job)), 5), 'QN400', q);
    END LOOP;
END $$;
ROLLBACK;
