/*
 * Pauses or resumes a schedule. Locks and isolation are those of set_schedule_v1.
 *
 * Raises:    QN400; QN404; 55P03.
 */
CREATE OR REPLACE FUNCTION queen.pause_schedule_v1(
    p_queue text,
    p_name text,
    p_paused boolean DEFAULT true,
    p_tenant_id uuid DEFAULT NULL
) RETURNS SETOF queen.schedule_row
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
AS $$
DECLARE
    v_tenant uuid := queen._tenant(p_tenant_id);
    v_timeout text := queen._limit_lock_wait();
    r_schedule queen.schedules;
BEGIN
    PERFORM queen._check_schedule_name(p_queue, p_name);
    IF p_paused IS NULL THEN
        PERFORM queen._raise('QN400', 'paused must not be null', 'paused');
    END IF;
    SELECT * INTO r_schedule FROM queen.schedules s WHERE s.tenant_id = v_tenant AND s.queue = p_queue AND s.name = p_name
    FOR UPDATE;
    IF NOT FOUND THEN
        PERFORM queen._raise('QN404', 'schedule not found');
    ELSIF NOT p_paused THEN
        PERFORM queen._check_timezone(r_schedule.timezone);
    END IF;
    RETURN NEXT queen._update_schedule(r_schedule, r_schedule, p_paused);
    v_timeout := set_config('lock_timeout', v_timeout, true);
END $$;
COMMENT ON FUNCTION queen.pause_schedule_v1(text, text, boolean, uuid) IS
'Pauses a schedule, or resumes it if p_paused is false. The times that pass during a pause never fire.';
