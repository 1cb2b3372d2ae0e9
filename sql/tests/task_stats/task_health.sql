-- The list of tasks, the metrics, the doctor and the state of the group agree on each situation, and a healthy task raises nothing.
BEGIN;
\ir ../lib/ack.sql
\ir ../lib/unordered.sql
\ir ../lib/refusal.sql
\ir ../lib/enqueue.sql
\ir ../lib/journal.sql
-- The steps below apply to this task.
CREATE FUNCTION pg_temp.q() RETURNS text LANGUAGE sql AS $$ SELECT current_setting('test.task') $$;
CREATE FUNCTION pg_temp.add(p_jobs integer, p_key text DEFAULT 'k', p_payload json DEFAULT '1') RETURNS void LANGUAGE sql AS $$
    SELECT FROM queen.push_many_v2(pg_temp.q(), array_fill(p_payload, ARRAY[p_jobs]), array_fill(p_key, ARRAY[p_jobs]))
$$;
CREATE FUNCTION pg_temp.call(p_jobs integer, p_name text) RETURNS void LANGUAGE sql AS $$
    SELECT pg_temp.add(p_jobs, 'k', json_build_object('task', p_name, 'args', '[]'::json))
$$;
-- Delivers jobs, and ends their attempts with a status of an ack, or with postpone, or lets them run or hang.
CREATE FUNCTION pg_temp.work(p_jobs integer, p_end text) RETURNS void LANGUAGE plpgsql AS $$
DECLARE
    r record;
BEGIN
    FOR r IN
        SELECT p.partition_id, p.lease_id, array_agg(p.transaction_id) AS ids
        FROM queen.pop_v2(pg_temp.q(), p_jobs, p_lease_seconds => 18000) p GROUP BY 1, 2
    LOOP
        p_jobs := p_jobs - cardinality(r.ids);
        IF p_end IN ('run', 'hang') THEN
            PERFORM queen.log_extend_leases_v1(ARRAY[r.lease_id], p_timed_out => nullif(p_end = 'hang', false));
        ELSIF p_end = 'postpone' THEN
            PERFORM queen.log_ack_v2(ARRAY[r.partition_id], '{__QUEUE_MODE__}', ARRAY[r.lease_id], '{1}', ARRAY[id], '{unstarted}',
                p_retry_after_ms => '{14400000}')
            FROM unnest(r.ids) id;
        ELSIF p_end = 'completed' THEN
            PERFORM queen.ack_v1(r.partition_id, r.ids, r.lease_id);
        ELSE
            PERFORM queen.nack_v1(r.partition_id, r.ids, r.lease_id, NULL, p_end, p_error => 'refused on port ' || cardinality(r.ids),
                p_stack => 'in send');
        END IF;
    END LOOP;
    ASSERT p_jobs = 0, pg_temp.q() || ': too few jobs were ready';
END $$;
CREATE FUNCTION pg_temp.wait(p interval) RETURNS void LANGUAGE plpgsql AS $$
DECLARE
    v_ids uuid[] := ARRAY(SELECT x.id FROM queen.log_partitions x JOIN queen.queues q ON q.id = x.queue_id WHERE q.name = pg_temp.q());
BEGIN
    UPDATE queen.log_segments SET created_at = created_at - p WHERE partition_id = ANY (v_ids);
    UPDATE queen.log_partitions SET oldest_live_at = oldest_live_at - p WHERE id = ANY (v_ids);
    UPDATE queen.ended_attempts SET ended_at = ended_at - p WHERE outcomes[1].partition_id = ANY (v_ids);
    UPDATE queen.log_dlq SET failed_at = failed_at - p WHERE partition_id = ANY (v_ids);
    UPDATE queen.log_open_messages SET due_at = due_at - p, leased_at = leased_at - p, last_error_at = last_error_at - p,
        stalled_since = stalled_since - p
    WHERE partition_id = ANY (v_ids);
    UPDATE queen.log_consumers SET next_due = next_due - p, retry_at = retry_at - p, lease_acquired_at = lease_acquired_at - p,
        last_error_at = last_error_at - p, stalled_since = stalled_since - p
    WHERE partition_id = ANY (v_ids);
END $$;
CREATE FUNCTION pg_temp.fail_often() RETURNS void LANGUAGE sql AS $$
    SELECT count(pg_temp.wait('61 min')::text || pg_temp.work(1, 'failed')::text) FROM generate_series(1, 5)
