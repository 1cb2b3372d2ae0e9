-- The periodic searches skip what they have seen, and still find everything that becomes due.
BEGIN;

CREATE FUNCTION pg_temp.due(p_max_rows integer DEFAULT 5000) RETURNS text LANGUAGE sql AS $$
    SELECT coalesce(string_agg(p.name, ' ' ORDER BY p.name), '')
    FROM queen.log_retention_due_v1(p_max_rows, p_resume => true) d
    JOIN queen.log_partitions p ON p.id = d.partition_id
    WHERE d.phase = 1
$$;
CREATE FUNCTION pg_temp.age(p_by interval) RETURNS void LANGUAGE sql AS $$
    UPDATE queen.log_segments SET created_at = created_at - p_by;
    UPDATE queen.log_partitions SET oldest_live_at = oldest_live_at - p_by, last_write_at = last_write_at - p_by;
    UPDATE queen.group_activity SET last_active_at = last_active_at - p_by, leased_until = leased_until - p_by;
$$;
CREATE FUNCTION pg_temp.consume(p_group text, p_partition text, p_batch integer DEFAULT 10) RETURNS void LANGUAGE sql AS $$
    SELECT queen.pop_v1('q', p_batch, p_group, p_partition, p_auto_ack => true, p_subscription_mode => 'all')
$$;
CREATE FUNCTION pg_temp.id(p_partition text) RETURNS uuid LANGUAGE sql AS $$
    SELECT id FROM queen.log_partitions WHERE name = p_partition
$$;

-- Consumed messages.
DO $$
BEGIN
    PERFORM queen.configure_queue_v1('q', '{"retentionEnabled": true, "completedRetentionSeconds": 7200}');
    PERFORM queen.push_many_v1('q', '{1,2,3,4}', '{a,b,c,c}');
    PERFORM pg_temp.consume('g', 'a'), pg_temp.consume('h', 'a'), pg_temp.consume('g', 'b');
    PERFORM pg_temp.consume('g', 'c', 1), pg_temp.consume('h', 'c', 1), pg_temp.age('1 hour');
    INSERT INTO queen.log_consumers (partition_id, consumer_group) VALUES (pg_temp.id('b'), 'h') ON CONFLICT DO NOTHING;
    ASSERT pg_temp.due() = '', 'too young';
    PERFORM queen.configure_queue_v1('q', '{"completedRetentionSeconds": 60}');
    ASSERT pg_temp.due() = 'a', 'neither an unread nor a partly read segment: ' || pg_temp.due();
    ASSERT pg_temp.due() = 'a', 'it is listed until a step succeeds';
    PERFORM queen._retention_step(pg_temp.id('a'), queen._retention_rules('infinity')) FROM generate_series(1, 2);
    ASSERT pg_temp.due() = '' AND pg_temp.due() = '';
    PERFORM queen.configure_queue_v1('q', '{"groupIdleSeconds": 1800}');
    ASSERT pg_temp.due() = '', 'all groups are idle, so all count';
    UPDATE queen.group_activity SET last_active_at = now() - interval '1 minute' WHERE consumer_group = 'g';
    ASSERT pg_temp.due() = 'b', 'an idle group releases its messages';
    PERFORM queen.configure_queue_v1('q', '{"groupIdleSeconds": 0}');
    ASSERT pg_temp.due() = '';
    PERFORM queen.delete_consumer_group_v1('h');
    ASSERT pg_temp.due() = 'b', 'so does a deleted one';
    PERFORM queen._retention_step(pg_temp.id('b'), queen._retention_rules('infinity')) FROM generate_series(1, 2);
    ASSERT pg_temp.due() = '';
    PERFORM pg_temp.consume('g', 'c');
    ASSERT pg_temp.due() = 'c', 'an old message that is consumed late';
    DELETE FROM queen.queues;
END $$;

