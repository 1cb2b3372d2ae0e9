-- Runs on the schema of release 9 or later and stores the data that after.sql checks, in the same session. The programs sagas
-- and checks.sql store the canceled jobs of each client, and their hooks.

-- The jobs that this session has taken as a worker, by task and payload.
CREATE TEMP TABLE taken (task text, payload text, reference text, partition_id uuid, "offset" bigint, lease_id text, id text);

-- Takes the next job of a task.
CREATE FUNCTION pg_temp.take(p_task text) RETURNS taken LANGUAGE plpgsql AS $$
DECLARE
    r taken;
BEGIN
    SELECT p_task, m.payload #>> '{}', queen.reference_v1(p_task, m.partition, m.transaction_id, m."offset"), m.partition_id, m."offset",
        m.lease_id, m.transaction_id
    INTO STRICT r FROM queen.pop_v2(p_task, 1, p_lease_seconds => 3600) m;
    DELETE FROM taken t WHERE t.task = r.task AND t.payload = r.payload;
    INSERT INTO taken SELECT r.*;
    RETURN r;
END
$$;

-- Defines a task, and enqueues and takes a job whose payload is the task's name.
CREATE FUNCTION pg_temp.begin_job(p_task text, p_definition jsonb DEFAULT '{"jobs": {}}') RETURNS taken LANGUAGE sql AS $$
    SELECT queen.define_job_queue_v1(p_task, p_definition);
    SELECT count(*) FROM queen.enqueue_v2(p_task, to_json(p_task));
    SELECT pg_temp.take(p_task)
$$;

CREATE FUNCTION pg_temp.job(p_task text) RETURNS taken LANGUAGE sql AS $$
    SELECT * FROM taken t WHERE t.task = p_task AND t.payload = p_task
$$;

CREATE FUNCTION pg_temp.end_job(j taken, p_status text) RETURNS void LANGUAGE plpgsql AS $$
BEGIN
    ASSERT (SELECT success FROM queen.ack_v1(j.partition_id, ARRAY[j.id], j.lease_id, NULL, p_status)), 'the ack of ' || j.task;
END
$$;

CREATE FUNCTION pg_temp.step(j taken, p_name text, p_value json DEFAULT '1') RETURNS void LANGUAGE sql AS $$
    SELECT queen.record_result_v1(j.partition_id, j."offset", j.lease_id, p_name, p_value)
$$;

-- Records an error of a step that may be retried once, and returns whether it will be.
CREATE FUNCTION pg_temp.fail_step(j taken, p_name text) RETURNS boolean LANGUAGE sql AS $$
    SELECT (queen.log_record_result_v1(j.partition_id, j."offset", j.lease_id, p_name, 'null', 'declined', p_error_type => 'KeyError',
        p_may_retry => true, p_retry_limit => 1) ->> 'retry')::boolean
$$;

CREATE FUNCTION pg_temp.spawn(j taken, p_task text, p_payload json, p_options jsonb DEFAULT '{}') RETURNS void LANGUAGE sql AS $$
    SELECT queen.log_spawn_jobs_v1(j.partition_id, j."offset", j.lease_id, 'parts', 0, true, p_task, ARRAY[p_payload::text],
        jsonb_build_array(p_options), '{item}')
$$;

-- Postpones a job until the children of its spawn have ended.
CREATE FUNCTION pg_temp.await_children(j taken) RETURNS void LANGUAGE sql AS $$
    SELECT queen.log_await_entry_v1(j.partition_id, j."offset", j.lease_id, 'child_wait', 'parts');
    SELECT count(*) FROM queen.log_ack_v2(ARRAY[j.partition_id], '{__QUEUE_MODE__}', ARRAY[j.lease_id], '{1}', ARRAY[j.id], '{unstarted}',
        p_retry_after_ms => '{86400000}')
$$;

