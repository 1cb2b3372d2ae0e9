-- These functions adapt a schedule that a program or an operator sets on the queue of a task.

-- Returns r, a change of the schedule r_old that a task declares, with the present values in place of its defaults.
CREATE OR REPLACE FUNCTION queen._keep_declared(r queen.schedules, r_old queen.schedules, p_null_payload boolean)
RETURNS queen.schedules
LANGUAGE plpgsql IMMUTABLE AS $$
BEGIN
    r.timezone := coalesce(r.timezone, r_old.timezone);
    r.catch_up := coalesce(r.catch_up, r_old.catch_up);
    r.partition := coalesce(nullif(r.partition, 'Default'), r_old.partition);
    r.headers := coalesce(r_old.headers, '{}') || coalesce(nullif(r.headers, 'null'), '{}');
    IF p_null_payload THEN
        r.payload := r_old.payload;
        r.encrypted := r_old.encrypted;
    END IF;
    RETURN r;
END $$;

-- Returns the rules of the queue's task that a schedule skips, each with the member of the request that would supply it.
-- value is that of its header, or NULL if only the caller can compute it. p_payload_key is the key of a unique payload.
CREATE OR REPLACE FUNCTION queen._skipped_by_schedule(r queen.schedules, p_payload_key text)
RETURNS TABLE (member text, header text, value text)
LANGUAGE sql STABLE AS $$
    SELECT s.member, s.header, s.value
    FROM queen.queue_definitions d, queen._skippable_rules(d.queue, d.definition) k, LATERAL (VALUES
        (1, 'needsPartition', 'partition', NULL, NULL),
        (2, 'needsUniqueKey', 'uniqueKey', 'regent-unique-key', NULL),
        (3, 'unique', 'unique', 'regent-unique-key', p_payload_key),
        (4, 'priority', 'priority', 'regent-priority', d.definition #>> '{jobs,priority}'),
        (5, 'expiresMs', 'expiresMs', 'regent-expires-ms', ceil((d.definition #>> '{jobs,expiresMs}')::numeric)::text)
    ) s (position, rule, member, header, value)
    WHERE d.tenant_id = r.tenant_id AND d.queue = r.queue AND s.rule = k.rule AND (r.headers ? s.header) IS NOT TRUE
      AND (coalesce(r.partition, 'Default') = 'Default' OR s.member NOT IN ('partition', 'priority'))
    ORDER BY s.position
$$;

-- Returns a schedule with the rules of its queue's task that it skips. Raises QN400 for a missing key.
CREATE OR REPLACE FUNCTION queen._with_task_rules(r queen.schedules, p_payload_key text) RETURNS queen.schedules
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_rule record;
BEGIN
    FOR r_rule IN SELECT * FROM queen._skipped_by_schedule(r, p_payload_key) LOOP
        IF r_rule.member = 'unique' AND NOT r.encrypted THEN
            r_rule.value := queen._schedule_headers(r.payload, '{"unique": true}') ->> r_rule.header;
        ELSIF r_rule.value IS NULL THEN
            PERFORM queen._raise('QN400', format('%s is required, because the code of task %s computes it from the payload',
                r_rule.member, to_json(r.queue)), r_rule.member);
        END IF;
        r.headers := coalesce(nullif(r.headers, 'null'), '{}') || jsonb_build_object(r_rule.header, r_rule.value);
    END LOOP;
    RETURN r;
END $$;
