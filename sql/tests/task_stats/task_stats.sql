-- The numbers of tasks count each attempt once, also those of workers that use SQL.
BEGIN;
CREATE FUNCTION pg_temp.task(p_queue text) RETURNS jsonb LANGUAGE plpgsql AS $$
BEGIN
    PERFORM queen.log_refresh_all_stats_v1(true);
    RETURN queen.list_task_stats_v1(p_queue)::jsonb #> '{tasks,0}';
END $$;
CREATE FUNCTION pg_temp.attempts(p_activity jsonb) RETURNS text LANGUAGE sql AS $$
    SELECT concat_ws(' ', p_activity -> 'completed', p_activity -> 'retried', p_activity -> 'failed')
$$;
SAVEPOINT empty;

DO $$ -- 100 jobs, of which job n runs for n seconds
DECLARE
    v jsonb;
    r record;
BEGIN
    PERFORM queen.define_job_queue_v1('t', '{}'), queen.enqueue_many_v1('t', array_fill('1'::json, '{100}'), '{"partition": "p"}');
    CREATE TEMP TABLE popped AS SELECT * FROM queen.pop_v2('t', 100);
    PERFORM queen.ack_lease_v1(l.lease_id, NULL) FROM (SELECT DISTINCT lease_id FROM popped) l;
    UPDATE queen.ended_attempts a SET outcomes = ARRAY(
        SELECT jsonb_populate_record(o, jsonb_build_object('started_at', a.ended_at - (o.last_offset + 1) * interval '1 s')) FROM unnest(a.outcomes) o);
    UPDATE queen.log_segments SET created_at = (SELECT min(ended_at) FROM queen.ended_attempts) - interval '130 s';
    v := pg_temp.task('t') -> 'recent';
    ASSERT pg_temp.attempts(v) = '100 0 0', v;
    ASSERT (v #> '{runSeconds,p50}')::numeric BETWEEN 49 AND 51 AND (v #> '{runSeconds,p99}')::numeric BETWEEN 98 AND 100, v;
    ASSERT (v #> '{waitSeconds,p50}')::numeric BETWEEN 75 AND 85, v; -- job n has waited 130 - n seconds
    ASSERT pg_temp.attempts(pg_temp.task('t') -> 'recent') = '100 0 0' AND NOT EXISTS (SELECT FROM queen.ended_attempts), 'once';
    FOR r IN SELECT queen.get_task_history_v1(q, s)::jsonb AS h FROM unnest(ARRAY['t', NULL]) q, unnest('{60,3600,86400}'::integer[]) s LOOP
        ASSERT pg_temp.attempts(r.h -> 'total') = '100 0 0' AND r.h #> '{total,runSeconds}' = v -> 'runSeconds', r.h -> 'total';
        ASSERT (SELECT sum((p -> 'completed')::integer) FROM jsonb_array_elements(r.h -> 'points') p) = 100;
    END LOOP;
    SELECT * INTO r FROM queen.list_task_metrics_v1('{1,10,50}');
    ASSERT (r.completed, r.runs, round(r.run_seconds), r.waits[4]) = (100::bigint, '{1,10,50,100}'::bigint[], 5050::float8, 100::bigint), r;
    ASSERT queen.list_task_stats_v1(p_tenant_id => gen_random_uuid()) ->> 'tasks' = '[]';
    ASSERT queen.get_task_history_v1(p_tenant_id => gen_random_uuid()) #>> '{total,completed}' = '0';
    PERFORM queen.delete_queue_v1('t'), queen._fold_attempts(now() + interval '32 days');
    ASSERT NOT EXISTS (SELECT FROM queen.task_history), 'all rows expire';
END $$;
ROLLBACK TO empty;

DO $$ -- jobs that one call completes keep their own worker, attempts, error and time
DECLARE
    v_id uuid;
    v jsonb;
BEGIN
    PERFORM queen.define_job_queue_v1('t', '{}'), queen.log_subscribe_v1('t', '__QUEUE_MODE__', 'all');
    PERFORM queen.push_many_v1('t', array_fill('1'::json, '{10}'), '{p}', ARRAY(SELECT i::text FROM generate_series(0, 9) i));
    v_id := (SELECT id FROM queen.log_partitions WHERE name = 'p');
    PERFORM queen.log_claim_v1('t', NULL, ARRAY[v_id], NULL, 10, 10, 'separate', p_workers => '{a,a,a,a,a,a,a,a,b,b}', p_unordered_batch => 1);
    UPDATE queen.log_open_messages SET leased_at = now() - CASE "offset" WHEN 9 THEN interval '40 s' ELSE interval '100 s' END,
        attempts = CASE "offset" WHEN 2 THEN 3 ELSE 1 END, last_error = CASE "offset" WHEN 4 THEN 'split' END;
    PERFORM queen.log_complete_v1(array_agg(v_id), array_agg(consumer_group), array_agg(lease_id), array_agg("offset"))
    FROM (SELECT * FROM queen.log_open_messages WHERE "offset" <> 6 ORDER BY "offset" DESC) m;
    v := (SELECT jsonb_agg(concat_ws(' ', j.state, j.attempts, j.last_error, j.worker, date_part('epoch', now() - j.started_at)) ORDER BY i)
        FROM generate_series(0, 9) i, queen.get_job_v2(queen.reference_v1('t', 'p', i::text, i)) j);
    ASSERT v = '["completed 1 a 100", "completed 1 a 100", "completed 3 a 100", "completed 1 a 100", "completed 1 split a 100",
        "completed 1 a 100", "running 1 a 100", "completed 1 a 100", "completed 1 b 100", "completed 1 b 40"]', v;
    ASSERT (SELECT count(*) FROM queen.log_outcomes) = 6, 'equal neighbors share a row';
    UPDATE queen.ended_attempts SET ended_at = now();
    PERFORM pg_temp.task('t');
    v := (SELECT jsonb_build_array(m.completed, m.runs, m.run_seconds, m.waits[3]) FROM queen.list_task_metrics_v1('{10,50}') m);
    ASSERT v = '[9, [0, 1, 9], 840, 8]', v;
END $$;
ROLLBACK TO empty;

DO $$ -- jobs of different partitions share no outcome, even if their offsets are consecutive
DECLARE
    v_ids uuid[];
BEGIN
    PERFORM queen.define_job_queue_v1('t', '{}'), queen.log_subscribe_v1('t', '__QUEUE_MODE__', 'all');
    PERFORM queen.push_many_v1('t', '{1,1,1,1}', '{p,p,q,q}');
    v_ids := ARRAY(SELECT id FROM queen.log_partitions WHERE name IN ('p', 'q') ORDER BY id);
    PERFORM queen.log_claim_v1('t', NULL, v_ids, NULL, 4, 4, 'separate', p_unordered_batch => 1);
    UPDATE queen.log_open_messages SET leased_at = now();
    PERFORM queen.log_complete_v1(array_agg(partition_id), array_agg(consumer_group), array_agg(lease_id), array_agg("offset"))
    FROM queen.log_open_messages WHERE partition_id = v_ids["offset" + 1];
    ASSERT ARRAY(SELECT partition_id FROM queen.log_outcomes ORDER BY 1) = v_ids;
END $$;
ROLLBACK TO empty;

DO $$ -- failures and crashes, in both kinds of queue; other groups and queues do not count
DECLARE
    q text;
    p record;
    v_status text;
BEGIN
    PERFORM queen.define_job_queue_v1('u', '{"retryBackoffMs": 0}'), queen.define_job_queue_v1('o', '{"retryBackoffMs": 0, "ordered": true}');
    FOREACH q IN ARRAY '{u,o,plain}'::text[] LOOP
        PERFORM queen.push_v2(q, '1', 'p');
        FOREACH v_status IN ARRAY '{failed,crash,completed,failed,dlq}'::text[] LOOP
            SELECT * INTO STRICT p FROM queen.pop_v2(q, 1);
            IF v_status = 'crash' THEN
                UPDATE queen.log_open_messages SET due_at = now() - interval '1 s' WHERE lease_id IS NOT NULL;
                UPDATE queen.log_consumers SET next_due = next_due - interval '1 day', lease_expires_at = lease_expires_at - interval '1 day';
            ELSE
                PERFORM queen.ack_v1(p.partition_id, ARRAY[p.transaction_id], p.lease_id, NULL, v_status);
            END IF;
            PERFORM queen.push_v2(q, '2', 'p') WHERE v_status = 'completed';
        END LOOP;
        PERFORM queen.pop_v2(q, 5, 'audit', p_auto_ack => true, p_subscription_mode => 'all');
        ASSERT pg_temp.attempts(pg_temp.task(q) -> 'recent') = CASE q WHEN 'plain' THEN '' ELSE '1 3 1' END, pg_temp.task(q);
    END LOOP;
    ASSERT (SELECT array_agg(m.waits[1] || ' ' || m.runs[1]) FROM queen.list_task_metrics_v1('{}') m) = '{2 1,2 1}', 'a job waits once';
    ASSERT pg_temp.attempts(queen.get_task_history_v1()::jsonb -> 'total') = '2 6 2';
    ASSERT queen.list_task_stats_v1(p_sort => 'failures', p_after => queen.list_task_stats_v1(p_sort => 'failures', p_limit => 1) ->> 'next')
        #>> '{tasks,0,queue}' = 'u';

    -- The doctor reports the dead letters of a task when they are old or many.
    ASSERT NOT EXISTS (SELECT FROM queen._doctor_dead_letters(NULL));
    UPDATE queen.log_dlq SET failed_at = failed_at - interval '31 days';
    ASSERT ARRAY(SELECT d.object FROM queen._doctor_dead_letters(NULL) d ORDER BY 1) = '{queue o,queue u}';
    EXECUTE (SELECT string_agg(d.statement, '') FROM queen._doctor_dead_letters(NULL) d);
    ASSERT NOT EXISTS (SELECT FROM queen._doctor_dead_letters(NULL));
    UPDATE queen.stats SET dead_letter_messages = 1000 WHERE stat_type = 'queue';
    ASSERT (SELECT count(*) FROM queen._doctor_dead_letters(NULL) d WHERE d.finding LIKE '%1000 dead letters%') = 2;
END $$;
ROLLBACK TO empty;

CREATE FUNCTION pg_temp.sum(p_points json, p_name text) RETURNS numeric LANGUAGE sql AS $$
    SELECT sum((p ->> p_name)::numeric) FROM json_array_elements(p_points) p
$$;
DO $$ -- a message counts as pushed once, whether a server reports it before or after the refresh, or never
DECLARE
    r record;
BEGIN
    PERFORM queen.define_job_queue_v1('t', '{}'), queen.log_refresh_all_stats_v1(true);
    -- As after the cleanup of a partition.
    INSERT INTO queen.used_offsets SELECT id, 1000 FROM queen.queues;
    FOR r IN SELECT * FROM (VALUES (3, true, 0, 3), (2, false, 2, 3), (0, true, 0, 5), (4, true, 0, 9), (0, false, 4, 9), (1, true, 0, 10))
        v (pushed, refresh, reported, total) LOOP
        PERFORM queen.enqueue_v1('t', '1') FROM generate_series(1, r.pushed);
        PERFORM queen.log_move_arrivals_step_v1();
        PERFORM queen.log_refresh_all_stats_v1(true) WHERE r.refresh;
        PERFORM queen.log_flush_metrics_v1(gen_random_uuid(), 'server ' || r.reported, 1, 1, jsonb_build_object('push_messages', r.reported), '{}',
            jsonb_build_array(jsonb_build_object('tenant_id', queen._tenant(NULL), 'queue', 't', 'push_messages', r.reported)));
        ASSERT (SELECT push_messages FROM queen.get_cluster_metrics_v1()) = r.total, r;
        ASSERT (SELECT sum(push_message_count) FROM queen.queue_lag_metrics) = r.total, r;
        ASSERT pg_temp.sum(queen.get_status_v1() -> 'throughput', 'ingested') = r.total, r;
        ASSERT pg_temp.sum(queen.get_worker_metrics_v1(p_to => clock_timestamp()) -> 'timeSeries', 'pushMessages') = r.total, r;
    END LOOP;
    ASSERT pg_temp.sum(queen.get_worker_metrics_v1(p_to => clock_timestamp(), p_hostname => 'server 4') -> 'timeSeries', 'pushMessages') = 4;
    ASSERT pg_temp.sum(queen.get_worker_metrics_v1(p_to => clock_timestamp(), p_hostname => 'server 0') -> 'timeSeries', 'pushMessages') = 0, 'it has stored none';
    PERFORM queen._merge_server_hour(h.at) FROM (SELECT DISTINCT queen._bucket(w.bucket_time, 60) FROM queen.worker_metrics w) h (at);
    ASSERT pg_temp.sum(queen.get_status_v1(now() - interval '2 hours') -> 'throughput', 'ingested') = 10, 'also in the summary of an hour';
END $$;
ROLLBACK TO empty;

DO $$ -- depth has the status's word for a job in its back-off
DECLARE
    v_ordered boolean;
    p record;
    v json;
BEGIN
    FOREACH v_ordered IN ARRAY '{f,t}'::boolean[] LOOP
        PERFORM queen.define_job_queue_v1(v_ordered::text, jsonb_build_object('ordered', v_ordered, 'retryBackoffMs', 600000));
        PERFORM queen.push_many_v2(v_ordered::text, '{1,2,3}', '{p,p,p}');
        SELECT * INTO p FROM queen.pop_v2(v_ordered::text, 1);
        ASSERT queen.log_queue_depth_v1(v_ordered::text) ->> 'retrying' = '0';
        PERFORM queen.ack_v1(p.partition_id, ARRAY[p.transaction_id], p.lease_id, NULL, 'failed');
        v := queen.log_queue_depth_v1(v_ordered::text);
        ASSERT concat_ws(' ', v -> 'pending', v -> 'ready', v -> 'retrying', v #> '{partitions,0,retrying}') = '3 2 1 1', v;
        ASSERT v ->> 'retrying' = queen.count_jobs_v1(v_ordered::text) ->> 'retrying';
        ASSERT v ->> 'ready' = queen.count_jobs_v1(v_ordered::text) ->> 'pending';
        ASSERT concat_ws(' ', v -> 'effectiveReady', v #> '{partitions,0,ready}') = '2 2', v;
        -- An autoscaler must start a worker for it when its back-off has ended.
        UPDATE queen.log_consumers SET retry_at = now() - interval '1 s' WHERE retry_at IS NOT NULL;
        UPDATE queen.log_open_messages SET due_at = now() - interval '1 s';
        v := queen.log_queue_depth_v1(v_ordered::text);
        ASSERT concat_ws(' ', v -> 'ready', v -> 'retrying') = '3 1', v;
    END LOOP;
END $$;
ROLLBACK;
