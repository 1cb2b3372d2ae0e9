-- Calls get_job_v2 and leaves out its last columns.
CREATE OR REPLACE FUNCTION queen.get_job_v1(p_reference text, p_group text DEFAULT NULL, p_tenant_id uuid DEFAULT NULL)
RETURNS SETOF queen.job_row
LANGUAGE plpgsql STABLE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp AS $$
BEGIN
    RETURN QUERY
    SELECT j.state, j.queue, j.partition, j.transaction_id, j.partition_id, j."offset", j.consumer_group, j.attempts, j.last_error,
        j.worker, j.run_at, j.limited, j.dead_letter_id, j.output
    FROM queen.get_job_v2(p_reference, p_group, p_tenant_id) j;
END $$;
COMMENT ON FUNCTION queen.get_job_v1(text, text, uuid) IS 'Like get_job_v2, without the columns from reference on.';
