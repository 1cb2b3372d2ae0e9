/*
 * Returns the tenants that have due timers, or NULL.
 *
 * Bounds:    200 due timers; if there are more, one index lookup per tenant that has timers.
 */
CREATE OR REPLACE FUNCTION queen._due_tenants(p_now timestamptz) RETURNS uuid[]
LANGUAGE plpgsql STABLE AS $$
DECLARE
    v_tenants uuid[];
    v_due bigint;
BEGIN
    SELECT array_agg(DISTINCT d.tenant_id), count(*) INTO v_tenants, v_due
    FROM (SELECT t.tenant_id FROM queen.log_timers t WHERE t.fire_at <= p_now ORDER BY t.fire_at LIMIT 200) d;
    IF v_due < 200 THEN
        RETURN v_tenants;
    END IF;
    RETURN (
        WITH RECURSIVE oldest AS (
            (SELECT t.tenant_id, t.fire_at FROM queen.log_timers t
             WHERE t.fire_at <= 'infinity' -- implies the predicate of the index
             ORDER BY t.tenant_id, t.fire_at LIMIT 1)
            UNION ALL
            SELECT n.tenant_id, n.fire_at
            FROM oldest o
            CROSS JOIN LATERAL (
                SELECT t.tenant_id, t.fire_at FROM queen.log_timers t
                WHERE t.tenant_id > o.tenant_id AND t.fire_at <= 'infinity'
                ORDER BY t.tenant_id, t.fire_at LIMIT 1
            ) n
        )
        SELECT array_agg(o.tenant_id) FROM oldest o WHERE o.fire_at <= p_now);
END $$;
