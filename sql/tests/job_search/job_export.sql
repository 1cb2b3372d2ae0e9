-- An export has every job of its states, and those of a key in the order in which they were enqueued.
BEGIN;
\ir ../lib/ack.sql
\ir ../lib/unordered.sql
\ir ../lib/enqueue.sql
\ir ../lib/job_search.sql
\ir ../lib/export.sql
CREATE FUNCTION pg_temp.payloads(p_task text, p_filter jsonb DEFAULT '{}') RETURNS text LANGUAGE sql AS $$
    SELECT coalesce(string_agg(j ->> 'payload', ' '), '') FROM pg_temp.exported('jobs', jsonb_build_object('task', p_task) || p_filter) j
$$;
DO $$
BEGIN
    PERFORM queen.define_job_queue_v1('t', '{"ordered": true}'), pg_temp.enqueue('t', 1, pg_temp.times(4)), pg_temp.run_all('t');
    PERFORM pg_temp.is(pg_temp.payloads('t'), '1 2 3 4', 'only completed jobs');
    PERFORM pg_temp.enqueue('t', 5, pg_temp.times(3));
    PERFORM queen.cancel_job_v1((pg_temp.job('t', 5)).reference);
    PERFORM pg_temp.take('t', 1), pg_temp.fail('t', 6, 'why', 'dlq');
    PERFORM pg_temp.is(pg_temp.payloads('t'), '1 2 3 4 5 6 7', 'all states');
    PERFORM pg_temp.is(pg_temp.payloads('t', '{"state": "canceled"}'), '5', 'canceled');
    PERFORM pg_temp.is(pg_temp.payloads('t', '{"state": "completed,canceled", "to": "2200-01-01Z"}'), '1 2 3 4 5', 'with an end');

    PERFORM queen.define_job_queue_v1('behind', '{"ordered": true}'), pg_temp.enqueue('behind', 1, pg_temp.times(3));
    PERFORM queen.cancel_job_v1((pg_temp.job('behind', 3)).reference);
    PERFORM pg_temp.is(pg_temp.payloads('behind', '{"state": "canceled"}'), '3', 'canceled behind pending jobs');

    -- A filter on the error finds a canceled job by its own error, and not by that of the job that has run after it.
    PERFORM queen.define_job_queue_v1('latest', '{"ordered": true, "conflation": true}'), pg_temp.enqueue('latest', 1, pg_temp.times(3));
    PERFORM queen.cancel_job_v1((pg_temp.job('latest', 2)).reference);
    PERFORM pg_temp.take('latest'), pg_temp.fail('latest', 3, 'why', 'dlq');
    PERFORM pg_temp.is(pg_temp.payloads('latest', '{"error": "why"}'), '1 3', 'replaced and canceled');

    PERFORM queen.define_job_queue_v1('pages', '{"ordered": true}');
    PERFORM queen.enqueue_many_v1('pages', ARRAY(SELECT to_json(generate_series(1, 600))), pg_temp.times(600));
    PERFORM pg_temp.take('pages', 550), pg_temp.end_job('pages', 550);
    PERFORM pg_temp.is(pg_temp.payloads('pages'), array_to_string(ARRAY(SELECT generate_series(1, 600)), ' '), 'several pages');
END $$;
ROLLBACK;
