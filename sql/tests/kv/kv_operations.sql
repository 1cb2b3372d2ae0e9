-- Key-value operations: conditions, expiry, counters, pages and the functions for psql.
BEGIN;
-- Executes one operation in namespace n. Unless it says otherwise, it is about key k and never expires.
CREATE FUNCTION pg_temp.op(p_op text, p_members jsonb DEFAULT '{}') RETURNS jsonb LANGUAGE sql AS $$
    SELECT queen.kv_apply_v1(jsonb_build_array(
        jsonb_build_object('op', p_op, 'ns', 'n', 'key', 'k', 'forever', NOT p_members ? 'ttlSeconds') || p_members)) -> 0
$$;
CREATE FUNCTION pg_temp.expire(p_key text) RETURNS void LANGUAGE sql AS $$
    UPDATE queen.kv SET expires_at = now() WHERE key = p_key
$$;
CREATE FUNCTION pg_temp.keys(p_page jsonb) RETURNS jsonb LANGUAGE sql AS $$
    SELECT jsonb_path_query_array(p_page, '$.rows[*].key')
$$;

DO $$
DECLARE
    v jsonb;
    v_expect jsonb;
BEGIN
    ASSERT queen.kv_apply_v1('[]') = '[]';
    ASSERT pg_temp.op('get') = '{"index":0,"op":"get","found":false,"key":"k"}';
    ASSERT pg_temp.op('put', '{"value":1,"expect":7}') @> '{"applied":false,"reason":"absent","value":null,"version":0}';
    v := pg_temp.op('putIfAbsent', '{"value":null,"ttlSeconds":60}');
    ASSERT v - 'version' = '{"index":0,"op":"putIfAbsent","applied":true,"key":"k","value":null}', v;
    ASSERT pg_temp.op('get') @> '{"found":true,"value":null}';
    ASSERT (SELECT expires_at - updated_at = '60 s' FROM queen.kv);
    ASSERT pg_temp.op('putIfAbsent', '{"value":2}') = v || '{"applied":false,"reason":"exists"}';
    v_expect := jsonb_build_object('expect', v -> 'version');
    ASSERT pg_temp.op('put', v_expect || '{"value":2}') @> '{"applied":true}';
    ASSERT pg_temp.op('get') @> '{"value":2,"expiresAt":null}', 'a put replaces the expiry';
    ASSERT pg_temp.op('put', v_expect || '{"value":3}') @> '{"applied":false,"reason":"version","value":2}';
    ASSERT pg_temp.op('delete', v_expect) @> '{"applied":false,"reason":"version","value":2}';
    ASSERT pg_temp.op('delete', '{"expect":0}') @> '{"applied":false,"reason":"exists"}';
    ASSERT pg_temp.op('delete') @> '{"applied":true,"key":"k","value":2}';
    ASSERT pg_temp.op('delete') @> '{"applied":false,"reason":"absent","version":0}';
    ASSERT pg_temp.op('delete', '{"expect":0}') @> '{"applied":true}';

    v_expect := jsonb_build_object('expect', pg_temp.op('put', '{"value":"text"}') -> 'version');
    ASSERT v_expect -> 'expect' <> v -> 'version', 'a recreated key does not repeat a version';
    ASSERT pg_temp.op('incr', '{"delta":1}') @> '{"applied":false,"reason":"type","value":0}';
    PERFORM pg_temp.expire('k');
    ASSERT pg_temp.op('get') @> '{"found":false}';
    ASSERT pg_temp.op('put', v_expect || '{"value":1}') @> '{"reason":"absent"}';
    ASSERT pg_temp.op('delete') @> '{"reason":"absent"}';
    ASSERT pg_temp.op('putIfAbsent', '{"value":"text"}') @> '{"applied":true}';

    PERFORM pg_temp.expire('k');
    ASSERT pg_temp.op('incr', '{"delta":3,"max":2}') @> '{"reason":"limit","value":0,"version":0}';
    ASSERT pg_temp.op('incr', '{"delta":0.10,"ttlSeconds":60}') ->> 'value' = '0.1';
    v := pg_temp.op('get') -> 'expiresAt';
    ASSERT pg_temp.op('incr', '{"delta":0.2,"max":0.3,"min":null}') ->> 'value' = '0.3';
    ASSERT v <> 'null' AND pg_temp.op('get') -> 'expiresAt' = v, 'a counter keeps its expiry';
    ASSERT pg_temp.op('incr', '{"delta":-1,"min":0}') @> '{"applied":false,"reason":"limit","value":0.3}';
END $$;

DO $$
DECLARE
    v jsonb;
