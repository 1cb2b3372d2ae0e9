-- Messages that are released unstarted return their tokens, and no refund lets a group exceed its rate.
BEGIN;
CREATE FUNCTION pg_temp.queue(p_queue text, p_partitions integer, p_messages integer, p_limit integer) RETURNS void
LANGUAGE sql AS $$
    SELECT queen.push_v1(p_queue, '1', 'p' || p, m::text)
    FROM generate_series(1, p_partitions) p, generate_series(1, p_messages) m ORDER BY p, m;
    SELECT queen.set_group_controls_v1(p_queue, 'g',
        jsonb_build_object('rateLimit', jsonb_build_object('messages', p_limit, 'perSeconds', 1000000)))
    WHERE p_limit > 0;
$$;
CREATE FUNCTION pg_temp.pop(p_queue text, p_partition text, p_batch integer DEFAULT 1000) RETURNS bigint
LANGUAGE sql AS $$
    SELECT count(*) FROM queen.pop_v1(p_queue, p_batch, 'g', p_partition)
$$;
CREATE FUNCTION pg_temp.cursor(p_queue text, p_partition text) RETURNS queen.log_consumers LANGUAGE sql AS $$
    SELECT c FROM queen.log_consumers c JOIN queen.log_partitions p ON p.id = c.partition_id
    JOIN queen.queues q ON q.id = p.queue_id WHERE q.name = p_queue AND p.name = p_partition
$$;
-- Sends one ack for the lease of a partition. Each item is ID:STATUS, or ID:STATUS:DELAY.
CREATE FUNCTION pg_temp.ack(p_queue text, p_partition text, p_items text) RETURNS void LANGUAGE sql AS $$
    SELECT count(a.item) FROM pg_temp.cursor(p_queue, p_partition) c, (
        SELECT count(*)::integer AS n, array_agg(split_part(i, ':', 1)) AS ids,
            array_agg(split_part(i, ':', 2)) AS statuses, array_agg(nullif(split_part(i, ':', 3), '')::integer) AS delays
        FROM string_to_table(p_items, ' ') i
    ) i, queen.log_ack_v2(ARRAY[c.partition_id], '{g}', ARRAY[c.worker_id], ARRAY[i.n], i.ids, i.statuses,
        p_retry_after_ms => i.delays) a
$$;
CREATE FUNCTION pg_temp.extend(p_queue text, p_partition text, p_unstarted integer) RETURNS void LANGUAGE sql AS $$
    SELECT count(e.item) FROM pg_temp.cursor(p_queue, p_partition) c,
        queen.log_extend_leases_v1(ARRAY['unknown', c.worker_id], p_unstarted => ARRAY[3, p_unstarted]) e
$$;
-- Lets the time pass in which the bucket gains this share of its size.
CREATE FUNCTION pg_temp.refill(p_share numeric) RETURNS void LANGUAGE sql AS $$
    UPDATE queen.group_buckets SET counted_at = counted_at - p_share * interval '1000000 s'
$$;

DO $$
DECLARE
    r record;
    v_queue text;
BEGIN
    FOR r IN SELECT * FROM (VALUES
        ('1:unstarted', 10), ('1:completed 2:completed 3:unstarted', 8), ('1:failed 2:unstarted', 9),
        ('1:dlq 2:unstarted 3:unstarted', 9), ('1:retry 4:unstarted', 7),
        ('1:failed', 0), ('1:retry', 0), ('1:split', 0), ('10:completed', 0),
        ('1:unstarted:0', 0), ('1:unstarted:0 2:unstarted', 9), -- postponed
        ('1:unstarted 2:completed', 0), ('1:unstarted 1:failed', 0), ('1:unstarted 5:failed 7:unstarted', 4),
        ('11:unstarted', 0), ('1:failed nothing:unstarted', 0)
    ) v (items, returned) LOOP
        v_queue := r.items;
        PERFORM pg_temp.queue(v_queue, 2, 20, 10);
        ASSERT pg_temp.pop(v_queue, 'p1') = 10;
        PERFORM pg_temp.ack(v_queue, 'p1', r.items), pg_temp.ack(v_queue, 'p1', r.items);
        ASSERT pg_temp.pop(v_queue, 'p2') = r.returned, r.items;
    END LOOP;
