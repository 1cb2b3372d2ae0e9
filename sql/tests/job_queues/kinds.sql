-- What decides whether a queue is a task or a log, and what changes that.
BEGIN;
\ir ../lib/ack.sql
\ir ../lib/unordered.sql
\ir ../lib/enqueue.sql
CREATE FUNCTION pg_temp.kind(p_queue text) RETURNS text LANGUAGE sql AS $$
    SELECT queen.get_queue_v1(p_queue) ->> 'kind'
$$;
CREATE FUNCTION pg_temp.conflict(p_query text) RETURNS text LANGUAGE plpgsql AS $$
BEGIN
    EXECUTE p_query;
    RETURN 'accepted';
EXCEPTION WHEN SQLSTATE 'QN409' THEN
    RETURN sqlerrm;
END $$;

DO $$
DECLARE
    r record;
BEGIN
    FOR r IN SELECT * FROM (VALUES
        ('undecided', 'queen.configure_queue_v1(%L, ''{"ordered": false}'')'),
        ('undecided', 'queen.pop_v1(%L)'),
        ('undecided', 'queen.schedule_v2(%L, ''1'', now()), queen.log_fire_timers_step_v1()'),
        ('undecided', 'queen.log_restore_v1(%L, ''file'', 0, 1, ''{Default}'', ''{1}'', ''{1}'', ''{a}'', NULL, NULL, NULL)'),
        ('task', 'queen.ensure_job_queue_v1(%L)'),
        ('task', 'queen.define_job_queue_v1(%L)'),
        ('task', 'queen.enqueue_v1(%L, ''1'')'),
        ('task', 'queen.enqueue_v2(%L, ''1'', ''{"delayMs": 60000}'')'),
        ('task', 'queen.enqueue_many_v2(%L, ''{1,2}'')'),
        ('task', 'queen.log_push_v1(ARRAY[%L], ''{Default}'', ''{1}'', ''{1}'', p_own_options => ''{t}'')'),
        ('task', 'queen.log_replay_spool_v1(gen_random_uuid(), 1, 0, 1, ARRAY[%L], ''{Default}'', ''{2}'', ''{1,2}'', ''{a,b}'', p_own_options => ''{f,t}'')'),
        ('log', 'queen.log_push_v1(ARRAY[%L, ''other''], ''{Default,Default}'', ''{1,1}'', ''{1,2}'', p_own_options => ''{f,t}'')'),
        ('log', 'queen.push_v2(%L, ''1'')'),
        ('log', 'queen.push_many_v2(%L, ''{1,2}'')'),
        ('log', 'queen.configure_queue_v1(%L, ''{"numberedPartitions": 2}'')'),
        ('log', 'queen.configure_queue_v1(%L, ''{"cleanupPolicy": "compact"}'')')) c (kind, call)
    LOOP
        EXECUTE format('SELECT count(*) FROM ' || r.call, md5(r.call));
        PERFORM pg_temp.is(pg_temp.kind(md5(r.call)), r.kind, r.call);
        -- A partition that a timer has created does not hide the next call.
        PERFORM queen.schedule_v2('fired' || md5(r.call), '1', now()), queen.log_fire_timers_step_v1();
        EXECUTE format('SELECT count(*) FROM ' || r.call, 'fired' || md5(r.call));
        PERFORM pg_temp.is(pg_temp.kind('fired' || md5(r.call)), r.kind, r.call);
        PERFORM queen.push_v2(md5(r.call), '1', p_key => 'k');
        PERFORM pg_temp.is(pg_temp.kind(md5(r.call)), replace(r.kind, 'undecided', 'log'), 'a push after ' || r.call);
    END LOOP;
END $$;

-- A task cannot take the name of a log until it is adopted.
DO $$
DECLARE
    v_call text;
