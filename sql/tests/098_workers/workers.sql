-- Workers report themselves, and the newest definition among them is in force.
BEGIN;
-- Returns the warnings of a starting worker.
CREATE FUNCTION pg_temp.start(p_definition jsonb, p_reports boolean DEFAULT true, p_admin boolean DEFAULT true) RETURNS text
LANGUAGE sql AS $$
    SELECT queen.define_job_queue_v1('q', p_definition, p_admin, p_reports => p_reports) ->> 'warnings'
$$;
-- Does what the server does for a report, and returns whether it had to define the queue again.
CREATE FUNCTION pg_temp.report(p_definition jsonb, p_admin boolean DEFAULT true) RETURNS boolean LANGUAGE plpgsql AS $$
BEGIN
    IF queen.log_report_worker_v1(md5(p_definition::text)::uuid, 'w', jsonb_build_array(
        jsonb_build_object('queue', 'q', 'definition', p_definition, 'running', 1)), '[]', p_admin, NULL) ->> 'unsettled' = '[]' THEN
        RETURN false;
    END IF;
    RETURN pg_temp.start(p_definition, true, p_admin) IS NOT NULL;
END $$;
-- Lets time pass, in which workers with these definitions report themselves.
CREATE FUNCTION pg_temp.run(p_time interval, VARIADIC p_definitions jsonb[] DEFAULT '{}') RETURNS void LANGUAGE plpgsql AS $$
DECLARE
    c CONSTANT interval := '30 s';
BEGIN
    FOR i IN 1..extract(epoch FROM p_time) / 30 LOOP
        UPDATE queen.task_definitions SET last_seen_at = last_seen_at - c, reported_at = reported_at - c, reported_since = reported_since - c;
        UPDATE queen.workers SET reported_at = reported_at - c, reported_since = reported_since - c;
        UPDATE queen.schedules SET declared_at = declared_at - c;
        PERFORM pg_temp.report(d) FROM unnest(p_definitions) d;
    END LOOP;
END $$;
-- Returns the queue's order, retry limit and limit on concurrency.
CREATE FUNCTION pg_temp.options() RETURNS text LANGUAGE sql AS $$
    SELECT concat_ws(' ', q.ordered, q.retry_limit, queen.get_group_controls_v1('q') ->> 'maxConcurrency')
    FROM queen.queues q WHERE q.name = 'q' AND q.deleted_at IS NULL
$$;
SAVEPOINT empty;

DO $$ -- a deployment, restarts, an outage and a rollback
DECLARE
    old CONSTANT jsonb := '{"retryLimit": 1}';
    new CONSTANT jsonb := '{"retryLimit": 2, "ordered": true, "maxConcurrency": 4}';
BEGIN
    ASSERT pg_temp.start(old) = '[]' AND pg_temp.start(new) = '[]';
    ASSERT pg_temp.options() = 't 2 4';
    ASSERT pg_temp.start(old) LIKE '%has the options of definition 2%';
    ASSERT pg_temp.start(old, false) LIKE '%has the options of definition 2%';
    ASSERT pg_temp.start('{"retryLimit": 9}', false) LIKE '%has the options of definition 2%';
    ASSERT pg_temp.options() = 't 2 4', 'no older worker undoes the deployment';
    PERFORM pg_temp.run('6 min', old, new);
    ASSERT NOT pg_temp.report(old) AND NOT pg_temp.report(new), 'a report usually changes nothing';
    PERFORM pg_temp.run('10 min');
    PERFORM pg_temp.run('4 min 30 s', old);
    ASSERT pg_temp.options() = 't 2 4', 'time without any worker does not count';
    PERFORM pg_temp.run('2 min', old);
    ASSERT pg_temp.options() = 'f 1', 'a rollback takes effect by itself';
    PERFORM pg_temp.start(new);
    PERFORM pg_temp.run('6 min', new);
    PERFORM pg_temp.start(old);
    ASSERT pg_temp.options() = 't 2 4', 'the order of definitions is remembered';
    PERFORM queen.configure_queue_v1('q', '{"retryLimit": 7}'), pg_temp.run('6 min', new);
    ASSERT pg_temp.options() = 't 7 4' AND NOT pg_temp.report(new), 'an operator''s change lasts';

    PERFORM pg_temp.run('6 min');
    PERFORM pg_temp.start(old, false);
    ASSERT pg_temp.options() = 'f 1', 'without workers that report, the last start wins';
    ASSERT pg_temp.report(new);
    ASSERT pg_temp.options() = 't 2 4';

    PERFORM queen.delete_queue_v1('q');
    PERFORM queen.ensure_job_queue_v1('q', old), pg_temp.report(new);
    ASSERT pg_temp.options() = 't 2 4', 'an old producer that creates the queue again does not undo the deployment either';
END $$;
ROLLBACK TO empty;

DO $$ -- a queue stays ordered while a worker needs that
DECLARE
    old CONSTANT jsonb := '{"ordered": true}';
    new CONSTANT jsonb := '{"retryLimit": 2}';
