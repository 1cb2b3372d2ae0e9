-- What a redrive forgets, and what a rewind does.
BEGIN;
\ir ../lib/ack.sql
\ir ../lib/unordered.sql
\ir ../lib/refusal.sql
\ir ../lib/enqueue.sql
\ir ../lib/journal.sql
\ir ../lib/rewind.sql

-- Every way to redrive forgets the marked step and the counts of errors, and keeps the step keys.
DO $$
DECLARE
    r record;
    v_ref text;
    v_id text;
BEGIN
    FOR r IN SELECT * FROM (VALUES
        ('by id', 'SELECT pg_temp.redrive($2)'),
        ('by reference', 'SELECT queen.redrive_job_v1($2)'),
        ('by task', 'SELECT queen.redrive_jobs_step_v1(jsonb_build_object(''task'', $1))'),
        ('by queue', 'SELECT queen.redrive_dead_letters_step_v1($1)')
    ) t (q, action) LOOP
        v_ref := pg_temp.start(r.q);
        v_id := pg_temp.open(r.q) ->> 'journalId';
        PERFORM pg_temp.fail_step(r.q, 'caught'), pg_temp.step(r.q, 'done'), pg_temp.fail_step(r.q, 'flaky', true), pg_temp.fail_step(r.q, 'last');
        PERFORM pg_temp.mark(r.q, 'step', 'last'), pg_temp.mark(r.q, 'step', 'done'), pg_temp.end_job(r.q, 0, 'dlq');
        PERFORM pg_temp.is(pg_temp.rewind(v_ref, NULL, true), 'caught done|flaky last', r.q);
        EXECUTE r.action USING r.q, v_ref;
        PERFORM pg_temp.is(pg_temp.journal(v_ref), 'caught done', r.q), pg_temp.is(pg_temp.take(r.q), '0', r.q);
        PERFORM pg_temp.is(pg_temp.open(r.q) ->> 'journalId', v_id, r.q), pg_temp.is(pg_temp.fail_step(r.q, 'flaky', true) ->> 'retry', 'true', r.q);
    END LOOP;
END $$;

-- A mark lasts only until the next run, which replays the failure.
DO $$
DECLARE
    v_ref text := pg_temp.start('retried');
BEGIN
    PERFORM pg_temp.fail_step('retried', 'car'), pg_temp.mark('retried', 'step', 'car'), pg_temp.end_job('retried', 0, 'failed');
    PERFORM pg_temp.pass('1 day'), pg_temp.take('retried'), pg_temp.is(pg_temp.entries(pg_temp.open('retried')), 'car:failed', 'replay');
    PERFORM pg_temp.step('retried', 'undo'), pg_temp.end_job('retried', 0, 'dlq');
    PERFORM pg_temp.is(pg_temp.rewind(v_ref, NULL), 'car undo|', 'the function has gone on');
END $$;

-- A signal of the wrong type can be sent again, before or after the redrive.
DO $$
DECLARE
    q text;
    v_ref text;
BEGIN
    FOREACH q IN ARRAY '{before,after}'::text[] LOOP
        v_ref := pg_temp.start(q);
        PERFORM queen.signal_job_v1(v_ref, 'go', '"x"'), pg_temp.await(q, 'signal_wait', 'go'), pg_temp.await(q, 'signal_wait', 'go', NULL, 1);
        PERFORM pg_temp.mark(q, 'signal_wait', 'go', 1), pg_temp.is(queen.signal_job_v1(v_ref, 'go', '0'), true, 'while the job runs');
        PERFORM pg_temp.end_job(q, 0, 'dlq'), pg_temp.redrive(v_ref) WHERE q = 'after';
        PERFORM pg_temp.end_job(q, 0, 'dlq') WHERE q = 'before';
        PERFORM pg_temp.is(queen.signal_job_v1(v_ref, 'go', '1'), false, q), pg_temp.is(queen.signal_job_v1(v_ref, 'go', '2'), true, q);
        PERFORM pg_temp.redrive(v_ref) WHERE q = 'before';
        PERFORM pg_temp.take(q), pg_temp.open(q);
        PERFORM pg_temp.is(pg_temp.await(q, 'signal_wait', 'go', NULL, n), 'completed 1', q) FROM generate_series(0, 1) n;
    END LOOP;