END $$;

DO $$
DECLARE
    r_cursor queen.log_consumers;
BEGIN
    PERFORM pg_temp.queue('sql', 1, 20, 10);
    ASSERT pg_temp.pop('sql', 'p1') = 10;
    r_cursor := pg_temp.cursor('sql', 'p1');
    ASSERT (SELECT bool_and(a.success) FROM queen.nack_v1(r_cursor.partition_id, '{1}', r_cursor.worker_id, 'g',
        p_retry_after_ms => 0, p_unstarted_ids => '{2}') a);
    ASSERT pg_temp.pop('sql', 'p1') = 9;
    r_cursor := pg_temp.cursor('sql', 'p1');
    PERFORM queen.ack_v1(r_cursor.partition_id, '{1}', r_cursor.worker_id, 'g', 'unstarted');
    ASSERT NOT EXISTS (SELECT FROM queen.verify_v1());
    ASSERT pg_temp.pop('sql', 'p1') = 9;

    -- An expired lease keeps its tokens, also if an ack without a lease id is accepted for it.
    UPDATE queen.log_consumers SET lease_expires_at = now() - interval '1 s' WHERE partition_id = r_cursor.partition_id;
    PERFORM queen.ack_v1(r_cursor.partition_id, '{1}', NULL, 'g', 'unstarted');
    ASSERT pg_temp.pop('sql', 'p1') = 0;

    -- Releasing a first delivery leaves healthy data.
    PERFORM pg_temp.queue('first', 1, 1, 0), pg_temp.pop('first', 'p1'), pg_temp.ack('first', 'p1', '1:unstarted');
    ASSERT NOT EXISTS (SELECT FROM queen.verify_v1());
END $$;

DO $$
BEGIN
    -- Leases return their tokens in any order, and again after they have been taken again.
    PERFORM pg_temp.queue('many', 4, 30, 30);
    FOR v_round IN 1..3 LOOP
        ASSERT pg_temp.pop('many', 'p1', 10) + pg_temp.pop('many', 'p2', 10) + pg_temp.pop('many', 'p3', 10) = 30;
        PERFORM pg_temp.ack('many', 'p' || v_round, '1:unstarted');
        ASSERT pg_temp.pop('many', 'p4') = 10;
        PERFORM pg_temp.ack('many', 'p' || p, '1:unstarted') FROM unnest('{4,3,1,2}'::integer[]) p;
    END LOOP;
    ASSERT pg_temp.pop('many', 'p1') = 30;

    PERFORM pg_temp.queue('full', 2, 30, 10);
    ASSERT pg_temp.pop('full', 'p1') = 10;
    PERFORM pg_temp.refill(0.5), pg_temp.ack('full', 'p1', '1:unstarted');
    ASSERT pg_temp.pop('full', 'p2') = 10, 'a refund does not overfill the bucket';

    -- The tokens that p1 holds have been replaced and spent, so returning them would allow 20 at once.
    PERFORM pg_temp.queue('late', 3, 30, 10);
    ASSERT pg_temp.pop('late', 'p1') = 10;
    PERFORM pg_temp.refill(1);
    ASSERT pg_temp.pop('late', 'p2', 7) = 7;
    PERFORM pg_temp.ack('late', 'p1', '1:unstarted');
    ASSERT pg_temp.pop('late', 'p3') = 3;

    PERFORM pg_temp.queue('added', 3, 30, 0);
    ASSERT pg_temp.pop('added', 'p1') = 30;
    PERFORM pg_temp.queue('added', 0, 0, 10);
    ASSERT pg_temp.pop('added', 'p2') = 10;
    PERFORM pg_temp.ack('added', 'p1', '1:unstarted');
    ASSERT pg_temp.pop('added', 'p3') = 0, 'a lease from before the limit has taken no tokens';

    PERFORM pg_temp.queue('lowered', 4, 30, 60);
    ASSERT pg_temp.pop('lowered', 'p1') + pg_temp.pop('lowered', 'p2') = 60;
    PERFORM pg_temp.queue('lowered', 0, 0, 5), pg_temp.ack('lowered', 'p2', '1:unstarted');
    ASSERT pg_temp.pop('lowered', 'p3') = 5;
    PERFORM pg_temp.ack('lowered', 'p1', '1:unstarted');
    ASSERT pg_temp.pop('lowered', 'p4') = 0, 'refunds keep to a lowered limit';

    PERFORM pg_temp.queue('latest', 2, 30, 2);
    ASSERT (SELECT count(*) FROM queen.pop_v1('latest', 2, 'g', p_conflation => true)) = 2;
    PERFORM pg_temp.ack('latest', 'p1', '30:unstarted'), pg_temp.ack('latest', 'p2', '30:retry');
    ASSERT (SELECT count(*) FROM queen.pop_v1('latest', 2, 'g', p_conflation => true)) = 1,
        'a conflated lease has one token';
