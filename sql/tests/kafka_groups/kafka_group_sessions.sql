-- A session ends one timeout after the last heartbeat, although most heartbeats are not recorded.
BEGIN;
\ir ../lib/kafka_groups.sql

CREATE FUNCTION pg_temp.silence(p_client text, p_server text, p_time interval) RETURNS boolean LANGUAGE sql AS $$
    SELECT queen.log_kafka_record_silence_v1('g', pg_temp.id(p_client), md5(p_server)::uuid, (extract(epoch FROM p_time) * 1000)::bigint)
$$;
-- Makes a stable group of a and b in generation 2, with sessions of ten minutes. Both use the server one for 15 minutes.
CREATE FUNCTION pg_temp.start() RETURNS void LANGUAGE plpgsql AS $$
BEGIN
    PERFORM pg_temp.reset(), pg_temp.join('a'), pg_temp.join('b'), pg_temp.join('a'), pg_temp.sync('a', 2), pg_temp.sync('b', 2);
    FOR i IN 1..3 LOOP
        PERFORM pg_temp.pass('5 min'), pg_temp.is(pg_temp.beat('a', 2, 'one') || pg_temp.beat('b', 2, 'one'), '');
    END LOOP;
END $$;
CREATE FUNCTION pg_temp.versions() RETURNS tid[] LANGUAGE sql AS $$ SELECT ARRAY(SELECT ctid FROM queen.kafka_members ORDER BY 1) $$;
CREATE FUNCTION pg_temp.is_committed(p_client text, p_generation integer, p_offset bigint, p_metadata bytea DEFAULT NULL) RETURNS boolean
LANGUAGE sql AS $$
    SELECT queen.log_kafka_is_committed_v1('g', coalesce(pg_temp.id(p_client), ''), NULL, p_generation, '{t}', '{0}', ARRAY[p_offset], ARRAY[p_metadata])
$$;

-- A caller without a server id gets the exact timeout.
DO $$ BEGIN
    PERFORM pg_temp.join('a', p_session => 45000), pg_temp.sync('a', 1), pg_temp.pass('46 s');
    PERFORM pg_temp.is(pg_temp.beat('a', 1), 'UNKNOWN_MEMBER_ID');
END $$;

-- So does a server that would report the silence too late.
DO $$ BEGIN
    PERFORM pg_temp.reset(), pg_temp.join('a', p_session => 59000), pg_temp.sync('a', 1), pg_temp.is(pg_temp.beat('a', 1, 'one'), '');
    PERFORM pg_temp.is((SELECT server_id FROM queen.kafka_members), NULL);
END $$;

-- A member dies.
DO $$
DECLARE
    v_versions tid[];
BEGIN
    PERFORM pg_temp.start(), pg_temp.pass('1 min');
    v_versions := pg_temp.versions();
    PERFORM pg_temp.beat('a', 2, 'one'), pg_temp.is(pg_temp.commit('a', 2, 1), '');
    PERFORM pg_temp.is(pg_temp.versions(), v_versions, 'neither heartbeats nor commits write the members');
    PERFORM pg_temp.is(pg_temp.silence('b', 'one', '1 min'), true), pg_temp.pass('8 min 30 s');
    PERFORM pg_temp.is(pg_temp.beat('a', 2, 'one'), ''), pg_temp.pass('31 s');
    PERFORM pg_temp.is(pg_temp.beat('a', 2, 'one'), 'REBALANCE_IN_PROGRESS');
    PERFORM pg_temp.is(pg_temp.beat('b', 2, 'one'), 'UNKNOWN_MEMBER_ID');
END $$;

-- A server dies with one of its members, and the other moves.
DO $$ BEGIN
    PERFORM pg_temp.start(), pg_temp.pass('9 min 30 s');
    PERFORM pg_temp.is(pg_temp.beat('a', 2, 'two'), '');
    PERFORM pg_temp.is(pg_temp.state(), 'Stable 2'), pg_temp.pass('33 s');
    PERFORM pg_temp.is(pg_temp.beat('a', 2, 'two'), 'REBALANCE_IN_PROGRESS');
END $$;

-- A server cannot end the session of a member that has moved, also to a server of an earlier release.
DO $$ BEGIN
    PERFORM pg_temp.start(), pg_temp.pass('6 min'), pg_temp.beat('a', 2, 'two'), pg_temp.beat('b', 2), pg_temp.pass('6 min');
    PERFORM pg_temp.beat('a', 2, 'two'), pg_temp.beat('b', 2);
    PERFORM pg_temp.is(pg_temp.silence('a', 'one', '12 min') AND pg_temp.silence('b', 'one', '12 min'), true), pg_temp.pass('6 min');
    PERFORM pg_temp.is(pg_temp.state(), 'Stable 2');
END $$;

