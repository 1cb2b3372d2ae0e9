-- Runs on the schema of release 6 or later and stores the data that after.sql checks, in the same session. Unique keys,
-- expiry, progress, endings and failure hooks in each kind of queue are stored by job_option_cases_test.go.

-- Workers of the task ranked have had three definitions. An operator has retired the third, so the second is in force.
SELECT queen.define_job_queue_v1('ranked', jsonb_build_object('retryLimit', i), p_reports => true) FROM generate_series(1, 3) i;
SELECT queen.retire_definition_v1('ranked', 3);

-- An operator has set one option of the queue prepared, which no task has used yet.
SELECT queen.configure_queue_v1('prepared', '{"retryLimit": 3}');

-- The task periodic has two schedules. One is paused, and its job holds a unique key. A third belongs to a user.
CREATE TEMP TABLE periodic AS SELECT '{"schedules": [
    {"name": "cron", "cron": "0 6 29 2 *", "timezone": "Europe/Berlin", "payload": {"n": 1}, "unique": true,
        "priority": "high", "expiresMs": 86400000},
    {"name": "dropped", "cron": "0 7 29 2 *"}]}'::jsonb AS definition;
SELECT queen.define_job_queue_v1('periodic', definition, p_reports => true) FROM periodic;
SELECT count(*) FROM queen.set_schedule_v1('periodic', 'of a user', '0 8 29 2 *', '2');
SELECT count(*) FROM queen.pause_schedule_v1('periodic', 'cron');
SELECT count(*) FROM queen.fire_schedule_v1('periodic', 'cron');

-- Each of these jobs holds the default key of its payload, which does not depend on the spelling.
CREATE TEMP TABLE spellings AS
SELECT s.*, queen.enqueue_v1('spellings', s.stored::json, p_unique => true) AS reference
FROM (VALUES
    ('{"bb": 1.50, "c": [true, null], "a": {"y": 1, "x": 2}}', '{"a":{"x":2,"y":1},"c":[true,null],"bb":1.5}'),
    ('[100, 0.10, -0, 12345678901234567890]', '[1e2, 1e-1, 0.0, 12345678901234567890.0]'),
    ('"é/🙂 1.50\n"', '"\u00e9\/\ud83d\ude42 1.50\u000a"'),
    ('"\u0000\u0001\\u0000"', ' "\u0000\u0001\u005cu0000"'),
    ('null', ' null ')) s (stored, other);

-- The expiry of both jobs has passed, after the first had an attempt. The update stands for a day of waiting.
SELECT queen.define_job_queue_v1('codes');
CREATE TEMP TABLE codes AS
SELECT i, queen.enqueue_v1('codes', to_json(i), 'p', p_expires_at => now() + interval '1 day') AS reference
FROM generate_series(0, 1) i;
SELECT count(*) FROM queen.pop_v1('codes') m,
    LATERAL queen.nack_v1(m.partition_id, ARRAY[m.transaction_id], m.lease_id, p_retry_after_ms => 0);
UPDATE queen.log_cancellations SET expires_at = clock_timestamp()
WHERE partition_id IN (SELECT partition_id FROM queen.read_v1('codes', 'p'));

-- A worker has refused a job in each kind of queue, and still has its lease.
SELECT queen.define_job_queue_v1('refused'), queen.define_job_queue_v1('refused in order', '{"ordered": true}');
SELECT queen.enqueue_v1('refused', '1', 'p'), queen.enqueue_v1('refused in order', '1', 'p');
CREATE TEMP TABLE refused AS
SELECT m.*, queen.refuse_job_v1(m.partition_id, m."offset", m.lease_id, 'unknown field'), clock_timestamp() AS refused_at
FROM unnest('{refused,refused in order}'::text[]) q, LATERAL queen.pop_v1(q, p_lease_seconds => 3600) m;

-- The lease of a last attempt has expired, and its worker has promised to report if it is still alive.
SELECT queen.configure_queue_v1('awaited', '{"maxDeliveries": 1}');
SELECT count(*) FROM queen.push_v1('awaited', '1');
CREATE TEMP TABLE awaited AS SELECT * FROM queen.pop_v1('awaited');
SELECT count(*) FROM awaited, LATERAL queen.log_extend_leases_v1(ARRAY[lease_id], p_alone => true, p_alive => true);
UPDATE queen.log_consumers SET lease_expires_at = clock_timestamp() WHERE partition_id = (SELECT partition_id FROM awaited);

-- The task measured has completed a job whose result could not be stored, and has failed twice at another.
SELECT queen.define_job_queue_v1('measured', '{"retryLimit": 1}');
CREATE TEMP TABLE measured AS SELECT i, queen.enqueue_v1('measured', to_json(i), 'p') AS reference FROM generate_series(0, 1) i;
DO $$
DECLARE
    r record;
BEGIN
    SELECT * INTO STRICT r FROM queen.pop_v1('measured');
    PERFORM queen.set_output_v1(r.partition_id, r."offset", r.lease_id, 'null', p_error => 'too large');
    PERFORM queen.ack_lease_v1(r.lease_id);
    FOR i IN 1..2 LOOP
        SELECT * INTO STRICT r FROM queen.pop_v1('measured');
        PERFORM queen.nack_v1(r.partition_id, ARRAY[r.transaction_id], r.lease_id, p_retry_after_ms => 0);
    END LOOP;
END
$$;

-- Retention has deleted the only job of the task rare, and cleanup its partition.
SELECT queen.define_job_queue_v1('rare');
CREATE TEMP TABLE rare AS SELECT queen.enqueue_v1('rare', '1', 'p', 'report') AS reference;
DO $$
DECLARE
    r record;
BEGIN
    SELECT * INTO STRICT r FROM queen.pop_v1('rare');
    PERFORM queen.ack_lease_v1(r.lease_id);
    IF to_regproc('queen.log_retention_step_v1') IS NOT NULL THEN -- up to release 8
        PERFORM queen.log_retention_step_v1(r.partition_id, 'infinity') FROM generate_series(1, 2);
    ELSE
        PERFORM queen._retention_step(r.partition_id, 'infinity') FROM generate_series(1, 2);
    END IF;
    PERFORM queen.log_cleanup_partitions_step_v1(p_now => now() + interval '90 days');
    ASSERT json_array_length(queen.get_queue_v1('rare') -> 'partitions') = 0;
END
$$;

-- Another group has read the job of the task unstarted, which has never had a worker.
SELECT queen.ensure_job_queue_v1('unstarted');
SELECT queen.enqueue_v1('unstarted', '1', 'p');
CREATE TEMP TABLE unstarted AS SELECT * FROM queen.pop_v1('unstarted', 1, 'audit', p_auto_ack => true, p_subscription_mode => 'all');

CREATE FUNCTION pg_temp.snapshot6() RETURNS SETOF text LANGUAGE sql AS $$
    SELECT (q, d ->> 'number', d ->> 'state', d ->> 'definition', d ->> 'firstSeenAt', d ->> 'lastSeenAt')::text
    FROM unnest('{ranked,periodic}'::text[]) q, LATERAL json_array_elements(queen.list_definitions_v1(q) -> 'definitions') d
    UNION ALL
    SELECT (j.reference, j.state, j.attempts, j.worker, j.started_at, j.finished_at, j.output_error, j.expires_at, j.expired)::text
    FROM (TABLE codes UNION ALL TABLE measured) r, LATERAL queen.get_job_v2(r.reference) j
$$;
