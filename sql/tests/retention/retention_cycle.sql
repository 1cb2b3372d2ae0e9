-- The cycle of retention: what is due, partition cleanup, purge of metrics, the walk over the watermarks.
BEGIN;

CREATE FUNCTION pg_temp.partition_id(p_queue text, p_partition text DEFAULT 'p') RETURNS uuid LANGUAGE sql AS $$
    SELECT p.id FROM queen.log_partitions p JOIN queen.queues q ON q.id = p.queue_id WHERE q.name = p_queue AND p.name = p_partition
$$;
CREATE FUNCTION pg_temp.push(p_queue text, p_partition text DEFAULT 'p', p_count integer DEFAULT 1) RETURNS void LANGUAGE sql AS $$
    SELECT queen.log_push_v1(ARRAY[p_queue], ARRAY[p_partition], ARRAY[p_count], array_fill('12345'::text, ARRAY[p_count]))
$$;
-- Everything stored so far becomes older.
CREATE FUNCTION pg_temp.age(p_by interval) RETURNS void LANGUAGE sql AS $$
    UPDATE queen.log_segments SET created_at = created_at - p_by;
    UPDATE queen.log_txns SET created_at = created_at - p_by;
    UPDATE queen.log_partitions SET oldest_live_at = oldest_live_at - p_by, oldest_txn_at = oldest_txn_at - p_by,
        created_at = created_at - p_by, last_write_at = last_write_at - p_by, last_stamp = last_stamp - p_by;
$$;
CREATE FUNCTION pg_temp.due(p_skip uuid[] DEFAULT NULL, p_since timestamptz DEFAULT NULL, p_max integer DEFAULT 5000) RETURNS text LANGUAGE sql AS $$
    SELECT coalesce(string_agg(d.phase || d.queue || '/' || p.name, ' ' ORDER BY d.phase, d.queue, p.name), '')
    FROM queen.log_retention_due_v1(p_max, p_skip, p_since) d JOIN queen.log_partitions p ON p.id = d.partition_id
$$;

-- A partition is due only if a rule applies to it.
DO $$
DECLARE
    r record;
BEGIN
    PERFORM pg_temp.push('keeps'), pg_temp.push('age'), pg_temp.push('done'), pg_temp.push('wait'), pg_temp.push('off');
    PERFORM queen.configure_queue_v1('age', '{"retentionEnabled": true, "retentionSeconds": 60}');
    PERFORM queen.configure_queue_v1('done', '{"retentionEnabled": true, "completedRetentionSeconds": 60}');
    PERFORM queen.configure_queue_v1('wait', '{"maxWaitTimeSeconds": 60}');
    PERFORM queen.configure_queue_v1('off', '{"retentionSeconds": 60}');
    ASSERT pg_temp.due() = '', 'nothing is old enough: ' || pg_temp.due();
    PERFORM pg_temp.age('61 s');
    ASSERT pg_temp.due() = '1age/p 1done/p 3wait/p', 'got ' || pg_temp.due();
    PERFORM pg_temp.push('age', 'young');
    ASSERT pg_temp.due() = '1age/p 1done/p 3wait/p', 'a young partition of the same queue is not: ' || pg_temp.due();
    ASSERT pg_temp.due(ARRAY[pg_temp.partition_id('age'), pg_temp.partition_id('done')]) = '1age/p 3wait/p',
        'only a partition that waits for consumers can be skipped';
    PERFORM pg_temp.age('1 hour');
    ASSERT pg_temp.due() = '1age/p 1age/young 1done/p 2age/p 2age/young 2done/p 2keeps/p 2off/p 2wait/p 3wait/p', 'hashes expire by their own window: ' || pg_temp.due();
    ASSERT pg_temp.due(p_max => 1) ~ '^1\S+ 2\S+ 3wait/p$' AND pg_temp.due(p_max => 1) NOT LIKE '%young%', 'a cap for each phase, oldest first: ' || pg_temp.due(p_max => 1);
    ASSERT (SELECT count(DISTINCT d.at) = 1 AND bool_and(d.age_before <= d.at - interval '59 s') FROM queen.log_retention_due_v1() d), 'one reading of the clock';

    -- No stored value stops the list.
    UPDATE queen.queues SET retention_seconds = 2147483647, completed_retention_seconds = -2147483648, max_wait_time_seconds = 2147483647, dedup_window_seconds = 2147483647
    WHERE name = 'done';
    UPDATE queen.queues SET retention_bytes = -9223372036854775808, retention_messages = -1 WHERE name = 'keeps';
    ASSERT pg_temp.due() = '1age/p 1age/young 2age/p 2age/young 2keeps/p 2off/p 2wait/p 3wait/p', 'a row with extreme values is not swept and blocks no other: ' || pg_temp.due();

    -- A manual sweep.
    FOR r IN SELECT * FROM queen.log_retention_due_v1() d WHERE d.phase = 1 LOOP
        PERFORM queen._retention_step(r.partition_id, queen._retention_rules(r.age_before, r.completed_before, r.max_bytes, r.max_messages, r.idle_groups, r.idle_before));
    END LOOP;
    ASSERT pg_temp.due() LIKE '1age/p 1age/young 2%', 'what was hidden and not yet deleted is due until it is: ' || pg_temp.due();
    FOR r IN SELECT * FROM queen.log_retention_due_v1() d WHERE d.phase = 1 LOOP
        PERFORM queen._retention_step(r.partition_id, queen._retention_rules(r.age_before, r.completed_before, r.max_bytes, r.max_messages, r.idle_groups, r.idle_before));
    END LOOP;
    ASSERT pg_temp.due() LIKE '2age/p 2%', 'and no longer: ' || pg_temp.due();
    UPDATE queen.queues SET deleted_at = now() WHERE name = 'wait';
    ASSERT pg_temp.due() NOT LIKE '%wait%', 'a deleted queue is not swept';
    DELETE FROM queen.queues;