-- A report about a member that waits in a join does not end its session, and one about a former member changes nothing.
DO $$ BEGIN
    PERFORM pg_temp.start(), pg_temp.is(pg_temp.join('b', p_metadata => 'other'), 'waiting'), pg_temp.pass('6 min');
    PERFORM pg_temp.await('b'), pg_temp.beat('a', 2, 'one'), pg_temp.silence('b', 'one', '6 min'), pg_temp.pass('6 min');
    PERFORM pg_temp.is(pg_temp.await('b'), 'waiting'), pg_temp.leave('a'), pg_temp.is(pg_temp.sync('b', 3), 'b');
    PERFORM pg_temp.is(pg_temp.silence('a', 'one', '20 min'), true), pg_temp.is(pg_temp.state(), 'Stable 1');
END $$;

-- A member that its server has lost track of does not stay for good.
DO $$ BEGIN
    PERFORM pg_temp.start();
    FOR i IN 1..8 LOOP
        PERFORM pg_temp.pass('5 min'), pg_temp.beat('a', 2, 'one');
    END LOOP;
    PERFORM pg_temp.is(pg_temp.state(), 'PreparingRebalance 1');
    PERFORM pg_temp.is(pg_temp.beat('a', 2, 'one'), 'REBALANCE_IN_PROGRESS');
END $$;

-- Pops, operators and maintenance see the unrecorded heartbeats.
DO $$ BEGIN
    PERFORM pg_temp.start(), pg_temp.pass('1 min');
    PERFORM queen.log_forget_groups_step_v1();
    PERFORM pg_temp.is((SELECT count(*) FROM queen.pop_v1('t', 10, 'g')), 0);
    PERFORM pg_temp.is((queen.get_consumer_group_v1('g') #>> '{t,kafka,members,0,lastSeenAt}')::timestamptz > now() - interval '2 min', true);
    PERFORM pg_temp.is(pg_temp.state(), 'Stable 2'), pg_temp.pass('61 min');
    PERFORM queen.log_forget_groups_step_v1();
    PERFORM pg_temp.is((SELECT count(*) FROM queen.kafka_members) + (SELECT count(*) FROM queen.kafka_servers), 0);
END $$;

-- An unrecorded heartbeat still notices a failover, and keeps its group active.
DO $$ BEGIN
    PERFORM pg_temp.start();
    UPDATE queen.group_activity SET last_active_at = now() - interval '2 min';
    PERFORM pg_temp.beat('a', 2, 'one');
    PERFORM pg_temp.is((SELECT last_active_at >= now() FROM queen.group_activity), true);
    PERFORM pg_temp.is(pg_temp.beat('a', 1, 'one'), 'ILLEGAL_GENERATION');
    UPDATE queen.kafka_groups SET timeline = timeline + 1;
    PERFORM pg_temp.is(pg_temp.beat('a', 2, 'one'), 'UNKNOWN_MEMBER_ID');
END $$;

-- The clock is set back after a server has died.
DO $$ BEGIN
    PERFORM pg_temp.start(), pg_temp.pass('-1 day'), pg_temp.is(pg_temp.beat('a', 2, 'two'), ''), pg_temp.pass('6 min');
    PERFORM pg_temp.is(pg_temp.beat('a', 2, 'two'), ''), pg_temp.pass('5 min');
    PERFORM pg_temp.is(pg_temp.beat('a', 2, 'two'), 'REBALANCE_IN_PROGRESS');
END $$;

-- Only a commit that would succeed and change nothing counts as done.
DO $$ BEGIN
    PERFORM pg_temp.start();
    PERFORM pg_temp.is(pg_temp.is_committed('a', 2, 0), false, 'no cursor'), pg_temp.commit('a', 2, 3), pg_temp.beat('a', 2, 'one');
    PERFORM pg_temp.is(pg_temp.is_committed('a', 2, 3), true);
    PERFORM pg_temp.is(pg_temp.is_committed('a', 2, 4) OR pg_temp.is_committed('a', 2, 3, 'x') OR pg_temp.is_committed('a', 1, 3)
        OR pg_temp.is_committed('nobody', 2, 3) OR pg_temp.is_committed('nobody', -1, 3), false);
    INSERT INTO queen.kafka_staged_offsets (transaction_id, consumer_group, partition_id, next_offset, member_id)
    SELECT gen_random_uuid(), 'g', partition_id, 5, '' FROM queen.log_consumers;
    PERFORM pg_temp.is(pg_temp.is_committed('a', 2, 3), false, 'the commit must drop the staged offset');
    PERFORM pg_temp.commit('a', 2, 3), pg_temp.pass('1 min');
    PERFORM pg_temp.is(pg_temp.is_committed('a', 2, 3), false, 'without heartbeats, the commit must renew the session');
    PERFORM pg_temp.leave('a'), pg_temp.leave('b');
    PERFORM pg_temp.is(pg_temp.is_committed('nobody', -1, 3), false, 'the first commit without a member must be recorded');
    PERFORM pg_temp.commit('nobody', -1, 3), pg_temp.is(pg_temp.is_committed('nobody', -1, 3), true);
    UPDATE queen.group_activity SET popped_at = clock_timestamp();
    PERFORM pg_temp.is(pg_temp.is_committed('nobody', -1, 3), false, 'workers have taken over');
END $$;
ROLLBACK;
