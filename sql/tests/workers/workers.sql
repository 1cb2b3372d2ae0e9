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
        UPDATE queen.task_definitions SET last_seen_at = last_seen_at - c, reported_at = reported_at - c, reported_since = reported_since - c,
            retired_at = retired_at - c;
        UPDATE queen.workers SET started_at = started_at - c, reported_at = reported_at - c, reported_since = reported_since - c;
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
    PERFORM pg_temp.start(new, false), pg_temp.run('6 min', new), pg_temp.run('6 min', old, new);
    ASSERT pg_temp.start(new) LIKE '%has retired%';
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

DO $$ -- a retired definition is deployed again before it has lapsed
DECLARE
    old CONSTANT jsonb := '{}';
    new CONSTANT jsonb := '{"ordered": true, "schedules": [{"name": "cron", "cron": "@daily"}]}';
    v_way text;
BEGIN
    PERFORM pg_temp.start(old), pg_temp.start(new);
    FOREACH v_way IN ARRAY '{stop first, start first, crash}'::text[] LOOP
        PERFORM queen.log_remove_worker_v1(md5(new::text)::uuid, NULL), queen.retire_definition_v1('q', 2), pg_temp.run('1 min', old);
        ASSERT pg_temp.options() = 'f 12' AND NOT EXISTS (SELECT FROM queen.schedules), v_way;
        PERFORM queen.log_remove_worker_v1(md5(old::text)::uuid, NULL) WHERE v_way = 'stop first';
        PERFORM pg_temp.start(new);
        IF v_way <> 'stop first' THEN
            PERFORM pg_temp.run('1 min', old, new);
            ASSERT pg_temp.options() = 'f 12', 'a restart during the rollback does not undo it';
            PERFORM queen.log_remove_worker_v1(md5(old::text)::uuid, NULL) WHERE v_way = 'start first';
            PERFORM pg_temp.run(CASE v_way WHEN 'crash' THEN interval '1 min' ELSE '30 s' END, new);
        END IF;
        ASSERT pg_temp.options() = 't 12' AND EXISTS (SELECT FROM queen.schedules), v_way;
    END LOOP;
END $$;
ROLLBACK TO empty;

DO $$ -- a periodic task is removed from its program, which goes on with the task q
DECLARE
    cron CONSTANT jsonb := '{"schedules": [{"name": "cron", "cron": "@yearly"}]}';
    v_queues text;
BEGIN
    PERFORM pg_temp.start('{}'), queen.define_job_queue_v1(q, cron, p_reports => true) FROM unnest('{removed,paused,late,other}'::text[]) q;
    PERFORM queen.pause_schedule_v1('paused', 'cron'), queen.set_schedule_v1('removed', 'own', '@yearly', '1');
    FOREACH v_queues IN ARRAY '{q removed paused late, other}'::text[] LOOP
        PERFORM queen.log_report_worker_v1(gen_random_uuid(), 'earlier', jsonb_agg(jsonb_build_object(
            'queue', q, 'definition', CASE q WHEN 'q' THEN '{}' ELSE cron END)), '[]', true, NULL)
        FROM string_to_table(v_queues, ' ') q;
    END LOOP;
    PERFORM pg_temp.report('{}');
    UPDATE queen.workers SET started_at = started_at - interval '1 min';
    PERFORM pg_temp.run('6 min', '{}');
    ASSERT (SELECT count(*) FROM queen.schedules) = 5, 'an older worker ends no schedule';
    PERFORM queen.log_remove_worker_v1(md5('{}')::uuid, NULL), pg_temp.run('5 min', '{}');
    ASSERT (SELECT count(*) FROM queen.schedules) = 5, 'a rollout has five minutes';
    UPDATE queen.schedules SET next_at = '2020-01-01Z', fire_at = '2020-01-01Z' WHERE fire_at IS NOT NULL;
    PERFORM pg_temp.run('1 min', '{}');
    ASSERT ARRAY(SELECT queue || ' ' || name FROM queen.schedules ORDER BY 1) = '{other cron, removed own}', 'another program keeps its own';
    ASSERT queen.list_definitions_v1('removed') #>> '{definitions,0,state}' = 'lapsed';
    ASSERT ARRAY(SELECT object FROM queen.doctor_v1() WHERE finding LIKE 'schedule "cron" has ended%' ORDER BY 1) = '{queue late, queue removed}';
    ASSERT queen.log_report_worker_v1(gen_random_uuid(), 'reconnected', '[]' || jsonb_build_object('queue', 'removed', 'definition', cron),
        '[]', true, NULL) ->> 'unsettled' = '[0]', 'a worker that was only cut off defines its task again';

    UPDATE queen.queue_definitions SET ended_schedules = jsonb_set(ended_schedules, '{0,updated_at}', '"2020-01-01Z"') WHERE queue = 'late';
    PERFORM queen.define_job_queue_v1(q, cron, p_reports => true) FROM unnest('{removed,paused,late}'::text[]) q;
    ASSERT (queen.get_schedule_v1('paused', 'cron')).paused;
    ASSERT (queen.get_schedule_v1('removed', 'cron')).next[1] = '2020-01-01Z', 'a rollback makes up for a missed time';
    ASSERT (queen.get_schedule_v1('late', 'cron')).next[1] > now(), 'a much later return does not';
    ASSERT (queen.get_schedule_v1('late', 'cron')).last_missed_at IS NOT NULL;
    ASSERT NOT EXISTS (SELECT FROM queen._doctor_workers(NULL));
END $$;
ROLLBACK TO empty;

