-- log_push_v1, push_v1, push_many_v1: what is refused, with the field, before anything is written.
BEGIN;

-- SQLSTATE and field of what a statement raises; '' when it raises nothing. Nothing may be written by a refused one.
CREATE FUNCTION pg_temp.refusal(p_sql text) RETURNS text LANGUAGE plpgsql AS $$
DECLARE
    v_code text;
    v_field text;
    v_detail text;
    v_message text;
BEGIN
    EXECUTE p_sql;
    RETURN '';
EXCEPTION WHEN OTHERS THEN
    GET STACKED DIAGNOSTICS v_code = RETURNED_SQLSTATE, v_field = COLUMN_NAME, v_detail = PG_EXCEPTION_DETAIL, v_message = MESSAGE_TEXT;
    ASSERT v_code NOT LIKE 'QN%' OR v_detail = v_field, 'detail and column agree';
    RETURN v_code || ' ' || v_field;
END $$;

CREATE FUNCTION pg_temp.push(VARIADIC p_args text[]) RETURNS text LANGUAGE sql AS $$
    SELECT pg_temp.refusal('SELECT * FROM queen.log_push_v1(' || array_to_string(p_args, ', ') || ')')
$$;

DO $$
DECLARE
    v_long text := quote_literal(ARRAY[repeat('x', 256)]::text);
    v_control text;
    v_text text;
    v_uuid text := 'a0eebc99-9c0b-4ef8-bb6d-6bb9bd380a11';
