-- Headers stay with their message on every path, and invalid ones are rejected.
BEGIN;
CREATE FUNCTION pg_temp.log(p_queue text, p_partition text DEFAULT 'p') RETURNS text LANGUAGE sql AS $$
    SELECT string_agg(m.payload::text || '=' || coalesce(m.headers ->> 'h', '-'), ' ' ORDER BY m."offset")
    FROM queen.read_v2(p_queue, p_partition, 0, 10000) m
$$;

DO $$
DECLARE
    r record;
    v_bad jsonb;
    v_field text;
BEGIN
    PERFORM queen.push_v2('q', '1', 'p', 'a', p_headers => '{"h": "one", "Ünï code": "\"\n"}');
    PERFORM queen.push_v2('q', '2', 'p', p_headers => '{}');
    PERFORM queen.push_jsonb_v2('q', '3', 'p', p_headers => '{"h": ""}');
    -- Duplicates are left out and partitions are interleaved, so the arrays are rearranged twice.
    PERFORM queen.push_many_v2('q', '{4,5,6,7,8}', '{p,other,p,p,p}', '{b,c,a,d,b}', NULL,
        ARRAY['{"h":"four"}', '{"h":"five"}', '{"h":"six"}', NULL, '{"h":"eight"}']::jsonb[]);
    ASSERT pg_temp.log('q') = '1=one 2=- 3= 4=four 7=-', pg_temp.log('q');
    ASSERT pg_temp.log('q', 'other') = '5=five';
    SELECT * INTO r FROM queen.pop_v2('q', 1, 'g', 'p');
    ASSERT r.headers = '{"h": "one", "Ünï code": "\"\n"}';
    ASSERT queen.get_message_headers_v1(r.partition_id, r."offset", r.id) = r.headers;
    ASSERT (SELECT m.headers IS NULL FROM queen.read_v2('q', 'p', 1, 1) m), 'an empty object is no headers';

    PERFORM queen.ack_v1(r.partition_id, '{a}', r.lease_id, 'g', 'dlq', 'no');
    ASSERT (SELECT queen.get_dead_letter_headers_v1(d.id) FROM queen.list_dead_letters_v1('q') d) = r.headers;
    PERFORM queen.redrive_dead_letters_step_v1('q');
    ASSERT (SELECT m.headers FROM queen.read_v2('q', 'p', 5, 1) m)
        = r.headers || '{"regent-only-group": "g", "regent-original-transaction-id": "a"}';

    PERFORM queen.schedule_v2('timed', '1', now(), 'k', 'p', p_headers => '{"h": "old"}');
    PERFORM queen.schedule_v2('timed', '1', now(), 'k', 'p', p_headers => '{"h": "new"}');
    PERFORM queen.schedule_v1('timed', '2', now(), 'plain', 'p');
    ASSERT queen.get_timer_headers_v1('timed', 'k') = '{"h": "new"}';
    PERFORM queen.log_fire_timers_step_v1();
    ASSERT pg_temp.log('timed') = '1=new 2=-', pg_temp.log('timed');
    ASSERT (SELECT array_agg(h::jsonb ->> 'h') FROM queen.log_pop_v2('timed', 'p') x, unnest(x.headers) h) = ARRAY['new', NULL];
    ASSERT (SELECT array_agg(x.headers[1]::jsonb ->> 'h') FROM queen.log_fetch_v2('{timed}', '{p}', '{0}') x
        WHERE x.payloads <> '{}') = ARRAY['new', NULL];

    PERFORM queen.configure_queue_v1('compacted', '{"cleanupPolicy": "compact"}');
    PERFORM queen.push_many_v2('compacted', '{1,2,3}', '{p}', NULL, '{a,b,a}',
        ARRAY['{"h":"one"}', '{"h":"two"}', '{"h":"three"}']::jsonb[]);
    PERFORM queen.push_v1('compacted', '4', 'p', p_key => 'c');
    PERFORM queen.log_compact_step_v1(p.id) FROM queen.log_partitions p, generate_series(1, 4)
    WHERE p.queue_id = (SELECT id FROM queen.queues WHERE name = 'compacted');
    ASSERT pg_temp.log('compacted') = '2=two 3=three 4=-', pg_temp.log('compacted');

    -- The largest headers count toward the size of a segment.
    PERFORM queen.push_many_v2('large', array_fill('1'::json, '{100}'), '{p}', p_headers => array_fill((
        SELECT jsonb_object_agg(lpad(i::text, 3, '0'), repeat('x', 125)) FROM generate_series(1, 128) i), '{100}'));
    ASSERT (SELECT max(bytes) BETWEEN 1000000 AND 1048576 FROM queen.log_segments);
    ASSERT (SELECT count(*) FROM queen.read_v2('large', 'p') m WHERE m.headers ? '128') = 100;
    ASSERT NOT EXISTS (SELECT FROM queen.verify_v1()), (SELECT string_agg(v::text, ' ') FROM queen.verify_v1() v);

    FOREACH v_bad IN ARRAY ARRAY['[]', '"a"', '{"a": 1}', '{"a": null}', '{"a": {}}', '{"": "a"}', '{"a\nb": "c"}',
        '{"a": ["b"]}', '{"a\u007f": "b"}', '{"a": 1e100000}', jsonb_build_object('a', repeat('é', 8192)),
        (SELECT jsonb_object_agg(i::text, '') FROM generate_series(1, 129) i)]::jsonb[]
    LOOP
        BEGIN
            PERFORM queen.push_many_v2('rejected', '{1,2}', p_headers => ARRAY[NULL, v_bad]);
            ASSERT false, 'accepted ' || left(v_bad::text, 50);
        EXCEPTION WHEN SQLSTATE 'QN400' THEN
            GET STACKED DIAGNOSTICS v_field = PG_EXCEPTION_DETAIL;
            ASSERT v_field = 'headers';
        END;
    END LOOP;
END $$;
ROLLBACK;
