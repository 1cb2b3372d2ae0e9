-- A Kafka group's first commit holds the whole topic, without deciding where its consumers start.
BEGIN;
\ir ../lib/kafka_groups.sql

-- Lets a worker finish the topic, deletes what every group has finished, and returns the start of each partition.
CREATE FUNCTION pg_temp.starts() RETURNS text LANGUAGE plpgsql AS $$
BEGIN
    PERFORM queen.pop_v1('t', 100, 'worker', p.name, p_auto_ack => true) FROM queen.log_partitions p;
    PERFORM queen._retention_step(p.id, queen._retention_rules(NULL, clock_timestamp() + interval '1 day')) FROM queen.log_partitions p;
    RETURN (SELECT string_agg(p.log_start::text, ' ' ORDER BY p.name) FROM queen.log_partitions p);
END $$;

DO $$ BEGIN
    PERFORM queen.configure_queue_v1('t', '{"retentionEnabled": true, "completedRetentionSeconds": 1}');
    PERFORM pg_temp.is(pg_temp.commit('', -1, 4), '');
    PERFORM queen.configure_queue_v1('t', '{"numberedPartitions": 3}');
    PERFORM queen.push_v1('t', to_json(n), 'Default-2') FROM generate_series(1, 5) n;
    PERFORM pg_temp.is(pg_temp.starts(), '4 0 0');
    PERFORM pg_temp.is(pg_temp.offsets(), '4 -1', 'auto.offset.reset still decides');
    PERFORM pg_temp.is((SELECT count(*) FROM queen.log_kafka_fetch_offsets_v1('g')), 1);

    PERFORM pg_temp.commit('', -1, 1, 1), queen.log_kafka_delete_offsets_v1('g', '{t}', '{0}');
    PERFORM pg_temp.is(pg_temp.starts(), '4 1 0', 'an offset remains');
    PERFORM queen.log_kafka_delete_offsets_v1('g', '{t}', '{1}');
    PERFORM pg_temp.is(pg_temp.starts(), '10 10 5', 'the last offset was deleted');
    PERFORM pg_temp.reset();
END $$;

-- The first worker of the group still chooses its subscription, which then also applies to Kafka consumers.
DO $$ BEGIN
    PERFORM pg_temp.commit('', -1, 10), queen.push_v1('t', '11', 'Default-1');
    PERFORM pg_temp.is((SELECT count(*) FROM queen.pop_v1('t', 10, 'g', p_subscription_mode => 'new', p_conflation => true)), 0);
    PERFORM pg_temp.is(queen._conflates(id, 'g'), true) FROM queen.queues WHERE name = 't';
    PERFORM pg_temp.is(pg_temp.offsets(), '10 11');
    PERFORM pg_temp.reset();
END $$;
ROLLBACK;
