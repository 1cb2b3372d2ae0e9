-- Headers that fill the limits are valid for every kind of job, whatever Regent adds to them.
BEGIN;
\ir ../lib/ack.sql
\ir ../lib/unordered.sql
\ir ../lib/refusal.sql
\ir ../lib/enqueue.sql
\ir ../lib/journal.sql
DO $$
DECLARE
    v_full jsonb := (SELECT jsonb_object_agg(to_char(i, 'FM000'), repeat('x', 125)) FROM generate_series(1, 128) i);
    v_ref text := pg_temp.start('parent', p_options => '{"priority": "high"}');
    o jsonb;
    q text;
BEGIN
    FOREACH o IN ARRAY ARRAY['{}', '{"priority": "low"}', '{"delayMs": 1000, "unique": true, "expiresMs": 600000}']::jsonb[] LOOP
        q := o::text;
        o := o || jsonb_build_object('headers', v_full);
        PERFORM pg_temp.is(pg_temp.spawn('parent', q, '{1}', o, p_name => q), 1, q);
        PERFORM queen.enqueue_v2(q, '2', o, '{}');
        PERFORM pg_temp.pass('2 seconds'), pg_temp.take(q), pg_temp.take(q); -- a pop takes one priority
        PERFORM pg_temp.is((SELECT count(*) FROM held h WHERE h.queue = q AND h.headers @> v_full), 2::bigint, q);
        PERFORM pg_temp.is((SELECT h.headers ->> 'regent-parent' FROM held h WHERE h.queue = q AND h.n = 1), v_ref, q);
    END LOOP;
    PERFORM pg_temp.is(pg_temp.refusal(format($q$SELECT pg_temp.spawn('parent', 'child', '{1}', %L)$q$,
        jsonb_build_object('headers', v_full || '{"one more": ""}'))), 'QN400 jobs[0].headers jobs[0].headers has more than 128 members', '129');
    PERFORM pg_temp.is(pg_temp.refusal(format($q$SELECT queen.enqueue_v2('child', '1', %L)$q$,
        jsonb_build_object('headers', jsonb_build_object('regent-parent', repeat('x', 20000))))) LIKE '%more than 16384 bytes%', true, 'a long value');
END $$;
ROLLBACK;
