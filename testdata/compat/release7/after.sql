-- Runs after the upgrade and checks the data that before.sql stored.

-- Replaces the function of before.sql, because the private function that it calls now has other parameters.
CREATE OR REPLACE FUNCTION pg_temp.apply_retention(p_queue text) RETURNS void LANGUAGE plpgsql AS $$
BEGIN
    PERFORM queen._retention_step(m.partition_id, queen._retention_rules(p_completed_before => clock_timestamp() + interval '1 minute'))
    FROM queen.read_v1(p_queue, 'p', p_max_rows => 1) m, generate_series(1, 4);
END
$$;

-- Completes the jobs of a queue that are ready, one at a time, and returns their payloads in that order.
CREATE FUNCTION pg_temp.run_jobs(p_queue text, p_group text DEFAULT NULL) RETURNS text[] LANGUAGE plpgsql AS $$
DECLARE
    v_payloads text[] := '{}';
    m record;
BEGIN
    LOOP
        SELECT * INTO m FROM queen.pop_v1(p_queue, 1, p_group, p_subscription_mode => 'all');
        EXIT WHEN NOT FOUND;
        ASSERT (SELECT success FROM queen.ack_lease_v1(m.lease_id, p_group));
        v_payloads := v_payloads || (m.payload #>> '{}');
    END LOOP;
    RETURN v_payloads;
END
$$;

DO $$
DECLARE
    v_when text;
BEGIN
    FOREACH v_when IN ARRAY '{before a refresh,after a refresh}'::text[] LOOP
        ASSERT queen.count_task_jobs_v1('counted')::jsonb @> '{"pending": 2000, "running": 1, "retrying": 1, "postponed": 1,
            "scheduled": 1, "completed": 1, "canceled": 1, "deadLetters": 1}', 'the counts of a task ' || v_when;
        ASSERT queen.list_task_stats_v1('counted', p_seconds => 86400)::jsonb #> '{tasks,0,functions}' @> '[{"name": "shop.greet"},
            {"name": "shop.bill", "unfinished": {"retrying": 1, "postponed": 1}, "recent": {"completed": 1, "retried": 1, "failed": 1}}]',
            'the counts and history of a Django task ' || v_when;
        PERFORM queen.log_refresh_all_stats_v1(p_wait => true);
    END LOOP;
    ASSERT queen.list_task_health_v1()::jsonb
        @> '[{"queue": "counted", "functions": [{"name": "shop.bill", "completed": 1, "retried": 1, "failed": 1}]}]', 'the totals of a Django task';
    ASSERT queen.list_task_errors_v1('counted')::jsonb -> 'causes' @> '[{"task": "shop.bill", "lastError": "no route", "count": 1}]',
        'the errors of a task';
    ASSERT queen.list_newest_jobs_v1('{"queue": "counted", "state": "scheduled"}') #>> '{jobs,0,transactionId}' = 'scheduled',
        'a scheduled job is listed';
END
$$;

DO $$
DECLARE
    v_options jsonb;
BEGIN
    PERFORM queen.fire_schedule_v1('ruled', 'leap');
    ASSERT ARRAY(SELECT duplicate FROM queen.enqueue_many_v2('ruled', '{1,2,3,3}')) = '{t,t,f,t}', 'the task and its schedule are unique';
    ASSERT (SELECT count(*) FROM queen.enqueue_many_v2('ruled', '{1,2,3}') e, LATERAL queen.get_job_v2(e.reference) j
        WHERE j.expires_at BETWEEN now() + interval '23 hours' AND now() + interval '25 hours') = 3, 'their jobs expire';
    ASSERT ARRAY(SELECT headers ->> 'regent-priority' FROM queen.pop_v2('ruled', 10, p_max_partitions => 10)) = '{low,low}',
        'the enqueued jobs have the priority'; -- that of the schedule is still a timer

    FOREACH v_options IN ARRAY ARRAY['{"partition": "p"}', '{"uniqueKey": "k"}'] LOOP
        BEGIN
            PERFORM queen.enqueue_v2('computed', '1', v_options);
            ASSERT false, 'a job needs each key that the code of its task computes';
        EXCEPTION WHEN SQLSTATE 'QN400' THEN
        END;
    END LOOP;
    PERFORM queen.enqueue_v2('computed', '1', '{"partition": "p", "uniqueKey": "k"}');
END
$$;

DO $$
DECLARE
    r record;
