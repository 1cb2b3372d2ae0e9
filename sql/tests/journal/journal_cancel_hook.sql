-- The hook on_cancel gets one job for each canceled job that has been delivered. Here the definition in force lacks the hook, so the
-- job does not wait for it.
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
    r record;
    q text;
    v_ref text;
BEGIN
    FOR r IN
        SELECT * FROM (VALUES
            ('single', 'SELECT pg_temp.cancel_job($2)'),
            ('bulk', 'SELECT queen.cancel_jobs_step_v1(jsonb_build_object(''task'', $1))')
        ) w (way, action), (VALUES ('{}'::jsonb), ('{"ordered": true}')) d (definition), unnest('{waiting,running,redriven,completing,unused}'::text[]) state
    LOOP
        q := concat_ws(' ', r.way, r.state, r.definition ->> 'ordered');
        PERFORM queen.define_job_queue_v1(q || '.on_cancel');
        v_ref := pg_temp.start(q, r.definition, '{"partition": "p", "headers": {"trace": "t"}}');
        PERFORM pg_temp.step(q, 'hotel', '7') WHERE r.state IN ('waiting', 'redriven', 'completing');
        PERFORM pg_temp.await(q, 'signal_wait', 'go') WHERE r.state = 'waiting';
        PERFORM pg_temp.end_job(q, 0, 'dlq'), pg_temp.redrive(v_ref) WHERE r.state = 'redriven';
        EXECUTE r.action USING q, v_ref;
        IF r.state IN ('running', 'completing', 'unused') THEN
            PERFORM pg_temp.is(pg_temp.hooks(q), '', q || ': the handler has not stopped');
            PERFORM pg_temp.step(q, 'hotel', '7') WHERE r.state = 'running';
            PERFORM pg_temp.end_job(q, 0, CASE r.state WHEN 'completing' THEN 'completed' ELSE 'failed' END);
        END IF;
        PERFORM pg_temp.is(pg_temp.hooks(q), CASE WHEN r.state = 'completing' THEN '' ELSE '0' END, q);
        CONTINUE WHEN r.state = 'completing';
        PERFORM pg_temp.is(pg_temp.job_states(q), 'canceled', q);

        -- Neither a further cancellation nor a further check enqueues a second job.
        EXECUTE r.action USING q, v_ref;
        PERFORM pg_temp.take(q);
        UPDATE queen.job_checks SET due_at = now();
        PERFORM pg_temp.is(pg_temp.hooks(q), '', q || ' again');

        -- The journal outlasts the time of retention, also while the hook's job is a dead letter.
        SELECT h.headers ->> 'regent-failure-reference' INTO STRICT v_ref FROM held h WHERE h.queue = q || '.on_cancel' AND h.headers ->> 'trace' = 't';
        PERFORM pg_temp.end_job(q || '.on_cancel', 0, 'dlq');
        UPDATE queen.job_checks SET due_at = now();
        PERFORM pg_temp.run_checks(), pg_temp.retain(q);
        PERFORM pg_temp.is(pg_temp.journal(v_ref), CASE r.state WHEN 'waiting' THEN 'hotel go' WHEN 'unused' THEN '' ELSE 'hotel' END, q);
        PERFORM queen.redrive_dead_letters_step_v1(q || '.on_cancel');
        PERFORM pg_temp.is(pg_temp.run_all(q || '.on_cancel'), '0', q);
        UPDATE queen.job_checks SET due_at = now();
        PERFORM pg_temp.run_checks(), pg_temp.retain(q);
        PERFORM pg_temp.is((SELECT j.state FROM queen.get_job_v2(v_ref) j), 'unknown', q);
        PERFORM pg_temp.is((SELECT count(*) FROM queen.job_checks), 0::bigint, q || ' checks');
    END LOOP;
END $$;

-- A child is canceled by its parent's cancellation, or by a rewind that forgets its spawn.
DO $$
DECLARE
    q text;
    v_ref text;
BEGIN
    FOREACH q IN ARRAY '{canceled,rewound}'::text[] LOOP
        v_ref := pg_temp.start(q);
        PERFORM queen.define_job_queue_v1(q || ' child.on_cancel'), pg_temp.spawn(q, q || ' child', '{1}'), pg_temp.take(q || ' child');
        PERFORM pg_temp.await(q || ' child', 'sleep', 'nap', 3600000, p_n => 1), pg_temp.spawn(q, q || ' child', '{2}', p_name => 'unstarted');
        PERFORM pg_temp.await(q, 'child_wait', 'parts'), pg_temp.cancel_job(v_ref) WHERE q = 'canceled';
        PERFORM pg_temp.end_job(q, 0, 'dlq'), pg_temp.rewind(v_ref, 'parts') WHERE q = 'rewound';
        PERFORM pg_temp.is(pg_temp.hooks(q || ' child'), '1', q);
    END LOOP;
END $$;

-- The hook follows the encryption of its task, whichever is defined first.
DO $$
BEGIN
    PERFORM queen.define_job_queue_v1(q) FROM unnest('{early,early.on_cancel,late}'::text[]) q;
    PERFORM queen.configure_queue_v1(q, '{"encryptionEnabled": true}') FROM unnest('{early,late}'::text[]) q;
    PERFORM queen.define_job_queue_v1('late.on_cancel');
    PERFORM pg_temp.is((SELECT count(*) FROM queen.queues q WHERE q.encryption_enabled), 4::bigint, 'encrypted queues');
END $$;
ROLLBACK;
