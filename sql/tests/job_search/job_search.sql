-- The list of jobs across queues shows each job once, as its status does, and applies every filter.
BEGIN;
\ir ../lib/ack.sql
\ir ../lib/unordered.sql
\ir ../lib/refusal.sql
\ir ../lib/enqueue.sql
\ir ../lib/job_search.sql
DO $$
DECLARE
    v_middle timestamptz;
    v_case text[];
    j jsonb;
BEGIN
    PERFORM queen.define_job_queue_v1('a', '{"retryBackoffMs": 3600000}'), pg_temp.enqueue('a', 0, pg_temp.times(8)), pg_temp.take('a', 6);
    PERFORM queen.define_job_queue_v1('b', '{"ordered": true, "retryBackoffMs": 3600000}'), pg_temp.enqueue('b', 10, pg_temp.times(4)), pg_temp.take('b', 1);
    PERFORM pg_temp.end_job('a', 0), pg_temp.fail('a', 1, 'card declined', 'dlq'), pg_temp.fail('a', 2, 'timeout'), pg_temp.end_job('b', 10);
    PERFORM pg_temp.take('b', 1), pg_temp.fail('b', 11, 'timeout again');
    v_middle := clock_timestamp();
    PERFORM pg_temp.fail('a', 3, 'timeout for good', 'dlq'), pg_temp.enqueue('a', 8, '[{"delayMs": 60000}, {"partition": "p"}]');
    PERFORM queen.cancel_job_v1((pg_temp.job('a', n)).reference) FROM unnest('{5,7}'::integer[]) n;
    FOREACH v_case SLICE 1 IN ARRAY ARRAY[
        ['{}', '8 2 4 5 6 9 11 12 13 7 3 1 0 10'],
        ['{"task": "b"}', '11 12 13 10'],
        ['{"queue": "a", "task": "b"}', ''],
        ['{"task": "nobody"}', ''],
        ['{"state": "running"}', '4 5'],
        ['{"state": "retrying, dead_letter"}', '2 11 3 1'],
        ['{"state": "scheduled,canceled"}', '8 7'],
        ['{"state": "completed"}', '0 10'],
        ['{"error": "timeout"}', '2 11 3'],
        ['{"error": "%"}', ''],
        ['{"match": 1}', '1'],
        ['{"text": "1"}', '11 12 13 1 10'],
        ['{"partition": "Default"}', '8'],
        ['{"consumerGroup": "other"}', ''],
        [jsonb_build_object('from', v_middle)::text, '8 9 7 3'],
        [jsonb_build_object('to', v_middle, 'task', 'a')::text, '2 4 5 6 1 0']
    ] LOOP
        PERFORM pg_temp.is(pg_temp.listed(v_case[1]::jsonb), v_case[2], v_case[1]);
    END LOOP;
    FOR j IN SELECT * FROM pg_temp.found('{}', 100) LOOP
        PERFORM pg_temp.is(ARRAY[j ->> 'state', j ->> 'attempts', j ->> 'lastError', j ->> 'startedAt', j ->> 'task'],
            ARRAY[s.state, s.attempts::text, s.last_error, queen._utc_ms(s.started_at), s.queue], j::text)
        FROM queen.get_job_v2(j ->> 'reference') s;
        PERFORM pg_temp.is(j ->> 'durationMs' IS NOT NULL, j ->> 'state' IN ('running', 'canceling', 'completed', 'dead_letter'), j::text);
    END LOOP;

    -- A dead letter outlasts its message.
    UPDATE queen.log_partitions SET log_start = 2 WHERE id = pg_temp.partition_id('a');
    PERFORM pg_temp.is(pg_temp.listed('{"task": "a", "match": 1}', 'lastError'), 'card declined', 'a deleted message');

    -- Django's tasks share a queue, and their payloads name them.
    PERFORM queen.define_job_queue_v1('default', '{}');
    PERFORM queen.enqueue_v1('default', p::json, 'p') FROM unnest(ARRAY['{"task": "shop.s\u00e9nd", "kwargs": {"user": 7}}',
        '{"task": "shop.bill", "args": ["' || repeat('é', 300) || '"]}', '{"task": "shop.bill"}', '{"task": "\u0000", "args": []}']) p;
    PERFORM pg_temp.is(pg_temp.listed('{"queue": "default"}', 'task'), 'shop.sénd shop.bill default default', 'names');
    PERFORM queen.log_move_arrivals_step_v1();
    PERFORM pg_temp.is(pg_temp.listed('{"task": "shop.sénd"}', 'offset'), '0', 'by name');
    PERFORM pg_temp.is(pg_temp.listed('{"match": {"kwargs": {"user": 7}}}', 'task'), 'shop.sénd', 'by argument');
    j := pg_temp.found('{"task": "shop.bill"}');
    ASSERT length(j ->> 'payloadPreview') = 200 AND j -> 'payloadTruncated' = 'true', j;

    -- Another queue has a job for each group that reads it.
    PERFORM pg_temp.push('log', 1);
    PERFORM pg_temp.is(pg_temp.listed('{"queue": "log"}', 'state'), 'pending', 'without a group');
    PERFORM queen.log_subscribe_v1('log', 'h', 'all');
    PERFORM pg_temp.lease('log', 1);
    PERFORM pg_temp.is(pg_temp.listed('{"queue": "log"}', 'state') || ' in ' || pg_temp.listed('{"queue": "log"}', 'consumerGroup'),
        'running pending in g h', 'two groups');
    PERFORM pg_temp.is(pg_temp.listed('{"consumerGroup": "h"}', 'queue'), 'log', 'one group');

    FOREACH v_case SLICE 1 IN ARRAY ARRAY[
        ['''{"tsak": "a"}''', 'QN400 p_filter the filter has no member "tsak"'], ['''{"task": null}''', 'QN400 task'], ['''{"error": ""}''', 'QN400 error'],
        ['''{"task": 1}''', 'QN400 task'], ['''{"state": "failed"}''', 'QN400 state'], ['''{"from": "soon"}''', 'QN400 from'], ['NULL', 'QN400 p_filter'],
        ['''{"queue": "nothing"}''', 'QN404'], ['p_limit => 0', 'QN400 limit'], ['p_after => ''abc''', 'QN400 after']
    ] LOOP
        PERFORM pg_temp.is(left(pg_temp.refusal(format('SELECT queen.search_jobs_v1(%s)', v_case[1])), length(v_case[2])), v_case[2], v_case[1]);
    END LOOP;
