-- The list by time has each job once, in the reverse order of enqueueing, wherever the job is stored and wherever a page ends.
BEGIN;
\ir ../lib/ack.sql
\ir ../lib/unordered.sql
\ir ../lib/refusal.sql
\ir ../lib/enqueue.sql
\ir ../lib/job_search.sql
CREATE FUNCTION pg_temp.numbers(p_filter jsonb, p_limit integer) RETURNS integer[] LANGUAGE sql AS $$
    SELECT ARRAY(SELECT (j ->> 'payloadPreview')::integer FROM pg_temp.newest(p_filter, p_limit) j)
$$;
DO $$
DECLARE
    v_limit integer;
    v_page json;
    j jsonb;
BEGIN
    PERFORM queen.define_job_queue_v1('a', '{"retryBackoffMs": 3600000}'), queen.define_job_queue_v1('b', '{"ordered": true, "retryBackoffMs": 3600000}');
    FOR i IN 1..40 LOOP
        PERFORM pg_temp.enqueue(CASE WHEN i % 3 = 0 THEN 'b' ELSE 'a' END, i, jsonb_build_array(CASE
            WHEN i % 7 = 0 THEN jsonb_build_object('delayMs', 600000 + i % 4 * 1000)
            WHEN i % 3 = 0 THEN jsonb_build_object('partition', 'key' || i % 27) ELSE jsonb_build_object('partition', 'p' || i % 2) END));
    END LOOP;
    PERFORM pg_temp.take('a', 100), pg_temp.fail('a', 1, 'x', 'dlq'), pg_temp.fail('a', 2, 'x', 'dlq'), pg_temp.fail('a', 20, 'x'), pg_temp.end_job('a', 22);
    UPDATE queen.log_partitions SET log_start = 1 WHERE name IN ('p0', 'p1'); -- only the dead letters of 1 and 2 remain
    PERFORM queen.push_v2('events', '0'), queen.schedule_v1('events', '0', now() + interval '1 h'), queen.log_subscribe_v1('events', 'g', 'all');
    FOREACH v_limit IN ARRAY '{1,7,100}'::integer[] LOOP
        PERFORM pg_temp.is(pg_temp.numbers('{"kind": "task"}', v_limit), ARRAY(SELECT generate_series(40, 1, -1)), 'pages of ' || v_limit);
        PERFORM pg_temp.is(pg_temp.numbers('{"state": "retrying,dead_letter,completed"}', v_limit), '{22,20,2,1}', 'some states');
        PERFORM queen.log_settle_heads_step_v1(p_now => now() + interval '1 h');
    END LOOP;
    ASSERT queen.list_newest_jobs_v1('{"kind": "task"}', 40) ->> 'next' IS NULL, 'no empty last page';
    ASSERT queen.list_newest_jobs_v1(p_tenant_id => gen_random_uuid()) ->> 'jobs' = '[]';
    ASSERT pg_temp.refusal($q$SELECT queen.list_newest_jobs_v1(p_after => queen.search_jobs_v1(p_limit => 1) ->> 'next')$q$) LIKE 'QN400 after%';
    ASSERT pg_temp.refusal($q$SELECT queen.list_newest_jobs_v1('{"kind": "event"}')$q$) LIKE 'QN400 kind%';

    -- Each job is found by its id alone, also after the deduplication window.
    FOR i IN 1..2 LOOP
        FOR j IN SELECT * FROM pg_temp.newest('{}', 100) LOOP
            PERFORM pg_temp.is(queen.locate_jobs_v1(j ->> 'transactionId')::jsonb -> 'references', jsonb_build_array(j -> 'reference'), j::text);
            ASSERT queen.locate_jobs_v1(j ->> 'transactionId', p_tenant_id => gen_random_uuid()) ->> 'references' = '[]', 'another tenant';
        END LOOP;
        DELETE FROM queen.log_txns;
        UPDATE queen.log_partitions SET txns_start = last_offset + 1;
    END LOOP;

    v_page := queen.list_newest_jobs_v1('{"kind": "task"}', 2);
    PERFORM pg_temp.enqueue('a', 41, pg_temp.times(3, '{"partition": "p0"}'));
    ASSERT queen.list_newest_jobs_v1('{"kind": "task"}', 1, v_page ->> 'next') #>> '{jobs,0,payloadPreview}' = '38', 'new jobs do not move a page';

    PERFORM queen.enqueue_v1(q, '0', 'own', p_transaction_id => '0199c2f4-6d1e-7b3a-9c55-2f1f4e6a8b70') FROM unnest('{a,b}'::text[]) q;
    ASSERT json_array_length(queen.locate_jobs_v1('0199c2f4-6d1e-7b3a-9c55-2f1f4e6a8b70') -> 'references') = 2, 'an application''s id in two tasks';

    PERFORM pg_temp.bulk('cancel', '{"all": true, "kind": "task"}', 100);
    PERFORM pg_temp.is(pg_temp.listed('{"state": "scheduled,pending"}', 'queue'), 'events events', 'events are not jobs of tasks');
END $$;

DO $$ -- many keys from one call, of which few have a wanted state
BEGIN
    PERFORM queen.define_job_queue_v1('wide', '{"ordered": true}');
    PERFORM queen.push_many_v2('wide', array_agg(to_json(i)), array_agg('k' || i)) FROM generate_series(1, 2100) i GROUP BY i / 1000;
    PERFORM pg_temp.take('wide', 3), queen.log_refresh_all_stats_v1(true), queen.log_refresh_all_stats_v1(true);
    ASSERT EXISTS (SELECT FROM queen.counted_ranges);
    PERFORM pg_temp.fail('wide', min(n), 'x'), pg_temp.fail('wide', max(n), 'x', 'dlq') FROM held WHERE queue = 'wide';
    PERFORM pg_temp.is(cardinality(pg_temp.numbers(jsonb_build_object('task', 'wide', 'state', s), 5)), 1, s) FROM unnest('{running,retrying,dead_letter}'::text[]) s;
    PERFORM pg_temp.is(ARRAY(SELECT unnest(pg_temp.numbers('{"task": "wide", "text": "000"}', 5)) ORDER BY 1), '{1000,2000}', 'beyond the budget');
END $$;
ROLLBACK;
