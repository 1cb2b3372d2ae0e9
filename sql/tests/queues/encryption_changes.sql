-- Turning encryption on leaves no plaintext that would be delivered later, and reaches the task's failure hook.
BEGIN;
\ir ../lib/refusal.sql
CREATE FUNCTION pg_temp.encrypt(p_queue text, p_enabled boolean DEFAULT true) RETURNS text LANGUAGE sql AS $$
    SELECT pg_temp.refusal(format('SELECT queen.configure_queue_v1(%L, %L)', p_queue, jsonb_build_object('encryptionEnabled', p_enabled)))
$$;
CREATE FUNCTION pg_temp.encrypted() RETURNS text LANGUAGE sql AS $$
    SELECT coalesce(string_agg(name, ' ' ORDER BY name), '') FROM queen.queues WHERE encryption_enabled
$$;
DO $$
BEGIN
    PERFORM queen.define_job_queue_v1('a'), queen.define_job_queue_v1('a.on_failure'), pg_temp.encrypt('a');
    ASSERT pg_temp.encrypted() = 'a a.on_failure', 'an existing hook';
    ASSERT pg_temp.encrypt('a.on_failure', false) LIKE 'QN400 encryptionEnabled %follows its task%';
    PERFORM queen.configure_queue_v1('a.on_failure', '{}', 'replace');
    ASSERT pg_temp.encrypted() = 'a a.on_failure', 'its options are replaced';
    PERFORM pg_temp.encrypt('a', false);
    ASSERT pg_temp.encrypted() = '', 'turned off';

    PERFORM pg_temp.encrypt('b'), queen.ensure_job_queue_v1('b.on_failure');
    ASSERT pg_temp.encrypted() = 'b b.on_failure', 'a new hook';
    PERFORM queen.delete_queue_v1('b.on_failure'), queen.define_job_queue_v1('b.on_failure');
    ASSERT (SELECT encryption_enabled FROM queen.queues WHERE name = 'b.on_failure' AND deleted_at IS NULL), 'a deleted hook returns';
END $$;

DO $$
BEGIN
    PERFORM queen.schedule_v2('timers', '"secret"', now() + interval '1 day', 'reminder');
    ASSERT pg_temp.encrypt('timers') LIKE 'QN400 encryptionEnabled %timer%"reminder"%cancel%';
    PERFORM queen.cancel_timer_v1('timers', 'reminder');
    ASSERT pg_temp.encrypt('timers') = 'accepted';

    PERFORM queen.define_job_queue_v1('jobs', '{"schedules": [{"name": "cron", "cron": "@daily"}]}');
    PERFORM queen.set_schedule_v1('jobs', 'report', '@daily', '"secret"');
    ASSERT pg_temp.encrypt('jobs') LIKE 'QN400 encryptionEnabled %schedule%"report"%delete%';
    PERFORM queen.delete_schedule_v1('jobs', 'report');
    ASSERT pg_temp.encrypt('jobs') = 'accepted', 'a cron without text';
END $$;

DO $$
DECLARE
    v_job text := reference FROM queen.enqueue_v2('asked', '1');
    v_partition text := p.id FROM queen.log_partitions p JOIN queen.queues q ON q.id = p.queue_id WHERE q.name = 'asked' LIMIT 1;
    v_calls text[] := ARRAY(
        SELECT format('SELECT queen.check_unencrypted_v1(%L, %L)', k, t)
        FROM (VALUES ('message', 'asked'), ('signal', v_job), ('output', v_partition), ('step', v_partition), ('message', 'missing')) v (k, t));
BEGIN
    ASSERT (SELECT bool_and(pg_temp.refusal(c) = 'accepted') FROM unnest(v_calls) c);
    PERFORM pg_temp.encrypt('asked');
    ASSERT ARRAY(SELECT left(pg_temp.refusal(c), 5) FROM unnest(v_calls) c) = '{QN409,QN409,QN409,QN400,accep}';
    ASSERT pg_temp.refusal($q$SELECT queen.check_unencrypted_v1('output', 'asked')$q$) LIKE 'QN400 p_kind %';
END $$;
ROLLBACK;
