-- What actions by filters leave alone for the sake of sagas, and that their previews agree.
BEGIN;
\ir ../lib/ack.sql
\ir ../lib/unordered.sql
\ir ../lib/refusal.sql
\ir ../lib/enqueue.sql
\ir ../lib/journal.sql
\ir ../lib/rewind.sql
\ir ../lib/cancellation.sql

-- Runs all steps of an action, each with one job, and returns its sums.
CREATE FUNCTION pg_temp.steps(p_action text, p_filter jsonb, p_dry_run boolean) RETURNS jsonb LANGUAGE plpgsql AS $$
DECLARE
    v_step json;
    v_steps json[];
BEGIN
    LOOP
        EXECUTE format('SELECT queen.%s_jobs_step_v1($1, $2, $3, p_limit => 1)', p_action) INTO v_step USING p_filter, v_step ->> 'next', p_dry_run;
        v_steps := v_steps || v_step;
        EXIT WHEN v_step ->> 'next' IS NULL;
    END LOOP;
    RETURN (
        SELECT jsonb_object_agg(n, (SELECT sum((s ->> n)::integer) FROM unnest(v_steps) s))
        FROM unnest('{matched,changed,kept,unaffected}'::text[]) n
    ) || (SELECT jsonb_build_object('reason', min(s ->> 'reason')) FROM unnest(v_steps) s);
END $$;
-- Previews and applies an action, and returns matched, changed, kept and the reason.
CREATE FUNCTION pg_temp.act(p_action text, p_filter jsonb) RETURNS text LANGUAGE plpgsql AS $$
DECLARE
    v_preview jsonb := pg_temp.steps(p_action, p_filter, true);
    v_done jsonb := pg_temp.steps(p_action, p_filter, false);
BEGIN
    ASSERT v_preview -> 'matched' = v_done -> 'matched' AND v_preview -> 'unaffected' = v_done -> 'kept', concat(v_preview, v_done);
    RETURN concat_ws(' ', v_done ->> 'matched', v_done ->> 'changed', v_done ->> 'kept', v_done ->> 'reason');
END $$;
CREATE FUNCTION pg_temp.states(p_queue text) RETURNS text LANGUAGE sql AS $$
    SELECT string_agg(j.state, ' ' ORDER BY j.state) FROM queen.jobs j WHERE j.task = p_queue
$$;
CREATE FUNCTION pg_temp.die(p_queue text, p_n integer, p_error text) RETURNS void LANGUAGE sql AS $$
    SELECT pg_temp.end_job(p_queue, p_n, 'dlq');
    UPDATE queen.log_dlq d SET error = p_error FROM held h
    WHERE h.queue = p_queue AND h.n = p_n AND d.partition_id = h.partition_id AND d."offset" = h.at
$$;

-- A cancellation across tasks leaves out hooks and their descendants, and a rerun also other children.
DO $$
DECLARE
    c_all CONSTANT jsonb := '{"all": true, "match": 0}';
    q text;
