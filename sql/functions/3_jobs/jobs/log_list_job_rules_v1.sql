/*
 * Lists the rules of a task. A server needs unique and parameters before it encrypts a payload, because it must then
 * apply them itself.
 *
 * Raises:    QN403 for another tenant.
 */
CREATE OR REPLACE FUNCTION queen.log_list_job_rules_v1(p_tenant_id uuid, p_queue text DEFAULT NULL) RETURNS SETOF queen.job_rule_row
LANGUAGE plpgsql STABLE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp AS $$
BEGIN
    RETURN QUERY SELECT p_queue, r.key, '' AS header, '' AS warning, r.value::text
    FROM jsonb_each(queen._job_rules(queen._tenant(p_tenant_id), p_queue)) r;
END $$;
COMMENT ON FUNCTION queen.log_list_job_rules_v1(uuid, text) IS 'Lists the rules that a task has for its jobs.';
