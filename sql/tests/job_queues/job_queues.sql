-- The definition of a task creates its queue, and later changes only what the code has changed.
BEGIN;
CREATE FUNCTION pg_temp.settings(p_queue text) RETURNS jsonb LANGUAGE sql AS $$
    SELECT queen._options_document(q)::jsonb || queen.get_group_controls_v1(p_queue)::jsonb
        || jsonb_build_object('ordered', q.ordered)
    FROM queen.queues q WHERE q.name = p_queue AND q.deleted_at IS NULL
$$;
CREATE FUNCTION pg_temp.define(p_queue text, p_definition jsonb, p_admin boolean DEFAULT true) RETURNS jsonb
LANGUAGE sql AS $$
    SELECT queen.define_job_queue_v1(p_queue, p_definition, p_admin)::jsonb
$$;
CREATE FUNCTION pg_temp.refusal(p_queue text, p_definition jsonb) RETURNS text LANGUAGE plpgsql AS $$
DECLARE
    v_detail text;
BEGIN
    PERFORM queen.define_job_queue_v1(p_queue, p_definition);
    RETURN 'accepted';
EXCEPTION WHEN OTHERS THEN
    GET STACKED DIAGNOSTICS v_detail = PG_EXCEPTION_DETAIL;
    RETURN SQLSTATE || ' ' || v_detail;
END $$;

DO $$ -- whichever side starts first
DECLARE
    c_definition CONSTANT jsonb := '{"retryLimit": 5, "maxConcurrency": 1}';
    c_expected CONSTANT jsonb := c_definition || '{"ordered": false, "maxDeliveries": 3, "retryBackoffMs": 5000,
        "retryBackoffMaxMs": 3600000, "retentionEnabled": true, "completedRetentionSeconds": 86400}';
BEGIN
    ASSERT queen.ensure_job_queue_v1('producer', c_definition);
    ASSERT pg_temp.settings('producer') @> c_expected;
    ASSERT pg_temp.define('producer', c_definition) = '{"created": false, "changed": [], "warnings": []}';
    ASSERT pg_temp.define('worker', c_definition) = '{"created": true, "changed": [], "warnings": []}';
    ASSERT NOT queen.ensure_job_queue_v1('worker', '{"retryLimit": 1}'), 'a producer changes nothing';
    ASSERT pg_temp.settings('worker') @> c_expected;
    PERFORM queen.enqueue_v1('producer', '1', p_priority => 'high'), queen.enqueue_v1('producer', '2');
    ASSERT (SELECT count(*) FROM queen.pop_v1('producer')) = 1;
    ASSERT (SELECT count(*) FROM queen.pop_v1('producer')) = 0, 'the limit applies';
END $$;

DO $$ -- the latest change of each option wins
DECLARE
    v_result jsonb;
BEGIN
    PERFORM pg_temp.define('q', '{"retryLimit": 5, "rateLimit": {"messages": 10, "perSeconds": 1}}');
    PERFORM queen.set_group_controls_v1('q', NULL, '{"paused": true, "rateLimit": {"messages": 1, "perSeconds": 1}}');
    PERFORM queen.configure_queue_v1('q', '{"maxDeliveries": 9, "retryBackoffMs": 7}');
    v_result := pg_temp.define('q', '{"retryLimit": 6, "rateLimit": {"messages": 10, "perSeconds": 1}}');
    ASSERT v_result -> 'changed' = '["retryLimit"]' AND jsonb_array_length(v_result -> 'warnings') = 1, v_result;
    ASSERT v_result #>> '{warnings,0}' LIKE 'rateLimit of queue "q" is %an operator has changed it', v_result;
    ASSERT pg_temp.settings('q') @> '{"retryLimit": 6, "rateLimit": {"messages": 1}, "paused": true, "maxDeliveries": 9,
        "retryBackoffMs": 7}';
    v_result := pg_temp.define('q', '{"retryLimit": 6, "rateLimit": {"messages": 20, "perSeconds": 1}}');
    ASSERT v_result = '{"created": false, "changed": ["rateLimit"], "warnings": []}', v_result;
    ASSERT pg_temp.settings('q') @> '{"rateLimit": {"messages": 20}, "paused": true}';
    ASSERT pg_temp.define('q', '{"retryLimit": null}') -> 'changed' = '["rateLimit", "retryLimit"]';
    ASSERT pg_temp.settings('q') @> '{"retryLimit": 12, "rateLimit": null}', 'a removed option returns to its default';
    PERFORM queen.configure_queue_v1('q', '{"retryLimit": 2}');
    ASSERT pg_temp.define('q', '{}') = '{"created": false, "changed": [], "warnings": []}';
    ASSERT pg_temp.settings('q') @> '{"retryLimit": 2}';
END $$;

DO $$ -- without the right to change limits, they wait for a worker that has it
DECLARE
    v_result jsonb;
