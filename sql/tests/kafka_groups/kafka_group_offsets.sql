-- Committed offsets are cursors, and a group is used by one protocol at a time on a queue.
BEGIN;
\ir ../lib/kafka_groups.sql

-- Commits move the cursor in both directions, and count as consumption.
DO $$ BEGIN
    PERFORM pg_temp.is(pg_temp.commit('', -1, 7, p_metadata => E'\\x0001'), '');
    PERFORM pg_temp.is((SELECT metadata FROM queen.log_kafka_fetch_offsets_v1('g')), E'\\x0001'::bytea);
    PERFORM pg_temp.is(queen.get_consumer_group_v1('g')::jsonb #> '{t,partitions}' @> '[{"offsetLag": 3, "totalConsumed": 7}]', true);
    PERFORM pg_temp.is(pg_temp.commit('', -1, 10) || pg_temp.commit('', -1, 2), '');
    PERFORM pg_temp.is(pg_temp.commit('', -1, NULL), 'OFFSET_OUT_OF_RANGE');
    PERFORM pg_temp.is(pg_temp.commit('', -1, 1, 2), 'UNKNOWN_TOPIC_OR_PARTITION');
    PERFORM pg_temp.is(pg_temp.commit('', -1, 1, p_metadata => repeat('x', 4097)::bytea), 'OFFSET_METADATA_TOO_LARGE');
    PERFORM pg_temp.is(pg_temp.commit('', 1, 1), 'ILLEGAL_GENERATION');
    PERFORM queen.push_v1('named', '1');
    PERFORM pg_temp.is(pg_temp.commit('', -1, 0, 0, 'named'), 'INVALID_TOPIC_EXCEPTION');
    PERFORM pg_temp.is(pg_temp.offsets(), '2 -1');
    PERFORM pg_temp.is((SELECT min("offset") FROM queen.pop_v1('t', 1, 'g', 'Default-0')), 2);
    PERFORM pg_temp.reset();
END $$;

-- An offset outside the log is returned to Kafka clients, but workers and retention skip no later message.
DO $$
DECLARE
    r queen.kafka_producer_row := queen.log_kafka_init_producer_v1('x', 900000);
BEGIN
    PERFORM queen.configure_queue_v1('far', '{"numberedPartitions": 1}');
    CREATE FUNCTION pg_temp.far(p_offset bigint DEFAULT NULL) RETURNS text LANGUAGE sql AS $f$
        SELECT pg_temp.is(pg_temp.commit('', -1, p_offset, 0, 'far'), '') WHERE p_offset IS NOT NULL;
        SELECT next_offset || ' ' || (queen.get_consumer_group_v1('g') #>> '{far,partitions,0,offsetLag}')
        FROM queen.log_kafka_fetch_offsets_v1('g', '{far}', '{0}')
    $f$;
    PERFORM pg_temp.is(pg_temp.far(3), '3 0');
    PERFORM queen.push_v1('far', '1') FROM generate_series(1, 5);
    PERFORM pg_temp.is(pg_temp.far(), '3 5');
    PERFORM pg_temp.is(queen.log_kafka_is_committed_v1('g', '', NULL, -1, '{far}', '{0}', '{0}'), false);
    PERFORM pg_temp.is(pg_temp.far(3), '3 2', 'the offset is now within the log');
    PERFORM pg_temp.is(pg_temp.far(2), '2 3');
    PERFORM pg_temp.is(pg_temp.far(-9223372036854775808), '-9223372036854775808 3');
    PERFORM pg_temp.is(pg_temp.far(9223372036854775807), '9223372036854775807 0');
    PERFORM queen.seek_consumer_group_v1('far', 'g', p_to_end => true);
    PERFORM pg_temp.is(pg_temp.far(), '5 0');
    PERFORM queen.log_kafka_add_to_transaction_v1('x', r.producer_id, r.epoch);
    PERFORM queen.log_kafka_commit_offsets_v1('g', '', NULL, -1, '{far}', '{0}', '{50}', NULL, 'x', r.producer_id, r.epoch);
    PERFORM queen.log_kafka_end_transaction_v1('x', r.producer_id, r.epoch, true), queen.push_v1('far', '2');
    PERFORM pg_temp.is(pg_temp.far(50), '50 1', 'a repetition changes nothing');
    PERFORM pg_temp.is((SELECT min("offset") FROM queen.pop_v1('far', 1, 'g', p_auto_ack => true)), 5);
    PERFORM pg_temp.is(pg_temp.far(), '6 0', 'Kafka clients continue where the workers have stopped');
    PERFORM pg_temp.reset();
END $$;

-- Pops find nothing while the group has members, and other groups are not affected.
DO $$ BEGIN
    PERFORM pg_temp.join('a'), pg_temp.sync('a', 1);
    PERFORM pg_temp.is(pg_temp.offsets(), '-1 -1', 'joining creates no cursor');
    PERFORM pg_temp.is(queen.get_consumer_group_v1('g') #>> '{t,kafka,members,0,clientId}', 'a');
    PERFORM pg_temp.commit('a', 1, 4), pg_temp.commit('a', 1, 10, 1);
    PERFORM pg_temp.is((SELECT count(*) FROM queen.pop_v1('t', 10, 'g')), 0);
    PERFORM pg_temp.is((SELECT count(*) FROM queen.pop_v1('t', 10, 'g', 'Default-0', p_auto_ack => true)), 0);
    PERFORM pg_temp.is((SELECT seconds BETWEEN 1 AND 600 FROM queen.log_check_controls_v2('t', 'g')), true);
    PERFORM pg_temp.is((SELECT has_controls FROM queen.log_subscribe_v1('t', 'g')), true);
    PERFORM pg_temp.is(queen.get_consumer_group_v1('g') #>> '{t,controls}', NULL);
    PERFORM pg_temp.is((SELECT count(*) FROM queen.pop_v1('t', 10, 'other')), 10);
    PERFORM pg_temp.is((queen._load_queue(queen._new_pop(NULL, 'other'), 't')).has_controls, false);
    PERFORM pg_temp.is(pg_temp.commit('a', 1, 5) || pg_temp.join('a'), '2 range a 1', 'the refused pops do not displace the members');
    PERFORM pg_temp.pass('11 min');
    PERFORM pg_temp.is((SELECT min("offset") FROM queen.pop_v1('t', 10, 'g')), 5, 'the block lapses without any call by Kafka');
    PERFORM pg_temp.reset();
END $$;

-- Leases and recent pops keep Kafka clients out, but a seek does not.
DO $$ BEGIN
    PERFORM queen.pop_v1('t', 3, 'g', 'Default-0', p_auto_ack => true);
    PERFORM pg_temp.is(pg_temp.join('a'), 'COORDINATOR_LOAD_IN_PROGRESS');
    PERFORM pg_temp.is(pg_temp.commit('', -1, 9), 'COORDINATOR_LOAD_IN_PROGRESS');
    PERFORM pg_temp.is((SELECT error FROM queen.log_kafka_delete_group_v1('g')), 'NON_EMPTY_GROUP');
    PERFORM queen.pop_v1('t', 1, 'g', 'Default-0', p_lease_seconds => 600);
    PERFORM pg_temp.pass('5 min');
    PERFORM pg_temp.is(pg_temp.join('a'), 'COORDINATOR_LOAD_IN_PROGRESS');
    PERFORM pg_temp.pass('6 min'), queen.seek_consumer_group_v1('t', 'g', true, p_partition => 'Default-1');
    PERFORM pg_temp.is(pg_temp.join('a'), '1 range a 1');
    PERFORM pg_temp.is(pg_temp.offsets(), '3 10');
    PERFORM pg_temp.reset();
END $$;

-- A seek or a deletion removes the members, unless it concerns another queue.
DO $$ BEGIN
    PERFORM pg_temp.join('a'), pg_temp.sync('a', 1), pg_temp.commit('a', 1, 8), queen.seek_consumer_group_v1('named', 'g', true);
    PERFORM pg_temp.is(pg_temp.beat('a', 1), '');
    PERFORM queen.seek_consumer_group_v1('t', 'g', p_partition => 'Default-0', p_offset => 2);
    PERFORM pg_temp.is(pg_temp.commit('a', 1, 9), 'UNKNOWN_MEMBER_ID');
    PERFORM pg_temp.is(pg_temp.offsets(), '2 -1');
    PERFORM pg_temp.join('b'), queen.delete_consumer_group_v1('g');
    PERFORM pg_temp.is(pg_temp.state(), 'Dead 0');
    PERFORM pg_temp.reset();
END $$;

-- Kafka's deletions spare what is in use, and the group's other queues.
DO $$ BEGIN
    PERFORM pg_temp.is((SELECT error FROM queen.log_kafka_delete_group_v1('g')), 'GROUP_ID_NOT_FOUND');
    PERFORM pg_temp.join('a'), pg_temp.sync('a', 1), pg_temp.commit('a', 1, 8), pg_temp.commit('a', 1, 8, 1), queen.seek_consumer_group_v1('named', 'g', true);
    PERFORM pg_temp.is((SELECT error FROM queen.log_kafka_delete_group_v1('g')), 'NON_EMPTY_GROUP');
    PERFORM pg_temp.is((SELECT error FROM queen.log_kafka_delete_offsets_v1('g', '{t}', '{0}')), 'GROUP_SUBSCRIBED_TO_TOPIC');
    PERFORM pg_temp.leave('a');
    PERFORM pg_temp.is((SELECT error FROM queen.log_kafka_delete_offsets_v1('g', '{t}', '{0}')), '');
    PERFORM pg_temp.is(pg_temp.offsets(), '-1 8');
    PERFORM pg_temp.is((SELECT error FROM queen.log_kafka_delete_group_v1('g')), '');
    PERFORM pg_temp.is(pg_temp.state() || ' ' || pg_temp.offsets(), 'Dead 0 -1 -1');
    PERFORM pg_temp.is((SELECT json_object_keys(queen.get_consumer_group_v1('g'))), 'named');
    PERFORM pg_temp.reset();
END $$;

-- A member that only sends heartbeats keeps its group from becoming idle.
DO $$ BEGIN
    PERFORM pg_temp.join('a'), pg_temp.sync('a', 1), pg_temp.commit('a', 1, 8);
    UPDATE queen.group_activity SET last_active_at = last_active_at - interval '1 day';
    PERFORM pg_temp.beat('a', 1);
    PERFORM pg_temp.is(queen._is_idle(id, 'g', now() - interval '1 hour', true), false) FROM queen.queues WHERE name = 't';
    PERFORM pg_temp.reset();
END $$;

-- Another tenant has its own group of the same name.
DO $$ BEGIN
    PERFORM pg_temp.join('a'), pg_temp.sync('a', 1), pg_temp.commit('a', 1, 8);
    PERFORM pg_temp.is((SELECT error FROM queen.log_kafka_heartbeat_v1('g', pg_temp.id('a'), NULL, 1, gen_random_uuid())), 'UNKNOWN_MEMBER_ID');
    PERFORM pg_temp.is((SELECT count(*) FROM queen.log_kafka_list_groups_v1(NULL, gen_random_uuid())), 0);
    PERFORM pg_temp.is((SELECT next_offset FROM queen.log_kafka_fetch_offsets_v1('g', '{t}', '{0}',
        p_tenant_id => gen_random_uuid())), -1);
    PERFORM queen.delete_consumer_group_v1('g', p_tenant_id => gen_random_uuid());
    PERFORM pg_temp.is(pg_temp.beat('a', 1), '');
    PERFORM pg_temp.reset();
END $$;

-- A native cursor that retention has passed continues at the log start. A Kafka commit is returned unchanged.
DO $$ BEGIN
    PERFORM queen.seek_consumer_group_v1('t', 'g', p_timestamp => '2000-01-01'), pg_temp.commit('', -1, 1, 1);
    PERFORM queen._move_log_start(p.id, 5) FROM queen.log_partitions p WHERE p.name LIKE 'Default-_';
    PERFORM pg_temp.is(pg_temp.offsets(), '5 1');
    PERFORM pg_temp.reset();
END $$;

-- Deleting a topic removes the members, once, even if it was created after they had joined or its row is gone.
DO $$ BEGIN
    PERFORM pg_temp.join('a'), pg_temp.sync('a', 1), queen.delete_queue_v1('named');
    PERFORM pg_temp.is(pg_temp.beat('a', 1), '');
    PERFORM queen.delete_queue_v1('t');
    PERFORM pg_temp.is(pg_temp.beat('a', 1), 'UNKNOWN_MEMBER_ID');
    PERFORM pg_temp.is(pg_temp.join('b'), '3 range b 1');
    PERFORM queen.configure_queue_v1('t', '{"numberedPartitions": 1}'), pg_temp.sync('b', 3);
    PERFORM pg_temp.is(pg_temp.beat('b', 3), '');
    DELETE FROM queen.queues WHERE name = 't';
    PERFORM queen.configure_queue_v1('t', '{"numberedPartitions": 1}'), queen.push_v1('t', '1');
    PERFORM pg_temp.is(pg_temp.commit('b', 3, 1), 'UNKNOWN_MEMBER_ID');
END $$;
ROLLBACK;
