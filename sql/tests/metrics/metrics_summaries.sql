-- log_purge_metrics_step_v1: idle hours are dropped, and old minutes are summarized.
BEGIN;

CREATE FUNCTION pg_temp.ago(p_days integer) RETURNS timestamptz LANGUAGE sql AS $$
    SELECT queen._bucket(now(), 360) - p_days * interval '24 hours'
$$;
CREATE FUNCTION pg_temp.maintain() RETURNS integer LANGUAGE plpgsql AS $$
BEGIN
    FOR i IN 1..200 LOOP
        IF (queen.log_purge_metrics_step_v1(90, 50)).done THEN
            RETURN i;
        END IF;
    END LOOP;
    RAISE 'the step does not finish';
END $$;
-- What users can read about the busy queue and the servers, in buckets of an hour.
CREATE FUNCTION pg_temp.readings(p_from timestamptz, p_to timestamptz) RETURNS jsonb LANGUAGE sql AS $$
    SELECT jsonb_build_object(
        'ops', queen.get_queue_ops_v1(p_from, p_to, 'busy'), 'lag', queen.get_queue_lag_v1(p_from, p_to, 'busy'),
        'waiting', queen.get_queue_parked_replicas_v1(p_from, p_to, 'busy'),
        'servers', queen.get_worker_metrics_v1(p_from, p_to) -> 'timeSeries',
        'system', queen.get_system_metrics_v1(p_from, p_to),
        'retention', queen.get_retention_series_v1(p_from, p_to, p_group_by => 'queue'))
$$;

DO $$
DECLARE
    v_from timestamptz := pg_temp.ago(10);
    v_before jsonb;
    v_recent jsonb;
    v_ops json;
