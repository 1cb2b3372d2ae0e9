-- The schedules of a task follow its definition in force, and a unique one skips a time while its job is unfinished.
BEGIN;
\ir ../lib/ack.sql
\ir ../lib/unordered.sql
\ir ../lib/refusal.sql
\ir ../lib/enqueue.sql
-- Makes all schedules due once more, and fires them.
CREATE SEQUENCE pg_temp.ticks;
CREATE FUNCTION pg_temp.tick() RETURNS void LANGUAGE sql AS $$
    UPDATE queen.schedules SET next_at = date_trunc('second', now()) - nextval('pg_temp.ticks') * interval '1 s', fire_at = now() WHERE fire_at IS NOT NULL;
    SELECT count(*) FROM queen.log_fire_timers_step_v1()
$$;
CREATE FUNCTION pg_temp.schedules(p_queue text) RETURNS text LANGUAGE sql AS $$
    SELECT coalesce(string_agg(concat_ws(' ', name, cron, payload, CASE WHEN fire_at IS NULL THEN 'paused' END), ', ' ORDER BY name), '')
    FROM queen.schedules WHERE queue = p_queue
$$;
CREATE FUNCTION pg_temp.unsettled(p_definition jsonb) RETURNS text LANGUAGE sql AS $$
    SELECT queen.log_report_worker_v1(gen_random_uuid(), 'w', jsonb_build_array(jsonb_build_object('queue', 'q', 'definition', p_definition, 'running', 0)),
        '[]', true, NULL) ->> 'unsettled'
$$;
DO $$
DECLARE
    v_old jsonb := '{"retryBackoffMaxMs": 9000, "schedules": [{"name": "b", "cron": "@daily", "payload": {"a": null}},
        {"name": "a", "cron": "@hourly", "unique": false, "payload": null}]}';
    v_new jsonb := '{"schedules": [{"name": "a", "cron": "@weekly", "timezone": "Europe/Berlin"}]}';
