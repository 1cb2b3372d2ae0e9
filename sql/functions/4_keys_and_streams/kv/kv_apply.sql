/*
 * Calls _kv_execute with a jsonb array, and returns the results as one.
 *
 * Raises:    also QN413 for more than 80 MiB of results, because building a jsonb document takes up to six times its
 *            size in memory. The most that a call can read in strings is less.
 */
CREATE OR REPLACE FUNCTION queen._kv_apply(p_tenant uuid, p_operations jsonb, p_limits jsonb) RETURNS jsonb
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_operations jsonb[];
    v_results jsonb[];
    v_result jsonb;
    v_bytes bigint := 0;
BEGIN
    IF jsonb_typeof(p_operations) = 'array' THEN
        v_operations := ARRAY(SELECT jsonb_array_elements(p_operations));
    END IF;
    v_results := queen._kv_execute(p_tenant, v_operations, p_limits);
    FOREACH v_result IN ARRAY v_results LOOP
        v_bytes := v_bytes + pg_column_size(v_result);
    END LOOP;
    IF v_bytes > 83886080 THEN
        PERFORM queen._kv_reject('operations', 'return more than 80 MiB; split the call', 'kv_result_too_large');
    END IF;
    RETURN to_jsonb(v_results);
END $$;