BEGIN
    -- Arrays that do not fit together.
    ASSERT pg_temp.push('''{q,q}''', '''{p}''', '''{1,1}''', '''{1,2}''') = 'QN400 p_counts', 'queues and partitions';
    ASSERT pg_temp.push('''{q}''', 'NULL', '''{1}''', '''{1}''') = 'QN400 p_counts', 'no partitions';
    ASSERT pg_temp.push('''{q}''', '''{p}''', '''{1,1}''', '''{1,2}''') = 'QN400 p_counts', 'counts';
    ASSERT pg_temp.push('''{q}''', '''{p}''', 'NULL', '''{1}''') = 'QN400 p_counts', 'no counts';
    ASSERT pg_temp.push('''{q}''', '''{p}''', '''{2}''', '''{1}''') = 'QN400 p_counts', 'a count too high';
    ASSERT pg_temp.push('''{q}''', '''{p}''', '''{0}''', '''{1}''') = 'QN400 p_counts', 'a count too low';
    ASSERT pg_temp.push('''{q}''', '''{p}''', '''{NULL}''', '''{1}''') = 'QN400 p_counts', 'a null count';
    ASSERT pg_temp.push('''{q,q}''', '''{p,p}''', '''{2,-1}''', '''{1}''') = 'QN400 p_counts', 'a negative count';
    ASSERT pg_temp.push('''{}''', '''{}''', '''{}''', '''{1}''') = 'QN400 p_counts', 'payloads without a group';
    -- Arrays with several dimensions or another lower bound.
    ASSERT pg_temp.push('''[0:0]={q}''', '''{p}''', '''{1}''', '''{1}''') = 'QN400 p_payloads', 'queues from 0';
    ASSERT pg_temp.push('''{q}''', '''{p}''', '''[0:0]={1}''', '''{1}''') = 'QN400 p_payloads', 'counts from 0';
    ASSERT pg_temp.push('''{{q,q}}''', '''{p,p}''', '''{{1,1}}''', '''{1,2}''') = 'QN400 p_payloads', 'two dimensions';
    -- An existing, recently written partition.
    PERFORM queen.push_v1('lists', '0', 'p');
    ASSERT pg_temp.push('''{lists}''', '''{p}''', '''{2}''', '''[0:1]={1,2}''') = 'QN400 p_payloads', 'payloads from 0';
    ASSERT pg_temp.push('''{lists}''', '''{p}''', '''{2}''', '''{{1,2}}''') = 'QN400 p_payloads', 'payloads of two dimensions';
    ASSERT pg_temp.push('''{lists}''', '''{p}''', '''{2}''', '''{1,2}''', '''[0:1]={x,y}''') = 'QN400 p_payloads', 'ids from 0';
    ASSERT pg_temp.push('''{lists}''', '''{p}''', '''{2}''', '''{1,2}''', 'NULL', '''[0:1]={x,y}''') = 'QN400 p_payloads', 'keys from 0';
    ASSERT (
        SELECT count(*) = 6 AND bool_and(pg_temp.refusal(format('SELECT * FROM queen.push_many_v1(''lists'', %s)', a)) = 'QN400 p_payloads')
        FROM unnest(ARRAY[
            '''[0:1]={1,2}''', '''[0:0]={1}''', '''{{1,2}}''', '''{1,2}'', ''[0:1]={p,p}''', '''{1,2}'', ''{p}'', ''[0:1]={x,y}''',
            '''{1,2}'', ''{p}'', NULL, ''[0:1]={x,y}''']) a), 'push_many_v1';
    ASSERT (SELECT count(*) FROM queen.read_v1('lists', 'p')) = 1, 'nothing of it was stored';
    PERFORM queen.delete_queue_v1('lists'), queen.log_reclaim_step_v1();
    ASSERT pg_temp.push('''{q}''', '''{p}''', '''{1}''', 'NULL') = 'QN400 p_counts', 'no payloads';
    ASSERT pg_temp.push('''{q}''', '''{p}''', '''{1}''', '''{1}''', 'NULL', 'NULL', '''{1,2}''') = 'QN400 p_counts', 'nonces';
    ASSERT pg_temp.push('''{q}''', '''{p}''', '''{2}''', '''{1,2}''', '''{a}''') = 'QN400 p_transaction_ids', 'ids';
    ASSERT pg_temp.push('''{q}''', '''{p}''', '''{1}''', '''{1}''', '''{a,b}''') = 'QN400 p_transaction_ids', 'too many ids';
    ASSERT pg_temp.push('''{q}''', '''{p}''', '''{1}''', '''{1}''', 'NULL', '''{a,b}''') LIKE 'QN400 p_%', 'keys';
    ASSERT pg_temp.push('''{q}''', '''{p}''', '''{1}''', '''{1}''', 'NULL', 'NULL', 'NULL', 'false', 'NULL', '''{NULL,NULL}''') LIKE 'QN400 p_%', 'trace ids';
    ASSERT pg_temp.push('''{q}''', '''{p}''', '''{1}''', '''{1}''', 'NULL', 'NULL', 'NULL', 'false', 'NULL', 'NULL', '''{a,b}''') LIKE 'QN400 p_%', 'producers';
    ASSERT pg_temp.push('''{q}''', '''{p}''', '''{2}''', '''{1,NULL}''') = 'QN400 p_payloads', 'a null payload';

    -- Names: null, too long, control characters; first and last of several.
    ASSERT pg_temp.push('''{NULL}''', '''{p}''', '''{1}''', '''{1}''') = 'QN400 queue', 'null queue';
    ASSERT pg_temp.push('''{q}''', '''{NULL}''', '''{1}''', '''{1}''') = 'QN400 partition', 'null partition';
    ASSERT pg_temp.push(v_long, '''{p}''', '''{1}''', '''{1}''') = 'QN400 queue', 'long queue';
    ASSERT pg_temp.push('''{q}''', v_long, '''{1}''', '''{1}''') = 'QN400 partition', 'long partition';
    FOREACH v_control IN ARRAY ARRAY[E'\x01', E'\x09', E'\n', E'\r', E'\x1b', E'\x1f', E'\x7f'] LOOP
        ASSERT pg_temp.push(quote_literal(ARRAY['q', 'a' || v_control]::text), '''{p,p}''', '''{1,1}''', '''{1,2}''') = 'QN400 queue', 'queue with ' || ascii(v_control);
        ASSERT pg_temp.push('''{q,q}''', quote_literal(ARRAY['p', v_control || 'b']::text), '''{1,1}''', '''{1,2}''') = 'QN400 partition', 'partition with ' || ascii(v_control);
        ASSERT pg_temp.refusal(format('SELECT * FROM queen.push_v1(''q'', ''1'', ''p'', %L)', 'a' || v_control)) = 'QN400 transaction_id', 'id with ' || ascii(v_control);
        ASSERT pg_temp.refusal(format('SELECT * FROM queen.push_v1(''q'', ''1'', ''p'', NULL, %L)', 'a' || v_control)) = 'QN400 key', 'key with ' || ascii(v_control);
        ASSERT pg_temp.refusal(format('SELECT * FROM queen.get_latest_v1(''q'', %L)', 'a' || v_control)) = 'QN400 key', 'key asked for, with ' || ascii(v_control);
    END LOOP;
    ASSERT pg_temp.push(quote_literal(ARRAY[repeat('é', 255)]::text), quote_literal(ARRAY[repeat('é', 255)]::text), '''{1}''', '''{1}''') = '', '255 characters, not bytes';
    ASSERT pg_temp.refusal(format('SELECT * FROM queen.push_v1(''q'', ''1'', %L)', repeat('x', 256))) = 'QN400 partition', 'through the application function';
    ASSERT pg_temp.refusal('SELECT * FROM queen.push_v1(NULL, ''1'')') = 'QN400 queue', 'no queue';
    ASSERT pg_temp.refusal('SELECT * FROM queen.push_v1(''q'', ''1'', NULL)') = 'QN400 partition', 'no partition';

    -- Transaction ids, keys and payloads.
    ASSERT pg_temp.refusal('SELECT * FROM queen.push_v1(''q'', NULL)') = 'QN400 p_payloads', 'null payload is not JSON null';
    ASSERT pg_temp.refusal(format('SELECT * FROM queen.push_v1(''q'', ''1'', ''p'', %L)', repeat('x', 65536))) = 'QN400 transaction_id', 'id over 64 KiB';
    ASSERT pg_temp.refusal(format('SELECT * FROM queen.push_v1(''q'', ''1'', ''p'', NULL, %L)', repeat('k', 1025))) = 'QN400 key', 'key over 1 KiB';
    ASSERT pg_temp.refusal('SELECT * FROM queen.push_many_v1(''q'', ''{1,2}'', NULL, ''{a}'')') LIKE 'QN400 p_%', 'ids of push_many_v1';
    ASSERT pg_temp.refusal('SELECT * FROM queen.push_many_v1(''q'', ''{1,2}'', NULL, NULL, ''{a}'')') LIKE 'QN400 p_%', 'keys of push_many_v1';
    ASSERT pg_temp.refusal('SELECT * FROM queen.push_many_v1(''q'', ''{1,2,3}'', ''{a,b}'')') LIKE 'QN400 p_%', 'partitions of push_many_v1';

    -- Trace ids: whatever PostgreSQL reads as a UUID, nothing else.
    FOREACH v_text IN ARRAY ARRAY['', 'x', '1', left(v_uuid, 35), v_uuid || '0', '{' || v_uuid, replace(v_uuid, 'a', 'g'), ' ' || v_uuid, v_uuid || E'\n', replace(v_uuid, '-', '--')] LOOP
        ASSERT pg_temp.push('''{q}''', '''{p}''', '''{2}''', '''{1,2}''', 'NULL', 'NULL', 'NULL', 'false', 'NULL', quote_literal(ARRAY[NULL, v_text]::text))
            = 'QN400 p_trace_ids', 'a trace id that is ' || to_json(v_text);
    END LOOP;
    FOREACH v_text IN ARRAY ARRAY[v_uuid, upper(v_uuid), replace(v_uuid, '-', ''), '{' || v_uuid || '}', 'a0ee-bc99-9c0b-4ef8-bb6d-6bb9-bd38-0a11'] LOOP
        ASSERT v_text::uuid = v_uuid::uuid;
        BEGIN
            ASSERT pg_temp.push('''{q}''', '''{p}''', '''{2}''', '''{1,2}''', 'NULL', 'NULL', 'NULL', 'false', 'NULL', quote_literal(ARRAY[NULL, v_text]::text)) = '', v_text;
            RAISE EXCEPTION USING ERRCODE = 'ZZ000';
        EXCEPTION WHEN SQLSTATE 'ZZ000' THEN NULL;
        END;
    END LOOP;

    -- Unpaired surrogates are rejected. Complete pairs and escaped backslashes are accepted.
    FOREACH v_text IN ARRAY ARRAY['"\ud83d"', '"\uDE00"', '"x\ud83d x"', '{"\udc00": 1}', '["\ud83d", "\ude00"]', '"\ude00\ud83d"', '"\ud83d\ud83d\ude00"',
                                  '"\\\ud83d"', '"\ud83d\\\ude00"', '"\ud83d\\ude00"', '"\ud83d\u0041"'] LOOP
        ASSERT pg_temp.refusal(format('SELECT * FROM queen.push_v1(''q'', %L)', v_text)) = 'QN400 payload', 'got ' || v_text;
        ASSERT pg_temp.refusal(format('SELECT * FROM queen.push_many_v1(''q'', ARRAY[''1'', %L]::json[])', v_text)) = 'QN400 payload', 'got ' || v_text;
    END LOOP;
    FOREACH v_text IN ARRAY ARRAY['"\ud83d\ude00"', '"\uD83D\uDE00\ud83d\ude00"', '"\\ud83d"', '"\\\\ud83d"', '"\u0ed8 \ufdd8 ud83d"', '{"\ud83d\ude00": "\u0000"}'] LOOP
        BEGIN
            ASSERT (SELECT status = 'queued' FROM queen.push_v1('q', v_text::json)), 'got ' || v_text;
            RAISE EXCEPTION USING ERRCODE = 'ZZ000';
        EXCEPTION WHEN SQLSTATE 'ZZ000' THEN NULL;
        END;
    END LOOP;

    -- One invalid group rejects the whole call.
    ASSERT pg_temp.push('''{good,good,good}''', format('ARRAY[''a'', %L, ''c'']', repeat('x', 256)), '''{1,1,1}''', '''{1,2,3}''') = 'QN400 partition', 'refused';
    ASSERT NOT EXISTS (SELECT FROM queen.queues WHERE name IN ('good', 'q')), 'nothing was made';
    ASSERT (SELECT count(*) = 1 FROM queen.log_segments), 'nothing was stored but the one good push';

    -- An authorized session can push for another tenant, whose rows stay separate.
    ASSERT pg_temp.push('''{q}''', '''{p}''', '''{1}''', '''{1}''', '''{same}''', 'NULL', 'NULL', 'false', '''00000000-0000-0000-0000-0000000000aa''') = '', 'a tenant of its own';
    ASSERT pg_temp.push('''{q}''', '''{p}''', '''{1}''', '''{1}''', '''{same}''') = '', 'the same names';
    ASSERT (SELECT count(DISTINCT q.tenant_id) = 2 AND count(*) = 2 FROM queen.queues q JOIN queen.log_partitions p ON p.queue_id = q.id
            JOIN queen.log_segments s ON s.partition_id = p.id WHERE q.name = 'q'), 'two queues of one name';

    -- The same errors apply to an existing partition.
    PERFORM queen.push_v1('q', '1');
    PERFORM queen.push_v1('q', '1');
    ASSERT pg_temp.refusal('SELECT * FROM queen.push_v1(''q'', ''1'', NULL)') = 'QN400 partition', 'no partition';
    ASSERT pg_temp.refusal('SELECT * FROM queen.push_v1(''q'', NULL)') = 'QN400 p_payloads', 'null payload';
    ASSERT pg_temp.refusal('SELECT * FROM queen.push_many_v1(''q'', ARRAY[''1'', NULL]::json[])') = 'QN400 p_payloads', 'a null payload';
    ASSERT pg_temp.refusal(format('SELECT * FROM queen.push_v1(''q'', ''1'', ''Default'', %L)', repeat('x', 65536))) = 'QN400 transaction_id', 'id over 64 KiB';
    ASSERT pg_temp.push('''{q}''', '''{Default}''', '''{2}''', '''{1}''') = 'QN400 p_counts', 'a count too high';
    ASSERT pg_temp.push('''{q}''', '''{Default}''', '''{1}''', '''{NULL}''') = 'QN400 p_payloads', 'a null payload';
    ASSERT pg_temp.push('''{q}''', '''{Default}''', '''{1}''', '''{1}''', '''{a,b}''') = 'QN400 p_transaction_ids', 'too many ids';
    ASSERT pg_temp.push('''{q}''', '''{Default}''', '''{1}''', '''{1}''', 'NULL', '''{a,b}''') = 'QN400 p_transaction_ids', 'too many keys';
    ASSERT pg_temp.push('''{q}''', '''{Default}''', '''{1}''', '''{1}''', 'NULL', 'NULL', '''{1,2}''') = 'QN400 p_counts', 'nonces';
    ASSERT pg_temp.push('''{q}''', '''{Default}''', '''{1}''', '''{1}''', 'NULL', 'NULL', 'NULL', 'false', 'NULL', '''{x}''') = 'QN400 p_trace_ids', 'trace id';
    ASSERT pg_temp.push('''{q}''', '''{Default}''', '''{1}''', '''{1}''', 'NULL', 'NULL', 'NULL', 'false', 'NULL', 'NULL', '''{a,b}''') LIKE 'QN400 p_%', 'producers';
