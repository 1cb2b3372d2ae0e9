/*
 * Finds the schedules that have probably been removed from the code or renamed: no worker has had them for
 * _lapse_period, during which another worker of the tenant has been running.
 *
 * Bounds:    the tenant's workers and schedules.
 */
CREATE OR REPLACE FUNCTION queen._unattended(p_tenant_id uuid) RETURNS TABLE (queue text, finding text)
LANGUAGE plpgsql STABLE AS $$
DECLARE
    v_since timestamptz := now() - queen._lapse_period();
BEGIN
    IF NOT EXISTS (SELECT FROM queen.workers w
        WHERE w.tenant_id = p_tenant_id AND w.reported_since < v_since AND w.reported_at > now() - queen._worker_timeout()) THEN
        RETURN;
    END IF;
    RETURN QUERY
    SELECT s.queue, format('no worker declares schedule %s any more, but it still fires; delete or pause it', to_json(s.name))
    FROM queen.schedules s
    WHERE s.tenant_id = p_tenant_id AND s.declared_at < v_since AND s.fire_at IS NOT NULL;
END $$;

-- Reports _unattended for a tenant, or for all tenants for NULL. It adds the schedules that _lapse_removed_tasks has ended,
-- because their program may only be down.
CREATE OR REPLACE FUNCTION queen._doctor_workers(p_tenant_id uuid) RETURNS SETOF queen.doctor_row
LANGUAGE sql STABLE AS $$
    SELECT 'workers' AS check_name, 'warning' AS severity,
        concat('queue ', f.queue, ' of tenant ' || nullif(f.tenant_id, queen._current_tenant())::text) AS object,
        f.finding, NULL::text AS statement
    FROM (
        SELECT t.tenant_id, u.queue, u.finding
        FROM (SELECT DISTINCT w.tenant_id FROM queen.workers w WHERE w.tenant_id = coalesce(p_tenant_id, w.tenant_id)) t,
            queen._unattended(t.tenant_id) u
        UNION ALL
        SELECT d.tenant_id, d.queue, format('schedule %s has ended, because its task seems to have been removed; start a worker with '
            'that task to restore it, or delete the queue', s -> 'name')
        FROM queen.queue_definitions d, jsonb_array_elements(d.ended_schedules) s
        WHERE d.tenant_id = coalesce(p_tenant_id, d.tenant_id) AND s -> 'fire_at' <> 'null' -- it was not paused
    ) f
$$;
