-- A bulk action does to each matching job what the action on that job alone would do, leaves the others alone, and ends.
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
    v_step json;
    v_before timestamptz;
BEGIN
    -- Cancel, in every state.
    PERFORM queen.define_job_queue_v1('a', '{"retryBackoffMs": 3600000}'), pg_temp.enqueue('a', 0, pg_temp.times(7, '{"partition": "p", "unique": true}'));
    PERFORM pg_temp.enqueue('a', 7, pg_temp.times(3, '{"delayMs": 60000, "unique": true}')), pg_temp.take('a', 4);
    PERFORM pg_temp.end_job('a', 0), pg_temp.fail('a', 1, 'e', 'dlq'), pg_temp.fail('a', 2, 'e');
    PERFORM queen.define_job_queue_v1('other', '{}'), pg_temp.enqueue('other', 0, '[{}, {"delayMs": 60000}]');
    PERFORM pg_temp.is(pg_temp.bulk('cancel', '{"task": "a"}', p_dry_run => true), '8 0 0 0', 'the preview');
    PERFORM pg_temp.is(pg_temp.bulk('cancel', '{"task": "a"}'), '8 8 1 0', 'the action');
    PERFORM pg_temp.is(pg_temp.job_states('a'), 'completed dead_letter canceled canceling' || repeat(' canceled', 6), 'canceled');
    PERFORM pg_temp.is(pg_temp.bulk('cancel', '{"task": "a"}'), '1 1 1 0', 'again, while a worker has one');
    PERFORM pg_temp.is(pg_temp.bulk('cancel', '{"all": true, "consumerGroup": "h", "state": "scheduled"}'), '0 0 0 0', 'h reads no queue');
    PERFORM pg_temp.is(pg_temp.job_states('other'), 'pending scheduled', 'another task');
    PERFORM pg_temp.is(((pg_temp.job('a', 2)).attempts, (pg_temp.job('a', 2)).last_error)::text, '(1,e)', 'its attempt');
    PERFORM pg_temp.fail('a', 3, 'e'), pg_temp.pass('1 day');
    PERFORM pg_temp.is(pg_temp.run_all('a'), '', 'nothing runs'), pg_temp.is((pg_temp.job('a', 3)).state, 'canceled', 'after its failure');
    PERFORM pg_temp.is((SELECT count(*) FROM queen.enqueue_many_v1('a', '{2,3,4,6,9}', '{"unique": true}') e WHERE e.duplicate), 0, 'keys are free');

    FOREACH q IN ARRAY '{"{}", "{\"ordered\": true}"}'::text[] LOOP
        f := jsonb_build_object('task', q);
        -- Only the matching jobs are canceled, before and after the first pop, and the others run in order.
        PERFORM queen.define_job_queue_v1(q, q::jsonb || '{"retryBackoffMs": 3600000}'), pg_temp.enqueue(q, 7, pg_temp.times(15));
        PERFORM pg_temp.is(pg_temp.bulk('cancel', f || '{"match": 8}'), '1 1 0 0', q), pg_temp.take(q, 1), pg_temp.fail(q, 7, 'down');
        PERFORM pg_temp.is(pg_temp.bulk('cancel', f || '{"error": "down"}'), '1 1 0 0', q);
        PERFORM pg_temp.is(pg_temp.bulk('cancel', f || '{"text": "1"}'), '11 11 0 0', q);
        PERFORM pg_temp.is(replace(pg_temp.run_all(q), '|', ' '), '9 20', q);

        -- A retry visits each job once, although it fails again at once.
        PERFORM pg_temp.enqueue(q, 30, '[{"partition": "x"}, {"partition": "y"}, {"partition": "z"}]'), pg_temp.take(q);
        PERFORM pg_temp.fail(q, n, 'error ' || n) FROM generate_series(30, 32) n;
        PERFORM pg_temp.is(pg_temp.bulk('retry', f || '{"error": "31"}'), '1 1 0 0', q), pg_temp.is(pg_temp.take(q), '31', q), pg_temp.fail(q, 31, 'e');
        PERFORM pg_temp.is(pg_temp.bulk('retry', f, 1, p_between => format(
            'SELECT pg_temp.fail(%1$L, n::integer, ''e'') FROM string_to_table(pg_temp.take(%1$L), '' '') n', q)), '3 3 0 0', q);
        PERFORM pg_temp.is(pg_temp.listed(f || '{"state": "retrying"}', 'attempts'), '2 3 2', q), pg_temp.is(pg_temp.bulk('cancel', f), '3 3 0 0', q);

        -- A redrive keeps the order, and ends although its jobs fail again.
        PERFORM pg_temp.enqueue(q, 40, pg_temp.times(3));
        PERFORM pg_temp.fail(q, pg_temp.take(q, 1)::integer, 'e', 'dlq') FROM generate_series(1, 3);
        PERFORM pg_temp.is(pg_temp.bulk('redrive', f, 1, p_between => format(
            'SELECT pg_temp.fail(%1$L, n::integer, ''e'', ''dlq'') FROM string_to_table(pg_temp.take(%1$L, 1), '' '') n', q)), '3 3 0 0', q);
        PERFORM pg_temp.is(pg_temp.bulk('redrive', f), '3 3 0 0', q), pg_temp.is(pg_temp.listed(f || '{"state": "pending"}'), '40 41 42', q);

        -- Jobs that arrive during an action stay. A seek brings back no message of a redriven job that was canceled.
        PERFORM pg_temp.is(pg_temp.bulk('cancel', f, 2, p_between => format('SELECT queen.enqueue_v1(%L, ''50'', ''p'')', q)), '3 3 0 0', q);
        PERFORM pg_temp.is((pg_temp.job(q, 41)).state, 'canceled', q), pg_temp.is(pg_temp.listed(f || '{"state": "pending"}'), '50 50', q);
        PERFORM queen.log_move_arrivals_step_v1(), pg_temp.old_seek(q, '2000-01-01');
        PERFORM pg_temp.is(pg_temp.listed(f || '{"state": "pending"}'), '9 20 50 50', q || ' after a seek');
    END LOOP;

    -- The time of a preview limits the action.
    v_step := queen.cancel_jobs_step_v1('{"task": "other"}', p_dry_run => true);
    PERFORM pg_temp.enqueue('other', 2, '[{}, {"delayMs": 60000}]');
    PERFORM queen.cancel_jobs_step_v1('{"task": "other"}', p_before => (v_step ->> 'before')::timestamptz);
    PERFORM pg_temp.is(pg_temp.job_states('other'), 'canceled canceled pending scheduled', 'later jobs');

    -- A dead letter whose key is held stays, and does not keep the action from reaching the others.
    PERFORM queen.define_job_queue_v1('keys', '{}'), pg_temp.enqueue('keys', 0, pg_temp.times(3, '{"partition": "p", "unique": true}')), pg_temp.take('keys');
    PERFORM pg_temp.fail('keys', n, 'e', 'dlq') FROM generate_series(0, 2) n;
    PERFORM queen.enqueue_many_v1('keys', '{0}', '{"unique": true}');
    PERFORM pg_temp.is(pg_temp.bulk('redrive', '{"task": "keys"}', 1), '3 2 0 1', 'a held key');
    ASSERT queen.redrive_jobs_step_v1('{"task": "keys"}') ->> 'reason' LIKE '%unique key%';

    -- A job that a seek has made pending again holds its key against its own dead letter.
    PERFORM queen.define_job_queue_v1('sought', '{}'), pg_temp.enqueue('sought', 0, '[{"partition": "p", "unique": true}]'), pg_temp.take('sought');
    PERFORM pg_temp.fail('sought', 0, 'e', 'dlq'), pg_temp.old_seek('sought', '2000-01-01');
    PERFORM pg_temp.is((SELECT string_agg(x.result, ' ') FROM queen.redrive_dead_letters_step_v1('sought') x), 'duplicate', 'after a seek');

    -- The jobs of other groups are their own, except before any group reads the queue.
    PERFORM pg_temp.push('log', 1), pg_temp.is(pg_temp.bulk('cancel', '{"queue": "log"}'), '1 1 0 0', 'no group');
    PERFORM queen.log_subscribe_v1('log', 'h', 'all');
    PERFORM pg_temp.push('log', 2), pg_temp.ack('log', pg_temp.lease('log', 1), '1d');
    PERFORM pg_temp.is(pg_temp.bulk('redrive', '{"queue": "log"}'), '1 1 0 0', 'one group');
    PERFORM pg_temp.is(pg_temp.listed('{"consumerGroup": "h", "state": "pending"}', 'offset'), '1 2', 'not redriven to h');
    PERFORM pg_temp.is(pg_temp.bulk('cancel', '{"all": true, "consumerGroup": "h"}'), '0 0 0 0', 'all means tasks');
    PERFORM pg_temp.is(pg_temp.bulk('cancel', '{"all": true, "match": {"n": 2}}'), '0 0 0 0', 'all with a field');
    PERFORM pg_temp.is(pg_temp.bulk('cancel', '{"queue": "log", "consumerGroup": "h"}'), '2 2 0 0', 'h');
    PERFORM pg_temp.is(pg_temp.listed('{"queue": "log", "state": "pending"}', 'offset'), '2 3', 'g'), pg_temp.is((pg_temp.job('other', 3)).state, 'scheduled', 'a timer');
    PERFORM pg_temp.enqueue('log', 0, '[{"delayMs": 60000}]');
    PERFORM pg_temp.is(pg_temp.bulk('cancel', '{"all": true, "consumerGroup": "h", "state": "scheduled"}'), '0 0 0 0', 'no timers of a log');
    PERFORM pg_temp.is(pg_temp.bulk('cancel', '{"queue": "log", "consumerGroup": "h", "state": "scheduled"}'), '1 1 0 0', 'the timers of h');

    -- The alert for a task whose workers have stopped ends when its jobs are canceled, also in partitions that they never saw.
    PERFORM queen.define_job_queue_v1('left', '{"ordered": true}'), pg_temp.enqueue('left', 0, '[{"partition": "x"}]'), pg_temp.run_all('left');
    PERFORM pg_temp.enqueue('left', 1, '[{"partition": "x"}, {"partition": "y"}, {"partition": "z"}, {"partition": "z"}, {"partition": "z"}]');
    UPDATE queen.group_activity SET last_active_at = now() - interval '1 hour';
    PERFORM pg_temp.bulk('cancel', '{"task": "left", "partition": "x"}'), pg_temp.bulk('cancel', '{"task": "left", "partition": "y"}');
    PERFORM pg_temp.bulk('cancel', '{"task": "left", "match": 3}'), queen.log_refresh_all_stats_v1();
    ASSERT queen.list_task_stats_v1('left')::jsonb @> '{"tasks": [{"pending": 2, "withoutWorker": true}]}', queen.list_task_stats_v1('left');
    PERFORM pg_temp.enqueue('left', 6, '[{"partition": "z"}]'), pg_temp.is(pg_temp.take('left', 1), '4', 'the next job'), pg_temp.end_job('left', 4);
    PERFORM pg_temp.bulk('cancel', '{"task": "left", "match": 6}'), pg_temp.bulk('cancel', '{"task": "left"}'), queen.log_refresh_all_stats_v1(true);
    ASSERT queen.list_task_stats_v1('left')::jsonb @> '{"tasks": [{"pending": 0}]}', queen.list_task_stats_v1('left');
    PERFORM pg_temp.is(pg_temp.job_states('left'), 'completed canceled canceled canceled completed canceled canceled', 'left');

    -- So does that of a task that never had a worker, which later runs only the other jobs.
    FOREACH q IN ARRAY '{"{}", "{\"ordered\": true, \"conflation\": true}"}'::text[] LOOP
        PERFORM queen.define_job_queue_v1('new' || q, q::jsonb);
        q := 'new' || q;
        PERFORM pg_temp.enqueue(q, 0, '[{"partition": "x"}, {"partition": "y"}]'), queen.log_refresh_all_stats_v1(true);
        ASSERT queen.list_task_stats_v1(q)::jsonb @> '{"tasks": [{"pending": 2, "withoutWorker": true}]}', queen.list_task_stats_v1(q);
        PERFORM queen.cancel_job_v1(e.reference) FROM enqueued e WHERE e.queue = q;
        ASSERT queen.list_task_stats_v1(q)::jsonb @> '{"tasks": [{"pending": 0, "lagSeconds": 0, "withoutWorker": false}]}', queen.list_task_stats_v1(q);
        PERFORM queen.enqueue_many_v1(q, array_fill('9'::json, '{1001}'), '{"partition": "z"}');
        PERFORM pg_temp.enqueue(q, 2, '[{"partition": "x"}, {"partition": "y"}]');
        PERFORM pg_temp.bulk('cancel', jsonb_build_object('task', q), 1000), queen.log_refresh_all_stats_v1(true);
        ASSERT queen.list_task_stats_v1(q)::jsonb @> '{"tasks": [{"pending": 0, "withoutWorker": false}]}', queen.list_task_stats_v1(q);
        PERFORM pg_temp.enqueue(q, 4, '[{"partition": "x"}]'), queen.log_refresh_all_stats_v1(true);
        ASSERT queen.list_task_stats_v1(q)::jsonb @> '{"tasks": [{"pending": 1, "withoutWorker": true}]}', queen.list_task_stats_v1(q);
        PERFORM pg_temp.is(pg_temp.run_all(q), '4', q);
    END LOOP;

    -- The workers' group can be named before it has subscribed, even if another group has.
    PERFORM queen.define_job_queue_v1('audited', '{}'), queen.log_subscribe_v1('audited', 'audit', 'all');
    PERFORM pg_temp.enqueue('audited', 0, pg_temp.times(2));
    PERFORM pg_temp.is((queen.cancel_job_v1((pg_temp.job('audited', 0)).reference, '__QUEUE_MODE__')).state, 'canceled', 'one job of queue mode');
    PERFORM pg_temp.is(pg_temp.bulk('cancel', '{"task": "audited", "consumerGroup": "__QUEUE_MODE__"}'), '1 1 0 0', 'queue mode');
    PERFORM pg_temp.is(pg_temp.listed('{"task": "audited", "consumerGroup": "audit", "state": "pending"}'), '0 1', 'the other group');

    -- A scheduled job is canceled although its timer fires before the action reaches it, unless it was enqueued later.
    FOREACH q IN ARRAY '{scheduled, "scheduled,pending", pending}'::text[] LOOP
        f := jsonb_build_object('task', q, 'state', q, 'text', '1');
        PERFORM queen.define_job_queue_v1(q, '{}');
        PERFORM pg_temp.enqueue(q, 10, '[{"delayMs": 1000000}, {"delayMs": 1000000, "transactionId": "a"}, {"delayMs": 1000000}]');
        PERFORM pg_temp.enqueue(q, 20, '[{"delayMs": 1000000}]');
        v_before := queen.cancel_jobs_step_v1(f, p_dry_run => true) ->> 'before';
        PERFORM pg_temp.enqueue(q, 13, '[{"delayMs": 1000000}, {}]'), pg_temp.pass('1 hour');
        PERFORM pg_temp.is(pg_temp.bulk('cancel', f, p_before => v_before), CASE q WHEN 'pending' THEN '0 0 0 0' ELSE '3 3 0 0' END, q);
        PERFORM pg_temp.is(pg_temp.job_states(q), repeat(CASE q WHEN 'pending' THEN 'pending ' ELSE 'canceled ' END, 3) || 'pending pending pending', q);
    END LOOP;
    PERFORM queen.schedule_v2('timers', '1', now() + interval '1 hour');
    PERFORM pg_temp.is(pg_temp.bulk('cancel', '{"queue": "timers"}'), '1 1 0 0', 'a queue that has only timers');

    -- One step redrives to many partitions, each in its order. Of the dead letters with one key, the first is redriven.
    PERFORM queen.define_job_queue_v1('wide', '{"ordered": true}');
    FOR i IN 0..5 LOOP
        PERFORM pg_temp.enqueue('wide', i, jsonb_build_array(jsonb_build_object('partition', 'p' || i % 3, 'uniqueKey', least(i, 4)::text)));
        PERFORM pg_temp.fail('wide', pg_temp.take('wide')::integer, 'e', 'dlq');
    END LOOP;
    ASSERT queen.redrive_jobs_step_v1('{"task": "wide"}')::jsonb @> '{"matched": 6, "changed": 5, "kept": 1, "next": null}';
    PERFORM pg_temp.is(pg_temp.listed('{"task": "wide", "state": "pending"}'), '0 3 1 4 2', 'redriven');
    PERFORM pg_temp.is(pg_temp.enqueue('wide', 6, '[{"uniqueKey": "2"}]') LIKE '6=%', true, 'a redriven job holds its key');
    PERFORM pg_temp.is(pg_temp.job_states('wide'), repeat('pending ', 5) || 'dead_letter pending', 'references follow');

    -- Another tenant has none of these jobs, and the text of an envelope is not that of its payload.
    ASSERT queen.cancel_jobs_step_v1('{"all": true}', p_tenant_id => gen_random_uuid())::jsonb @> '{"matched": 0, "next": null}';
    PERFORM queen.push_v1('sealed', '{"encrypted": "YWJj", "iv": "YQ==", "authTag": "YQ==", "kid": "k"}');
    PERFORM pg_temp.is(pg_temp.bulk('cancel', '{"queue": "sealed", "text": "YWJj"}'), '0 0 0 0', 'an envelope');

    ASSERT pg_temp.refusal($q$SELECT queen.cancel_jobs_step_v1('{"error": "e"}')$q$) LIKE 'QN400 queue %all%';
    ASSERT pg_temp.refusal($q$SELECT queen.retry_jobs_step_v1('{"all": true, "state": "canceled"}')$q$) = 'QN400 state state must be retrying or postponed';
    ASSERT pg_temp.refusal($q$SELECT queen.cancel_jobs_step_v1('{"queue": "log", "consumerGroup": "typo"}')$q$) LIKE 'QN404 consumerGroup %';
    PERFORM pg_temp.is((SELECT count(*) FROM queen.verify_v1()), 0, 'violations');
END $$;
ROLLBACK;