END $$;

CREATE ROLE regent_test_writer;
GRANT USAGE ON SCHEMA queen TO regent_test_writer;
GRANT EXECUTE ON FUNCTION queen.log_push_v1, queen.push_v1(text, json, text, text, text) TO regent_test_writer;
SET LOCAL SESSION AUTHORIZATION regent_test_writer;
DO $$
BEGIN
    PERFORM queen.push_v1('writer', '1');
    BEGIN
        PERFORM queen.log_push_v1('{q}', '{p}', '{1}', '{1}', NULL, NULL, NULL, false, '00000000-0000-0000-0000-0000000000aa');
        ASSERT false, 'a tenant may not be named';
    EXCEPTION WHEN SQLSTATE 'QN403' THEN NULL;
    END;
    BEGIN
        PERFORM FROM queen.log_segments;
        ASSERT false, 'no right on a table';
    EXCEPTION WHEN insufficient_privilege THEN NULL;
    END;
END $$;
RESET SESSION AUTHORIZATION;

-- An encrypted queue takes envelopes only, also in a partition that is in use.
DO $$
DECLARE
    v_envelope text := '{"encrypted": "YQ==", "iv": "YQ==", "authTag": "YQ==", "kid": "k1"}';
    v_payload text;
    v_skip boolean;
    r queen.push_row;
