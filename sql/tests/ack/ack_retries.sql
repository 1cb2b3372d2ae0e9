-- Retry back-off, delivery attempts and maxDeliveries.
BEGIN;
\ir ../lib/ack.sql

-- Acknowledges message 0 of a new lease, checks that the delay is between p_low and p_high seconds, and ends it.
CREATE FUNCTION pg_temp.check_delay(
    p_queue text, p_status text, p_low integer, p_high integer, p_after integer DEFAULT NULL, p_default integer DEFAULT NULL
) RETURNS void LANGUAGE plpgsql AS $$
DECLARE
    v_id uuid := pg_temp.partition_id(p_queue);
    v_before timestamptz := clock_timestamp();
    v_at timestamptz;
BEGIN
    ASSERT (SELECT a.success FROM queen.log_ack_v2(ARRAY[v_id], '{g}', ARRAY[pg_temp.lease(p_queue, 1)], '{1}', '{0}',
        ARRAY[p_status], p_retry_after_ms => ARRAY[p_after], p_default_retry_after_ms => ARRAY[p_default]) a);
    SELECT coalesce(retry_at, v_before) INTO v_at FROM queen.log_consumers WHERE partition_id = v_id AND consumer_group = 'g';
    ASSERT v_at BETWEEN v_before + p_low * interval '1 s' AND clock_timestamp() + p_high * interval '1 s', (v_at - v_before)::text;
    IF p_low > 0 THEN
        ASSERT pg_temp.lease(p_queue, 1) IS NULL AND NOT EXISTS (SELECT FROM queen.pop_v1(p_queue, 1, 'g'));
        ASSERT NOT EXISTS (SELECT FROM queen.log_seconds_until_ready_v1(ARRAY[p_queue, p_queue], '{p,NULL}', '{NULL,NULL}', '{NULL,NULL}', '{g,g}', '{NULL,NULL}') s WHERE s <= 0);
        UPDATE queen.log_consumers SET retry_at = v_before WHERE partition_id = v_id;
    END IF;
    ASSERT (SELECT count(*) = 2 FROM queen.log_seconds_until_ready_v1(ARRAY[p_queue, p_queue], '{p,NULL}', '{NULL,NULL}', '{NULL,NULL}', '{g,g}', '{NULL,NULL}') s WHERE s <= 0);
END $$;

DO $$
BEGIN
    PERFORM queen.configure_queue_v1('slow', '{"retryBackoffMs": 1000000, "retryBackoffMaxMs": 3000000, "retryLimit": 5}');
    PERFORM pg_temp.push('slow', 2), pg_temp.push('plain', 2);
    PERFORM pg_temp.check_delay('slow', 'failed', 1000, 1250, p_default => 9000000);
    PERFORM pg_temp.check_delay('slow', 'retry', 0, 0);
    PERFORM pg_temp.check_delay('slow', 'FAILED', 2000, 2500, -1);
    PERFORM pg_temp.check_delay('slow', 'failed', 3000, 3000);
    PERFORM pg_temp.check_delay('slow', 'failed', 500, 500, 500000);
    PERFORM pg_temp.check_delay('slow', 'failed', 0, 0, 0);
    PERFORM pg_temp.check_delay('slow', 'failed', 0, 0, 500000); -- dead-lettered, so nothing waits
    PERFORM pg_temp.check_delay('plain', 'failed', 0, 0);
    PERFORM pg_temp.check_delay('plain', 'Retry', 500, 500, 500000);
    PERFORM pg_temp.check_delay('plain', 'failed', 700, 700, p_default => 700000);

    PERFORM queen.nack_v1(pg_temp.partition_id('plain'), '{0}', pg_temp.lease('plain', 1), 'g', p_retry_after_ms => 500000);
    PERFORM queen.push_v1('plain', '1', 'other');
    ASSERT ARRAY(SELECT partition FROM queen.pop_v1('plain', 9, 'g', p_max_partitions => 0)) = '{other}';
    ASSERT pg_temp.lease('plain', 1, 'h') IS NOT NULL, 'other groups do not wait';
    PERFORM queen.seek_consumer_group_v1('plain', 'g', true), pg_temp.push('plain', 1);
    ASSERT pg_temp.lease('plain', 1) IS NOT NULL, 'a seek ends the back-off';
