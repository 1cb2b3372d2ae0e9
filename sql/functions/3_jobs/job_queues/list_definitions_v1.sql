/*
 * Lists the definitions of a task.
 *
 * Bounds:    the queue's task_definitions.
 * Raises:    QN404.
 */
CREATE OR REPLACE FUNCTION queen.list_definitions_v1(
    p_queue text,
    p_tenant_id uuid DEFAULT NULL
) RETURNS json
LANGUAGE plpgsql STABLE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp AS $$
DECLARE
    r_queue queen.queues := queen._find_queue(p_queue, queen._tenant(p_tenant_id));
BEGIN
    RETURN json_build_object('definitions', ARRAY(
        SELECT json_build_object('number', t.number, 'state', CASE WHEN t.number = f.number THEN 'in_force' ELSE t.state END,
            'definition', t.definition, 'firstSeenAt', queen._utc_ms(t.first_seen_at), 'lastSeenAt', queen._utc_ms(t.last_seen_at))
        FROM queen.task_definitions t
        LEFT JOIN queen._definition_in_force(r_queue.tenant_id, r_queue.name) f ON true
        WHERE t.tenant_id = r_queue.tenant_id AND t.queue = r_queue.name AND r_queue.records_completions
        ORDER BY t.number DESC));
END $$;
COMMENT ON FUNCTION queen.list_definitions_v1(text, uuid) IS
'Lists the definitions that the workers of a task have had, newest first. Each is in_force, active, lapsed or retired.';
