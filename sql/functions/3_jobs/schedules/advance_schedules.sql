-- Returns the timer that delivers the message of a schedule for one time. p_sequence makes its key unique, so that it
-- replaces no other timer and waits for no lock.
CREATE OR REPLACE FUNCTION queen._schedule_timer(r_schedule queen.schedules, p_at timestamptz, p_sequence bigint)
RETURNS queen.log_timers
LANGUAGE plpgsql STABLE AS $$
DECLARE
    v_time text := replace(queen._utc(p_at), '.000000', '');
    r_timer queen.log_timers;
BEGIN
    r_timer.tenant_id := r_schedule.tenant_id;
    r_timer.queue := r_schedule.queue;
    r_timer.timer_key := 'regent-schedule/' || left(r_schedule.name, 200) || '/' || p_sequence::text;
    r_timer.partition := r_schedule.partition;
    r_timer.message_id := queen._id_base(p_at, p_sequence);
    r_timer.transaction_id := r_schedule.name || '@' || v_time;
    r_timer.payload := r_schedule.payload;
    -- The schedule has the expiry as a duration, and the job needs it as a time.
    IF (r_schedule.headers ->> 'regent-expires-ms') COLLATE "C" ~ '^[0-9]{1,13}$' THEN
        r_timer.expires_at :=
            date_trunc('milliseconds', p_at) + (r_schedule.headers ->> 'regent-expires-ms')::bigint * interval '1 ms';
        r_schedule.headers := r_schedule.headers - 'regent-expires-ms'
            || jsonb_build_object('regent-expires-at', queen._utc_ms(r_timer.expires_at));
    END IF;
    r_timer.headers := (coalesce(r_schedule.headers, '{}')
        || jsonb_build_object('regent-schedule', r_schedule.name, 'regent-scheduled-at', v_time))::text;
    r_timer.from_definition := r_schedule.definition IS NOT NULL;
    r_timer.encrypted := r_schedule.encrypted;
    r_timer.producer_sub := r_schedule.producer_sub;
    r_timer.deliver_at := p_at;
    RETURN r_timer;
END $$;

/*
 * Decides which times of a due schedule fire, and returns them with the first time that is not yet due. Normally all
 * due times fire. They count as missed, and p_catch_up decides, if the oldest is over a minute late, or over five
 * seconds late with another one due.
 *
 * Bounds:    1,000 times.
 * Raises:    22023 if PostgreSQL no longer knows the time zone.
 */
CREATE OR REPLACE FUNCTION queen._due_times(
    r_rule queen.schedule_rule,
    p_oldest timestamptz,
    p_catch_up text,
    p_now timestamptz,
    OUT times timestamptz[],
    OUT next_at timestamptz
)
LANGUAGE plpgsql STABLE AS $$
DECLARE
    v_count integer;
BEGIN
    next_at := queen._next_time(r_rule, p_oldest);
    -- Only one time is due.
    IF next_at > p_now THEN
        times := CASE WHEN p_catch_up = 'none' AND p_now - p_oldest > interval '1 minute' THEN '{}'
                      ELSE ARRAY[p_oldest] END;
        RETURN;
    END IF;
    -- Several are due. The range excludes its start, so it begins a second before the oldest.
    v_count := CASE WHEN p_catch_up = 'all' OR p_now - p_oldest <= interval '5 seconds' THEN 1000
                    WHEN p_catch_up = 'latest' THEN 1 ELSE 0 END;
    times := queen._last_times(r_rule, p_oldest - interval '1 second', v_count, p_now);
    next_at := queen._next_time(r_rule, p_now);
END $$;

/*
 * Creates timers for the due times of a tenant's schedules, and advances the schedules. One whose times cannot be
 * computed keeps the error and is tried again a minute later. A unique one fires only its latest due time, and none
 * while its key is held. Returns whether it stopped at a limit.
 *
 * Locks:     the due schedules FOR UPDATE SKIP LOCKED, then the keys of the unique ones.
 * Bounds:    p_limit schedules, and about p_limit timers and 8 MiB of payloads.
 */
CREATE OR REPLACE FUNCTION queen._advance_schedules(p_tenant_id uuid, p_limit integer, p_now timestamptz)
RETURNS boolean
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_rows_left integer := p_limit;
    v_bytes_left bigint := 8388608;
    v_at timestamptz;
    v_ids tid[];
    v_advanced queen.schedules[]; -- the new values of the rows v_ids
    v_timers queen.log_timers[];
    r_schedule queen.schedules;
    r_timer queen.log_timers;
    v_id tid;
    r_locked record := queen._lock_due_schedules(p_tenant_id, p_limit, p_now);
    r_due record;
    v_key text;
    v_free boolean;
    v_taken text[] := '{}'; -- the queues and keys of v_timers, which are not stored yet
