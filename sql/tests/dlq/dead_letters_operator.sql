-- An operator sees why a message fails, dead-letters it, and redrives it to the group that failed.
BEGIN;
CREATE FUNCTION pg_temp.drain(p_queue text, p_group text, p_batch integer DEFAULT 100) RETURNS text LANGUAGE plpgsql AS $$
DECLARE
    r record;
    v_seen text := '';
BEGIN
    LOOP
        SELECT string_agg(m.payload::text, ' ') AS payloads, array_agg(m.transaction_id) AS ids, min(m.lease_id) AS lease,
            min(m.partition_id::text)::uuid AS partition_id
        INTO r FROM queen.pop_v1(p_queue, p_batch, p_group, p_conflation => p_group = 'latest') m;
        EXIT WHEN r.ids IS NULL;
        ASSERT (SELECT bool_and(a.success AND a.lease_released) FROM queen.ack_v1(r.partition_id, r.ids, r.lease, p_group) a);
        v_seen := v_seen || ' ' || r.payloads;
    END LOOP;
    RETURN ltrim(v_seen);
END $$;
CREATE FUNCTION pg_temp.fail(p_queue text, p_group text, p_status text, p_error text) RETURNS void LANGUAGE sql AS $$
    SELECT queen.ack_v1(m.partition_id, ARRAY[m.transaction_id], m.lease_id, p_group, p_status, p_error)
    FROM queen.pop_v1(p_queue, 1, p_group) m
$$;
CREATE FUNCTION pg_temp.error(p_queue text) RETURNS text LANGUAGE sql AS $$
    SELECT (e ->> 'offset') || ' ' || (e ->> 'error')
    FROM (SELECT queen.get_consumer_group_v1('g') -> p_queue -> 'partitions' -> 0 -> 'lastError') x (e)
$$;
CREATE FUNCTION pg_temp.pending(p_queue text, p_group text) RETURNS bigint LANGUAGE sql AS $$
    SELECT s.pending FROM queen.list_group_status_v1(p_queue) s WHERE s.consumer_group = p_group
$$;

DO $$
BEGIN
    PERFORM queen.configure_queue_v1('q', '{"retryLimit": 100}');
    PERFORM queen.push_many_v1('q', '{1,2,3}', NULL, '{a,b,c}');
    PERFORM pg_temp.fail('q', 'g', 'failed', 'first'), pg_temp.fail('q', 'g', 'failed', 'card declined');
    PERFORM pg_temp.fail('q', 'g', 'retry', NULL) FROM generate_series(1, 3);
    ASSERT pg_temp.error('q') = '0 card declined', 'returning a message without an error keeps the last one';
    ASSERT queen.list_partitions_v1('q', 'g') -> 'partitions' -> 0 -> 'lastError' ->> 'error' = 'card declined';
    ASSERT (SELECT d.finding LIKE '%"card declined"%' FROM queen.doctor_v1() d WHERE d.check_name = 'stuck partition');

    BEGIN
        PERFORM queen.dead_letter_message_v1('q', 'g', 'Default', 2);
        ASSERT false, 'an earlier message is pending';
    EXCEPTION WHEN SQLSTATE 'QN409' THEN
        ASSERT SQLERRM = 'the group must first complete or dead-letter the message at offset 0', SQLERRM;
    END;
    PERFORM queen.dead_letter_message_v1('q', 'g', 'Default', 0, 'customer deleted');
    ASSERT (SELECT d.error FROM queen.list_dead_letters_v1('q') d) = 'customer deleted; last error: card declined';
    ASSERT pg_temp.error('q') IS NULL;

    PERFORM queen.pop_v1('q', 1, 'g');
    UPDATE queen.log_consumers SET lease_expires_at = now();
    PERFORM pg_temp.fail('q', 'g', 'retry', NULL);
    ASSERT pg_temp.error('q') = '1 the lease expired';
    PERFORM pg_temp.fail('q', 'g', 'failed', repeat('é', 5000));
    ASSERT pg_temp.error('q') = '1 ' || repeat('é', 1000);
    PERFORM pg_temp.fail('q', 'g', 'completed', NULL);
    ASSERT pg_temp.error('q') IS NULL;
END $$;

DO $$
DECLARE
    r record;
    v_group text;
