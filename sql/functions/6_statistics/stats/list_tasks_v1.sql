/*
 * Builds the response of GET /api/v1/resources/tasks.
 *
 * Isolation: any; one statement.
 * Bounds:    the tenant's queues, and the unfinished partitions of those that have such a label.
 * Raises:    QN403 if the session may not act for the given tenant.
 */
CREATE OR REPLACE FUNCTION queen.list_tasks_v1(
    p_tenant_id uuid DEFAULT NULL
) RETURNS json
LANGUAGE sql STABLE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp AS $$
    SELECT queen._with_flag(json_build_object('tasks', coalesce(json_agg(
        json_build_object(
            'task', l.label,
            'queues', l.queues,
            'partitions', l.partitions,
            'messages', json_build_object('total', l.total, 'pending', l.pending))
        ORDER BY l.label COLLATE "C"), '[]')), 'approximate', EXISTS (
            SELECT FROM queen._too_large_to_scan() t (id)
            WHERE (SELECT q.tenant_id = queen._tenant(p_tenant_id) AND q.task <> '' FROM queen.queues q WHERE q.id = t.id)))
    FROM queen._labels('task', queen._tenant(p_tenant_id)) l
$$;
COMMENT ON FUNCTION queen.list_tasks_v1(uuid) IS
'Returns each task label with its queue, partition and message counts. Message counts come from the last statistics '
'refresh, and if approximate is true, so do the partitions of a queue that is too large to scan.';