-- Runs the checks that would be due within a minute.
CREATE FUNCTION pg_temp.run_checks() RETURNS void LANGUAGE plpgsql AS $$
BEGIN
    SET CONSTRAINTS ALL IMMEDIATE; -- cancellations take effect at their commit
    SET CONSTRAINTS ALL DEFERRED;
    FOR i IN 1..3 LOOP
        UPDATE queen.job_checks SET due_at = now() WHERE due_at BETWEEN now() AND clock_timestamp() + interval '50 seconds';
        WHILE EXISTS (SELECT FROM queen.job_checks WHERE due_at <= now()) LOOP
            PERFORM queen.log_check_jobs_step_v1();
        END LOOP;
    END LOOP;
END
$$;

-- Its text is long enough to be compressed.
CREATE FUNCTION pg_temp.large() RETURNS json LANGUAGE sql AS $$ SELECT to_json(repeat('größer ', 2000)) $$;

-- The job of the task erring has a step with a result, one that has failed for good, and one that has failed once. The function of a
-- fourth has committed its transaction itself.
DO $$
DECLARE
    j taken := pg_temp.begin_job('erring');
BEGIN
    PERFORM pg_temp.step(j, 'large', pg_temp.large()), pg_temp.fail_step(j, 'twice'), pg_temp.fail_step(j, 'once');
    PERFORM pg_temp.end_job(j, 'retry');
    j := pg_temp.take('erring');
    PERFORM pg_temp.fail_step(j, 'twice'), queen.begin_step_v1(j.partition_id, j."offset", j.lease_id, 'committed');
    PERFORM pg_temp.end_job(j, 'retry');
END
$$;

-- The job of the task canceling has been canceled in its second step, and its worker still holds it.
SELECT queen.define_job_queue_v1('canceling.on_cancel', '{"jobs": {}}');
SELECT pg_temp.step(pg_temp.begin_job('canceling'), 'hotel');
SELECT count(*) FROM queen.cancel_job_v1((pg_temp.job('canceling')).reference);

-- The first job of the unique task followed has been canceled while it runs, and the second waits for its end.
SELECT count(*) FROM queen.cancel_job_v1((pg_temp.begin_job('followed', '{"jobs": {"unique": true}}')).reference);
CREATE TEMP TABLE follower AS SELECT reference FROM queen.enqueue_v2('followed', '"followed"');

-- Each of the unique tasks chicken and egg has a job that waits for a child, which awaits the key of the other.
SELECT pg_temp.begin_job(task, '{"jobs": {"unique": true}}') FROM unnest('{chicken,egg}'::text[]) task;
SELECT pg_temp.spawn(pg_temp.job(task), other, to_json(other), '{"unique": true}')
FROM (VALUES ('chicken', 'egg'), ('egg', 'chicken')) v (task, other);
SELECT pg_temp.await_children(pg_temp.job(task)) FROM unnest('{chicken,egg}'::text[]) task;

-- Each of these parents has one child. That of collecting has completed with a large output, and those of rewound and redriven
-- are dead letters. These two parents have then failed, and the first has been rewound, which leaves its child caught.
DO $$
DECLARE
    v_task text;
    j taken;
    r_child taken;
BEGIN
    FOREACH v_task IN ARRAY '{collecting,rewound,redriven}'::text[] LOOP
        j := pg_temp.begin_job(v_task);
        PERFORM queen.define_job_queue_v1(v_task || ' child', '{"jobs": {}}'), pg_temp.step(j, 'first');
        PERFORM pg_temp.spawn(j, v_task || ' child', pg_temp.large());
        r_child := pg_temp.take(v_task || ' child');
        PERFORM queen.set_output_v1(r_child.partition_id, r_child."offset", r_child.lease_id, pg_temp.large()) WHERE v_task = 'collecting';
        PERFORM pg_temp.end_job(r_child, CASE v_task WHEN 'collecting' THEN 'completed' ELSE 'dlq' END), pg_temp.run_checks();
        PERFORM queen.log_await_entry_v1(j.partition_id, j."offset", j.lease_id, 'child_wait', 'parts');
        PERFORM queen.log_reopen_entry_v1(j.partition_id, j."offset", j.lease_id, 'child_wait', 'parts') WHERE v_task = 'redriven';
        PERFORM pg_temp.end_job(j, 'dlq') WHERE v_task <> 'collecting';
    END LOOP;
END
$$;

