-- The view jobs has each job of a task once, and agrees with the search, the counts and the statuses.
BEGIN;
\ir ../lib/ack.sql
\ir ../lib/unordered.sql
\ir ../lib/refusal.sql
\ir ../lib/enqueue.sql
\ir ../lib/job_search.sql
\ir ../lib/job_operations.sql
\ir ../lib/jobs_view.sql
\ir ../lib/journal.sql
-- Every state.
DO $$
BEGIN
    PERFORM queen.define_job_queue_v1('a', '{"retryBackoffMs": 3600000}'), pg_temp.enqueue('a', 0, '[{"transactionId": "first"}]');
    PERFORM pg_temp.take('a'), pg_temp.postpone('a'), pg_temp.enqueue('a', 1, pg_temp.times(5)), pg_temp.take('a');
    PERFORM queen.set_progress_v1(h.partition_id, h.at, h.lease_id, to_json(h.n * 10)) FROM held h WHERE h.n BETWEEN 1 AND 4;
    PERFORM queen.set_output_v1(h.partition_id, h.at, h.lease_id, '{"sent": true}') FROM held h WHERE h.n = 1;
    PERFORM pg_temp.end_job('a', 1), pg_temp.fail('a', 2, 'down'), pg_temp.fail('a', 3, 'bad', 'dlq');
    PERFORM pg_temp.enqueue('a', 6,
        '[{"priority": "high"}, {"priority": "low", "delayMs": 60000}, {"partition": "k", "delayMs": 60000}, {}, {"expiresMs": 1}]');
    PERFORM queen.cancel_job_v1(e.reference) FROM enqueued e WHERE e.n IN (5, 9);
    PERFORM pg_sleep(0.002) FROM queen.push_v1('events', '1');
    PERFORM pg_temp.is(pg_temp.viewed('a'),
        'postponed completed retrying dead_letter running running pending scheduled scheduled canceled canceled', 'states');
    PERFORM pg_temp.is(pg_temp.viewed('a', 'key'), '- p p p p p - - k - -', 'keys');
    PERFORM pg_temp.is(pg_temp.viewed('a', $e$nullif(priority, 'normal')$e$), '- - - - - - high low - - -', 'priorities');
    PERFORM pg_temp.is(pg_temp.viewed('a', 'last_error'), '- - down bad - - - - - - the job expired before it started', 'errors');
    PERFORM pg_temp.is(pg_temp.viewed('a', $e$output -> 'sent'$e$), '- true - - - - - - - - -', 'outputs');
    PERFORM pg_temp.is(pg_temp.viewed('a', 'progress'), '- 10 20 30 40 - - - - - -', 'progress');
    PERFORM pg_temp.is((SELECT j.payload FROM queen.jobs j WHERE j.id = 'first'), '0', 'by id');
    PERFORM pg_temp.is((SELECT count(*) FROM queen.jobs), 11, 'no events');
    PERFORM pg_temp.check_view('a');

    PERFORM queen.log_refresh_all_stats_v1();
    PERFORM pg_temp.is((SELECT (s.scheduled, s.retrying, s.postponed, s.dead_letter, s.completed)::text FROM queen.task_status s),
        '(2,1,1,1,1)', 'task_status');

    PERFORM queen.redrive_jobs_step_v1('{"task": "a"}'), pg_temp.pass('2 days');
    PERFORM pg_temp.is(pg_temp.viewed('a'), 'pending completed retrying pending running running pending pending pending canceled canceled',
        'later');
    PERFORM pg_temp.is(pg_temp.viewed('a', $e$nullif(priority, 'normal')$e$), '- - - - - - high low - - -', 'priorities after the delay');
    PERFORM pg_temp.is((SELECT j.id FROM queen.jobs j WHERE j.payload = '3'),
        (SELECT (queen._parse_reference(e.reference)).transaction_id FROM enqueued e WHERE e.n = 3), 'redriven');
    PERFORM pg_temp.check_view('a');
END $$;

-- Every kind of task, after any sequence of operations.
DO $$
DECLARE
    q text;
BEGIN
    FOREACH q IN ARRAY '{"{}", "{\"ordered\": true}", "{\"ordered\": true, \"conflation\": true}"}'::text[] LOOP
        PERFORM queen.define_job_queue_v1(q, q::jsonb || '{"retryBackoffMs": 3600000}');
        FOR i IN 1..60 LOOP
            PERFORM pg_temp.operate(q, i);
            PERFORM pg_temp.take(q, 1), pg_temp.postpone(q) WHERE i % 25 = 0;
            PERFORM pg_temp.pass('2 hours') WHERE i = 40;
            PERFORM pg_temp.check_view(q) WHERE i % 15 = 0;
        END LOOP;
    END LOOP;