BEGIN
    PERFORM queen.push_many_v2('events', '{1,2,3}'), queen.log_subscribe_v1('events', 'audit', 'all');
    PERFORM queen.pop_v1('events', 1, p_auto_ack => true), queen.enqueue_v2('events', '4');
    FOREACH v_call IN ARRAY ARRAY['ensure_job_queue_v1(''events'')', 'define_job_queue_v1(''events'')',
        'enqueue_v2(''events'', ''5'', p_definition => ''{}'')', 'enqueue_many_v2(''events'', ''{5}'', p_definition => ''{}'')']
    LOOP
        ASSERT pg_temp.conflict('SELECT queen.' || v_call) LIKE '%another name%regent task adopt events', v_call;
    END LOOP;
    ASSERT queen.adopt_task_v1('events', true)::jsonb @> '{"previousKind": "log", "changed": true, "jobs": 3, "otherGroups": ["audit"]}';
    PERFORM pg_temp.is(pg_temp.kind('events'), 'log', 'after a dry run');
    PERFORM queen.adopt_task_v1('events');
    PERFORM pg_temp.is(queen.define_job_queue_v1('events', '{"schedules": [{"name": "s", "cron": "@daily"}]}') ->> 'warnings', '[]', 'adopted');
    PERFORM pg_temp.is(pg_temp.take('events'), '2 3 4', 'the jobs');
    PERFORM pg_temp.is(queen.adopt_task_v1('events') ->> 'changed', 'false', 'a second adoption');

    PERFORM queen.log_report_worker_v1(md5('w')::uuid, 'w', '[{"queue": "events", "definition": {}}]', '[]', true, NULL);
    ASSERT pg_temp.conflict('SELECT queen.detach_task_v1(''events'')') LIKE '%has a running worker, "w"%';
    DELETE FROM queen.workers;
    ASSERT queen.detach_task_v1('events')::jsonb @> '{"previousKind": "task", "changed": true, "jobs": 3, "schedules": 1}';
    PERFORM pg_temp.is(pg_temp.kind('events'), 'log', 'detached');
    ASSERT NOT EXISTS (SELECT FROM queen.schedules WHERE queue = 'events') AND NOT EXISTS (SELECT FROM queen.queue_definitions WHERE queue = 'events');
    ASSERT ARRAY(SELECT m.consumer_group::text FROM queen.consumer_groups_metadata m JOIN queen.queues q ON q.id = m.queue_id WHERE q.name = 'events') = '{audit}';
    PERFORM pg_temp.is((SELECT count(*) FROM queen.pop_v1('events', 10, 'audit', p_max_partitions => 0)), 4, 'the messages stay');
    PERFORM pg_temp.is(queen.detach_task_v1('events') ->> 'changed', 'false', 'a second detachment');
END $$;

-- A task that shares a log, as release 8 allowed, keeps running until the operator chooses.
DO $$
BEGIN
    PERFORM queen.push_v2('shared', '1');
    UPDATE queen.queues SET kind = 'task' WHERE name = 'shared';
    INSERT INTO queen.queue_definitions (tenant_id, queue, queue_id, definition, created_queue)
    SELECT tenant_id, name, id, '{"conflation": false}', false FROM queen.queues WHERE name = 'shared';
    PERFORM queen.define_job_queue_v1('shared', '{"jobs": {"unique": true}}'), queen.enqueue_v2('shared', '2', p_definition => '{}');
    ASSERT (SELECT ordered AND NOT retention_enabled FROM queen.queues WHERE name = 'shared');
    PERFORM pg_temp.is(pg_temp.run_all('shared'), '1 2', 'the jobs');
    ASSERT (SELECT bool_and(m.status = 'queued') FROM queen.push_many_v2('shared', '{3,3}') m), 'the rules leave the other program alone';
    PERFORM queen.set_schedule_v1('shared', 's', '@daily', '4');
    PERFORM queen.fire_schedule_v1('shared', 's'), queen.fire_schedule_v1('shared', 's'); -- a unique one would refuse the second
    DELETE FROM queen.log_timers WHERE queue = 'shared';
    DELETE FROM queen.schedules WHERE queue = 'shared';
    PERFORM queen.enqueue_v2('unmeant', '1'), queen.pop_v1('unmeant', 1, 'audit');
    PERFORM pg_temp.is(string_agg(d.object, ', ' ORDER BY d.object), 'queue shared, queue unmeant', 'findings')
    FROM queen.doctor_v1() d WHERE d.check_name = 'task or log';
    PERFORM queen.adopt_task_v1('shared'), queen.detach_task_v1('unmeant');
    ASSERT (SELECT NOT ordered AND retention_enabled FROM queen.queues WHERE name = 'shared');
    ASSERT NOT EXISTS (SELECT FROM queen._doctor_kinds(NULL));
