/*
 * Returns the plaintext outputs that wait to be copied to an encrypted parent.
 *
 * Bounds:    100 children, each as get_job_v2.
 * Raises:    QN403 unless the session may act for the default tenant.
 */
CREATE OR REPLACE FUNCTION queen.log_list_child_outputs_v1() RETURNS SETOF queen.child_output_row
LANGUAGE plpgsql STABLE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp AS $$
BEGIN
    PERFORM queen._require_whole_server();
    RETURN QUERY
    SELECT parent.tenant_id, request.partition_id, request."offset", request.name COLLATE "default", request.item, status.output::text
    FROM (SELECT * FROM queen.job_checks x WHERE x.needs_key ORDER BY x.since OFFSET 0) request
    CROSS JOIN LATERAL (
        SELECT x.reference FROM queen.job_children x
        WHERE x.partition_id = request.partition_id AND x."offset" = request."offset"
          AND x.name = request.name AND x.item = request.item
          AND (x.state = 'unfinished' AND NOT x.encrypted) IS TRUE OFFSET 0) child
    CROSS JOIN LATERAL queen._journal_owner(request.partition_id, request."offset") parent
    CROSS JOIN LATERAL queen._job_status(parent.tenant_id, child.reference, p_group => NULL) status
    WHERE status.state = 'completed' AND status.output IS NOT NULL
    LIMIT 100;
END $$;
COMMENT ON FUNCTION queen.log_list_child_outputs_v1() IS
'Returns up to 100 plaintext outputs of children whose parents are encrypted, for a server to encrypt.';
