-- A job whose cancellation is deferred is running in every list and count, wherever it lies, and without a lease.
BEGIN;
\ir ../lib/ack.sql
\ir ../lib/unordered.sql
\ir ../lib/refusal.sql
\ir ../lib/enqueue.sql
\ir ../lib/journal.sql
\ir ../lib/rewind.sql
\ir ../lib/cancellation.sql
\ir ../lib/job_search.sql
\ir ../lib/jobs_view.sql

-- Checks that the job 0 is the only running one of a task, and that none is canceled.
CREATE FUNCTION pg_temp.require_canceling(q text) RETURNS void LANGUAGE plpgsql AS $$
DECLARE
    f jsonb := jsonb_build_object('task', q, 'match', 0);
    v_states text;
BEGIN
    PERFORM pg_temp.is((pg_temp.job(q, 0)).state, 'canceling', q);
    FOREACH v_states IN ARRAY '{running,"running,retrying","running,dead_letter","pending,running"}'::text[] LOOP
        PERFORM pg_temp.is(pg_temp.listed(f || jsonb_build_object('state', v_states), 'state'), 'canceling', q || ' in ' || v_states);
    END LOOP;
    PERFORM pg_temp.is(pg_temp.listed(f || '{"state": "pending,retrying,canceled"}'), '', q || ' in other states');
    f := jsonb_build_object('task', q, 'state', 'running');
    PERFORM pg_temp.is(pg_temp.listed(f), '0', q || ' without a match');
    PERFORM pg_temp.is(json_array_length(queen.list_jobs_v1(q, 'running') -> 'jobs'), 1, q || ' in list_jobs_v1');
    PERFORM pg_temp.is(queen.log_count_matching_jobs_v1(f) #>> '{counts,running}', '1', q || ' in a query');
    PERFORM pg_temp.is(queen.cancel_jobs_step_v1(f, p_dry_run => true) ->> 'matched', '1', q || ' in a preview');
    PERFORM pg_temp.is((SELECT c ->> 'running' || (c ->> 'canceled') FROM queen.count_jobs_v1(q) c), '10', q || ' in count_jobs_v1');
    PERFORM pg_temp.is((SELECT string_agg(j.payload::text, ' ') FROM queen.jobs j WHERE j.queue = q AND j.state IN ('running', 'canceled')), '0', q);
END $$;

DO $$
DECLARE
    r record;
    q text;
    v_ref text;
    v_step json;
BEGIN
    FOR r IN SELECT * FROM unnest('{t,f}'::boolean[]) ordered, unnest('{waiting,retrying,dead,behind,expired}'::text[]) place LOOP
        q := concat_ws(' ', r.place, r.ordered);
        v_ref := pg_temp.start(q, pg_temp.with_hook(q, jsonb_build_object('ordered', r.ordered)), '{"partition": "p", "expiresMs": 60000}');
        PERFORM pg_temp.await(q, 'signal_wait', 'go') WHERE r.place = 'waiting';
        PERFORM pg_temp.postpone(q), pg_temp.pass('2 minutes') WHERE r.place = 'expired';
        PERFORM pg_temp.end_job(q, 0, CASE r.place WHEN 'retrying' THEN 'failed' ELSE 'dlq' END) WHERE r.place IN ('retrying', 'dead', 'behind');
        PERFORM pg_temp.enqueue(q, 1, pg_temp.times(3)) WHERE r.place = 'behind';
        PERFORM pg_temp.cancel_job(v_ref) WHERE r.place <> 'expired';
        PERFORM pg_temp.enqueue(q, 4, pg_temp.times(2)), pg_temp.require_canceling(q), pg_temp.check_view(q);
        CONTINUE WHEN r.place = 'expired';
        PERFORM pg_temp.is(pg_temp.hooks(q), '0', q), pg_temp.require_canceling(q), queen.log_refresh_all_stats_v1(true);
        PERFORM pg_temp.is((SELECT concat_ws(' ', s.running, s.pending) FROM queen.task_status s WHERE s.task = q),
            CASE r.place WHEN 'behind' THEN '1 5' ELSE '1 2' END, q || ' in task_status');

        -- A second cancellation by filters neither ends the job nor frees its key.
        v_step := queen.cancel_jobs_step_v1(jsonb_build_object('task', q, 'match', 0));
        PERFORM pg_temp.is(concat_ws(' ', v_step ->> 'matched', v_step ->> 'canceling'), '1 1', q || ' again'), pg_temp.pass('2 hours');
        PERFORM pg_temp.is(replace(pg_temp.run_all(q), '|', ' '),
            concat_ws(' ', CASE WHEN r.place = 'behind' THEN '1 2 3' END, CASE WHEN NOT r.ordered THEN '4 5' END), q || ': the other jobs');
        PERFORM pg_temp.require_canceling(q), pg_temp.check_view(q), pg_temp.end_hook(q);
        PERFORM pg_temp.is(pg_temp.listed(jsonb_build_object('task', q, 'state', 'canceled')), '0', q), pg_temp.check_view(q);
    END LOOP;
END $$;

-- In a queue with very many keys, lists of running jobs begin with the leases.
DO $$
DECLARE
    v_ref text := pg_temp.start('wide', pg_temp.with_hook('wide', '{"ordered": true}'));
BEGIN
    PERFORM pg_temp.end_job('wide', 0, 'dlq'), pg_temp.cancel_job(v_ref);
    PERFORM queen.push_many_v2('wide', array_agg(to_json(i)), array_agg('k' || i)) FROM generate_series(1, 2100) i GROUP BY i / 1000;
    PERFORM queen.log_refresh_all_stats_v1(true), queen.log_refresh_all_stats_v1(true);
    ASSERT EXISTS (SELECT FROM queen.counted_ranges);
    PERFORM pg_temp.is(pg_temp.listed(jsonb_build_object('task', 'wide', 'state', s)), '0', s) FROM unnest('{running,"running,retrying"}'::text[]) s;
END $$;
ROLLBACK;