BEGIN
    PERFORM queen.push_many_v1('r', '{1,2}', NULL, '{a,b}');
    ASSERT pg_temp.drain('r', 'done') = '1 2' AND pg_temp.drain('r', 'latest') = '2';
    PERFORM pg_temp.fail('r', 'g', 'dlq', 'no'), pg_temp.fail('r', 'g', 'dlq', 'no');
    PERFORM pg_temp.fail('r', 'h', 'completed', NULL), pg_temp.fail('r', 'h', 'dlq', 'no');
    PERFORM queen.redrive_dead_letters_step_v1('r');
    ASSERT pg_temp.pending('r', 'done') = 0, 'a group that was up to date has no backlog, even before it pops';
    ASSERT (SELECT m.headers FROM queen.read_v2('r', p_from_offset => 2, p_max_rows => 1) m)
        = '{"regent-only-group": "g", "regent-original-transaction-id": "a"}';
    ASSERT pg_temp.drain('r', 'h') = '2';

    -- Messages for one group lie before, between and after those for all.
    PERFORM queen.push_v1('r', '3');
    PERFORM pg_temp.fail('r', 'g', 'dlq', 'again');
    PERFORM queen.retry_message_v1(d.partition_id, d.transaction_id, p_only_group => true)
    FROM queen.list_dead_letters_v1('r') d;
    ASSERT (SELECT m.headers ->> 'regent-original-transaction-id' FROM queen.read_v2('r', p_max_rows => 1) m) = 'a';
    ASSERT pg_temp.drain('r', 'g') = '2 3 1';
    ASSERT pg_temp.drain('r', 'done') = '3' AND pg_temp.drain('r', 'h') = '3' AND pg_temp.drain('r', 'latest') = '3';
    FOR i IN 1..4 LOOP
        ASSERT pg_temp.drain('r', 'batch' || i, i) = '1 2 3', i;
    END LOOP;
    ASSERT pg_temp.drain('r', NULL) = '1 2 3';
    ASSERT (SELECT count(*) FROM queen.pop_v1('r', 100, 'auto', p_auto_ack => true)) = 3;
    PERFORM queen.pop_v1('r', 100, 'auto', p_auto_ack => true);
    ASSERT (SELECT sum(s.pending) FROM queen.list_group_status_v1('r') s) = 0;

    -- A message that nobody would receive stays a dead letter.
    PERFORM queen.push_v1('s', '1');
    PERFORM pg_temp.fail('s', 'gone', 'dlq', 'no');
    SELECT x.* INTO r FROM queen.list_dead_letters_v1('s') d,
        queen.replay_dead_letter_v1(d.id, 'elsewhere', p_only_group => true) x;
    ASSERT r.result = 'failed' AND r.error LIKE '%does not read the destination%', r::text;
    PERFORM queen.delete_consumer_group_v1('gone');
    ASSERT (SELECT x.result FROM queen.redrive_dead_letters_step_v1('s', p_dry_run => true) x) = 'failed';
    ASSERT (SELECT x.result FROM queen.redrive_dead_letters_step_v1('s') x) = 'failed';
    ASSERT (SELECT x.result FROM queen.redrive_dead_letters_step_v1('s', p_only_group => false) x) = 'moved';

    -- An old value that is redriven to one group does not supersede the newer one for the others.
    PERFORM queen.configure_queue_v1('t', '{"cleanupPolicy": "compact"}');
    PERFORM queen.push_v1('t', '1', p_key => 'k');
    PERFORM pg_temp.fail('t', 'g', 'dlq', 'no');
    PERFORM queen.push_v1('t', '2', p_key => 'k');
    PERFORM queen.redrive_dead_letters_step_v1('t');
    PERFORM queen.push_v1('t', '3', p_key => 'other');
    ASSERT (SELECT l.payload::text FROM queen.get_latest_v1('t', 'k') l) = '2';
    PERFORM queen.log_compact_step_v1(p.id) FROM queen.log_partitions p, generate_series(1, 4)
    WHERE p.queue_id = (SELECT id FROM queen.queues WHERE name = 't');
    ASSERT pg_temp.drain('t', 'other') = '2 3';
    ASSERT pg_temp.drain('t', 'g') = '2 1 3';

    -- One pop passes any number of partitions that have nothing for its group.
    PERFORM queen.push_v1('wide', '1', 'p' || i) FROM generate_series(1, 300) i;
    PERFORM queen.ack_v1(m.partition_id, ARRAY[m.transaction_id], m.lease_id, 'g', 'dlq')
    FROM queen.pop_v1('wide', 300, 'g', p_max_partitions => 300) m;
    FOR r IN SELECT * FROM queen.pop_v1('wide', 300, 'other', p_max_partitions => 300) LOOP
        PERFORM queen.redrive_dead_letters_step_v1('wide', p_partition => r.partition, p_only_group => true);
        PERFORM queen.ack_v1(r.partition_id, ARRAY[r.transaction_id], r.lease_id, 'other');
    END LOOP;
    PERFORM queen.push_v1('wide', '2', 'last');
    ASSERT pg_temp.drain('wide', 'other', 1) = '2' AND pg_temp.pending('wide', 'other') = 0;
    ASSERT NOT EXISTS (SELECT FROM queen.verify_v1());
END $$;
ROLLBACK;