END $$;

-- A search that finds nothing stops, and its cursor leads to the one match at the end.
DO $$
DECLARE
    v_page json;
BEGIN
    PERFORM queen.push_many_v2('many', array_fill('0'::json, '{1000}')) FROM generate_series(1, 30);
    PERFORM queen.push_v2('many', '1');
    v_page := queen.search_jobs_v1('{"queue": "many", "text": "1"}');
    ASSERT json_array_length(v_page -> 'jobs') = 0 AND v_page ->> 'next' IS NOT NULL, v_page;
    PERFORM pg_temp.is(queen.search_jobs_v1('{"queue": "many", "text": "1"}', p_after => v_page ->> 'next') #>> '{jobs,0,offset}', '30000', 'the next page');
END $$;

-- The jobs that a failed one has replaced stay listed when a seek starts the later ones again.
DO $$
BEGIN
    PERFORM queen.define_job_queue_v1('sought', '{"ordered": true, "conflation": true}');
    PERFORM pg_temp.enqueue('sought', 0, pg_temp.times(120)), pg_temp.take('sought'), pg_temp.end_job('sought', 119, 'dlq');
    PERFORM pg_temp.old_seek('sought', NULL, 'p', 4);
    PERFORM pg_temp.is(queen.count_jobs_v1('sought', 'tasks') ->> 'dead_letter', '4', 'the count');
    PERFORM pg_temp.is(pg_temp.listed('{"task": "sought", "state": "dead_letter"}'), '3 2 1 0', 'the list');
END $$;
ROLLBACK;
