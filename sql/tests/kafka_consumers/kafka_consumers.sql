-- Groups with group.protocol=consumer. TestModelKafkaConsumers covers the moves of partitions.
BEGIN;
\ir ../lib/kafka_groups.sql

-- Returns the error, or the epoch and any assignment. p_owned lists partitions of t.
CREATE FUNCTION pg_temp.hb(p_member text, p_epoch integer, p_owned integer[] DEFAULT NULL, p_topics text[] DEFAULT NULL,
    p_instance text DEFAULT NULL, p_pattern text DEFAULT NULL, p_matches text[] DEFAULT NULL, p_assignor text DEFAULT NULL)
RETURNS text LANGUAGE sql AS $$
    SELECT CASE WHEN r.error <> '' THEN r.error ELSE concat_ws(' ', r.epoch, CASE WHEN r.has_assignment THEN ARRAY(
        SELECT q.name || u.n FROM unnest(r.topic_ids, r.partitions) u (id, n) JOIN queen.queues q ON q.id = u.id ORDER BY 1) END,
        CASE WHEN r.waiting THEN 'waiting' END, r.patterns[1], substring(r.reason FROM 'leases|limit')) END
    FROM queen.log_kafka_consumer_heartbeat_v1('g', p_member, p_epoch,
        CASE WHEN p_epoch = 0 OR p_owned IS NOT NULL THEN ARRAY(SELECT q.id FROM queen.queues q, unnest(p_owned) WHERE q.name = 't') END, p_owned,
        coalesce(p_topics, CASE WHEN p_epoch = 0 AND p_pattern IS NULL THEN '{t}'::text[] END), p_pattern,
        CASE WHEN p_matches IS NOT NULL THEN jsonb_build_object(p_pattern, p_matches) END, p_assignor, p_instance,
        p_rebalance_timeout_ms => CASE p_epoch WHEN 0 THEN 300000 END, p_session_timeout_ms => 600000) r
$$;
CREATE FUNCTION pg_temp.store(p_member text, p_epoch integer, p_partition integer) RETURNS text LANGUAGE sql AS $$
    SELECT error FROM queen.log_kafka_commit_offsets_v1('g', p_member, NULL, p_epoch, '{t}', ARRAY[p_partition], '{3}')
$$;
CREATE FUNCTION pg_temp.clear() RETURNS void LANGUAGE sql AS $$
    SELECT pg_temp.pass('1 hour');
    SELECT pg_temp.reset();
$$;

-- An older epoch may commit only the partitions that the member has had since.
DO $$ BEGIN
    PERFORM pg_temp.is(pg_temp.hb('a', 0), '1 {t0,t1}');
    PERFORM pg_temp.is(pg_temp.hb('a', 1), '1 {t0,t1}', 'an assignment is repeated until it is reported');
    PERFORM pg_temp.is(pg_temp.hb('a', 1, '{0,1}'), '1');
    PERFORM pg_temp.is(pg_temp.hb('b', 0), '2 {} waiting');
    PERFORM pg_temp.is(pg_temp.hb('a', 1), '1 {t0}');
    PERFORM pg_temp.is(pg_temp.store('a', 1, 1), '', 'a member commits before it gives up a partition');
    PERFORM pg_temp.is(pg_temp.hb('a', 1, '{0}'), '2');
    PERFORM pg_temp.is(pg_temp.hb('b', 2), '2 {t1}');
    PERFORM pg_temp.is(pg_temp.store('a', 1, 0), '');
    PERFORM pg_temp.is(pg_temp.store('a', 1, 1), 'STALE_MEMBER_EPOCH');
    PERFORM pg_temp.is(pg_temp.store('a', 3, 0), 'STALE_MEMBER_EPOCH');
    PERFORM pg_temp.is(pg_temp.store('', -1, 0), 'UNKNOWN_MEMBER_ID');
    PERFORM pg_temp.is(pg_temp.hb('a', 3), 'FENCED_MEMBER_EPOCH');
    -- A commit that was sent before a seek stays refused when its member has joined again.
    PERFORM queen.seek_consumer_group_v1('t', 'g', p_partition => 'Default-0', p_offset => 1);
    PERFORM pg_temp.is(pg_temp.store('a', 2, 0), 'UNKNOWN_MEMBER_ID');
    PERFORM pg_temp.is(pg_temp.hb('a', 0), '3 {t0}');
    PERFORM pg_temp.is(pg_temp.store('a', 2, 0), 'STALE_MEMBER_EPOCH');
    PERFORM pg_temp.is(pg_temp.offsets(), '1 3');
    PERFORM pg_temp.clear();
