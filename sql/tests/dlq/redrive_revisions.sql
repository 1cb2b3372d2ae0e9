-- With one_run_per, "on", "off" and "on" have all failed. A redrive ends with "on", in whichever order they failed last,
-- however many a step takes, and whether or not a worker runs between the steps.
BEGIN;
\ir ../lib/ack.sql
\ir ../lib/unordered.sql
\ir ../lib/enqueue.sql
DO $$
DECLARE
    c record;
    r queen.replay_row;
    q text;
    v_runs text;
BEGIN
    FOR c IN SELECT * FROM unnest('{123,132,213,231,312,321}'::text[]) failures, generate_series(1, 3) step, unnest('{f,t}'::boolean[]) works LOOP
        q := concat_ws('-', c.failures, c.step, c.works);
        PERFORM queen.define_job_queue_v1(q, '{"ordered": true, "conflation": true}');
        PERFORM pg_temp.enqueue(q, n, jsonb_build_array(jsonb_build_object('partition', 'p', 'uniqueKey', ('{on,off,on}'::text[])[n]))),
            pg_temp.take(q), pg_temp.end_job(q, n, 'dlq')
        FROM generate_series(1, 3) n;
        UPDATE queen.log_dlq SET failed_at = now() + strpos(c.failures, payload) * interval '1 microsecond';
        r := NULL;
        v_runs := '';
        FOR i IN 1..3 BY c.step LOOP
            SELECT * INTO r FROM queen.redrive_dead_letters_step_v1(q, p_max_rows => c.step, p_after_failed_at => r.failed_at, p_after_id => r.dlq_id) s
            ORDER BY s.failed_at DESC;
            v_runs := concat(v_runs, CASE WHEN c.works THEN pg_temp.run_all(q) END);
        END LOOP;
        PERFORM pg_temp.is(right(v_runs || pg_temp.take(q), 1), '3', q);
        CONTINUE WHEN c.works;
        PERFORM pg_temp.is(pg_temp.enqueue(q, 4, '[{"partition": "other", "uniqueKey": "on"}]'), '4', q), pg_temp.pass('1 second');
        PERFORM pg_temp.is((pg_temp.job(q, 4)).state, 'scheduled', 'the redriven job has the key');
    END LOOP;
END $$;
ROLLBACK;
