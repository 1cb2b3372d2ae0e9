-- A dead letter returns to its own partition. One that is sent elsewhere goes where a push would.
BEGIN;
-- Pushes a message with a key and makes it a dead letter.
CREATE FUNCTION pg_temp.letter(p_queue text, p_key text) RETURNS uuid LANGUAGE plpgsql AS $$
BEGIN
    PERFORM queen.push_v1(p_queue, '1', p_key => p_key);
    PERFORM queen.ack_v1(m.partition_id, ARRAY[m.transaction_id], m.lease_id, p_status => 'dlq') FROM queen.pop_v1(p_queue) m;
    RETURN (SELECT d.id FROM queen.list_dead_letters_v1(p_queue) d);
END $$;

DO $$
DECLARE
    r record;
    v_id uuid;
    v_key text;
BEGIN
    PERFORM queen.configure_queue_v1('wide', '{"spreadPartitions": 16}'), queen.configure_queue_v1('narrow', '{"spreadPartitions": 2}');
    FOR r IN SELECT * FROM (VALUES ('plain', 'wide'), ('narrow', 'wide'), ('narrow', 'target')) q (source, target), generate_series(1, 4) i LOOP
        v_key := 'k' || r.i;
        ASSERT (SELECT x.partition FROM queen.replay_dead_letter_v1(pg_temp.letter(r.source, v_key), r.target) x WHERE x.result = 'moved')
            = (SELECT x.partition FROM queen.push_v1(r.target, '2', p_key => v_key) x), 'by its key: ' || r::text;
    END LOOP;
    v_id := pg_temp.letter('plain', NULL);
    SELECT * INTO r FROM queen.replay_dead_letter_v1(v_id, 'wide', 'Default');
    ASSERT (SELECT (x.status, x.partition) = ('duplicate', r.partition)
        FROM queen.push_v1('wide', '1', p_transaction_id => 'dlq:' || v_id) x), 'by its new transaction id';
    ASSERT (SELECT x.partition FROM queen.replay_dead_letter_v1(pg_temp.letter('plain', 'k'), 'wide', 'p') x) = 'p';

    FOR i IN 1..3 LOOP
        v_id := pg_temp.letter('own' || i, 'k');
        PERFORM queen.configure_queue_v1('own' || i, '{"spreadPartitions": 4}');
    END LOOP;
    ASSERT (SELECT x.partition FROM queen.replay_dead_letter_v1(v_id, p_partition => 'Default') x)
        = (SELECT x.partition FROM queen.push_v1('own3', '2', p_key => 'k') x);
    ASSERT (SELECT x.partition FROM queen.redrive_dead_letters_step_v1('own2') x) = 'Default';
    ASSERT (SELECT x.partition FROM queen.list_dead_letters_v1('own1') d, queen.replay_dead_letter_v1(d.id) x) = 'Default';
END $$;
ROLLBACK;