END $$;

-- A member that has unsubscribed from a topic cannot undo a seek with the commit before it gives up the partitions.
DO $$ BEGIN
    PERFORM pg_temp.hb('a', 0), pg_temp.hb('a', 1, '{0,1}', '{}');
    PERFORM queen.seek_consumer_group_v1('t', 'g', p_partition => 'Default-0', p_offset => 1);
    PERFORM pg_temp.is(pg_temp.store('a', 1, 0), 'UNKNOWN_MEMBER_ID');
    PERFORM pg_temp.clear();
END $$;

-- A member that keeps a revoked partition is removed after its rebalance timeout, although it sends heartbeats.
DO $$ BEGIN
    PERFORM pg_temp.hb('a', 0), pg_temp.hb('b', 0), pg_temp.hb('a', 1, '{0,1}'), pg_temp.pass('4 min');
    PERFORM pg_temp.is(pg_temp.hb('a', 1, '{0,1}'), '1 {t0}');
    PERFORM pg_temp.is(pg_temp.hb('b', 2), '2 waiting');
    PERFORM pg_temp.pass('1 min');
    PERFORM pg_temp.is(pg_temp.hb('b', 2), '3 {t0,t1}');
    PERFORM pg_temp.is(pg_temp.hb('a', 1), 'UNKNOWN_MEMBER_ID');
    PERFORM pg_temp.clear();
END $$;

-- A member is told of the loss of a partition that it has not yet reported, and may join again while it has revoked ones.
DO $$ BEGIN
    PERFORM pg_temp.hb('a', 0), pg_temp.hb('b', 0);
    PERFORM pg_temp.is(pg_temp.hb('a', 1, '{0}'), '2 {t0}');
    PERFORM pg_temp.is(pg_temp.hb('a', 1, '{0}'), '2 {t0}', 'the heartbeat is repeated, for a lost answer or for patterns');
    PERFORM pg_temp.hb('b', -1), pg_temp.hb('a', 2), pg_temp.hb('b', 0);
    PERFORM pg_temp.is(pg_temp.hb('a', 3), '3 {t0}');
    PERFORM pg_temp.is(pg_temp.hb('a', 0), '4 {t0}');
    PERFORM pg_temp.is(pg_temp.hb('b', 4), '4 {t1}');
    PERFORM pg_temp.clear();
END $$;

-- A large group assigns its partitions once for several joins.
DO $$ BEGIN
    PERFORM queen.configure_queue_v1('large', '{"numberedPartitions": 1023}'), pg_temp.hb('a', 0, p_topics => '{large,t}');
    UPDATE queen.kafka_groups SET delayed_until = delayed_until + interval '50 s';
    PERFORM pg_temp.is(pg_temp.hb('b', 0) || pg_temp.hb('c', 0), '2 {} waiting3 {} waiting');
    UPDATE queen.kafka_groups SET delayed_until = delayed_until - interval '1 min';
    PERFORM pg_temp.is(pg_temp.hb('c', 3), '4 waiting');
    PERFORM pg_temp.clear();
END $$;

