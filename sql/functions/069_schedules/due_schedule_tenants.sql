/*
 * Returns the tenants that have due schedules, or NULL.
 *
 * Bounds:    200 due schedules; if there are more, one index lookup per tenant that has schedules.
 */
CREATE OR REPLACE FUNCTION queen._due_schedule_tenants(p_now timestamptz) RETURNS uuid[]
LANGUAGE plpgsql STABLE AS $$
DECLARE
    v_tenants uuid[];
    v_due bigint;
BEGIN
    SELECT array_agg(DISTINCT d.tenant_id), count(*) INTO v_tenants, v_due
    FROM (SELECT s.tenant_id FROM queen.schedules s WHERE s.fire_at <= p_now ORDER BY s.fire_at LIMIT 200) d;
    IF v_due < 200 THEN
        RETURN v_tenants;
    END IF;
    RETURN (
        WITH RECURSIVE oldest AS (
            (SELECT s.tenant_id, s.fire_at FROM queen.schedules s WHERE s.fire_at IS NOT NULL
             ORDER BY s.tenant_id, s.fire_at LIMIT 1)
            UNION ALL
            SELECT n.tenant_id, n.fire_at
            FROM oldest o
            CROSS JOIN LATERAL (
                SELECT s.tenant_id, s.fire_at FROM queen.schedules s
                WHERE s.tenant_id > o.tenant_id AND s.fire_at IS NOT NULL
                ORDER BY s.tenant_id, s.fire_at LIMIT 1
            ) n
        )
        SELECT array_agg(o.tenant_id) FROM oldest o WHERE o.fire_at <= p_now);
END $$;