$$;
CREATE FUNCTION pg_temp.poll() RETURNS void LANGUAGE sql AS $$
    SELECT count(pg_temp.work(1, 'postpone')::text || pg_temp.wait('4 h')::text) FROM generate_series(1, 5)
$$;
CREATE FUNCTION pg_temp.stop() RETURNS void LANGUAGE sql AS $$
    DELETE FROM queen.workers WHERE name = pg_temp.q();
    UPDATE queen.group_activity SET last_active_at = now() - interval '3 min'
    WHERE queue_id = (SELECT id FROM queen.queues WHERE name = pg_temp.q())
$$;
CREATE FUNCTION pg_temp.retry() RETURNS void LANGUAGE sql AS $$
    SELECT FROM queen.retry_job_v1(queen.list_newest_jobs_v1(jsonb_build_object('task', pg_temp.q()), 1) #>> '{jobs,0,reference}')
$$;
CREATE FUNCTION pg_temp.retry_all() RETURNS void LANGUAGE sql AS $$
    SELECT FROM queen.retry_jobs_step_v1(jsonb_build_object('queue', pg_temp.q()))
$$;
-- Runs a job each night, as a schedule would.
CREATE FUNCTION pg_temp.nights(p_nights integer, p_end text, p_name text DEFAULT NULL) RETURNS void LANGUAGE plpgsql AS $$
BEGIN
    FOR i IN 1 .. p_nights LOOP
        PERFORM CASE WHEN p_name IS NULL THEN pg_temp.add(1) ELSE pg_temp.call(1, p_name) END,
            pg_temp.work(1, p_end), pg_temp.wait('1 day');
    END LOOP;
END $$;
CREATE FUNCTION pg_temp.delete_letters(p_last_days integer) RETURNS void LANGUAGE sql AS $$
    SELECT FROM queen.delete_dead_letters_step_v1(pg_temp.q(), p_from => now() - p_last_days * interval '1 day 1 min')
$$;
CREATE FUNCTION pg_temp.expire(p_jobs integer) RETURNS void LANGUAGE sql AS $$
    SELECT FROM queen.enqueue_many_v1(pg_temp.q(), array_fill('1'::json, ARRAY[p_jobs]),
        '{"partition": "late", "expiresAt": "2020-01-01T00:00:00Z"}')
$$;
CREATE FUNCTION pg_temp.pause() RETURNS void LANGUAGE sql AS $$ SELECT FROM queen.pause_queue_v1(pg_temp.q()) $$;
-- Lets the next job set a hold of four hours, and completes it.
CREATE FUNCTION pg_temp.hold(p_hold text) RETURNS void LANGUAGE sql AS $$
    SELECT count(*) FROM queen.pop_v2(pg_temp.q(), 1) p, queen.hold_jobs_v1(p.partition_id, p.lease_id, p_hold, 14400000) h (until),
        queen.ack_v1(p.partition_id, ARRAY[p.transaction_id], CASE WHEN h.until IS NOT NULL THEN p.lease_id END)
$$;

CREATE TEMP TABLE situation (name text, state text, affected integer, definition jsonb, steps text);
INSERT INTO situation VALUES
    ('a long job', 'active', 0, '{}', $$add(1); work(1, 'run'); wait('2 h')$$),
    ('a long job ahead of its key', 'active', 0, '{"ordered": true}', $$add(3); work(1, 'run'); wait('30 min')$$),
    ('one retry', 'active', 0, '{}', $$add(1); work(1, 'failed'); wait('30 min')$$),
    ('one retry ahead of its key', 'active', 0, '{"ordered": true}', $$add(9); work(1, 'failed'); wait('30 min')$$),
    ('a retry that has just become due', 'active', 0, '{}', $$add(1); work(1, 'failed'); wait('61 min')$$),
    ('a key that is retried now', 'active', 0, '{"ordered": true}', $$add(1); work(1, 'failed'); wait('30 min'); retry()$$),
    ('keys that are retried now', 'active', 0, '{"ordered": true}', $$add(1); work(1, 'failed'); wait('30 min'); retry_all()$$),
    ('one bad job among good ones', 'active', 0, '{}', $$add(1); fail_often(); add(20); work(20, 'completed')$$),
    ('postponed jobs', 'active', 0, '{}', $$add(20); work(20, 'postpone'); wait('3 h')$$),
    ('postponed after a failure', 'active', 0, '{}', $$add(9); work(9, 'failed'); wait('61 min'); work(9, 'postpone')$$),
    ('a job that polls', 'active', 0, '{"ordered": true}', $$add(3); poll()$$),
    ('a job that polls again', 'active', 0, '{}', $$add(1); poll(); work(1, 'run')$$),
    ('a nightly task by day', 'idle', 0, '{}', $$add(1); work(1, 'completed'); wait('12 h'); stop()$$),
    ('postponed without a worker', 'active', 0, '{}', $$add(1); wait('2 days'); work(1, 'postpone'); wait('2 h'); stop()$$),
    ('a key is postponed without a worker', 'active', 0, '{"ordered": true}', $$add(3); work(1, 'postpone'); wait('2 h'); stop()$$),
    ('a back-off without a worker', 'active', 0, '{}', $$add(1); work(1, 'failed'); wait('30 min'); stop()$$),
    ('two bad nights', 'idle', 0, '{}', $$nights(1, 'completed'); nights(2, 'dlq')$$),
    ('bad nights that are over', 'idle', 0, '{}', $$nights(7, 'dlq'); nights(1, 'completed')$$),
    ('bad nights that are dealt with', 'idle', 0, '{}', $$nights(2, 'dlq'); nights(1, 'completed'); nights(3, 'dlq'); delete_letters(3)$$),
    ('a few jobs expire', 'idle', 0, '{}', $$add(200); work(200, 'completed'); expire(9)$$),
    ('an outage that is over', 'idle', 0, '{}', $$add(20); work(20, 'failed'); wait('61 min'); work(20, 'completed')$$),
    ('a pause', 'paused', 0, '{}', $$add(20); work(1, 'completed'); pause(); wait('1 h'); stop()$$),
    ('a hold', 'held', 0, '{}', $$add(20); hold('task'); wait('1 h')$$),
    ('a hold on a key', 'limited', 0, '{}', $$add(20); hold('key'); wait('1 h')$$),
    ('a backlog under a rate limit', 'limited', 0, '{"rateLimit": {"messages": 2, "perSeconds": 3600}}',
        $$add(50); work(2, 'completed'); wait('1 h')$$),
    ('a long job at the limit', 'limited', 0, '{"maxConcurrency": 1}', $$add(5); work(1, 'run'); wait('30 min')$$),
    ('slow failures before a backlog', 'failing', 44, '{}', $$add(50); work(6, 'failed'); wait('20 min')$$),
    ('all jobs wait for a retry', 'failing', 300, '{}', $$add(300); work(200, 'failed'); work(100, 'failed'); wait('30 min')$$),
    ('all jobs fail for good', 'failing', 8, '{"retryLimit": 0}', $$add(8); work(8, 'failed')$$),
    ('a nightly job keeps failing', 'failing', 1, '{}', $$add(1); fail_often(); wait('30 min')$$),
    ('every night fails for good', 'failing', 7, '{}', $$nights(1, 'completed'); nights(7, 'dlq')$$),
    ('every night fails for one Django task', 'failing', 3, '{}', $$nights(3, 'dlq', 'n.bad'); nights(1, 'completed', 'n.good')$$),
    ('a nightly job has used up its retries', 'failing', 1, '{"retryLimit": 4}', $$add(1); fail_often(); wait('12 h')$$),
    ('a busy task begins to fail', 'failing', 12, '{}', $$add(112); work(100, 'completed'); wait('2 min'); work(12, 'failed')$$),
    ('one of two Django tasks fails', 'failing', 6, '{}',
        $$call(30, 'a.good'); call(6, 'a.bad'); work(30, 'completed'); work(6, 'failed')$$),
    ('a handler outlives its timeout', 'stuck', 1, '{}', $$add(1); work(1, 'hang')$$),
    ('a bad job blocks its key', 'stuck', 4, '{"ordered": true}', $$add(4); fail_often(); add(20, 'other'); work(20, 'completed')$$),
    ('an endless job blocks its key', 'stuck', 3, '{"ordered": true}', $$add(3); work(1, 'run'); wait('2 h')$$),
    ('an endless job at the limit', 'stuck', 5, '{"maxConcurrency": 1}', $$add(5); work(1, 'run'); wait('2 h')$$),
    ('a hung handler before a backlog', 'stuck', 49, '{}', $$add(50); work(1, 'hang'); wait('20 min')$$),
    ('too few workers', 'late', 39, '{}', $$add(40); work(1, 'run'); wait('6 min')$$),
    ('a key that falls behind', 'late', 9, '{"ordered": true}', $$add(10); wait('6 min'); work(1, 'run')$$),
    ('most jobs expire', 'expiring', 352, '{}', $$add(43); work(43, 'completed'); expire(352)$$),
    ('every job expires', 'expiring', 3, '{}', $$expire(3); stop()$$),
    ('a postponed job is due', 'no_worker', 1, '{}', $$add(1); work(1, 'postpone'); wait('5 h'); stop()$$),
    ('never a worker', 'no_worker', 2, '{}', $$add(2); wait('2 days'); stop()$$),
    ('no worker', 'no_worker', 3, '{}', $$add(3); wait('6 min'); stop()$$);

DO $$
DECLARE
    s situation;
    v_step text;
    v jsonb;
BEGIN
    FOR s IN SELECT * FROM situation LOOP
        PERFORM set_config('test.task', s.name, true), queen.define_job_queue_v1(s.name, s.definition);
        PERFORM queen.configure_queue_v1(s.name, '{"retryBackoffMs": 3600000, "retryBackoffMaxMs": 3600000}', 'merge');
        PERFORM queen.log_report_worker_v1(gen_random_uuid(), s.name,
            jsonb_build_array(jsonb_build_object('queue', s.name, 'definition', s.definition, 'running', 0)), '[]', true, NULL);
        FOREACH v_step IN ARRAY string_to_array(s.steps, '; ') LOOP
            EXECUTE 'SELECT pg_temp.' || v_step;
        END LOOP;
    END LOOP;
    PERFORM queen.log_refresh_all_stats_v1(true);
    CREATE TEMP TABLE finding AS SELECT * FROM queen.doctor_v1(p_stuck_seconds => 60) d WHERE d.check_name NOT IN ('paused', 'old job');
    CREATE TEMP TABLE task AS
    SELECT * FROM jsonb_array_elements(queen.list_task_stats_v1(p_sort => 'health')::jsonb -> 'tasks') WITH ORDINALITY u (t, place);
    CREATE TEMP TABLE metric AS SELECT * FROM jsonb_array_elements(queen.list_task_health_v1()::jsonb) u (m);
    CREATE TEMP TABLE groups AS SELECT * FROM queen.group_status;
    FOR s IN SELECT * FROM situation LOOP
        v := jsonb_build_object('state', s.state, 'affectedJobs', s.affected);
        PERFORM pg_temp.is((SELECT (t -> 'health') - '{reason,delaySeconds}'::text[] FROM task WHERE t ->> 'queue' = s.name), v, s.name);
        ASSERT (SELECT m @> v AND m -> 'otherLagSeconds' = '0' FROM metric WHERE m ->> 'queue' = s.name), s.name;
        ASSERT (SELECT (t -> 'withoutWorker')::boolean FROM task WHERE t ->> 'queue' = s.name) = (s.state = 'no_worker'), s.name;
        IF s.affected = 0 THEN
            PERFORM pg_temp.is(ARRAY(SELECT f.finding FROM finding f WHERE f.object LIKE '%queue ' || s.name), '{}', s.name);
            ASSERT NOT EXISTS (SELECT FROM groups g WHERE g.queue = s.name AND g.group_state IN ('stuck', 'lagging')), s.name;
        ELSE
            PERFORM pg_temp.is(ARRAY(SELECT f.check_name FROM finding f WHERE f.severity = 'warning' AND f.object LIKE '%queue ' || s.name),
                '{task health}', s.name);
            ASSERT (SELECT f.finding LIKE s.state || ': ' || s.affected || ' job%' FROM finding f
                WHERE f.check_name = 'task health' AND f.object = 'queue ' || s.name), s.name;
        END IF;
        PERFORM pg_temp.is(jsonb_build_object('pending', c.pending, 'running', c.running, 'retrying', c.retrying + c.postponed,
            'canceled', c.canceled, 'completed', c.completed),
            queen.count_jobs_v1(s.name)::jsonb - '{scheduled,dead_letter}'::text[], s.name)
        FROM queen.task_counts c JOIN queen.queues q ON q.id = c.queue_id WHERE q.name = s.name;
    END LOOP;
    ASSERT ARRAY(SELECT (t #> '{health,affectedJobs}')::integer FROM task ORDER BY place)
        = ARRAY(SELECT affected FROM situation ORDER BY 1 DESC);
    v := queen.count_task_jobs_v1();
    ASSERT v @> '{"postponed": 31, "retrying": 333, "running": 10, "deadLetters": 30, "approximate": false}', v;

    ASSERT (SELECT t #>> '{health,reason}' LIKE 'a job has put the task on hold until 2% UTC' FROM task WHERE t ->> 'queue' = 'a hold');
    ASSERT (SELECT t #>> '{health,reason}' = '1 key is on hold' FROM task WHERE t ->> 'queue' = 'a hold on a key');

    -- A retrying job has its cause and its stack trace, and a postponed one says so.
    v := queen.list_task_errors_v1('all jobs wait for a retry');
    ASSERT v @> '{"sampled": 300, "causes": [{"signature": "refused on port <n>", "count": 300}]}', v;
    v := queen.describe_job_v1(v #>> '{causes,0,reference}');
    ASSERT v @> '{"stack": "in send", "maxAttempts": 13, "postponed": false}', v;
    v := queen.list_newest_jobs_v1('{"task": "postponed after a failure"}', 1) #> '{jobs,0}';
    ASSERT v @> '{"state": "retrying", "postponed": true}' AND queen.describe_job_v1(v ->> 'reference') ->> 'postponed' = 'true', v;

    -- Django's tasks have their own names.
    v := queen.list_task_stats_v1(p_search => 'A.BAD') #> '{tasks,0,functions}';
    ASSERT v @> '[{"name": "a.bad", "failingJobs": 6, "unfinished": {"retrying": 6}, "recent": {"retried": 6, "completed": 0}},
        {"name": "a.good", "failingJobs": 0, "recent": {"retried": 0, "completed": 30}}]', v;
    ASSERT EXISTS (SELECT FROM metric WHERE m @> '{"functions": [{"name": "a.good", "completed": 30}, {"name": "a.bad", "retried": 6}]}');
    ASSERT queen.list_task_errors_v1('one of two Django tasks fails') #>> '{causes,0,task}' = 'a.bad';
    PERFORM set_config('test.task', 'one of two Django tasks fails', true), pg_temp.call(1, 'a.worse'), pg_temp.work(1, 'dlq');
    ASSERT queen.summarize_dead_letters_v1(pg_temp.q()) #>> '{causes,0,functions}' = '["a.worse"]';

    -- Another group on the queue of a healthy task still lags.
    PERFORM queen.log_subscribe_v1('one retry', 'audit', 'all'), queen.log_refresh_all_stats_v1(true);
    ASSERT (SELECT g.group_state FROM queen.group_status g WHERE g.consumer_group = 'audit') = 'lagging';
    ASSERT queen.list_task_health_v1()::jsonb @? '$[*] ? (@.queue == "one retry" && @.otherLagSeconds > 900)';
END $$;

-- A task is failing if all children of a job fail for good, even if their parent continues and earlier children have completed.
DO $$
DECLARE
    v_completed integer;
    v_parent text;
BEGIN
    FOREACH v_completed IN ARRAY '{0,40}'::integer[] LOOP
        v_parent := 'parent after ' || v_completed;
        PERFORM set_config('test.task', 'child after ' || v_completed, true), pg_temp.start(v_parent);
        PERFORM pg_temp.spawn(v_parent, pg_temp.q(), ARRAY(SELECT generate_series(1, v_completed + 30)), '{"partition": "p"}');
        PERFORM pg_temp.await(v_parent, 'child_wait', 'parts');
        PERFORM pg_temp.work(v_completed, 'completed') WHERE v_completed > 0;
        PERFORM pg_temp.work(30, 'dlq'), pg_temp.run_checks(), pg_temp.is(pg_temp.take(v_parent), '0', 'woken');
        PERFORM pg_temp.await(v_parent, 'child_wait', 'parts'), pg_temp.end_job(v_parent, 0);
        PERFORM queen.log_refresh_all_stats_v1(true);
        PERFORM pg_temp.is((SELECT s.health FROM queen.task_status s WHERE s.task = pg_temp.q()), 'failing', pg_temp.q());
    END LOOP;
END $$;
ROLLBACK;
