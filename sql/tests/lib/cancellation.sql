-- Helpers of the tests of deferred cancellations, which include this file after rewind.sql.

-- Defines a task whose definition has the hook on_cancel, and that hook's task.
CREATE FUNCTION pg_temp.with_hook(p_queue text, p_definition jsonb DEFAULT '{}') RETURNS jsonb LANGUAGE sql AS $$
    SELECT queen.define_job_queue_v1(p_queue || '.on_cancel');
    SELECT queen.define_job_queue_v1(p_queue, p_definition || '{"jobs": {"onCancel": true}}');
    SELECT p_definition || '{"jobs": {"onCancel": true}}'
$$;
-- Runs the checks that are due within a minute, and then those that they request for the same moment.
CREATE FUNCTION pg_temp.settle() RETURNS void LANGUAGE plpgsql AS $$
BEGIN
    UPDATE queen.job_checks SET due_at = now() WHERE due_at BETWEEN now() AND clock_timestamp() + interval '50 seconds';
    LOOP
        SET CONSTRAINTS ALL IMMEDIATE; -- cancellations take effect at their commit
        SET CONSTRAINTS ALL DEFERRED;
        -- On a slow machine, a check that repeats itself would otherwise always be due.
        UPDATE queen.job_checks SET since = now() - interval '10 seconds' WHERE due_at <= clock_timestamp();
        EXIT WHEN NOT FOUND;
        PERFORM queen.log_check_jobs_step_v1();
    END LOOP;
END $$;
-- Takes the jobs of a task's hook that have become ready, and returns their payloads.
CREATE FUNCTION pg_temp.hooks(p_queue text) RETURNS text LANGUAGE sql AS $$
    SELECT pg_temp.settle(), pg_temp.pass('1 second'), pg_temp.settle();
    SELECT pg_temp.take(p_queue || '.on_cancel')
$$;
CREATE FUNCTION pg_temp.end_hook(p_queue text, p_n integer DEFAULT 0, p_status text DEFAULT 'completed') RETURNS void LANGUAGE sql AS $$
    SELECT pg_temp.end_job(p_queue || '.on_cancel', p_n, p_status), pg_temp.settle()
$$;
-- Returns the state of a job, and what it waits for if it is canceling.
CREATE FUNCTION pg_temp.phase(p_reference text) RETURNS text LANGUAGE sql AS $$
    SELECT concat_ws(' ', j.state, (SELECT w.cause FROM queen.explain_job_v1(p_reference) w WHERE j.state = 'canceling'))
    FROM queen.get_job_v2(p_reference) j
$$;
-- Returns what a worker learns about a job that it holds: nothing, deferred or interrupt.
CREATE FUNCTION pg_temp.told(p_queue text, p_n integer DEFAULT 0) RETURNS text LANGUAGE sql AS $$
    SELECT coalesce(min(CASE WHEN c.deferred THEN 'deferred' ELSE 'interrupt' END), 'nothing')
    FROM held h, queen.log_list_canceled_v1(pg_temp.group_of(p_queue), ARRAY[h.partition_id], ARRAY[h.at], ARRAY[h.at]) c
    WHERE h.queue = p_queue AND h.n = p_n
$$;
CREATE FUNCTION pg_temp.force(p_reference text) RETURNS text LANGUAGE sql AS $$
    SELECT j.state FROM queen.cancel_job_v2(p_reference, p_force => true) j
$$;
