-- Calls cancel_job_v2 without force.
CREATE OR REPLACE FUNCTION queen.cancel_job_v1(p_reference text, p_group text DEFAULT NULL, p_tenant_id uuid DEFAULT NULL)
RETURNS SETOF queen.job_row
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp AS $$
BEGIN
    RETURN QUERY SELECT * FROM queen.cancel_job_v2(p_reference, p_force => false, p_group => p_group, p_tenant_id => p_tenant_id);
END $$;
COMMENT ON FUNCTION queen.cancel_job_v1(text, text, uuid) IS 'Like cancel_job_v2, without p_force.';