BEGIN
    PERFORM pg_temp.start(old);
    ASSERT pg_temp.start(new) LIKE '%stays ordered%';
    PERFORM pg_temp.run('6 min', old, new), pg_temp.run('4 min 30 s', new);
    ASSERT pg_temp.options() = 't 2';
    PERFORM pg_temp.run('1 min', new);
    ASSERT pg_temp.options() = 'f 2';
END $$;
ROLLBACK TO empty;

DO $$ -- a worker with the role admin does not apply the limits of one without it
BEGIN
    PERFORM pg_temp.start('{"maxConcurrency": 1}'), pg_temp.start('{"maxConcurrency": 9}', p_admin => false);
    PERFORM pg_temp.start('{"maxConcurrency": 1}');
    ASSERT NOT pg_temp.report('{"maxConcurrency": 9}', false) AND NOT pg_temp.report('{"maxConcurrency": 1}');
    ASSERT pg_temp.options() = 'f 12 1';
    ASSERT pg_temp.report('{"maxConcurrency": 9}');
    ASSERT pg_temp.options() = 'f 12 9';
END $$;
ROLLBACK TO empty;

DO $$ -- an operator retires a definition
DECLARE
    old CONSTANT jsonb := '{"maxConcurrency": 1}';
    new CONSTANT jsonb := '{"ordered": true}';
BEGIN
    PERFORM pg_temp.start(old), pg_temp.start(new), pg_temp.run('6 min', new);
    ASSERT jsonb_path_query_array(queen.list_definitions_v1('q')::jsonb, '$.definitions[*].state') = '["in_force", "lapsed"]';
    ASSERT jsonb_path_query_array(queen.retire_definition_v1('q', 2)::jsonb, '$.definitions[*].state') = '["retired", "in_force"]';
    ASSERT pg_temp.start(new) LIKE '%has retired%';
    PERFORM pg_temp.start(new, false), pg_temp.run('6 min', new), pg_temp.run('6 min', old, new);
    ASSERT pg_temp.options() = 'f 12 1';
    BEGIN
        PERFORM queen.retire_definition_v1('q', 1);
        ASSERT false, 'the last definition was retired';
    EXCEPTION WHEN SQLSTATE 'QN409' THEN
    END;
    PERFORM pg_temp.run('6 min', old), pg_temp.start(new);
    ASSERT pg_temp.options() = 't 12', 'it can be deployed again';
END $$;
ROLLBACK TO empty;

DO $$ -- the list of workers, and a task and a schedule that have been removed from the code
DECLARE
    v_id uuid := gen_random_uuid();
BEGIN
    PERFORM queen.define_job_queue_v1(q, p_reports => true) FROM unnest('{q,removed,drained}'::text[]) q;
    PERFORM queen.set_schedule_v1('q', n, '@yearly', '1') FROM unnest('{removed,paused,manual}'::text[]) n;
    PERFORM queen.pause_schedule_v1('q', 'paused'), queen.enqueue_v1('removed', '1'), queen.enqueue_v1('q', '1');
    PERFORM queen.log_report_worker_v1(v_id, 'earlier', '[{"queue": "removed", "definition": {}, "running": 2}]',
        '[{"queue": "q", "name": "removed"}, {"queue": "q", "name": "paused"}]', true, NULL);
    ASSERT queen.list_workers_v1()::jsonb @> '{"workers": [{"name": "earlier", "tasks": [{"queue": "removed", "running": 2}]}]}';
    PERFORM queen.log_refresh_all_stats_v1();
    UPDATE queen.stats SET oldest_pending_at = oldest_pending_at - interval '10 min';
    PERFORM pg_temp.run('6 min');
    ASSERT queen.list_workers_v1() ->> 'workers' = '[]';
    PERFORM pg_temp.run('4 min', '{}');
    ASSERT NOT EXISTS (SELECT FROM queen.doctor_v1() WHERE check_name = 'workers'), 'after an outage, other workers have time to return';
    PERFORM pg_temp.run('2 min', '{}');
    ASSERT ARRAY(SELECT object || ' ' || left(finding, 38) FROM queen.doctor_v1() WHERE check_name = 'workers')
        = ARRAY['queue q no worker declares schedule "removed" ', 'queue removed jobs are waiting, but no worker has th'];
    ASSERT json_array_length(queen.log_report_worker_v1(gen_random_uuid(), 'w', '[]', '[]', true, NULL) -> 'warnings') = 2;
    PERFORM queen.log_forget_groups_step_v1();
    ASSERT NOT queen.log_remove_worker_v1(v_id, NULL), 'maintenance deletes the row of a worker that has crashed';

    PERFORM queen.pop_v1('removed'); -- as a worker of release 5 does
    PERFORM queen.log_report_worker_v1(v_id, 'later', '[]', '[{"queue": "q", "name": "removed"}]', true, NULL);
    ASSERT NOT EXISTS (SELECT FROM queen.doctor_v1() WHERE check_name = 'workers'), 'the warnings end when workers return';
END $$;
ROLLBACK;