-- A consumed partition behind more unread ones than a call reads.
DO $$
BEGIN
    PERFORM queen.configure_queue_v1('q', '{"retentionEnabled": true, "completedRetentionSeconds": 60}');
    PERFORM queen.push_v1('q', '1', 'last'), pg_temp.consume('g', 'last'), pg_temp.age('1 hour');
    INSERT INTO queen.log_partitions (queue_id, name, oldest_live_at)
    SELECT id, 'unread' || i, now() - interval '1 day' + i * interval '1 s' FROM queen.queues, generate_series(1, 1500) i;
    ASSERT pg_temp.due() = '';
    UPDATE queen.group_activity SET last_active_at = clock_timestamp();
    ASSERT pg_temp.due() = 'last', 'activity does not restart an unfinished round';
    UPDATE queen.queues SET deleted_at = now();
END $$;

-- Queues with many unread partitions take turns, and a queue without any does not wait for them.
DO $$
BEGIN
    INSERT INTO queen.queues (name, retention_enabled, completed_retention_seconds) SELECT 'u' || i, true, 60 FROM generate_series(1, 40) i;
    INSERT INTO queen.log_partitions (queue_id, name, oldest_live_at)
    SELECT id, 'unread' || i, now() - interval '1 day' + i * interval '1 s' FROM queen.queues, generate_series(1, 100) i WHERE deleted_at IS NULL;
    PERFORM queen.push_v1('u' || i, '1', 'read'), queen.pop_v1('u' || i, 1, NULL, 'read', p_auto_ack => true) FROM generate_series(1, 40) i;
    PERFORM queen.configure_queue_v1('q', '{"retentionEnabled": true, "completedRetentionSeconds": 60}');
    PERFORM queen.push_v1('q', '1', 'alone'), pg_temp.consume('g', 'alone'), pg_temp.age('1 hour');
    UPDATE queen.group_activity SET last_active_at = now() + interval '1 hour';
    ASSERT pg_temp.due() = 'alone' || repeat(' read', 10), 'the budget lasts for ten queues';
    ASSERT (
        SELECT count(DISTINCT d.queue) FROM generate_series(1, 5) i, queen.log_retention_due_v1(100 + i, p_resume => true) d
    ) = 41, 'each gets its turn, although all are active';
    UPDATE queen.queues SET deleted_at = now();
END $$;

-- Size limits.
DO $$
BEGIN
    PERFORM queen.configure_queue_v1('q', '{"retentionEnabled": true, "retentionMessages": 3}');
    PERFORM queen.push_v1('q', '1', p) FROM unnest('{x,x,x,y,y}'::text[]) p;
    PERFORM pg_temp.age('1 hour');
    ASSERT pg_temp.due() = '';
    PERFORM queen.configure_queue_v1('q', '{"retentionMessages": 2}');
    ASSERT pg_temp.due() = 'x', 'a lower limit applies without a push';
    ASSERT pg_temp.due() = 'x', 'it is listed until a step succeeds';
    PERFORM queen._retention_step(pg_temp.id('x'), queen._retention_rules(p_max_messages => 2)) FROM generate_series(1, 2);
    ASSERT pg_temp.due() = '';
    PERFORM queen.push_v1('q', '1', 'y');
    ASSERT pg_temp.due() = 'y', 'after a push';
    UPDATE queen.queues SET deleted_at = now();
END $$;

-- Queues take turns of a thousand, unless there is more work than a call may list.
DO $$
BEGIN
    INSERT INTO queen.queues (name, retention_enabled, retention_seconds) SELECT 'q' || i, true, 60 FROM generate_series(1, 1500) i;
    INSERT INTO queen.log_partitions (queue_id, name, oldest_live_at) SELECT id, name, 'epoch' FROM queen.queues WHERE deleted_at IS NULL;
    ASSERT (SELECT array_agg(cardinality(string_to_array(pg_temp.due(), ' '))) FROM generate_series(1, 3)) = '{1000,500,1000}';
    PERFORM pg_temp.due(100);
    ASSERT cardinality(string_to_array(pg_temp.due(), ' ')) = 1500;
    UPDATE queen.queues SET deleted_at = now();
END $$;

CREATE FUNCTION pg_temp.to_compact(p_later interval DEFAULT '0') RETURNS bigint LANGUAGE sql AS $$
    SELECT queen.log_advance_compaction_step_v1();
    SELECT count(*) FROM queen.log_compact_due_v1(p_now => clock_timestamp() + p_later);