BEGIN
    PERFORM queen.configure_queue_v1('secret', '{"encryptionEnabled": true}');
    ASSERT pg_temp.refusal('SELECT * FROM queen.push_v1(''secret'', ''{"card": 1}'')') = 'QN409 ', 'plaintext from psql';
    ASSERT pg_temp.refusal(format('SELECT * FROM queen.push_many_v1(''secret'', ARRAY[%L, ''1'']::json[])', v_envelope)) = 'QN409 ', 'one plaintext among envelopes';
    FOREACH v_payload IN ARRAY ARRAY['1', 'null', '"x"', '[]', '{}', '{"encrypted": "a", "iv": "a", "authTag": "a"}', replace(v_envelope, 'kid', 'KID'),
        left(v_envelope, -1) || ', "more": 1}', left(v_envelope, -1) || ', "kid": "k2"}', '[' || v_envelope || ']'] LOOP
        SELECT * INTO r FROM queen.log_push_v1('{secret}', '{p}', '{1}', ARRAY[v_payload]);
        ASSERT (r.grp, r.status, r.code) = (0, 'failed', 'QN409') AND r.error <> '', 'not an envelope: ' || v_payload;
    END LOOP;
    ASSERT NOT EXISTS (SELECT FROM queen.log_segments s JOIN queen.log_partitions p ON p.id = s.partition_id JOIN queen.queues q ON q.id = p.queue_id WHERE q.name = 'secret'), 'nothing stored';
    SELECT * INTO r FROM queen.log_push_v1('{secret}', '{p}', '{2}', ARRAY[v_envelope, replace(v_envelope, ' ', '')]);
    ASSERT (r.status, r.frames) = ('queued', 2), 'envelopes are stored';
    ASSERT (SELECT m.status = 'queued' FROM queen.push_v1('secret', v_envelope::json) m), 'also from psql';
    ASSERT (SELECT string_agg(x.grp || x.status, ' ' ORDER BY x.grp) FROM queen.log_push_v1('{secret,plain,secret,secret}', '{p,p,q,p}', '{1,1,1,1}', ARRAY['1', '2', v_envelope, v_envelope]) x)
        = '0failed 1queued 2queued 3queued', 'a refused group takes nobody down';
    ASSERT (SELECT m.payload::text = v_envelope FROM queen.pop_v1('secret', 1, NULL, 'p') m), 'as sent';

    -- A group fails if p_sealed disagrees with the queue's encryption setting.
    FOREACH v_skip IN ARRAY ARRAY[false, true] LOOP
        ASSERT (SELECT array_agg(x.status || coalesce(x.code, '') ORDER BY x.grp) FROM queen.log_push_v1('{secret,plain,secret,plain,secret,plain,secret}', '{p,p,p,p,p,p,p}',
            '{1,1,1,1,1,1,1}', ARRAY[v_envelope, v_envelope, v_envelope, '1', '1', '1', v_envelope], p_skip_locked => v_skip,
            p_sealed => '{false,true,true,false,true,NULL,NULL}') x)
            = '{failedQN409,failedQN409,queued,queued,failedQN409,queued,queued}', 'sealed or not';
        SELECT * INTO r FROM queen.log_push_v1('{plain}', '{p}', '{1}', ARRAY[v_envelope], p_skip_locked => v_skip, p_sealed => '{true}');
        ASSERT (r.status, r.code) = ('failed', 'QN409') AND r.error LIKE 'the queue is not encrypted%', 'a single group, too';
        SELECT * INTO r FROM queen.log_push_v1('{secret}', '{p}', '{1}', ARRAY[v_envelope], p_skip_locked => v_skip, p_sealed => '{false}');
        ASSERT (r.status, r.code) = ('failed', 'QN409') AND r.error LIKE 'the queue is encrypted%', 'what only looks like an envelope';
        SELECT * INTO r FROM queen.log_push_v1('{plain}', '{p}', '{1}', ARRAY[v_envelope], p_skip_locked => v_skip, p_sealed => '{false}');
        ASSERT r.status = 'queued', 'a plain queue takes anything';
    END LOOP;
    ASSERT pg_temp.refusal($q$SELECT * FROM queen.log_push_v1('{plain,plain}', '{p,p}', '{1,1}', '{1,2}', p_sealed => '{false}')$q$) = 'QN400 p_sealed';
