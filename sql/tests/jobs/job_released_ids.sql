-- The id of a canceled or expired job is free for a request with a time or another payload.
BEGIN;
\ir ../lib/ack.sql
\ir ../lib/unordered.sql
\ir ../lib/refusal.sql
\ir ../lib/enqueue.sql
\ir ../lib/journal.sql
\ir ../lib/rewind.sql
\ir ../lib/cancellation.sql
-- Enqueues the payload p_n with the id x, and returns new, or the payload of the first job and whether that is canceled.
CREATE FUNCTION pg_temp.put(q text, p_n integer, p_options jsonb) RETURNS text LANGUAGE plpgsql AS $$
DECLARE
    r record;
BEGIN
    SELECT * INTO r FROM queen.enqueue_v2(q, to_json(p_n), p_options || '{"transactionId": "x"}');
    IF NOT r.duplicate THEN
        INSERT INTO enqueued VALUES (q, p_n, r.reference) ON CONFLICT (queue, n) DO UPDATE SET reference = excluded.reference;
        RETURN 'new';
    END IF;
    RETURN concat_ws(' ', (SELECT e.n FROM enqueued e WHERE e.queue = q AND e.reference = r.reference), CASE WHEN r.canceling THEN 'canceled' END);
END $$;
DO $$
DECLARE
    r record;
    q text;
    o jsonb;
BEGIN
    FOR r IN
        SELECT * FROM (VALUES ('{"jobs": {}}'::jsonb, '{}'::jsonb), ('{"jobs": {}}', '{"partition": "p"}'), ('{"ordered": true}', '{}'),
            ('{"ordered": true}', '{"partition": "p"}'), ('{"jobs": {}}', '{"uniqueKey": "k"}'), (NULL, '{}')) c (definition, options),
            unnest('{canceled,expired}'::text[]) ending
    LOOP
        q := r::text;
        o := r.options;
        PERFORM queen.define_job_queue_v1(q, r.definition) WHERE r.definition IS NOT NULL;
        PERFORM pg_temp.put(q, 0, o || jsonb_build_object('expiresMs', CASE r.ending WHEN 'expired' THEN 60000 END));
        PERFORM pg_temp.is(pg_temp.put(q, 1, o), '0', q || ' while it waits');
        PERFORM pg_temp.cancel_job((pg_temp.job(q, 0)).reference) WHERE r.ending = 'canceled';
        PERFORM pg_temp.pass('2 minutes'), pg_temp.is(pg_temp.put(q, 0, o), '0 canceled', q || ' identical');
        PERFORM pg_temp.is(pg_temp.put(q, 1, o), 'new', q || ' another payload');
        PERFORM pg_temp.is(pg_temp.put(q, 0, o), '1', q || ' taken again'), pg_temp.is(pg_temp.put(q, 2, o), '1', q || ' taken again');

        PERFORM pg_temp.cancel_job((pg_temp.job(q, 1)).reference), pg_temp.is(pg_temp.put(q, 1, o), '1 canceled', q || ' identical again');
        PERFORM pg_temp.is(pg_temp.put(q, 1, o || '{"delayMs": 60000}'), 'new', q || ' with a time');
        PERFORM pg_temp.is(pg_temp.run_all(q), '', q), pg_temp.pass('2 minutes'), pg_temp.is(pg_temp.run_all(q), '1', q || ' when it is due');
        PERFORM pg_temp.is(pg_temp.job_states(q), r.ending || ' completed', q);
        PERFORM pg_temp.is(pg_temp.put(q, 3, o) ~ 'new|canceled', false, q || ' after a completion');
    END LOOP;

    PERFORM queen.define_job_queue_v1('equal');
    PERFORM pg_temp.cancel_job(e.reference) FROM queen.enqueue_v2('equal', '{"a": 1, "b": 2}', '{"transactionId": "x"}') e;
    ASSERT (SELECT e.duplicate AND e.canceling FROM queen.enqueue_v2('equal', '{"b":2.0,"a":1}', '{"transactionId": "x"}') e), 'an equal value';

    -- The new job starts only when the canceled one has ended, which includes its hook.
    FOR r IN SELECT * FROM unnest(ARRAY['{}', '{"delayMs": 1000}']::jsonb[]) options, unnest('{running,dead}'::text[]) place LOOP
        q := r::text;
        PERFORM pg_temp.start(q, pg_temp.with_hook(q), '{"transactionId": "x"}');
        PERFORM pg_temp.end_job(q, 0, 'dlq') WHERE r.place = 'dead';
        PERFORM pg_temp.cancel_job((pg_temp.job(q, 0)).reference), pg_temp.is(pg_temp.put(q, 0, '{}'), '0 canceled', q);
        PERFORM pg_temp.is(pg_temp.put(q, 1, r.options), 'new', q), pg_temp.put(q, 1, '{}');
        PERFORM pg_temp.is((SELECT p.status FROM queen.push_v1(q, '2', p_transaction_id => 'x') p), 'duplicate', q || ': a push cannot wait');
        PERFORM pg_temp.pass('2 minutes'), pg_temp.is(pg_temp.take(q), '', q || ' at first');
        PERFORM pg_temp.end_job(q, 0, 'failed') WHERE r.place = 'running';
        PERFORM pg_temp.is(pg_temp.hooks(q), '0', q), pg_temp.pass('2 minutes'), pg_temp.is(pg_temp.take(q), '', q || ' during the hook');
        PERFORM pg_temp.end_hook(q), pg_temp.pass('2 minutes'), pg_temp.is(pg_temp.run_all(q), '1', q || ' afterward');
    END LOOP;
    PERFORM pg_temp.is((SELECT string_agg(v::text, ' ') FROM queen.verify_v1() v), NULL, 'verify');
END $$;
ROLLBACK;