BEGIN
    PERFORM queen.ensure_job_queue_v1('q', v_old), pg_temp.is(pg_temp.schedules('q'), '', 'a producer');
    PERFORM queen.set_schedule_v1('q', 'own', '@yearly', '1');
    PERFORM queen.define_job_queue_v1('q', v_old, p_reports => true);
    PERFORM pg_temp.is(pg_temp.schedules('q'), 'a @hourly null, b @daily {"a": null}, own @yearly 1', 'a worker');
    PERFORM pg_temp.is((SELECT retry_backoff_max_ms FROM queen.queues WHERE name = 'q'), 9000, 'the longest back-off');
    PERFORM pg_temp.is(pg_temp.unsettled(v_old #- '{schedules,1,unique}' #- '{schedules,1,payload}'), '[]', 'defaults make no other definition');

    PERFORM queen.pause_schedule_v1('q', 'a');
    PERFORM queen.define_job_queue_v1('q', v_new, p_reports => true);
    PERFORM queen.define_job_queue_v1('q', v_old, p_reports => true), queen.define_job_queue_v1('q', '{}');
    PERFORM pg_temp.is(pg_temp.schedules('q'), 'a @weekly null paused, own @yearly 1', 'restarts of older workers');
    PERFORM pg_temp.is((SELECT retry_backoff_max_ms FROM queen.queues WHERE name = 'q'), 3600000, 'the default back-off');
    PERFORM queen.retire_definition_v1('q', 2);
    PERFORM pg_temp.is(pg_temp.schedules('q'), 'a @hourly null paused, b @daily {"a": null}, own @yearly 1', 'a rollback');
    PERFORM queen.delete_schedule_v1('q', 'b'), pg_temp.is(pg_temp.unsettled(v_old), '[0]', 'a deleted schedule');
    PERFORM queen.define_job_queue_v1('q', '{"retryLimit": 1}', p_reports => true), pg_temp.is(pg_temp.schedules('q'), 'own @yearly 1', 'the option removed');
    PERFORM queen.define_job_queue_v1('q', v_new || '{"retryLimit": 2}', p_reports => true), queen.delete_schedule_v1('q', 'own'), queen.delete_queue_v1('q');
    PERFORM pg_temp.is(pg_temp.schedules('q'), '', 'the queue deleted');

    ASSERT pg_temp.refusal($q$SELECT queen.define_job_queue_v1('bad', '{"schedules": [{"name": "a", "cron": "often"}]}')$q$) LIKE 'QN400 schedules[0].cron %';
    ASSERT pg_temp.refusal($q$SELECT queen.define_job_queue_v1('bad', '{"schedules": [{"name": "a", "cron": "@daily"}, {"name": "a", "cron": "@daily"}]}')$q$)
        LIKE 'QN400 schedules[1].name %';
END $$;

DO $$
DECLARE
    v_text jsonb := '{"schedules": [{"name": "cron", "cron": "@yearly", "payload": {"args": ["secret"]}}]}';
BEGIN
    PERFORM queen.define_job_queue_v1('u', '{"schedules": [{"name": "cron", "cron": "@yearly", "payload": 0, "unique": true, "expiresMs": 600000,
        "priority": "high"}]}');
    PERFORM queen.set_schedule_v1('u', 'same key', '@yearly', '0', p_unique => true, p_expires_ms => 600000);
    PERFORM pg_temp.tick(), pg_temp.tick();
    PERFORM pg_temp.is(pg_temp.enqueue('u', 0, '[{"unique": true}]'), '0=?', 'the same payload');
    ASSERT pg_temp.refusal($q$SELECT queen.fire_schedule_v1('u', 'cron')$q$) LIKE 'QN409 %';
    PERFORM pg_temp.is((SELECT count(last_missed_at) FROM queen.schedules), 2, 'skipped times');
    PERFORM pg_temp.is(pg_temp.run_all('u'), '0', 'one job for four times'), queen.delete_schedule_v1('u', 'same key'), pg_temp.tick(), pg_temp.pass('1 hour');
    PERFORM pg_temp.is(pg_temp.run_all('u'), '', 'an expired one');
    PERFORM queen.fire_schedule_v1('u', 'cron');
    PERFORM pg_temp.tick();
    PERFORM pg_temp.is(pg_temp.run_all('u'), '0', 'one on request');
    PERFORM pg_temp.is((SELECT array_agg(k ORDER BY k COLLATE "C") FROM held, jsonb_object_keys(headers) k),
        '{regent-expires-at,regent-priority,regent-schedule,regent-scheduled-at,regent-unique-key}', 'headers');

    -- The payloads of a definition, and of a schedule from before the encryption, enter an encrypted queue as they are.
    PERFORM queen.set_schedule_v1('u', 'plain', '@yearly', '1');
    UPDATE queen.queues SET encryption_enabled = true WHERE name = 'u';
    PERFORM pg_temp.tick();
    PERFORM pg_temp.is(translate(pg_temp.run_all('u'), '|', ' '), '0 1', 'an encrypted queue');

    -- They cannot have text, unless they had it before the queue was encrypted.
    PERFORM queen.define_job_queue_v1('e', v_text);
    ASSERT pg_temp.refusal($q$SELECT queen.configure_queue_v1('e', '{"encryptionEnabled": true}')$q$) LIKE 'QN400 %remove the text%';
    UPDATE queen.queues SET encryption_enabled = true WHERE name = 'e';
    PERFORM queen.define_job_queue_v1('e', v_text || '{"retryLimit": 1}');
    PERFORM queen.define_job_queue_v1('e', jsonb_set(v_text, '{schedules,0,payload}', '{"args": [], "name": "", "days": 0}'));
    ASSERT pg_temp.refusal(format('SELECT queen.define_job_queue_v1(%L, %L)', 'e', v_text)) LIKE 'QN409 %';
END $$;

DO $$ -- an operator changes the time of a task's schedule
DECLARE
    r_before queen.schedule_row;
    r queen.schedule_row;
