-- Runs on the schema of release 2 or later and stores the data that after.sql checks, in the same session.

-- Two timers have fired between ordinary messages, and group mailer has consumed the first of them.
SELECT count(*) FROM queen.push_v1('reminders', '"first"');
CREATE TEMP TABLE timers AS
SELECT t.* FROM generate_series(1, 2) i,
    LATERAL queen.schedule_v1('reminders', to_json('fired ' || i), '2020-01-01', 'fired-' || i) t;
SELECT count(*) FROM queen.log_fire_timers_step_v1();
SELECT count(*) FROM queen.push_v1('reminders', '"last"');
SELECT count(*) FROM queen.pop_v1('reminders', 2, 'mailer', p_auto_ack => true);

-- One timer became a dead letter, because its queue was encrypted after it had been scheduled.
SELECT count(*) FROM queen.schedule_v1('sealed', '"plaintext"', '2020-01-01');
CREATE FUNCTION pg_temp.encrypt_despite_timers(p_queue text) RETURNS void LANGUAGE plpgsql AS $$
BEGIN
    PERFORM queen.configure_queue_v1(p_queue, '{"encryptionEnabled": true}');
EXCEPTION WHEN SQLSTATE 'QN400' THEN -- from release 9 on
    PERFORM queen.configure_queue_v1(p_queue, '{}');
    UPDATE queen.queues SET encryption_enabled = true WHERE name = p_queue;
END
$$;
SELECT pg_temp.encrypt_despite_timers('sealed');
SELECT count(*) FROM queen.log_fire_timers_step_v1(p_max_attempts => 1);

INSERT INTO timers
SELECT t.* FROM generate_series(1, 2) i,
    LATERAL queen.schedule_v1('reminders', '{"n": 1.50}', now() + interval '1 day', 'pending-' || i, 'p', 'id-' || i) t;

SELECT count(*) FROM queen.kv_incr_v1('counters', 'visits', 40, 3600);
SELECT count(*) FROM queen.kv_incr_v1('counters', 'visits', 1);
SELECT count(*) FROM queen.set_kv_quota_v1(p_max_rows => 1000, p_max_timers => 500);

-- A stream query has state and is in the middle of a cycle.
SELECT count(*) FROM generate_series(1, 3) i, LATERAL queen.push_v1('takings', to_json(i), 'shop');
CREATE TEMP TABLE cycle AS
SELECT q.query_id, m.partition_id, m.lease_id
FROM queen.register_stream_query_v1('revenue', 'takings', 'v1', 'totals', p_state_idle_seconds => 86400) q,
    queen.pop_v1('takings', 1, 'revenue', p_lease_seconds => 3600) m;
SELECT queen.put_stream_state_v1(query_id, partition_id, key, value::json)
FROM cycle, (VALUES ('total', '40.50'), ('early', '{"windowEnd": 10}'), ('late', '{"windowEnd":  20}')) s (key, value);

-- In each partition of invoices, group retrying has failed once. The back-off lasts an hour in 'waiting' and has ended
-- in 'due'.
SELECT queen.configure_queue_v1('invoices',
    '{"retryLimit": 1, "retryBackoffMs": 3600000, "retryBackoffMaxMs": 7200000, "deadLetterQueue": true}');
SELECT count(*) FROM unnest('{waiting,due}'::text[]) n, LATERAL queen.push_v1('invoices', to_json(n), n);
SELECT count(*)
FROM (VALUES ('waiting', NULL), ('due', 1)) b (partition, delay),
    LATERAL queen.pop_v1('invoices', 1, 'retrying', b.partition) m,
    LATERAL queen.nack_v1(m.partition_id, ARRAY[m.transaction_id], m.lease_id, 'retrying', p_retry_after_ms => b.delay);

CREATE FUNCTION pg_temp.snapshot2() RETURNS SETOF text LANGUAGE sql AS $$
    SELECT (t.queue, t.timer_key, t.partition, t.deliver_at, t.transaction_id, t.message_id, t.payload, t.encrypted,
        t.producer_sub, t.attempts, t.created_at)::text
    FROM unnest('{reminders,secrets}'::text[]) q, LATERAL queen.list_timers_v1(q) l,
        LATERAL queen.get_timer_v1(q, l.timer_key) t
    UNION ALL
    SELECT (key, value, version, expires_at, updated_at)::text
    FROM unnest('{counters,queen-s3}'::text[]) n, LATERAL queen.kv_list_v1(n)
    UNION ALL
    SELECT (s.key, s.value, s.updated_at)::text FROM cycle, LATERAL queen.get_stream_state_v1(query_id, partition_id) s
    UNION ALL
    SELECT (query_id, name, source_queue, sink_queue, config_hash, state_idle_seconds)::text
    FROM queen.list_stream_queries_v1()
    UNION ALL
    SELECT (sink, queue, destination, archived_until, windows, records, bytes)::text FROM queen.sink_status
$$;
