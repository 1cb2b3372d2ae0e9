/*
 * Returns the rows of worker_status, which are the workers of list_workers_v1.
 *
 * Bounds:    the tenant's workers.
 * Raises:    QN403 if the role has lost its tenant mapping.
 */
CREATE OR REPLACE FUNCTION queen.log_list_worker_status_v1() RETURNS SETOF queen._worker_status_row
LANGUAGE plpgsql STABLE SECURITY DEFINER ROWS 100
SET search_path = queen, pg_catalog, pg_temp AS $$
DECLARE
    v_tenant uuid := queen._tenant(p_tenant_id => NULL);
BEGIN
    RETURN QUERY
    SELECT w.name::text, coalesce(t.running, 0), w.started_at, w.reported_at, coalesce(t.tasks, '{}'), w.id
    FROM queen.workers w
    CROSS JOIN LATERAL (
        SELECT sum(r.running) AS running, array_agg(DISTINCT r.queue COLLATE "C") AS tasks
        FROM jsonb_to_recordset(w.tasks) r (queue text, running integer)) t
    WHERE w.tenant_id = v_tenant AND w.reported_at > now() - queen._worker_timeout()
    ORDER BY w.name, w.id;
END $$;
COMMENT ON FUNCTION queen.log_list_worker_status_v1() IS 'Returns the rows of the view worker_status.';
