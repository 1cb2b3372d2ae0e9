-- Runs on the schema of release 8 or later and stores the data that after.sql checks, in the same session. The programs steps
-- and checks.sql store jobs that are halfway through their steps.

-- The task identified has a job for each of these ids. In release 8, the same id counts separately in each priority and key.
SELECT queen.define_job_queue_v1('identified', '{"jobs": {}}');
CREATE TEMP TABLE identified AS
SELECT options, j.reference
FROM unnest(ARRAY['order-7', 'clé', repeat('long', 1000)]) id,
    unnest(ARRAY['{}', '{"priority": "high"}', '{"priority": "low"}', '{"partition": "p"}']::jsonb[]) scope,
    LATERAL jsonb_set(scope, '{transactionId}', to_jsonb(id)) options, LATERAL queen.enqueue_v2('identified', '1', options) j;

-- No worker has defined this task yet.
SELECT count(*) FROM queen.enqueue_v2('undefined', '1');

-- This task has a job from the time when it was encrypted. A server without the key has given that back.
SELECT queen.define_job_queue_v1('once encrypted', '{"jobs": {}}');
SELECT count(*) FROM queen.enqueue_v2('once encrypted', '1');
SELECT queen.configure_queue_v1('once encrypted', '{"encryptionEnabled": true}', 'merge');
SELECT queen.configure_queue_v1('once encrypted', '{"encryptionEnabled": false}', 'merge');
CREATE FUNCTION pg_temp.withhold() RETURNS integer[] LANGUAGE sql AS $$
    SELECT queen.log_withhold_jobs_v1(ARRAY[partition_id], ARRAY[lease_id], ARRAY["offset"], '{-1}', '__QUEUE_MODE__', NULL)
    FROM queen.pop_v2('once encrypted', 1)
$$;
SELECT pg_temp.withhold();

-- This task is encrypted, and its failure hook is not.
SELECT queen.define_job_queue_v1('hooked', '{"jobs": {}}'), queen.define_job_queue_v1('hooked.on_failure', '{"jobs": {}}');
SELECT queen.configure_queue_v1('hooked', '{"encryptionEnabled": true}', 'merge');

-- The second job was debounced while the first was running with the same unique key, and waits for its end.
SELECT queen.define_job_queue_v1('debounced', '{"jobs": {"unique": true}}');
CREATE TEMP TABLE debounced AS SELECT 1 AS i, reference FROM queen.enqueue_v2('debounced', '1');
CREATE TEMP TABLE predecessor AS SELECT * FROM queen.pop_v2('debounced', 1, p_lease_seconds => 3600);
INSERT INTO debounced SELECT 2, reference FROM queen.enqueue_v2('debounced', '1', '{"debounceKey": "k", "delayMs": 1}');

-- The first four jobs of the task ended have completed, been postponed, been canceled and passed by a pop, and failed.
-- Of the last two, one was canceled and one has expired, and no pop has passed them.
SELECT queen.define_job_queue_v1('ended', '{"jobs": {}}');
CREATE TEMP TABLE ended AS
SELECT ending, j.reference FROM unnest('{completed,postponed,passed,dlq,canceled,expired}'::text[]) ending,
    LATERAL queen.enqueue_v2('ended', to_json(ending), jsonb_strip_nulls(jsonb_build_object(
        'partition', 'p', 'transactionId', ending, 'expiresAt', CASE ending WHEN 'expired' THEN '2001-02-03T00:00:00Z' END))) j;
SELECT count(*) FROM ended, LATERAL queen.cancel_job_v1(reference) WHERE ending IN ('passed', 'canceled');
DO $$
DECLARE
    m record;
BEGIN
    FOR i IN 1..3 LOOP
        SELECT * INTO STRICT m FROM queen.pop_v1('ended');
        IF m.transaction_id = 'postponed' THEN
            PERFORM queen.log_ack_v2(ARRAY[m.partition_id], '{__QUEUE_MODE__}', ARRAY[m.lease_id], '{1}', '{postponed}', '{unstarted}',
                p_retry_after_ms => '{86400000}');
        ELSE
            PERFORM queen.ack_v1(m.partition_id, ARRAY[m.transaction_id], m.lease_id, NULL, m.transaction_id);
        END IF;
    END LOOP;
END
$$;

-- One step of retention has deleted the consumed messages of several partitions.
SELECT queen.configure_queue_v1('swept', '{"retentionEnabled": true, "completedRetentionSeconds": 3600}');
SELECT count(*) FROM unnest('{a,b,c,a,b,c}'::text[]) p, LATERAL queen.push_v1('swept', '1', p);
SELECT count(*) FROM unnest('{a,b,c}'::text[]) p, LATERAL queen.pop_v1('swept', 10, NULL, p, p_auto_ack => true);
SELECT queen.log_refresh_all_stats_v1(p_wait => true);
SELECT count(*)
FROM (SELECT q.id, array_agg(p.id) AS partitions FROM queen.queues q JOIN queen.log_partitions p ON p.queue_id = q.id
        WHERE q.name = 'swept' GROUP BY q.id) q,
    LATERAL queen.log_sweep_many_step_v1(1, q.id, q.partitions, p_now => now() + interval '2 hours');

