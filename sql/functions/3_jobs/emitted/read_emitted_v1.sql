/*
 * Returns a page of the values that a job has emitted. It does not wait.
 *
 * Isolation: any; all reads use one snapshot.
 * Bounds:    a few index lookups to find the job, and fewer than 2000 items.
 * Raises:    QN400 for an invalid reference or cursor; QN403 for another tenant.
 */
CREATE OR REPLACE FUNCTION queen.read_emitted_v1(p_reference text, p_after text DEFAULT NULL, p_tenant_id uuid DEFAULT NULL) RETURNS json
LANGUAGE plpgsql STABLE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp AS $$
DECLARE
    r_job queen.job_row_v2 := queen._job_status(queen._tenant(p_tenant_id), p_reference, p_group => NULL);
BEGIN
    RETURN queen._emitted_page(r_job, queen._emitted_key(r_job), queen._cursor_position(p_after));
END $$;
COMMENT ON FUNCTION queen.read_emitted_v1(text, text, uuid) IS
'Returns the items that a job has emitted after the cursor p_after, or from the start, together with the job''s state. Each has a cursor, a '
'step if the job has steps, and either a value, retracted or truncated. On an encrypted queue, it has encrypted in place of the value. '
'Pass the cursor of the result as the next p_after. more means that further items are stored, and ended that the job has ended and has no others.';