END $$;

-- A rewind forgets an entry and all later ones, and changes the step keys for good.
DO $$
DECLARE
    v_ref text := pg_temp.start('trip');
    v_ids text[] := ARRAY[pg_temp.open('trip') ->> 'journalId'];
    c_rewind CONSTANT text := 'SELECT queen.redrive_job_v1(%L, %L)';
BEGIN
    PERFORM queen.signal_job_v1(v_ref, 'paid'), pg_temp.step('trip', 'quote'), pg_temp.step('trip', 'hotel'), queen.signal_job_v1(v_ref, 'approved');
    PERFORM pg_temp.await('trip', 'signal_wait', 'approved'), pg_temp.await('trip', 'signal_wait', 'paid');
    PERFORM pg_temp.fail_step('trip', 'car'), pg_temp.step('trip', 'undo');
    PERFORM pg_temp.is(pg_temp.refusal(format(c_rewind, v_ref, 'hotel')),
        'QN409 reference the job is running, and only a dead letter can be redriven', 'running');
    PERFORM pg_temp.end_job('trip', 0, 'dlq');
    PERFORM pg_temp.is(pg_temp.refusal(format(c_rewind, v_ref, 'Hotel')), 'QN400 fromStep the job has no step, wait or spawn "Hotel"', 'unknown');
    PERFORM pg_temp.is(pg_temp.rewind(v_ref, 'paid', true), 'quote hotel !approved approved|!paid paid car undo', 'a wait and its early signal');
    PERFORM pg_temp.is(pg_temp.rewind(v_ref, 'hotel', true), '!paid quote|hotel !approved approved paid car undo', 'dry run');
    PERFORM pg_temp.is(pg_temp.rewind(v_ref, 'hotel'), '!paid quote|hotel !approved approved paid car undo', 'rewind');
    PERFORM pg_temp.is(pg_temp.journal(v_ref), '!paid quote', 'afterward'), pg_temp.is(pg_temp.take('trip'), '0', 'delivery');
    v_ids := v_ids || (pg_temp.open('trip') ->> 'journalId');
    PERFORM pg_temp.is(pg_temp.step('trip', 'hotel'), 'accepted', 'repeated'), pg_temp.end_job('trip', 0, 'dlq'), pg_temp.redrive(v_ref);
    PERFORM pg_temp.retain('trip'), pg_temp.take('trip'), pg_temp.is(pg_temp.open('trip') ->> 'journalId', v_ids[2], 'a later redrive');
    PERFORM pg_temp.end_job('trip', 0, 'dlq'), pg_temp.rewind(v_ref, 'quote'), pg_temp.take('trip');
    v_ids := v_ids || (pg_temp.open('trip') ->> 'journalId');
    PERFORM pg_temp.is((SELECT count(DISTINCT i) FROM unnest(v_ids) i), 3::bigint, 'keys');
END $$;

-- A step whose function has committed by itself has no position. Only a rewind forgets it, and that keeps the earlier steps.
DO $$
DECLARE
    v_ref text := pg_temp.start('commits');
BEGIN
    PERFORM pg_temp.step('commits', 'charge'), pg_temp.step('commits', 'hotel');
    PERFORM queen.begin_step_v1(h.partition_id, h.at, h.lease_id, 'car') FROM held h WHERE h.queue = 'commits';
    PERFORM pg_temp.step('commits', 'beside'), pg_temp.end_job('commits', 0, 'dlq');
    PERFORM pg_temp.is(pg_temp.rewind(v_ref, NULL, true), 'charge hotel car beside|', 'a redrive');
    PERFORM pg_temp.is(pg_temp.rewind(v_ref, 'hotel', true), 'charge|hotel car beside', 'an earlier step');
    PERFORM pg_temp.is(pg_temp.rewind(v_ref, 'car'), 'charge hotel|car beside', 'the step itself');
END $$;

-- A rewind whose redrive is refused forgets nothing.
DO $$
DECLARE
    v_ref text := pg_temp.start('unique', p_options => '{"uniqueKey": "k"}');
