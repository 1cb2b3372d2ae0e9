-- A redrive goes to the group that failed, unless the caller asks for all groups or names another queue.
BEGIN;
\ir ../lib/ack.sql
\ir ../lib/unordered.sql
CREATE FUNCTION pg_temp.received(p_queue text, p_group text) RETURNS text LANGUAGE sql AS $$
    SELECT coalesce(string_agg(m.payload::text, ' '), '') FROM queen.pop_v1(p_queue, 100, p_group, p_max_partitions => 9, p_auto_ack => true) m
$$;
-- Billing handles two values of a key, and shipping fails on the first.
CREATE FUNCTION pg_temp.arrange(p_queue text, p_with_billing boolean DEFAULT true) RETURNS void LANGUAGE plpgsql AS $$
BEGIN
    PERFORM queen.configure_queue_v1(p_queue, '{"cleanupPolicy": "compact"}');
    PERFORM queen.push_v1(p_queue, n::text::json, p_key => 'k') FROM generate_series(1, 2) n;
    PERFORM queen.ack_v1(m.partition_id, ARRAY[m.transaction_id], m.lease_id, 'shipping', 'dlq') FROM queen.pop_v1(p_queue, 1, 'shipping') m;
    ASSERT pg_temp.received(p_queue, 'shipping') = '2';
    PERFORM pg_temp.received(p_queue, 'billing') WHERE p_with_billing;
END $$;
-- Makes a call on the dead letter d of a queue, and returns its result and error.
CREATE FUNCTION pg_temp.redrive(p_queue text, p_call text, p_options text DEFAULT '') RETURNS text LANGUAGE plpgsql AS $$
DECLARE
    v_result text;
BEGIN
    EXECUTE format('SELECT concat_ws('': '', r.result, r.error) FROM queen.list_dead_letters_v1($1) d, queen.%s%s) r', p_call, p_options)
    INTO v_result USING p_queue;
    RETURN v_result;
EXCEPTION WHEN SQLSTATE 'QN400' THEN
    RETURN SQLERRM;
END $$;

DO $$
DECLARE
    v_call text;
    v_options text;
    v_count integer := 0;
    q text;
BEGIN
    FOREACH v_call IN ARRAY ARRAY['redrive_dead_letters_step_v1($1', 'replay_dead_letter_v1(d.id', 'replay_dead_letter_v1(d.id, $1',
        'retry_message_v1(d.partition_id, d.transaction_id']
    LOOP
        FOREACH v_options IN ARRAY ARRAY['', ', p_only_group => NULL', ', p_only_group => true'] LOOP
            v_count := v_count + 1;
            q := 'q' || v_count;
            PERFORM pg_temp.arrange(q);
            PERFORM pg_temp.is(pg_temp.redrive(q, v_call, v_options), 'moved', v_call || v_options);
            PERFORM pg_temp.is(pg_temp.received(q, 'billing'), '', v_call || v_options);
            PERFORM pg_temp.is(pg_temp.received(q, 'shipping'), '1', v_call || v_options);
            PERFORM pg_temp.is((SELECT l.payload::text FROM queen.get_latest_v1(q, 'k') l), '2', v_call || v_options);
        END LOOP;

        q := 'deleted' || v_count;
        PERFORM pg_temp.arrange(q);
        PERFORM queen.delete_consumer_group_v1('shipping', q);
        ASSERT pg_temp.redrive(q, v_call) LIKE 'failed: %allGroups%', v_call;
        PERFORM pg_temp.is(pg_temp.redrive(q, v_call, ', p_only_group => false'), 'moved', v_call);
        PERFORM pg_temp.is(pg_temp.received(q, 'billing'), '1', v_call);
    END LOOP;

    PERFORM pg_temp.arrange('source');
    PERFORM pg_temp.is(pg_temp.redrive('source', 'replay_dead_letter_v1(d.id, ''review'''), 'moved', 'the result');
    ASSERT pg_temp.received('review', 'billing') = '1' AND pg_temp.received('review', 'shipping') = '1', 'another queue';

    PERFORM pg_temp.arrange('moved');
    PERFORM pg_temp.is(pg_temp.redrive('moved', 'replay_dead_letter_v1(d.id, p_partition => ''side'''), 'moved', 'the result');
    ASSERT pg_temp.received('moved', 'billing') = '' AND pg_temp.received('moved', 'shipping') = '1', 'another partition';

    PERFORM pg_temp.arrange('alone', p_with_billing => false);
    PERFORM queen.redrive_jobs_step_v1('{"queue": "alone", "consumerGroup": "shipping"}');
    PERFORM pg_temp.is(pg_temp.received('alone', 'shipping'), '1', 'a redrive of jobs');
    PERFORM pg_temp.is(pg_temp.received('alone', 'billing'), '1 2', 'a group that starts after a redrive of jobs');
END $$;
ROLLBACK;
