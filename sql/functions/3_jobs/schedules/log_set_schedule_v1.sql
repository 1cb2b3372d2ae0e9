/*
 * Creates or replaces a schedule for a server. p_sealed tells whether the server encrypted the payload, and must match
 * the queue's setting. Locks and isolation are those of set_schedule_v1. p_payload_key and p_null_payload say what an
 * encrypted payload hides: its unique key, and whether it is the JSON null.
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
    r queen.schedules;
    r_declared queen.schedules;
    r_out queen.schedule_row;
BEGIN
    r.tenant_id := queen._tenant(p_tenant_id);
    r.encrypted := p_sealed IS TRUE;
    IF r.encrypted <> queen._is_encrypted(r.tenant_id, p_queue) THEN
        PERFORM queen._raise('QN409', 'the encryption of the payload does not match the queue', 'p_sealed[0]');
    END IF;
    r.queue := p_queue;
    r.name := p_name;
    r.cron := p_cron;
    r.payload := p_payload::text;
    r.timezone := p_timezone;
    r.partition := p_partition;
    r.headers := p_headers;
    r.catch_up := p_catch_up;
    r.producer_sub := p_producer_sub;
    SELECT * INTO r_declared FROM queen.schedules s
    WHERE s.tenant_id = r.tenant_id AND s.queue = r.queue AND s.name = r.name AND s.definition IS NOT NULL
    FOR UPDATE;
    IF FOUND THEN
        r := queen._keep_declared(r, r_declared, p_null_payload OR json_typeof(p_payload) = 'null');
        IF r.payload <> r_declared.payload THEN
            r := queen._with_stored_call(r, p_is_own => p_apply_definition IS FALSE);
        END IF;
    ELSIF p_apply_definition IS NOT FALSE THEN
        r := queen._with_task_rules(queen._with_stored_call(r, p_is_own => false), p_payload_key);
    ELSE
        r := queen._with_stored_call(r, p_is_own => true);
    END IF;
    PERFORM queen._check_unambiguous(r.tenant_id, r.queue, r.name, r.cron, r.timezone);
    r_out := queen._store_schedule(r, p_paused);
    RETURN NEXT r_out;
    v_timeout := set_config('lock_timeout', v_timeout, true);
END $$;
COMMENT ON FUNCTION queen.log_set_schedule_v1(text, text, text, json, text, text, jsonb, text, boolean, boolean, text,
    uuid, boolean, text, boolean) IS
'Creates or replaces a schedule for a server, which may have encrypted its payload.';