END $$;

-- An extension returns tokens while the lease goes on. It does so once, and never for the running message.
DO $$
DECLARE
    r record;
    v_queue text;
BEGIN
    FOR r IN SELECT * FROM (VALUES (NULL, 0, 8), (0, 0, 8), (-1, 0, 8), (5, 5, 0), (8, 8, 0), (2147483647, 8, 0))
        v (unstarted, returned, by_ack)
    LOOP
        v_queue := 'extend' || coalesce(r.unstarted::text, '');
        PERFORM pg_temp.queue(v_queue, 3, 20, 10);
        ASSERT pg_temp.pop(v_queue, 'p1') = 10;
        PERFORM pg_temp.ack(v_queue, 'p1', '1:completed'), pg_temp.extend(v_queue, 'p1', r.unstarted);
        ASSERT pg_temp.pop(v_queue, 'p2', 1) = least(r.returned, 1), v_queue;
        PERFORM pg_temp.extend(v_queue, 'p1', r.unstarted), pg_temp.ack(v_queue, 'p1', '2:completed 3:unstarted');
        ASSERT pg_temp.pop(v_queue, 'p3') = greatest(r.returned - 1, 0) + r.by_ack, v_queue;
    END LOOP;

    PERFORM pg_temp.queue(q, 2, 20, 10), pg_temp.pop(q, 'p1') FROM unnest('{acked,unacked}'::text[]) q;
    PERFORM pg_temp.ack('acked', 'p1', '1:completed'), pg_temp.extend('acked', 'p1', 9), pg_temp.extend('unacked', 'p1', 10);
    ASSERT pg_temp.pop('acked', 'p2') = 9, 'the running handler has acknowledged its own message';
    ASSERT pg_temp.pop('unacked', 'p2') = 9, 'the first message of a running lease has started';

    PERFORM pg_temp.queue('extend latest', 2, 30, 1);
    ASSERT (SELECT count(*) FROM queen.pop_v1('extend latest', 1, 'g', 'p1', p_conflation => true)) = 1;
    PERFORM pg_temp.extend('extend latest', 'p1', 5);
    ASSERT NOT EXISTS (SELECT FROM queen.pop_v1('extend latest', 1, 'g', 'p2', p_conflation => true));

    PERFORM pg_temp.queue('extend expired', 2, 30, 10), pg_temp.pop('extend expired', 'p1');
    UPDATE queen.log_consumers SET lease_expires_at = now() - interval '1 s' WHERE worker_id IS NOT NULL;
    PERFORM pg_temp.extend('extend expired', 'p1', 5);
    ASSERT pg_temp.pop('extend expired', 'p2') = 0;
    BEGIN
        PERFORM queen.log_extend_leases_v1('{a,b}', p_unstarted => '{1}');
        ASSERT false, 'arrays of different lengths';
    EXCEPTION WHEN SQLSTATE 'QN400' THEN
    END;
END $$;
ROLLBACK;
