-- Runs on the schema of release 4 or later and stores the data that after.sql checks, in the same session. The data of
-- Kafka clients is stored over their protocol, by kafka_test.go.

-- The queue signups has numbered partitions, which its keys select.
SELECT queen.configure_queue_v1('signups', '{"numberedPartitions": 4}');
CREATE TEMP TABLE numbered AS
SELECT key, p.partition
FROM (SELECT 'clé-' || i AS key FROM generate_series(1, 20) i) m, LATERAL queen.push_v1('signups', '0', p_key => key) p;

-- The feed of accounts has copied two messages. It was then paused, and is one message behind.
SELECT queen.configure_queue_v1('accounts-fed', '{"numberedPartitions": 1}');
SELECT queen.configure_queue_v1('accounts', '{"feedQueue": "accounts-fed"}');
SELECT count(*) FROM generate_series(1, 2) i, LATERAL queen.push_v1('accounts', to_json(i), 'anna', p_key => 'k' || i);
SELECT count(*) FROM queen.log_list_feeds_v1() f, LATERAL queen.log_feed_step_v1(f.queue_id);
SELECT queen.set_group_controls_v1('accounts', 'feed:accounts-fed', '{"paused": true}');
SELECT count(*) FROM queen.push_v1('accounts', '3', 'anna', p_key => 'k3');

-- Group worker has a partition of tasks in each state that a worker can leave behind:
--   live       leased by a worker with a name
--   dead       its message is a dead letter with a stack trace
--   split      its batch has failed as a whole
--   shared     its lease expires in a process that ran other handlers too
--   alone      likewise, but the worker had confirmed that nothing else was running
--   timed out  has failed once, with a stack trace, and its second lease expires after the handler's timeout
SELECT queen.configure_queue_v1('tasks', '{"maxDeliveries": 1, "retryLimit": 1, "deadLetterQueue": true}');
SELECT count(*) FROM unnest('{live,dead,split,split,shared,alone,timed out}'::text[]) n,
    LATERAL queen.push_v1('tasks', to_json(n), n);
SELECT count(*) FROM queen.log_subscribe_v1('tasks', 'worker', 'all');
SELECT count(*) FROM queen.pop_v1('tasks', 1, 'worker', 'dead') m,
    LATERAL queen.nack_v1(m.partition_id, ARRAY[m.transaction_id], m.lease_id, 'worker', 'dlq', p_stack => 'in "é"');
SELECT count(*) FROM queen.pop_v1('tasks', 1, 'worker', 'timed out') m,
    LATERAL queen.nack_v1(m.partition_id, ARRAY[m.transaction_id], m.lease_id, 'worker', p_stack => 'in the first');

CREATE FUNCTION pg_temp.claim_task(p_partition text, p_seconds integer)
RETURNS TABLE (partition_id uuid, transaction_id text, lease_id text, lease_expires_at timestamptz, handling text)
LANGUAGE sql AS $$
    SELECT DISTINCT r.partition_id, r.transaction_id, c.lease_id, c.lease_expires_at, c.handling
    FROM queen.read_v1('tasks', p_partition, 0, 1) r,
        LATERAL queen.log_claim_v1('tasks', 'worker', ARRAY[r.partition_id], p_lease_mode => 'separate',
            p_lease_seconds => p_seconds, p_workers => '{host:17}', p_isolate_crashes => true) c
$$;
SELECT count(*) FROM pg_temp.claim_task('live', 3600);
SELECT count(*) FROM pg_temp.claim_task('split', 3600) c,
    LATERAL queen.ack_v1(c.partition_id, ARRAY[c.transaction_id], c.lease_id, 'worker', 'split');
SELECT count(*) FROM pg_temp.claim_task('shared', 1);
SELECT count(*) FROM pg_temp.claim_task('alone', 2) c,
    LATERAL queen.log_extend_leases_v1(ARRAY[c.lease_id], 1, p_alone => true);
CREATE TEMP TABLE last_expiry AS
SELECT c.lease_expires_at + interval '1 second' AS at
FROM pg_temp.claim_task('timed out', 2) c,
    LATERAL queen.log_extend_leases_v1(ARRAY[c.lease_id], 1, p_timed_out => true);

-- Group metered has taken all three of its tokens, and has returned two that no pop has collected yet.
SELECT count(*) FROM queen.push_many_v1('calls', '{0,1,2,3,4,5}');
SELECT queen.set_group_controls_v1('calls', 'metered', '{"rateLimit": {"messages": 3, "perSeconds": 86400}}');
CREATE TEMP TABLE calls AS SELECT * FROM queen.pop_v1('calls', 3, 'metered');
SELECT count(*) FROM (SELECT * FROM calls WHERE "offset" = 0 OFFSET 0) m,
    LATERAL queen.nack_v1(m.partition_id, ARRAY[m.transaction_id], m.lease_id, 'metered', 'dlq',
        p_unstarted_ids => ARRAY(SELECT transaction_id FROM calls WHERE "offset" > 0 ORDER BY "offset"));

-- Group poller was deleted after it had consumed the only message of notices.
SELECT count(*) FROM queen.push_v1('notices', '"consumed"');
SELECT count(*) FROM queen.pop_v1('notices', 1, 'poller', p_auto_ack => true);
SELECT queen.delete_consumer_group_v1('poller', 'notices');

CREATE FUNCTION pg_temp.snapshot4() RETURNS SETOF text LANGUAGE sql AS $$
    SELECT (name, numbered_partitions, feed_queue, kafka_settings)::text FROM queen.queues
    UNION ALL
    SELECT (id, queen.get_dead_letter_stack_v1(id))::text FROM queen.log_dlq
$$;