$$;
CREATE FUNCTION pg_temp.compact() RETURNS void LANGUAGE sql AS $$
    SELECT queen.log_compact_step_v1(pg_temp.id('keyed')) FROM generate_series(1, 4)
$$;

-- Compaction.
DO $$
BEGIN
    PERFORM queen.configure_queue_v1('q', '{"cleanupPolicy": "compact", "minCompactionLagSeconds": 7200}');
    PERFORM queen.push_v1('q', '1', 'keyed', p_key => 'k') FROM generate_series(1, 2);
    PERFORM pg_temp.age('1 hour');
    ASSERT pg_temp.to_compact() = 1 AND pg_temp.to_compact() = 1, 'it is listed until a step succeeds';
    PERFORM pg_temp.compact();
    ASSERT pg_temp.to_compact() = 0;
    ASSERT pg_temp.to_compact('2 hours') = 1, 'when the obsolete message is old enough';
    PERFORM queen.configure_queue_v1('q', '{"minCompactionLagSeconds": 0}');
    ASSERT pg_temp.to_compact() = 1, 'after an option change';
    PERFORM pg_temp.compact();
    ASSERT pg_temp.to_compact() = 0;
    PERFORM queen._retention_step(pg_temp.id('keyed'), queen._retention_rules('infinity'), p_age_rule => 'max_wait_time_eviction');
    ASSERT pg_temp.to_compact() = 1, 'when retention has deleted its keys';
    PERFORM pg_temp.compact();
    ASSERT pg_temp.to_compact() = 0 AND NOT EXISTS (SELECT FROM queen.log_keys);
    PERFORM queen.push_v1('q', '1', 'keyed', p_key => 'k');
    ASSERT pg_temp.to_compact() = 1, 'after a push';
    UPDATE queen.queues SET deleted_at = now();
END $$;

-- Dead letters expire, also with a lifetime that is set later.
DO $$
BEGIN
    PERFORM queen.push_v1(q, '1', q), queen.configure_queue_v1(q) FROM unnest('{first,second}'::text[]) q;
    INSERT INTO queen.log_dlq (partition_id, consumer_group, "offset", message_id, transaction_id, failed_at, queue_id)
    SELECT p.id, 'g', 0, gen_random_uuid(), 'x', now() - i * interval '1 hour', p.queue_id
    FROM queen.log_partitions p, generate_series(1, 2) i WHERE p.name IN ('first', 'second');
    ASSERT (SELECT count(*) FROM queen.search_dead_letters_v1('first')) = 2;
    PERFORM queen.configure_queue_v1('first', '{"deadLetterRetentionSeconds": 60}');
    ASSERT (SELECT array_agg(s.worked) FROM generate_series(1, 3) i, queen.log_purge_dead_letters_step_v1(i / i) s) = '{1,1,0}';
    ASSERT (SELECT count(*) FROM queen.search_dead_letters_v1('second')) = 2;
    PERFORM queen.configure_queue_v1('second', '{"deadLetterRetentionSeconds": 60}');
    ASSERT (SELECT s.worked FROM queen.log_purge_dead_letters_step_v1() s) = 2;
    UPDATE queen.queues SET deleted_at = now();
END $$;

-- A sink with many queues postpones only those without new messages.
DO $$
BEGIN
    INSERT INTO queen.queues (name) SELECT 's' || i FROM generate_series(1, 2420) i;
    PERFORM queen.log_sink_due_v1('lake', 'me');
    UPDATE queen.sink_queues SET archived_until = now() - interval '10 seconds';
    PERFORM queen.push_v1('s7', '1');
    ASSERT queen.log_sink_due_v1('lake', 'me') = '{s7}';
    UPDATE queen.maintenance_leases SET next_due_at = now() - interval '4 minutes' WHERE task = 'sink:lake:s8';
    ASSERT queen.log_sink_due_v1('lake', 'me') = '{s8,s7}', 'the others run before they would count as stopped';
    ASSERT queen.log_sink_due_v1('lake', 'me', '{s1}') = '{s1}', 'a small sink postpones nothing';
END $$;

ROLLBACK;
