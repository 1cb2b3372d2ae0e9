-- Returns one schedule with its payload, using one index lookup.
CREATE OR REPLACE FUNCTION queen.get_schedule_v1(
    p_queue text,
    p_name text,
    p_tenant_id uuid DEFAULT NULL
) RETURNS SETOF queen.schedule_row
LANGUAGE plpgsql STABLE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
AS $$
DECLARE
    v_tenant uuid := queen._tenant(p_tenant_id);
    r_schedule queen.schedules;
BEGIN
    PERFORM queen._check_schedule_name(p_queue, p_name);
    SELECT * INTO r_schedule FROM queen.schedules s WHERE s.tenant_id = v_tenant AND s.queue = p_queue AND s.name = p_name;
    IF FOUND THEN
        RETURN NEXT queen._schedule_row(r_schedule);
    END IF;
END $$;
COMMENT ON FUNCTION queen.get_schedule_v1(text, text, uuid) IS
'Returns a schedule with its next five times, or no row. An encrypted payload is returned as stored.';
