/*
 * Lists the rules of a tenant's tasks, so that a server can warn of the pushes that skip them. With p_queue it lists
 * those of one task, or the single rule unknown.
 *
 * Bounds:    10,000 tasks.
 * Raises:    QN403 as _tenant.
 */
CREATE OR REPLACE FUNCTION queen.log_list_job_rules_v1(p_tenant_id uuid, p_queue text DEFAULT NULL) RETURNS SETOF queen.job_rule_row
LANGUAGE plpgsql STABLE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp AS $$
DECLARE
    v_tenant uuid := queen._tenant(p_tenant_id);
    v_rules jsonb := queen._job_rules(v_tenant, p_queue);
BEGIN
    IF p_queue IS NULL THEN
        RETURN QUERY
        SELECT r.* FROM (SELECT x.queue, x.definition FROM queen.queue_definitions x WHERE x.tenant_id = v_tenant LIMIT 10000) d
        CROSS JOIN LATERAL queen._skippable_rules(d.queue, d.definition) r;
    ELSIF v_rules IS NOT NULL THEN
        RETURN QUERY SELECT * FROM queen._skippable_rules(p_queue, jsonb_build_object('jobs', v_rules));
    ELSE
        RETURN QUERY SELECT p_queue, 'unknown', '', format('the rules of task %s are unknown, so only the given options apply; '
            'check its name, or start a worker for it with a current client library', to_json(p_queue));
    END IF;
END $$;
COMMENT ON FUNCTION queen.log_list_job_rules_v1(uuid, text) IS 'Lists the rules that tasks have for their jobs.';