DO $$ -- a program with a periodic task and q is scaled to zero, and another one, which has only q, is restarted
DECLARE
    cron CONSTANT jsonb := '{"schedules": [{"name": "cron", "cron": "@yearly"}]}';
    tasks CONSTANT jsonb := '[{"queue": "q", "definition": {}}]' || jsonb_build_object('queue', 'nightly', 'definition', cron);
    first CONSTANT uuid := gen_random_uuid();
    other CONSTANT uuid := md5('{}');
    v_way text;
BEGIN
    FOREACH v_way IN ARRAY '{afterwards, also just before, never beside it}'::text[] LOOP
        PERFORM pg_temp.start('{}'), pg_temp.run('1 min', '{}');
        PERFORM queen.define_job_queue_v1('nightly', cron, p_reports => true), pg_temp.run('30 s', '{}');
        PERFORM queen.log_report_worker_v1(first, 'first', tasks, '[]', true, NULL);
        PERFORM queen.log_remove_worker_v1(other, NULL) WHERE v_way <> 'afterwards';
        PERFORM pg_temp.run('30 s');
        PERFORM pg_temp.report('{}') WHERE v_way <> 'never beside it';
        PERFORM queen.log_report_worker_v1(first, 'first', tasks, '[]', true, NULL);
        PERFORM queen.log_remove_worker_v1(first, NULL), queen.log_remove_worker_v1(other, NULL);
        PERFORM pg_temp.run('330 s', '{}'), pg_temp.run('30 s');
        ASSERT (queen.log_report_worker_v1(other, 'w', tasks - 1, '[]', true, NULL) ->> 'warnings' LIKE '%nightly%has ended%')
            = (v_way = 'never beside it'), v_way;
        ASSERT EXISTS (SELECT FROM queen.schedules) = (v_way <> 'never beside it'), v_way;
    END LOOP;
END $$;
ROLLBACK TO empty;

DO $$ -- two periodic tasks move to other programs with another time; one runs briefly, and the other is starting
DECLARE
    old CONSTANT jsonb := '{"schedules": [{"name": "cron", "cron": "@yearly"}]}';
    new CONSTANT jsonb := '{"schedules": [{"name": "cron", "cron": "@monthly"}]}';
BEGIN
    PERFORM pg_temp.start('{}'), queen.define_job_queue_v1(q, old, p_reports => true) FROM unnest('{brief,starting,removed}'::text[]) q;
    PERFORM queen.log_report_worker_v1(gen_random_uuid(), 'earlier', jsonb_agg(jsonb_build_object(
        'queue', q, 'definition', CASE q WHEN 'q' THEN '{}' ELSE old END)), '[]', true, NULL)
    FROM unnest('{q,brief,starting,removed}'::text[]) q;
    PERFORM queen.define_job_queue_v1('brief', new, p_reports => true);
    PERFORM queen.log_report_worker_v1(gen_random_uuid(), 'brief', '[]' || jsonb_build_object('queue', 'brief', 'definition', new), '[]', true, NULL);
    PERFORM pg_temp.run('5 min', '{}'), queen.define_job_queue_v1('starting', new, p_reports => true), pg_temp.run('1 min', '{}');
    ASSERT ARRAY(SELECT queue || ' ' || cron FROM queen.schedules ORDER BY 1) = '{brief @monthly, starting @monthly}';
END $$;
ROLLBACK TO empty;

DO $$ -- the list of workers, and a schedule that has been removed from the code
DECLARE
    v_id uuid := gen_random_uuid();
BEGIN
    PERFORM queen.define_job_queue_v1(q, p_reports => true) FROM unnest('{q,removed,drained}'::text[]) q;
    PERFORM queen.set_schedule_v1('q', n, '@yearly', '1') FROM unnest('{removed,paused,manual}'::text[]) n;
    PERFORM queen.pause_schedule_v1('q', 'paused'), queen.enqueue_v1('removed', '1'), queen.enqueue_v1('q', '1');
    PERFORM queen.log_report_worker_v1(v_id, 'earlier', '[{"queue": "removed", "definition": {}, "running": 2}]',
        '[{"queue": "q", "name": "removed"}, {"queue": "q", "name": "paused"}]', true, NULL);
    ASSERT queen.list_workers_v1()::jsonb @> '{"workers": [{"name": "earlier", "tasks": [{"queue": "removed", "running": 2}]}]}';
    PERFORM pg_temp.run('6 min');
    ASSERT queen.list_workers_v1() ->> 'workers' = '[]';
    PERFORM pg_temp.run('4 min', '{}');
    ASSERT NOT EXISTS (SELECT FROM queen.doctor_v1() WHERE check_name = 'workers'), 'after an outage, other workers have time to return';
    PERFORM pg_temp.run('2 min', '{}');
    ASSERT ARRAY(SELECT object || ' ' || left(finding, 38) FROM queen.doctor_v1() WHERE check_name = 'workers')
        = ARRAY['queue q no worker declares schedule "removed" '];
    ASSERT json_array_length(queen.log_report_worker_v1(gen_random_uuid(), 'w', '[]', '[]', true, NULL) -> 'warnings') = 0, 'other programs';
    ASSERT queen.log_report_worker_v1(gen_random_uuid(), 'w', '[{"queue": "q", "definition": {}, "running": 0}]', '[]', true, NULL)
        ->> 'warnings' LIKE '%no worker declares schedule%', 'a worker hears of its own tasks';
    PERFORM queen.log_forget_groups_step_v1();
    ASSERT NOT queen.log_remove_worker_v1(v_id, NULL), 'maintenance deletes the row of a worker that has crashed';

    PERFORM queen.log_report_worker_v1(v_id, 'later', '[]', '[{"queue": "q", "name": "removed"}]', true, NULL);
    ASSERT NOT EXISTS (SELECT FROM queen.doctor_v1() WHERE check_name = 'workers'), 'the warnings end when workers return';
END $$;
ROLLBACK;