BEGIN
    DELETE FROM queen.kv;
    v := queen.kv_apply_v1('[{"op":"getMany","ns":"n","keys":["z","b","B","y","b"]}, {"op":"get","ns":"n","key":"b"},
        {"op":"put","ns":"n","key":"b","value":1,"forever":true}, {"op":"get","ns":"n","key":"b"},
        {"op":"put","ns":"n","key":"B","value":2,"forever":true}]');
    ASSERT jsonb_path_query_array(v, '$[*].index') = '[0,1,2,3,4]', v;
    ASSERT pg_temp.keys(v -> 0) = '["B","b"]' AND v -> 0 -> 'missing' = '["z","y"]', v;
    ASSERT jsonb_path_query_array(v, '$[*].found') = '[false,true]', v;

    PERFORM queen.kv_put_v1('n', k, '12345') FROM unnest('{a%1,a%2,a%3,a%Z,a%é,a_1,ab}'::text[]) k;
    PERFORM pg_temp.expire('a%2');
    v := pg_temp.op('getPrefix', '{"prefix":"a%","limit":2,"keysOnly":true}');
    ASSERT pg_temp.keys(v) = '["a%1","a%3"]' AND v @> '{"truncated":true,"nextAfter":"a%3"}', v;
    ASSERT NOT v -> 'rows' -> 0 ? 'value', v;
    v := pg_temp.op('getPrefix', '{"prefix":"a%","limit":2,"after":"a%3"}');
    ASSERT pg_temp.keys(v) = '["a%Z","a%é"]' AND v @> '{"truncated":false,"nextAfter":null}', v;
    ASSERT pg_temp.keys(pg_temp.op('getPrefix', '{"prefix":"a_","limit":1e30}')) = '["a_1"]';
    v := queen.log_kv_apply_v2('[{"op":"getPrefix","ns":"n","prefix":"a"}, {"op":"getMany","ns":"n","keys":["b","z"]}]',
        '{"readBytes":6}');
    ASSERT pg_temp.keys(v -> 0) = '["a%1","a%3"]' AND v -> 0 @> '{"truncated":true}', v;
    ASSERT v -> 1 = '{"index":1,"op":"getMany","rows":[],"missing":["z"],"truncated":true}', v;
    v := queen.get_kv_page_v1('n', 'a%', p_limit => 2, p_include_expired => true);
    ASSERT jsonb_path_query_array(v, '$.rows[*].expired') = '[false,true]' AND v -> 'bytes' = '10', v;
    ASSERT ARRAY(SELECT key FROM queen.kv_list_v1('n', p_after => 'a_1')) = '{ab,b}';

    ASSERT (SELECT keys = 9 FROM queen.list_kv_namespaces_v1());
    PERFORM pg_temp.expire('ab');
    ASSERT (SELECT expired = 2 AND NOT capped AND lag_seconds > 0 FROM queen.get_kv_backlog_v1());
    ASSERT (SELECT worked = 1 AND NOT done FROM queen.log_expire_kv_step_v1(1));
    ASSERT (SELECT worked = 1 AND done FROM queen.log_expire_kv_step_v1());
    ASSERT (SELECT keys = 7 FROM queen.list_kv_namespaces_v1());
END $$;

DO $$
DECLARE
    v_version bigint := (SELECT version FROM queen.kv_put_if_v1('locks', 'job', '"me"', 0, 30));
BEGIN
    ASSERT (SELECT reason = 'exists' AND value = '"me"' FROM queen.kv_put_if_v1('locks', 'job', '"you"', 0));
    ASSERT (SELECT reason = 'version' FROM queen.kv_delete_v1('locks', 'job', v_version + 1));
    ASSERT (SELECT applied FROM queen.kv_delete_v1('locks', 'job', v_version));
    ASSERT (SELECT value = '1' FROM queen.kv_incr_v1('hits', 'home'));
    ASSERT (SELECT reason = 'limit' FROM queen.kv_incr_v1('hits', 'home', p_max => 1));
    PERFORM queen.kv_incr_v1('hits', 'home', 'NaN');
    ASSERT false, 'NaN was accepted';
EXCEPTION WHEN SQLSTATE 'QN400' THEN
    ASSERT sqlerrm LIKE 'delta %', sqlerrm;
END $$;

-- A key keeps its creation time until it expires.
DO $$
BEGIN
    DELETE FROM queen.kv;
    PERFORM queen.kv_put_v1('n', 'k', '1');
    ASSERT (SELECT created_at = updated_at FROM queen.kv);
    UPDATE queen.kv SET created_at = 'epoch';
    PERFORM queen.kv_put_v1('n', 'k', '2'), queen.kv_incr_v1('n', 'k');
    ASSERT (SELECT created_at = 'epoch' FROM queen.kv);
    UPDATE queen.kv SET expires_at = now();
    PERFORM queen.kv_incr_v1('n', 'k');
    ASSERT (SELECT created_at = updated_at FROM queen.kv);
END $$;
ROLLBACK;
