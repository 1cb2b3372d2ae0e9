-- Every way in which a job can end is counted once, whether or not a worker runs, and a job waits only while it is due.
BEGIN;
\ir ../lib/ack.sql
\ir ../lib/unordered.sql
\ir ../lib/enqueue.sql
\ir ../lib/job_search.sql
-- Returns the totals that are not 0, after checking that the history, the list and the metrics agree on them.
CREATE FUNCTION pg_temp.endings(p_queue text) RETURNS text LANGUAGE plpgsql AS $$
DECLARE
    v jsonb;
BEGIN
    PERFORM queen.log_refresh_all_stats_v1(true);
    v := queen.get_task_history_v1(p_queue, 86400)::jsonb -> 'total';
    ASSERT queen.list_task_stats_v1(p_queue)::jsonb #> '{tasks,0,recent}' @> (v - '{completedPerSecond,retriedPerSecond,failedPerSecond}'::text[]);
    ASSERT queen.list_task_health_v1()::jsonb @> jsonb_build_array(jsonb_build_object('queue', p_queue,
        'canceled', v -> 'canceled', 'expired', v -> 'expired', 'deleted', v -> 'deleted'));
    RETURN concat((SELECT string_agg(v ->> k || ' ' || k, ', ') FROM unnest('{completed,failed,canceled,expired,deleted}'::text[]) k WHERE v -> k > '0'));
END $$;
CREATE FUNCTION pg_temp.cancel(p_queue text, p_jobs integer[]) RETURNS void LANGUAGE sql AS $$
    SELECT count(*) FROM (SELECT * FROM enqueued x WHERE x.queue = p_queue AND x.n = ANY (p_jobs) OFFSET 0) e, queen.cancel_job_v1(e.reference)
$$;
CREATE FUNCTION pg_temp.wanted(p_queue text) RETURNS bigint LANGUAGE sql AS $$
    SELECT queen.log_refresh_all_stats_v1(true, p_due_only => true);
    SELECT (m -> 'dueOrRunning')::bigint FROM jsonb_array_elements(queen.list_task_health_v1()::jsonb) m
    WHERE m ->> 'queue' = p_queue AND m -> 'dueOrRunning' = queen.list_task_stats_v1(p_queue)::jsonb #> '{tasks,0,dueOrRunning}'
$$;
SAVEPOINT empty;

DO $$
DECLARE
    c_expiring CONSTANT jsonb := '{"partition": "p", "expiresMs": 60000}';
    q text;
