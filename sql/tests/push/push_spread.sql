-- spreadPartitions spreads the default partition, and keeps deduplication and compaction keys together.
BEGIN;
CREATE FUNCTION pg_temp.sizes(p_queue text) RETURNS text LANGUAGE sql AS $$
    SELECT string_agg(s.partition || '=' || s.messages, ' ' ORDER BY s.partition)
    FROM queen.list_partition_status_v1(p_queue) s
$$;

DO $$
DECLARE
    r record;
    v_first queen.pushed_message[];
    v_payloads json[] := ARRAY(SELECT i::text::json FROM generate_series(0, 39) i);
    v_ids text[] := ARRAY(SELECT 'id' || i FROM generate_series(0, 39) i);
BEGIN
    PERFORM queen.configure_queue_v1(q, '{"spreadPartitions": 4}') FROM unnest('{even,ids,mixed,timed,txn}'::text[]) q;
    v_first := ARRAY(SELECT m FROM queen.push_many_v1('even', v_payloads) m);
    ASSERT pg_temp.sizes('even') = 'Default-0=10 Default-1=10 Default-2=10 Default-3=10', pg_temp.sizes('even');
    ASSERT (SELECT count(*) FROM unnest(v_first) f CROSS JOIN LATERAL queen.read_v1('even', f.partition, f."offset", 1) m
        WHERE m.id = f.message_id AND m.payload::text = f.item::text) = 40, 'each result names its own message';
    ASSERT (SELECT count(DISTINCT f.message_id) FROM unnest(v_first) f) = 40;
    PERFORM queen.push_v1('even', '1') FROM generate_series(1, 100);
    ASSERT (SELECT min(s.messages) > 10 AND count(*) = 4 FROM queen.list_partition_status_v1('even') s);

    v_first := ARRAY(SELECT m FROM queen.push_many_v1('ids', v_payloads, NULL, v_ids) m);
    ASSERT (SELECT count(DISTINCT f.partition) FROM unnest(v_first) f) = 4;
    FOR r IN SELECT * FROM queen.push_many_v1('ids', v_payloads || '"new"'::json, NULL, v_ids || 'new'::text) LOOP
        ASSERT CASE WHEN r.item = 40 THEN r.status = 'queued' ELSE r.status = 'duplicate'
            AND (r.message_id, r.partition) = (v_first[r.item + 1].message_id, v_first[r.item + 1].partition) END;
    END LOOP;
    SELECT * INTO r FROM queen.push_v1('ids', '1', p_transaction_id => 'id7');
    ASSERT (r.status, r.partition) = ('duplicate'::text, v_first[8].partition);

    -- A named partition is not spread, even among spread messages.
    PERFORM queen.push_many_v2('mixed', '{1,2,3,4}', '{a,Default,a,Default}', NULL, ARRAY[NULL, 'k', NULL, 'k'],
        ARRAY[NULL, '{"h":"2"}', '{"h":"3"}', NULL]::jsonb[]);
    ASSERT pg_temp.sizes('mixed') ~ '^Default-.=2 a=2$|^a=2 Default-.=2$', pg_temp.sizes('mixed');
    ASSERT (SELECT string_agg(m.payload::text || coalesce(m.headers ->> 'h', '-'), ' ' ORDER BY m.payload::text)
        FROM queen.pop_v2('mixed', 10, p_max_partitions => 10) m) = '1- 22 33 4-';

    -- A timer goes where a push with its transaction id would.
    PERFORM queen.schedule_v1('timed', '1', now(), p_transaction_id => i) FROM unnest(v_ids) i;
    PERFORM queen.log_fire_timers_step_v1();
    ASSERT (SELECT bool_and(m.status = 'duplicate') FROM queen.push_many_v1('timed', v_payloads, NULL, v_ids) m);

    -- So do the outputs of a stream and the messages of a spool.
    PERFORM queen.configure_queue_v1(q, '{"spreadPartitions": 4}') FROM unnest('{output,spooled}'::text[]) q;
    PERFORM queen.log_stream_cycle_v1(s.query_id, m.partition_id, p_queues => '{output}', p_partitions => '{Default}',
        p_counts => '{40}', p_payloads => v_payloads::text[], p_transaction_ids => v_ids)
    FROM queen.register_stream_query_v1('s', 'ids', 'v1') s, queen.read_v1('ids', 'Default-0', 0, 1) m;
    PERFORM queen.log_replay_spool_v1(gen_random_uuid(), 1, 0, 50, '{spooled}', '{Default}', '{40}', v_payloads::text[], v_ids);
    ASSERT (SELECT count(*) FROM unnest('{output,spooled}'::text[]) q, queen.push_many_v1(q, v_payloads, NULL, v_ids) m
        WHERE m.status = 'duplicate' AND m.partition = v_first[m.item + 1].partition) = 80;

    -- In a transaction, a repeat within the call is a duplicate, and an id that was stored before aborts it.
    ASSERT (SELECT count(*) FILTER (WHERE t.duplicate) = 1 AND count(*) = 41 FROM queen.log_transaction_v2('{txn}',
        '{Default}', '{41}', v_payloads::text[] || '1'::text, v_ids || 'id3'::text, '{}', '{}', '{}', '{}', '{}', '{}') t);
    FOR i IN 1..8 LOOP
        BEGIN
            PERFORM queen.log_transaction_v2('{txn}', '{Default}', '{21}', v_payloads[1:21]::text[],
                ARRAY(SELECT 'other' || n FROM generate_series(1, 20) n) || v_ids[i], '{}', '{}', '{}', '{}', '{}', '{}');
            ASSERT false, 'the stored id was accepted';
        EXCEPTION WHEN unique_violation THEN
            NULL;
        END;
    END LOOP;

    -- A key goes by the key, and its latest value is found whatever the number of partitions was.
    PERFORM queen.configure_queue_v1('state', '{"cleanupPolicy": "compact"}');
    FOREACH r.item IN ARRAY '{0,7,3}'::integer[] LOOP
        PERFORM queen.configure_queue_v1('state', jsonb_build_object('spreadPartitions', r.item));
        PERFORM queen.push_v1('state', r.item::text::json, p_key => 'only ' || r.item);
        ASSERT (SELECT count(DISTINCT m.partition) FROM queen.push_many_v1('state', array_fill(r.item::text::json, '{40}'),
            NULL, ARRAY(SELECT i || r.item FROM unnest(v_ids) i), array_fill('k'::text, '{40}')) m) = 1;
        ASSERT (SELECT l.payload::text FROM queen.get_latest_v1('state', 'k') l) = r.item::text;
    END LOOP;
    ASSERT (SELECT l.payload::text FROM queen.get_latest_v1('state', 'only 0') l) = '0';
    ASSERT (SELECT l.payload::text FROM queen.get_latest_v1('state', 'only 7') l) = '7';

    -- A push whose response was lost is found even after the option has changed.
    PERFORM queen.log_push_v1('{even}', '{Default}', '{40}', v_payloads::text[], p_nonces => '{4398046511102}');
    PERFORM queen.configure_queue_v1('even', '{"spreadPartitions": 0}');
    ASSERT (SELECT sum(f.frames) FROM queen.log_find_pushes_v2('{even}', '{Default}', '{4398046511102}', 60) f) = 40;
    ASSERT NOT EXISTS (SELECT FROM queen.verify_v1());

    -- The doctor suggests an unordered queue only where it would help.
    PERFORM queen.push_many_v1('single', v_payloads), queen.push_many_v1('named', v_payloads, '{p}');
    ASSERT NOT EXISTS (SELECT FROM queen.doctor_v1() d WHERE d.check_name = 'single partition');
    PERFORM queen.pop_v1('single'), queen.pop_v1('named'), queen.pop_v1('ids');
    SELECT * INTO STRICT r FROM queen.doctor_v1() d WHERE d.check_name = 'single partition';
    ASSERT r.object = 'queue single' AND r.finding LIKE '39 messages wait%', r::text;
    EXECUTE r.statement;
    ASSERT NOT EXISTS (SELECT FROM queen.doctor_v1() d WHERE d.check_name = 'single partition');
    ASSERT (SELECT NOT q.ordered FROM queen.queues q WHERE q.name = 'single');
END $$;
ROLLBACK;
