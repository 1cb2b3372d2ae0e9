-- A rerun enqueues a new job for each completed one, under the rules of its task.
BEGIN;
\ir ../lib/ack.sql
\ir ../lib/unordered.sql
\ir ../lib/enqueue.sql

-- Returns the sums of matched, changed and kept, and the first reason, for steps of two jobs.
CREATE FUNCTION pg_temp.rerun(p_filter jsonb, p_dry_run boolean DEFAULT false) RETURNS text LANGUAGE plpgsql AS $$
DECLARE
    v_step json;
    v_steps json[];
BEGIN
    LOOP
        v_step := queen.rerun_jobs_step_v1(p_filter, v_step ->> 'next', p_dry_run, p_limit => 2);
        v_steps := v_steps || v_step;
        EXIT WHEN v_step ->> 'next' IS NULL;
    END LOOP;
    RETURN (
        SELECT concat_ws(' ', sum((s ->> 'matched')::integer), sum((s ->> 'changed')::integer), sum((s ->> 'kept')::integer), min(s ->> 'reason'))
        FROM unnest(v_steps) s);
END $$;

DO $$
DECLARE
    p jsonb := '{"partition": "p"}';
    v_state text;
BEGIN
    -- Only completed jobs are repeated, in their order, also across steps, and without their ids.
    PERFORM queen.define_job_queue_v1('keyed', '{"ordered": true, "retryLimit": 0}');
    PERFORM pg_temp.enqueue('keyed', 0, jsonb_build_array(p, p || '{"transactionId": "a", "headers": {"via": "web", "regent-parent": "x"}}', p, p, p, p, p));
    PERFORM pg_temp.take('keyed', 1), pg_temp.end_job('keyed', 0, 'failed');
    PERFORM queen.cancel_job_v1((pg_temp.job('keyed', 3)).reference);
    PERFORM pg_temp.run_all('keyed'), pg_temp.enqueue('keyed', 7, jsonb_build_array(p));
    PERFORM pg_temp.is(pg_temp.rerun('{"task": "keyed"}', p_dry_run => true), '5 0 0', 'a dry run');
    PERFORM pg_temp.is(pg_temp.rerun('{"task": "keyed"}'), '5 5 0', 'a rerun');
    PERFORM pg_temp.is(pg_temp.take('keyed', 4), '1 2 4 7', 'the first batch');
    PERFORM pg_temp.is((SELECT string_agg(h.n::text, ' ' ORDER BY h.at) FROM held h WHERE h.queue = 'keyed' AND h.at >= 7), '7 1 2 4', 'the order');
    ASSERT (SELECT h.id <> 'a' AND h.headers = '{"via": "web"}' FROM held h WHERE h.queue = 'keyed' AND h.n = 1);
    PERFORM pg_temp.is((pg_temp.job('keyed', 1)).state, 'completed', 'the old job');
    PERFORM pg_temp.is(pg_temp.rerun('{"task": "keyed", "match": 6}'), '1 1 0', 'a filter');

    -- A job keeps its priority, and gets the task's uniqueness and a new expiry.
    PERFORM queen.define_job_queue_v1('rules', '{}'), pg_temp.enqueue('rules', 0, '[{"priority": "low", "expiresMs": 60000}]');
    PERFORM pg_temp.run_all('rules'), queen.enqueue_v1('rules', '0', p_priority => 'low'), pg_temp.run_all('rules'), pg_temp.pass('1 hour');
    PERFORM queen.define_job_queue_v1('rules', '{"jobs": {"unique": true, "expiresMs": 7200000}}');
    PERFORM pg_temp.is(pg_temp.rerun('{"task": "rules"}'), '2 1 0', 'equal payloads');
    PERFORM pg_temp.is(pg_temp.rerun('{"task": "rules"}'), '2 0 0', 'while the new job is unfinished');
    ASSERT (SELECT j.priority = 'low' AND s.expires_at > now() + interval '1 hour'
        FROM queen.jobs j, queen.get_job_v2(j.reference) s WHERE j.task = 'rules' AND j.state = 'pending');

    -- A job to which the rules cannot be applied is left out.
    PERFORM queen.define_job_queue_v1('older', '{}'), pg_temp.enqueue('older', 0, '[{}, {"uniqueKey": "k"}]'), pg_temp.run_all('older');
    PERFORM queen.define_job_queue_v1('older', '{"jobs": {"needsUniqueKey": true}}');
    PERFORM pg_temp.is(pg_temp.rerun('{"task": "older"}'), '2 1 1 it is older than the unique key of its task', 'a later rule');

    PERFORM queen.define_job_queue_v1('latest', '{"ordered": true, "conflation": true}');
    PERFORM pg_temp.enqueue('latest', 0, jsonb_build_array(p, p, '{"partition": "busy"}'::jsonb)), pg_temp.run_all('latest');
    PERFORM pg_temp.enqueue('latest', 3, '[{"partition": "busy"}]');
    PERFORM pg_temp.is(pg_temp.rerun('{"task": "latest"}'), '3 1 2 its task has one_run_per, and its key has a newer job', 'one_run_per');
    PERFORM pg_temp.is(pg_temp.run_all('latest'), '1 3', 'no older request replaces a newer one');

    -- The events of a log are no jobs of a task.
    PERFORM queen.push_v1('log', '1');
    PERFORM queen.pop_v1('log', 1, p_auto_ack => true);
    PERFORM pg_temp.is(pg_temp.rerun('{"all": true, "match": 1, "partition": "Default"}', p_dry_run => true), '0 0 0', 'a log');
    BEGIN
        PERFORM pg_temp.rerun('{"queue": "log"}');
    EXCEPTION WHEN SQLSTATE 'QN409' THEN
        v_state := 'refused';
    END;
    ASSERT v_state = 'refused';
END $$;
ROLLBACK;
