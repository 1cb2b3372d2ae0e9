-- A part of a payload that jsonb refuses does not keep its other members from matching.
BEGIN;
\ir ../lib/ack.sql
\ir ../lib/unordered.sql
\ir ../lib/refusal.sql
\ir ../lib/enqueue.sql
\ir ../lib/job_search.sql
DO $$
DECLARE
    v_odd text;
    v_match text;
    q text;
BEGIN
    FOREACH v_odd IN ARRAY ARRAY['"a\u0000b"', '{"\u0000": "\\\u0000\""}', '1e999999', '-1.5E-999999', repeat('9', 140000),
        '["\u0000", 1e999999, true, "]"]'] LOOP
        q := md5(v_odd);
        PERFORM queen.define_job_queue_v1(q, '{}');
        PERFORM queen.enqueue_many_v1(q, array_fill(format(
            '{"task": "shop.mail", "kwargs": {"odd": %s, "user": 7, "text": "\\u0000 \"1e999999\""}}', v_odd)::json,
            '{2}'), '[{}, {"delayMs": 60000}]');
        FOREACH v_match IN ARRAY ARRAY['"match": {"kwargs": {"user": 7}}', '"match": {"kwargs": {"text": "\\u0000 \"1e999999\""}}',
            '"task": "shop.mail"', '"match": {"user": 7}, "parameters": {"shop.mail": {"names": [], "django": true}}'] LOOP
            PERFORM pg_temp.is(count(*), 2, left(v_odd, 30) || v_match)
            FROM pg_temp.found(format('{"queue": "%s", %s}', q, v_match)::jsonb);
        END LOOP;
        FOREACH v_match IN ARRAY ARRAY['"ab"', '"a\ufffdb"', 'null', '0'] LOOP
            PERFORM pg_temp.is(count(*), 0, v_match)
            FROM pg_temp.found(format('{"queue": "%s", "match": {"kwargs": {"odd": %s}}}', q, v_match)::jsonb);
        END LOOP;
        PERFORM pg_temp.is(json_array_length(queen.search_messages_v1(p_queue => q, p_match => '{"kwargs": {"user": 7}}') -> 'messages'), 1,
            'messages');
        PERFORM pg_temp.is((SELECT count(*) FROM queen.jobs j WHERE j.queue = q AND j.task = 'shop.mail'), 2, 'the name in the view');
        PERFORM queen.cancel_jobs_step_v1(jsonb_build_object('queue', q, 'state', s, 'match', '{"kwargs": {"user": 7}}'::jsonb))
        FROM unnest('{scheduled,pending}'::text[]) s;
        PERFORM pg_temp.is((SELECT string_agg(j.state, ' ') FROM queen.jobs j WHERE j.queue = q), 'canceled', 'canceled');
    END LOOP;

    -- A search can have less stack than the push had.
    PERFORM queen.enqueue_many_v1('deep',
        ARRAY[format('{"odd": %s%s, "user": 7}', repeat('[{"a":', 4000), '1' || repeat('}]', 4000))::json]);
    SET LOCAL max_stack_depth = '400kB';
    PERFORM pg_temp.is(queen.log_count_matching_jobs_v1('{"queue": "deep", "match": {"user": 7}}')::jsonb #>> '{counts,pending}', '1',
        'deep');
END $$;
ROLLBACK;