-- Static members.
DO $$ BEGIN
    PERFORM pg_temp.is(pg_temp.hb('a', 0, p_instance => 'one', p_pattern => 't.*', p_matches => '{t}'), '1 {t0,t1} t.*');
    PERFORM pg_temp.is(pg_temp.hb('a', 0, p_instance => 'one', p_pattern => 't.*', p_matches => '{t}'), '1 {t0,t1} t.*', 'its join is repeated');
    PERFORM pg_temp.is(pg_temp.hb('b', 0, p_instance => 'one'), 'UNRELEASED_INSTANCE_ID');
    PERFORM pg_temp.is(pg_temp.hb('a', -2), '0', 'franz-go omits the instance id here');
    PERFORM pg_temp.is(pg_temp.hb('b', 0, p_instance => 'one'), '1 {t0,t1}', 'no rebalance, and no inherited pattern');
    PERFORM pg_temp.is(pg_temp.hb('a', 1, p_instance => 'one'), 'FENCED_INSTANCE_ID');
    PERFORM pg_temp.hb('b', -2, p_instance => 'one');
    PERFORM pg_temp.is(pg_temp.hb('c', 0), '2 {} waiting');
    PERFORM pg_temp.is(pg_temp.hb('c', 2), '2 {t1}', 'a member that is away need not give up a partition');
    PERFORM pg_temp.is((SELECT error FROM queen.log_kafka_leave_group_v1('g', '{""}', '{one}')), '');
    PERFORM pg_temp.is(pg_temp.hb('c', 2), '3 {t0,t1}');
    PERFORM pg_temp.clear();
END $$;

-- A static member goes on after a failover that has lost its join, or also the leave of its predecessor.
DO $$ BEGIN
    PERFORM pg_temp.hb('a', 0, p_instance => 'one'), pg_temp.hb('a', -2);
    UPDATE queen.kafka_groups SET timeline = timeline + 1;
    PERFORM pg_temp.is(pg_temp.hb('b', 1, p_instance => 'one'), 'UNKNOWN_MEMBER_ID');
    PERFORM pg_temp.is(pg_temp.hb('b', 0, p_instance => 'one'), '1 {t0,t1}');
    UPDATE queen.kafka_groups SET timeline = timeline + 1;
    PERFORM pg_temp.is(pg_temp.hb('c', 1, p_instance => 'one'), 'UNKNOWN_MEMBER_ID');
    PERFORM pg_temp.is(pg_temp.hb('c', 0, p_instance => 'one'), 'COORDINATOR_LOAD_IN_PROGRESS', 'b may still be reading');
    PERFORM pg_temp.pass('10 min');
    PERFORM pg_temp.is(pg_temp.hb('c', 0, p_instance => 'one'), '4 {t0,t1}');
    PERFORM pg_temp.clear();
END $$;