-- The first job of the task repeated waits for a retry, and the second has completed.
SELECT queen.define_job_queue_v1('repeated', '{"jobs": {}}');
CREATE TEMP TABLE repeated AS SELECT 1 AS i, reference FROM queen.enqueue_v2('repeated', '1', '{"partition": "p"}');
SELECT count(*) FROM queen.pop_v1('repeated') m,
    LATERAL queen.nack_v1(m.partition_id, ARRAY[m.transaction_id], m.lease_id, p_retry_after_ms => 86400000);
SELECT pg_sleep(0.01);
INSERT INTO repeated SELECT 2, reference FROM queen.enqueue_v2('repeated', '2', '{"partition": "p"}');
SELECT count(*) FROM queen.pop_v1('repeated') m, LATERAL queen.ack_v1(m.partition_id, ARRAY[m.transaction_id], m.lease_id);

CREATE TEMP TABLE stored_by AS SELECT max(release) AS release FROM queen.schema_functions;

-- Another program reads each of these logs. A worker has defined a task on the first, and a producer on the second, which only
-- release 8 allows.
SELECT count(*) FROM unnest('{shared,shared without a worker,not shared}'::text[]) q, LATERAL queen.push_v1(q, '1', 'p');
SELECT count(*) FROM unnest('{shared,shared without a worker,not shared}'::text[]) q,
    LATERAL queen.pop_v1(q, 1, 'audit', p_subscription_mode => 'all', p_auto_ack => true);
SELECT queen.define_job_queue_v1('shared', '{"jobs": {"unique": true}}'), queen.ensure_job_queue_v1('shared without a worker', '{"jobs": {}}')
FROM stored_by WHERE release = 8;
SELECT queen.configure_queue_v1('only configured', '{"retryLimit": 7}');

-- The jobs 1, 2 and 3 of the task held have their unique keys. They are running, waiting and delayed.
SELECT queen.define_job_queue_v1('held', '{"jobs": {"unique": true}}');
CREATE TEMP TABLE held AS SELECT 1 AS i, reference FROM queen.enqueue_v2('held', '1');
CREATE TEMP TABLE holder AS SELECT * FROM queen.pop_v2('held', 1, p_lease_seconds => 3600);
INSERT INTO held SELECT 2, reference FROM queen.enqueue_v2('held', '2');
INSERT INTO held SELECT 3, reference FROM queen.enqueue_v2('held', '3', '{"delayMs": 86400000}');

-- The task keyed has two jobs for each of the keys that also name the partitions of jobs without a key.
SELECT queen.define_job_queue_v1('keyed', '{"ordered": true, "jobs": {"needsPartition": true}}');
CREATE TEMP TABLE keyed AS
SELECT payload, options, j.reference
FROM unnest('{Default,Default-2}'::text[]) key, generate_series(1, 2) i, concat(key, '/', i) payload,
    jsonb_build_object('partition', key, 'transactionId', payload) options, LATERAL queen.enqueue_v2('keyed', to_json(payload), options) j;

SELECT queen.define_job_queue_v1('delayed', '{"jobs": {}}');
CREATE TEMP TABLE delayed (reference text);

-- Leaves work that maintenance would soon do, and so is called when the last server has stopped: a cancellation that the statistics
-- lack, a seek to the second job of repeated that runs in steps, as among many partitions, and a due timer whose job has a signal.
-- Only release 8 can seek in a task.
CREATE PROCEDURE pg_temp.interrupt8() LANGUAGE plpgsql AS $$
BEGIN
    PERFORM queen.log_refresh_all_stats_v1(p_wait => true);
    PERFORM FROM queen.enqueue_v2('ended', '1', '{"delayMs": 86400000}') j, LATERAL queen.cancel_job_v1(j.reference);
    IF (SELECT release FROM stored_by) = 8 THEN
        PERFORM queen._begin_reset(p.queue_id, '__QUEUE_MODE__', s.created_at, NULL, p_keeps_started => true)
        FROM repeated r, LATERAL queen.get_job_v2(r.reference) j, queen.log_partitions p, queen.log_segments s
        WHERE r.i = 2 AND p.id = j.partition_id AND s.partition_id = p.id AND s.base_offset = j."offset";
        UPDATE queen.group_resets SET continued_at = now() - interval '1 minute';
    END IF;
    INSERT INTO delayed SELECT reference FROM queen.enqueue_v2('delayed', '1', '{"delayMs": 1}');
    PERFORM queen.signal_job_v1(reference, 'approved', '"early"') FROM delayed;
END
$$;

CREATE FUNCTION pg_temp.snapshot8() RETURNS SETOF text LANGUAGE sql AS $$
    SELECT (r.reference, j.state, j.partition, j."offset", j.transaction_id, j.attempts, j.expired)::text
    FROM (SELECT reference FROM identified UNION SELECT reference FROM debounced UNION SELECT reference FROM ended
        UNION SELECT reference FROM held UNION SELECT reference FROM keyed UNION SELECT reference FROM delayed) r,
        LATERAL queen.get_job_v2(r.reference) j
    UNION ALL
    SELECT (e ->> 'kind', e ->> 'name', e ->> 'value', e ->> 'createdAt')::text
    FROM delayed, LATERAL json_array_elements(queen.get_journal_v1(reference) -> 'entries') e
    UNION ALL
    SELECT (h.retention_type, h.messages_deleted, h.partition_ids)::text FROM queen.retention_history h WHERE h.partition_ids IS NOT NULL
    UNION ALL
    SELECT (t.consumer_group, t.consumed)::text FROM queen.group_totals t JOIN queen.queues q ON q.id = t.queue_id WHERE q.name = 'swept'
$$;
