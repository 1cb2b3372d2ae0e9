-- Turning the option ordered off and on, and the options that exclude it.
BEGIN;

\ir ../lib/ack.sql
\ir ../lib/refusal.sql
\ir ../lib/unordered.sql

DO $$
DECLARE
    c_ordered CONSTANT jsonb := '{"ordered": true, "retryLimit": 1, "retryBackoffMs": 10000}';
BEGIN
    PERFORM pg_temp.jobs('blocked', 3, c_ordered), pg_temp.pop('blocked', 1), pg_temp.finish('blocked', '0f');
    PERFORM queen.configure_queue_v1('blocked', '{"ordered": false}');
    PERFORM pg_temp.is(pg_temp.pop('blocked', 5), '1 2', 'the messages behind a back-off go on');
    PERFORM pg_temp.elapse('blocked', '13 s');
    PERFORM pg_temp.is(pg_temp.pop('blocked', 5), '0#2', 'the first keeps its back-off and attempts');
    PERFORM pg_temp.is(pg_temp.finish('blocked', '0f'), '+RD', 'and its failures');

    -- Retention has deleted two messages that the group never received. The order ends after the failure, or before it.
    FOR i IN 1..2 LOOP
        PERFORM pg_temp.jobs('cut' || i, 2, c_ordered), pg_temp.push('cut' || i, 2);
        PERFORM queen._move_log_start(pg_temp.partition_id('cut' || i), 2), pg_temp.pop('cut' || i, 1);
        PERFORM queen.configure_queue_v1('cut' || i, '{"ordered": false}') WHERE i = 2;
        PERFORM pg_temp.finish('cut' || i, '2f'), queen.configure_queue_v1('cut' || i, '{"ordered": false}');
        PERFORM pg_temp.is((SELECT string_agg(concat(first_offset, ' after ', skipped), ', ')
            FROM queen.log_claim_v1('cut' || i, 'g', ARRAY[pg_temp.partition_id('cut' || i)], p_batch => 5)),
            '3 after 2', 'the first retained message keeps its back-off, and the deleted ones are reported');
        PERFORM pg_temp.elapse('cut' || i, '13 s');
        PERFORM pg_temp.is(pg_temp.pop('cut' || i, 5), '2#2', 'and its attempts');
    END LOOP;

    PERFORM pg_temp.jobs('leased', 3, c_ordered), pg_temp.pop('leased', 2), queen.configure_queue_v1('leased', '{"ordered": false}');
    PERFORM pg_temp.is(pg_temp.pop('leased', 5), '', 'a running lease still has its partition');
    PERFORM pg_temp.is(pg_temp.finish('leased', '0c 1f'), '+R +R', 'and can be acknowledged');
    PERFORM pg_temp.is(pg_temp.pop('leased', 5), '2', 'its failure blocks nothing');

    PERFORM pg_temp.jobs('expired', 3, c_ordered), pg_temp.pop('expired', 2), queen.configure_queue_v1('expired', '{"ordered": false}');
    PERFORM pg_temp.elapse('expired', '1 hour');
    PERFORM pg_temp.is(pg_temp.claim('expired', 5), '0#2|1|2', 'after an expired lease');

    PERFORM pg_temp.push('expired', 2), pg_temp.finish('expired', '0c'), pg_temp.finish('expired', '1r');
    PERFORM queen.configure_queue_v1('expired', '{"ordered": true}');
    PERFORM pg_temp.is(pg_temp.pop('expired', 5), '1#2', 'with the order on again, open messages come first');
    PERFORM pg_temp.finish('expired', '1c');
    PERFORM pg_temp.is(pg_temp.pop('expired', 1), '', 'until none is left');
    PERFORM pg_temp.is(pg_temp.ack('expired', NULL, '4c'), 'an', 'an ack without a lease cannot pass them');
    ASSERT starts_with(pg_temp.configure('expired', '{"cleanupPolicy": "compact"}'), 'QN400 cleanupPolicy '), 'nor can compaction';
    PERFORM pg_temp.finish('expired', '2c');
    PERFORM pg_temp.is(pg_temp.pop('expired', 1), '3', 'then the order applies');
    PERFORM pg_temp.is(pg_temp.pop('expired', 1), '', 'with one lease for the partition');

    PERFORM pg_temp.jobs('last', 2, '{"maxDeliveries": 1}'), pg_temp.pop('last', 1), pg_temp.elapse('last', '1 hour');
    PERFORM queen.configure_queue_v1('last', '{"ordered": true}');
    PERFORM pg_temp.is(pg_temp.pop('last', 5), '1', 'the pop that dead-letters the last open message goes on in order');
END $$;

DO $$
BEGIN
    PERFORM queen.configure_queue_v1('latest', '{"ordered": false}'), pg_temp.push('latest', 3);
    PERFORM pg_temp.is((SELECT string_agg("offset"::text, ' ') FROM queen.pop_v1('latest', 5, 'g', p_conflation => true)), '2', 'a conflating group');
    PERFORM pg_temp.push('latest', 1);
    PERFORM pg_temp.is((SELECT count(*) FROM queen.pop_v1('latest', 5, 'g', p_conflation => true)), 0, 'has one lease for a partition');

    ASSERT starts_with(pg_temp.configure('latest', '{"numberedPartitions": 2}'), 'QN400 numberedPartitions '), 'numbered';
    ASSERT starts_with(pg_temp.configure('latest', '{"cleanupPolicy": "compact,delete"}'), 'QN400 cleanupPolicy '), 'compaction';
    ASSERT starts_with(pg_temp.refusal($s$SELECT queen.register_stream_query_v1('sum', 'latest', 'h')$s$), 'QN400 source_queue '), 'a stream query';
    PERFORM queen.configure_queue_v1('topic', '{"numberedPartitions": 2}'), queen.register_stream_query_v1('sum', 'source', 'h');
    ASSERT starts_with(pg_temp.configure('topic', '{"ordered": false}'), 'QN400 ordered '), 'a topic';
    ASSERT starts_with(pg_temp.configure('source', '{"ordered": false}'), 'QN400 ordered '), 'the source of a stream';
END $$;

-- A pop by labels gives one lease, which never mixes the two kinds of queue.
DO $$
DECLARE
    r record;
BEGIN
    PERFORM pg_temp.jobs('n' || i, 2, jsonb_build_object('namespace', 'n', 'ordered', i > 2)) FROM generate_series(1, 4) i;
    FOR i IN 1..4 LOOP
        SELECT count(DISTINCT lease_id) AS leases, min(lease_id) AS lease_id INTO r FROM queen.pop_discovery_v1('n', p_batch => 10, p_group => 'g', p_max_partitions => 0);
        CONTINUE WHEN r.leases = 0;
        PERFORM pg_temp.is(r.leases, 1, 'leases'), pg_temp.is((SELECT bool_and(success) FROM queen.ack_lease_v1(r.lease_id, 'g')), true, 'ack');
    END LOOP;
    PERFORM pg_temp.elapse('n' || i, '1 hour') FROM generate_series(1, 4) i;
    PERFORM pg_temp.is((SELECT count(*) FROM queen.pop_discovery_v1('n', p_batch => 10, p_group => 'g')), 0, 'all are completed');
END $$;

ROLLBACK;