-- Lag and retention count a group that was deleted from the next join, even if its former members never return.
DO $$ BEGIN
    PERFORM pg_temp.hb('a', 0), queen.delete_consumer_group_v1('g'), pg_temp.hb('b', 0), pg_temp.hb('a', -1);
    PERFORM pg_temp.is(pg_temp.hb('b', 3), '4 {t0,t1}');
    PERFORM pg_temp.is(queen.get_consumer_group_v1('g') #>> '{t,partitions,0,offsetLag}', '10');
    PERFORM pg_temp.clear();
END $$;

-- A group changes its protocol when it is empty, and keeps its offsets.
DO $$ BEGIN
    PERFORM pg_temp.join('old'), pg_temp.sync('old', 1), pg_temp.commit('old', 1, 5);
    PERFORM pg_temp.is(pg_temp.hb('a', 0), 'COORDINATOR_LOAD_IN_PROGRESS');
    PERFORM pg_temp.is(pg_temp.hb(pg_temp.id('old'), 1), 'UNKNOWN_MEMBER_ID');
    PERFORM pg_temp.leave('old'), pg_temp.join('pending', p_two_steps => true);
    PERFORM pg_temp.is(pg_temp.hb('a', 0), '3 {t0,t1}');
    PERFORM pg_temp.is(pg_temp.join('pending'), 'UNKNOWN_MEMBER_ID');
    PERFORM pg_temp.is(pg_temp.join('new'), 'COORDINATOR_LOAD_IN_PROGRESS');
    PERFORM pg_temp.is((SELECT error FROM queen.log_kafka_heartbeat_v1('g', 'a', NULL, 3)), 'UNKNOWN_MEMBER_ID');
    PERFORM pg_temp.is((SELECT error FROM queen.log_kafka_delete_group_v1('g')), 'NON_EMPTY_GROUP');
    PERFORM pg_temp.store('a', 3, 1), pg_temp.hb('a', -1);
    PERFORM pg_temp.is(pg_temp.join('new'), '5 range new 1');
    PERFORM pg_temp.is(pg_temp.offsets(), '5 3');
    PERFORM pg_temp.clear();
END $$;

-- The first member looks for new topics, and all get their share. A topic that workers are using is held back.
DO $$ BEGIN
    PERFORM pg_temp.is(pg_temp.hb('a', 0, p_pattern => 'u|v'), '1 {} u|v');
    PERFORM pg_temp.is(pg_temp.hb('b', 0, p_pattern => 'u|v'), '2 {}');
    PERFORM queen.configure_queue_v1('u', '{"numberedPartitions": 2}'), queen.configure_queue_v1('v', '{"numberedPartitions": 1}');
    PERFORM queen.push_v1('v', '1'), queen.pop_v1('v', 1, 'g', p_auto_ack => true, p_subscription_mode => 'all');
    PERFORM pg_temp.is(pg_temp.hb('a', 1, p_pattern => 'u|v', p_matches => '{u,v}'), '3 {u0} u|v leases');
    PERFORM pg_temp.is(pg_temp.hb('b', 2), '3 {u1} leases');
    PERFORM pg_temp.is(pg_temp.hb('c', 0, p_topics => '{v}'), 'COORDINATOR_LOAD_IN_PROGRESS');
    PERFORM pg_temp.pass('76 s');
    PERFORM pg_temp.is(pg_temp.hb('a', 3), '4 {u0,v0} u|v');
    PERFORM queen.push_v1('v', '2');
    PERFORM pg_temp.is((SELECT count(*) FROM queen.pop_v1('v', 1, 'g')), 0::bigint);
    PERFORM pg_temp.clear();
END $$;

-- The range assignor gives equal numbers to the same member, and orders static members by their instance ids.
DO $$ BEGIN
    PERFORM pg_temp.hb('a', 0, p_topics => '{t,u}', p_instance => 'two', p_assignor => 'range'), pg_temp.hb('b', 0, p_topics => '{t,u}', p_instance => 'one');
    PERFORM pg_temp.is(pg_temp.hb('a', 1), '1 {t1,u1}');
    PERFORM pg_temp.is(pg_temp.hb('c', 0, p_assignor => 'sticky'), 'UNSUPPORTED_ASSIGNOR');
    PERFORM pg_temp.clear();
END $$;

-- A transaction cannot commit for a member that was removed meanwhile, even if it has returned with the same id.
DO $$
DECLARE
    r queen.kafka_producer_row := queen.log_kafka_init_producer_v1('x', 900000);
BEGIN
    PERFORM pg_temp.hb('a', 0), queen.log_kafka_add_to_transaction_v1('x', r.producer_id, r.epoch);
    PERFORM pg_temp.is(c.error, CASE e WHEN 1 THEN '' ELSE 'ILLEGAL_GENERATION' END)
    FROM generate_series(1, 2) e, queen.log_kafka_commit_offsets_v1('g', 'a', NULL, e, '{t}', '{0}', '{3}', NULL, 'x', r.producer_id, r.epoch) c;
    PERFORM pg_temp.pass('1 hour'), pg_temp.hb('a', 0);
    PERFORM pg_temp.is((SELECT error FROM queen.log_kafka_end_transaction_v1('x', r.producer_id, r.epoch, true)), 'UNKNOWN_PRODUCER_ID');
END $$;
ROLLBACK;
