/*
 * Lists the running workers.
 *
 * Bounds:    the tenant's workers.
 */
CREATE OR REPLACE FUNCTION queen.list_workers_v1(
    p_tenant_id uuid DEFAULT NULL
) RETURNS json
LANGUAGE plpgsql STABLE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp AS $$
DECLARE
    v_tenant uuid := queen._tenant(p_tenant_id);
BEGIN
    RETURN json_build_object('workers', ARRAY(
        SELECT json_build_object('id', w.id, 'name', w.name, 'startedAt', queen._utc_ms(w.started_at),
            'lastSeenAt', queen._utc_ms(w.reported_at), 'tasks', w.tasks)
        FROM queen.workers w
        WHERE w.tenant_id = v_tenant AND w.reported_at > now() - queen._worker_timeout()
        ORDER BY w.name, w.id));
END $$;
COMMENT ON FUNCTION queen.list_workers_v1(uuid) IS
'Lists the workers of tasks that have reported within the last minute, by name, with the running jobs of each task.';
