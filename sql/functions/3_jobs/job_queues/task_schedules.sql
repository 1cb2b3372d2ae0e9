-- The member schedules of a definition lists the periodic jobs of a task. The queue has those of the definition in force.
-- In the table schedules, such a row has its element of the list in the column definition, which is NULL for any other.

-- Returns the schedule for an element of that list. Raises QN400 with the member as detail.
CREATE OR REPLACE FUNCTION queen._task_schedule(p_member jsonb) RETURNS queen.schedules
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_schedule queen.schedules;
BEGIN
    PERFORM queen._check_members(p_member, 'schedule', '',
        '{name,cron,timezone,payload,partition,priority,headers,unique,uniqueKey,expiresMs}', '{}');
    PERFORM queen._raise('QN400', n || ' must be a JSON string', n) FROM unnest('{name,cron,timezone}'::text[]) n
    WHERE jsonb_typeof(p_member -> n) NOT IN ('string', 'null');
    r_schedule.name := p_member ->> 'name';
    r_schedule.cron := p_member ->> 'cron';
    r_schedule.timezone := coalesce(p_member ->> 'timezone', 'UTC');
    r_schedule.partition := p_member ->> 'partition';
    r_schedule.payload := coalesce(p_member -> 'payload', 'null')::text;
    r_schedule.headers := queen._schedule_headers(r_schedule.payload, p_member - '{name,cron,timezone,payload}'::text[]);
    r_schedule.encrypted := false;
    r_schedule.definition := p_member;
    -- These calls only validate. '-' stands in for the name of the queue.
    PERFORM queen._check_schedule_name('-', r_schedule.name), queen._parse_rule(r_schedule.cron, r_schedule.timezone, now());
    RETURN r_schedule;
END $$;

-- Raises QN400 for an invalid list, and QN413 as _print_payloads.
CREATE OR REPLACE FUNCTION queen._check_task_schedules(p_schedules jsonb) RETURNS void
LANGUAGE plpgsql VOLATILE STRICT AS $$
DECLARE
    v_names text[] := '{}';
    v_name text;
    v_field text;
BEGIN
    IF (CASE WHEN jsonb_typeof(p_schedules) = 'array' THEN jsonb_array_length(p_schedules) > 1000 ELSE true END) THEN
        PERFORM queen._raise('QN400', 'schedules must be an array of at most 1000 objects', 'schedules');
    END IF;
    PERFORM queen._print_payloads(ARRAY[p_schedules]); -- only checks their size as text
    BEGIN
        FOR i IN 0..jsonb_array_length(p_schedules) - 1 LOOP
            v_name := (queen._task_schedule(p_schedules -> i)).name;
            IF v_name COLLATE "C" = ANY (v_names) THEN
                PERFORM queen._raise('QN400', format('name %s is that of an earlier schedule', to_json(v_name)), 'name');
            END IF;
            v_names := array_append(v_names, v_name);
        END LOOP;
    EXCEPTION WHEN SQLSTATE 'QN400' THEN
        GET STACKED DIAGNOSTICS v_field = PG_EXCEPTION_DETAIL;
        PERFORM queen._raise_for_element('schedules', cardinality(v_names), sqlerrm, v_field);
    END;
END $$;

-- Raises QN409 if a list would add a payload with text to an encrypted queue, because definitions are not encrypted. The
-- empty payloads of tasks without arguments pass, as do the schedules that the queue had before it was encrypted.
CREATE OR REPLACE FUNCTION queen._check_plain_schedules(r_queue queen.queues, p_schedules jsonb) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    PERFORM queen._raise('QN409', format('queue %s is encrypted, but the payload of its task''s schedule %s has text and would not be; '
        'remove the text, or set a schedule on the queue instead', to_json(r_queue.name), m -> 'name'), 'schedules')
    FROM jsonb_array_elements(p_schedules) m
    WHERE r_queue.encryption_enabled AND queen._has_text(m -> 'payload')
      AND m -> 'payload' IS DISTINCT FROM (
        SELECT s.definition -> 'payload' FROM queen.schedules s
        WHERE s.tenant_id = r_queue.tenant_id AND s.queue = r_queue.name AND s.name = m ->> 'name');
