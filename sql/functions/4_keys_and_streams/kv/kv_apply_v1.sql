-- Executes the operations of POST /api/v1/kv. See _kv_execute for locks and errors.
CREATE OR REPLACE FUNCTION queen.kv_apply_v1(
    p_operations jsonb,
    p_tenant_id uuid DEFAULT NULL
) RETURNS jsonb
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
AS $$
DECLARE
    v_timeout text := queen._limit_lock_wait();
    v_results jsonb;
BEGIN
    v_results := queen._kv_apply(queen._tenant(p_tenant_id), p_operations, p_limits => NULL);
    v_timeout := set_config('lock_timeout', v_timeout, true);
    RETURN v_results;
END $$;
COMMENT ON FUNCTION queen.kv_apply_v1(jsonb, uuid) IS
'Executes a JSON array of get, getMany, getPrefix, put, putIfAbsent, delete and incr operations and returns the array '
'of their results. Raises QN409 if an operation with "required": true is not applied.';
