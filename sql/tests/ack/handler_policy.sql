-- The group of a handler of events retries and isolates crashes as a task does, except for what its queue sets.
BEGIN;
\ir ../lib/ack.sql
CREATE FUNCTION pg_temp.claim(p_queue text, p_group text) RETURNS queen.slice_row LANGUAGE sql AS $$
    SELECT queen.log_subscribe_v1(p_queue, p_group, 'all');
    SELECT * FROM queen.log_claim_v1(p_queue, p_group, p_batch => 1, p_max_partitions => 1, p_lease_mode => 'separate',
        p_unordered_batch => 1, p_refuse_jobs => p_group = 'handler')
$$;
-- Ends all back-offs and leases of a queue.
CREATE FUNCTION pg_temp.pass_time(p_queue text) RETURNS void LANGUAGE sql AS $$
    UPDATE queen.log_open_messages SET due_at = now() - interval '1 s' WHERE partition_id = pg_temp.partition_id(p_queue);
    UPDATE queen.log_consumers
    SET retry_at = NULL, next_due = CASE WHEN next_due IS NOT NULL THEN now() - interval '1 s' END,
        lease_expires_at = CASE WHEN worker_id IS NOT NULL THEN now() - interval '1 s' END
    WHERE partition_id = pg_temp.partition_id(p_queue)
$$;
-- Fails the only message of a queue until it has ended, and returns the seconds before each retry.
CREATE FUNCTION pg_temp.delays(p_queue text, p_group text, p_default_ms integer DEFAULT NULL) RETURNS float8[] LANGUAGE plpgsql AS $$
DECLARE
    r queen.slice_row;
    v_delays float8[] := '{}';
BEGIN
    LOOP
        r := pg_temp.claim(p_queue, p_group);
        EXIT WHEN r.lease_id IS NULL;
        ASSERT (SELECT a.success FROM queen.log_ack_v2(ARRAY[r.partition_id], ARRAY[p_group], ARRAY[r.lease_id], '{1}', '{0}', '{failed}',
            p_default_retry_after_ms => ARRAY[p_default_ms]) a);
        v_delays := v_delays || (
            SELECT greatest(ceil(date_part('epoch', coalesce(m.due_at, c.retry_at) - clock_timestamp())), 0)
            FROM queen.log_consumers c LEFT JOIN queen.log_open_messages m USING (partition_id, consumer_group)
            WHERE c.partition_id = r.partition_id AND c.consumer_group = p_group);
        PERFORM pg_temp.pass_time(p_queue);
    END LOOP;
    RETURN trim_array(v_delays, 1);
END $$;
-- Lets its leases expire, and returns how often it is delivered, up to 10.
CREATE FUNCTION pg_temp.crashes(p_queue text, p_group text) RETURNS integer LANGUAGE plpgsql AS $$
BEGIN
    FOR i IN 0..9 LOOP
        IF (pg_temp.claim(p_queue, p_group)).lease_id IS NULL THEN
            RETURN i;
        END IF;
        PERFORM pg_temp.pass_time(p_queue);
    END LOOP;
    RETURN 10;
END $$;
CREATE FUNCTION pg_temp.queue(p_ordered boolean, p_options jsonb DEFAULT '{}') RETURNS text LANGUAGE plpgsql AS $$
DECLARE
    v_queue text := gen_random_uuid();
BEGIN
    PERFORM queen.configure_queue_v1(v_queue, p_options || jsonb_build_object('ordered', p_ordered));
    PERFORM pg_temp.push(v_queue, 1);
    RETURN v_queue;
END $$;
-- Configures a queue that release 5 has created.
CREATE FUNCTION pg_temp.old_queue(p_ordered boolean, p_options jsonb) RETURNS text LANGUAGE plpgsql AS $$
DECLARE
    v_queue text := pg_temp.queue(p_ordered);
BEGIN
    UPDATE queen.queues SET set_options = NULL WHERE name = v_queue;
    PERFORM queen.configure_queue_v1(v_queue, p_options);
    RETURN v_queue;
END $$;

DO $$
DECLARE
    v_ordered boolean;
    v_queue text;
    d float8[];
BEGIN
    FOREACH v_ordered IN ARRAY '{true,false}'::boolean[] LOOP
        v_queue := pg_temp.queue(v_ordered);
        d := pg_temp.delays(v_queue, 'handler');
        ASSERT cardinality(d) = 12 AND d[1] <= 7 AND d[5] BETWEEN 70 AND 100 AND d[12] BETWEEN 3590 AND 3600, d::text;
        ASSERT (SELECT sum(s) > 3 * 3600 FROM unnest(d) s);
        ASSERT pg_temp.delays(v_queue, 'other') = '{0,0,0}', 'another group keeps the defaults of the queue';
        PERFORM pg_temp.push(v_queue, 1);
        ASSERT queen.describe_job_v1(queen.reference_v1(v_queue, 'p', '1', 1), 'handler') ->> 'maxAttempts' = '13', 'its description';

        d := pg_temp.delays(pg_temp.queue(v_ordered), 'handler', p_default_ms => 0);
        ASSERT d = array_fill(0::float8, '{12}'), 'the handler has its own back-off';
        ASSERT cardinality(pg_temp.delays(pg_temp.queue(v_ordered, '{"retryLimit": 3}'), 'handler')) = 3;
        d := pg_temp.delays(pg_temp.queue(v_ordered, '{"retryLimit": 15}'), 'handler');
        ASSERT cardinality(d) = 15 AND d[15] BETWEEN 50 AND 60, d::text;
        d := pg_temp.delays(pg_temp.queue(v_ordered, '{"retryBackoffMs": 30000}'), 'handler');
        ASSERT cardinality(d) = 12 AND d[1] >= 20 AND d[12] BETWEEN 50 AND 60, d::text;
        d := pg_temp.delays(pg_temp.queue(v_ordered, '{"retryBackoffMaxMs": 1000}'), 'handler');
        ASSERT cardinality(d) = 12 AND 1 >= ALL (d), d::text;

        v_queue := pg_temp.queue(v_ordered);
        ASSERT pg_temp.crashes(v_queue, 'handler') = 3;
        ASSERT pg_temp.crashes(v_queue, 'other') = 10;
        ASSERT (SELECT array_agg(l.consumer_group) = '{handler}' FROM queen.list_dead_letters_v1(v_queue) l);
        ASSERT pg_temp.crashes(pg_temp.queue(v_ordered, '{"maxDeliveries": 0}'), 'handler') = 10;
        ASSERT pg_temp.crashes(pg_temp.queue(v_ordered, '{"maxDeliveries": 5}'), 'handler') = 5;
        ASSERT pg_temp.crashes(pg_temp.queue(v_ordered, '{"deadLetterQueue": false, "dlqAfterMaxRetries": false}'), 'handler') = 10;

        ASSERT cardinality(pg_temp.delays(pg_temp.old_queue(v_ordered, '{}'), 'handler')) = 12;
        ASSERT cardinality(pg_temp.delays(pg_temp.old_queue(v_ordered, '{"retryLimit": 3}'), 'handler')) = 3, 'it can keep its retries';
        ASSERT pg_temp.crashes(pg_temp.old_queue(v_ordered, '{"maxDeliveries": 0}'), 'handler') = 10, 'and its crashes';
    END LOOP;
    ASSERT NOT queen.configure_queue_v1(v_queue, '{"retryBackoffMaxMs": 9000}') ? 'warnings', 'it applies to the handler';
END $$;
ROLLBACK;