END $$;

-- The group holds the jobs before there is a definition, and gives way to that of one_run_per.
DO $$
BEGIN
    PERFORM queen.configure_queue_v1('early', '{"retentionEnabled": true, "completedRetentionSeconds": 60}');
    PERFORM pg_temp.enqueue('early', 1, '[{"partition": "k"}]');
    PERFORM queen.pop_v1('early', 1, 'audit', p_auto_ack => true, p_subscription_mode => 'all');
    PERFORM queen._retention_step(p.id, queen._retention_rules(p_completed_before => now() + interval '2 days')) FROM queen.log_partitions p;
    PERFORM queen.define_job_queue_v1('early', '{"ordered": true, "conflation": true}');
    PERFORM pg_temp.is(pg_temp.run_all('early'), '1', 'the job has waited');
    PERFORM queen._retention_step(p.id, queen._retention_rules(p_completed_before => now() + interval '2 days')) FROM queen.log_partitions p;
    PERFORM pg_temp.is(pg_temp.job_states('early'), 'unknown', 'queue mode does not hold it');
    ASSERT pg_temp.conflict('SELECT queen.pop_v1(''early'')') LIKE '%consumer group tasks%';

    PERFORM pg_temp.enqueue('begun', 1, '[{"partition": "k"}]'), pg_temp.run_all('begun');
    ASSERT pg_temp.conflict('SELECT queen.define_job_queue_v1(''begun'', ''{"ordered": true, "conflation": true}'')') LIKE '%would run twice%';
END $$;

-- Nothing moves the group of a task but a job that runs.
DO $$
DECLARE
    v_queue text;
    v_call text;
BEGIN
    PERFORM queen.define_job_queue_v1('shop.plain'), queen.define_job_queue_v1('shop.latest', '{"ordered": true, "conflation": true}');
    PERFORM queen.define_job_queue_v1('shop.ordered', '{"ordered": true}');
    FOREACH v_queue IN ARRAY '{shop.plain,shop.latest,shop.ordered,shop.undefined}'::text[] LOOP
        PERFORM pg_temp.enqueue(v_queue, 1, '[{"partition": "k"}]'), pg_temp.run_all(v_queue);
        PERFORM pg_temp.enqueue(v_queue, 2, '[{"partition": "k", "transactionId": "two"}]');
        FOREACH v_call IN ARRAY ARRAY[
            'seek_consumer_group_v1(%1$L, %2$L, true)', 'seek_consumer_group_v1(%1$L, %2$L, true, p_dry_run => true)',
            'seek_consumer_group_v1(%1$L, %2$L, p_partition => ''k'', p_offset => 0)',
            'delete_consumer_group_v1(%2$L, %1$L)', 'delete_consumer_group_v1(%2$L)', 'delete_consumer_group_v1(%2$L, %1$L, false)']
        LOOP
            ASSERT pg_temp.conflict(format('SELECT queen.' || v_call, v_queue, coalesce(pg_temp.group_of(v_queue), '__QUEUE_MODE__')))
                LIKE '%regent job cancel%regent job rerun%', v_queue || ': ' || v_call;
        END LOOP;
        FOREACH v_call IN ARRAY ARRAY['pop_v1(%L, 1, %L, p_auto_ack => true)', 'pop_v2(%L, 1, %L, ''k'', p_auto_ack => true)',
            'log_claim_v1(%L, %L, p_lease_mode => ''none'')']
        LOOP
            ASSERT pg_temp.conflict(format('SELECT queen.' || v_call, v_queue, coalesce(pg_temp.group_of(v_queue), '__QUEUE_MODE__')))
                LIKE '%autoAck%pop with a lease%', v_queue || ': ' || v_call;
        END LOOP;
        ASSERT v_queue = 'shop.undefined' OR pg_temp.conflict(format('SELECT queen.log_claim_v1(%L, %L, p_refuse_jobs => true)', v_queue,
            coalesce(pg_temp.group_of(v_queue), '__QUEUE_MODE__'))) LIKE '%group of its own', v_queue;
        ASSERT NOT (SELECT a.success FROM queen.ack_v1(pg_temp.partition_id(v_queue, 'k'), '{two}', NULL, pg_temp.group_of(v_queue)) a), v_queue;
        PERFORM pg_temp.is((SELECT count(*) FROM queen.pop_v1(v_queue, 9, 'copy', p_auto_ack => true, p_subscription_mode => 'all')), 2, v_queue);
        PERFORM queen.seek_consumer_group_v1(v_queue, 'copy', p_timestamp => '2000-01-01'), queen.delete_consumer_group_v1('copy', v_queue);
    END LOOP;
    PERFORM queen.push_v2('shop.events', '7');
    PERFORM pg_temp.is(string_agg(m.payload::text, ' '), '7', 'a pop by labels')
    FROM queen.pop_discovery_v2('shop', NULL, 10, p_auto_ack => true, p_max_partitions => 0) m;
    PERFORM pg_temp.is(pg_temp.job_states(q), 'completed pending', q), pg_temp.is(pg_temp.run_all(q), '2', q)
    FROM unnest('{shop.plain,shop.latest,shop.ordered,shop.undefined}'::text[]) q;
