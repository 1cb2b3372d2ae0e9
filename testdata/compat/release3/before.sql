-- Runs on the schema of release 3 or later and stores the data that after.sql checks, in the same session.

-- Headers are on some messages of a segment, on a timer that has fired, on a pending one, on the dead letters of a
-- message and of a timer, and in a queue that maintenance then compacts.
SELECT count(*) FROM queen.push_many_v2('letters', '{1,2,3}',
    p_headers => ARRAY['{"n": "1", "text": "\"é\" \\ 🙂", "empty": ""}', NULL, '{"n": "3"}']::jsonb[]);
SELECT count(*) FROM queen.schedule_v2('letters', '4', '2020-01-01', p_headers => '{"timer": "fired"}');
SELECT count(*) FROM queen.schedule_v2('letters', '5', now() + interval '1 day', 'pending',
    p_headers => '{"timer": "pending"}');
SELECT count(*) FROM queen.schedule_v2('undeliverable', '6', '2020-01-01', p_headers => '{"timer": "failed"}');
SELECT pg_temp.encrypt_despite_timers('undeliverable');
SELECT count(*) FROM queen.log_fire_timers_step_v1(p_max_attempts => 1);
SELECT count(*) FROM queen.pop_v2('letters', 1, 'clerk') m,
    LATERAL queen.ack_v1(m.partition_id, ARRAY[m.transaction_id], m.lease_id, 'clerk', 'dlq', 'unreadable');

SELECT queen.configure_queue_v1('prices', '{"cleanupPolicy": "compact"}');
SELECT count(*) FROM queen.push_many_v2('prices', '{1,2}', p_keys => '{a,b}',
    p_headers => ARRAY['{"n": "1"}', '{"n": "2"}']::jsonb[]);
SELECT count(*) FROM queen.push_v2('prices', '3', p_key => 'a', p_headers => '{"n": "3"}');

-- Schedule ticks is due all the time, so the Go test can check that the upgrade loses and repeats none of its times.
CREATE TEMP TABLE ticks AS
SELECT next[1] AS first_at
FROM queen.set_schedule_v1('ticks', 'tick', '@every 1s', '1.50', p_headers => '{"of": "tick"}', p_catch_up => 'all');
SELECT count(*) FROM queen.set_schedule_v1('reports', 'leap', '15 30 2 29 feb *', '{"n":  1.50}', 'Europe/Berlin', 'p',
    '{"of": "leap"}', 'none');
SELECT count(*) FROM queen.set_schedule_v1('reports', 'paused', '0 6 * * mon,fri', 'null', 'Asia/Kathmandu',
    p_paused => true);

-- The queue halted is paused. On webhooks, one group is paused, one holds both of its slots, and one has used three
-- of its five tokens.
SELECT count(*) FROM queen.push_v1('halted', '"waiting"');
SELECT queen.pause_queue_v1('halted');
SELECT count(*) FROM generate_series(1, 8) i, LATERAL queen.push_v1('webhooks', to_json(i), 'p' || i);
SELECT queen.set_group_controls_v1('webhooks', 'paused', '{"paused": true}');
SELECT queen.set_group_controls_v1('webhooks', 'limited', '{"maxConcurrency": 2}');
SELECT queen.set_group_controls_v1('webhooks', 'metered', '{"rateLimit": {"messages": 5, "perSeconds": 86400}}');
CREATE TEMP TABLE slots AS
SELECT m.* FROM generate_series(1, 2) i, LATERAL queen.pop_v1('webhooks', 1, 'limited', 'p' || i, 3600) m;
SELECT count(*) FROM queen.pop_v1('webhooks', 3, 'metered', p_auto_ack => true, p_max_partitions => 3);

-- The queue thumbnails is spread by ids and keys. The queue profiles was spread when it received its only key.
SELECT queen.configure_queue_v1('thumbnails', '{"spreadPartitions": 4, "dedupWindowSeconds": 3600}');
CREATE TEMP TABLE spread AS
SELECT m.*, p.partition, p."offset"
FROM (SELECT 'id-' || i AS id, CASE WHEN i % 2 = 0 THEN 'clé-' || i END AS key FROM generate_series(1, 20) i) m,
    LATERAL queen.push_v2('thumbnails', '0', 'Default', m.id, m.key) p;
SELECT queen.configure_queue_v1('profiles', '{"spreadPartitions": 4, "cleanupPolicy": "compact"}');
SELECT count(*) FROM queen.push_v1('profiles', '"spread"', p_key => 'anna');
SELECT queen.configure_queue_v1('profiles', '{"spreadPartitions": 0}');

-- A message that group ledger has completed is replayed for group mail alone, between two that neither has read.
SELECT count(*) FROM queen.push_v2('payments', '"replayed"', p_transaction_id => 'original', p_headers => '{"a": "b"}');
SELECT count(*) FROM queen.pop_v1('payments', 1, 'ledger', p_auto_ack => true);
SELECT count(*) FROM queen.pop_v1('payments', 1, 'mail') m,
    LATERAL queen.ack_v1(m.partition_id, ARRAY[m.transaction_id], m.lease_id, 'mail', 'dlq');
