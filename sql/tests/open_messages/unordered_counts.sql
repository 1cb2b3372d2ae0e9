-- Every count and state of an unordered queue, from a known history.
BEGIN;

\ir ../lib/ack.sql
\ir ../lib/refusal.sql
\ir ../lib/unordered.sql
\ir ../lib/open_messages.sql

DO $$
DECLARE
    v_id uuid;
BEGIN
    PERFORM pg_temp.known_state('q');
    v_id := pg_temp.partition_id('q');
    PERFORM pg_temp.check_group('q', p_pending => 45, p_processing => 4, p_leases => 3, p_consumed => 55, p_first => 3);
    PERFORM pg_temp.check_queue('q', p_total => 100, p_pending => 45, p_processing => 4, p_first => 3);
    PERFORM pg_temp.is(pg_temp.listed('q', 'g', 'processing'), '{[3,4),[57,60)}', 'processing');
    PERFORM pg_temp.is(pg_temp.listed('q', 'g', 'pending'), '{[20,21),[60,100)}', 'pending');
    PERFORM pg_temp.is(pg_temp.listed('q', NULL, 'completed'), '{[0,3),[4,20),[21,57)}', 'completed');
    PERFORM pg_temp.is(ARRAY(SELECT m."offset" FROM queen.list_messages_v1('q', p_state => 'processing', p_limit => 2, p_offset => 2) m),
        '{57,3}', 'the second page, newest first');

    PERFORM pg_temp.is(concat_ws(' ', g ->> 'status', g ->> 'deliveries', g ->> 'nextOffset', g #>> '{lastError,error}',
            CASE WHEN g ->> 'leaseExpiresAt' IS NOT NULL THEN 'leased' END), w.want, 'the state of offset ' || w.at),
        pg_temp.is(concat_ws(' ', m.state, m.consumed_by, m.lease_expires_at IS NOT NULL, m.groups #>> '{0,consumed}',
            m.groups #>> '{0,leaseExpiresAt}' IS NOT NULL), w.by_id, 'the message with the id ' || w.at)
    FROM (VALUES (3, 'processing 1 3 leased', 'processing 0 t false t'), (4, 'completed 0 3', 'completed 1 f true f'),
        (20, 'pending 1 3 why 20f', 'pending 0 f false f'), (58, 'processing 1 3 leased', 'processing 0 t false t'),
        (60, 'pending 0 3', 'pending 0 f false f')) w (at, want, by_id),
        LATERAL (SELECT queen.get_message_state_v1(v_id, w.at) #> '{groups,0}') s (g), queen.get_message_v1(v_id, w.at::text) m;
    PERFORM pg_temp.is(concat_ws(' ', p #>> '{lastError,offset}', p ->> 'stuck', p ->> 'deliveries', p ->> 'leasedAt' IS NOT NULL),
        '20 false 1 t', 'the partition has the error of one message and the lease of another')
    FROM pg_temp.partition_row('q') p;
    PERFORM pg_temp.is(json_array_length(queen.list_partitions_v1('q', 'g', p_sort => 'leased') -> 'partitions'), 1, 'sorted by lease');
    PERFORM pg_temp.is((queen.get_status_v1() -> 'leases')::jsonb,
        '{"active": 3, "partitionsWithLeases": 1, "totalBatchSize": 4, "totalAcked": 0}', 'the leases of the server');
    PERFORM pg_temp.is(queen.get_status_v1() #>> '{queues,0,totalConsumed}', '55', 'consumed on the server');

    PERFORM queen.configure_queue_v1('q', '{"minPopWaitTime": 100}');
    PERFORM pg_temp.is((SELECT f FROM queen.log_pop_fill_v1('q', NULL, 'g') f)::text, '(100,40)', 'a pop could lease the new ones');
    PERFORM pg_temp.elapse('q', '10 min');
    PERFORM pg_temp.is((SELECT f FROM queen.log_pop_fill_v1('q', NULL, 'g') f)::text, '(100,44)', 'and those whose lease has expired');
    PERFORM pg_temp.check_group('q', p_pending => 45, p_processing => 0, p_leases => 0, p_consumed => 55, p_first => 3);

    PERFORM queen.configure_queue_v1('q', '{"ordered": true}');
    PERFORM pg_temp.is((SELECT f FROM queen.log_pop_fill_v1('q', NULL, 'g') f)::text, '(100,4)', 'in order, new messages wait');
    PERFORM pg_temp.is(pg_temp.pop('q', 10), '3#2 57#2 58#2 59#2', 'the open messages come first'), pg_temp.finish('q', '3c 57c');
    PERFORM pg_temp.check_group('q', p_pending => 43, p_processing => 2, p_leases => 1, p_consumed => 57, p_first => 20);
    PERFORM pg_temp.check_queue('q', p_total => 100, p_pending => 43, p_processing => 2, p_first => 20);
END $$;

-- A cursor at the head is not up to date while a message is open.
DO $$
BEGIN
    PERFORM pg_temp.jobs('last', 100), pg_temp.pop('last', 100), pg_temp.complete('last', 0, 99, '{1}');
    PERFORM pg_temp.check_group('last', p_pending => 1, p_processing => 1, p_leases => 1, p_consumed => 99, p_first => 1);
    PERFORM pg_temp.check_queue('last', p_total => 100, p_pending => 1, p_processing => 1, p_first => 1);
    PERFORM pg_temp.finish('last', '1c');
    PERFORM pg_temp.check_group('last', p_pending => 0, p_processing => 0, p_leases => 0, p_consumed => 100, p_first => 100);
    PERFORM pg_temp.check_queue('last', p_total => 100, p_pending => 0, p_processing => 0, p_first => 100);
END $$;

-- A message is pending for the queue while any named group needs it. Queue mode does not count beside them.
DO $$
BEGIN
    PERFORM pg_temp.known_state('two');
    PERFORM queen.seek_consumer_group_v1('two', 'h', p_partition => 'p', p_offset => 20);
    PERFORM queen.pop_v1('two', 2, 'h');
    PERFORM queen.pop_v1('two', 36, 'h', p_auto_ack => true);
    PERFORM queen.pop_v1('two', 1);
    -- h has 20 and 21 leased and needs everything from 58. g adds 3 and 57. Queue mode has 0 leased.
    PERFORM pg_temp.check_queue('two', p_total => 100, p_pending => 46, p_processing => 7, p_first => 3);
    PERFORM pg_temp.check_group('two', p_pending => 45, p_processing => 4, p_leases => 3, p_consumed => 55, p_first => 3);
    PERFORM pg_temp.is(pg_temp.listed('two', NULL, 'processing'), '{[3,4),[20,22),[57,60)}', 'processing in any group');
    PERFORM pg_temp.is((SELECT array_agg(m."offset") FROM queen.list_messages_v1('two', p_status => 'processing') m), '{0}', 'in queue mode');
    PERFORM queen.delete_consumer_group_v1('g', 'two');
    PERFORM pg_temp.check_queue('two', p_total => 100, p_pending => 44, p_processing => 3, p_first => 20);
END $$;

-- A seek skips the open messages before its target, and repeats the finished ones after it.
DO $$
BEGIN
    PERFORM pg_temp.known_state('seek');
    PERFORM pg_temp.is((queen.seek_consumer_group_v1('seek', 'g', p_partition => 'p', p_offset => w.target, p_expected_offset => 3,
        p_dry_run => true) -> 'preview')::jsonb,
        jsonb_build_object('partitions', 1, 'skipped', w.skipped, 'repeated', w.repeated, 'leasesEnded', 3), 'a seek to ' || w.target)
    FROM (VALUES (0, 0, 55), (30, 2, 27), (60, 5, 0), (100, 45, 0)) w (target, skipped, repeated);
    PERFORM queen.seek_consumer_group_v1('seek', 'g', p_partition => 'p', p_offset => 30, p_expected_offset => 3);
    PERFORM pg_temp.check_group('seek', p_pending => 70, p_processing => 0, p_leases => 0, p_consumed => 55, p_first => 30);
    PERFORM pg_temp.is(ARRAY(SELECT o FROM generate_series(0, 99) o
        WHERE queen.get_message_state_v1(pg_temp.partition_id('seek'), o) #>> '{groups,0,skipped}' = 'true'), '{3,20}', 'sought past');
END $$;

-- An operator can dead-letter any open message, or the next new one, without affecting the others.
DO $$
DECLARE
    c_call CONSTANT text := 'SELECT queen.dead_letter_message_v1(''dead'', ''g'', ''p'', %s)';
BEGIN
    PERFORM pg_temp.known_state('dead');
    PERFORM pg_temp.is(pg_temp.refusal(format(c_call, w.at)), w.want, 'offset ' || w.at)
    FROM (VALUES (20, 'accepted'), (58, 'accepted'), (60, 'accepted'),
        (20, 'QN409  the group has already finished the message at offset 20'),
        (4, 'QN409  the group has already finished the message at offset 4'),
        (62, 'QN409  the group must first receive or dead-letter the message at offset 61')) w (at, want);
    PERFORM pg_temp.is(ARRAY(SELECT concat_ws(' ', d."offset", d.retry_count, d.error) FROM queen.log_dlq d ORDER BY d."offset"),
        ARRAY['20 1 dead-lettered by an operator; last error: why 20f', '58 0 dead-lettered by an operator', '60 0 dead-lettered by an operator'],
        'the dead letters');
    PERFORM pg_temp.check_group('dead', p_pending => 42, p_processing => 3, p_leases => 3, p_consumed => 55, p_first => 3);
    PERFORM pg_temp.is(pg_temp.listed('dead', 'g', 'dead_letter'), '{[20,21),[58,59),[60,61)}', 'their state');
    PERFORM pg_temp.is(pg_temp.finish('dead', '59c'), '+R', 'the rest of the lease is still valid');

    -- Another group, which has one message open, does not wait for a message that is redriven to g.
    PERFORM queen.pop_v1('dead', 1, 'h');
    PERFORM queen.pop_v1('dead', 99, 'h', p_auto_ack => true);
    PERFORM queen.retry_message_v1(pg_temp.partition_id('dead'), '20', p_only_group => true);
    PERFORM pg_temp.is(ARRAY(SELECT s.pending FROM queen.list_group_status_v1('dead') s), '{42,1}', 'pending after a redrive');
END $$;

-- A group does not count a message that was redriven to another one as consumed, whatever the size of its batches.
DO $$
DECLARE
    v_queue text;
BEGIN
    FOR v_size IN 1..4 LOOP
        v_queue := 'other' || v_size;
        PERFORM pg_temp.jobs(v_queue, 1);
        PERFORM queen.pop_v1(v_queue, 1, 'h');
        PERFORM queen.dead_letter_message_v1(v_queue, 'h', 'p', 0);
        PERFORM queen.retry_message_v1(pg_temp.partition_id(v_queue), '0', p_only_group => true);
        PERFORM queen.push_v1(v_queue, '1', p_partition => 'p') FROM generate_series(1, 4);
        PERFORM pg_temp.claim(v_queue, 2, v_size) FROM generate_series(1, 3);
        PERFORM pg_temp.is((SELECT s.consumed FROM queen.group_status s WHERE s.queue = v_queue AND s.consumer_group = 'g'), 0,
            'consumed while batches of ' || v_size || ' are leased');
        PERFORM pg_temp.is(ARRAY(SELECT r.at FROM received r WHERE r.queue = v_queue ORDER BY 1), '{0,2,3,4,5}', 'delivered');
    END LOOP;
END $$;

CREATE FUNCTION pg_temp.consumed(p_queue text) RETURNS bigint LANGUAGE sql AS $$
    SELECT s.consumed FROM queen.group_status s WHERE s.queue = p_queue AND s.consumer_group = 'g'
$$;

-- The same holds if a whole batch between two others is for another group.
DO $$
BEGIN
    PERFORM pg_temp.jobs('between', 2);
    PERFORM queen.pop_v1('between', 2, 'h');
    PERFORM queen.dead_letter_message_v1('between', 'h', 'p', o) FROM generate_series(0, 1) o;
    PERFORM queen.retry_message_v1(pg_temp.partition_id('between'), o::text, p_only_group => true) FROM generate_series(0, 1) o;
    PERFORM pg_temp.push('between', 4, 4);
    PERFORM pg_temp.is(pg_temp.claim('between', 3, 2), '0 1|4 5', 'the batches');
    PERFORM pg_temp.is(pg_temp.consumed('between'), 0, 'consumed while they are leased');
    PERFORM pg_temp.finish('between', '0c 1c'), pg_temp.finish('between', '4c 5c');
    PERFORM pg_temp.is(pg_temp.consumed('between'), 4, 'consumed afterward');
END $$;

-- Nor does a group count the messages that an earlier compaction has removed from a segment.
DO $$
BEGIN
    PERFORM queen.configure_queue_v1('sparse', '{"cleanupPolicy": "compact"}');
    PERFORM queen.push_many_v1('sparse', '{0,1,2,3}', '{p}', NULL, '{a,b,b,c}');
    PERFORM queen.push_v1('sparse', '4', p_partition => 'p');
    PERFORM queen.log_compact_step_v1(pg_temp.partition_id('sparse'), 100, clock_timestamp() + interval '1 day') FROM generate_series(1, 5);
    PERFORM queen.configure_queue_v1('sparse', '{"cleanupPolicy": "delete"}'), pg_temp.jobs('sparse', 0);
    PERFORM pg_temp.is(pg_temp.pop('sparse', 10), '0 2 3 4', 'the remaining messages');
    PERFORM pg_temp.is(pg_temp.consumed('sparse'), 0, 'consumed while they are leased');
END $$;

-- A pop with autoAck counts each message once, if only one of its partitions has open messages.
DO $$
DECLARE
    v_open text;
    v_queue text;
BEGIN
    FOREACH v_open IN ARRAY '{a,b}'::text[] LOOP -- so that either kind of partition can come first
        v_queue := 'mixed_' || v_open;
        PERFORM pg_temp.jobs(v_queue, 0);
        PERFORM queen.push_many_v1(v_queue, '{0,1,2}', ARRAY[p]) FROM unnest('{a,b}'::text[]) p;
        PERFORM queen.log_pop_v2(v_queue, v_open, 'g', 1);
        PERFORM pg_temp.is((SELECT count(*) FROM queen.pop_v1(v_queue, 10, 'g', p_auto_ack => true, p_max_partitions => 0)), 5, 'delivered');
        PERFORM pg_temp.is(pg_temp.consumed(v_queue), 5, 'consumed with an open message in ' || v_open);
    END LOOP;
END $$;

ROLLBACK;
