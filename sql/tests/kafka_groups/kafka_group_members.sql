-- The membership of Kafka groups follows the classic protocol.
BEGIN;
\ir ../lib/kafka_groups.sql

-- A rebalance with two members, from the first join to the last leave.
DO $$ BEGIN
    PERFORM pg_temp.is(pg_temp.state(), 'Dead 0');
    PERFORM pg_temp.is(pg_temp.join('a', p_two_steps => true), 'MEMBER_ID_REQUIRED');
    PERFORM pg_temp.is(pg_temp.join('a'), '1 range a 1');
    PERFORM pg_temp.is(pg_temp.commit('a', 1, 1), 'REBALANCE_IN_PROGRESS');
    PERFORM pg_temp.is(pg_temp.sync('a', 1), 'a');
    PERFORM pg_temp.is(pg_temp.join('b'), 'waiting');
    PERFORM pg_temp.is(pg_temp.beat('a', 1), 'REBALANCE_IN_PROGRESS');
    PERFORM pg_temp.is(pg_temp.commit('a', 1, 3), '', 'a member commits before it gives up its partitions');
    PERFORM pg_temp.is(pg_temp.join('a'), '2 range a 2');
    PERFORM pg_temp.is(pg_temp.await('b'), '2 range a');
    PERFORM pg_temp.is(pg_temp.beat('b', 2), '');
    PERFORM pg_temp.is(pg_temp.sync('b', 2), 'waiting');
    PERFORM pg_temp.is(pg_temp.sync('b', 1), 'ILLEGAL_GENERATION');
    PERFORM pg_temp.is(pg_temp.sync('a', 2), 'a');
    PERFORM pg_temp.is(pg_temp.sync('b', 2), 'b');
    PERFORM pg_temp.is(pg_temp.join('b'), '2 range a', 'an unchanged follower causes no rebalance');
    PERFORM pg_temp.is(pg_temp.state(), 'Stable 2');
    PERFORM pg_temp.is(pg_temp.commit('a', 1, 4), 'ILLEGAL_GENERATION');
    PERFORM pg_temp.is(pg_temp.commit('nobody', -1, 4), 'UNKNOWN_MEMBER_ID');
    PERFORM pg_temp.is(pg_temp.leave('a'), '');
    PERFORM pg_temp.is(pg_temp.leave('a'), 'UNKNOWN_MEMBER_ID');
    PERFORM pg_temp.is(pg_temp.join('b'), '3 range b 1');
    PERFORM pg_temp.is(pg_temp.leave('b'), '');
    PERFORM pg_temp.is(pg_temp.state(), 'Empty 0');
    PERFORM pg_temp.is(pg_temp.offsets(), '3 -1');
    PERFORM pg_temp.reset();
END $$;

-- A cooperative member joins again at once. The other still gets its assignment.
DO $$ BEGIN
    PERFORM pg_temp.join('a'), pg_temp.join('b'), pg_temp.join('a'), pg_temp.sync('a', 2);
    PERFORM pg_temp.is(pg_temp.join('a', p_metadata => 'revoked'), 'waiting');
    PERFORM pg_temp.is(pg_temp.await('b'), '2 range a');
    PERFORM pg_temp.is(pg_temp.sync('b', 2), 'b');
    PERFORM pg_temp.is(pg_temp.join('b'), '3 range a');
    PERFORM pg_temp.is(pg_temp.join('c'), 'waiting');
    PERFORM pg_temp.is(pg_temp.sync('b', 3), 'REBALANCE_IN_PROGRESS', 'this generation never had assignments');
    PERFORM pg_temp.reset();
END $$;

-- The members vote among the protocols that all support.
DO $$ BEGIN
    PERFORM pg_temp.join('a', '{x,y,z}'), pg_temp.join('b', '{z,y}'), pg_temp.join('c', '{x,z,y}');
    PERFORM pg_temp.is(pg_temp.join('d', '{x}'), 'INCONSISTENT_GROUP_PROTOCOL');
    PERFORM pg_temp.is(pg_temp.join('a', '{x,y,z}'), '2 z a 3');
    PERFORM pg_temp.reset();
END $$;

-- A restarted static member keeps its assignment, and fences its predecessor.
DO $$ BEGIN
    PERFORM pg_temp.is(pg_temp.join('a', p_instance => 'a', p_two_steps => true), '1 range a 1');
    PERFORM pg_temp.sync('a', 1);
    PERFORM pg_temp.is(pg_temp.join('a2', p_instance => 'a'), '1 range a', 'it is not asked to assign');
    PERFORM pg_temp.is(pg_temp.sync('a2', 1), 'a');
    PERFORM pg_temp.is(concat_ws(' ', pg_temp.beat('a', 1), pg_temp.commit('a', 1, 1), pg_temp.leave('a'), pg_temp.join('a', p_instance => 'a')), rtrim(repeat('FENCED_INSTANCE_ID ', 4)));
    PERFORM pg_temp.join('b'), pg_temp.pass('8 min'), pg_temp.beat('a2', 1), pg_temp.await('b'), pg_temp.pass('8 min');
    PERFORM pg_temp.is(pg_temp.await('b'), '2 range b 2', 'a static member stays although it has not joined');
    PERFORM pg_temp.is((SELECT error FROM queen.log_kafka_leave_group_v1('g', '{""}', '{a}')), '');
    PERFORM pg_temp.is(pg_temp.join('b'), '3 range b 1');
    PERFORM pg_temp.reset();
