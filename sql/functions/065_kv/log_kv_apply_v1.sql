-- Executes operations under a server's limits. See _kv_execute for locks and errors.
CREATE OR REPLACE FUNCTION queen.log_kv_apply_v1(
    p_operations jsonb,
    p_limits jsonb,
    p_tenant_id uuid DEFAULT NULL
) RETURNS jsonb
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
AS $$
BEGIN
    RETURN queen._kv_apply(queen._tenant(p_tenant_id), p_operations, p_limits);
END $$;
COMMENT ON FUNCTION queen.log_kv_apply_v1(jsonb, jsonb, uuid) IS
'Like kv_apply_v1, with a server''s limits on sizes and keys.';