BEGIN
    PERFORM pg_temp.step('unique', 'a'), pg_temp.end_job('unique', 0, 'dlq'), pg_temp.enqueue('unique', 1, '[{"uniqueKey": "k"}]');
    PERFORM pg_temp.is(left(pg_temp.refusal(format('SELECT queen.redrive_job_v1(%L, ''a'')', v_ref)), 15), 'QN409 reference', 'refusal');
    PERFORM pg_temp.is(pg_temp.journal(v_ref), 'a', 'journal');
END $$;

-- A forgotten spawn starts afresh, and its unfinished children are canceled. A kept one reads its items again if a forgotten
-- step was in its generator.
DO $$
DECLARE
    v_ref text := pg_temp.start('fan');
    v_old text;
BEGIN
    PERFORM pg_temp.spawn('fan', 'leaf', '{1,2}', p_last => false), pg_temp.take('leaf'), pg_temp.step('fan', 'page');
    PERFORM pg_temp.spawn('fan', 'leaf', '{3}', p_position => 2), pg_temp.end_job('leaf', 1), pg_temp.end_job('leaf', 2, 'dlq');
    PERFORM pg_temp.end_job('fan', 0, 'dlq'), pg_temp.run_checks(), pg_temp.is(pg_temp.rewind(v_ref, 'page'), 'parts|page', 'generator');
    PERFORM pg_temp.take('fan'), pg_temp.is(pg_temp.entries(pg_temp.open('fan')), '', 'the spawn is not replayed');
    PERFORM pg_temp.is(pg_temp.spawn('fan', 'leaf', '{1,2,3}'), 0, 'the children are recognized'), pg_temp.end_job('fan', 0, 'dlq');
    v_old := pg_temp.child(v_ref, 2);
    PERFORM pg_temp.rewind(v_ref, 'parts'), pg_temp.run_checks();
    PERFORM pg_temp.is((SELECT j.state FROM queen.get_job_v2(v_old) j), 'canceled', 'old child');
    PERFORM pg_temp.is(queen.redrive_jobs_step_v1('{"task": "leaf"}') ->> 'kept', '1', 'the old dead letter');
    PERFORM pg_temp.take('fan'), pg_temp.is(pg_temp.spawn('fan', 'leaf', '{1,2,3}'), 3, 'new children'), pg_temp.run_all('leaf'), pg_temp.run_checks();
    PERFORM pg_temp.is(pg_temp.await('fan', 'child_wait', 'parts'), 'completed {"completed" : 3, "failed" : 0}', 'counts');
END $$;

-- The ids of a forgotten spawn's items do not make its new children duplicates.
DO $$
DECLARE
    v_ref text := pg_temp.start('named');
BEGIN
    FOR i IN 1..2 LOOP
        PERFORM pg_temp.is(pg_temp.spawn('named', 'page', '{1}', '{"transactionId": "first"}'), 1, 'spawn'), pg_temp.is(pg_temp.run_all('page'), '1', 'child');
        PERFORM pg_temp.end_job('named', 0, 'dlq'), pg_temp.rewind(v_ref, 'parts'), pg_temp.take('named');
    END LOOP;
END $$;

-- A bulk retry leaves a job that waits unchanged, and ends a postponement of any other kind.
DO $$
DECLARE
    r record;
BEGIN
    FOR r IN SELECT * FROM (VALUES ('unordered', '{}'::jsonb), ('ordered', '{"ordered": true}')) t (q, definition) LOOP
        PERFORM pg_temp.start(r.q, r.definition), pg_temp.await(r.q, 'sleep', 'nap', 3600000);
        PERFORM pg_temp.is(queen.retry_jobs_step_v1(jsonb_build_object('task', r.q)) ->> 'changed', '0', r.q);
        PERFORM pg_temp.enqueue(r.q, 1, '[{"partition": "other"}]'), pg_temp.is(pg_temp.take(r.q), '1', r.q), pg_temp.postpone(r.q);
        PERFORM pg_temp.is(queen.retry_jobs_step_v1(jsonb_build_object('task', r.q)) ->> 'changed', '1', r.q);
    END LOOP;
END $$;
ROLLBACK;
