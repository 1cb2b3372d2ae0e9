-- log_claim_v1 with separate leases: what log_pop_v2 would deliver, from partitions that are named.
BEGIN;

CREATE FUNCTION pg_temp.partition_id(p_queue text, p_partition text) RETURNS uuid LANGUAGE sql AS $$
    SELECT p.id FROM queen.log_partitions p JOIN queen.queues q ON q.id = p.queue_id WHERE q.name = p_queue AND p.name = p_partition
$$;
CREATE FUNCTION pg_temp.push(p_queue text, p_partition text, p_payloads text[]) RETURNS void LANGUAGE sql AS $$
    SELECT queen.log_push_v1(ARRAY[p_queue], ARRAY[p_partition], ARRAY[cardinality(p_payloads)], p_payloads)
$$;
-- "partition:payloads#attempt", a row a slice.
CREATE FUNCTION pg_temp.take(p_queue text, p_partitions text[], p_batch integer, p_cap integer, p_group text DEFAULT 'g') RETURNS text LANGUAGE sql AS $$
    SELECT coalesce(string_agg(format('%s:%s#%s', r.partition, array_to_string(r.payloads, ','), r.delivery_attempt), ' ' ORDER BY r.ordinality), '')
    FROM queen.log_claim_v1(p_queue, p_group, ARRAY(SELECT pg_temp.partition_id(p_queue, u) FROM unnest(p_partitions) u), NULL, p_batch, p_cap,
        'separate', 30) WITH ORDINALITY r
$$;
CREATE FUNCTION pg_temp.free() RETURNS void LANGUAGE sql AS $$
    UPDATE queen.log_consumers SET lease_expires_at = clock_timestamp() WHERE worker_id IS NOT NULL
$$;

DO $$
DECLARE
    r queen.slice_row[];
    v_part uuid;
    v_before timestamptz;