BEGIN
    FOREACH q IN ARRAY '{trip.on_cancel,trip.on_failure,trip}'::text[] LOOP
        PERFORM pg_temp.start(q), pg_temp.spawn(q, q || ' child', '{0}'), pg_temp.take(q || ' child');
        PERFORM pg_temp.spawn(q || ' child', q || ' leaf', '{0}'), pg_temp.spawn(q || ' child', q || ' leaf', '{0}', '{"delayMs": 60000}', p_name => 'later');
        PERFORM pg_temp.end_job(q || ' child', 0);
        PERFORM queen.enqueue_v2(q, '0', '{"delayMs": 60000}');
    END LOOP;
    PERFORM pg_temp.run_checks();
    PERFORM queen.enqueue_v2('trip.on_cancel leaf', '0', '{"headers": {"regent-parent": "x"}}');
    ASSERT queen.cancel_jobs_step_v1(c_all, p_dry_run => true) ->> 'notes' LIKE '%leaves out the jobs of the hooks%their descendants%';
    PERFORM pg_temp.is(pg_temp.act('cancel', c_all), '5 5 0', 'a trip, a delayed one, two leaves, and a job that no hook has spawned');
    PERFORM pg_temp.is(pg_temp.states('trip.on_cancel leaf'), 'canceled pending scheduled', 'descendants');
    PERFORM pg_temp.is(pg_temp.states('trip.on_failure leaf'), 'pending scheduled', 'descendants of on_failure');
    PERFORM pg_temp.is(pg_temp.states('trip.on_failure'), 'running scheduled', 'hooks');
    PERFORM pg_temp.is(pg_temp.act('cancel', '{"task": "trip.on_failure leaf"}'), '2 2 0', 'a descendant by its task');
    PERFORM pg_temp.is(pg_temp.act('cancel', '{"task": "trip.on_failure", "state": "scheduled"}'), '1 1 0', 'a hook by its task');

    PERFORM pg_temp.end_job(x, 0) FROM unnest('{trip,trip.on_cancel,trip.on_failure}'::text[]) x;
    ASSERT queen.rerun_jobs_step_v1(c_all, p_dry_run => true) ->> 'notes' LIKE '%all child jobs%';
    PERFORM pg_temp.is(pg_temp.act('rerun', c_all), '1 1 0', 'only the trip'), pg_temp.is(pg_temp.states('trip child'), 'completed', 'its child');
    PERFORM pg_temp.is(pg_temp.act('rerun', '{"task": "trip child"}'), '1 1 0', 'a child by its task');
    PERFORM pg_temp.is(pg_temp.act('rerun', '{"task": "trip.on_cancel"}'), '1 1 0', 'a hook by its task');

    PERFORM queen.push_v1('log.on_failure', '9');
    PERFORM queen.schedule_v1(p_queue => 'log.on_failure', p_timer_key => 'k', p_payload => '9', p_deliver_at => now() + interval '1 hour');
    PERFORM pg_temp.is(pg_temp.act('cancel', '{"all": true, "match": 9}'), '0 0 0', 'a log is no task');
    PERFORM pg_temp.is(pg_temp.act('cancel', '{"queue": "log.on_failure"}'), '2 2 0', 'a log is no hook');
END $$;

-- A redrive leaves the jobs that would fail again, and rewinds on request.
DO $$
DECLARE
    c_again CONSTANT text := '1 0 1 it would fail again, because it%';
    r record;
    v_ref text;
    v_id text;
    f jsonb;