END $$;

-- Kafka clients cannot use the group of a task that has adopted a topic.
DO $$
BEGIN
    PERFORM queen.configure_queue_v1('topic', '{"numberedPartitions": 1}'), queen.adopt_task_v1('topic'), queen.define_job_queue_v1('topic');
    PERFORM pg_temp.enqueue('topic', 1, '[{}]'), pg_temp.run_all('topic'), pg_temp.enqueue('topic', 2, '[{}]');
    UPDATE queen.group_activity SET popped_at = popped_at - interval '1 hour';
    PERFORM pg_temp.is(c.error, 'POLICY_VIOLATION', 'a commit')
    FROM queen.log_kafka_commit_offsets_v1('__QUEUE_MODE__', '', NULL, -1, '{topic}', '{0}', '{2}') c;
    PERFORM pg_temp.is(d.error, 'GROUP_SUBSCRIBED_TO_TOPIC', 'offsets') FROM queen.log_kafka_delete_offsets_v1('__QUEUE_MODE__', '{topic}', '{0}') d;
    PERFORM pg_temp.is(d.error, 'NON_EMPTY_GROUP', 'the group') FROM queen.log_kafka_delete_group_v1('__QUEUE_MODE__') d;
    PERFORM pg_temp.is(pg_temp.run_all('topic'), '2', 'the jobs');
END $$;

-- A task is deleted with its delayed and periodic jobs, and a log without them. Its name remains that of a task.
DO $$
BEGIN
    PERFORM queen.define_job_queue_v1('removed'), queen.push_v2('kept', '1');
    PERFORM queen.enqueue_v2(q, '1', '{"delayMs": 1000}'), queen.set_schedule_v1(q, 's', '@daily', '1') FROM unnest('{removed,kept}'::text[]) q;
    ASSERT queen.get_queue_v1('removed')::jsonb -> 'asTask' = '{"consumerGroup": "__QUEUE_MODE__"}';
    PERFORM queen.delete_queue_v1(q) FROM unnest('{removed,kept}'::text[]) q;
    ASSERT ARRAY(SELECT queue::text FROM queen.schedules) = '{kept}';
    PERFORM pg_temp.pass('1 minute');
    ASSERT ARRAY(SELECT name::text FROM queen.queues WHERE name IN ('removed', 'kept') AND deleted_at IS NULL) = '{kept}';
    PERFORM queen.push_v2('removed', '1');
    PERFORM pg_temp.is(pg_temp.kind('removed'), 'task', 'after a push');
    PERFORM queen.delete_queue_v1('removed'), queen.configure_queue_v1('removed');
    PERFORM queen.push_v2('removed', '1');
    PERFORM pg_temp.is(pg_temp.kind('removed'), 'task', 'after a configuration and a push');

    PERFORM queen.schedule_v2('removed', '1', now() + interval '1 day'), queen.set_schedule_v1('removed', 's', '@daily', '1');
    PERFORM queen.define_job_queue_v1('removed', p_tenant_id => md5('other')::uuid), queen.delete_queue_v1('removed', md5('other')::uuid);
    ASSERT queen.get_queue_deletion_preview_v1('removed')::jsonb @> '{"timers": 1, "schedules": 1}', 'another tenant has deleted its task';
END $$;
ROLLBACK;
