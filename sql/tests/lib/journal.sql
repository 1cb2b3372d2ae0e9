-- Helpers of the tests of 3_jobs/journal, which include this file after enqueue.sql. They act as the worker that holds a job.

-- Runs the checks that are due within a minute.
CREATE FUNCTION pg_temp.run_checks() RETURNS void LANGUAGE plpgsql AS $$
BEGIN
    FOR i IN 1..5 LOOP
        SET CONSTRAINTS ALL IMMEDIATE; -- cancellations take effect at their commit
        SET CONSTRAINTS ALL DEFERRED;
        UPDATE queen.job_checks SET due_at = now() WHERE due_at BETWEEN now() AND clock_timestamp() + interval '50 seconds';
        -- A step has a time limit, so a slow machine needs several.
        WHILE EXISTS (SELECT FROM queen.job_checks WHERE due_at <= now()) LOOP
            PERFORM queen.log_check_jobs_step_v1(2000);
        END LOOP;
    END LOOP;
    -- Pops take the time of the statement, which in a test is the whole block.
    UPDATE queen.log_open_messages SET due_at = now() WHERE lease_id IS NULL AND due_at <= clock_timestamp();
    UPDATE queen.log_consumers SET next_due = now() WHERE next_due <= clock_timestamp();
END $$;
-- Defines a task, and takes its job 0.
CREATE FUNCTION pg_temp.start(p_queue text, p_definition jsonb DEFAULT '{}', p_options jsonb DEFAULT '{"partition": "p"}') RETURNS text
LANGUAGE plpgsql AS $$
BEGIN
    PERFORM queen.define_job_queue_v1(p_queue, p_definition), pg_temp.enqueue(p_queue, 0, jsonb_build_array(p_options));
    PERFORM pg_temp.is(pg_temp.take(p_queue), '0', p_queue);
    RETURN (pg_temp.job(p_queue, 0)).reference;
END $$;
CREATE FUNCTION pg_temp.open(p_queue text, p_n integer DEFAULT 0) RETURNS json LANGUAGE sql AS $$
    SELECT queen.log_open_journal_v1(h.partition_id, h.at, h.lease_id) FROM held h WHERE h.queue = p_queue AND h.n = p_n
$$;
-- Returns entries as name:state=value.
CREATE FUNCTION pg_temp.entries(p_document json) RETURNS text LANGUAGE sql AS $$
    SELECT coalesce(string_agg(concat(e ->> 'name', ':', e ->> 'state', '=' || (e -> 'value')::text), ' '), '')
    FROM json_array_elements(p_document -> 'entries') e
$$;
CREATE FUNCTION pg_temp.step(p_queue text, p_name text, p_value json DEFAULT 'null', p_n integer DEFAULT 0) RETURNS text LANGUAGE sql AS $$
    SELECT pg_temp.refusal(format('SELECT queen.record_result_v1(%L, %s, %L, %L, %L)', h.partition_id, h.at, h.lease_id, p_name, p_value))
    FROM held h WHERE h.queue = p_queue AND h.n = p_n
$$;
-- Returns the state and value of a wait, without the task of its children, and postpones the job if it must wait.
CREATE FUNCTION pg_temp.await(p_queue text, p_kind text, p_name text, p_ms bigint DEFAULT NULL, p_number integer DEFAULT 0, p_n integer DEFAULT 0)
RETURNS text LANGUAGE plpgsql AS $$
DECLARE
    h held := (SELECT x FROM held x WHERE x.queue = p_queue AND x.n = p_n);
    v json := queen.log_await_entry_v1(h.partition_id, h.at, h.lease_id, p_kind, p_name, p_number, p_ms, NULL, pg_temp.group_of(p_queue));
