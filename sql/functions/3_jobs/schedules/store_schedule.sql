-- Raises QN400 for an invalid queue or schedule name.
CREATE OR REPLACE FUNCTION queen._check_schedule_name(p_queue text, p_name text) RETURNS void
LANGUAGE plpgsql STABLE AS $$
BEGIN
    PERFORM queen._check_name(p_queue, 'queue'), queen._check_name(p_name, 'name');
    IF p_queue = '' THEN
        PERFORM queen._raise('QN400', 'queue must not be empty', 'queue');
    ELSIF p_name IN ('', '.', '..') THEN
        PERFORM queen._raise('QN400', 'name must not be empty, "." or ".."', 'name');
    END IF;
END $$;

-- Raises QN400 for an expression or zone that is probably meant differently, unless the schedule or its task has them already.
CREATE OR REPLACE FUNCTION queen._check_unambiguous(p_tenant_id uuid, p_queue text, p_name text, p_cron text, p_timezone text)
RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_timezone text := coalesce(p_timezone, 'UTC');
    v_problem text := (queen._time_warnings(p_cron, v_timezone, queen._parse_rule(p_cron, v_timezone, now())))[1];
BEGIN
    IF v_problem IS NOT NULL THEN
        PERFORM queen._raise('QN400', v_problem, split_part(v_problem, ' ', 1))
        WHERE NOT EXISTS (
            SELECT FROM queen.schedules s
            WHERE s.tenant_id = p_tenant_id AND s.queue = p_queue AND s.name = p_name
              AND ((s.cron = p_cron AND s.timezone = v_timezone)
                OR (s.definition ->> 'cron' = p_cron AND coalesce(s.definition ->> 'timezone', 'UTC') = v_timezone)));
    END IF;
END $$;

-- Returns a schedule as the public functions show it. One whose times cannot be computed has none, and an error.
CREATE OR REPLACE FUNCTION queen._schedule_row(r_schedule queen.schedules, p_status text DEFAULT NULL)
RETURNS queen.schedule_row
LANGUAGE plpgsql STABLE AS $$
DECLARE
    v_next timestamptz[] := '{}';
    r_out queen.schedule_row;
BEGIN
    IF r_schedule.fire_at IS NOT NULL THEN -- it is not paused, so list its next five times
        BEGIN
            v_next := r_schedule.next_at || queen._first_times(r_schedule.rule, r_schedule.next_at, 4);
        EXCEPTION WHEN data_exception THEN
            r_schedule.last_error := sqlerrm;
        END;
    END IF;
    SELECT p_status, r_schedule.queue, r_schedule.name, r_schedule.cron, r_schedule.timezone, queen._as_json(r_schedule.payload),
        r_schedule.partition, r_schedule.headers, r_schedule.catch_up,
           r_schedule.fire_at IS NULL AS paused, v_next, r_schedule.last_fired_at,
           r_schedule.last_missed_at, r_schedule.last_error, r_schedule.encrypted,
           r_schedule.producer_sub, r_schedule.created_at, r_schedule.updated_at, NULL AS next_page,
           queen._time_warnings(r_schedule.cron, r_schedule.timezone, r_schedule.rule)
    INTO r_out;
    RETURN r_out;
END $$;

-- Reports whether storing the definition r_schedule would leave the schedule r_old as it is.
CREATE OR REPLACE FUNCTION queen._is_same_schedule(r_old queen.schedules, r_schedule queen.schedules, p_paused boolean)
RETURNS boolean
LANGUAGE sql IMMUTABLE AS $$
    SELECT (r_old.cron, r_old.timezone, r_old.catch_up, r_old.partition, r_old.payload, r_old.encrypted, r_old.headers)
            IS NOT DISTINCT FROM (r_schedule.cron, r_schedule.timezone, r_schedule.catch_up, r_schedule.partition,
                r_schedule.payload, r_schedule.encrypted, r_schedule.headers)
        AND (p_paused IS NULL OR p_paused = (r_old.fire_at IS NULL)) -- fire_at is NULL while it is paused
$$;

/*
 * Replaces the schedule r_old with the definition r_schedule. The next time stays, unless the times themselves change or the
 * schedule is resumed.
 *
 * Locks:     the caller holds the schedule row.
 */
CREATE OR REPLACE FUNCTION queen._update_schedule(r_old queen.schedules, r_schedule queen.schedules, p_paused boolean)
RETURNS queen.schedule_row
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_now timestamptz := clock_timestamp();
    v_paused boolean := coalesce(p_paused, r_old.fire_at IS NULL);
    r_rule queen.schedule_rule := r_schedule.rule;