BEGIN
    PERFORM queen.configure_queue_v1('busy'), queen.configure_queue_v1('idle');
    -- Two hours on each of three days. The busy queue has work in one minute of ten.
    CREATE TEMP TABLE minute AS
    SELECT d.at + i * interval '1 minute' AS at, i, (i % 10 = 3)::integer AS work
    FROM unnest(ARRAY[v_from, pg_temp.ago(3), queen._bucket(now(), 60) - interval '3 hours']) d (at), generate_series(0, 119) i;
    PERFORM queen._flush_queues(m.at, h, 0, jsonb_agg(jsonb_build_object('tenant_id', q.tenant_id, 'queue', q.name,
        'pop_empty', 1 + m.i % 3, 'parked', 0.5, 'pop_messages', w, 'push_requests', 2 * w, 'push_messages', 3 * w,
        'ack_requests', 4 * w, 'ack_success', 5 * w, 'ack_failed', 6 * w, 'transactions', 7 * w, 'lag_count', w,
        'lag_ms', w * m.i, 'max_lag_ms', w * m.i)))
    FROM minute m, unnest('{a,b}'::text[]) h, queen.queues q, LATERAL (SELECT m.work * (q.name = 'busy' AND h = 'a')::integer) x (w)
    GROUP BY m.at, h;
    UPDATE queen.queue_lag_metrics SET partitions_created = 8, partitions_deleted = 9;
    ASSERT (SELECT count(*) FROM queen.queue_lag_metrics) = 36 AND (SELECT count(*) FROM queen.queue_parked_replica) = 36,
        'only minutes with work have rows';
    ASSERT (SELECT count(*) FROM queen.idle_minutes) = 24, 'the others share one per hour, queue and server';
    v_ops := queen.get_queue_ops_v1(v_from + interval '58 minutes', v_from + interval '63 minutes');
    ASSERT (SELECT string_agg(concat_ws(':', s ->> 'queueName', s ->> 'popEmpty', s ->> 'parkedCount', s ->> 'pushMessages'), ' ')
        FROM json_array_elements(v_ops -> 'series') s) = 'busy:4:1:0 idle:4:1:0 busy:6:1:0 idle:6:1:0 busy:2:1:0 idle:2:1:0 '
        'busy:4:1:0 idle:4:1:0 busy:6:1:0 idle:6:1:0 busy:2:1:3 idle:2:1:0', 'each minute reads as it was flushed: ' || v_ops;
    ASSERT json_array_length(queen.get_queue_parked_replicas_v1(v_from, v_from + interval '59 minutes', 'idle') -> 'series') = 120;
    ASSERT json_array_length(queen.get_queue_lag_v1('-infinity', 'infinity', 'idle')) > 0, 'any range can be read';
    INSERT INTO queen.worker_metrics (flush_id, bucket_time, hostname, pid, push_request_count, pop_request_count,
        ack_request_count, push_message_count, pop_message_count, ack_message_count, ack_success_count, ack_failed_count,
        db_error_count, dlq_count, jobs_done, lag_count, avg_lag_ms, max_lag_ms, avg_event_loop_lag_ms,
        max_event_loop_lag_ms, avg_free_slots, min_free_slots, db_connections)
    SELECT gen_random_uuid(), m.at, h, 1, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, m.work, m.i, m.i, m.i, m.i, m.i, m.i, m.i
    FROM minute m, unnest('{a,b}'::text[]) h;
    INSERT INTO queen.system_metrics ("timestamp", hostname, port, pid, sample_count, metrics)
    SELECT m.at + interval '5 s', h, 1, 1, 60, jsonb_build_object('uptime_seconds', s, 'memory', jsonb_build_object('rss_bytes', s),
        'cpu', jsonb_build_object('user_us', s, 'system_us', s),
        'database', jsonb_build_object('pool_size', s, 'pool_idle', s, 'pool_active', s))
    FROM minute m, unnest('{a,b}'::text[]) h, jsonb_build_object('avg', m.i, 'min', m.i - 1, 'max', m.i + 1, 'last', m.i) s;
    INSERT INTO queen.retention_history (tenant_id, queue_id, partition_id, retention_type, messages_deleted, unread_deleted,
        bytes_deleted, rows_deleted, executed_at)
    SELECT q.tenant_id, q.id, gen_random_uuid(), t, 3, (m.i = 5 AND t = 'retention')::integer, 10, 2, m.at + interval '1 s'
    FROM minute m, queen.queues q, unnest('{retention,__partition_deleted__}'::text[]) t WHERE q.name = 'busy';
    v_before := pg_temp.readings(v_from, v_from + interval '48 hours');
    v_recent := pg_temp.readings(pg_temp.ago(3), pg_temp.ago(3) + interval '1 hour');

    WHILE (SELECT count(*) FROM queen.queue_lag_metrics) = 36 LOOP
        PERFORM queen.log_purge_metrics_step_v1(90, 5);
    END LOOP;
    v_ops := queen.get_queue_ops_v1(v_from + interval '1 minute', v_from + interval '59 minutes', 'busy');
    ASSERT (SELECT sum((s ->> 'pushMessages')::integer) FROM json_array_elements(v_ops -> 'series') s) = 18,
        'an hour that is partly merged loses nothing';
    ASSERT pg_temp.maintain() > 3, 'the work is divided into steps';
    ASSERT (SELECT count(*) FROM queen.idle_minutes m JOIN queen.queues q ON q.id = m.queue_id AND q.name = 'idle') = 4,
        'an idle queue keeps only its last day';
    ASSERT (SELECT count(*) FROM queen.queue_lag_metrics WHERE bucket_time < pg_temp.ago(9)) = 2, 'a row per hour';
    ASSERT (SELECT count(*) FROM queen.queue_parked_replica WHERE bucket_time < pg_temp.ago(9)) = 2
        AND (SELECT count(*) FROM queen.worker_metrics WHERE bucket_time < pg_temp.ago(9)) = 4
        AND (SELECT count(*) FROM queen.system_metrics WHERE "timestamp" < pg_temp.ago(9)) = 4, 'a row per hour and server';
    ASSERT (SELECT count(*) FROM queen.retention_history WHERE executed_at < pg_temp.ago(9)) < 24, 'a few rows per hour and rule';
    ASSERT (SELECT count(*) FROM queen.retention_history WHERE executed_at = v_from + interval '5 minutes 1 s' AND unread_deleted = 1) = 1,
        'a deletion of unread messages keeps its own row';
    ASSERT pg_temp.readings(v_from, v_from + interval '48 hours') = v_before,
        format('the hours read the same: %s, not %s', v_before, pg_temp.readings(v_from, v_from + interval '48 hours'));
    ASSERT pg_temp.readings(pg_temp.ago(3), pg_temp.ago(3) + interval '1 hour') = v_recent, 'the last week keeps its minutes';

    FOR i IN 1..2 LOOP
        PERFORM queen._flush_queues(queen._bucket(now(), 1), h, 0, jsonb_build_array(jsonb_build_object('queue', 'idle',
            'tenant_id', queen._tenant(NULL), 'pop_empty', 1, 'parked', 0.25, 'push_messages', (h = 'a')::integer)))
        FROM unnest('{a,b}'::text[]) h;
    END LOOP;
    ASSERT (SELECT (pop_empty, parked, push_messages) = (4, 1::float8, 2) FROM queen.list_queue_metrics_v1()),
        'a scrape adds up the flushes of busy and idle servers';

    v_ops := queen.get_queue_ops_v1(v_from + interval '20 minutes', v_from + interval '40 minutes', 'busy');
    ASSERT (v_ops ->> 'bucketMinutes', v_ops #>> '{series,0,pushMessages}', v_ops #>> '{series,0,parkedCount}') = ('60', '18', '1'),
        'a short range of summarized time is answered with its hour: ' || v_ops;
    ASSERT queen.get_status_v1(v_from + interval '20 minutes', v_from + interval '40 minutes') ->> 'bucketMinutes' = '60';

    DELETE FROM queen.maintenance_scans;
    PERFORM pg_temp.maintain();
    ASSERT pg_temp.readings(v_from, v_from + interval '48 hours') = v_before, 'a second pass changes nothing';
END $$;

DO $$
DECLARE
    v_hour timestamptz := pg_temp.ago(2);
    v_counts text;
BEGIN
    PERFORM queen.configure_queue_v1('growing'), queen.log_refresh_all_stats_v1();
    FOR i IN 0..3 LOOP
        UPDATE queen.stats SET child_count = CASE WHEN i < 2 THEN 10 ELSE 500 END WHERE stat_type = 'queue';
        PERFORM queen._flush_queues(v_hour + i * interval '1 minute', 'a', 0, jsonb_build_array(jsonb_build_object(
            'queue', 'growing', 'tenant_id', queen._tenant(NULL), 'pop_empty', 1, 'parked', 1, 'push_messages', (i = 2)::integer)));
    END LOOP;
    SELECT string_agg(concat_ws(':', s ->> 'partitionCount', s ->> 'popEmpty', s ->> 'parkedCount'), ' ') INTO v_counts
    FROM json_array_elements(queen.get_queue_ops_v1(v_hour, v_hour + interval '5 minutes', 'growing') -> 'series') s;
    ASSERT v_counts = '10:1:1 10:1:1 500:1:1 500:1:1', 'an idle minute has the partitions of that minute, got ' || v_counts;
    ASSERT json_array_length(queen.get_queue_parked_replicas_v1(v_hour, v_hour + interval '5 minutes', 'growing') -> 'series') = 4;
END $$;

ROLLBACK;