END $$;

DO $$
DECLARE
    v_option text;
BEGIN
    FOREACH v_option IN ARRAY '{retryBackoffMs,retryBackoffMaxMs,maxDeliveries}'::text[] LOOP
        ASSERT queen.configure_queue_v1('options', jsonb_build_object(v_option, 7)) -> 'options' ->> v_option = '7';
        BEGIN
            PERFORM queen.configure_queue_v1('options', jsonb_build_object(v_option, -1));
            ASSERT false, v_option;
        EXCEPTION WHEN SQLSTATE 'QN400' THEN
            ASSERT SQLERRM LIKE v_option || ' must be%';
        END;
    END LOOP;
END $$;

-- A message that fails in the middle of its first batch is on its second attempt next.
DO $$
DECLARE
    r queen.popped_message;
BEGIN
    PERFORM pg_temp.push('attempts', 2);
    FOR i IN 1..4 LOOP
        SELECT * INTO STRICT r FROM queen.pop_v1('attempts', 2, 'g') m WHERE m.transaction_id = '1';
        ASSERT r.delivery_attempt = i, r::text;
        PERFORM pg_temp.ack('attempts', r.lease_id, '0c 1f');
    END LOOP;
END $$;

-- A worker that crashes on any batch with the message "crash". Returns each batch as id/attempt.
CREATE FUNCTION pg_temp.work(p_namespace text) RETURNS text[] LANGUAGE plpgsql AS $$
DECLARE
    r record;
    v_batches text[];
BEGIN
    FOR i IN 1..12 LOOP
        SELECT string_agg(m.transaction_id || '/' || m.delivery_attempt, ' ') AS batch, min(m.lease_id) AS lease INTO r
        FROM queen.pop_discovery_v1(p_namespace, NULL, 10, 'g', p_max_partitions => 0) m;
        EXIT WHEN r.batch IS NULL;
        v_batches := v_batches || r.batch;
        PERFORM queen.ack_lease_v1(r.lease, 'g') WHERE r.batch NOT LIKE '%crash%';
        UPDATE queen.log_consumers SET lease_expires_at = now() WHERE worker_id = r.lease;
    END LOOP;
    RETURN v_batches;
END $$;

DO $$
DECLARE
    v_got text[];
BEGIN
    DELETE FROM queen.log_dlq;
    PERFORM queen.push_many_v1('one', '{1,2,3,4}', NULL, '{a,b,crash,c}'), queen.configure_queue_v1('one', '{"maxDeliveries": 3}');
    v_got := pg_temp.work('one');
    ASSERT v_got = '{a/1 b/1 crash/1 c/1,a/2,b/2,crash/2,crash/3,c/2}', v_got::text;
    ASSERT (SELECT (transaction_id, payload) = ('crash', '3') AND error LIKE 'maxDeliveries%' FROM queen.log_dlq);
    PERFORM queen.push_many_v1('one', '{5,6}', NULL, '{d,e}');
    ASSERT pg_temp.work('one') = '{d/1 e/1}', 'later messages are batched again';

    -- Messages of other partitions and queues that shared the lease are not dead-lettered.
    PERFORM queen.push_many_v1('many.x', '{1,2,3}', '{p,q,r}', '{a,crash,b}'), queen.push_v1('many.y', '1', 'p', 'c');
    PERFORM queen.configure_queue_v1(q, '{"maxDeliveries": 1}') FROM unnest('{many.x,many.y}'::text[]) q;
    v_got := pg_temp.work('many');
    ASSERT cardinality(v_got) = 5 AND v_got @> '{a/2,b/2,c/2,crash/2}', v_got::text;

    PERFORM queen.push_v1('alone', '1', 'p', 'crash'), queen.configure_queue_v1('alone', '{"maxDeliveries": 1}');
    ASSERT pg_temp.work('alone') = '{crash/1}';
    PERFORM queen.push_many_v1('off', '{1,2}', NULL, '{a,crash}');
    ASSERT (pg_temp.work('off'))[12] = 'a/12 crash/12', 'no limit by default';
    ASSERT ARRAY(SELECT transaction_id FROM queen.log_dlq) = '{crash,crash,crash}';
END $$;

ROLLBACK;