BEGIN
    FOR r IN SELECT * FROM (VALUES
        ('python', 'StepFailed: car (later steps have run, so a redrive needs from_step)', true),
        ('go', 'book: car (later steps have run, so a redrive needs FromStep)', true),
        ('encrypted', 'StepFailed: [encrypted:a:b]', true),
        ('untyped', '[encrypted:a:b]', true),
        ('caught for good', 'KeyError: x', false),
        ('encrypted and caught for good', 'KeyError: [encrypted:a:b]', false)
    ) t (q, error, is_left) LOOP
        f := jsonb_build_object('task', r.q);
        v_ref := pg_temp.start(r.q);
        v_id := pg_temp.open(r.q) ->> 'journalId';
        PERFORM pg_temp.step(r.q, 'quote'), pg_temp.step(r.q, 'hotel'), pg_temp.fail_step(r.q, 'car'), pg_temp.step(r.q, 'undo'), pg_temp.die(r.q, 0, r.error);
        PERFORM pg_temp.is(queen.summarize_dead_letters_v1(r.q) ->> 'needRewind', r.is_left::integer::text, r.q);
        IF NOT r.is_left THEN
            PERFORM pg_temp.is(pg_temp.act('redrive', f), '1 1 0', r.q);
            CONTINUE;
        END IF;
        ASSERT pg_temp.act('redrive', f) LIKE c_again AND pg_temp.act('redrive', f || '{"fromStep": "undo"}') LIKE c_again, r.q;
        PERFORM pg_temp.is((SELECT x.result || x.code FROM queen.redrive_dead_letters_step_v1(r.q, p_dry_run => d) x), 'failedQN400', r.q)
        FROM unnest('{t,f}'::boolean[]) d;
        PERFORM pg_temp.is(pg_temp.act('redrive', f || '{"fromStep": "bus"}'), '1 0 1 it has no step, wait or spawn "bus"', r.q);
        PERFORM pg_temp.is(pg_temp.act('redrive', f || '{"fromStep": "hotel"}'), '1 1 0', r.q);
        PERFORM pg_temp.is(pg_temp.journal(v_ref), 'quote', r.q), pg_temp.is(pg_temp.take(r.q), '0', r.q);
        ASSERT pg_temp.open(r.q) ->> 'journalId' <> v_id, 'new step keys';

        -- The chosen step can be the marked one, which any redrive forgets.
        PERFORM pg_temp.fail_step(r.q, 'hotel'), pg_temp.mark(r.q, 'step', 'hotel'), pg_temp.die(r.q, 0, 'StepFailed: [encrypted:a:b]');
        PERFORM pg_temp.is(pg_temp.act('redrive', CASE r.q WHEN 'go' THEN f || '{"fromStep": "hotel"}' ELSE f END), '1 1 0', r.q);
        PERFORM pg_temp.is(pg_temp.journal(v_ref), 'quote', r.q);
    END LOOP;

    v_ref := pg_temp.start('committed');
    PERFORM queen.begin_step_v1(h.partition_id, h.at, h.lease_id, 'pay') FROM held h WHERE h.queue = 'committed';
    PERFORM pg_temp.die('committed', 0, 'step "pay" must not commit or roll back its transaction');
    ASSERT pg_temp.act('redrive', '{"task": "committed"}') LIKE '1 0 1 one of its steps has committed%';
    PERFORM pg_temp.is(pg_temp.act('redrive', '{"task": "committed", "fromStep": "pay"}'), '1 1 0', 'a step that has committed');

    v_ref := pg_temp.start('parent');
    PERFORM pg_temp.spawn('parent', 'part', '{1,2}'), pg_temp.die('parent', 0, 'x');
    PERFORM pg_temp.is(queen.redrive_jobs_step_v1('{"task": "parent", "fromStep": "parts"}', p_dry_run => true) ->> 'children', '2', 'a preview');
    PERFORM pg_temp.act('redrive', '{"task": "parent", "fromStep": "parts"}'), pg_temp.run_checks();
    PERFORM pg_temp.is(pg_temp.states('part'), 'canceled canceled', 'the children of a forgotten spawn');
    PERFORM pg_temp.take('parent'), pg_temp.die('parent', 0, 'x');
    PERFORM pg_temp.is(pg_temp.act('redrive', '{"task": "parent", "fromStep": "parts"}'), '1 0 1 it has no step, wait or spawn "parts"',
        'a spawn that has been forgotten');

    PERFORM pg_temp.start('plain'), pg_temp.die('plain', 0, '[encrypted:a:b]');
    ASSERT pg_temp.act('redrive', '{"task": "plain", "fromStep": "pay"}') LIKE '1 0 1 it has no step%';
    PERFORM pg_temp.is(pg_temp.act('redrive', '{"task": "plain"}'), '1 1 0', 'a job without steps');
    PERFORM pg_temp.is(pg_temp.refusal('SELECT queen.cancel_jobs_step_v1(''{"all": true, "fromStep": "a"}'')'),
        'QN400 fromStep fromStep applies only to a redrive', 'cancel');
END $$;

-- A cancellation selects dead letters only if the filter names them, and keeps those that no hook can undo.
DO $$
DECLARE
    q text;
    v_step json;
