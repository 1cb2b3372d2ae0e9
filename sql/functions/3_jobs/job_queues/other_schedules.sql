-- These functions adapt a schedule that a program or an operator sets on the queue of a task.

-- Returns r_schedule, a change of the schedule r_old that a task declares, with the present values in place of its defaults.
CREATE OR REPLACE FUNCTION queen._keep_declared(r_schedule queen.schedules, r_old queen.schedules, p_null_payload boolean)
RETURNS queen.schedules
LANGUAGE plpgsql IMMUTABLE AS $$
BEGIN
    r_schedule.timezone := coalesce(r_schedule.timezone, r_old.timezone);
    r_schedule.catch_up := coalesce(r_schedule.catch_up, r_old.catch_up);
    r_schedule.partition := coalesce(nullif(r_schedule.partition, 'Default'), r_old.partition);
    r_schedule.headers := coalesce(r_old.headers, '{}') || coalesce(nullif(r_schedule.headers, 'null'), '{}');
    IF p_null_payload THEN
        r_schedule.payload := r_old.payload;
        r_schedule.encrypted := r_old.encrypted;
    END IF;
    RETURN r_schedule;
END $$;

-- Returns a schedule whose payload has the form that a Python task's own code would give it; see 2_log/push/stored_call.sql.
-- A unique key that has been computed from the payload is computed again.
-- p_is_own marks a call of the task's own code. Raises as _apply_parameters.
CREATE OR REPLACE FUNCTION queen._with_stored_call(r_schedule queen.schedules, p_is_own boolean) RETURNS queen.schedules
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_rules jsonb := (SELECT m.rules FROM queen._message_rules(r_schedule.tenant_id, ARRAY[r_schedule.queue]) m);
    v_is_unique boolean;
    r_call record;
BEGIN
    IF v_rules -> 'parameters' IS NULL OR r_schedule.payload IS NULL
        OR jsonb_typeof(r_schedule.headers) NOT IN ('object', 'null') THEN
        RETURN r_schedule;
    ELSIF p_is_own THEN
        v_rules := jsonb_build_object('parameters', v_rules -> 'parameters', 'own', true);
    END IF;
    -- The key comes from the payload if there is none yet and the task is unique, or if it equals the payload's SHA-256 key.
    v_is_unique := NOT r_schedule.encrypted AND CASE WHEN r_schedule.headers ->> 'regent-unique-key' IS NULL THEN v_rules ? 'unique'
        WHEN r_schedule.headers ->> 'regent-unique-key' ~ '^[0-9a-f]{64}$'
            THEN r_schedule.headers -> 'regent-unique-key' = queen._schedule_headers(r_schedule.payload,
                '{"unique": true}') -> 'regent-unique-key' END;
    r_call := queen._apply_parameters(v_rules, r_schedule.payload,
        jsonb_build_object('headers', r_schedule.headers, 'unique', v_is_unique));
    r_schedule.payload := r_call.payload;
    r_schedule.headers := nullif(r_call.options -> 'headers', 'null');
    IF v_is_unique THEN
        r_schedule.headers := coalesce(r_schedule.headers, '{}')
            || queen._schedule_headers(r_schedule.payload, r_call.options - 'headers');
    END IF;
    RETURN r_schedule;
END $$;

-- Returns a schedule with the rules of its queue's task. p_payload_key is the unique key of an encrypted payload. Raises QN400
-- for a missing key.
CREATE OR REPLACE FUNCTION queen._with_task_rules(r_schedule queen.schedules, p_payload_key text) RETURNS queen.schedules
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_rules jsonb := (SELECT m.rules FROM queen._message_rules(r_schedule.tenant_id, ARRAY[r_schedule.queue]) m);
    v_has_partition boolean := coalesce(r_schedule.partition, 'Default') <> 'Default';
    v_key text;
    v_missing text;
BEGIN
    IF coalesce(v_rules, '{}') = '{}' OR jsonb_typeof(r_schedule.headers) NOT IN ('object', 'null') THEN
        RETURN r_schedule;
    END IF;
    v_key := coalesce(r_schedule.headers ->> 'regent-unique-key',
        CASE WHEN NOT v_rules ? 'unique' THEN NULL WHEN r_schedule.encrypted THEN p_payload_key
        ELSE queen._schedule_headers(r_schedule.payload, '{"unique": true}') ->> 'regent-unique-key' END);
    v_missing := CASE WHEN v_rules ? 'needsPartition' AND NOT v_has_partition THEN 'partition'
        WHEN v_rules ?| '{unique,needsUniqueKey}' AND v_key IS NULL THEN 'uniqueKey' END;
    IF v_missing IS NOT NULL THEN
        PERFORM queen._raise('QN400', format('%s is required, because the code of task %s computes it from the payload', v_missing,
            to_json(r_schedule.queue)), v_missing);
    ELSIF v_rules ? 'needsPartition' THEN
        r_schedule.partition := queen._key_partition(r_schedule.partition);
    END IF;
    -- The schedule's own headers win over the rules.
    r_schedule.headers :=
        jsonb_strip_nulls(jsonb_build_object('regent-unique-key', v_key, 'regent-expires-ms', v_rules ->> 'expiresMs',
        'regent-priority', CASE WHEN NOT v_has_partition THEN v_rules ->> 'priority' END)) || coalesce(nullif(r_schedule.headers, 'null'), '{}');
    RETURN r_schedule;
END $$;
