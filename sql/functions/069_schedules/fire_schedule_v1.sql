/*
 * Creates a timer with the message of a schedule, due now. The schedule itself is neither locked nor changed.
 *
 * Raises:    QN400; QN404.
 */
CREATE OR REPLACE FUNCTION queen.fire_schedule_v1(p_queue text, p_name text, p_tenant_id uuid DEFAULT NULL)
RETURNS SETOF queen.timer_result_row
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
SET plan_cache_mode = force_generic_plan
SET enable_seqscan = off
SET enable_bitmapscan = off
SET jit = off
AS $$
DECLARE
    v_tenant uuid := queen._tenant(p_tenant_id);
    v_sequence bigint := nextval('queen.log_timers_id_seq');
    r queen.schedules;
BEGIN
    PERFORM queen._check_schedule_name(p_queue, p_name);
    SELECT * INTO r FROM queen.schedules s WHERE s.tenant_id = v_tenant AND s.queue = p_queue AND s.name = p_name;
    IF NOT FOUND THEN
        PERFORM queen._raise('QN404', 'schedule not found');
    END IF;
    RETURN NEXT queen._store_timer(queen._schedule_timer(r, clock_timestamp(), v_sequence), v_sequence);
END $$;
COMMENT ON FUNCTION queen.fire_schedule_v1(text, text, uuid) IS
'Sends the message of a schedule once more, even if it is paused, as a timer that is due now. Its regular times stay '
'the same. Returns the ids that the message will have.';
