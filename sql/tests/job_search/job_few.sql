-- The short path for partitions with few jobs finds the same jobs as the windows do, after any sequence of operations.
BEGIN;
\ir ../lib/ack.sql
\ir ../lib/unordered.sql
\ir ../lib/enqueue.sql
\ir ../lib/job_operations.sql
-- Returns the jobs that a preview finds at a later time, and the budget that it has left. Only one with p_before takes the
-- short path.
CREATE FUNCTION pg_temp.selected(p_filter jsonb, p_later interval, p_before timestamptz, OUT jobs text, OUT budget integer) LANGUAGE plpgsql AS $$
DECLARE
    f queen._job_filter := queen._parse_job_filter(queen._tenant(NULL), p_filter, '{pending,running,retrying,dead_letter}');
BEGIN
    f.purpose := 'count';
    f.max_jobs := 1000;
    f.budget := 50000;
    f.as_of := now() + p_later;
    f.arrived_before := p_before;
    SELECT string_agg(concat_ws(' ', s.consumer_group, s.name, o.at, s.state), ', ' ORDER BY s.consumer_group, s.name, o.at), min(s.budget)
    INTO jobs, budget FROM queen._select_jobs(f, queen._job_position(1, '', NULL)) s, queen._each_offset(s.offsets) o;
END $$;
DO $$
DECLARE
    q text;
    v_filter jsonb;
    v_later interval;
    r_short record;
    r_windows record;
    v_cheaper integer := 0;
BEGIN
    FOREACH q IN ARRAY '{"{}", "{\"ordered\": true}", "{\"ordered\": true, \"conflation\": true}"}'::text[] LOOP
        PERFORM queen.define_job_queue_v1(q, q::jsonb || '{"retryBackoffMs": 3600000}');
        FOR i IN 1..60 LOOP
            PERFORM pg_temp.operate(q, i);
            PERFORM pg_temp.take(q, 1), pg_temp.postpone(q) WHERE i = 30;
            CONTINUE WHEN i % 15 <> 3;
            FOR v_filter, v_later IN
                SELECT jsonb_build_object('task', q, 'state', s) || more::jsonb, later::interval
                FROM unnest('{"pending,running,retrying",retrying,dead_letter}'::text[]) s,
                    unnest(ARRAY['{}', '{}', '{"error": "r 1"}', '{"error": "lease"}', '{"text": "1"}', '{"excludePostponed": true}'],
                        '{1 s,1 day,1 s,1 day,1 s,1 s}'::text[]) u (more, later)
            LOOP
                r_short := pg_temp.selected(v_filter, v_later, '2200-01-01Z');
                r_windows := pg_temp.selected(v_filter, v_later, NULL);
                ASSERT r_short.jobs IS NOT DISTINCT FROM r_windows.jobs, format(E'%s after %s:\n%s\n%s', v_filter, v_later, r_short.jobs, r_windows.jobs);
                v_cheaper := v_cheaper + ((r_short.budget > r_windows.budget) IS TRUE)::integer;
            END LOOP;
        END LOOP;
    END LOOP;
    ASSERT v_cheaper > 30, 'the short path was hardly taken';
END $$;
ROLLBACK;