BEGIN
    PERFORM pg_temp.push('q', 'a', '{1,2,3}'), pg_temp.push('q', 'b', '{4}'), pg_temp.push('q', 'b', '{5}'), pg_temp.push('other', 'a', '{9}');
    ASSERT pg_temp.take('q', '{a}', 5, 1) = '' AND pg_temp.take('q', '{a,b}', 5, 2) = '', 'a group that is not registered gets nothing';
    ASSERT NOT EXISTS (SELECT FROM queen.log_consumers), 'and has no cursors for that';
    PERFORM FROM queen.log_pop_v2('q', NULL, 'g', 1, 1, 30, false, 'all');
    PERFORM FROM queen.log_pop_v2('other', NULL, 'g', 1, 1, 30, true, 'all');
    PERFORM pg_temp.free();
    UPDATE queen.log_consumers SET attempt_offset = NULL, attempt_count = 0;
    UPDATE queen.group_activity SET last_active_at = clock_timestamp() - interval '1 hour', leased_until = clock_timestamp() - interval '1 hour';

    -- One: a slice of a segment, then what is left of the last one, then nothing; a lease keeps others out.
    v_before := clock_timestamp();
    ASSERT pg_temp.take('q', '{a}', 2, 1) = 'a:1,2#1';
    ASSERT pg_temp.take('q', '{a}', 2, 1) = '' AND pg_temp.take('q', '{a,a}', 2, 2) = '', 'a live lease';
    ASSERT (SELECT max(x.leased_until) >= v_before + interval '30 seconds' FROM queen.group_activity x JOIN queen.queues q ON q.id = x.queue_id WHERE q.name = 'q'),
        'the group is active while the lease lasts';
    PERFORM pg_temp.free();
    ASSERT pg_temp.take('q', '{a}', 2, 1) = 'a:1,2#2', 'delivered again';
    UPDATE queen.log_consumers SET committed = 1, worker_id = NULL, lease_expires_at = NULL, batch_end = NULL WHERE partition_id = pg_temp.partition_id('q', 'a');
    ASSERT pg_temp.take('q', '{a}', 5, 1) = 'a:3#1', 'the rest of the last segment';
    UPDATE queen.log_consumers SET committed = 2, worker_id = NULL, lease_expires_at = NULL, batch_end = NULL WHERE partition_id = pg_temp.partition_id('q', 'a');
    ASSERT pg_temp.take('q', '{a}', 5, 1) = '' AND pg_temp.take('q', '{a,a}', 5, 2) = '', 'nothing is pending';
    -- A batch that spans segments.
    ASSERT pg_temp.take('q', '{b}', 5, 1) = 'b:4#1 b:5#1', 'over segments';
    PERFORM pg_temp.free();

    -- Partitions are served in the given order up to the cap, each with its own lease and budget. Other queues are
    -- ignored.
    PERFORM pg_temp.push('q', 'a', '{6}');
    ASSERT pg_temp.take('q', '{b,a}', 5, 1) = 'b:4#2 b:5#2', 'the cap';
    PERFORM pg_temp.free();
    v_before := clock_timestamp();
    SELECT array_agg(v ORDER BY v.partition) INTO r
    FROM queen.log_claim_v1('q', 'g', ARRAY[pg_temp.partition_id('other', 'a'), pg_temp.partition_id('q', 'b'), NULL, gen_random_uuid(), pg_temp.partition_id('q', 'a')],
        NULL, 1, 9, 'separate', 30) v;
    ASSERT (SELECT string_agg(v.partition || v.payloads[1], ' ' ORDER BY v.partition) = 'a6 b4' FROM unnest(r) v), 'its own partitions: ' || r::text;
    ASSERT r[1].lease_id <> r[2].lease_id AND r[2].delivery_attempt = 3 AND r[1].lease_expires_at >= v_before + interval '30 seconds';
    ASSERT (SELECT bool_and((c.worker_id, c.batch_end, c.attempt_offset) = (v.lease_id, v.last_offset, v.first_offset))
            FROM unnest(r) v JOIN queen.log_consumers c ON c.partition_id = v.partition_id AND c.consumer_group = 'g'), 'the cursor says the same';
    ASSERT (SELECT a.success FROM queen.log_ack_v2(ARRAY[r[1].partition_id], '{g}', ARRAY[r[1].lease_id], '{1}', ARRAY[r[1].id_base::text], '{completed}') a), 'acked under it';
    -- A partition that is new to the group begins where log_pop_v2 would begin.
    PERFORM pg_temp.push('q', 'c', '{7}');
    ASSERT pg_temp.take('q', '{c}', 1, 1) = 'c:7#1', 'first contact';
    DELETE FROM queen.log_consumers x USING queen.log_partitions p WHERE p.id = x.partition_id AND p.name = 'c';
    ASSERT pg_temp.take('q', '{a,c}', 1, 2) = 'c:7#1', 'also among others';
    PERFORM pg_temp.free();
    ASSERT pg_temp.take('q', '{b}', 1, 0) = 'b:4#4', 'no cap';
    PERFORM pg_temp.free();

    -- Manually deleted frames are skipped.
    PERFORM pg_temp.push('q', 'd', '{8,9}');
    PERFORM FROM queen.log_pop_v2('q', 'd', 'g', 1, 1, 30, false, 'all');
    PERFORM pg_temp.free();
    v_part := pg_temp.partition_id('q', 'd');
    UPDATE queen.log_segments SET payloads = ARRAY[NULL, '9'] WHERE partition_id = v_part;
    ASSERT pg_temp.take('q', '{d}', 5, 1) LIKE 'd:9#%';
    PERFORM pg_temp.free();

    -- A queue with a window or a delay gives nothing yet, and a deleted one nothing at all.
    FOR i IN 1 .. 3 LOOP
        UPDATE queen.queues q SET window_buffer = CASE WHEN i = 1 THEN 3600 ELSE 0 END, delayed_processing = CASE WHEN i = 2 THEN 3600 ELSE 0 END,
            deleted_at = CASE WHEN i = 3 THEN now() END WHERE q.name = 'q';
        ASSERT pg_temp.take('q', '{b}', 5, 1) = '' AND pg_temp.take('q', '{b,a}', 5, 2) = '', 'got ' || i;
    END LOOP;
    UPDATE queen.queues q SET deleted_at = NULL;
    ASSERT (SELECT count(*) FROM queen.log_claim_v1('q', 'g', ARRAY[pg_temp.partition_id('q', 'b')], p_tenant_id => gen_random_uuid())) = 0, 'of another tenant';
    ASSERT pg_temp.take('q', '{b}', 5, 1) = 'b:4#5 b:5#5', 'and otherwise it is there';
END $$;

-- A partition that is named twice is delivered once.
DO $$
DECLARE
    v_id uuid;
BEGIN
    PERFORM queen.push_v1('repeated', '1', 'a');
    PERFORM queen.log_subscribe_v1('repeated', 'g', 'all');
    v_id := pg_temp.partition_id('repeated', 'a');
    ASSERT (SELECT count(*) FROM queen.log_claim_v1('repeated', 'g', ARRAY[v_id, v_id], NULL, 1, 5, 'separate')) = 1, 'one lease';
END $$;

ROLLBACK;
BEGIN ISOLATION LEVEL REPEATABLE READ;
DO $$
BEGIN
    PERFORM queen.log_claim_v1('q', 'g', ARRAY[gen_random_uuid()]);
    ASSERT false, 'refused above READ COMMITTED';
EXCEPTION WHEN SQLSTATE 'QN400' THEN
    NULL;
END $$;
ROLLBACK;