END $$;

-- A push of one message is checked by a shorter condition, which must refuse the same arrays.
DO $$
DECLARE
    v_name text;
    v_array text;
BEGIN
    FOREACH v_name IN ARRAY '{p_transaction_ids,p_keys,p_nonces,p_producer_subs,p_sealed,p_headers}'::text[] LOOP
        FOREACH v_array IN ARRAY ARRAY['{}', '{0,0}', '{{0}}', '[0:0]={0}'] LOOP
            ASSERT pg_temp.push($a$'{one}', '{p}', '{1}', '{1}'$a$, format('%s => %L', v_name, v_array)) LIKE 'QN400 %',
                format('%s => %s', v_name, v_array);
        END LOOP;
    END LOOP;
END $$;

-- Only Default-2000 to Default-2255 belong to the pool, not other names that sort between them.
DO $$
BEGIN
    PERFORM queen.configure_queue_v1('pool', '{"ordered": false}');
    PERFORM queen.push_v1('pool', '1', n) FROM unnest('{Default-201,Default-20000,Default-20x1,Default-2000-1234}'::text[]) n;
    ASSERT (SELECT p.partition FROM queen.push_v1('pool', '2') p) = 'Default-2000', 'the pool begins at Default-2000';
END $$;

ROLLBACK;
