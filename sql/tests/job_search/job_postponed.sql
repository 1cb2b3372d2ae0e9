-- The filter retrying selects failed and postponed jobs. Filters can select either, and an action says how many are postponed.
BEGIN;
\ir ../lib/ack.sql
\ir ../lib/unordered.sql
\ir ../lib/refusal.sql
\ir ../lib/enqueue.sql
\ir ../lib/job_search.sql
DO $$
DECLARE
    q text;
    f jsonb;
BEGIN
    FOREACH q IN ARRAY '{"{}", "{\"ordered\": true}", "{\"ordered\": true, \"conflation\": true}"}'::text[] LOOP
        f := jsonb_build_object('task', q);
        -- Job 1 is postponed after a failure, 2 is postponed, 3 has failed and 4 is pending.
        PERFORM queen.define_job_queue_v1(q, q::jsonb || '{"retryBackoffMs": 3600000}'), pg_temp.enqueue(q, 1, '[{"partition": "a"}]');
        PERFORM pg_temp.take(q), pg_temp.fail(q, 1, 'down'), queen.retry_jobs_step_v1(f), pg_temp.enqueue(q, 2, '[{"partition": "b"}]');
        PERFORM pg_temp.pass('1 s'), pg_temp.take(q), pg_temp.postpone(q), pg_temp.enqueue(q, 3, '[{"partition": "c"}]');
        PERFORM pg_temp.take(q), pg_temp.fail(q, 3, 'down'), pg_temp.enqueue(q, 4, '[{"partition": "d"}]');

        PERFORM pg_temp.is(pg_temp.listed(f || '{"state": "retrying"}'), '1 2 3', q);
        PERFORM pg_temp.is(pg_temp.listed(f || '{"state": "retrying,postponed", "excludePostponed": false}'), '1 2 3', q);
        PERFORM pg_temp.is(pg_temp.listed(f || '{"state": "postponed,pending"}'), '1 2 4', q);
        PERFORM pg_temp.is(pg_temp.listed(f || '{"state": "retrying", "excludePostponed": true}'), '3', q);
        PERFORM pg_temp.is(pg_temp.listed(f || '{"excludePostponed": true}'), '3 4', q);
        PERFORM pg_temp.is(pg_temp.listed(f || '{"state": "postponed", "error": "down"}'), '1', q);
        PERFORM pg_temp.is(concat_ws(' ', s ->> 'matched', s ->> 'postponed', s #>> '{queues,0,postponed}'), '3 2 2', q)
        FROM queen.retry_jobs_step_v1(f, p_dry_run => true) s;
        PERFORM pg_temp.is(concat_ws(' ', s ->> 'changed', s ->> 'postponed'), '1 0', q) FROM queen.retry_jobs_step_v1(f || '{"excludePostponed": true}') s;
        PERFORM pg_temp.is(concat_ws(' ', s ->> 'changed', s ->> 'postponed'), '2 2', q) FROM queen.cancel_jobs_step_v1(f || '{"state": "postponed"}') s;
        PERFORM pg_temp.is(pg_temp.job_states(q), 'canceled canceled retrying pending', q);
    END LOOP;
    PERFORM pg_temp.is(pg_temp.refusal(format('SELECT queen.%s(%L)', c.call, c.filter)), 'QN400 ' || c.want, c.filter) FROM (VALUES
        ('search_jobs_v1', '{"excludePostponed": "yes"}', 'excludePostponed excludePostponed must be true or false'),
        ('search_jobs_v1', '{"state": "postponed", "excludePostponed": true}', 'excludePostponed excludePostponed cannot be combined with the state postponed'),
        ('redrive_jobs_step_v1', '{"all": true, "state": "postponed"}', 'state state must be dead_letter')) c (call, filter, want);
END $$;
ROLLBACK;