BEGIN
    PERFORM queen.ensure_job_queue_v1('limits', '{"maxConcurrency": 2, "partitionConcurrency": 1}', p_change_limits => false);
    ASSERT pg_temp.settings('limits') @> '{"maxConcurrency": null, "partitionConcurrency": null}', 'also in a new queue';
    PERFORM pg_temp.define('limits', '{"maxConcurrency": 2, "partitionConcurrency": 1}');
    v_result := pg_temp.define('limits', '{"maxConcurrency": 3, "retryLimit": 0}', false);
    ASSERT v_result -> 'changed' = '["retryLimit"]' AND jsonb_array_length(v_result -> 'warnings') = 2, v_result;
    ASSERT v_result #>> '{warnings,1}' LIKE 'partitionConcurrency % needs the role admin', v_result;
    ASSERT pg_temp.settings('limits') @> '{"maxConcurrency": 2, "partitionConcurrency": 1, "retryLimit": 0}';
    PERFORM pg_temp.define('limits', '{"maxConcurrency": 3, "retryLimit": 0}');
    ASSERT pg_temp.settings('limits') @> '{"maxConcurrency": 3, "partitionConcurrency": null}';
END $$;

DO $$ -- the kind of queue
BEGIN
    PERFORM pg_temp.define('kind', '{}');
    ASSERT pg_temp.define('kind', '{"ordered": true}') -> 'changed' = '["ordered"]';
    ASSERT pg_temp.settings('kind') @> '{"ordered": true}';
    PERFORM queen.configure_queue_v1('kind', '{"ordered": false}');
    ASSERT pg_temp.refusal('kind', '{"ordered": true}') = 'QN409 ordered';

    PERFORM queen.configure_queue_v1('events', '{"retryBackoffMs": 7}'), queen.push_v1('events', '1'), queen.adopt_task_v1('events');
    UPDATE queen.queues SET set_options = NULL WHERE name = 'events';
    ASSERT pg_temp.define('events', '{"retryLimit": 7}') -> 'warnings' = '[]';
    ASSERT pg_temp.settings('events') @> '{"ordered": false, "retryLimit": 7, "retryBackoffMs": 7}', 'a queue of release 5 keeps its options';
    PERFORM queen.configure_queue_v1('jobs', '{"ordered": false}');
    ASSERT pg_temp.refusal('jobs', '{"ordered": true}') = 'QN409 ordered';
END $$;

DO $$ -- the result does not depend on who came first
DECLARE
    v_first text;
    v_side text;
    v_queue text;
    v_wanted jsonb;
    c_definition CONSTANT jsonb := '{"retryLimit": 5, "maxConcurrency": 3}';
BEGIN
    FOREACH v_first IN ARRAY ARRAY[
        'SELECT queen.enqueue_v2($1, ''1'')',
        'SELECT queen.pop_v1($1, 1, ''audit'')',
        'SELECT queen.set_schedule_v1($1, ''s'', ''@yearly'', ''1'', p_partition => ''p''), queen.fire_schedule_v1($1, ''s'')',
        'SELECT queen.configure_queue_v1($1, ''{"leaseTime": 7}'')',
        'SELECT queen.configure_queue_v1($1, ''{"leaseTime": 7}'', ''replace'')',
        'SELECT queen.configure_queue_v1($1, ''{"retryLimit": 3, "completedRetentionSeconds": 0, "ordered": true}'')',
        'SELECT queen.configure_queue_v1($1, ''{"maxDeliveries": 9}''), queen.configure_queue_v1($1, ''{"maxDeliveries": null}'')',
        'SELECT queen.configure_queue_v1($1), queen.set_group_controls_v1($1, NULL, ''{"maxConcurrency": 1}'')'
    ] LOOP
        v_queue := md5(v_first);
        PERFORM pg_temp.define(v_queue, c_definition);
        EXECUTE v_first USING v_queue;
        v_wanted := pg_temp.settings(v_queue) - '{queue,namespace}'::text[];
        ASSERT v_wanted @> '{"retentionEnabled": true, "retryBackoffMs": 5000, "maxDeliveries": 3}', v_first;
        FOREACH v_side IN ARRAY '{ensure,define}'::text[] LOOP
            EXECUTE v_first USING v_queue || v_side;
            EXECUTE format('SELECT queen.%s_job_queue_v1($1, $2)', v_side) USING v_queue || v_side, c_definition;
            ASSERT pg_temp.settings(v_queue || v_side) - '{queue,namespace}'::text[] = v_wanted,
                format('%s after %s: %s', v_side, v_first, ARRAY(SELECT jsonb_each(pg_temp.settings(v_queue || v_side)) EXCEPT SELECT jsonb_each(v_wanted)));
        END LOOP;
    END LOOP;
    PERFORM queen.enqueue_v2('early', '1');
    PERFORM queen.ensure_job_queue_v1('early'), queen.enqueue_v1('early', '2', p_priority => 'high');
    ASSERT (SELECT payload::text FROM queen.pop_v1('early', 1)) = '2', 'the first job can have a priority';
    ASSERT (SELECT payload::text FROM queen.pop_v1('early', 1)) = '1';
END $$;

DO $$ -- a queue stays ordered if something else needs that
DECLARE
    v_other text;