SELECT count(*) FROM queen.push_v1('payments', '"earlier"');
SELECT count(*) FROM queen.list_dead_letters_v1('payments') d,
    LATERAL queen.replay_dead_letter_v1(d.id, p_only_group => true);
SELECT count(*) FROM queen.push_v1('payments', '"later"');

-- Group worker has leased each partition of jobs ahead. One lease is live and one expires. It has returned the others
-- as a stopping worker does, with the status retry and the flag unstarted, which the server turns into that status.
-- Partition 'returned again' had been delivered once before.
SELECT queen.configure_queue_v1('jobs', '{"maxDeliveries": 1, "deadLetterQueue": true}');
SELECT count(*) FROM unnest('{live,live,expired,returned,returned again}'::text[]) n,
    LATERAL queen.push_v1('jobs', to_json(n), n);
SELECT count(*) FROM queen.log_subscribe_v1('jobs', 'worker', 'all');
SELECT count(*) FROM queen.pop_v1('jobs', 1, 'worker', 'returned again') m,
    LATERAL queen.ack_v1(m.partition_id, ARRAY[m.transaction_id], m.lease_id, 'worker', 'retry');
CREATE TEMP TABLE ahead AS
SELECT DISTINCT n AS partition, r.partition_id, r.transaction_id, c.lease_id, c.lease_expires_at
FROM unnest('{live,expired,returned,returned again}'::text[]) n, LATERAL queen.read_v1('jobs', n, 0, 1) r,
    LATERAL queen.log_claim_v1('jobs', 'worker', ARRAY[r.partition_id], p_lease_mode => 'ahead',
        p_lease_seconds => CASE n WHEN 'expired' THEN 1 ELSE 3600 END) c;
SELECT count(*) FROM (SELECT * FROM ahead WHERE partition LIKE 'returned%' OFFSET 0) a,
    LATERAL queen.ack_v1(a.partition_id, ARRAY[a.transaction_id], a.lease_id, 'worker', 'unstarted');

-- Group importer has completed offset 0, was moved past 1 and 2, has completed 3, and has failed at 4.
SELECT count(*) FROM queen.push_many_v1('imports', '{0,1,2,3,4}');
SELECT count(*) FROM queen.pop_v1('imports', 1, 'importer', p_auto_ack => true);
SELECT queen.seek_consumer_group_v1('imports', 'importer', p_partition => 'Default', p_offset => 3);
SELECT count(*) FROM queen.pop_v1('imports', 1, 'importer', p_auto_ack => true);
SELECT count(*) FROM queen.pop_v1('imports', 1, 'importer') m,
    LATERAL queen.ack_v1(m.partition_id, ARRAY[m.transaction_id], m.lease_id, 'importer', 'failed', 'no "süch" file');
CREATE TEMP VIEW imports AS
SELECT m."offset", queen.get_message_state_v1(m.partition_id, m."offset")::jsonb #> '{groups,0}' AS state
FROM queen.read_v1('imports') m;

-- Two groups that want only new messages expect queues that do not exist yet: one by its labels, and one because its
-- queue was deleted. The latter would be forgotten after five minutes, which a slow test can exceed.
SELECT count(*) FROM queen.pop_discovery_v2('shop', p_group => 'audit', p_subscription_mode => 'new');
SELECT count(*) FROM queen.pop_v1('recreated', 1, 'loyal', p_subscription_mode => 'new');
SELECT queen.delete_queue_v1('recreated');
UPDATE queen.former_subscriptions SET expires_at = expires_at + interval '1 hour';

CREATE FUNCTION pg_temp.snapshot3() RETURNS SETOF text LANGUAGE sql AS $$
    SELECT (m.id, m.headers)::text
    FROM queen.queues q JOIN queen.log_partitions p ON p.queue_id = q.id, LATERAL queen.read_v2(q.name, p.name) m
    WHERE q.deleted_at IS NULL
    UNION ALL
    SELECT (s.queue, s.name, s.cron, s.timezone, s.payload, s.partition, s.headers, s.catch_up, s.paused,
        s.last_fired_at, s.last_missed_at, s.last_error, s.encrypted, s.producer_sub, s.created_at, s.updated_at)::text
    FROM queen.list_schedules_v1() l, LATERAL queen.get_schedule_v1(l.queue, l.name) s
    UNION ALL
    SELECT (r.queue, r.name, c ->> 'paused', c ->> 'queuePaused', c ->> 'pausedAt', c ->> 'maxConcurrency',
        c #>> '{rateLimit,messages}', c #>> '{rateLimit,perSeconds}')::text
    FROM (VALUES ('halted', NULL), ('webhooks', 'paused'), ('webhooks', 'limited'), ('webhooks', 'metered'))
        r (queue, name), LATERAL queen.get_group_controls_v1(r.queue, r.name) c
    UNION ALL
    SELECT ("offset", state ->> 'status', state ->> 'deliveries', state #>> '{lastError,failedAt}')::text FROM imports
$$;
