/*
 * Returns a page of schedules. A custom plan turns the queue and the position into an index range.
 *
 * Bounds:    p_limit rows.
 * Raises:    QN400 for an invalid limit or position.
 */
CREATE OR REPLACE FUNCTION queen.list_schedules_v1(
    p_queue text DEFAULT NULL,
    p_after text DEFAULT NULL,
    p_limit integer DEFAULT 100,
    p_tenant_id uuid DEFAULT NULL
) RETURNS SETOF queen.schedule_row
LANGUAGE plpgsql STABLE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
AS $$
DECLARE
    v_tenant uuid := queen._tenant(p_tenant_id);
    r_after record := queen._parse_page('schedule', '{schedule}', p_limit, p_after);
    v_count integer := 0;
    r_schedule queen.schedules;
    r_out queen.schedule_row;
BEGIN
    -- Each row is returned once the next has been read, which shows whether it ends a page.
    FOR r_schedule IN
        SELECT * FROM queen.schedules s
        WHERE s.tenant_id = v_tenant AND (p_queue IS NULL OR s.queue = p_queue)
          AND (s.queue, s.name) > (coalesce(r_after.name, ''), coalesce(r_after.subname, ''))
        ORDER BY s.queue, s.name
        LIMIT p_limit + 1
    LOOP
        IF v_count = p_limit THEN
            r_out.next_page := queen._page_cursor('schedule', 0, r_out.queue, r_out.name);
            EXIT;
        ELSIF v_count > 0 THEN
            RETURN NEXT r_out;
        END IF;
        r_schedule.payload := NULL;
        r_out := queen._schedule_row(r_schedule);
        v_count := v_count + 1;
    END LOOP;
    IF v_count > 0 THEN
        RETURN NEXT r_out;
    END IF;
END $$;
COMMENT ON FUNCTION queen.list_schedules_v1(text, text, integer, uuid) IS
'Lists the schedules of one queue, or of all, in byte order of queue and name, without payloads. Pass next_page of '
'the last row as p_after for the next page.';