END $$;

-- Several pages, whose columns stay with their jobs.
DO $$
BEGIN
    PERFORM queen.define_job_queue_v1('many', '{}');
    PERFORM queen.enqueue_many_v1('many', array_agg(to_json(i)), jsonb_agg(jsonb_strip_nulls(jsonb_build_object('transactionId', 'id' || i,
        'partition', 'k' || i % 2, 'delayMs', CASE WHEN i > 600 THEN 60000 END)))) FROM generate_series(1, 900) i;
    PERFORM queen.cancel_jobs_step_v1('{"task": "many", "text": "7", "state": "pending"}');
    PERFORM pg_temp.is((SELECT (count(*), count(DISTINCT j.id),
        bool_and(j.id = 'id' || j.payload::text AND j.key = 'k' || j.payload::integer % 2
            AND j.state = CASE WHEN j.payload > '600' THEN 'scheduled' WHEN j.id LIKE '%7%' THEN 'canceled' ELSE 'pending' END))::text
        FROM queen.jobs j WHERE j.task = 'many'), '(900,900,t)', 'pages');
END $$;

-- The jobs of a task with many keys are in several slices, each once.
DO $$
BEGIN
    PERFORM queen.define_job_queue_v1('keys', '{"ordered": true, "conflation": true, "retryBackoffMs": 3600000}');
    PERFORM pg_temp.enqueue('keys', 0, jsonb_agg(jsonb_build_object('partition', 'k' || i))) FROM generate_series(0, 159) i;
    PERFORM pg_temp.take('keys', 150);
    PERFORM pg_temp.end_job('keys', h.n, ('{completed,failed,dlq}'::text[])[h.n % 4]) FROM held h WHERE h.queue = 'keys' AND h.n % 4 > 0;
    PERFORM pg_temp.is((SELECT (count(*), count(DISTINCT j.key), count(DISTINCT j.state))::text FROM queen.jobs j WHERE j.task = 'keys'),
        '(160,160,5)', 'slices');
    PERFORM pg_temp.check_view('keys');
    PERFORM pg_temp.is(count(*) FILTER (WHERE s.partition = j.key), 5, 'by id')
    FROM (SELECT DISTINCT ON (x.state) x.id, x.key FROM queen.jobs x WHERE x.task = 'keys') j,
        queen.get_job_v2(queen.find_job_v1('keys', j.id)) s;
    ASSERT queen.find_job_v1('keys', 'first') IS NULL AND queen.find_job_v1('a', 'first') IS NOT NULL, 'only in its task';
    -- Release 8 could unsubscribe the group of a task.
    DELETE FROM queen.consumer_groups_metadata m USING queen.queues q WHERE q.id = m.queue_id AND q.name = 'keys';
    PERFORM pg_temp.is((SELECT (count(*), count(DISTINCT j.key))::text FROM queen.jobs j WHERE j.task = 'keys'), '(160,160)',
        'without a subscription');
END $$;

-- Children name their parent in every state.
DO $$
BEGIN
    PERFORM pg_temp.start('parent');
    PERFORM pg_temp.spawn('parent', 'child', '{1,2,3}', '{"partition": "p"}', p_last => false),
        pg_temp.enqueue('child', 4, '[{"partition": "p"}]');
    PERFORM pg_temp.spawn('parent', 'child', '{5}', '{"delayMs": 60000}', 3), pg_temp.take('child');
    PERFORM pg_temp.end_job('child', 1), pg_temp.end_job('child', 2, 'dlq');
    PERFORM pg_temp.is(pg_temp.viewed('child', '(SELECT s.queue FROM queen.get_job_v2(coalesce(parent, reference)) s)'),
        'parent parent parent child parent', 'parents');
    PERFORM pg_temp.check_view('child');
END $$;