-- A job with a partition key has recorded its id, and a large job is delayed.
SELECT queen.define_job_queue_v1('keyed id', '{"jobs": {}}');
SELECT count(*) FROM queen.enqueue_v2('keyed id', '1', '{"transactionId": "order-7", "partition": "p"}');
SELECT count(*) FROM queen.enqueue_v2('keyed id', pg_temp.large(), '{"delayMs": 86400000}');

-- The job of the unique task started is running, and that of idle waits.
SELECT pg_temp.begin_job('started', '{"jobs": {"unique": true}}'), queen.define_job_queue_v1('idle', '{"jobs": {"unique": true}}');
SELECT count(*) FROM queen.enqueue_v2('idle', '"idle"');

-- The task sealed parent is encrypted, and its child is not.
SELECT pg_temp.begin_job('sealed parent'), queen.define_job_queue_v1('plain child', '{"jobs": {}}');
SELECT pg_temp.spawn(pg_temp.job('sealed parent'), 'plain child', '"plain child"');
SELECT pg_temp.take('plain child'), queen.configure_queue_v1('sealed parent', '{"encryptionEnabled": true}', 'merge');

-- An encrypted queue has been deleted.
SELECT queen.configure_queue_v1('formerly encrypted', '{"encryptionEnabled": true}');
SELECT queen.delete_queue_v1('formerly encrypted');

-- A dialog of the console has been applied.
SELECT queen.log_claim_receipt_v1('d1a10900-0000-4000-8000-000000000009', 0, NULL);
SELECT queen.log_record_receipt_v1('d1a10900-0000-4000-8000-000000000009', 0, 'done', '{"changed": 3}', NULL);

-- Leaves work that maintenance would soon do, and so is called when the last server has stopped: an output that a server must
-- encrypt, a child that is to be redriven with its parent, and duplicates of unique jobs that are decided after their commit. It
-- also rewinds a job, which needs pushes.
CREATE PROCEDURE pg_temp.interrupt9() LANGUAGE plpgsql AS $$
DECLARE
    r_child taken := pg_temp.job('plain child');
    v_is_paused boolean := queen._is_paused('maintenance_mode');
BEGIN
    PERFORM queen.set_output_v1(r_child.partition_id, r_child."offset", r_child.lease_id, '"secret"');
    PERFORM pg_temp.end_job(r_child, 'completed'), pg_temp.run_checks();
    PERFORM queen.set_maintenance_v1(p_push_paused => false);
    PERFORM queen.redrive_job_v1((pg_temp.job('rewound')).reference, 'parts'), queen.redrive_job_v1((pg_temp.job('redriven')).reference);
    PERFORM queen.set_maintenance_v1(p_push_paused => v_is_paused);
    COMMIT;
    SET TRANSACTION ISOLATION LEVEL REPEATABLE READ; -- in which a running job may have ended
    PERFORM FROM unnest('{started,idle}'::text[]) task, LATERAL queen.enqueue_v2(task, to_json(task));
END
$$;

CREATE FUNCTION pg_temp.snapshot9() RETURNS SETOF text LANGUAGE sql AS $$
    SELECT (r.reference, j.state, j.partition, j."offset", j.transaction_id, j.attempts)::text
    FROM (SELECT reference FROM taken UNION SELECT reference FROM follower) r, LATERAL queen.get_job_v2(r.reference) j
    UNION ALL
    SELECT (t.task, e.n, e.entry ->> 'kind', e.entry ->> 'name', e.entry ->> 'state', md5(e.entry ->> 'value'), e.entry ->> 'error',
        e.entry ->> 'errorType', e.entry ->> 'errors', e.entry ->> 'createdAt')::text
    FROM taken t, LATERAL json_array_elements(queen.get_journal_v1(t.reference) -> 'entries') WITH ORDINALITY e (entry, n)
    UNION ALL
    SELECT (t.queue, t.timer_key, t.key_role, t.unique_key, t.repeated_job)::text FROM queen.log_timers t WHERE t.key_role IS NOT NULL
    UNION ALL
    SELECT (r.dialog_id, r.step, r.state, r.outcome::text)::text FROM queen.console_receipts r
$$;
