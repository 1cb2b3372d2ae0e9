/*
 * Creates or replaces a schedule for a server. p_sealed tells whether the server encrypted the payload, and must match
 * the queue's setting. Locks and isolation are those of set_schedule_v1. p_payload_key and p_null_payload say what an
 * encrypted payload hides: its unique key, and whether it is the JSON null.
 *
 * p_apply_definition is false for a call of the task's own code, which has applied the task's rules itself.
 *
 * Raises:    QN400; QN409 with detail p_sealed[0] for an encryption mismatch, as in log_apply_timers_v1; 55P03.
 */
CREATE OR REPLACE FUNCTION queen.log_set_schedule_v1(
    p_queue text,
    p_name text,
    p_cron text,
    p_payload json,
    p_timezone text DEFAULT NULL,
    p_partition text DEFAULT NULL,
    p_headers jsonb DEFAULT NULL,
    p_catch_up text DEFAULT NULL,
    p_paused boolean DEFAULT NULL,
    p_sealed boolean DEFAULT false,
    p_producer_sub text DEFAULT NULL,
    p_tenant_id uuid DEFAULT NULL,
    p_apply_definition boolean DEFAULT true,
    p_payload_key text DEFAULT NULL,
    p_null_payload boolean DEFAULT false
) RETURNS SETOF queen.schedule_row
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
AS $$
DECLARE
    v_timeout text := queen._limit_lock_wait();
    r_schedule queen.schedules;
    r_declared queen.schedules;
    r_out queen.schedule_row;
BEGIN
    r_schedule.tenant_id := queen._tenant(p_tenant_id);
    r_schedule.encrypted := p_sealed IS TRUE;
    IF r_schedule.encrypted <> queen._is_encrypted(r_schedule.tenant_id, p_queue) THEN
        PERFORM queen._raise('QN409', 'the encryption of the payload does not match the queue', 'p_sealed[0]');
    END IF;
    r_schedule.queue := p_queue;
    r_schedule.name := p_name;
    r_schedule.cron := p_cron;
    r_schedule.payload := p_payload::text;
    r_schedule.timezone := p_timezone;
    r_schedule.partition := p_partition;
    r_schedule.headers := p_headers;
    r_schedule.catch_up := p_catch_up;
    r_schedule.producer_sub := p_producer_sub;
    -- A schedule that the task declares keeps the values that are not given. Any other gets the task's rules. _with_stored_call converts
    -- the payload for a Python task.
    SELECT * INTO r_declared FROM queen.schedules s
    WHERE s.tenant_id = r_schedule.tenant_id AND s.queue = r_schedule.queue AND s.name = r_schedule.name AND s.definition IS NOT NULL
    FOR UPDATE;
    IF FOUND THEN
        r_schedule := queen._keep_declared(r_schedule, r_declared, p_null_payload OR json_typeof(p_payload) = 'null');
        IF r_schedule.payload <> r_declared.payload THEN
            r_schedule := queen._with_stored_call(r_schedule, p_is_own => p_apply_definition IS FALSE);
        END IF;
    ELSIF p_apply_definition IS NOT FALSE THEN
        r_schedule := queen._with_task_rules(queen._with_stored_call(r_schedule, p_is_own => false), p_payload_key);
    ELSE
        r_schedule := queen._with_stored_call(r_schedule, p_is_own => true);
    END IF;
    PERFORM queen._check_unambiguous(r_schedule.tenant_id, r_schedule.queue, r_schedule.name, r_schedule.cron, r_schedule.timezone);
    r_out := queen._store_schedule(r_schedule, p_paused);
    RETURN NEXT r_out;
    v_timeout := set_config('lock_timeout', v_timeout, true);
END $$;
COMMENT ON FUNCTION queen.log_set_schedule_v1(text, text, text, json, text, text, jsonb, text, boolean, boolean, text,
    uuid, boolean, text, boolean) IS
'Creates or replaces a schedule for a server, which may have encrypted its payload.';