END $$;

-- Size limits are checked for recently written partitions.
DO $$
BEGIN
    FOR i IN 1..3 LOOP PERFORM pg_temp.push('size', 'p', 10), pg_temp.push('size', 'one', 1); END LOOP;
    PERFORM pg_temp.push('size', 'lone', 500);
    PERFORM queen.configure_queue_v1('size', '{"retentionEnabled": true, "retentionMessages": 29}');
    ASSERT pg_temp.due() = '1size/p', 'over the message limit, which never applies to a single segment: ' || pg_temp.due();
    PERFORM queen.configure_queue_v1('size', '{"retentionMessages": 30}');
    ASSERT pg_temp.due() = '', 'not over';
    PERFORM queen.configure_queue_v1('size', '{"retentionMessages": 0, "retentionBytes": 149}');
    ASSERT pg_temp.due() = '1size/p', 'over its bytes: ' || pg_temp.due();
    ASSERT pg_temp.due(NULL, clock_timestamp() + interval '10 s') = '' AND pg_temp.due(NULL, now() - interval '1 s') = '1size/p', 'only where something was written since';
    PERFORM queen.configure_queue_v1('size', '{"retentionBytes": 150}');
    ASSERT pg_temp.due() = '', 'not over';
    DELETE FROM queen.queues;
END $$;

-- Partition cleanup.
DO $$
DECLARE
    s queen.step_row;
    v_name text;
BEGIN
    FOREACH v_name IN ARRAY ARRAY['idle', 'full', 'letter', 'leased', 'endless', 'expired', 'met', 'young'] LOOP
        INSERT INTO queen.log_partitions (queue_id, name, created_at, last_write_at)
        VALUES (queen._ensure_queue('c', queen._tenant(NULL)), v_name, now() - interval '40 days', now() - interval '31 days');
    END LOOP;
    UPDATE queen.log_partitions SET created_at = now() - interval '29 days' WHERE name = 'young';
    PERFORM pg_temp.push('c', 'full');
    UPDATE queen.log_partitions SET last_write_at = now() - interval '31 days' WHERE name = 'full';
    INSERT INTO queen.log_dlq (queue_id, partition_id, consumer_group, "offset", message_id, transaction_id)
    SELECT queue_id, id, 'g', 0, gen_random_uuid(), 'a' FROM queen.log_partitions WHERE id = pg_temp.partition_id('c', 'letter');
    INSERT INTO queen.log_txns (partition_id, base_offset, end_offset, created_at, hashes, lo, hi, high) VALUES (pg_temp.partition_id('c', 'idle'), 0, 0, now(), '{1}', 'a', 'a', 'a');
    INSERT INTO queen.log_consumers (partition_id, consumer_group, created_at, batch_end, lease_acquired_at, lease_expires_at) VALUES
        (pg_temp.partition_id('c', 'idle'), 'g', now() - interval '31 days', NULL, NULL, NULL),
        (pg_temp.partition_id('c', 'leased'), 'g', now() - interval '31 days', 5, now() - interval '31 days', now() + interval '1 s'),
        (pg_temp.partition_id('c', 'endless'), 'g', now() - interval '31 days', 5, now() - interval '31 days', NULL),
        (pg_temp.partition_id('c', 'expired'), 'g', now() - interval '31 days', 5, now() - interval '31 days', now() - interval '31 days'),
        (pg_temp.partition_id('c', 'met'), 'g', now() - interval '1 day', NULL, NULL, NULL);
    INSERT INTO queen.message_traces (tenant_id, partition_id, transaction_id, data) VALUES (queen._tenant(NULL), pg_temp.partition_id('c', 'idle'), 't', '{}');
    s := queen.log_cleanup_partitions_step_v1(32);
    ASSERT (s.worked, s.done) = (0, true), 'not idle for 32 days';
    s := queen.log_cleanup_partitions_step_v1(30, 1);
    ASSERT (s.worked, s.done) = (1, false), 'bounded: ' || s::text;
    s := queen.log_cleanup_partitions_step_v1();
    ASSERT (s.worked, s.done) = (1, true), 'got ' || s::text;
    ASSERT (SELECT string_agg(p.name, ' ' ORDER BY p.name) FROM queen.log_partitions p) = 'endless full leased letter met young', 'got '
        || (SELECT string_agg(p.name, ' ' ORDER BY p.name) FROM queen.log_partitions p);
    ASSERT (SELECT (count(*), sum(messages_deleted)) = (2::bigint, 0::numeric) FROM queen.retention_history WHERE retention_type = '__partition_deleted__');
    ASSERT (SELECT count(*) = 0 FROM queen.log_txns t WHERE NOT EXISTS (SELECT FROM queen.log_partitions p WHERE p.id = t.partition_id)), 'hash rows are deleted too';
    s := queen.log_cleanup_partitions_step_v1(-5, 1000, now() + interval '1 hour');
    ASSERT (SELECT string_agg(p.name, ' ' ORDER BY p.name) FROM queen.log_partitions p) = 'endless full leased letter', 'a day at least: '
        || (SELECT string_agg(p.name, ' ' ORDER BY p.name) FROM queen.log_partitions p);
    s := queen.log_cleanup_partitions_step_v1(2147483647);
    ASSERT s.worked = 0, 'an extreme number of days is not an error';
    UPDATE queen.queues SET deleted_at = now() WHERE name = 'c';
    s := queen.log_cleanup_partitions_step_v1(1, 1000, now() + interval '3 days');
    ASSERT s.worked = 0, 'cleanup ignores deleted queues';
    DELETE FROM queen.queues;