END $$;

-- Sessions expire, and members that only send heartbeats miss the deadlines to join and to sync.
DO $$ BEGIN
    PERFORM pg_temp.join('a'), pg_temp.sync('a', 1), pg_temp.join('b'), pg_temp.pass('6 min'), pg_temp.await('b'), pg_temp.pass('6 min');
    PERFORM pg_temp.is(pg_temp.await('b'), '2 range b 1');
    PERFORM pg_temp.is(pg_temp.beat('a', 1), 'UNKNOWN_MEMBER_ID');
    PERFORM pg_temp.sync('b', 2), pg_temp.join('c'), pg_temp.pass('8 min'), pg_temp.beat('b', 2), pg_temp.await('c'), pg_temp.pass('8 min');
    PERFORM pg_temp.is(pg_temp.await('c'), '3 range c 1');
    PERFORM pg_temp.pass('8 min'), pg_temp.beat('c', 3), pg_temp.pass('8 min');
    PERFORM pg_temp.is(pg_temp.beat('c', 3), 'UNKNOWN_MEMBER_ID');
    PERFORM pg_temp.reset();
END $$;

-- A rebalance waits for a pending member until its session expires.
DO $$ BEGIN
    PERFORM pg_temp.join('a', p_two_steps => true);
    PERFORM pg_temp.is(pg_temp.join('b'), 'waiting');
    PERFORM pg_temp.pass('6 min'), pg_temp.await('b'), pg_temp.pass('6 min');
    PERFORM pg_temp.is(pg_temp.await('b'), '1 range b 1');
    PERFORM pg_temp.reset();
END $$;

-- A new timeline removes the members.
DO $$ BEGIN
    PERFORM pg_temp.join('a'), pg_temp.sync('a', 1);
    UPDATE queen.kafka_groups SET timeline = timeline + 1;
    PERFORM pg_temp.is(pg_temp.commit('a', 1, 5), 'UNKNOWN_MEMBER_ID');
    PERFORM pg_temp.is(pg_temp.join('b'), '3 range b 1');
    PERFORM pg_temp.reset();
END $$;

-- Maintenance removes dead members, and later the group's row, but not its offsets.
DO $$ BEGIN
    PERFORM pg_temp.join('a'), pg_temp.sync('a', 1), pg_temp.commit('a', 1, 5), pg_temp.pass('11 min'), queen.log_forget_groups_step_v1();
    PERFORM pg_temp.is((SELECT count(*) FROM queen.kafka_members), 0);
    PERFORM pg_temp.is((SELECT kafka_group_hashes FROM queen.queues), NULL);
    PERFORM pg_temp.pass('61 min'), queen.log_forget_groups_step_v1();
    PERFORM pg_temp.is((SELECT count(*) FROM queen.kafka_groups), 0);
    PERFORM pg_temp.is((SELECT name || ' ' || state FROM queen.log_kafka_list_groups_v1('{EMPTY}')), 'g Empty');
    PERFORM pg_temp.is(pg_temp.offsets(), '5 -1');
    PERFORM pg_temp.reset();
END $$;

-- Limits.
DO $$ BEGIN
    PERFORM pg_temp.is(pg_temp.join('a', p_session => 5999), 'INVALID_SESSION_TIMEOUT');
    PERFORM pg_temp.is(pg_temp.join('a', '{}'), 'INCONSISTENT_GROUP_PROTOCOL');
    PERFORM pg_temp.is(pg_temp.join('a', array_fill('p'::text, '{17}')), 'INVALID_REQUEST');
    PERFORM pg_temp.is(pg_temp.join('a', p_metadata => repeat('x', 1048577)::bytea), 'INVALID_REQUEST');
    PERFORM pg_temp.is(pg_temp.join('a', p_instance => repeat('x', 256)), 'INVALID_REQUEST');
    PERFORM pg_temp.is((SELECT error FROM queen.log_kafka_heartbeat_v1(repeat('g', 256), 'm', NULL, 1)), 'INVALID_GROUP_ID');
    PERFORM pg_temp.is(pg_temp.join('a'), '1 range a 1');
    PERFORM pg_temp.is((SELECT error FROM queen.log_kafka_sync_group_v1('g', pg_temp.id('a'), NULL, 1, NULL, NULL, ARRAY[pg_temp.id('a')], ARRAY[repeat('x', 1048577)::bytea])), 'INVALID_REQUEST');
    INSERT INTO queen.kafka_members SELECT g.id, n, NULL, 'pending', '', '', '1 h', '1 h' FROM queen.kafka_groups g, generate_series(1, 999) n;
    PERFORM pg_temp.is(pg_temp.join('b'), 'GROUP_MAX_SIZE_REACHED');
    PERFORM pg_temp.is(pg_temp.join('a'), 'waiting', 'a member may still join again');
    UPDATE queen.kafka_members SET metadata_bytes = 34000;
    PERFORM pg_temp.is(pg_temp.join('a'), 'GROUP_MAX_SIZE_REACHED');
    INSERT INTO queen.kafka_groups (tenant_id, name) SELECT tenant_id, n FROM queen.kafka_groups, generate_series(1, 9999) n;
    PERFORM pg_temp.is((SELECT error FROM queen.log_kafka_join_group_v1('h', '', NULL, 'x', '{x}', '{x}', NULL, 6000, 1)), 'POLICY_VIOLATION');
    PERFORM pg_temp.reset();
END $$;
ROLLBACK;
