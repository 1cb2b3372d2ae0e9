-- A key selects the partition that Kafka's Java client selects, on every path that stores a message.
BEGIN;
-- The hashes are Utils.toPositive(Utils.murmur2(bytes)) of kafka-clients 4.3.1. Binary keys are given as base64.
CREATE TEMP TABLE vector AS
SELECT row_number() OVER ()::integer AS n, v.key, v.hash, 'Default-' || v.hash % 12 AS partition,
       coalesce(v.bytes, encode(convert_to(v.key, 'UTF8'), 'base64')) AS bytes,
       CASE WHEN v.bytes IS NOT NULL THEN jsonb_build_object('regent-kafka-key', v.bytes) END AS headers
FROM (VALUES
    ('a', NULL, 584102524), ('ab', NULL, 316155434), ('abc', NULL, 479470107), ('abcd', NULL, 823834100),
    ('abcde', NULL, 461995741), ('abcdef', NULL, 1870650108), ('abcdefg', NULL, 1801016473),
    ('customer-17', NULL, 1584006640), ('é', NULL, 186971271), ('€', NULL, 795291646), ('aéé', NULL, 576001452),
    ('üñï', NULL, 856046398), ('日本語', NULL, 1431860170), ('😀', NULL, 131881617), ('Zoë 😀€', NULL, 1364283967),
    (E'back\\slash', NULL, 1049224747), (repeat('x', 1024), NULL, 1799637545),
    ('k', '', 275646681), ('k', 'AA==', 375494588), ('k', '/w==', 1836015963), ('k', '//4=', 1717632651),
    ('k', 'AP+A', 358748027), ('k', '/////w==', 644171429), (NULL, 'gAAAAAE=', 416443084)
) v (key, bytes, hash);

CREATE FUNCTION pg_temp.check(p_queue text) RETURNS void LANGUAGE plpgsql AS $$
BEGIN
    ASSERT (SELECT count(*) FROM queen.pop_v2(p_queue, 100, p_max_partitions => 12) m
        JOIN vector v ON v.n = m.payload::text::integer AND v.partition = m.partition) = 24, p_queue;
END $$;

DO $$
DECLARE
    v_paths text[] := '{one,many,server,transaction,spool,stream,timer,schedule,replay,restore}';
    a record;
BEGIN
    PERFORM queen.configure_queue_v1(q, '{"numberedPartitions": 12}') FROM unnest(v_paths) q;
    SELECT array_agg(v.n::text) AS payloads, array_agg(v.key) AS keys, array_agg(v.headers::text) AS headers,
           array_agg('id' || v.n) AS ids
    INTO a FROM vector v;

    PERFORM queen.push_v2('one', to_json(v.n), p_key => v.key, p_headers => v.headers) FROM vector v;
    PERFORM queen.push_many_v2('many', a.payloads::json[], NULL, a.ids, a.keys, a.headers::jsonb[]);
    PERFORM queen.log_push_v1('{plain,server}', '{p,Default}', '{1,24}', '0'::text || a.payloads,
        p_keys => 'a'::text || a.keys, p_headers => NULL::text || a.headers, p_skip_locked => true);
    PERFORM queen.log_transaction_v2('{transaction}', '{Default}', '{24}', a.payloads, a.ids, '{}', '{}', '{}', '{}',
        '{}', '{}', p_keys => a.keys, p_headers => a.headers);
    PERFORM queen.log_replay_spool_v1(gen_random_uuid(), 1, 0, 1, '{spool}', '{Default}', '{24}', a.payloads, a.ids,
        a.keys, p_headers => a.headers);
    PERFORM queen.log_stream_cycle_v1(s.query_id, m.partition_id, p_queues => '{stream}', p_partitions => '{Default}',
        p_counts => '{24}', p_payloads => a.payloads, p_keys => a.keys, p_headers => a.headers)
    FROM queen.register_stream_query_v1('s', 'plain', 'v1') s, queen.read_v1('plain', 'p') m;
    PERFORM queen.log_restore_v1('restore', 'object', 0, 24, '{Default,Default-3,Default-500}', '{8,8,8}', a.payloads,
        a.ids, a.keys, NULL, NULL, a.headers);

    -- Timers and schedules have no key, so only the header applies to them.
    PERFORM queen.schedule_v2('timer', to_json(v.n), now(), p_headers => h),
        queen.set_schedule_v1('schedule', 's' || v.n, '@yearly', to_json(v.n), p_headers => h)
    FROM vector v, jsonb_build_object('regent-kafka-key', v.bytes) h;
    PERFORM queen.fire_schedule_v1('schedule', 's' || v.n) FROM vector v;
    PERFORM queen.log_fire_timers_step_v1();

    PERFORM queen.push_many_v2('failing', a.payloads::json[], NULL, a.ids, a.keys, a.headers::jsonb[]);
    FOR i IN 1..24 LOOP
        PERFORM queen.ack_v1(m.partition_id, ARRAY[m.transaction_id], m.lease_id, p_status => 'dlq')
        FROM queen.pop_v1('failing', 1) m;
    END LOOP;
    PERFORM queen.replay_dead_letter_v1(d.id, 'replay') FROM queen.list_dead_letters_v1('failing') d;

    PERFORM pg_temp.check(q) FROM unnest(v_paths) q;
    ASSERT NOT EXISTS (SELECT FROM queen.verify_v1());

    PERFORM queen.configure_queue_v1('widest', '{"numberedPartitions": 1023}');
    ASSERT (SELECT bool_and(p.partition = 'Default-' || v.hash % 1023)
        FROM vector v, queen.push_v2('widest', '1', p_key => v.key, p_headers => v.headers) p);

    -- Other implementations have differed from the Java client for these keys.
    PERFORM queen.configure_queue_v1('ten', '{"numberedPartitions": 10}');
    ASSERT ARRAY(SELECT p.partition FROM queen.push_many_v1('ten', '{1,2}', p_keys => '{wu,thingäöüÄÖÜ}') p)
        = '{Default-0,Default-2}';
    ASSERT (SELECT p.partition FROM queen.push_v1('one', '1', p_key => '100:48069') p) = 'Default-9';

    ASSERT (SELECT bool_and(p.partition = 'Default-4')
        FROM unnest('{"not base64",AA,A===,====,AA==AA==,é===}'::text[]) h,
            queen.push_v2('one', '1', p_key => 'a', p_headers => jsonb_build_object('regent-kafka-key', h)) p),
        'a malformed header is an ordinary one';
    ASSERT (SELECT count(DISTINCT p.partition) FROM queen.push_many_v1('one', array_fill('1'::json, '{12}')) p) = 12,
        'messages without a key are spread';
    ASSERT (SELECT p.status FROM queen.push_v1('one', '1', p_transaction_id => 't') p) = 'queued';
    ASSERT (SELECT p.status FROM queen.push_v1('one', '1', p_transaction_id => 't') p) = 'duplicate';

    PERFORM queen.configure_queue_v1('keyless', '{"numberedPartitions": 2}');
    PERFORM queen.log_restore_v1('keyless', 'object', 0, 4, '{Default,Default-3}', '{1,3}', '{1,2,3,4}', '{a,b,c,c}',
        NULL, NULL, NULL);
    ASSERT ARRAY(SELECT m.payload::text FROM queen.read_v2('keyless', 'Default-1') m) = '{2,3,4}',
        'restored messages without a key stay together and in order';
END $$;
ROLLBACK;