BEGIN
    IF queen._is_same_schedule(r_old, r_schedule, p_paused) THEN
        RETURN queen._schedule_row(r_old, 'unchanged');
    ELSIF r_rule.every_seconds = (r_old.rule).every_seconds THEN -- an unchanged @every keeps the time from which it counts
        r_rule := r_old.rule;
    END IF;
    r_schedule.next_at := r_old.next_at;
    IF r_rule IS DISTINCT FROM r_old.rule OR (r_old.fire_at IS NULL AND NOT v_paused) THEN
        -- The last time can be ahead of a clock that has stepped back, and must not fire again.
        r_schedule.next_at := queen._next_time(r_rule, greatest(v_now, r_old.last_fired_at));
    END IF;
    UPDATE queen.schedules s
    SET cron = r_schedule.cron, timezone = r_schedule.timezone, rule = r_rule,
        catch_up = r_schedule.catch_up, partition = r_schedule.partition,
        payload = r_schedule.payload, encrypted = r_schedule.encrypted, headers = r_schedule.headers,
        producer_sub = r_schedule.producer_sub,
        next_at = r_schedule.next_at, fire_at = CASE WHEN NOT v_paused THEN r_schedule.next_at END,
        last_error = NULL, updated_at = v_now
    WHERE s.tenant_id = r_schedule.tenant_id AND s.queue = r_schedule.queue AND s.name = r_schedule.name
    RETURNING s.* INTO r_schedule;
    RETURN queen._schedule_row(r_schedule, 'updated');
END $$;

/*
 * Creates or replaces a schedule. r_schedule holds its definition, with NULL for a default. A NULL p_paused keeps the state of
 * an existing schedule, so that a worker that declares it at start-up does not undo an operator's pause.
 *
 * Locks:     the schedule row, unless nothing changes: an open transaction would keep it from firing.
 * Raises:    QN400.
 */
CREATE OR REPLACE FUNCTION queen._store_schedule(r_schedule queen.schedules, p_paused boolean) RETURNS queen.schedule_row
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_now timestamptz := clock_timestamp();
    r_old queen.schedules;
BEGIN
    PERFORM queen._check_schedule_name(r_schedule.queue, r_schedule.name);
    r_schedule.timezone := coalesce(r_schedule.timezone, 'UTC');
    r_schedule.partition := coalesce(r_schedule.partition, 'Default');
    r_schedule.catch_up := coalesce(r_schedule.catch_up, 'latest');
    r_schedule.rule := queen._parse_rule(r_schedule.cron, r_schedule.timezone, v_now);
    r_schedule.headers := queen._headers_text(r_schedule.headers)::jsonb;
    IF r_schedule.catch_up NOT IN ('latest', 'all', 'none') THEN
        PERFORM queen._raise('QN400', 'catch_up must be latest, all or none', 'catch_up');
    ELSIF queen._is_bad_key(r_schedule.headers ->> 'regent-unique-key') THEN
        PERFORM queen._raise('QN400', 'uniqueKey must have 1 to 1024 bytes and no control character', 'uniqueKey');
    ELSIF (r_schedule.headers ->> 'regent-expires-ms') COLLATE "C" !~ '^[1-9][0-9]{0,12}$' THEN
        PERFORM queen._raise('QN400', 'expiresMs must be a whole number from 1 to 9999999999999', 'expiresMs');
    END IF;
    PERFORM queen._check_timer(queen._schedule_timer(r_schedule, v_now, 0)); -- checks the message, with a timer that is not stored

    SELECT * INTO r_old FROM queen.schedules s
    WHERE s.tenant_id = r_schedule.tenant_id AND s.queue = r_schedule.queue AND s.name = r_schedule.name;
    IF FOUND AND queen._is_same_schedule(r_old, r_schedule, p_paused) THEN
        RETURN queen._schedule_row(r_old, 'unchanged');
    END IF;
    r_schedule.next_at := queen._next_time(r_schedule.rule, v_now);
    r_schedule.fire_at := CASE WHEN p_paused IS NOT TRUE THEN r_schedule.next_at END;
    r_schedule.created_at := v_now;
    r_schedule.updated_at := v_now;
    -- Repeats only if another transaction deletes the schedule between the two statements.
    LOOP
        INSERT INTO queen.schedules VALUES (r_schedule.*) ON CONFLICT (tenant_id, queue, name) DO NOTHING;
        IF FOUND THEN
            RETURN queen._schedule_row(r_schedule, 'created');
        END IF;
        SELECT * INTO r_old FROM queen.schedules s
        WHERE s.tenant_id = r_schedule.tenant_id AND s.queue = r_schedule.queue AND s.name = r_schedule.name
        FOR UPDATE;
        IF FOUND THEN
            RETURN queen._update_schedule(r_old, r_schedule, p_paused);
        END IF;
    END LOOP;
END $$;
