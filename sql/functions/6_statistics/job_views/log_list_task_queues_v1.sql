/*
 * Returns the queues of the session's tasks, and the time at which the view jobs judges their leases and back-offs. The
 * view searches for each state separately. With a new time for each search, a job could be in two states or in none.
 *
 * Bounds:    the tenant's tasks.
 * Raises:    QN403 if the role has lost its tenant mapping.
 */
CREATE OR REPLACE FUNCTION queen.log_list_task_queues_v1() RETURNS SETOF queen._task_queue
LANGUAGE plpgsql STABLE SECURITY DEFINER ROWS 10
SET search_path = queen, pg_catalog, pg_temp AS $$
DECLARE
    v_tenant uuid := queen._tenant(p_tenant_id => NULL);
    v_now timestamptz := clock_timestamp();
BEGIN
    RETURN QUERY
    SELECT d.queue COLLATE "default", v_now FROM queen._tasks() d WHERE d.tenant_id = v_tenant ORDER BY d.queue;
END $$;
COMMENT ON FUNCTION queen.log_list_task_queues_v1() IS 'Lists the queues of tasks for the view jobs.';
