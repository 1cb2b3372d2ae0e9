-- Executes operations under a server's limits. See _kv_execute for locks and errors. Converting between text and jsonb
-- takes up to fifty times the size of the text in memory, so the loops convert one element at a time.
CREATE OR REPLACE FUNCTION queen.log_kv_apply_v2(
    p_operations json,
    p_limits jsonb,
    p_tenant_id uuid DEFAULT NULL
) RETURNS json
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
AS $$
DECLARE
    v_text json;
    v_operations jsonb[];
    v_result jsonb;
    v_results text[] := '{}';
BEGIN
    IF json_typeof(p_operations) = 'array' THEN
        v_operations := '{}';
        FOREACH v_text IN ARRAY ARRAY(SELECT json_array_elements(p_operations)) LOOP
            v_operations := array_append(v_operations, v_text::jsonb);
        END LOOP;
    END IF;
    FOREACH v_result IN ARRAY queen._kv_execute(queen._tenant(p_tenant_id), v_operations, p_limits) LOOP
        v_results := array_append(v_results, v_result::text);
    END LOOP;
    RETURN ('[' || array_to_string(v_results, ', ') || ']')::json;
END $$;
COMMENT ON FUNCTION queen.log_kv_apply_v2(json, jsonb, uuid) IS
'Like kv_apply_v1, with a server''s limits on sizes and keys. It takes and returns json, which needs far less memory '
'for many large values.';