END $$;

-- Deletes the schedules of a task that has no active definition, and keeps their rows for _restore_task_schedules. The
-- caller holds the queue row.
CREATE OR REPLACE FUNCTION queen._end_task_schedules(r_queue queen.queues) RETURNS void
LANGUAGE sql VOLATILE AS $$
    WITH ended AS (
        DELETE FROM queen.schedules s WHERE s.tenant_id = r_queue.tenant_id AND s.queue = r_queue.name AND s.definition IS NOT NULL
        RETURNING to_jsonb(s) || jsonb_build_object('updated_at', now()) AS schedule
    )
    UPDATE queen.queue_definitions d SET ended_schedules = (SELECT jsonb_agg(e.schedule) FROM ended e)
    WHERE d.tenant_id = r_queue.tenant_id AND d.queue = r_queue.name
$$;

-- Restores those schedules with an operator's pause or change. A task that returns within a day has probably been rolled
-- back, so the times in between count as missed. The caller holds the queue row.
CREATE OR REPLACE FUNCTION queen._restore_task_schedules(r_queue queen.queues) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_schedule queen.schedules;
BEGIN
    FOR r_schedule IN
        SELECT s.* FROM queen.queue_definitions d, jsonb_populate_recordset(NULL::queen.schedules, d.ended_schedules) s
        WHERE d.tenant_id = r_queue.tenant_id AND d.queue = r_queue.name
    LOOP
        -- updated_at is when the schedule ended. After more than a day, it continues from now on.
        IF r_schedule.fire_at < now() AND r_schedule.updated_at < now() - interval '24 hours' AND r_schedule.last_error IS NULL THEN
            r_schedule.next_at := queen._next_time(r_schedule.rule, now());
            r_schedule.fire_at := r_schedule.next_at;
            r_schedule.last_missed_at := now();
        END IF;
        INSERT INTO queen.schedules VALUES (r_schedule.*) ON CONFLICT DO NOTHING;
    END LOOP;
    IF FOUND THEN -- the loop has had a schedule
        UPDATE queen.queue_definitions d SET ended_schedules = NULL WHERE d.tenant_id = r_queue.tenant_id AND d.queue = r_queue.name;
    END IF;
END $$;

/*
 * Gives a queue the schedules of a list, which may be NULL, and deletes those that an earlier list had. An operator's
 * change or pause lasts until the code changes the same schedule, but a deleted schedule returns.
 *
 * Locks:     the caller holds the queue row. Then the schedules that change; a step that fires one waits for no lock long.
 */
CREATE OR REPLACE FUNCTION queen._apply_task_schedules(r_queue queen.queues, p_schedules jsonb) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_member jsonb;
    r_schedule queen.schedules;
BEGIN
    PERFORM queen._restore_task_schedules(r_queue);
    DELETE FROM queen.schedules s
    WHERE s.tenant_id = r_queue.tenant_id AND s.queue = r_queue.name AND s.definition IS NOT NULL
      AND s.name NOT IN (SELECT m ->> 'name' FROM jsonb_array_elements(p_schedules) m);
    -- Store the schedules that are missing, or whose element of the list has changed.
    FOR v_member IN
        SELECT m FROM jsonb_array_elements(p_schedules) m
        WHERE m IS DISTINCT FROM (
            SELECT s.definition FROM queen.schedules s
            WHERE s.tenant_id = r_queue.tenant_id AND s.queue = r_queue.name AND s.name = m ->> 'name')
    LOOP
        r_schedule := queen._task_schedule(v_member);
        r_schedule.tenant_id := r_queue.tenant_id;
        r_schedule.queue := r_queue.name;
        PERFORM queen._store_schedule(r_schedule, p_paused => NULL);
        UPDATE queen.schedules s SET definition = v_member, declared_at = NULL
        WHERE s.tenant_id = r_schedule.tenant_id AND s.queue = r_schedule.queue
          AND s.name = r_schedule.name AND s.definition IS DISTINCT FROM v_member;
    END LOOP;
END $$;
