-- Reports _encryption_findings for the tasks of a tenant, or of all tenants for NULL.
CREATE OR REPLACE FUNCTION queen._doctor_encryption(p_tenant_id uuid) RETURNS SETOF queen.doctor_row
LANGUAGE sql STABLE AS $$
    SELECT 'encryption', 'warning', concat('queue ', f.queue, ' of tenant ' || nullif(t.tenant_id, queen._current_tenant())::text),
        f.finding, NULL
    FROM (
        SELECT d.tenant_id, array_agg(d.queue) AS queues FROM queen.queue_definitions d
        WHERE d.tenant_id = coalesce(p_tenant_id, d.tenant_id) AND d.expires_at IS NULL
        GROUP BY 1
    ) t, queen._encryption_findings(t.tenant_id, t.queues) f
$$;