-- A payload that jsonb cannot hold or print, or that is encrypted, is null and fails no query.
DO $$
BEGIN
    PERFORM queen.define_job_queue_v1('odd', '{}');
    PERFORM queen.enqueue_many_v1('odd', ARRAY['{"task": "\u0000", "args": []}', '1e999999', '[' || repeat('1e131071,', 9000) || '1]',
        '{"encrypted": "x", "iv": "x", "authTag": "x", "kid": "x"}', 'null', '{"authTag": 1}']::json[]);
    PERFORM pg_temp.is(pg_temp.viewed('odd', 'payload'), 'null {"authTag": 1} - - - -', 'odd payloads');
    -- At some depths, a payload can be stored and converted, but not searched.
    SET LOCAL max_stack_depth = '300kB';
    FOR i IN 1..12 LOOP
        PERFORM pg_temp.refusal(format($q$SELECT queen.enqueue_many_v1('odd', ARRAY[%L::json])$q$,
            repeat('[', 300 * i) || '"authTag"' || repeat(']', 300 * i)));
    END LOOP;
    ASSERT (SELECT count(j.payload) > 2 FROM queen.jobs j WHERE j.task = 'odd');
    RESET max_stack_depth;
END $$;

-- Django tasks that share a queue have their own names, whichever kind of job the queue has.
DO $$
BEGIN
    PERFORM queen.define_job_queue_v1(q, '{}') FROM unnest('{default,later}'::text[]) q;
    PERFORM queen.enqueue_many_v1('default',
        ARRAY['{"task": "shop.mail", "args": [1]}', '{"task": "shop.bill", "kwargs": {}}', '3']::json[]);
    PERFORM queen.enqueue_many_v1('later', ARRAY['{"task": "shop.mail", "args": [2]}']::json[], '{"delayMs": 60000}');
    PERFORM pg_temp.is(pg_temp.viewed('shop.mail', 'queue'), 'default later', 'by name'),
        pg_temp.is(pg_temp.viewed('default', 'payload'), '3', 'no name');
    PERFORM pg_temp.check_view('default'), pg_temp.check_view('later');
    -- The job of a failure hook has the payload of the failed one, but belongs to the hook.
    PERFORM queen.define_job_queue_v1('default.on_failure', '{}');
    PERFORM queen.enqueue_many_v1('default.on_failure', array_fill('{"task": "shop.mail", "args": [1]}'::json, '{2}'),
        '[{}, {"delayMs": 60000}]');
    PERFORM pg_temp.is(pg_temp.viewed('shop.mail', 'queue'), 'default later', 'no hook');
    PERFORM pg_temp.is(queen.log_query_jobs_v1('{"queue": "default.on_failure"}') #>> '{jobs,0,task}', 'default.on_failure',
        'the task of a hook');
    PERFORM queen.delete_queue_v1('default');
    PERFORM pg_temp.is(pg_temp.viewed('shop.mail', 'queue'), 'later', 'a deleted task');
END $$;

-- A condition on task or state, LIMIT and the selected columns limit the work.
SET LOCAL track_functions = 'pl';
CREATE FUNCTION pg_temp.calls(p_query text) RETURNS text LANGUAGE plpgsql AS $$
DECLARE
    v_searches bigint := coalesce(pg_stat_get_xact_function_calls('queen.log_next_job_page_v1'::regproc), 0);
    v_reads bigint := coalesce(pg_stat_get_xact_function_calls('queen.log_read_job_page_v1'::regproc), 0);
    v_plan json;
BEGIN
    EXECUTE 'EXPLAIN (ANALYZE, FORMAT JSON) ' || p_query INTO v_plan;
    ASSERT (v_plan #>> '{0,Plan,Total Cost}')::numeric < 100000, 'by default, PostgreSQL would compile ' || p_query;
    RETURN concat_ws(' ', pg_stat_get_xact_function_calls('queen.log_next_job_page_v1'::regproc) - v_searches,
        coalesce(pg_stat_get_xact_function_calls('queen.log_read_job_page_v1'::regproc), 0) - v_reads);
END $$;
DO $$
BEGIN
    PERFORM pg_temp.is(pg_temp.calls($q$SELECT count(*) FROM queen.jobs WHERE task = 'many' AND state = 'dead_letter'$q$), '2 0',
        'and the shared queue');
    PERFORM pg_temp.is(pg_temp.calls($q$SELECT count(*) FROM queen.jobs WHERE queue = 'many' AND state = 'scheduled'$q$), '2 0',
        'two pages');
    PERFORM pg_temp.is(pg_temp.calls($q$SELECT payload, id, key FROM queen.jobs WHERE queue = 'many' AND state = 'scheduled' LIMIT 5$q$),
        '1 2', 'one page');
    PERFORM pg_temp.calls($q$SELECT * FROM queen.jobs ORDER BY enqueued_at$q$);
END $$;
ROLLBACK;
