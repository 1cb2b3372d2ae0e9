-- With P ready partitions and one consumer, each partition is served within 2P pops.
BEGIN;

-- Runs 4P pops and returns the longest wait of any partition. Every pop is followed by a write to one of three busy
-- partitions. With p_held, the other partitions lie below the scan watermark.
CREATE FUNCTION pg_temp.longest_wait(p_count integer, p_auto_ack boolean, p_held boolean) RETURNS integer
LANGUAGE plpgsql AS $$
DECLARE
    v_queue text := concat_ws('-', p_count, p_auto_ack, p_held);
    v_queue_id uuid := queen.configure_queue_v1(v_queue) ->> 'queueId';
    v_served integer[] := array_fill(0, ARRAY[p_count]);
    v_longest integer := 0;
    r queen.popped_message;
BEGIN
    PERFORM queen.pop_v1(v_queue, 1, 'g');
    PERFORM queen.push_many_v1(v_queue, array_fill('1'::json, ARRAY[4 * p_count]), ARRAY[i::text])
    FROM generate_series(1, p_count) i;
    IF p_held THEN
        UPDATE queen.log_partitions SET last_write_at = now() - interval '1 hour' WHERE queue_id = v_queue_id;
        INSERT INTO queen.consumer_watermarks (queue_id, consumer_group, last_empty_scan_at, held)
        SELECT v_queue_id, 'g', now(), array_agg(id) FROM queen.log_partitions WHERE queue_id = v_queue_id;
    END IF;
    FOR i IN 1..4 * p_count LOOP
        SELECT * INTO STRICT r FROM queen.pop_v1(v_queue, 1, 'g', p_auto_ack => p_auto_ack);
        PERFORM queen.ack_v1(r.partition_id, ARRAY[r.transaction_id], r.lease_id, 'g') WHERE NOT p_auto_ack;
        v_longest := greatest(v_longest, i - (SELECT min(s) FROM unnest(v_served) s));
        v_served[r.partition::integer] := i;
        -- A push to a settled partition moves it to the end of the scan order.
        PERFORM queen._settle_heads(ARRAY[id]) FROM queen.log_partitions WHERE queue_id = v_queue_id AND name = (i % 3 + 1)::text;
        PERFORM queen.push_v1(v_queue, '1', (i % 3 + 1)::text);
    END LOOP;
    RETURN v_longest;
END $$;

DO $$
DECLARE
    r record;
BEGIN
    FOR r IN
        SELECT n, auto_ack, held, pg_temp.longest_wait(n, auto_ack, held) AS pops
        FROM unnest('{4,70}'::integer[]) n, unnest('{t,f}'::boolean[]) auto_ack, unnest('{t,f}'::boolean[]) held
    LOOP
        ASSERT r.pops <= 2 * r.n, to_json(r)::text;
    END LOOP;
END $$;

-- A steady supply of new partitions does not keep a round from ending.
DO $$
DECLARE
    v_served integer := 0;
BEGIN
    PERFORM queen.push_many_v1('growing', '{1,2,3}', '{old}');
    FOR i IN 1..12 LOOP
        PERFORM queen.push_v1('growing', '1', i::text);
        v_served := v_served + count(*) FROM queen.pop_v1('growing', p_auto_ack => true) m WHERE m.partition = 'old';
    END LOOP;
    ASSERT v_served = 3, v_served::text;
END $$;

-- Nor do idle partitions that receive a message one after another.
DO $$
DECLARE
    v_served integer := 0;
BEGIN
    PERFORM queen.push_v1('waking', '1', i::text) FROM generate_series(1, 12) i;
    PERFORM queen.pop_v1('waking', 100, p_auto_ack => true, p_max_partitions => 0);
    PERFORM queen.push_many_v1('waking', '{1,2,3}', '{old}');
    PERFORM queen._settle_heads(ARRAY[id]) FROM queen.log_partitions;
    FOR i IN 1..12 LOOP
        PERFORM queen.push_v1('waking', '1', i::text);
        v_served := v_served + count(*) FROM queen.pop_v1('waking', p_auto_ack => true) m WHERE m.partition = 'old';
    END LOOP;
    ASSERT v_served = 3, v_served::text;
END $$;

ROLLBACK;