BEGIN
    FOREACH q IN ARRAY ARRAY['{}', '{"ordered": true}'] LOOP
        PERFORM queen.define_job_queue_v1(q, q::jsonb);
        PERFORM pg_temp.enqueue(q, 0, pg_temp.times(2, c_expiring)), pg_temp.run_all(q), pg_temp.enqueue(q, 2, pg_temp.times(1));
        PERFORM pg_temp.enqueue(q, 3, pg_temp.times(5, c_expiring) || pg_temp.times(2)), pg_temp.cancel(q, '{3,9}'), pg_temp.pass('2 min');
        PERFORM pg_temp.is(pg_temp.endings(q), '2 completed, 2 canceled, 4 expired', 'without a worker');
        PERFORM pg_temp.is(pg_temp.endings(q), '2 completed, 2 canceled, 4 expired', 'counted again');
        PERFORM pg_temp.enqueue(q, 10, pg_temp.times(3, c_expiring)), pg_temp.pass('2 min'), pg_temp.run_all(q);
        PERFORM pg_temp.is(pg_temp.endings(q), '4 completed, 2 canceled, 7 expired', 'after a worker has passed them');

        PERFORM pg_temp.enqueue(q, 20, pg_temp.times(1, c_expiring)), pg_temp.take(q), pg_temp.end_job(q, 20, 'failed'), pg_temp.pass('2 min');
        PERFORM pg_temp.is(pg_temp.endings(q), '4 completed, 2 canceled, 7 expired', 'a job that has started does not expire');
        PERFORM pg_temp.enqueue(q, 21, pg_temp.times(2, c_expiring) || pg_temp.times(2)), pg_temp.pass('2 min'), pg_temp.endings(q);
        PERFORM pg_temp.old_seek(q);
        PERFORM pg_temp.is(pg_temp.endings(q), '4 completed, 5 canceled, 9 expired', 'a seek');

        PERFORM pg_temp.enqueue(q, 30, pg_temp.times(6, '{"delayMs": 3600000}') || '{"delayMs": 1000, "expiresMs": 1000}'), pg_temp.cancel(q, '{30}');
        PERFORM pg_temp.pass('1 min'), pg_temp.bulk('cancel', jsonb_build_object('task', q));
        PERFORM pg_temp.is(pg_temp.endings(q), '4 completed, 11 canceled, 10 expired', 'delayed jobs');
        PERFORM pg_temp.enqueue(q, 40, pg_temp.times(3)), pg_temp.bulk('cancel', jsonb_build_object('task', q)), pg_temp.run_all(q);
        PERFORM pg_temp.is(pg_temp.endings(q), '4 completed, 14 canceled, 10 expired', 'a bulk cancellation');
        PERFORM pg_temp.enqueue(q, 50, pg_temp.times(1, c_expiring)), pg_temp.take(q), pg_temp.postpone(q), pg_temp.pass('2 min');
        PERFORM pg_temp.is(pg_temp.endings(q), '4 completed, 14 canceled, 11 expired', 'postponed past its expiry'), pg_temp.is(pg_temp.wanted(q), 0, q);
        PERFORM pg_temp.run_all(q), pg_temp.is(pg_temp.endings(q), '4 completed, 14 canceled, 11 expired', 'and passed');
    END LOOP;
    ASSERT queen.get_task_history_v1()::jsonb -> 'total' @> '{"canceled": 28, "expired": 22}' AND NOT EXISTS (SELECT FROM queen.task_endings);

    -- Expired jobs that disappear without an outcome do not hide later ones.
    PERFORM queen.define_job_queue_v1('t', '{}'), pg_temp.enqueue('t', 0, pg_temp.times(3, c_expiring)), pg_temp.pass('2 min'), pg_temp.endings('t');
    PERFORM queen._retention_step(pg_temp.partition_id('t'), queen._retention_rules('infinity'));
    PERFORM pg_temp.endings('t'), pg_temp.endings('t');
    PERFORM pg_temp.enqueue('t', 3, pg_temp.times(2, c_expiring)), pg_temp.pass('2 min'), pg_temp.run_all('t');
    PERFORM pg_temp.is(pg_temp.endings('t'), '5 expired', 'after retention');

    -- Retention deletes jobs that are completed, retrying and pending, which another group has not read.
    FOREACH q IN ARRAY ARRAY['{"retryLimit": 5}', '{"retryLimit": 5, "ordered": true}'] LOOP
        PERFORM queen.define_job_queue_v1(q, q::jsonb), queen.log_subscribe_v1(q, 'audit', 'all');
        PERFORM pg_temp.enqueue(q, 0, pg_temp.times(2)), pg_temp.run_all(q);
        PERFORM pg_temp.enqueue(q, 2, pg_temp.times(4)), pg_temp.take(q, 1), pg_temp.end_job(q, 2, 'failed');
        PERFORM queen._retention_step(pg_temp.partition_id(q), queen._retention_rules('infinity'), p_age_rule => 'max_wait_time_eviction');
        PERFORM pg_temp.pass('1 day'), pg_temp.run_all(q);
        PERFORM pg_temp.is(pg_temp.endings(q), '2 completed, 4 deleted', q);
        PERFORM pg_temp.enqueue(q, 6, pg_temp.times(1));
        PERFORM queen._retention_step(pg_temp.partition_id(q), queen._retention_rules('infinity'));
        PERFORM pg_temp.endings(q);
        PERFORM pg_temp.is(queen.list_task_stats_v1(q) #>> '{tasks,0,health,reason}', 'retention has deleted 5 unfinished jobs', q);
    END LOOP;

    -- A delayed job that cannot be stored fails for good.
    PERFORM queen.define_job_queue_v1('refused', '{}'), pg_temp.enqueue('refused', 0, '[{"delayMs": 1000}]');
    SET CONSTRAINTS ALL IMMEDIATE;
    ALTER TABLE queen.log_segments ADD CHECK (false) NOT VALID;
    PERFORM count(pg_temp.pass('1 day')) FROM generate_series(1, 20);
    PERFORM pg_temp.is(pg_temp.endings('refused'), '1 failed', 'a timer');
END $$;
ROLLBACK TO empty;

DO $$ -- after any operations, the totals are those of the jobs' statuses
DECLARE
    q text;
    v_jobs integer;
BEGIN
    PERFORM setseed(0.25);
    SET CONSTRAINTS ALL IMMEDIATE; -- as if each cancellation committed
    FOREACH q IN ARRAY ARRAY['{}', '{"ordered": true}'] LOOP
        PERFORM queen.define_job_queue_v1(q, q::jsonb);
        v_jobs := 0;
        FOR i IN 1 .. 100 LOOP
            CASE floor(random() * 9)
            WHEN 0, 1, 2 THEN
                PERFORM pg_temp.enqueue(q, v_jobs, pg_temp.times(2, jsonb_strip_nulls(jsonb_build_object('partition', 'p' || floor(random() * 2),
                    'expiresMs', CASE WHEN random() < 0.6 THEN 60000 END, 'delayMs', CASE WHEN random() < 0.2 THEN 60000 END))));
                v_jobs := v_jobs + 2;
            WHEN 3 THEN
                PERFORM pg_temp.cancel(q, ARRAY[v_jobs - ceil(random() * 6)::integer]);
            WHEN 4 THEN
                UPDATE queen.log_cancellations SET canceled_at = canceled_at - interval '1 day';
                UPDATE queen.log_outcomes SET finished_at = finished_at - interval '1 day';
                PERFORM pg_temp.pass('1 day');
            WHEN 5, 6 THEN
                DELETE FROM held;
                PERFORM pg_temp.take(q, 1);
                IF random() < 0.3 THEN
                    PERFORM pg_temp.postpone(q);
                ELSE
                    PERFORM pg_temp.end_job(q, h.n, (ARRAY['completed', 'failed', 'dlq'])[ceil(random() * 3)]) FROM held h;
                END IF;
            ELSE
                PERFORM pg_temp.is(pg_temp.endings(q), concat((
                    SELECT string_agg(s.jobs || ' ' || k, ', ' ORDER BY n)
                    FROM unnest('{completed,failed,canceled,expired}'::text[]) WITH ORDINALITY u (k, n) JOIN (
                        SELECT replace(w, 'dead_letter', 'failed') AS k, count(*) AS jobs FROM string_to_table(pg_temp.job_states(q), ' ') w GROUP BY 1
                    ) s USING (k))), q || ' in step ' || i);
            END CASE;
        END LOOP;
    END LOOP;
END $$;
ROLLBACK TO empty;

DO $$ -- waiting time
DECLARE
    q text;
    r record;
BEGIN
    FOREACH q IN ARRAY ARRAY['{}', '{"ordered": true}', '{"ordered": true, "conflation": true}', 'delayed'] LOOP
        PERFORM queen.define_job_queue_v1(q, replace(q, 'delayed', '{}')::jsonb), pg_temp.enqueue(q, 0, '[{"partition": "p"}, {"partition": "r"}]');
        IF q = 'delayed' THEN
            PERFORM queen.configure_queue_v1(q, '{"delayedProcessing": 172800}');
        ELSE
            FOR i IN 1 .. 2 LOOP -- the second postponement is seen by the same refresh as the completion
                PERFORM pg_temp.endings(q), pg_temp.take(q), pg_temp.postpone(q), pg_temp.pass('1 day');
                UPDATE queen.ended_attempts a SET outcomes = ARRAY(SELECT queen._postponement(o, o.started_at - interval '1 day') FROM unnest(a.outcomes) o);
            END LOOP;
        END IF;
        UPDATE queen.log_segments SET created_at = created_at - interval '2 days';
        PERFORM pg_temp.enqueue(q, 2, '[{"partition": "s"}]');
        UPDATE queen.log_segments SET created_at = created_at - interval '1 hour' - (q = 'delayed')::integer * interval '2 days'
        WHERE partition_id = pg_temp.partition_id(q, 's');
        PERFORM pg_temp.run_all(q), pg_temp.is(pg_temp.endings(q), '3 completed', q);
        SELECT * INTO r FROM queen.list_task_metrics_v1('{1000}') m WHERE m.queue = q;
        ASSERT r.waits = '{2,3}' AND r.wait_seconds BETWEEN 3600 AND 4600, format('only the third job of %s has waited: %s', q, r);
    END LOOP;
    ASSERT NOT EXISTS (SELECT FROM queen.task_postponements);
END $$;
ROLLBACK TO empty;

DO $$ -- the jobs that need a worker, in a task that is too large to be counted without a reason
BEGIN
    PERFORM queen.define_job_queue_v1('t', '{}'), pg_temp.enqueue('t', 0, pg_temp.times(30)), pg_temp.enqueue('t', 30, '[{"delayMs": 3600000}]');
    PERFORM pg_temp.is(pg_temp.wanted('t'), 30, 'pending'), pg_temp.take('t', 30), pg_temp.is(pg_temp.wanted('t'), 30, 'running');
    PERFORM pg_temp.postpone('t'), pg_temp.is(pg_temp.wanted('t'), 0, 'postponed');
    CREATE FUNCTION pg_temp.rest() RETURNS void LANGUAGE sql AS $f$
        UPDATE queen.group_activity SET last_active_at = now() - interval '1 hour';
        UPDATE queen.log_partitions SET last_write_at = now() - interval '1 hour';
        UPDATE queen.queue_changes SET changed_at = now() - interval '10 min';
        SELECT pg_temp.wanted('t') FROM generate_series(1, 2);
        UPDATE queen.stats SET open_messages = 500000 WHERE queue_id IS NOT NULL
    $f$;
    UPDATE queen.log_open_messages SET due_at = clock_timestamp() + interval '0.5 s' WHERE "offset" < 5;
    PERFORM pg_temp.rest(), pg_sleep_until(min(due_at)) FROM queen.log_open_messages;
    PERFORM pg_sleep(0.01), pg_temp.is(pg_temp.wanted('t'), 5, 'due again');
    PERFORM pg_temp.rest(), queen.retry_job_v1(reference) FROM enqueued WHERE n = 5;
    PERFORM pg_temp.is(pg_temp.wanted('t'), 6, 'one is retried early');
    PERFORM pg_temp.rest(), pg_temp.bulk('retry', '{"task": "t"}', 100), pg_temp.is(pg_temp.wanted('t'), 30, 'all are');
    PERFORM pg_temp.rest(), pg_temp.cancel('t', '{7}');
    SET CONSTRAINTS ALL IMMEDIATE;
    PERFORM pg_temp.is(pg_temp.wanted('t'), 29, 'one is canceled');
    PERFORM queen.pause_queue_v1('t'), pg_temp.is(pg_temp.wanted('t'), 0, 'paused');
END $$;
ROLLBACK;