BEGIN
    -- A loop, because each schedule has its own times and can fail alone. Its subtransactions write nothing
    -- but unique keys, so most need no transaction id.
    FOREACH v_id IN ARRAY r_locked.schedules LOOP
        SELECT * INTO r_schedule FROM queen.schedules s WHERE s.ctid = v_id;
        BEGIN
            r_due := queen._due_times(r_schedule.rule, r_schedule.next_at, r_schedule.catch_up, p_now);
            r_schedule.last_error := NULL;
        EXCEPTION WHEN data_exception THEN
            r_schedule.last_error := sqlerrm;
        END;
        IF r_schedule.last_error IS NULL THEN
            v_key := CASE WHEN r_due.times <> '{}' THEN r_schedule.headers ->> 'regent-unique-key' END;
            -- The schedule is unique. Without a key, the condition is NULL.
            IF NOT queen._is_bad_key(v_key) THEN
                v_at := r_due.times[cardinality(r_due.times)];
                v_free := CASE WHEN concat(r_schedule.queue, E'\x1f', v_key) = ANY (v_taken) THEN false
                    ELSE queen._take_schedule_key(queen._schedule_timer(r_schedule, v_at, 0), v_key) END;
                IF v_free IS NULL THEN -- an open transaction has the key, so the schedule is tried again soon
                    UPDATE queen.schedules s SET fire_at = p_now + interval '1 second' WHERE s.ctid = v_id;
                    CONTINUE;
                END IF;
                v_taken := array_append(v_taken, concat(r_schedule.queue, E'\x1f', v_key));
                r_due.times := CASE WHEN v_free THEN ARRAY[v_at] ELSE '{}' END;
            END IF;
            IF r_due.times[1] IS DISTINCT FROM r_schedule.next_at THEN -- the oldest due time does not fire
                r_schedule.last_missed_at := p_now;
            END IF;
            r_schedule.next_at := r_due.next_at;
            FOREACH v_at IN ARRAY r_due.times
            LOOP
                -- Only this policy can leave times to the next step, where they might otherwise count as missed.
                IF r_schedule.catch_up = 'all' AND least(v_rows_left, v_bytes_left) <= 0 THEN
                    r_schedule.next_at := v_at;
                    EXIT;
                END IF;
                r_timer := queen._schedule_timer(r_schedule, v_at, nextval('queen.log_timers_id_seq'));
                v_timers := array_append(v_timers, r_timer);
                v_rows_left := v_rows_left - 1;
                v_bytes_left := v_bytes_left - octet_length(r_schedule.payload) - octet_length(r_timer.headers);
                r_schedule.last_fired_at := v_at;
            END LOOP;
        END IF;
        r_schedule.payload := NULL; -- the update below does not need it
        v_ids := array_append(v_ids, v_id);
        v_advanced := array_append(v_advanced, r_schedule);
        EXIT WHEN least(v_rows_left, v_bytes_left) <= 0;
    END LOOP;
    -- The definitions were validated when they were set.
    INSERT INTO queen.log_timers (tenant_id, queue, timer_key, partition, message_id, transaction_id, payload, headers,
        encrypted, producer_sub, deliver_at, fire_at, created_at, updated_at, expires_at, from_definition)
    SELECT t.tenant_id, t.queue, t.timer_key, t.partition, t.message_id, t.transaction_id, t.payload, t.headers,
           t.encrypted, t.producer_sub, t.deliver_at, t.deliver_at, p_now, p_now, t.expires_at, t.from_definition
    FROM unnest(v_timers) t;
    UPDATE queen.schedules s
    SET next_at = a.next_at, last_fired_at = a.last_fired_at, last_missed_at = a.last_missed_at,
        last_error = a.last_error,
        fire_at = CASE WHEN a.last_error IS NULL THEN a.next_at ELSE p_now + interval '1 minute' END
    FROM unnest(v_advanced) WITH ORDINALITY a
    WHERE s.ctid = v_ids[a.ordinality];
    RETURN r_locked.more OR least(v_rows_left, v_bytes_left) <= 0;
END $$;

-- Returns when a program or an operator created the schedule that a timer's headers name. Returns NULL for other timers, and
-- for a schedule that the task declares, because that changes together with the task's code.
CREATE OR REPLACE FUNCTION queen._schedule_created_at(p_tenant_id uuid, p_queue text, p_headers text) RETURNS timestamptz
LANGUAGE plpgsql STABLE STRICT AS $$
BEGIN
    IF strpos(p_headers, '"regent-schedule"') = 0 THEN
        RETURN NULL;
    END IF;
    RETURN (
        SELECT s.created_at FROM queen.schedules s
        WHERE s.tenant_id = p_tenant_id AND s.queue = p_queue AND s.name = p_headers::json ->> 'regent-schedule' AND s.definition IS NULL);
END $$;
