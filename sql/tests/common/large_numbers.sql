-- Limits count numbers as PostgreSQL prints them, and refuse nothing that fits.
BEGIN;

CREATE FUNCTION pg_temp.outcome(p_call text) RETURNS text LANGUAGE plpgsql AS $$
BEGIN
    EXECUTE 'SELECT ' || p_call;
    RETURN 'ok';
EXCEPTION WHEN SQLSTATE 'QN413' THEN
    RETURN 'too large';
END $$;

DO $$
DECLARE
    v_element text;
    v_count integer;
    v_value jsonb;
BEGIN
    FOREACH v_element IN ARRAY '{0, [], -1e400, 9999e4, 1e-300, 0e-300, 0e300, 12345.678e1000, 1e65000}'::text[] LOOP
        -- Printed elements are separated by a comma and a space.
        v_count := 65536 / (length(v_element::jsonb::text) + 2);
        v_value := '[' || repeat(v_element || ',', v_count - 1) || v_element || ']';
        ASSERT pg_temp.outcome(format('queen.kv_put_v1(''n'', ''k'', %L)', v_value)) = 'ok', v_element;
        ASSERT (SELECT value FROM queen.kv_get_v1('n', 'k')) = v_value, v_element;
        v_value := v_value || jsonb_build_array(v_element::jsonb);
        ASSERT pg_temp.outcome(format('queen.kv_put_v1(''n'', ''k'', %L)', v_value)) = 'too large', v_element;
    END LOOP;

    ASSERT pg_temp.outcome($c$queen.push_jsonb_v1('q', '[1e131071, 1e-16383]')$c$) = 'ok';
    ASSERT pg_temp.outcome($c$queen.push_jsonb_v1('q', ('[' || repeat('1e308,', 60000) || '0]')::jsonb)$c$) = 'ok',
        'numbers in the range of double precision are never refused';
END $$;

-- 400 values of 64 KiB take 100 MiB as jsonb.
DO $$
BEGIN
    PERFORM queen.kv_put_v1('n', 'k', ('[' || repeat('0,', 21000) || '0]')::jsonb);
    ASSERT pg_temp.outcome(format('queen.kv_apply_v1(%L)',
        to_jsonb(array_fill('{"op": "get", "ns": "n", "key": "k"}'::jsonb, '{400}')))) = 'too large';
END $$;
ROLLBACK;
