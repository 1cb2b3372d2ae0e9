-- The installation that docs/operate/psql.md describes.
CREATE TABLE users (id integer PRIMARY KEY, name text);
INSERT INTO users VALUES (7, 'Ada'), (8, 'Ben');

SELECT queen.define_job_queue_v1('emails', '{"retryBackoffMs": 3600000, "jobs": {}}'), queen.define_job_queue_v1('exports', '{"jobs": {}}');
SELECT queen.enqueue_v2('emails', json_build_object('user', i, 'campaign', CASE WHEN i > 4 THEN 'spring' END),
    jsonb_build_object('transactionId', 'welcome-' || i))
FROM generate_series(1, 6) i ORDER BY i;
SELECT queen.ack_v1(p.partition_id, ARRAY[p.transaction_id], p.lease_id, NULL,
    CASE p.transaction_id WHEN 'welcome-1' THEN 'dlq' ELSE 'failed' END, p_error => 'connection refused')
FROM queen.pop_v2('emails', 6, p_max_partitions => 0) p;
SELECT queen.enqueue_v2('exports', '{"user": 7}');
SELECT queen.pop_v2('exports');
SELECT queen.log_report_worker_v1(gen_random_uuid(), 'web-1:4711',
    '[{"queue": "emails", "running": 0, "definition": {"retryBackoffMs": 3600000}}, {"queue": "exports", "running": 1, "definition": {}}]', '[]', false, NULL);

SELECT queen.push_v2('orders', json_build_object('order', i)) FROM generate_series(1, 3) i;
SELECT queen.pop_v2('orders', 3, 'billing', p_auto_ack => true, p_subscription_mode => 'all');
SELECT queen.pop_v2('orders', 1, 'analytics', p_auto_ack => true, p_subscription_mode => 'all');
SELECT queen.push_v2('rates', r::json, p_key => 'EUR') FROM unnest('{1.08,1.09}'::text[]) r;

-- A job with steps that waits for a signal.
SELECT queen.define_job_queue_v1('claims', '{"jobs": {}}'), queen.define_job_queue_v1('receipts', '{"jobs": {}}');
SELECT queen.enqueue_v2('claims', '5', '{"transactionId": "claim-5"}');
SELECT * FROM queen.pop_v2('claims') \gset
SELECT queen.record_result_v1(:'partition_id', :offset, :'lease_id', 'ask', 'null');
SELECT queen.log_spawn_jobs_v1(:'partition_id', :offset, :'lease_id', 'receipts', 0, true, 'receipts', '{1,2}', '[{}, {}]', '{1,2}');
SELECT queen.log_await_entry_v1(:'partition_id', :offset, :'lease_id', 'signal_wait', 'approved');
SELECT queen.log_ack_v2(ARRAY[:'partition_id'::uuid], '{__QUEUE_MODE__}', ARRAY[:'lease_id'], '{1}', '{claim-5}', '{unstarted}', p_retry_after_ms => '{3600000}');
CALL queen.run_maintenance_v1();