END $$;

-- Old metrics are deleted in bounded steps.
DO $$
DECLARE
    s queen.step_row;
BEGIN
    DELETE FROM queen.retention_history;
    INSERT INTO queen.retention_history (tenant_id, queue_id, partition_id, retention_type, executed_at)
    SELECT queen._tenant(NULL), gen_random_uuid(), gen_random_uuid(), 'retention', now() - make_interval(days => n) FROM generate_series(1, 100) n;
    INSERT INTO queen.system_metrics (timestamp, hostname, port, pid, metrics) SELECT now() - make_interval(days => n), 'h', 1, 1, '{}' FROM generate_series(1, 100) n;
    INSERT INTO queen.queue_size_history (queue_id, hour_at, retained_bytes, segment_count) SELECT gen_random_uuid(), now() - make_interval(days => n), 1, 1 FROM unnest('{6,8,89,92}'::integer[]) n;
    s := queen.log_purge_metrics_step_v1(90, 7);
    ASSERT (s.worked, s.done) = (7, false), 'bounded: ' || s::text;
    s := queen.log_purge_metrics_step_v1();
    ASSERT (s.worked, s.done) = (18, true), 'the rest of all: ' || s::text;
    ASSERT (SELECT count(*) FROM queen.queue_size_history) = 1, 'hourly sizes are deleted too';
    ASSERT (SELECT count(*) FROM queen.retention_history) = 89 AND (SELECT count(*) FROM queen.system_metrics) = 89, '90 days are kept';
    s := queen.log_purge_metrics_step_v1(2147483647);
    ASSERT s.worked = 0, 'an extreme number of days is not an error';
    s := queen.log_purge_metrics_step_v1(0);
    ASSERT s.worked = 179, 'a day at least: ' || s::text;
END $$;

-- The watermark check repairs incorrect rows and writes no others.
DO $$
DECLARE
    w queen.walk_row;
    v_row text;
BEGIN
    PERFORM pg_temp.push('w', 'a'), pg_temp.push('w', 'b'), pg_temp.push('w', 'c');
    w := queen.log_walk_watermarks_step_v1();
    ASSERT (w.worked, w.mended, w.done) = (3, 0, true), 'nothing is wrong: ' || w::text;
    UPDATE queen.log_partitions SET oldest_live_at = NULL WHERE name = 'a';
    UPDATE queen.log_partitions SET oldest_txn_at = 'epoch' WHERE name = 'b';
    SELECT p.ctid::text INTO v_row FROM queen.log_partitions p WHERE p.name = 'c';
    w := queen.log_walk_watermarks_step_v1(NULL, 1);
    ASSERT (w.worked, w.done) = (1, false), 'bounded';
    w := queen.log_walk_watermarks_step_v1(w.last_id, 2);
    ASSERT (w.worked, w.done) = (2, false), 'from there on';
    w := queen.log_walk_watermarks_step_v1(w.last_id, 2);
    ASSERT (w.worked, w.done) = (0, true), 'to the end';
    ASSERT (SELECT bool_and(p.oldest_live_at = s.created_at AND p.oldest_txn_at = s.created_at) FROM queen.log_partitions p JOIN queen.log_segments s ON s.partition_id = p.id), 'repaired';
    ASSERT (SELECT p.ctid::text FROM queen.log_partitions p WHERE p.name = 'c') = v_row, 'a row that is right is not written';
END $$;

ROLLBACK;