BEGIN
    FOREACH q IN ARRAY '{hooked,unhooked}'::text[] LOOP
        PERFORM pg_temp.start(q, CASE q WHEN 'hooked' THEN pg_temp.with_hook(q, '{}') ELSE '{}' END);
        PERFORM pg_temp.spawn(q, q || ' child', '{1}'), pg_temp.die(q, 0, 'given up'), pg_temp.enqueue(q, 1, '[{}, {}]');
        PERFORM pg_temp.take(q), pg_temp.die(q, 1, 'given up'), pg_temp.end_job(q, 2, 'failed');
    END LOOP;
    PERFORM pg_temp.is(pg_temp.act('cancel', '{"all": true, "error": "given up"}'), '0 0 0', 'without the state');
    v_step := queen.cancel_jobs_step_v1('{"all": true, "error": "given up", "state": "dead_letter"}', p_dry_run => true);
    PERFORM pg_temp.is(concat_ws(' ', v_step ->> 'matched', v_step ->> 'unaffected', v_step ->> 'children'), '4 2 1', 'a preview');
    PERFORM pg_temp.is(pg_temp.act('cancel', '{"task": "unhooked", "state": "dead_letter,retrying"}'),
        '3 1 2 its task has no on_cancel; to give it up, delete it', 'without a hook');
    PERFORM pg_temp.is(pg_temp.act('cancel', '{"task": "hooked", "state": "dead_letter"}'), '2 2 0', 'with a hook');
    PERFORM pg_temp.is(pg_temp.job_states('hooked'), 'canceling canceling retrying', 'states'), pg_temp.is(pg_temp.hooks('hooked'), '0 1', 'hooks');
    PERFORM pg_temp.is(pg_temp.states('hooked child') || ' ' || pg_temp.states('unhooked child'), 'canceled pending', 'children');
END $$;

-- A step that is repeated changes each job once, and returns the same result.
DO $$
DECLARE
    r record;
    v_before timestamptz;
    v_next text;
    v_results text[];
    v_runs integer;
BEGIN
    FOR r IN SELECT * FROM (VALUES
        ('rerun by id', 'rerun', 'completed', '{"actionId": "a"}'::jsonb),
        ('rerun by time', 'rerun', 'completed', '{}'),
        ('redrive by id', 'redrive', 'dlq', '{"actionId": "a"}')
    ) t (q, action, ending, options) LOOP
        PERFORM queen.define_job_queue_v1(r.q), pg_temp.enqueue(r.q, 0, '[{}, {}, {}, {}, {}]');
        PERFORM pg_temp.end_job(r.q, n::integer, r.ending) FROM string_to_table(pg_temp.take(r.q), ' ') n;
        SELECT CASE WHEN r.options = '{}' THEN clock_timestamp() END, NULL, 0 INTO v_before, v_next, v_runs;
        LOOP
            FOR i IN 1..2 LOOP
                EXECUTE format('SELECT array_append($4, queen.%s_jobs_step_v1($1, $2, false, $3, 2)::text)', r.action) INTO v_results
                USING r.options || jsonb_build_object('task', r.q), v_next, v_before, CASE WHEN i = 2 THEN v_results END;
                v_runs := v_runs + (SELECT count(pg_temp.end_job(r.q, n::integer, r.ending)) FROM string_to_table(pg_temp.take(r.q), ' ') n);
            END LOOP;
            PERFORM pg_temp.is(v_results[2], v_results[1], r.q);
            v_next := v_results[2]::json ->> 'next';
            EXIT WHEN v_next IS NULL;
        END LOOP;
        PERFORM pg_temp.is(v_runs, 5, r.q);
    END LOOP;
    PERFORM pg_temp.is(pg_temp.act('redrive', '{"task": "redrive by id", "actionId": "b"}'), '5 5 0', 'another action');
    PERFORM pg_temp.is(queen.rerun_jobs_step_v1('{"task": "rerun by time"}', p_before => 'infinity') ->> 'changed', '10', 'a time that has not come')
    FROM generate_series(1, 2);

    UPDATE queen.bulk_receipts SET created_at = now() - interval '8 days';
    PERFORM queen.rerun_jobs_step_v1('{"task": "rerun by id"}');
    PERFORM pg_temp.is((SELECT count(*) FROM queen.bulk_receipts), 1::bigint, 'receipts expire');
END $$;
ROLLBACK;