BEGIN
    IF v #>> '{entry,state}' = 'waiting' THEN
        ASSERT (SELECT a.success FROM queen.log_ack_v2(ARRAY[h.partition_id], '{__QUEUE_MODE__}', ARRAY[h.lease_id], '{1}', ARRAY[h.id], '{unstarted}',
            p_retry_after_ms => ARRAY[least((v ->> 'postponeMs')::bigint, 2000000000)::integer]) a);
    END IF;
    RETURN concat_ws(' ', v #>> '{entry,state}', regexp_replace((v #> '{entry,value}')::text, ', "task" : .*', '}'));
END $$;
-- Spawns children whose payloads and items are the given numbers, and returns how many are new.
CREATE FUNCTION pg_temp.spawn(p_queue text, p_child text, p_items integer[], p_options jsonb DEFAULT '{}', p_position integer DEFAULT 0,
    p_last boolean DEFAULT true, p_n integer DEFAULT 0, p_name text DEFAULT 'parts') RETURNS integer LANGUAGE sql AS $$
    SELECT queen.ensure_job_queue_v1(p_child);
    SELECT (r ->> 'pushed')::integer + (r ->> 'scheduled')::integer
    FROM held h, queen.log_spawn_jobs_v1(h.partition_id, h.at, h.lease_id, p_name, p_position, p_last, p_child, p_items::text[],
        to_jsonb(array_fill(p_options, ARRAY[cardinality(p_items)])), p_items::text[]) r
    WHERE h.queue = p_queue AND h.n = p_n
$$;
-- Returns the children of a job as state=output.
CREATE FUNCTION pg_temp.children(p_reference text, p_failed boolean DEFAULT false) RETURNS text LANGUAGE sql AS $$
    SELECT string_agg(concat(c ->> 'state', '=' || (c -> 'output')::text, CASE WHEN c ->> 'outputLost' = 'true' THEN '=lost' END), ' ')
    FROM json_array_elements(queen.list_children_v1(p_reference, 'parts', p_failed => p_failed) -> 'children') c
$$;
CREATE FUNCTION pg_temp.child(p_reference text, p_index integer DEFAULT 0) RETURNS text LANGUAGE sql AS $$
    SELECT queen.list_children_v1(p_reference, 'parts') -> 'children' -> p_index ->> 'reference'
$$;
-- Completes a job that has been taken, with an output.
CREATE FUNCTION pg_temp.return(p_queue text, p_n integer, p_output json) RETURNS void LANGUAGE sql AS $$
    SELECT queen.set_output_v1(h.partition_id, h.at, h.lease_id, p_output) FROM held h WHERE h.queue = p_queue AND h.n = p_n;
    SELECT pg_temp.end_job(p_queue, p_n)
$$;
CREATE FUNCTION pg_temp.redrive(p_reference text) RETURNS void LANGUAGE sql AS $$
    SELECT pg_temp.is(r.result, 'moved', 'redrive') FROM queen.get_job_v2(p_reference) j, queen.replay_dead_letter_v1(j.dead_letter_id) r
$$;
-- Deletes the finished jobs of a queue, or with p_all every job.
CREATE FUNCTION pg_temp.retain(p_queue text, p_all boolean DEFAULT false) RETURNS void LANGUAGE sql AS $$
    SELECT count(*) FROM queen.queues q JOIN queen.log_partitions p ON p.queue_id = q.id, generate_series(1, 3) i,
        queen._retention_step(p.id, queen._retention_rules(CASE WHEN p_all AND i > 0 THEN 'infinity'::timestamptz END, now() + i * interval '1 day'))
    WHERE q.name = p_queue
$$;
-- Returns the number of rows in the tables of journals.
CREATE FUNCTION pg_temp.journal_rows() RETURNS bigint LANGUAGE sql AS $$
    SELECT (SELECT count(*) FROM queen.job_journal) + (SELECT count(*) FROM queen.job_spawns) + (SELECT count(*) FROM queen.job_children)
        + (SELECT count(*) FROM queen.job_child_keys) + (SELECT count(*) FROM queen.job_child_counts) + (SELECT count(*) FROM queen.job_checks)
$$;
-- These keep their place in a list of calls, unlike the functions that return a set.
CREATE FUNCTION pg_temp.cancel_job(p_reference text) RETURNS text LANGUAGE sql AS $$ SELECT j.state FROM queen.cancel_job_v1(p_reference) j $$;
CREATE FUNCTION pg_temp.retry_job(p_reference text) RETURNS text LANGUAGE sql AS $$ SELECT j.state FROM queen.retry_job_v1(p_reference) j $$;