BEGIN
    ASSERT pg_temp.refusal(format('SELECT queen.define_job_queue_v1(%L, %L)', 'o', '{"schedules": [{"name": "cron", "cron": "@every 1M"}]}'))
        LIKE 'QN400 %';
    PERFORM queen.define_job_queue_v1('o', '{"schedules": [{"name": "cron", "cron": "@every 1m", "timezone": "CET", "payload": {"task": "t"},
        "unique": true, "expiresMs": 9000, "partition": "k"}]}');
    r_before := queen.get_schedule_v1('o', 'cron');
    PERFORM queen.set_schedule_v1('o', 'cron', '@daily', 'null', NULL, p_catch_up => 'none');
    r := queen.set_schedule_v1('o', 'cron', '@every 1H30M', 'null');
    ASSERT (r.cron, r.timezone, r.catch_up, r.payload::text, r.partition, r.headers, r.warnings)
        = ('@every 1H30M', 'CET', 'none', '{"task": "t"}', 'k', r_before.headers, '{}'), r;
    r := queen.set_schedule_v1('o', 'cron', '@daily', '2', p_expires_ms => 5);
    ASSERT (r.payload::text, r.headers) = ('2', r_before.headers || '{"regent-expires-ms": "5"}'), r;
    ASSERT (r.timezone, r.catch_up) = ('CET', 'none'), r;
    ASSERT pg_temp.refusal($q$SELECT queen.set_schedule_v1('o', 'cron', '@daily', 'null', 'EST')$q$) LIKE 'QN400 %';
    -- A task whose schedule is stored with such a zone can still be defined, also after an operator's change.
    UPDATE queen.schedules SET definition = '{"name": "cron", "cron": "@daily", "timezone": "EST"}' WHERE queue = 'o';
    PERFORM queen.define_job_queue_v1('o', '{"schedules": [{"name": "cron", "cron": "@daily", "timezone": "EST"}]}');
    ASSERT pg_temp.refusal(format('SELECT queen.define_job_queue_v1(%L, %L)', 'o',
        '{"schedules": [{"name": "a", "cron": "@daily", "payload": [' || repeat('1e-16000,', 5000) || '0]}]}')) LIKE 'QN413 %';
END $$;

DO $$ -- a schedule that is set at run time
DECLARE
    r queen.schedule_row;
BEGIN
    DELETE FROM queen.schedules;
    PERFORM queen.ensure_job_queue_v1('r', '{"jobs": {"unique": true, "priority": "low", "expiresMs": 9000}}');
    ASSERT (queen.set_schedule_v1('r', 'own', '@yearly', '7', p_apply_definition => false)).headers IS NULL, 'the task''s own call';
    r := queen.set_schedule_v1('r', 'own', '@yearly', '7', p_expires_ms => 600000);
    ASSERT r.warnings = '{}' AND r.headers @> '{"regent-priority": "low", "regent-expires-ms": "600000"}', r;
    PERFORM pg_temp.tick() FROM generate_series(1, 3);
    PERFORM pg_temp.is(pg_temp.run_all('r'), '7', 'one job for three times');
    PERFORM queen.ensure_job_queue_v1('k', '{"jobs": {"needsUniqueKey": true}}');
    ASSERT pg_temp.refusal($q$SELECT queen.set_schedule_v1('k', 'own', '@yearly', '7')$q$) LIKE 'QN400 uniqueKey %';
END $$;

DO $$ -- with one_run_per, a unique schedule skips no time that would leave another job to run last
BEGIN
    DELETE FROM queen.schedules;
    PERFORM queen.define_job_queue_v1('latest', '{"ordered": true, "conflation": true}');
    PERFORM queen.set_schedule_v1('latest', 's', '@yearly', '1', p_partition => 'p', p_unique => true), pg_temp.tick();
    PERFORM pg_temp.enqueue('latest', 2, '[{"partition": "p"}]'), pg_temp.tick();
    PERFORM pg_temp.is(pg_temp.take('latest'), '1', 'the last request'), pg_temp.tick(), pg_temp.end_job('latest', 1);
    PERFORM pg_temp.is(pg_temp.run_all('latest'), '1', 'a time while its job runs');
END $$;
ROLLBACK;