BEGIN
    FOREACH v_other IN ARRAY ARRAY[
        'SELECT queen.configure_queue_v1($1, ''{"numberedPartitions": 2}''), queen.adopt_task_v1($1)',
        'SELECT queen.configure_queue_v1($1, ''{"cleanupPolicy": "compact"}''), queen.adopt_task_v1($1)',
        'SELECT queen.configure_queue_v1($1), queen.register_stream_query_v1($1, $1, ''h'')'
    ] LOOP
        EXECUTE v_other USING md5(v_other);
        ASSERT pg_temp.define(md5(v_other), '{}') ->> 'warnings' LIKE '%is ordered%', v_other;
    END LOOP;
END $$;

DO $$ -- one run for each key
BEGIN
    PERFORM pg_temp.define('latest', '{"ordered": true, "conflation": true, "maxConcurrency": 2}');
    PERFORM queen.push_v1('latest', '1', p) FROM unnest('{a,b,c}'::text[]) p;
    ASSERT pg_temp.define('latest', '{"ordered": true, "conflation": true, "maxConcurrency": 1}')
        = '{"created": false, "changed": ["maxConcurrency"], "warnings": []}';
    ASSERT (SELECT count(*) FROM queen.pop_v1('latest', 10, 'tasks', p_conflation => true)) = 1;
    ASSERT pg_temp.refusal('latest', '{"ordered": true}') = 'QN409 conflation';
    PERFORM queen.configure_queue_v1('adopted');
    PERFORM pg_temp.define('adopted', '{}');
    ASSERT pg_temp.refusal('adopted', '{"ordered": true, "conflation": true}') = 'QN409 conflation';
END $$;

DO $$ -- a deleted queue
BEGIN
    PERFORM pg_temp.define(q, '{"maxConcurrency": 2}'), queen.delete_queue_v1(q)
    FROM unnest('{popped,pushed,timed,forgotten,replaced}'::text[]) q;
    PERFORM queen.log_forget_groups_step_v1();
    PERFORM queen.pop_v1('popped'), queen.push_v1('pushed', '1');
    ASSERT pg_temp.settings('popped') @> '{"ordered": false, "maxDeliveries": 3, "maxConcurrency": 2}';
    ASSERT pg_temp.settings('pushed') @> '{"ordered": false, "maxDeliveries": 3, "maxConcurrency": 2}';
    ASSERT (SELECT count(*) FROM queen.pop_v1('pushed')) = 1;

    PERFORM queen.delete_queue_v1('pushed');
    PERFORM queen.enqueue_v1('pushed', '1', p_priority => 'high');
    ASSERT (SELECT count(*) FROM queen.pop_v1('pushed')) = 1, 'a job with a priority creates the queue again too';

    PERFORM queen.configure_queue_v1('replaced');
    ASSERT pg_temp.settings('replaced') @> '{"ordered": true, "maxConcurrency": null}';
    PERFORM queen.delete_queue_v1('replaced');
    PERFORM queen.push_v1('replaced', '1');
    ASSERT pg_temp.settings('replaced') @> '{"ordered": true, "maxConcurrency": null}';

    PERFORM queen.schedule_v1('timed', '1', now() + '1 day');
    UPDATE queen.queue_definitions SET expires_at = expires_at - interval '6 minutes';
    PERFORM queen.log_forget_groups_step_v1();
    PERFORM queen.push_v1('forgotten', '1'), queen.push_v1('timed', '1');
    ASSERT pg_temp.settings('forgotten') @> '{"ordered": true, "retentionEnabled": false}';
    ASSERT pg_temp.settings('timed') @> '{"ordered": false, "retentionEnabled": true}';
END $$;

DO $$
BEGIN
    ASSERT pg_temp.refusal('bad', '{"retries": 1}') = 'QN400 retries';
    ASSERT pg_temp.refusal('bad', '{"feedQueue": "q"}') = 'QN400 feedQueue';
    ASSERT pg_temp.refusal('bad', '{"paused": true}') = 'QN400 paused';
    ASSERT pg_temp.refusal('bad', '{"retryLimit": -1}') = 'QN400 retryLimit';
    ASSERT pg_temp.refusal('bad', '{"retryLimit": "1"}') = 'QN400 retryLimit';
    ASSERT pg_temp.refusal('bad', '{"maxConcurrency": 0}') = 'QN400 maxConcurrency';
    ASSERT pg_temp.refusal('bad', '[]') = 'QN400 definition';
    ASSERT pg_temp.refusal('bad', NULL) = 'QN400 definition';
    ASSERT pg_temp.settings('bad') IS NULL;
END $$;
ROLLBACK;

BEGIN ISOLATION LEVEL SERIALIZABLE;
DO $$
BEGIN
    ASSERT queen.ensure_job_queue_v1('serializable', '{"partitionConcurrency": 1, "rateLimit": {"messages": 1, "perSeconds": 1}}');
    PERFORM queen.enqueue_v1('serializable', '1', p_priority => 'low');
END $$;
ROLLBACK;