BEGIN
    ASSERT ARRAY(SELECT t ->> 'queue' FROM json_array_elements(queen.list_task_stats_v1(p_search => 'by ') -> 'tasks') t ORDER BY 1)
        = ARRAY(SELECT queue FROM origins ORDER BY 1), 'the same queues belong to tasks';
    FOR r IN TABLE origins LOOP
        PERFORM pg_temp.apply_retention(r.queue);
        ASSERT pg_temp.run_jobs(r.queue) = '{1}', 'retention keeps a job for the task that was created ' || r.queue;
        ASSERT (SELECT finished_at IS NOT NULL FROM queen.get_job_v2(r.reference)), 'the task records endings: ' || r.queue;
    END LOOP;
END
$$;

DO $$
DECLARE
    r record;
BEGIN
    FOR r IN SELECT p.*, j.partition_id, j."offset" FROM placed p, LATERAL queen.get_job_v2(p.reference) j WHERE p.kind <> 'none' LOOP
        ASSERT (SELECT e.duplicate AND (j.partition_id, j."offset") = (r.partition_id, r."offset")
            FROM queen.enqueue_v2('placed', '0', r.options) e, LATERAL queen.get_job_v2(e.reference) j), 'a repeated id that is ' || r.kind;
        ASSERT EXISTS (
            SELECT FROM json_array_elements_text(queen.locate_jobs_v1(r.transaction_id, 'placed') -> 'references') l,
                LATERAL queen.get_job_v2(l) j
            WHERE (j.partition_id, j."offset") = (r.partition_id, r."offset")), 'a job is found by an id that is ' || r.kind;
    END LOOP;
    ASSERT pg_temp.run_jobs('placed') = ARRAY(SELECT priority FROM placed ORDER BY array_position('{high,normal,low}', priority)),
        'each job runs once, in the order of priorities';
    ASSERT (SELECT bool_and(j.state = 'completed') FROM placed p, LATERAL queen.get_job_v2(p.reference) j), 'each reference follows its job';
    ASSERT (SELECT bool_and(e.duplicate)
        FROM (SELECT array_agg('0'::json) AS payloads, jsonb_agg(options) AS options FROM placed WHERE kind <> 'none') p,
            LATERAL queen.enqueue_many_v2('placed', p.payloads, p.options) e), 'the ids of finished jobs, repeated in one call';

    ASSERT ARRAY(SELECT (queen.pop_v1('sequenced')).payload::text FROM generate_series(1, 5) ORDER BY 1) = '{2,3,4}',
        'the jobs from before the order are independent, and the later ones are not';
END
$$;

DO $$
DECLARE
    v_queue text;
BEGIN
    ASSERT (SELECT duplicate FROM queen.enqueue_v2('gaps', '0', '{"partition": "p", "transactionId": "job-4"}')),
        'the id of a removed job is still deduplicated';
    FOR v_queue IN SELECT DISTINCT queue FROM gaps LOOP
        PERFORM pg_temp.apply_retention(v_queue);
        ASSERT ARRAY(SELECT j.state FROM gaps g, LATERAL queen.get_job_v2(g.reference) j WHERE g.queue = v_queue ORDER BY g.i)
            = '{retrying,unknown,dead_letter,unknown,unknown,retrying,unknown,unknown,completed}', 'the states in ' || v_queue;
        ASSERT queen.count_jobs_v1(v_queue)::jsonb @> '{"pending": 0, "retrying": 2, "dead_letter": 1, "completed": 1}',
            'the counts of ' || v_queue;
        ASSERT pg_temp.run_jobs(v_queue, 'audit') = '{1,6,9}', 'a new group reads across ' || v_queue;

        PERFORM queen.retry_job_v1(reference) FROM gaps WHERE queue = v_queue AND i = 6;
        ASSERT pg_temp.run_jobs(v_queue) = '{6}', 'a job runs between ' || v_queue;
        PERFORM pg_temp.apply_retention(v_queue);
        ASSERT ARRAY(SELECT payload::text FROM queen.read_v1(v_queue, 'p')) = '{1,9}', 'retention returns to a job between ' || v_queue;

        PERFORM queen.retry_job_v1(reference) FROM gaps WHERE queue = v_queue AND i = 1;
        ASSERT pg_temp.run_jobs(v_queue) = '{1}', 'a job runs before ' || v_queue;
    END LOOP;
END
$$;

DO $$
BEGIN
    ASSERT (SELECT count(*) FROM stopped s, LATERAL queen.pop_v1(s.queue, p_partition => 'p')) = 2, 'a kill during a stop is no crash';

    PERFORM pg_temp.deploy('second', 'third', '{remaining}');
    ASSERT NOT EXISTS (SELECT FROM program p, LATERAL queen.list_schedules_v1(p.queue)), 'a successor ends the schedule of a removed task';
    PERFORM pg_temp.report('fourth', '{remaining,removed}');
    ASSERT (SELECT paused FROM queen.list_schedules_v1('removed')), 'an ended schedule returns with its pause';
END
$$;
