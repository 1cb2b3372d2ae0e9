-- A put that expects a version must not remove a time to live by omission.
BEGIN;
DO $$
DECLARE
    v_lock bigint := (queen.kv_put_if_v1('n', 'lock', '1', 0, 60)).version;
    v_plain bigint := (queen.kv_put_v1('n', 'plain', '1')).version;
    v_put text := '[{"op": "put", "ns": "n", "key": "%s", "value": 2, "expect": %s %s}]';
    v_call text;
BEGIN
    FOREACH v_call IN ARRAY ARRAY[
        format($c$SELECT queen.kv_put_if_v1('n', 'lock', '2', %s)$c$, v_lock),
        format('SELECT queen.kv_apply_v1(%L)', format(v_put, 'lock', v_lock, '')),
        format('SELECT queen.kv_apply_v1(%L)', format(v_put, 'absent', 0, ''))]
    LOOP
        BEGIN
            EXECUTE v_call;
            ASSERT false, v_call;
        EXCEPTION WHEN SQLSTATE 'QN400' THEN
            ASSERT sqlerrm LIKE '%ttlSeconds%', sqlerrm;
        END;
    END LOOP;
    ASSERT (SELECT k.version = v_lock AND k.expires_at IS NOT NULL FROM queen.kv k WHERE k.key = 'lock');
    ASSERT (queen.kv_put_if_v1('n', 'lock', '2', v_plain)).reason = 'version', 'another version is a conflict';

    PERFORM queen.kv_apply_v1(format(v_put, 'plain', v_plain, '')::jsonb);
    PERFORM queen.kv_apply_v1(format(v_put, 'lock', v_lock, ', "forever": true')::jsonb);
    ASSERT (SELECT count(*) FROM queen.kv k WHERE k.value = '2' AND k.expires_at IS NULL) = 2;
END $$;
ROLLBACK;
