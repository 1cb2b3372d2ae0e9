/*
 * Creates a timer with the message of a schedule, due now. The schedule itself is neither locked nor changed.
 *
 * Locks:     the key of a unique schedule; waits at most 5 s.
 * Raises:    QN400; QN404; QN409 if its unique key is held; 55P03.
 */
CREATE OR REPLACE FUNCTION queen.fire_schedule_v1(p_queue text, p_name text, p_tenant_id uuid DEFAULT NULL)
RETURNS SETOF queen.timer_result_row
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
AS $$
DECLARE
    v_tenant uuid := queen._tenant(p_tenant_id);
    v_sequence bigint := nextval('queen.log_timers_id_seq');
    v_timeout text := queen._limit_lock_wait();
    v_key text;
    v_is_held boolean;
    v_predecessor text;
    r_schedule queen.schedules;
    r_out queen.timer_result_row;
BEGIN
    PERFORM queen._check_schedule_name(p_queue, p_name);
    SELECT * INTO r_schedule FROM queen.schedules s WHERE s.tenant_id = v_tenant AND s.queue = p_queue AND s.name = p_name;
    IF NOT FOUND THEN
        PERFORM queen._raise('QN404', 'schedule not found');
    END IF;
    v_key := queen._unique_key(r_schedule.headers::text);
    IF v_key IS NOT NULL THEN
        SELECT k.* INTO v_is_held, v_predecessor
        FROM queen._reserve_schedule_key(queen._schedule_timer(r_schedule, clock_timestamp(), v_sequence), v_key) k;
        PERFORM queen._raise('QN409', 'the schedule is unique, and its previous job is unfinished') WHERE v_is_held;
    END IF;
    r_out := queen._store_timer(queen._schedule_timer(r_schedule, clock_timestamp(), v_sequence), v_sequence);
    PERFORM queen._assign_keys(v_tenant, r_schedule.queue, ARRAY[v_key],
        ARRAY[queen.reference_v1(r_schedule.queue, r_schedule.partition, r_out.transaction_id, p_deliver_at => r_out.deliver_at)],
        ARRAY[v_predecessor])
    WHERE v_key IS NOT NULL;
    v_timeout := set_config('lock_timeout', v_timeout, true);
    RETURN NEXT r_out;
END $$;
COMMENT ON FUNCTION queen.fire_schedule_v1(text, text, uuid) IS
'Sends the message of a schedule once more, even if it is paused, as a timer that is due now. Its regular times stay '
'the same. Returns the ids that the message will have.';
